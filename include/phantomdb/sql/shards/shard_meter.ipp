/// @file Asks the leaders of the groups for their load and the sizes of their shards.
#pragma once

#include <phantomdb/cluster/groups/move_requests.hpp>
#include <phantomdb/codec/split_row.hpp>
#include <phantomdb/sql/shards/shard_meter.hpp>

#include <algorithm>
#include <utility>

namespace phantomdb::sql {

namespace {

constexpr std::chrono::milliseconds meter_patience{1000};

void add_samples(cluster::sampled_operations operations, double cost, double seconds, cluster::load_period& period) {
    constexpr double keys_of_small_operation = 4;  // A larger one counts as several.
    for (auto& keys : operations.samples) {
        double const each = static_cast<double>(operations.count) / static_cast<double>(operations.samples.size());
        double const size = std::max(1.0, static_cast<double>(keys.size()) / keys_of_small_operation);
        if (!keys.empty()) period.push_back({cost * size * each / seconds, std::move(keys)});
    }
}

void add_measured_ranges(cluster::group_map const& map, std::uint32_t object, cluster::group_shard const* shard,
                         cluster::move_request& request) {
    for (std::uint32_t const prefix : {object, object | codec::chunk_object_bit}) {
        std::string const from = storage::object_prefix(prefix), to = storage::object_end(prefix);
        if (shard == nullptr) request.ranges.emplace_back(from, to);
        for (cluster::group_span const& span : map.spans_in(from, to)) {
            if (shard != nullptr && !span.shards.empty() && span.shards.front().from == shard->from)
                request.ranges.emplace_back(span.from, span.to);
        }
    }
}

}  // namespace

void shard_meter::end_period(cluster::rebalance_state& picture) {
    constexpr double read_cost = 0.25;  // A read takes about so much of a commit's processor time.
    auto const start = std::exchange(period_start_, clock::now());
    double const seconds = start ? std::chrono::duration<double>(*period_start_ - *start).count() : 1;
    bool is_complete = start.has_value();
    cluster::load_period period;
    for (cluster::group_id const group : picture.map->ready_groups()) {
        try {
            auto load = cluster::ask_leader<cluster::group_load>(node_, group, {cluster::move_request_kind::load},
                                                                 meter_patience);
            auto const has_keys = [](auto const& keys) { return !keys.empty(); };
            if (std::ranges::any_of(load.commits.samples, has_keys)) {
                for (cluster::group_shard const& shard : picture.map->shards()) {
                    if (shard.group == group) measured_generations_.erase(shard.number);
                }
                if (group == cluster::root_group) measured_objects_.clear();
            }
            add_samples(std::move(load.commits), 1, seconds, period);
            add_samples(std::move(load.reads), read_cost, seconds, period);
        } catch (error const&) {
            is_complete = false;
        }
    }
    if (is_complete) recent_.push_back(std::move(period));
    else recent_.clear();
    if (recent_.size() > periods) recent_.erase(recent_.begin());
    picture.periods = recent_.size() == periods ? recent_ : std::vector<cluster::load_period>();
}

void shard_meter::forget_sizes(cluster::map_change const& change) {
    for (auto const& [object, rule] : change.rules) {
        cluster::object_rule const* const old = change.base->rule_of(object);
        for (std::uint32_t const family : {rule.family, old != nullptr ? old->family : rule.family}) {
            for (cluster::group_shard const& shard : change.base->shards_of(family))
                measured_generations_.erase(shard.number);
        }
    }
}

void shard_meter::measure_shard(cluster::rebalance_state& picture, cluster::group_shard const& shard) const {
    cluster::group_map const& map = *picture.map;
    cluster::move_request request{cluster::move_request_kind::size, picture.shard_size};
    for (auto const& [object, rule] : map.objects()) {
        if (rule.family == shard.family) add_measured_ranges(map, object, &shard, request);
    }
    auto size = cluster::ask_leader<cluster::ranges_size>(node_, shard.group, request, meter_patience);
    // The group's bytes in the range are those of all its hashes.
    std::uint64_t hashes = 0;
    for (cluster::group_shard const& other : map.shards_of(shard.family))
        hashes += other.group == shard.group && other.from == shard.from ? other.hash_to - other.hash_from : 0;
    picture.shard_bytes[shard.number] = size.bytes * (shard.hash_to - shard.hash_from) / hashes;
    picture.middle_keys[shard.number] = std::move(size.middle_keys);
}

void shard_meter::measure(cluster::rebalance_state& picture, bool unplaced) {
    cluster::group_map const& map = *picture.map;
    std::map<std::uint64_t, std::uint64_t> generations;
    for (cluster::group_shard const& shard : map.shards()) generations[shard.number] = shard.generation;
    std::erase_if(measured_generations_, [&](auto const& entry) {
        return !generations.contains(entry.first) || generations.at(entry.first) != entry.second;
    });
    auto const is_outdated = [&](auto const& entry) { return !measured_generations_.contains(entry.first); };
    std::erase_if(picture.shard_bytes, is_outdated);
    std::erase_if(picture.middle_keys, is_outdated);
    std::set<cluster::group_id> silent;
    for (cluster::group_shard const& shard : map.shards()) {
        if (measured_generations_.contains(shard.number) || silent.contains(shard.group)) continue;
        try {
            measure_shard(picture, shard);
            measured_generations_[shard.number] = shard.generation;
        } catch (error const&) {
            silent.insert(shard.group);
        }
    }

    std::map<std::uint32_t, std::uint64_t> object_bytes;
    for (cluster::wanted_table const& table :
         unplaced ? std::span(picture.tables) : std::span<cluster::wanted_table>()) {
        for (auto const& [object, rule] : table.rules) {
            if (map.rule_of(object) != nullptr) continue;
            if (!measured_objects_.contains(object) || !picture.object_bytes.contains(object)) {
                cluster::move_request request{cluster::move_request_kind::size, ~std::uint64_t{0}};
                add_measured_ranges(map, object, nullptr, request);
                picture.object_bytes[object] =
                    cluster::ask_leader<cluster::ranges_size>(node_, cluster::root_group, request).bytes;
                measured_objects_.insert(object);
            }
            object_bytes[object] = picture.object_bytes.at(object);
        }
    }
    picture.object_bytes = std::move(object_bytes);
}

}  // namespace phantomdb::sql
