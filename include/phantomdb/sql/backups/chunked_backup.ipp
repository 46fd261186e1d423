/// @file Cuts a snapshot into chunks, reads them again, and removes what has expired.
#pragma once

#include <phantomdb/codec/archive.hpp>
#include <phantomdb/codec/hash64.hpp>
#include <phantomdb/instance/archive/groups/group_replay.hpp>
#include <phantomdb/instance/backup_steps.hpp>
#include <phantomdb/sql/backups/chunked_backup.hpp>

#include <algorithm>
#include <set>
#include <thread>

namespace phantomdb::sql::backups {

namespace {

class chunk_uploader {
public:
    /// It reuses the `earlier` chunks, and those that failed attempts have uploaded since the backup `newest`.
    chunk_uploader(repository& home, manifest& backup, std::uint64_t newest, std::vector<std::string> const& earlier)
        : home_(home), backup_(backup) {
        std::set<std::string_view> const shared(earlier.begin(), earlier.end());
        std::string const unfinished = storage::detail::numbered("", newest + 1);
        for (auto const& [name, bytes] : home.store().list("chunks/", "")) {
            if (shared.contains(name) || name > unfinished) reusable_[name.substr(name.find('-') + 1)] = name;
        }
    }

    void add(std::string_view key, std::string_view value) {
        constexpr std::size_t least_bytes = std::size_t{512} << 10, mean_bytes = std::size_t{2} << 20,
                              most_bytes = 4 * mean_bytes;
        codec::append_bytes(chunk_, key);
        codec::append_bytes(chunk_, value);
        ++backup_.facts.entries;
        if (chunk_.size() >= most_bytes ||
            (chunk_.size() >= least_bytes && codec::hash64(key) % mean_bytes < key.size() + value.size()))
            finish_chunk();
    }

