/// @file Checks that a directory and its key fit together, and that a rotation has reached every folder.
#pragma once

#include <phantomdb/instance/directory_engine.hpp>
#include <phantomdb/instance/encryption.hpp>
#include <phantomdb/mvcc/directory_lock.hpp>
#include <phantomdb/mvcc/local_shard.hpp>
#include <phantomdb/storage/sealed_lines.hpp>

namespace phantomdb::encryption {

namespace {

/// Returns the folders that use data keys, relative to the directory.
std::vector<std::string> sealed_folders(std::string const& directory) {
    env::native environment;
    auto const numbered_folders = [&](std::string const& folder) {
        std::string const path = env::join(directory, folder);
        auto names = environment.exists(path) ? environment.list(path) : std::vector<std::string>();
        std::erase_if(names, [](std::string const& name) { return name.find_first_not_of("0123456789") != name.npos; });
        for (std::string& name : names) name = env::join(folder, name);
        return names;
    };
    std::vector<std::string> folders{"store", environment.exists(env::join(directory, "raft")) ? "raft" : "log",
                                     "audit"};
    for (std::string const& group : numbered_folders("groups")) {
        for (std::string const& replica : numbered_folders(group))
            folders.insert(folders.end(), {env::join(replica, "store"), env::join(replica, "raft")});
    }
    std::erase_if(folders,
                  [&](std::string const& folder) { return !environment.exists(env::join(directory, folder)); });
    return folders;
}

}  // namespace

bool is_encrypted(std::string const& directory) {
    env::native environment;
    return environment.exists(env::join(directory, env::key_file_name)) ||
           environment.exists(env::join(directory, env::key_copy_name));
}

std::shared_ptr<env::key_ring> unlock(std::string const& directory, key_source const* key) {
    if (key == nullptr) {
        auto ring = env::keys_of(directory);
        if (is_encrypted(directory) == (ring != nullptr)) return ring;
        if (ring)
            throw error(errc::object_not_in_prerequisite_state,
                        "directory \"" + directory + "\" is inside an encrypted database");
        throw error(errc::invalid_password, "directory \"" + directory + "\" is encrypted, and no key was given")
            .with_hint("Pass --key-file, --key-command or --passphrase-file. A program sets the option `key`.");
    }
    if (is_encrypted(directory)) return env::mount_keys(directory, key->open_ring(directory));

    detail::refuse_server_address(directory);
    env::native environment;
    auto const alone = mvcc::lock_directory(environment, directory, true);
    if (!is_encrypted(directory) && !sealed_folders(directory).empty()) {
        throw error(errc::object_not_in_prerequisite_state,
                    "a key was given, but directory \"" + directory + "\" has no phantomdb.keys")
            .with_hint(
                "If the database is not encrypted, convert it with phantomd --encrypt. Otherwise put the file back.");
    }
    return env::mount_keys(directory, key->open_ring(directory));
}

std::shared_ptr<env::key_ring> ring_of(data_directory::engine const& parts) {
    if (auto ring = parts.shard ? env::keys_of(parts.shard->directory()) : nullptr) return ring;
    throw error(errc::object_not_in_prerequisite_state, "the data directory is not encrypted");
}

void rotate_data_keys(data_directory::engine& parts, function_ref<void()> step) {
    auto const ring = ring_of(parts);
    std::unique_lock const alone(parts.key_rotation, std::try_to_lock);
    if (!alone) throw error(errc::object_in_use, "the data keys are already being rotated");
    std::uint32_t const first_key = ring->begin_rotation();
    // Folders that are created from now on use the new key.
    env::reseal_enrolled(*ring, sealed_folders(parts.shard->directory()), first_key, step);
    ring->finish_rotation(first_key);
}

void rotate_data_keys(data_directory::engine& parts) {
    ring_of(parts);
    std::unique_lock without_sql(parts.joining);
    std::shared_ptr<void> audit_files;
    std::string const audit = env::join(parts.shard->directory(), "audit");
    if (parts.sql_part) without_sql.unlock();  // Its audit log has enrolled itself.
    else audit_files = env::enroll_for_rotation(audit, [&](auto, auto) { storage::reseal_line_files(audit, audit); });
    rotate_data_keys(parts, [] {});
}

}  // namespace phantomdb::encryption
