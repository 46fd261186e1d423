/// @file Defines backups in a repository. Each is complete, but shares its unchanged chunks with the one before.
///
///     backups/ID       a packed `manifest`; the ID is the time of its start
///     chunks/ID-HASH   packed entries as in storage/image.hpp; the ID is that of the backup which uploaded them
///
/// A key's hash decides where a chunk ends, so a change affects only the chunks around it. A backup withdraws its manifest
/// if a later one is already there, because the retention that followed that one may have removed its chunks.
#pragma once

#include <phantomdb/instance/backup.hpp>
#include <phantomdb/instance/backup_content.hpp>
#include <phantomdb/sql/backups/log_objects.hpp>
#include <phantomdb/value/type.hpp>

namespace phantomdb::sql::backups {

struct manifest {
    std::uint64_t id = 0;
    std::int64_t finished_us = 0;  ///< It counts from 1970. A restore can end at any later time.
    storage::image_facts facts;    ///< Its bytes are those of the entries, before compression.
    std::uint64_t group_time = 0;  ///< It is 0 unless the cluster had several Raft groups.
    std::uint64_t uploaded_bytes = 0;
    std::vector<std::string> chunks;

    log_archive::instant finished() const { return log_archive::instant(std::chrono::microseconds(finished_us)); }
    std::string name() const { return storage::detail::numbered("backups/", id); }

    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & id & finished_us & facts.lsn & facts.entries & facts.checksum & facts.bytes & group_time &
            uploaded_bytes & chunks;
    }
};

/// Returns the IDs of the backups, oldest first.
std::vector<std::uint64_t> backup_ids(repository& home);
manifest read_manifest(repository& home, std::uint64_t id);
/// Returns the backups that had finished by `until`, newest first.
/// Throws `undefined_file` or `invalid_parameter_value` without one.
std::vector<std::uint64_t> backups_before(repository& home, std::optional<log_archive::instant> until);
/// The repository must outlive the result.
backup_content content_of(repository& home, manifest const& backup);

/// Backs up a snapshot, and returns once the archived WAL continues it. `is_full` uploads all chunks again.
manifest write_chunked_backup(mvcc::local_shard& shard, log_objects& log, bool is_full, function_ref<void()> step);

/// Removes the backups, chunks and WAL that no restore to `oldest` or a later time needs.
void apply_retention(log_objects& log, log_archive::instant oldest, function_ref<void()> step);

}  // namespace phantomdb::sql::backups
