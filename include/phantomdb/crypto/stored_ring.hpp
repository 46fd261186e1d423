/// @file Defines `stored_ring`, the data keys in `phantomdb.keys` and its copy.
///
/// Each file is an envelope (master_keys.hpp) with this content:
///
///     u32 number of the first key · u32 first key of the last rotation · u32 count of slots ·
///     for each slot: u32 length · label · its key; then the data keys
///
/// Each opening stores a new data key before it seals anything, so neither a crash nor a copy of the directory repeats
/// a nonce. Both files have a key before it is used.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/crypto/master_keys.hpp>
#include <phantomdb/env/environment.hpp>

#include <atomic>
#include <functional>
#include <optional>
#include <shared_mutex>

namespace phantomdb::crypto {

/// Reads and durably replaces the files of a directory.
struct ring_files {
    std::string directory;
    std::function<std::optional<std::string>(std::string_view name)> read;
    std::function<void(std::string_view name, std::string_view bytes)> write;
};

template <env::environment Environment>
ring_files ring_files_in(Environment const& machine, std::string const& directory) {
    auto read = [environment = machine,
                 folder = directory](std::string_view name) mutable -> std::optional<std::string> {
        if (!environment.exists(env::join(folder, name))) return std::nullopt;
        auto const file = environment.open(env::join(folder, name), env::open_mode::read);
        std::string bytes(file.size(), '\0');
        bytes.resize(file.read_at(0, bytes));
        return bytes;
    };
    auto write = [environment = machine, folder = directory](std::string_view name, std::string_view bytes) mutable {
        std::string const path = env::join(folder, name), unfinished = path + ".unfinished";
        // A database on a full disk must still get its new key, or it could not even drop a table.
        std::string const reserve = env::join(folder, "phantomdb.keys.reserve");
        auto const create = [&](std::string const& target, std::string_view content) {
            environment.remove(target);  // After a power cut during the renaming, it may be another name of `path`.
            auto file = environment.open(target, env::open_mode::create);
            file.write_at(0, content);
            file.sync();
        };
        try {
            if (!environment.exists(reserve)) create(reserve, std::string(bytes.size() + 16384, '-'));
            create(unfinished, bytes);
        } catch (error const& failure) {
            if (failure.code != errc::disk_full) throw;
            environment.remove(reserve);
            create(unfinished, bytes);
        }
        environment.rename(unfinished, path);
        environment.sync_directory(folder);
    };
    return {directory, std::move(read), std::move(write)};
}

/// Any thread may call it. The process must hold the directory's lock when it creates the ring, seals or rotates.
class stored_ring final : public env::key_ring {
public:
    /// Creates the files if both are missing. A key seals about `bytes_per_key`.
    stored_ring(std::shared_ptr<key_source const> source, ring_files files,
                std::uint64_t bytes_per_key = std::uint64_t{64} << 30);

    void seal(std::string_view context, std::span<char> bytes, char* seal) override;
    bool unseal(std::string_view context, std::span<char> bytes, char const* seal) override;

    std::shared_ptr<key_source const> source() const override { return source_; }
    std::shared_ptr<env::sealer> new_file_key(std::string* envelope) override;
    bool rotate_master_key(std::string const& name) override;
    void set_recovery_key(key_source const& recovery) override;
    std::uint32_t begin_rotation() override;
    bool is_rotating() const override;
    void finish_rotation(std::uint32_t first_key) override;
    std::size_t stored_keys() const override;

    /// Returns an envelope that the master key and the recovery key open.
    std::string wrap_secret(secret const& content) const;
    /// Returns a text that changes with these two keys.
    std::string slot_labels() const;

private:
    struct contents {
        std::vector<key_slot> key_slots;  // The second one is for the recovery key.
        secret keys;
        std::uint32_t first_in_memory = 1, first_stored = 1, first_wanted = 1;

        std::uint32_t end() const { return first_in_memory + static_cast<std::uint32_t>(keys.size() / key_bytes); }
        char const* key(std::uint32_t number) const { return keys.data() + (number - first_in_memory) * key_bytes; }
    };

    // These require the exclusive lock.
    bool load();
    void change(function_ref<void(contents&)> edit);
    void add_key(bool begins_rotation);

    std::shared_ptr<key_source const> const source_;
    ring_files const files_;
    std::uint64_t const bytes_per_key_;
    gcm_cipher cipher_;
    mutable std::shared_mutex mutex_;
    contents contents_;
    std::uint32_t own_key_ = 0;  // It is 0 until this opening has stored a key.
    std::atomic<std::uint64_t> counter_{0}, sealed_bytes_{0};
};

}  // namespace phantomdb::crypto
