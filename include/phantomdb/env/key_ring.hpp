/// @file Defines the interfaces of master keys and of a directory's data keys, and how files take part in a rotation.
#pragma once

#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/env/sealer.hpp>

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb {

/// Supplies master keys; <phantomdb/crypto.hpp> makes one. Any thread may use it. A wrong key gives `invalid_password`,
/// and damage gives `data_corrupted`.
class key_source {
public:
    virtual ~key_source() = default;
    /// Opens the ring that a directory has, or creates one.
    virtual std::shared_ptr<env::key_ring> open_ring(std::string const& directory) const = 0;
    /// Returns the key of `key_ring::new_file_key`. `owner` names the file in errors.
    virtual std::shared_ptr<env::sealer> open_file_key(std::string_view envelope, std::string const& owner) const = 0;
};

namespace env {

inline constexpr std::string_view key_file_name = "phantomdb.keys", key_copy_name = "phantomdb.keys.copy";

/// Holds the data keys of one directory. Everything that has one of its files open shares it.
class key_ring : public sealer {
public:
    virtual std::shared_ptr<key_source const> source() const = 0;
    /// Returns a new key for one file. Unless `envelope` is null, it gets that key, wrapped by the master keys.
    virtual std::shared_ptr<sealer> new_file_key(std::string* envelope) = 0;

    /// Wraps the ring with the key that the source now supplies. An empty name keeps the current name.
    /// The earlier key would reveal the recovery slot, so that is removed; the result says whether there was one.
    virtual bool rotate_master_key(std::string const& name) = 0;
    virtual void set_recovery_key(key_source const& recovery) = 0;

    /// Stores a new data key, notes that all earlier ones are to be destroyed, and returns its number.
    virtual std::uint32_t begin_rotation() = 0;
    virtual bool is_rotating() const = 0;
    /// Removes the keys below `first_key` from the file. They stay in memory, for snapshots that are still open.
    virtual void finish_rotation(std::uint32_t first_key) = 0;
    virtual std::size_t stored_keys() const = 0;
};

/// Makes `keys_of` return the ring for as long as it lives. Returns the earlier ring if the directory still has one.
std::shared_ptr<key_ring> mount_keys(std::string const& directory, std::shared_ptr<key_ring> ring);

/// Rewrites files durably, so that they need no key below `first_key`. It calls `step` often, which may throw.
using reseal_function = std::function<void(std::uint32_t first_key, function_ref<void()> step)>;

/// Lets rotations call `reseal` for the folder `path`, if that is encrypted. Destroying the result ends a running call
/// at its next step, and waits for it.
[[nodiscard]] std::shared_ptr<void> enroll_for_rotation(std::string const& path, reseal_function reseal);

/// Calls the functions of these folders, which are relative to the ring's directory. Throws `object_in_use` if one is not open.
void reseal_enrolled(key_ring const& ring, std::vector<std::string> const& names, std::uint32_t first_key,
                     function_ref<void()> step);

}  // namespace env

}  // namespace phantomdb
