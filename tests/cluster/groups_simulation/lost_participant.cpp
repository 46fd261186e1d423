// Lets a commit's outcome race with the recovery after the loss of a participant.
#include "cluster/groups_simulation/lost_participant.hpp"

#include <phantomdb/cluster/groups/part.hpp>
#include <phantomdb/cluster/groups/shard_numbers.hpp>

namespace phantomdb::test::groups {

void race_outcome_with_loss(world& context, simulated_cluster& cluster, node_process& process) {
    cluster::group_node& node = process.node();
    std::string const key = storage::object_end(object_id(table::reserves)) + "raced";
    storage::write_batch batch;
    batch.put(key, "value");
    cluster::commit_order order;
    order.batch = batch.bytes();
    order.id = {context.random(), 1};
    order.participants = {1, 2, 3};
    mvcc::transaction_options options;
    options.may_be_remote = true;

    std::uint64_t const recovery =
        context.clock.now() + static_cast<std::uint64_t>(context.plan.limits.recover_after.count());
    group_time time = 0;
    for (group_id const group : order.participants) {
        cluster::group_part part(node, group, options, nullptr, process.root().new_transaction_id());
        time = std::max(time, part.contact().commit(order).time);
    }
    cluster::give_up_group(process.root().begin(options), 3);

    context.clock.sleep(recovery - std::min(recovery, context.clock.now()) + context.random.below(120));
    try {
        node.ask(1, cluster::group_request_kind::outcome, codec::pack(cluster::outcome_request{order.id, time}));
    } catch (error const& failure) {
        if (failure.code != cluster::no_leader_answers) throw;
        context.count(event::refused_outcome);
    }
    context.clock.sleep(1500);

    auto const has_row = [&](group_id group) {
        raft_replica const& leader = *cluster.groups().at(group).leader();
        if (leader.served().history().undecided(order.id) != nullptr)
            throw violation("a commit stays undecided after the loss of a participant");
        return leader.shard().stored().get(key).has_value();
    };
    if (has_row(1) != has_row(2)) throw violation("a commit is applied in part after the loss of a participant");
}

}  // namespace phantomdb::test::groups
