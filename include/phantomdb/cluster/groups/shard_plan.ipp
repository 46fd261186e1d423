/// @file Implements the rules of shard_plan.hpp that follow from the catalog, the goals and the sizes of shards.
#pragma once

#include <phantomdb/cluster/groups/shard_planner.hpp>

#include <algorithm>
#include <ranges>
#include <utility>

namespace phantomdb::cluster {

namespace {

constexpr std::uint64_t largest_root_bytes = std::uint64_t{1} << 30, largest_group_bytes = std::uint64_t{64} << 30;
constexpr std::uint64_t shards_per_group = 4;

std::uint32_t hash_width(group_shard const& shard) { return shard.hash_to - shard.hash_from; }

}  // namespace

shard_planner::shard_planner(rebalance_state const& picture)
    : picture_(picture), map_(*picture.map), loads_(picture), root_loads_(picture.periods.size()) {
    for (auto const& [group, record] : map_.groups()) {
        if (record.is_surplus) continue;
        if (record.is_ready) open_groups_[record.region].push_back(group);
        else awaits_groups_ = true;
    }
    has_groups_ = open_groups_.contains("");
    if (picture.groups_goal > 1U && (!has_groups_ || groups_for("").size() != picture.groups_goal))
        awaits_groups_ = true;

    for (shard_range rest = map_.shards(); !rest.empty();) {
        auto const count = std::ranges::find(rest, hash_count, &group_shard::hash_to) - rest.begin() + 1;
        shard_range const range = rest.first(static_cast<std::size_t>(count));
        rest = rest.subspan(range.size());
        if (!picture.blocked_families.contains(range.front().family)) ranges_.push_back(range);
        for (group_shard const& shard : range) group_bytes_[shard.group] += bytes_of(shard);
    }

    std::map<std::uint32_t, std::pair<double, std::uint64_t>> demands;
    for (wanted_table const& table : picture.tables) {
        std::uint32_t const family = table.rules.at(table.table).family;
        if (table.is_by_region) regional_families_.insert(family);
        for (auto const& [object, rule] : table.rules) {
            if (table.is_hashed) hashed_families_.insert(rule.family);
            auto const bytes = picture.object_bytes.find(object);
            if (bytes != picture.object_bytes.end()) {
                demands[family].second += bytes->second;
                root_bytes_ += bytes->second;
            }
            demands[family].first += loads_.of_unplaced(object);
            for (std::size_t period = 0; period < root_loads_.size(); ++period)
                root_loads_[period] += loads_.of_unplaced(object, period);
        }
    }
    bool const is_loaded = is_busy();
    for (auto const& [family, demand] : demands) {
        if ((is_loaded && demand.first > 0) || demand.second > picture.shard_size / 64)
            demanding_families_.insert(family);
    }
}

rebalance_plan shard_planner::plan() const {
    rebalance_plan plan;
    count_groups(plan);
    // Rows would move twice if the first of several new groups got them all.
    if (awaits_groups_ || plan.retired || plan.wanted_groups > 0) return plan;
    for (auto const rule :
         {&shard_planner::place_table, &shard_planner::split_regions, &shard_planner::spread_hashes,
          &shard_planner::split_large_shard, &shard_planner::empty_groups, &shard_planner::balance_load,
          &shard_planner::balance_bytes, &shard_planner::merge_shards}) {
        plan.step = (this->*rule)();
        if (plan.step) break;
    }
    return plan;
}

// ---- helpers ----

std::vector<group_id> const& shard_planner::groups_for(std::string const& region) const {
    if (open_groups_.contains(region)) return open_groups_.at(region);
    return has_groups_ ? open_groups_.at("") : only_root_;
}

bool shard_planner::is_open(group_shard const& shard) const {
    if (!shard.is_placed_by_hand) return std::ranges::count(groups_for(shard.region), shard.group) > 0;
    return shard.group == root_group || !map_.groups().at(shard.group).is_surplus;
}

bool shard_planner::is_hashed(shard_range range) const {
    group_shard const& first = range.front();
    if (range.size() > 1 || !first.region.empty()) return true;
    if (regional_families_.contains(first.family)) return false;  // Few rows name no region.
    return picture_.groups_goal > 1U || hashed_families_.contains(first.family);
}

std::uint64_t shard_planner::bytes_of(group_shard const& shard) const {
    auto const bytes = picture_.shard_bytes.find(shard.number);
    return bytes != picture_.shard_bytes.end() ? bytes->second : 0;
}

std::uint64_t shard_planner::bytes_in(group_id group) const {
    return group_bytes_.contains(group) ? group_bytes_.at(group) : 0;
}

shard_step shard_planner::new_step(shard_step_kind kind, group_shard const& shard, std::string const& action) const {
    return {kind, shard.family, {picture_.map}, "shard " + std::to_string(shard.number) + ' ' + action};
}

std::vector<group_shard> shard_planner::hashed_over(group_shard whole, std::vector<group_id> const& groups) {
    std::vector<group_shard> shards;
    whole.number = 0;
    whole.hash_to = 0;
    for (group_id const group : groups) {
        whole.group = group;
        whole.hash_from =
            std::exchange(whole.hash_to, static_cast<std::uint32_t>(hash_count * (shards.size() + 1) / groups.size()));
        shards.push_back(whole);
    }
    return shards;
}

group_shard shard_planner::split_off(group_shard& shard, std::string const& home) {
    group_shard upper = shard;
    upper.number = 0;
    upper.is_cut_by_hand = false;
    upper.from = shard.to = home;
    return upper;
}

// ---- how many groups ----

void shard_planner::count_groups(rebalance_plan& plan) const {
    if (picture_.groups_goal != 0U || awaits_groups_) return;
    std::vector<group_id> const open = has_groups_ ? groups_for("") : std::vector<group_id>();
    std::uint64_t total = 0, least = open.empty() ? 0 : ~std::uint64_t{0};
    for (group_id const group : open) {
        total += bytes_in(group);
        least = std::min(least, bytes_in(group));
    }
    // With as many nodes as copies, every node applies every commit, however many groups there are.
    if (picture_.nodes > picture_.copies && !picture_.periods.empty()) {
        // A test can lower the root group's limit through `shard_size`.
        std::uint64_t const root_limit = std::min(largest_root_bytes, 16 * picture_.shard_size);
        bool const is_full = open.empty() ? root_bytes_ + bytes_in(root_group) > root_limit
                                          : total > open.size() * largest_group_bytes && least > picture_.shard_size;
        if (is_full) plan.wanted_groups = open.size() + 1;
        // Up to one group for each node, a group gets only a few shards, so that idle tables use all disks too.
        auto const by_size = static_cast<std::size_t>(
            std::min<std::uint64_t>(picture_.nodes, total / (shards_per_group * picture_.shard_size)));
        if (by_size > open.size()) plan.wanted_groups = by_size;
        if (open.size() < picture_.nodes && is_busy()) plan.wanted_groups = picture_.nodes;
    }
    bool const are_measured = picture_.shard_bytes.size() == map_.shards().size();
    if (open.size() > std::max<std::size_t>(picture_.nodes, 1) && are_measured &&
        total < (open.size() - 1) * largest_group_bytes / 2)
        plan.retired = open.back();
}

// ---- rule 1 ----

bool shard_planner::has_reason_to_place(wanted_table const& table) const {
    std::uint32_t const family = table.rules.at(table.table).family;
    if (map_.rule_of(table.table) != nullptr || !map_.shards_of(family).empty()) return true;
    return has_groups_ &&
           (picture_.places_all_tables || picture_.groups_goal > 1U || hashed_families_.contains(family) ||
            regional_families_.contains(family) || demanding_families_.contains(family));
}

shard_planner::step shard_planner::place_table() const {
    for (wanted_table const& table : picture_.tables) {
        std::uint32_t const family = table.rules.at(table.table).family;
        if (picture_.blocked_families.contains(family) || !has_reason_to_place(table)) continue;
        shard_step next{shard_step_kind::place, family, {picture_.map}};
        for (auto const& [object, rule] : table.rules) {
            object_rule const* const old = map_.rule_of(object);
            if (old != nullptr && *old == rule) continue;
            next.change.rules[object] = rule;
            if (!map_.shards_of(rule.family).empty()) continue;
            // Unless it is hashed, a new family begins where its rows are, and the other rules divide it.
            group_shard whole;
            whole.family = rule.family;
            whole.group = old != nullptr ? map_.shards_of(old->family).front().group : root_group;
            next.change.families[rule.family] =
                is_hashed({&whole, 1}) ? hashed_over(whole, groups_for("")) : std::vector{whole};
        }
        if (next.change.rules.empty()) continue;
        next.change.tables = {table.table};
        next.text = table.table == schema::sagas_id ? "the records of sagas are placed"
                                                    : "table " + std::to_string(table.table) + " is placed";
        return next;
    }
    return std::nullopt;
}

// ---- rule 2 ----

shard_planner::step shard_planner::split_regions() const {
    for (shard_range const range : ranges_) {
        group_shard const& first = range.front();
        auto const is_inside = [&](std::string const& home) {
            return home > first.from && (first.to.empty() || home < first.to);
        };
        std::string region, split_point;
        bool const is_regional = regional_families_.contains(first.family);
        for (region_span const& span : is_regional ? std::span(picture_.regions) : std::span<region_span const>()) {
            if (span.from <= first.from && !first.to.empty() && first.to <= span.to) region = span.region;
            if (is_inside(span.from)) split_point = span.from;
            if (is_inside(span.to)) split_point = span.to;
        }
        if (split_point.empty() && std::ranges::count(range, region, &group_shard::region) == std::ssize(range))
            continue;
        shard_step next = new_step(shard_step_kind::regions, first, "follows the regions");
        for (group_shard shard : range) {
            shard.region = region;
            std::vector<group_shard> parts;
            if (!split_point.empty()) parts.push_back(split_off(shard, split_point));
            parts.push_back(shard);
            next.change.replace(shard, parts);
        }
        return next;
    }
    return std::nullopt;
}

// ---- rule 3 ----

shard_planner::step shard_planner::spread_hashes() const {
    for (shard_range const range : ranges_) {
        if (!is_hashed(range)) continue;
        if (step next = spread_range(range)) return next;
    }
    return std::nullopt;
}

/// Moves hashes from the group that has too many to the one that has the fewest, so that few rows move.
shard_planner::step shard_planner::spread_range(shard_range range) const {
    std::vector<group_id> const& groups = groups_for(range.front().region);
    std::map<group_id, std::uint32_t> widths;
    for (group_shard const& shard : range) widths[shard.group] += hash_width(shard);
    auto const width_of = [&](group_id group) { return widths[group]; };
    auto const share = static_cast<std::uint32_t>((hash_count + groups.size() - 1) / groups.size());
    group_id const target = std::ranges::min(groups, {}, width_of);
    std::uint32_t amount = share - std::min(share, width_of(target));

    auto chosen = std::ranges::find_if(range, [&](group_shard const& shard) { return !is_open(shard); });
    if (chosen == range.end()) {
        group_id const source = std::ranges::max(groups, {}, width_of);
        if (width_of(source) - width_of(target) <= share / 8 + 1 ||
            std::ranges::any_of(range, &group_shard::is_placed_by_hand))
            return std::nullopt;
        amount = std::min(amount, std::max(width_of(source), share + 1) - share);
        chosen = std::ranges::max_element(
            range, {}, [&](group_shard const& shard) { return shard.group == source ? hash_width(shard) : 0; });
    }
    group_shard rest = *chosen, moved = *chosen;
    moved.group = target;
    moved.is_placed_by_hand = false;
    shard_step next = new_step(shard_step_kind::spread, rest, "gives hashes to group " + std::to_string(target));
    if (amount == 0 || hash_width(rest) <= amount + share / 32) {
        next.change.replace(rest, {moved});
        return next;
    }
    moved.number = 0;
    // Next to the target's own hashes, the part can merge with them.
    if (chosen != range.begin() && chosen[-1].group == target)
        rest.hash_from = moved.hash_to = moved.hash_from + amount;
    else rest.hash_to = moved.hash_from = moved.hash_to - amount;
    next.change.replace(rest, {rest, moved});
    return next;
}

// ---- rule 4 ----

shard_planner::step shard_planner::split_large_shard() const {
    for (shard_range const range : ranges_) {
        for (group_shard shard : range) {
            if (bytes_of(shard) <= picture_.shard_size || hash_width(shard) == 1) continue;
            shard_step next = new_step(shard_step_kind::split, shard, "is split for its size");
            auto const has_no_columns = [&](auto const& entry) {
                return entry.second.family == shard.family && entry.second.columns.empty();
            };
            if (is_hashed(range) || std::ranges::any_of(map_.objects(), has_no_columns)) {
                group_shard upper = shard;
                upper.number = 0;
                upper.hash_from = shard.hash_to = shard.hash_from + hash_width(shard) / 2;
                next.change.replace(shard, {shard, upper});
                return next;
            }
            if (!picture_.middle_keys.contains(shard.number)) continue;
            for (std::string const& key : picture_.middle_keys.at(shard.number)) {
                auto const home = split_point_of(map_, key);
                if (!home || *home <= shard.from || (!shard.to.empty() && *home >= shard.to)) continue;
                group_shard const upper = split_off(shard, *home);
                next.change.replace(shard, {shard, upper});
                return next;
            }
        }
    }
    return std::nullopt;
}

// ---- rule 8 ----

shard_planner::step shard_planner::merge_shards() const {
    constexpr double idle_rate = least_balanced_rate / 50;
    auto const merged = [&](group_shard const& lower, group_shard const& upper) -> step {
        for (group_shard const* const shard : {&lower, &upper}) {
            if (shard->is_placed_by_hand || picture_.recently_moved.contains(shard->number) ||
                !picture_.shard_bytes.contains(shard->number))
                return std::nullopt;
        }
        if (bytes_of(lower) + bytes_of(upper) >= picture_.shard_size / 4) return std::nullopt;
        group_shard both = lower;
        both.to = upper.to;
        both.hash_to = upper.hash_to;
        if (bytes_of(upper) > bytes_of(lower)) both.group = upper.group;
        shard_step next = new_step(shard_step_kind::merge, upper, "merges with shard " + std::to_string(lower.number));
        next.change.replace(upper, {});
        next.change.replace(lower, {both});
        return next;
    };
    for (std::size_t i = 0; i < ranges_.size(); ++i) {
        shard_range const range = ranges_[i];
        for (std::size_t k = 1; k < range.size(); ++k) {
            if (range[k - 1].group != range[k].group) continue;
            if (step next = merged(range[k - 1], range[k])) return next;
        }
        if (i == 0 || range.size() > 1 || ranges_[i - 1].size() > 1) continue;
        group_shard const &lower = ranges_[i - 1].front(), &upper = range.front();
        if (upper.from.empty() || upper.is_cut_by_hand || lower.region != upper.region) continue;
        bool const are_idle = picture_.may_merge_groups && !picture_.periods.empty() &&
                              !picture_.unmeasured_families.contains(upper.family) &&
                              loads_.of_shard(lower) + loads_.of_shard(upper) < idle_rate;
        if (lower.group != upper.group && !are_idle) continue;
        if (step next = merged(lower, upper)) return next;
    }
    return std::nullopt;
}

rebalance_plan plan_shards(rebalance_state const& picture) { return shard_planner(picture).plan(); }

}  // namespace phantomdb::cluster
