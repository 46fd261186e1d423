/// @file Implements the rules of shard_plan.hpp that move whole ranges, for their load or their bytes.
#pragma once

#include <phantomdb/cluster/groups/shard_planner.hpp>

#include <algorithm>
#include <cmath>
#include <utility>

namespace phantomdb::cluster {

std::vector<group_shard const*> shard_planner::whole_ranges() const {
    std::vector<group_shard const*> shards;
    for (shard_range const range : ranges_) {
        if (!is_hashed(range) && (!range.front().is_placed_by_hand || !is_open(range.front())))
            shards.push_back(range.data());
    }
    return shards;
}

/// Returns whether some group had considerable load in every period.
bool shard_planner::is_busy() const {
    for (std::size_t period = 0; period < root_loads_.size(); ++period) {
        double busiest = root_loads_[period] + loads_.of_group(root_group, period);
        for (auto const& [group, record] : map_.groups()) busiest = std::max(busiest, loads_.of_group(group, period));
        if (busiest < least_balanced_rate) return false;
    }
    return !root_loads_.empty();
}

bool shard_planner::is_imbalanced() const {
    std::vector<group_id> const& groups = groups_for("");
    auto const exceeds = [&](std::optional<std::size_t> period, double high, double low) {
        double total = 0, greatest = 0, least = loads_.of_group(groups.front(), period);
        for (group_id const group : groups) {
            total += loads_.of_group(group, period);
            greatest = std::max(greatest, loads_.of_group(group, period));
            least = std::min(least, loads_.of_group(group, period));
        }
        double const mean = total / static_cast<double>(groups.size());
        return greatest > high * mean || least < low * mean;
    };
    if (picture_.is_balancing) return exceeds({}, 1.15, 0.85);
    for (std::size_t period = 0; period < picture_.periods.size(); ++period) {
        if (!exceeds(period, 1.5, 0.5)) return false;
    }
    return is_busy();
}

shard_planner::step shard_planner::hash_rising_keys(group_id source) const {
    std::vector<group_id> const& groups = groups_for("");
    for (group_shard const* const whole : groups.size() > 1 ? whole_ranges() : std::vector<group_shard const*>()) {
        if (whole->group != source || regional_families_.contains(whole->family)) continue;
        // A smaller load can share a group with others.
        if (4 * static_cast<double>(groups.size()) * loads_.of_shard(*whole) < loads_.of_group(source)) continue;
        auto const end = loads_.rising_end(*whole);
        if (!end) continue;
        group_shard lower = *whole;
        std::vector<group_shard> parts = hashed_over(split_off(lower, *end), groups);
        parts.push_back(lower);
        shard_step next = new_step(shard_step_kind::rising, lower, "spreads its rising keys by hash");
        next.change.replace(lower, parts);
        return next;
    }
    return std::nullopt;
}

/// Moves the shard, or the part of one, that brings the target closest to the mean and separates the fewest transactions.
shard_planner::step shard_planner::move_load(group_id source, group_id target, shard_step_kind kind) const {
    constexpr double saturated_rate = 10 * least_balanced_rate, split_cost = 0.2, crossing_cost = 3;
    double total = loads_.of_group(root_group);
    for (auto const& [group, record] : map_.groups()) total += loads_.of_group(group);
    double const mean = total / static_cast<double>(groups_for("").size());
    double const source_load = loads_.of_group(source), target_load = loads_.of_group(target);
    bool const is_emptied = kind == shard_step_kind::empty;
    double const amount = is_emptied ? mean - target_load : std::min(mean - target_load, source_load - mean);
    if (amount <= 0) return std::nullopt;

    struct candidate {
        double cost;
        group_shard const* shard;
        std::string split_point;  // It is empty if the whole shard moves.
        bool moves_upper;
    };
    std::optional<candidate> best;
    auto const consider = [&](double load, double crossing_load, candidate option) {
        // The two groups must come closer by a good part, or the same load could move back.
        if (load < amount / 4 || (!is_emptied && load > 0.75 * (source_load - target_load))) return;
        // Transactions that cross cost two-phase commits, which would outweigh a small correction.
        if (source_load < 1.5 * mean && 4 * crossing_load > load) return;
        option.cost += (std::abs(load - amount) + crossing_cost * crossing_load) / amount;
        if (!best || option.cost < best->cost) best = std::move(option);
    };
    for (group_shard const* const shard : whole_ranges()) {
        if (shard->group != source || (is_emptied ? is_open(*shard) : picture_.recently_moved.contains(shard->number)))
            continue;
        double const load = loads_.of_shard(*shard);
        consider(load, 0, {0, shard, {}, false});
        if (load < amount) continue;
        for (split_choice const& choice : loads_.split_choices(*shard)) {
            if (choice.crossing > 0.5 && source_load < saturated_rate) continue;
            consider(choice.load_below, choice.crossing * load, {split_cost, shard, choice.home, false});
            consider(load - choice.load_below, choice.crossing * load, {split_cost, shard, choice.home, true});
        }
    }
    if (!best) return std::nullopt;

    std::vector<group_shard> parts{*best->shard};
    if (!best->split_point.empty()) parts.push_back(split_off(parts.front(), best->split_point));
    group_shard& moved = best->moves_upper ? parts.back() : parts.front();
    moved.group = target;
    moved.is_placed_by_hand = false;
    std::string const action =
        parts.size() > 1 ? "gives a part of its load to group " : "moves with its load to group ";
    shard_step next = new_step(kind, moved.number != 0 ? moved : parts.front(), action + std::to_string(target));
    if (!is_emptied) next.moved = moved;
    next.change.replace(*best->shard, parts);
    return next;
}

// ---- rule 5 ----

shard_planner::step shard_planner::empty_groups() const {
    for (shard_range const range : ranges_) {
        for (group_shard const& shard : range) {
            if (shard.destination == root_group) continue;
            group_shard moved = shard;
            moved.destination = root_group;
            if (std::ranges::count(groups_for(shard.region), shard.destination) > 0) moved.group = shard.destination;
            shard_step next = new_step(shard_step_kind::spread, moved,
                                       "moves to group " + std::to_string(moved.group) + " on request");
            next.change.replace(shard, {moved});
            return next;
        }
    }
    std::vector<group_shard const*> shards = whole_ranges();
    std::erase_if(shards, [&](group_shard const* shard) { return is_open(*shard); });
    if (shards.empty()) return std::nullopt;
    std::vector<group_id> const& groups = groups_for("");
    group_shard moved =
        *std::ranges::max(shards, {}, [&](group_shard const* shard) { return loads_.of_shard(*shard); });
    // A group that is being emptied may no longer be the busiest, so any considerable load counts.
    bool const has_load = loads_.of_shard(moved) > least_balanced_rate / 10;
    moved.is_placed_by_hand = false;
    group_id const source = moved.group;
    moved.group = std::ranges::min(
        groups, {}, [&](group_id group) { return std::pair(has_load ? loads_.of_group(group) : 0, bytes_in(group)); });
    if (has_load) {
        if (step next = hash_rising_keys(source)) return next;
        if (step next = move_load(source, moved.group, shard_step_kind::empty)) return next;
    }
    shard_step next = new_step(shard_step_kind::empty, moved, "moves to group " + std::to_string(moved.group));
    next.change.replace(moved, {moved});
    return next;
}

// ---- rule 6 ----

shard_planner::step shard_planner::balance_load() const {
    if (picture_.periods.empty() || !picture_.groups_goal || !is_imbalanced()) return std::nullopt;
    std::vector<group_id> groups = groups_for("");
    std::ranges::sort(groups, {}, [&](group_id group) { return std::pair(-loads_.of_group(group), group); });
    // The load of the busiest group may be that of one key.
    for (group_id const source : groups) {
        if (loads_.of_group(source) <= 2 * loads_.of_group(groups.back()) && source != groups.front()) break;
        if (step next = hash_rising_keys(source)) return next;
        if (step next = move_load(source, groups.back(), shard_step_kind::load)) return next;
    }
    return std::nullopt;
}

// ---- rule 7 ----

shard_planner::step shard_planner::balance_bytes() const {
    constexpr double idle_rate = least_balanced_rate / 50;
    if (picture_.periods.empty() || !picture_.groups_goal) return std::nullopt;
    auto const [target, source] =
        std::ranges::minmax(groups_for(""), {}, [&](group_id group) { return bytes_in(group); });
    std::uint64_t const difference = bytes_in(source) - bytes_in(target);
    if (difference <= std::max(2 * picture_.shard_size, bytes_in(source) / 4)) return std::nullopt;
    group_shard const* largest = nullptr;
    for (group_shard const* const shard : whole_ranges()) {
        bool const is_idle = !picture_.unmeasured_families.contains(shard->family) &&
                             loads_.of_shard(*shard) <= std::max(idle_rate, loads_.of_group(source) / 10);
        if (shard->group != source || !is_idle || picture_.recently_moved.contains(shard->number)) continue;
        if (2 * bytes_of(*shard) <= difference && bytes_of(*shard) > (largest != nullptr ? bytes_of(*largest) : 0))
            largest = shard;
    }
    if (largest == nullptr) return std::nullopt;
    shard_step next =
        new_step(shard_step_kind::bytes, *largest, "moves for its size to group " + std::to_string(target));
    next.change.move(*largest, target);
    next.moved = *largest;
    return next;
}

}  // namespace phantomdb::cluster
