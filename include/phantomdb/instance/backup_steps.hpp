/// @file Defines what backup and restore have in common. Private to the library.
#pragma once

#include <phantomdb/instance/backup.hpp>
#include <phantomdb/storage/image_chain.hpp>

#include <string>
#include <string_view>

namespace phantomdb::sql {

inline storage::image_progress progress_of_step(step_progress const& progress, std::string_view name) {
    if (!progress) return {};
    return [&progress, name](std::uint64_t done, std::uint64_t total) { progress(name, done, total); };
}

inline bool same_content(storage::image_facts const& a, storage::image_facts const& b) {
    return a.lsn == b.lsn && a.entries == b.entries && a.checksum == b.checksum;
}

/// Reads a backup with all that it rests on.
inline storage::image_facts verify_backup(env::native& environment, std::string const& file,
                                          storage::image_progress const& progress, key_source const* key) {
    return storage::image_chain(environment, file, key)
        .read_entries([](std::string_view, std::string_view) {}, progress);
}

/// Returns all rows as a single store would have them.
storage::database_snapshot backup_snapshot(mvcc::local_shard& shard);
/// Adds a row to `phantom.backups`, unless it is already the last one.
void list_backup(mvcc::local_shard& shard, std::string const& file, std::string const& kind,
                 storage::image_facts const& facts, std::int64_t finished_us);
/// Commits the mark by which a single server's archive knows the backup, and returns its LSN.
storage::lsn_type mark_backup_in_log(mvcc::local_shard& shard, storage::image_facts const& facts);

inline void refuse_existing(env::native& environment, std::string const& file) {
    if (!environment.exists(file)) return;
    throw error(errc::duplicate_file, "file \"" + file + "\" already exists")
        .with_hint("A backup does not overwrite: give another name, or remove the file.");
}

}  // namespace phantomdb::sql
