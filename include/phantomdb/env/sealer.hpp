/// @file Defines the seam for encryption at rest. crypto/ implements it, and docs/internals/encryption.md explains it.
///
///     seal     u32 number of the key · u64 counter · 16 bytes tag; the first two are the nonce
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>

namespace phantomdb::env {

class key_ring;

inline constexpr std::size_t seal_bytes = 28;

/// Encrypts and authenticates bytes in place. Any thread may call it.
class sealer {
public:
    virtual ~sealer() = default;
    /// Writes `seal_bytes` to `seal`. Throws `disk_full` or `io_error` if a new key cannot be stored.
    virtual void seal(std::string_view context, std::span<char> bytes, char* seal) = 0;
    /// Returns false, and leaves garbage, unless the bytes were sealed with this context.
    virtual bool unseal(std::string_view context, std::span<char> bytes, char const* seal) = 0;
};

/// Says where a unit belongs, so that it is not accepted anywhere else. It is part of the file formats.
struct unit_address {
    enum kind_type : std::uint64_t {
        page,
        value,
        root,
        space_map,
        run_piece,
        manifest,
        log_record,
        block,
        last_block,
        line
    };
    kind_type kind = page;
    std::uint64_t first = 0, second = 0, third = 0;
};

/// Seals the units of one file or folder. An empty one stands for plain files. Any thread may use it.
class sealing {
public:
    sealing() = default;
    explicit sealing(std::shared_ptr<sealer> keys, std::string scope = {})
        : keys_(std::move(keys)), scope_(std::move(scope)) {}

    explicit operator bool() const { return keys_ != nullptr; }
    std::size_t overhead_bytes() const { return keys_ ? seal_bytes : 0; }

    void seal(unit_address const& address, std::span<char> bytes, char* seal) const;
    [[nodiscard]] bool unseal(unit_address const& address, std::span<char> bytes, char const* seal) const;

    /// These two take a unit whose last `seal_bytes` are its seal.
    void seal(unit_address const& address, std::span<char> unit) const;
    [[nodiscard]] bool unseal(unit_address const& address, std::span<char> unit) const;

    /// Encrypts `bytes` from the offset `from` on, and appends the seal. It does nothing for plain files.
    void append_seal(unit_address const& address, std::string& bytes, std::size_t from = 0) const;
    /// Undoes `append_seal`.
    [[nodiscard]] bool remove_seal(unit_address const& address, std::string& bytes, std::size_t from = 0) const;

private:
    std::shared_ptr<sealer> keys_;
    std::string scope_;
};

/// Returns the keys of the unlocked directory that `path` is in, or null. The path must begin with a name of that directory.
std::shared_ptr<key_ring> keys_of(std::string const& path);
/// Returns those keys, bound to the rest of the path.
sealing sealing_of(std::string const& path);
/// Returns those keys for files that may be renamed.
sealing unbound_sealing_of(std::string const& path);
/// Returns a new key that is never stored, unless the files at `path` are plain.
sealing temporary_sealing_of(std::string const& path);
bool has_unlocked_directories();

/// `sealing::unseal` lowers this number of the calling thread to that of each key that it uses.
std::uint32_t& oldest_key_read();

}  // namespace phantomdb::env