    void finish_chunk() {
        if (chunk_.empty()) return;
        backup_.facts.checksum = codec::crc32c(chunk_, backup_.facts.checksum);
        backup_.facts.bytes += chunk_.size();
        std::string const hash = home_.content_name(chunk_);
        auto const [entry, is_new] =
            reusable_.try_emplace(hash, storage::detail::numbered("", backup_.id) + '-' + hash);
        backup_.chunks.push_back(entry->second);
        if (is_new) {
            std::string const name = "chunks/" + entry->second, packed = home_.pack(name, chunk_);
            if (!home_.store().put_if_absent(name, packed)) throw home_.damaged(name);
            backup_.uploaded_bytes += packed.size();
        }
        chunk_.clear();
    }

private:
    repository& home_;
    manifest& backup_;
    std::map<std::string, std::string> reusable_;  // It maps hashes to names.
    std::string chunk_;
};

std::string read_packed(repository& home, std::string const& name) {
    return home.unpack(name, home.store().get(name, 0).value_or(""));
}

/// A clone of the database has the same identity, but its entries differ from those that the original archives.
bool has_same_entry(mvcc::local_shard& shard, archive_position const& archived) {
    struct compared : std::exception {};
    bool is_same = false;
    try {
        shard.log().read(archived.lsn, [&](storage::lsn_type lsn, std::string_view batch) {
            is_same = lsn == archived.lsn && log_archive::entry_checksum(lsn, batch) == archived.checksum;
            throw compared();
        });
    } catch (compared const&) {
        return is_same;
    }
    return false;
}

/// Waits until every group's log has passed the backup, which a restore requires.
void await_archived_log(mvcc::local_shard& shard, log_objects& log, log_archive::backup_origin const& origin,
                        function_ref<void()> step) {
    std::set<group_id> groups{cluster::root_group};
    cluster::group_map const map(origin.map);
    for (cluster::group_shard const& placed : map.shards()) groups.insert(placed.group);
    auto const deadline = std::chrono::steady_clock::now() + std::chrono::minutes(2);
    for (group_id const group : groups) {
        for (;; std::this_thread::sleep_for(std::chrono::milliseconds(100))) {
            auto const end = log.end(group);
            if (end &&
                (origin.time != 0 ? end->position.time_or_zero() >= origin.time : end->position.lsn >= origin.lsn) &&
                (group != cluster::root_group || has_same_entry(shard, end->position)))
                break;
            step();
            if (std::chrono::steady_clock::now() < deadline) continue;
            throw error(errc::object_not_in_prerequisite_state,
                        "the archived WAL has not reached the backup within two minutes")
                .with_hint("The server's log says why archiving fails.");
        }
    }
}

}  // namespace

std::vector<std::uint64_t> backup_ids(repository& home) {
    std::vector<std::uint64_t> ids;
    if (!home.owner()) return ids;
    for (auto const& [name, bytes] : home.store().list("backups/", "")) {
        if (storage::detail::is_numbered(name, "")) ids.push_back(storage::detail::number_of(name));
    }
    return ids;
}

manifest read_manifest(repository& home, std::uint64_t id) {
    return codec::unpack<manifest>(read_packed(home, storage::detail::numbered("backups/", id)));
}

std::vector<std::uint64_t> backups_before(repository& home, std::optional<log_archive::instant> until) {
    auto const ids = backup_ids(home);
    if (ids.empty()) throw error(errc::undefined_file, "archive \"" + home.url() + "\" has no backup");
    for (auto id = ids.rbegin(); id != ids.rend(); ++id) {
        if (until && static_cast<std::int64_t>(*id) > until->time_since_epoch().count()) continue;
        if (!until || read_manifest(home, *id).finished() <= *until) return {id, ids.rend()};
    }
    throw error(errc::invalid_parameter_value, "the oldest backup ended at " +
                                                   log_archive::text_of(read_manifest(home, ids.front()).finished()) +
                                                   ", later than " + log_archive::text_of(*until));
}

backup_content content_of(repository& home, manifest const& backup) {
    auto read = [&home, chunks = backup.chunks](backup_content::visitor visit,
                                                storage::image_progress const& progress) {
        for (std::size_t i = 0; i < chunks.size(); ++i) {
            if (progress) progress(i, chunks.size());
            std::string const name = "chunks/" + chunks[i], entries = read_packed(home, name);
            for (std::string_view rest = entries, key, value; !rest.empty(); visit(key, value)) {
                if (!codec::take_bytes(rest, key) || !codec::take_bytes(rest, value)) throw home.damaged(name);
            }
        }
    };
    return {home.url(), backup.facts, std::move(read)};
}

manifest write_chunked_backup(mvcc::local_shard& shard, log_objects& log, bool is_full, function_ref<void()> step) {
    repository& home = log.home();
    auto const ids = backup_ids(home);
    manifest backup;
    backup.id = std::max(shard.wall_time(), ids.empty() ? 0 : ids.back() + 1);
    chunk_uploader uploader(
        home, backup, ids.empty() ? 0 : ids.back(),
        is_full || ids.empty() ? std::vector<std::string>() : read_manifest(home, ids.back()).chunks);
    log_archive::backup_origin origin;
    {
        backup_content const content = snapshot_content(backup_snapshot(shard));
        origin = log_archive::read_backup_origin(content);
        if (home.owner()->is_cluster && origin.identity != home.owner()->identity) throw home.has_other_owner();
        backup.facts = {origin.lsn, 0, codec::crc32c(storage::detail::image_header(origin.lsn))};
        content.read([&](std::string_view key, std::string_view value) { uploader.add(key, value); },
                     [&](auto, auto) { step(); });
        uploader.finish_chunk();
    }
    if (!home.owner()->is_cluster) origin = {{}, mark_backup_in_log(shard, backup.facts), 0, {}};
    backup.group_time = origin.time;
    backup.finished_us = static_cast<std::int64_t>(shard.wall_time());
    await_archived_log(shard, log, origin, step);

    auto const is_overtaken = [&] {
        return std::ranges::any_of(backup_ids(home), [&](std::uint64_t id) { return id > backup.id; });
    };
    if (!is_overtaken() && home.store().put_if_absent(backup.name(), home.pack(backup.name(), codec::pack(backup)))) {
        // A backup that started earlier and ended meanwhile may have let the reused chunks expire.
        auto const stored = home.store().list("chunks/", "");
        auto const is_stored = [&](std::string const& name) {
            return std::ranges::binary_search(stored, name, {}, &listed_object::name);
        };
        if (!is_overtaken() && std::ranges::all_of(backup.chunks, is_stored)) return backup;
        home.store().remove(backup.name());
    }
    throw error(errc::object_in_use, "another node has finished a backup meanwhile");
}

void apply_retention(log_objects& log, log_archive::instant oldest, function_ref<void()> step) {
    repository& home = log.home();
    auto ids = backup_ids(home);
    if (ids.empty()) return;
    std::string const newest = storage::detail::numbered("", ids.back());
    std::set<std::string> needed;
    manifest first;
    std::uint64_t least_lsn = UINT64_MAX, least_time = UINT64_MAX;
    // The two newest always stay, because a running backup may build on the one before the newest.
    for (int kept = 0; !ids.empty() && (kept < 2 || first.finished() > oldest); ids.pop_back(), ++kept) {
        first = read_manifest(home, ids.back());
        least_lsn = std::min(least_lsn, first.facts.lsn);
        least_time = std::min(least_time, first.group_time);
        needed.insert(first.chunks.begin(), first.chunks.end());
    }
    for (std::uint64_t const id : ids) home.store().remove(storage::detail::numbered("backups/", id));
    for (auto const& [name, bytes] : home.store().list("chunks/", "")) {
        bool const is_chunk = name.size() == 16 + 1 + 64 && storage::detail::is_numbered(name.substr(0, 16), "");
        if (is_chunk && name < newest && !needed.contains(name)) step(), home.store().remove("chunks/" + name);
    }
    if (first.finished() > oldest) return;  // A backup file may need the earlier WAL.
    for (group_id const group : log.groups()) {
        bool const goes_by_lsn = group == cluster::root_group && least_time == 0;
        log.remove_before(
            group, [&](archive_position const& at) { return goes_by_lsn ? at.lsn <= least_lsn : at.time < least_time; },
            step);
    }
}

}  // namespace phantomdb::sql::backups
