/// @file Divides a batch among the Raft groups that own its keys.
#pragma once

#include <phantomdb/cluster/groups/divided_commit.hpp>
#include <phantomdb/cluster/groups/feed_rows.hpp>
#include <phantomdb/codec/archive.hpp>
#include <phantomdb/mvcc/change_counts.hpp>
#include <phantomdb/mvcc/row_history.hpp>

#include <algorithm>

namespace phantomdb::cluster {

metadata_changes metadata_changes::of(storage::write_batch const& batch) {
    // A reader that asks no oracle learns from the schema version that a table may be locked against it.
    std::string const reader_barrier = mvcc::change_counts::notice_key(schema::lock_names_id);
    std::string const definition = mvcc::notice_prefix(mvcc::notice_kind::definition);
    std::string const table_lock = mvcc::notice_prefix(mvcc::notice_kind::table_lock);
    metadata_changes changes;
    auto const look = [&](std::string_view key, auto&&...) {
        if (is_user_key(key)) return;
        changes.changes_map |= has_kind(key, group_key_kind::map);
        changes.defines |= key.starts_with(definition) || key.starts_with(table_lock) || key == reader_barrier ||
                           schema::is_saga_definition(key);
        changes.writes_sagas |= schema::is_saga_record(key);
    };
    batch.for_each(look, look, [](std::string_view, std::string_view) {});
    return changes;
}

std::shared_ptr<group_map const> map_after(group_map const& before, storage::write_batch& batch) {
    group_map::records_type records = before.changed_by(batch);
    std::set<std::uint32_t> families;
    for (auto const& [key, value] : records) {
        if (key.starts_with(group_map_key(map_entry::object)))
            families.insert(codec::unpack<object_rule>(value).family);
    }
    std::erase_if(records, [&](auto const& record) {
        if (!record.first.starts_with(group_map_key(map_entry::shard)) ||
            families.contains(codec::unpack<group_shard>(record.second).family))
            return false;
        batch.erase(record.first);
        return true;
    });
    auto after = std::make_shared<group_map const>(std::move(records));
    std::size_t const changes = batch.size();
    for (group_id const group : before.ready_groups()) {
        auto const record = after->groups().find(group);
        if (after->is_drained(group) && (record == after->groups().end() || !record->second.is_surplus ||
                                         std::ranges::count(after->shards(), group, &group_shard::group) > 0))
            batch.erase(drained_group_key(group));
    }
    return batch.size() == changes ? after : std::make_shared<group_map const>(before.changed_by(batch));
}

std::vector<group_shard const*> replaced_shards(group_map const& before, group_map const& after) {
    std::set<shard_claim> kept;
    for (group_shard const& shard : after.shards()) kept.insert({shard.number, shard.generation});
    std::vector<group_shard const*> replaced;
    for (group_shard const& shard : before.shards()) {
        if (!kept.contains({shard.number, shard.generation})) replaced.push_back(&shard);
    }
    return replaced;
}

divided_commit::part& divided_commit::part_for(std::string_view key) {
    group_shard const* const shard = after->shard_of(key);
    if (shard == nullptr) return parts[root_group];
    part& owner = parts[shard->group];
    owner.claims.insert({shard->number, shard->generation});
    return owner;
}

/// `key` is of no table.
std::set<group_id> divided_commit::groups_of_record(std::string_view key, bool& is_for_all_writers) const {
    auto const groups_of_object = [&](std::uint32_t object) {
        return after->groups_in(storage::object_prefix(object), storage::object_end(object));
    };
    is_for_all_writers = key == mvcc::notice_prefix(mvcc::notice_kind::packing);
    if (is_for_all_writers) return {};
    if (key.starts_with(mvcc::notice_prefix(mvcc::notice_kind::row_move))) {
        std::size_t const header_bytes = mvcc::row_history::move_notice(0, {}, {}).size();
        std::string_view const from =
            key.substr(header_bytes, mvcc::load_big_endian<std::uint16_t>(key, header_bytes - 2));
        std::string_view const to = key.substr(header_bytes + from.size());
        is_for_all_writers = to.empty();
        if (is_for_all_writers) return {};
        if (to.size() == schema::id_bytes) return groups_of_object(storage::object_of(to));
        return {after->group_of(to), after->group_of(from.empty() ? to : from)};
    }
    // Every group has the engine of a placed object, because any of them may get its rows.
    if (storage::object_of(key) == codec::engine_records_id && changes.defines) {
        std::uint32_t const object = storage::object_of(key.substr(schema::id_bytes));
        if (before->rule_of(object) != nullptr || after->rule_of(object) != nullptr) {
            std::vector<group_id> const all = before->ready_groups();
            return {all.begin(), all.end()};
        }
    }
    return {root_group};
}

void divided_commit::add_span(std::string_view from, std::string_view to) {
    std::set<group_id> groups = before->groups_in(from, to);
    for (group_span const& span : after->spans_in(from, to)) {
        if (span.shards.empty()) groups.insert(root_group);
        for (group_shard const& shard : span.shards_in(from, to)) {
            groups.insert(shard.group);
            parts[shard.group].claims.insert({shard.number, shard.generation});
        }
    }
    if (!is_user_key(from) && is_scattered(std::string(from) + '\0')) {
        for (group_id const group : groups_for_feed_erasure()) groups.insert(group);
    }
    for (group_id const group : groups) parts[group].batch.erase_span(from, to);
}

std::vector<group_id> divided_commit::groups_for_feed_erasure() {
    erases_feeds_everywhere = true;
    std::vector<group_id> groups = before->feed_groups();
    std::erase_if(groups, [&](group_id group) { return group != root_group && !after->groups().contains(group); });
    return groups;
}

/// The rows of tables have been added, and a group in which they claim a shard cannot be drained meanwhile.
void divided_commit::add_feed_rows(
    std::vector<std::pair<std::string_view, std::optional<std::string_view>>> const& rows) {
    std::vector<group_id> written;
    std::size_t bytes = 0;
    for (auto const& [group, writer] : parts) {
        if (group != root_group && !writer.claims.empty()) written.push_back(group);
        bytes += writer.batch.bytes().size();
    }
    group_id const chosen = written.empty() ? root_group : written[bytes % written.size()];
    for (auto const& [key, value] : rows) {
        if (!value || replaces_scattered(key, *value)) {
            for (group_id const group : groups_for_feed_erasure()) parts[group].batch.erase(key);
            if (value) parts[root_group].batch.put(key, *value);
            continue;
        }
        // A version that lies with its row replaces the one before, which would otherwise remain in another group.
        auto const row = written.size() > 1 ? likely_row_key(*after, key) : std::nullopt;
        group_id const group = row ? after->group_of(*row) : chosen;
        parts[std::ranges::binary_search(written, group) ? group : chosen].batch.put(key, *value);
    }
}

/// If rows change their group, each of the `sharing` groups needs all notices to follow a row.
void divided_commit::add_moves(std::vector<std::string_view> const& notices, std::set<group_id> const* sharing) {
    std::size_t bytes = 0;
    for (std::string_view const notice : notices) bytes += notice.size();
    if (sharing != nullptr && bytes >= mvcc::row_history::most_bytes / 2) {  // No history would keep them.
        for (group_id const group : *sharing) parts[group].batch.erase(mvcc::row_history::move_notice(0, {}, {}));
        return;
    }
    for (std::string_view const notice : notices) {
        bool is_for_all_writers = false;
        for (group_id const group : sharing != nullptr ? *sharing : groups_of_record(notice, is_for_all_writers))
            parts[group].batch.erase(notice);
    }
}

void divided_commit::add(storage::write_batch const& batch) {
    std::vector<std::string_view> common_notices, moves;
    std::vector<std::pair<std::string_view, std::optional<std::string_view>>> feed_rows;
    std::set<group_id> groups_with_moves;
    bool changes_group = false;
    auto const add_key = [&](std::string_view key, std::optional<std::string_view> value = {}) {
        auto const write = [&](part& target) { value ? target.batch.put(key, *value) : target.batch.erase(key); };
        if (is_placeable(key)) return write(part_for(key));
        if (is_scattered(key)) return static_cast<void>(feed_rows.emplace_back(key, value));
        bool is_for_all_writers = false;
        std::set<group_id> const groups = groups_of_record(key, is_for_all_writers);
        if (key.starts_with(mvcc::notice_prefix(mvcc::notice_kind::row_move)) && !is_for_all_writers) {
            moves.push_back(key);
            groups_with_moves.insert(groups.begin(), groups.end());
            changes_group |= groups.size() > 1;
            return;
        }
        for (group_id const group : groups) write(parts[group]);
        if (is_for_all_writers) common_notices.push_back(key);
    };
    batch.for_each(add_key, add_key, [&](std::string_view from, std::string_view to) { add_span(from, to); });
    if (!feed_rows.empty()) add_feed_rows(feed_rows);
    add_moves(moves, changes_group ? &groups_with_moves : nullptr);
    for (auto& [group, writer] : parts) {
        for (std::string_view const notice : common_notices) writer.batch.erase(notice);
    }
}

void divided_commit::add_ownership() {
    if (before == after) return;
    for (group_shard const* const shard : replaced_shards(*before, *after)) {
        if (shard->group == root_group || after->groups().contains(shard->group))
            parts[shard->group].batch.erase(ownership_key(shard->number));
    }
    for (group_shard const* const shard : replaced_shards(*after, *before)) {
        parts[shard->group].batch.put(ownership_key(shard->number), big_endian(shard->generation));
        parts[shard->group].claims.erase({shard->number, shard->generation});
    }
}

bool divided_commit::hands_over() const {
    auto const changes_rules = [](auto const& entry) {
        std::string const rule_change = rule_change_key();
        bool is_erased = false;
        storage::write_batch::for_each_erased_key(entry.second.batch.bytes(),
                                                  [&](std::string_view key) { is_erased |= key == rule_change; });
        return is_erased;
    };
    if (before != after && std::ranges::any_of(parts, changes_rules)) return true;
    return before != after && std::ranges::any_of(replaced_shards(*before, *after), [&](group_shard const* shard) {
               return !after->shards_of(shard->family).empty();
           });
}

}  // namespace phantomdb::cluster
