// Commits a few bytes in the root group, and many in another group.
#include "cluster/groups_simulation/slow_prepare.hpp"

#include "cluster/groups_simulation/tables.hpp"

#include <phantomdb/cluster/groups/move_fence.hpp>

namespace phantomdb::test::groups {

void commit_over_slow_link(world& context, node_process& process) {
    constexpr std::size_t large_bytes = 400'000;
    if (process.node().leader_of(1) == process.id()) return;
    std::string const key = storage::object_end(object_id(table::reserves)) + "large";
    cluster::move_transaction transaction(process.node(), {});
    transaction.groups.writes_in(cluster::root_group).put(key, "small");
    transaction.groups.writes_in(1).put(key, std::string(large_bytes, 'x'));
    auto const start = process.now();
    transaction.groups.commit(transaction.owner, {}, nullptr);
    if (process.now() - start > context.plan.limits.recover_after) context.count(event::slow_prepare);
}

}  // namespace phantomdb::test::groups
