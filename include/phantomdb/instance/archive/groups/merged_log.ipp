/// @file Merges the archived logs of the Raft groups, and tells what each entry means for a restore.
#pragma once

#include <phantomdb/instance/archive/groups/merged_log.hpp>
#include <phantomdb/mvcc/staging/records.hpp>

#include <algorithm>
#include <utility>

namespace phantomdb::log_archive {

namespace {

error archive_begins_late(group_id group, std::string const& folder) {
    return error(errc::object_not_in_prerequisite_state,
                 "the archive of Raft group " + std::to_string(group) + " does not reach back to this backup")
        .with_detail("Its files are in \"" + folder + "\".")
        .with_hint("Use a backup that was taken while the cluster archived, and keep the files from that time on.");
}

/// Returns the ID if `key` is that of a staged commit's record.
std::optional<std::uint64_t> staged_commit_of(std::string_view key) {
    static std::string const prefix = mvcc::staging::key_of(mvcc::staging::key_kind::record);
    if (key.size() != mvcc::staging::prefix_bytes || !key.starts_with(prefix)) return std::nullopt;
    return mvcc::load_big_endian<std::uint64_t>(key, mvcc::staging::id_offset);
}

}  // namespace

merged_log::merged_log(group_archive& archive, backup_origin const& backup,
                       std::optional<std::map<group_id, storage::lsn_type>> last_entries)
    : archive_(archive),
      backup_lsn_(backup.lsn),
      backup_time_(backup.time),
      last_entries_(std::move(last_entries)),
      map_(std::make_unique<cluster::group_map const>(backup.map)) {
    follow_owners({backup.time, 0}, {});
    for (auto const& [group, source] : sources_) {
        if (source.damage) throw error(*source.damage);
    }
}

bool merged_log::owns(group_id group, std::string_view key) const {
    if (cluster::is_placeable(key)) return map_->group_of(key) == group;
    if (group != cluster::root_group) return false;
    switch (storage::object_of(key)) {
        case schema::lock_names_id:
        case mvcc::notices_id:
        case mvcc::staged_commits_id: return false;
        // Row numbers come from times, so a restored cluster must not issue the same ones again.
        case schema::group_records_id: return has_kind(key, cluster::group_key_kind::bound);
        default: return true;
    }
}

bool merged_log::had_keys(group_id group, log_point at) const {
    auto const periods = ownerships_.find(group);
    return periods != ownerships_.end() &&
           std::ranges::any_of(periods->second, [&](ownership const& one) { return one.from <= at && at < one.to; });
}

void merged_log::follow_owners(log_point at, instant mark) {
    std::set<group_id> owners{cluster::root_group};
    for (cluster::group_shard const& shard : map_->shards()) owners.insert(shard.group);
    for (group_id const group : owners_) {
        if (!owners.contains(group)) ownerships_[group].back().to = at;
    }
    for (group_id const group : owners) {
        if (owners_.contains(group)) continue;
        ownerships_[group].push_back({at, {}, mark});
        if (!sources_.contains(group)) open(group, at.time);
    }
    owners_ = std::move(owners);
}

/// Skips the entries that the backup has, or that precede the group's first shard.
void merged_log::open(group_id group, group_time from) {
    if (last_entries_ && !last_entries_->contains(group)) return;
    bool const goes_by_lsn = group == cluster::root_group && backup_time_ == 0;
    auto const is_early = [&](archive_position const& position) {
        return goes_by_lsn ? position.lsn <= backup_lsn_ : position.time < from;
    };
    group_source& source = sources_.emplace(group, group_source{archive_.read(group, is_early)}).first->second;
    archive_position before = source.reader->position();
    while ((source.has_entry = source.reader->next())) {
        archive_position const& position = source.reader->position();
        if (!is_early(position) && (goes_by_lsn || position.time != archive_position::unknown_time)) break;
        before = position;
    }
    if (!is_early(before)) {
        source.damage = archive_begins_late(group, source.reader->folder());
        source.has_entry = false;
    }
    if (group == cluster::root_group) {
        root_first_ = before.lsn;
        root_last_ = last_entries_ ? last_entries_->at(group) : source.reader->last_lsn();
    }
    if (owners_.empty()) backup_mark_ = std::max(backup_mark_, before.mark);
    queue_.emplace(source.has_entry ? source.reader->position().time_or_zero() : 0, group);
}

void merged_log::advance(group_id group, group_source& source) {
    source.has_entry = source.reader->next();
    queue_.emplace(source.reader->position().time_or_zero(), group);
}

archived_entry const* merged_log::next() {
    while (!queue_.empty()) {
        group_id const group = queue_.extract(queue_.begin()).value().second;
        group_source& source = sources_.at(group);
        entry_ = {};
        entry_.group = group;
        entry_.lsn = source.reader->position().lsn;
        if (last_entries_ && (!source.has_entry || entry_.lsn > last_entries_->at(group))) continue;
        if (source.has_entry) {
            returned_[group] = entry_.lsn;
            describe_entry(source);
            advance(group, source);
        } else {
            describe_end(source);
            sources_.erase(group);
        }
        return &entry_;
    }
    return nullptr;
}

void merged_log::report(storage::image_progress const& progress) const {
    auto const root = returned_.find(cluster::root_group);
    if (progress && root != returned_.end()) progress(root->second - root_first_, root_last_ - root_first_);
}

log_point merged_log::point_of(group_id group, archive_position const& position) {
    log_point point{position.time_or_zero()};
    if (group != cluster::root_group) return point;
    if (map_->empty()) point.lsn = position.lsn;
    return root_point_ = std::max(root_point_, point);
}

void merged_log::describe_end(group_source& source) {
    archive_position behind = source.reader->position();
    ++behind.lsn;
    ownership const& latest = ownerships_.at(entry_.group).back();
    std::string const name = "the archive of Raft group " + std::to_string(entry_.group);
    entry_.what = archived_entry::kind::end;
    entry_.damage = source.damage;
    if (!entry_.damage && !source.reader->is_at_end()) {
        entry_.damage = error(errc::data_corrupted, name + " is damaged at LSN " + std::to_string(behind.lsn))
                            .with_detail("A file in \"" + source.reader->folder() + "\" is damaged or missing.")
                            .with_hint("Use another copy of the file, a later backup, or an earlier time.");
    }
    bool const has_passed_backup = backup_time_ != 0 ? behind.time_or_zero() >= backup_time_
                                                     : entry_.group != cluster::root_group || behind.lsn > backup_lsn_;
    if (!has_passed_backup && latest.from.lsn == 0) {
        throw entry_.damage.value_or(error(errc::object_not_in_prerequisite_state, name + " ends before this backup")
                                         .with_hint("Use an earlier backup, or restore this one without the archive."));
    }
    entry_.logged_at = source.damage ? latest.from : std::max(point_of(entry_.group, behind), latest.from);
    entry_.committed_at = entry_.logged_at;
    entry_.mark = source.damage ? latest.mark : std::max(behind.mark, latest.mark);
}

void merged_log::describe_entry(group_source& source) {
    using cluster::group_key_kind;
    entry_.logged_at = entry_.committed_at = point_of(entry_.group, source.reader->position());
    entry_.mark = source.reader->mark();
    entry_.batch = storage::write_batch::from_bytes(std::string(source.reader->batch()));
    bool changes_map = false;
    auto const on_key = [&](std::string_view key) {
        changes_map |= has_kind(key, group_key_kind::map);
        entry_.has_visible_writes = entry_.has_visible_writes ||
                                    (storage::object_of(key) != schema::group_records_id && owns(entry_.group, key));
    };
    auto const on_put = [&](std::string_view key, std::string_view value) {
        on_key(key);
        if (auto const id = staged_commit_of(key)) entry_.begins_staged = id;
        if (has_kind(key, group_key_kind::commit_record))
            entry_.record.emplace(cluster::commit_id::of_record(key), cluster::commit_record::from_bytes(value));
    };
    auto const on_erase = [&](std::string_view key) {
        on_key(key);
        if (auto const id = staged_commit_of(key)) entry_.ends_staged = id;
    };
    entry_.batch.for_each(on_put, on_erase, [&](auto, auto) { entry_.has_visible_writes = true; });
    entry_.has_visible_writes |= entry_.begins_staged.has_value();

    entry_.what = entry_.batch.empty() ? archived_entry::kind::other : archived_entry::kind::commit;
    if (entry_.record) describe_outcome(source);
    else if (mvcc::staging::role_of(entry_.batch) == mvcc::staging::batch_role::invisible)
        entry_.what = archived_entry::kind::staging;
    if (entry_.what != archived_entry::kind::commit || !changes_map || entry_.group != cluster::root_group) return;
    map_ = std::make_unique<cluster::group_map const>(map_->changed_by(entry_.batch));
    follow_owners(entry_.committed_at, source.reader->position().mark);
}

void merged_log::describe_outcome(group_source& source) {
    auto const& [id, record] = *entry_.record;
    if (record.state == cluster::commit_state::prepared) {
        entry_.what = archived_entry::kind::prepare;
        source.prepare_marks[id] = entry_.mark;
        return;
    }
    // A prepare that was not read precedes the backup, or the group's first shard.
    auto const prepare = source.prepare_marks.extract(id);
    entry_.mark = prepare ? prepare.mapped() : backup_mark_;
    if (record.state != cluster::commit_state::committed) entry_.what = archived_entry::kind::abort;
    else if (record.time < backup_time_) entry_.what = archived_entry::kind::other;
    else entry_.committed_at = {record.time};
}

}  // namespace phantomdb::log_archive
