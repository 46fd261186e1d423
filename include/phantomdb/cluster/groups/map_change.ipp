/// @file Turns a `map_change` into writes of the map, and finds the keys whose owner it changes.
#pragma once

#include <phantomdb/cluster/groups/map_change.hpp>
#include <phantomdb/codec/archive.hpp>
#include <phantomdb/codec/split_row.hpp>

#include <algorithm>
#include <tuple>
#include <utility>

namespace phantomdb::cluster {

namespace {

bool has_same_keys_and_owner(group_shard const& a, group_shard const& b) {
    return std::tie(a.family, a.from, a.to, a.hash_from, a.hash_to, a.group) ==
           std::tie(b.family, b.from, b.to, b.hash_from, b.hash_to, b.group);
}

bool is_same_but_for_mark(group_shard a, group_shard const& b) {
    a.is_moving = b.is_moving;
    return a == b;
}

/// Returns the targets of each source among the keys that the two spans share.
std::map<group_id, std::set<group_id>> changed_owners(group_span const& before, group_span const& after) {
    static group_shard const unplaced;
    auto const shards_of = [](group_span const& span) {
        return span.shards.empty() ? std::span(&unplaced, 1) : span.shards;
    };
    // With another shard key, a key's new hash has nothing to do with its old one.
    bool const has_same_hashes =
        before.rule != nullptr && after.rule != nullptr && before.rule->columns == after.rule->columns;
    std::map<group_id, std::set<group_id>> targets;
    for (group_shard const& source : shards_of(before)) {
        for (group_shard const& target : shards_of(after)) {
            bool const overlaps = source.hash_from < target.hash_to && target.hash_from < source.hash_to;
            if (source.group != target.group && (overlaps || !has_same_hashes))
                targets[source.group].insert(target.group);
        }
    }
    return targets;
}

}  // namespace

error move_conflict(std::string detail) {
    return error(errc::object_not_in_prerequisite_state, "the shards could not be moved")
        .with_detail(std::move(detail))
        .with_hint("Try again.");
}

std::vector<group_shard>& map_change::shards_of(std::uint32_t family) {
    auto const known = base->shards_of(family);
    return families.try_emplace(family, known.begin(), known.end()).first->second;
}

void map_change::replace(group_shard const& shard, std::vector<group_shard> const& parts) {
    std::vector<group_shard>& shards = shards_of(shard.family);
    std::erase_if(shards, [&](group_shard const& other) { return other.number == shard.number; });
    shards.insert(shards.end(), parts.begin(), parts.end());
}

void map_change::move(group_shard shard, group_id target) {
    shard.group = target;
    replace(shard, {shard});
}

std::set<std::uint32_t> map_change::objects() const {
    std::set<std::uint32_t> all;
    for (auto const& [object, rule] : rules) all.insert(object);
    for (auto const& [object, rule] : base->objects()) {
        if (families.contains(rule.family)) all.insert(object);
    }
    return all;
}

bool map_change::fits(group_map const& map) const {
    std::set<std::uint32_t> concerned;
    for (auto const& [family, shards] : families) concerned.insert(family);
    for (auto const& [object, rule] : rules) {
        concerned.insert(rule.family);
        if (object_rule const* const old = base->rule_of(object)) concerned.insert(old->family);
    }
    auto const members = [&](group_map const& known) {
        std::map<std::uint32_t, object_rule> result = known.objects();
        std::erase_if(result, [&](auto const& entry) {
            return !concerned.contains(entry.second.family) && !rules.contains(entry.first);
        });
        return result;
    };
    return members(*base) == members(map) && std::ranges::all_of(concerned, [&](std::uint32_t family) {
               return std::ranges::equal(base->shards_of(family), map.shards_of(family), is_same_but_for_mark);
           });
}

void map_change::number_shards(std::function<std::uint64_t(std::uint64_t)> const& take_numbers,
                               std::function<std::uint64_t()> const& new_generation) {
    std::vector<group_shard*> added;
    for (auto& [family, shards] : families) {
        std::map<std::uint64_t, group_shard const*> unused;
        for (group_shard const& shard : base->shards_of(family)) unused[shard.number] = &shard;
        for (group_shard& shard : shards) {
            auto const old = unused.extract(shard.number);
            shard.family = family;
            shard.is_moving = false;
            bool const is_kept = old && has_same_keys_and_owner(*old.mapped(), shard);
            shard.generation = is_kept ? old.mapped()->generation : new_generation();
            if (!old) added.push_back(&shard);
        }
    }
    std::uint64_t number = added.empty() ? 0 : take_numbers(added.size());
    for (group_shard* const shard : added) shard->number = number++;
}

storage::write_batch map_change::writes(group_map const& map) const {
    storage::write_batch batch;
    for (auto const& [family, shards] : families) {
        std::map<std::uint64_t, group_shard const*> unused;
        for (group_shard const& shard : map.shards_of(family)) unused[shard.number] = &shard;
        for (group_shard const& shard : shards) {
            auto const old = unused.extract(shard.number);
            if (!old || *old.mapped() != shard) batch.put(group_shard_key(shard.number), codec::pack(shard));
        }
        for (auto const& [number, shard] : unused) batch.erase(group_shard_key(number));
    }
    for (auto const& [object, rule] : rules) batch.put(object_rule_key(object), codec::pack(rule));
    return batch;
}

std::vector<key_transfer> map_change::transfers(group_map const& after) const {
    std::vector<key_transfer> all;
    std::set<std::uint32_t> const changed = objects();
    for (std::uint32_t const kind : {std::uint32_t{0}, codec::chunk_object_bit}) {
        for (std::uint32_t const object : changed) {
            std::string const first = storage::object_prefix(object | kind), end = storage::object_end(object | kind);
            for (group_span const& next : after.spans_in(first, end)) {
                if (next.rule == nullptr) continue;  // Sagas have no chunks, and their definitions stay in the root.
                for (group_span const& old : base->spans_in(next.from, next.to)) {
                    std::string const& to = old.to.empty() ? next.to : std::min(old.to, next.to);
                    for (auto& [source, targets] : changed_owners(old, next))
                        all.push_back({std::max(old.from, next.from), to, source, std::move(targets)});
                }
            }
        }
    }
    return all;
}

}  // namespace phantomdb::cluster
