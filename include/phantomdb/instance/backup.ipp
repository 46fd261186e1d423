/// @file Defines what instance/backup.hpp declares.
#pragma once

#include <phantomdb/env/paths.hpp>
#include <phantomdb/instance/archive/archive.hpp>
#include <phantomdb/instance/archive/marks.hpp>
#include <phantomdb/instance/backup.hpp>
#include <phantomdb/instance/backup_steps.hpp>
#include <phantomdb/mvcc/group_rows.hpp>
#include <phantomdb/value/json.hpp>

namespace phantomdb::sql {

namespace {

/// Returns the labels of an envelope's slots (crypto/master_keys.hpp), which identify the keys that open it.
std::string labels_in(std::string_view envelope) {
    constexpr std::size_t head_bytes = 12, checksum_bytes = 4;
    std::string labels;
    std::string_view rest = envelope.substr(std::min(head_bytes, envelope.size())), label, content;
    while (rest.size() > checksum_bytes && codec::take_bytes(rest, label) && codec::take_bytes(rest, content))
        labels += label;
    return labels;
}

/// Every key that opens an incremental backup must open its base too.
void require_same_keys(env::key_ring& ring, std::string const& base) {
    std::string current;
    ring.new_file_key(&current);
    std::string stored(current.size(), '\0');
    stored.resize(env::native()
                      .open(base, env::open_mode::read)
                      .read_at(storage::sealed_file_head.size() + sizeof(std::uint32_t), stored));
    if (labels_in(stored) == labels_in(current)) return;
    throw error(errc::object_not_in_prerequisite_state,
                "backup \"" + base + "\" was not taken with this directory's current keys")
        .with_hint("Take a full backup.");
}

}  // namespace

void list_backup(mvcc::local_shard& shard, std::string const& file, std::string const& kind,
                 storage::image_facts const& facts, std::int64_t finished_us) {
    std::string line = "{\"file\":";
    append_json_string(line, file);
    line += ",\"kind\":\"" + kind + "\",\"bytes\":" + std::to_string(facts.bytes) +
            ",\"position\":" + std::to_string(facts.lsn) + ",\"finished\":" + std::to_string(finished_us) + "}\n";
    try {
        auto list = shard.environment().open(env::join(shard.directory(), "backups.jsonl"), env::open_mode::write);
        std::string last(std::min<std::uint64_t>(list.size(), line.size()), '\0');
        list.read_at(list.size() - last.size(), last);
        if (last != line) list.write_at(list.size(), line);
    } catch (error const&) {  // a directory on a full disk must still be able to have a backup
    }
}

storage::lsn_type mark_backup_in_log(mvcc::local_shard& shard, storage::image_facts const& facts) {
    mvcc::commit_request request;
    request.batch = log_archive::backup_mark(facts);
    try {
        return shard.commit(std::move(request));
    } catch (error& failure) {
        failure.message = "the backup is complete, but the archive cannot continue it: " + failure.message;
        throw;
    }
}

storage::database_snapshot backup_snapshot(mvcc::local_shard& shard) {
    storage::database_snapshot content;
    mvcc::take_consistent_snapshot([&] { return content = shard.newest(); });
    if (mvcc::group_rows const* const groups = mvcc::group_rows::of(content))
        content = groups->as_single_store(content);
    return content;
}

backup_facts write_backup(mvcc::local_shard& shard, std::string const& file, step_progress const& progress,
                          std::string const& since) {
    auto& environment = shard.environment();
    refuse_existing(environment, file);
    auto const ring = env::keys_of(shard.directory());
    if (ring && !since.empty()) require_same_keys(*ring, since);
    storage::image_facts written;
    {
        storage::database_snapshot const content = backup_snapshot(shard);
        auto const writing = progress_of_step(progress, "writing");
        written = since.empty() ? storage::write_image(environment, file, content, writing, ring.get())
                                : storage::write_increment(environment, file, since, content, writing, ring.get());
    }
    try {
        auto const again = verify_backup(environment, file, progress_of_step(progress, "reading again"),
                                         storage::key_source_of(shard.directory()).get());
        if (!same_content(written, again)) {
            throw error(errc::data_corrupted, "file \"" + file + "\" is not what was written to it");
        }
    } catch (...) {
        environment.remove(file);
        throw;
    }
    list_backup(shard, env::absolute_path(file), since.empty() ? "full" : "incremental", written,
                log_archive::now().time_since_epoch().count());
    if (!log_archive::folder_of(shard.directory()).empty()) mark_backup_in_log(shard, written);
    return {written.lsn, written.entries, written.bytes};
}

}  // namespace phantomdb::sql
