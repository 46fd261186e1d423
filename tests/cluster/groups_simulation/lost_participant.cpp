// Lets a commit's outcome race with the recovery after the loss of a participant.
#include "cluster/groups_simulation/lost_participant.hpp"

#include <phantomdb/cluster/groups/oracle.hpp>
#include <phantomdb/cluster/groups/part.hpp>
#include <phantomdb/cluster/groups/shard_numbers.hpp>
#include <phantomdb/cluster/groups/two_phase.hpp>

namespace phantomdb::test::groups {

namespace {

std::string raced_key() { return storage::object_end(object_id(table::reserves)) + "raced"; }

mvcc::transaction_options remote_options() {
    mvcc::transaction_options options;
    options.may_be_remote = true;
    return options;
}

/// Prepares one part of a commit in groups 1 to 3, and returns the vote.
group_time prepare_raced_key(node_process& process, cluster::commit_id id, group_id group) {
    storage::write_batch batch;
    batch.put(raced_key(), "value");
    cluster::commit_order order;
    order.batch = batch.bytes();
    order.id = id;
    order.participants = {1, 2, 3};
    auto const options = remote_options();
    cluster::group_part part(process.node(), group, options, nullptr, process.root().new_transaction_id());
    return part.contact().commit(order).time;
}

}  // namespace

void send_outcome_during_recovery(world& context, node_process& process) {
    cluster::commit_id const id{context.random(), 1};
    group_time const time = std::max(
        {prepare_raced_key(process, id, 1), prepare_raced_key(process, id, 2), process.node().times().issue().time});
    context.clock.sleep(static_cast<std::uint64_t>(context.plan.limits.recover_after.count()) + 300);
    process.node().ask(1, cluster::group_request_kind::outcome, codec::pack(cluster::outcome_request{id, time}));
}

void commit_with_lost_vote(world& context, node_process& process) {
    group_time const lost_vote = process.node().times().issue().time;
    auto const prepare = [&](std::size_t position, cluster::commit_id id) {
        if (position == 2) return lost_vote;
        context.clock.sleep(12'000);
        return prepare_raced_key(process, id, static_cast<group_id>(position + 1));
    };
    try {
        process.node().commits().commit({1, 2, 3}, prepare, true, 0);
    } catch (error const&) {
        return;
    }
    throw violation("a commit is acknowledged although a rebuild has lost one of its votes");
}

void race_outcome_with_loss(world& context, simulated_cluster& cluster, node_process& process) {
    cluster::group_node& node = process.node();
    cluster::commit_id const id{context.random(), 1};
    std::uint64_t const recovery =
        context.clock.now() + static_cast<std::uint64_t>(context.plan.limits.recover_after.count());
    group_time time = 0;
    for (group_id group = 1; group <= 3; ++group) time = std::max(time, prepare_raced_key(process, id, group));
    cluster::give_up_group(process.root().begin(remote_options()), 3);

    context.clock.sleep(recovery - std::min(recovery, context.clock.now()) + context.random.below(120));
    try {
        node.ask(1, cluster::group_request_kind::outcome, codec::pack(cluster::outcome_request{id, time}));
    } catch (error const& failure) {
        if (failure.code != cluster::no_leader_answers) throw;
        context.count(event::refused_outcome);
    }
    context.clock.sleep(1500);

    auto const has_row = [&](group_id group) {
        raft_replica const& leader = *cluster.groups().at(group).leader();
        if (leader.served().history().undecided(id) != nullptr)
            throw violation("a commit stays undecided after the loss of a participant");
        return leader.shard().stored().get(raced_key()).has_value();
    };
    if (has_row(1) != has_row(2)) throw violation("a commit is applied in part after the loss of a participant");
}

}  // namespace phantomdb::test::groups
