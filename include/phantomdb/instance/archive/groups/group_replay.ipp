/// @file Replays a cluster's WAL archive into one store.
///
/// Each change counts only if its group owned the key then, so moving a shard changes nothing in the restored store.
/// The records of change feeds come from all groups, and their erasures from the root group.
#pragma once

#include <phantomdb/cluster/groups/feed_rows.hpp>
#include <phantomdb/cluster/groups/prepared.hpp>
#include <phantomdb/cluster/groups/single_store.hpp>
#include <phantomdb/instance/archive/groups/group_replay.hpp>
#include <phantomdb/instance/archive/groups/restore_point.hpp>
#include <phantomdb/mvcc/staging/records.hpp>

#include <algorithm>
#include <utility>

namespace phantomdb::log_archive {

backup_origin read_backup_origin(sql::backup_content const& content) {
    struct records_passed : std::exception {};
    backup_origin origin;
    origin.lsn = content.facts.lsn;
    auto const visit = [&](std::string_view key, std::string_view value) {
        if (storage::object_of(key) > schema::group_records_id) throw records_passed();
        if (storage::object_of(key) < schema::group_records_id) return;
        if (key == cluster::archive_identity_key()) origin.identity = value;
        if (key == cluster::backup_time_key()) origin.time = mvcc::load_big_endian<group_time>(value);
        if (has_kind(key, cluster::group_key_kind::map)) origin.map.emplace(key, value);
    };
    try {
        content.read(visit, {});
    } catch (records_passed const&) {
        return origin;
    }
    return origin;
}

namespace {

/// Applies the owned changes of entries to a store, and makes them durable often enough to bound the memory.
class owned_writer {
public:
    owned_writer(storage::database_store& store, merged_log const& log)
        : store_(store), log_(log), lsn_(store.applied()), feed_time_(mvcc::newest_commit_time(store.snapshot())) {}

    /// `outcome` is the record of a commit in several groups, or null.
    void apply(group_id group, storage::write_batch const& batch, cluster::commit_record const* outcome = nullptr) {
        std::optional<storage::database_snapshot> earlier;
        // An outcome may be replayed after a later version from another group, and a drain may repeat an old one.
        auto const is_outdated = [&](std::string_view key, std::string_view value) {
            if (outcome == nullptr || !cluster::is_row_version(key)) return false;
            if (group == cluster::root_group && cluster::replaces_scattered(key, value)) return false;
            if (!earlier) {
                flush();  // The batch may have erased the versions.
                store_.publish(lsn_);
                earlier = store_.snapshot();
            }
            auto const stored = earlier->get(key);
            return stored && stored->value > value;
        };
        auto const put = [&](std::string_view key, std::string_view value) {
            if (key == cluster::feed_clock_key()) {
                feed_time_ =
                    std::max(feed_time_, outcome != nullptr ? outcome->time : mvcc::load_big_endian<group_time>(value));
                pending_.put(key, cluster::big_endian(feed_time_));
            } else if (cluster::is_scattered(key)) {
                if (!is_outdated(key, value)) pending_.put(key, value);
                if (mvcc::is_keyed_by_time(key))
                    feed_time_ = std::max(feed_time_, mvcc::load_big_endian<group_time>(key, mvcc::feed_prefix_bytes));
            } else if (log_.owns(group, key)) pending_.put(key, value);
            else if (is_prepared_part(key)) pending_.put(part_key(key, group), value);
        };
        auto const erase = [&](std::string_view key) {
            if (log_.owns(group, key)) pending_.erase(key);
            else if (is_prepared_part(key)) pending_.erase(part_key(key, group));
        };
        batch.for_each(put, erase, [&](std::string_view from, std::string_view to) { erase_span(group, from, to); });
        flush();
    }

