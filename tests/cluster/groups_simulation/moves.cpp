// Chooses changes of the map, and runs the mover.
#include "cluster/groups_simulation/moves.hpp"

#include <phantomdb/cluster/groups/mover.hpp>

namespace phantomdb::test::groups {

namespace {

using cluster::group_shard;
using cluster::map_change;

/// Returns false if the shard has too few keys.
bool split_shard(world& context, map_change& change, group_shard const& shard, group_id target) {
    group_shard lower = shard, upper = shard;
    upper.number = 0;
    upper.group = target;
    if (shard.family == object_id(table::items)) {
        lower.to = upper.from = std::string(1, static_cast<char>('a' + context.random.below(context.plan.rows)));
        if (upper.from <= shard.from || (!shard.to.empty() && upper.from >= shard.to)) return false;
    } else {
        lower.hash_to = upper.hash_from = (shard.hash_from + shard.hash_to) / 2;
    }
    change.replace(shard, {lower, upper});
    return true;
}

/// Returns false if the shard is the last one of its family.
bool merge_with_next_shard(map_change& change, group_shard const& shard) {
    if (&shard == &change.base->shards_of(shard.family).back()) return false;
    group_shard const& next = *std::next(&shard);
    group_shard merged = shard;
    merged.to = next.to;
    merged.hash_to = next.hash_to;
    change.replace(next, {});
    change.replace(shard, {merged});
    return true;
}

/// Returns false if the table is placed already.
bool place_reserves(map_change& change, group_id target) {
    std::uint32_t const object = object_id(table::reserves);
    if (change.base->rule_of(object) != nullptr) return false;
    change.rules[object] = {object, {}};
    change.tables.insert(object);
    change.families[object].emplace_back().group = target;
    return true;
}

void choose_change(world& context, map_change& change, group_shard const* wanted) {
    auto const& all = change.base->shards();
    group_shard const& shard = wanted != nullptr ? *wanted : all[context.random.below(all.size())];
    group_id const groups = context.plan.groups;
    auto const target = static_cast<group_id>((shard.group + 1 + context.random.below(groups - 1)) % groups);
    if (wanted != nullptr) return change.move(shard, target);
    std::uint64_t const kind = context.random.below(10);
    if (kind == 0 && place_reserves(change, target)) return;
    if (kind == 1 && merge_with_next_shard(change, shard)) return;
    if (kind == 2 && split_shard(context, change, shard, context.pick({shard.group, target}))) return;
    change.move(shard, target);
}

}  // namespace

void change_shards(world& context, node_process& process, std::optional<row_key> key,
                   std::function<void()> const& on_step) {
    cluster::move_limits limits;
    if (context.plan.has_faults) limits.marked_for = std::chrono::milliseconds(context.pick({0, 0, 30}));
    else limits.marked_for = std::chrono::milliseconds(100 + 20 * context.plan.delay_ms);
    if (context.random.chance(1, 2)) limits.page_bytes = limits.page_keys = 1;
    limits.most_attempts = 2;
    // A mover that ends right after its hand-over leaves the old rows in their group.
    auto const first_map = process.node().map();
    bool const ends_early = key && context.random.chance(1, 2);
    cluster::shard_mover mover(process.node(), limits, [&](std::uint64_t) {
        on_step();
        if (ends_early && process.node().map()->group_of(key->bytes()) != first_map->group_of(key->bytes()))
            throw cluster::move_conflict("The simulation ends the move.");
    });
    try {
        if (context.random.chance(1, 6)) mover.recover();
        map_change change = mover.begin_change();
        choose_change(context, change, key ? change.base->shard_of(key->bytes()) : nullptr);
        context.trace("node ", process.id(), " begins a move");
        mover.apply(change);
        context.trace("node ", process.id(), " has finished a move");
        context.count(event::move);
    } catch (error const& failure) {
        context.trace("node ", process.id(), " gives up a move: ", failure.message, ' ', failure.detail);
        bool const is_expected = cluster::is_passing_failure(failure) || failure.code == cluster::outcome_unknown ||
                                 failure.code == errc::object_not_in_prerequisite_state;
        if (!is_expected && process.is_running()) throw violation("a move fails without a reason: " + failure.message);
    }
}

}  // namespace phantomdb::test::groups
