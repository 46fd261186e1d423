/// @file Builds the spans of a `group_map`, and finds the shard of a key.
#pragma once

#include <phantomdb/cluster/groups/map.hpp>
#include <phantomdb/codec/archive.hpp>
#include <phantomdb/codec/hash64.hpp>
#include <phantomdb/codec/split_row.hpp>

#include <algorithm>
#include <optional>
#include <tuple>
#include <utility>

namespace phantomdb::cluster {

namespace {

/// The records of the system have IDs below this, and each kind gets a span of its own.
constexpr std::uint32_t system_object_count = 32;

struct parsed_shard_key {
    std::string home;
    std::size_t key_bytes = 0;  // It includes the object's ID.
    bool is_complete = false;
};

/// Takes as many columns of the shard key as `key` has.
parsed_shard_key parse_shard_key(object_rule const& rule, std::string_view key) {
    parsed_shard_key parsed;
    std::string_view rest = key.substr(std::min(key.size(), schema::id_bytes));
    parsed.key_bytes = key.size() - rest.size();
    try {
        for (key_column const& column : rule.columns) {
            if (rest.empty()) return parsed;
            parsed.home += codec::skip_key(rest, column.type, column.order).substr(column.order.never_null ? 0 : 1);
            parsed.key_bytes = key.size() - rest.size();
        }
    } catch (error const&) {  // The key is a bound or the name of a lock, or the table was rewritten.
        return parsed;
    }
    parsed.is_complete = !rule.columns.empty();
    return parsed;
}

/// Keys without a whole shard key have hash 0.
std::uint32_t hash_of_key(object_rule const& rule, std::string_view key) {
    if (schema::is_saga_record(key)) return codec::hash64(schema::saga_record_of(key)) % hash_count;
    if (rule.columns.empty()) {
        std::string const row = codec::is_chunk_key(key) && key.size() >= schema::id_bytes + codec::chunk_suffix_bytes
                                    ? codec::row_key_of_chunk(key)
                                    : std::string(key);
        return codec::hash64(std::string_view(row).substr(std::min(row.size(), schema::id_bytes))) % hash_count;
    }
    parsed_shard_key const parsed = parse_shard_key(rule, key);
    return parsed.is_complete ? codec::hash64(parsed.home) % hash_count : 0;
}

/// Returns the first key of `object` whose home is `home` or above.
std::string first_key_of_home(std::uint32_t object, object_rule const& rule, std::string_view home) {
    std::string key = storage::object_prefix(object);
    for (key_column column : rule.columns) {
        if (home.empty()) break;
        if (!std::exchange(column.order.never_null, true)) key += '\x01';
        try {
            std::string_view rest = home;
            key += codec::skip_key(rest, column.type, column.order);
            home = rest;
        } catch (error const&) {  // The split point ends within the column.
            break;
        }
    }
    return key.append(home);
}

error invalid_group_map(std::string const& detail) {
    return error(errc::object_not_in_prerequisite_state, "the change of the shards conflicts with another one")
        .with_detail(detail)
        .with_hint("Try again.");
}

}  // namespace

std::string home_of_key(object_rule const& rule, std::string_view key) {
    parsed_shard_key const parsed = parse_shard_key(rule, key);
    return parsed.home + std::string(key.substr(parsed.key_bytes));
}

group_shard const* group_span::shard_of(std::string_view key) const {
    if (shards.size() <= 1) return shards.data();
    return &*std::ranges::upper_bound(shards, hash_of_key(*rule, key), {}, &group_shard::hash_to);
}

std::span<group_shard const> group_span::shards_in(std::string_view first, std::string_view end) const {
    if (shards.size() <= 1 || end.empty()) return shards;
    parsed_shard_key const parsed = parse_shard_key(*rule, first);
    if (!parsed.is_complete || end > codec::prefix_end(first.substr(0, parsed.key_bytes))) return shards;
    return {shard_of(first), 1};
}

group_map::group_map(records_type records) : records_(std::move(records)) {
    std::size_t const head = group_map_key(map_entry::group).size();
    for (auto const& [key, value] : records_) {
        std::uint32_t const id = storage::object_of(std::string_view(key).substr(head));
        switch (static_cast<map_entry>(key[head - 1])) {
            case map_entry::drained: break;
            case map_entry::group: groups_[id] = codec::unpack<group_record>(value); break;
            case map_entry::object: objects_[id] = codec::unpack<object_rule>(value); break;
            case map_entry::retired:
                if (groups_.contains(id)) groups_[id].retired = codec::unpack<std::set<raft::node_id>>(value);
                break;
            case map_entry::shard: shards_.push_back(codec::unpack<group_shard>(value)); break;
        }
    }
    std::ranges::sort(shards_, {},
                      [](group_shard const& shard) { return std::tie(shard.family, shard.from, shard.hash_from); });
    check_shards();

    for (std::uint32_t object = 1; object <= system_object_count; ++object) {
        add_root_span(storage::object_prefix(object));
        if (object != schema::sagas_id) continue;
        add_root_span(schema::saga_records_from());
        if (object_rule const* const rule = rule_of(object)) add_spans(object, *rule);
    }
    add_root_span(storage::object_prefix(schema::first_user_id));
    for (std::uint32_t const kind : {std::uint32_t{0}, codec::chunk_object_bit}) {
        for (auto const& [object, rule] : objects_) {
            if (object != schema::sagas_id) add_spans(object | kind, rule);
        }
    }
    spans_.push_back({spans_.back().to, {}});
}

void group_map::check_shards() const {
    for (std::size_t i = 0; i < shards_.size(); ++i) {
        group_shard const& shard = shards_[i];
        group_shard const* const before = i > 0 && shards_[i - 1].family == shard.family ? &shards_[i - 1] : nullptr;
        bool const is_last = i + 1 == shards_.size() || shards_[i + 1].family != shard.family;
        bool follows = shard.from.empty() && shard.hash_from == 0;
        if (before != nullptr && before->hash_to == hash_count)
            follows = !before->to.empty() && shard.from == before->to && shard.hash_from == 0;
        else if (before != nullptr)
            follows = shard.from == before->from && shard.to == before->to && shard.hash_from == before->hash_to;
        bool const has_keys = shard.hash_from < shard.hash_to && (shard.to.empty() || shard.from < shard.to);
        if (!follows || !has_keys || (is_last && (!shard.to.empty() || shard.hash_to != hash_count)))
            throw invalid_group_map("Shard " + std::to_string(shard.number) + " leaves a gap or overlaps another one.");
        auto const owner = groups_.find(shard.group);
        if (shard.group != root_group && (owner == groups_.end() || !owner->second.is_ready))
            throw invalid_group_map("The group of shard " + std::to_string(shard.number) + " is not available.");
    }
    for (auto const& [object, rule] : objects_) {
        if ((object < schema::first_user_id && object != schema::sagas_id) || shards_of(rule.family).empty())
            throw invalid_group_map("Object " + std::to_string(object) + " has no shards.");
    }
}

void group_map::add_root_span(std::string to) {
    std::string from = spans_.empty() ? std::string() : spans_.back().to;
    if (from < to) spans_.push_back({std::move(from), std::move(to)});
}

void group_map::add_spans(std::uint32_t object, object_rule const& rule) {
    add_root_span(storage::object_prefix(object));
    for (auto rest = shards_of(rule.family); !rest.empty();) {
        auto const last = std::ranges::find(rest, hash_count, &group_shard::hash_to);
        auto const range = rest.first(static_cast<std::size_t>(last - rest.begin()) + 1);
        rest = rest.subspan(range.size());
        std::string to = rest.empty() ? storage::object_end(object) : first_key_of_home(object, rule, last->to);
        if (spans_.back().to < to) spans_.push_back({spans_.back().to, std::move(to), &rule, range});
    }
}

group_map::records_type group_map::changed_by(storage::write_batch const& batch) const {
    records_type records = records_;
    batch.for_each(
        [&](std::string_view key, std::string_view value) {
            if (has_kind(key, group_key_kind::map)) records[std::string(key)] = value;
        },
        [&](std::string_view key) {
            if (has_kind(key, group_key_kind::map)) records.erase(std::string(key));
        },
        [](std::string_view, std::string_view) {});
    return records;
}

std::vector<group_id> group_map::ready_groups() const {
    std::vector<group_id> ready{root_group};
    for (auto const& [group, record] : groups_) {
        if (record.is_ready) ready.push_back(group);
    }
    return ready;
}

std::vector<group_id> group_map::feed_groups() const {
    std::vector<group_id> groups = ready_groups();
    std::erase_if(groups, [&](group_id group) { return is_drained(group); });
    return groups;
}

std::span<group_shard const> group_map::shards_of(std::uint32_t family) const {
    auto const range = std::ranges::equal_range(shards_, family, {}, &group_shard::family);
    return {range.begin(), range.end()};
}

group_shard const* group_map::find(std::uint64_t number) const {
    auto const shard = std::ranges::find(shards_, number, &group_shard::number);
    return shard != shards_.end() ? &*shard : nullptr;
}

object_rule const* group_map::rule_of(std::uint32_t object) const {
    auto const entry = objects_.find(object & ~codec::chunk_object_bit);
    return entry != objects_.end() ? &entry->second : nullptr;
}

group_span const& group_map::span_of(std::string_view key) const {
    return std::ranges::upper_bound(spans_, key, std::less<>(), &group_span::from)[-1];
}

std::span<group_span const> group_map::spans_in(std::string_view from, std::string_view to) const {
    if (!to.empty() && to <= from) return {};
    auto const end = to.empty() ? spans_.end() : std::ranges::lower_bound(spans_, to, std::less<>(), &group_span::from);
    return {&span_of(from), std::to_address(end)};
}

std::set<group_id> group_map::groups_in(std::string_view from, std::string_view to) const {
    std::set<group_id> groups;
    for (group_span const& span : spans_in(from, to)) {
        if (span.shards.empty()) groups.insert(root_group);
        for (group_shard const& shard : span.shards_in(from, to)) groups.insert(shard.group);
    }
    return groups;
}

}  // namespace phantomdb::cluster
