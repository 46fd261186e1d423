/// @file Adds up the samples of a `rebalance_state`.
#pragma once

#include <phantomdb/cluster/groups/shard_loads.hpp>
#include <phantomdb/codec/split_row.hpp>

#include <algorithm>
#include <numeric>
#include <utility>

namespace phantomdb::cluster {

std::optional<std::string> split_point_of(group_map const& map, std::string_view key) {
    object_rule const* const rule = map.rule_of(storage::object_of(key));
    if (rule == nullptr || rule->columns.empty()) return std::nullopt;
    std::string home;
    std::string_view rest = key.substr(schema::id_bytes);
    try {
        for (key_column const& column : rule->columns) {
            if (rest.empty()) return std::nullopt;
            auto const value = codec::skip_key(rest, column.type, column.order).substr(column.order.never_null ? 0 : 1);
            if (value.empty()) return std::nullopt;  // It is NULL.
            home += value;
        }
    } catch (error const&) {  // The key is the bound of a scan, or its sample has only its beginning.
        return std::nullopt;
    }
    return home;
}

shard_loads::shard_loads(rebalance_state const& picture) : picture_(picture) {
    std::size_t const periods = picture.periods.size();
    for (std::size_t period = 0; period < periods; ++period) {
        for (load_sample const& sample : picture.periods[period]) {
            for (std::string const& key : sample.keys) {
                double const load = sample.rate / static_cast<double>(sample.keys.size());
                auto const add = [&](auto& all, auto id) {
                    all.try_emplace(id, periods).first->second[period] += load;
                };
                group_shard const* const shard = picture.map->shard_of(key);
                if (shard == nullptr) {
                    add(unplaced_, storage::object_of(key) & ~codec::chunk_object_bit);
                } else if (!picture.unmeasured_families.contains(shard->family)) {
                    add(groups_, shard->group);
                    add(shards_, shard->number);
                    keys_[shard->number].push_back({key, load / static_cast<double>(periods), period, &sample});
                }
            }
        }
    }
}

template <class Key>
double shard_loads::rate_in(std::map<Key, rates> const& all, Key key, std::optional<std::size_t> period) const {
    auto const entry = all.find(key);
    if (entry == all.end()) return 0;
    rates const& by_period = entry->second;
    if (period) return by_period.at(*period);
    return std::accumulate(by_period.begin(), by_period.end(), 0.0) / static_cast<double>(by_period.size());
}

double shard_loads::of_group(group_id group, std::optional<std::size_t> period) const {
    return rate_in(groups_, group, period);
}

double shard_loads::of_unplaced(std::uint32_t object, std::optional<std::size_t> period) const {
    return rate_in(unplaced_, object, period);
}

double shard_loads::of_shard(group_shard const& shard) const { return rate_in(shards_, shard.number, {}); }

std::vector<split_choice> shard_loads::split_choices(group_shard const& shard) const {
    struct point {
        double load = 0, crossing_change = 0;  // Both count for the split points above this one.
    };
    struct transaction {
        std::string least, greatest;
        double load = 0;
    };
    auto const keys = keys_.find(shard.number);
    if (keys == keys_.end()) return {};
    std::map<std::string, point> points;
    std::vector<transaction> transactions;
    load_sample const* last_sample = nullptr;
    for (sampled_key const& sampled : keys->second) {
        auto const home = split_point_of(*picture_.map, sampled.key);
        if (!home) continue;
        points[*home].load += sampled.load;
        if (std::exchange(last_sample, sampled.sample) != sampled.sample) transactions.push_back({*home, *home});
        transaction& its = transactions.back();
        its = {std::min(its.least, *home), std::max(its.greatest, *home), its.load + sampled.load};
    }
    for (transaction const& one : transactions) {
        points[one.least].crossing_change += one.load;
        points[one.greatest].crossing_change -= one.load;
    }
    std::vector<split_choice> choices;
    double const total = of_shard(shard);
    double below = 0, crossing = 0;
    for (auto const& [home, at_home] : points) {
        if (below > 0 && home > shard.from && (shard.to.empty() || home < shard.to))
            choices.push_back({home, below, std::max(crossing, 0.0) / total});
        below += at_home.load;
        crossing += at_home.crossing_change;
    }
    return choices;
}

std::optional<std::string> shard_loads::rising_end(group_shard const& shard) const {
    constexpr std::size_t least_earlier_keys = 16;
    auto const keys = keys_.find(shard.number);
    if (keys == keys_.end()) return std::nullopt;
    // Nodes take their numbers in blocks, so keys rise only from one period to the next.
    std::string earlier_end, end;
    std::size_t earlier_keys = 0;
    double last_load = 0, above = 0;
    for (sampled_key const& sampled : keys->second) {
        auto const home = split_point_of(*picture_.map, sampled.key);
        if (!home) continue;
        end = std::max(end, *home);
        if (sampled.period + 1 < picture_.periods.size()) {
            earlier_end = end;
            ++earlier_keys;
        } else {
            last_load += sampled.load;
            above += *home > earlier_end ? sampled.load : 0;
        }
    }
    bool const is_inside = end > shard.from && (shard.to.empty() || end < shard.to);
    return is_inside && earlier_keys >= least_earlier_keys && 2 * above > last_load ? std::optional(end) : std::nullopt;
}

}  // namespace phantomdb::cluster