    /// Gives each prepared transaction of a client one record with the locks of all its groups.
    void unite_prepared() {
        store_.publish(lsn_);
        mvcc::read_view<storage::database_store> const view(store_.snapshot(), {}, nullptr);
        for (mvcc::held_label const& label : mvcc::held_labels(view)) {
            mvcc::held_content content = mvcc::held_content_of(view, label.name);
            auto const record = view.get(cluster::prepared_groups_key(label.name));
            auto const others = record ? codec::unpack<cluster::prepared_groups>(*record) : cluster::prepared_groups();
            for (group_id const group : others.groups) {
                // A group without shards has only locks that the root group has too.
                auto const part = view.get(part_key(mvcc::held_content_key(others.name), group));
                if (!part) continue;
                auto const locks = codec::unpack<mvcc::held_content>(*part).locks;
                content.locks.insert(content.locks.end(), locks.begin(), locks.end());
            }
            pending_.erase(cluster::prepared_groups_key(label.name));
            pending_.put(mvcc::held_content_key(label.name),
                         codec::pack(cluster::held_in_single_store(std::move(content))));
            flush();
        }
        pending_.erase_span(parts_prefix(), codec::prefix_end(parts_prefix()));
        flush();
    }

    /// Returns the store's LSN.
    storage::lsn_type checkpoint() {
        unsaved_bytes_ = 0;
        store_.publish(lsn_);
        while (store_.maintain()) {
        }
        store_.checkpoint();
        return lsn_;
    }

private:
    /// The other groups hold their locks of a client's prepared transaction under a name that begins with byte 1
    /// (cluster/groups/prepared.hpp). The store keeps these records until `unite_prepared`.
    static bool is_prepared_part(std::string_view key) {
        static std::string const prefix = mvcc::held_content_key("\1");
        return key.starts_with(prefix);
    }
    static std::string parts_prefix() { return storage::object_prefix(schema::group_records_id) + 'h'; }
    static std::string part_key(std::string_view key, group_id group) {
        return parts_prefix().append(storage::object_prefix(group)).append(key);
    }

    void flush() {
        if (pending_.empty()) return;
        store_.add(pending_, ++lsn_);
        if (pending_.size() == 1) repeat_move(store_, pending_, lsn_);
        unsaved_bytes_ += pending_.bytes().size();
        pending_.clear();
        if (unsaved_bytes_ >= segment_bytes) checkpoint();
    }

    void erase_span(group_id group, std::string_view from, std::string_view to) {
        auto const is_own = [&](cluster::group_shard const& shard) { return shard.group == group; };
        for (cluster::group_span const& span : log_.map().spans_in(from, to)) {
            std::string_view const first = std::max<std::string_view>(from, span.from);
            std::string_view const end = to.empty() || (!span.to.empty() && span.to < to) ? span.to : to;
            bool const owns_all =
                span.shards.empty() ? group == cluster::root_group : std::ranges::all_of(span.shards, is_own);
            if (owns_all) pending_.erase_span(first, end);
            else if (std::ranges::any_of(span.shards, is_own)) erase_own_keys(group, first, end);
        }
    }

    /// The keys of a range that is divided by hash belong to several groups.
    void erase_own_keys(group_id group, std::string_view from, std::string_view to) {
        constexpr std::size_t batch_bytes = std::size_t{1} << 20;
        flush();
        store_.publish(lsn_);
        storage::database_snapshot const snapshot = store_.snapshot();
        auto cursor = snapshot.cursor(from, to);
        for (cursor.seek(from); cursor.valid() && (to.empty() || cursor.key() < to); cursor.next()) {
            if (log_.owns(group, cursor.key())) pending_.erase(cursor.key());
            if (pending_.bytes().size() >= batch_bytes) flush();
        }
    }

    storage::database_store& store_;
    merged_log const& log_;
    storage::lsn_type lsn_;
    mvcc::commit_time feed_time_;
    storage::write_batch pending_;
    std::size_t unsaved_bytes_ = 0;
};

class group_replay final : public archive_replay {
public:
    group_replay(std::shared_ptr<group_archive> archive, backup_origin backup, std::optional<instant> until,
                 storage::image_progress const& progress)
        : archive_(std::move(archive)),
          backup_(std::move(backup)),
          point_(choose_restore_point(*archive_, backup_, until, progress)) {}

    storage::lsn_type lsn() const override { return lsn_; }
    instant reached() const override { return reached_; }

    void apply_to(storage::database_store& store, storage::image_progress const& progress) override {
        merged_log log(*archive_, backup_, point_.last_entries);
        owned_writer writer(store, log);
        // The backup has the rows of its staged commits, and later ones are applied from their merges.
        storage::write_batch without_blocks;
        without_blocks.erase_span(storage::object_prefix(mvcc::staged_commits_id),
                                  storage::object_end(mvcc::staged_commits_id));
        writer.apply(cluster::root_group, without_blocks);
        reached_ = merged_log(*archive_, backup_).backup_mark();  // `log` skips the groups without later entries.
        while (archived_entry const* const entry = log.next()) {
            log.report(progress);
            if (entry->what != archived_entry::kind::commit || entry->committed_at >= point_.end) continue;
            writer.apply(entry->group, entry->batch, outcome_of(*entry));
            if (entry->begins_staged) apply_merges(*entry, writer);
            if (entry->has_visible_writes) reached_ = std::max(reached_, entry->mark.value_or(reached_));
        }
        if (log.last_entries() != point_.last_entries) throw changed_archive();
        writer.unite_prepared();
        lsn_ = writer.checkpoint();
    }

private:
    static error changed_archive() { return error(errc::data_corrupted, "the archive has changed while it was read"); }

    static cluster::commit_record const* outcome_of(archived_entry const& entry) {
        return entry.record ? &entry.record->second : nullptr;
    }

    /// The blocks of a staged commit may precede the backup, but its merges follow its record and repeat all of its
    /// writes. They are applied at once, because the group may no longer own the keys when it merges them.
    void apply_merges(archived_entry const& commit, owned_writer& writer) const {
        using mvcc::staging::key_kind;
        std::string const blocks = mvcc::staging::key_of(key_kind::block, *commit.begins_staged);
        std::string const record = mvcc::staging::key_of(key_kind::record, *commit.begins_staged);
        auto const reader =
            archive_->read(commit.group, [&](archive_position const& position) { return position.lsn <= commit.lsn; });
        for (bool is_merged = false; !is_merged;) {
            if (!reader->next()) throw changed_archive();
            std::string_view rest = reader->batch();
            if (reader->position().lsn <= commit.lsn || rest.empty()) continue;
            batch_change const first = batch_change::take(rest);
            if (first.what != batch_change::kind::erase || !first.key.starts_with(blocks)) continue;
            auto const merge = storage::write_batch::from_bytes(std::string(reader->batch()));
            writer.apply(commit.group, merge, outcome_of(commit));
            merge.for_each([](auto, auto) {}, [&](std::string_view key) { is_merged |= key == record; },
                           [](auto, auto) {});
        }
    }

    std::shared_ptr<group_archive> const archive_;
    backup_origin const backup_;
    restore_point const point_;
    storage::lsn_type lsn_ = 0;
    instant reached_{};
};

}  // namespace

std::unique_ptr<archive_replay> open_group_replay(std::shared_ptr<group_archive> archive,
                                                  sql::backup_content const& content, std::optional<instant> until,
                                                  storage::image_progress const& progress) {
    backup_origin backup = read_backup_origin(content);
    // Without a time, a backup with a map has only the root group's rows, or has them as of an unknown point.
    if (backup.identity.empty() || backup.identity != archive->identity() ||
        (backup.time == 0 && !backup.map.empty())) {
        throw error(errc::object_not_in_prerequisite_state,
                    "archive \"" + archive->location() + "\" does not continue this backup")
            .with_hint("Use a backup that was taken on a running node while the cluster archived there.");
    }
    return std::make_unique<group_replay>(std::move(archive), std::move(backup), until, progress);
}

}  // namespace phantomdb::log_archive
