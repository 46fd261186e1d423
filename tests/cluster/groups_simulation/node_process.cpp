// Starts and stops the real parts of a simulated node, and passes messages and ticks to them.
#include "cluster/groups_simulation/node_process.hpp"

#include <phantomdb/cluster/shards/shard_node.hpp>
#include <phantomdb/cluster/transaction_link.hpp>

namespace phantomdb::test::groups {

namespace {

constexpr std::uint64_t process_tick_ms = 100;
constexpr std::int64_t first_wall_time_us = 1'704'067'200'000'000;

}  // namespace

struct node_process::services {
    services(node_process& host, raft_replica const& root)
        : calls(host, host.id_, host.world_.random()),
          groups(host, host.id_, host.world_.random(), root.parts(), host, host.world_.plan.limits_of(host.id_)),
          leader_side(host, root.shard(), groups.root()),
          shards(host, root.shard(), host.world_.random(), {}) {
        groups.send_requests_by(shards.serve_groups([this](std::string_view request, mvcc::interrupt const& cancel) {
            return groups.answer(request, cancel);
        }));
        root.shard().reach_leader_by([this] { return std::make_unique<cluster::transaction_link>(calls); });
    }

    cluster::coordinator calls;
    cluster::group_node groups;
    cluster::participant<mvcc::local_shard> leader_side;
    cluster::shard_node<mvcc::local_shard> shards;
};

node_process::node_process(world& context, node_id node, std::deque<raft_group>& groups,
                           node_process const* predecessor, sender send)
    : world_(context), id_(node), send_(std::move(send)) {
    draw_clock_error();
    auto const wall_clock = [this] {
        return first_wall_time_us + static_cast<std::int64_t>(world_.clock.now()) * 1000 + clock_error_us_;
    };
    raft_replica::host const host{id_, domain_, *this, std::make_shared<cluster::node_time>(), wall_clock};
    for (raft_group& group : groups) {
        if (!group.has_files_on(id_)) continue;
        raft::log_index checkpoint = predecessor != nullptr ? predecessor->replicas_.at(group.id())->applied() : 1;
        // A real node replays the committed part of the root's log, and so knows of a rebuild before its groups start.
        bool const is_replayed = world_.has_lost_commits && group.id() == cluster::root_group;
        if (!is_replayed && world_.random.chance(1, 2)) checkpoint = 1 + world_.random.below(checkpoint);
        replicas_[group.id()] = std::make_unique<raft_replica>(world_, group, host, checkpoint);
    }
    services_ = std::make_unique<services>(*this, *replicas_.at(cluster::root_group));
    std::set<node_id> members;
    for (node_id member = 1; member <= world_.plan.nodes; ++member) members.insert(member);
    services_->groups.set_members(std::move(members));
    for (auto const& [group, replica] : replicas_) {
        replica->start(group == cluster::root_group ? services_->groups.root()
                                                    : *services_->groups.attach(group, replica->parts()));
    }
    follow_rebuilds();
    world_.clock.after(&domain_, world_.random.below(process_tick_ms), [this] { tick(); });
}

node_process::~node_process() = default;

cluster::group_node& node_process::node() const { return services_->groups; }

void node_process::draw_clock_error() {
    std::uint64_t const scale_us = world_.pick<std::uint64_t>({0, 50'000, 5'000'000, 3'600'000'000});
    clock_error_us_ =
        static_cast<std::int64_t>(world_.random.below(2 * scale_us + 1)) - static_cast<std::int64_t>(scale_us);
}

void node_process::crash() {
    is_running_ = false;
    domain_.paused_until = 0;
    for (auto const& [group, replica] : replicas_) replica->crash();
    services_->groups.stop();
    services_->calls.stop();
    services_->leader_side.stop();
    services_->shards.stop();
    world_.clock.wake(domain_);
    world_.count(event::recovery, node().counters().recovered_commits);
}

void node_process::receive(node_id from, cluster::call_message message) {
    using cluster::call_kind;
    if (!is_running_) return;
    if (message.kind == call_kind::about_shards) services_->shards.receive(from, message.body);
    else if (message.kind == call_kind::about_group || message.kind == call_kind::leads_group)
        services_->groups.receive(from, message);
    else if (cluster::is_from_leader(message.kind)) services_->calls.receive(from, std::move(message));
    else services_->leader_side.receive(from, std::move(message));
}

// NOLINTNEXTLINE(bugprone-exception-escape): The simulation cannot go on without memory.
void node_process::send(node_id to, cluster::call_message const& message) noexcept {
    if (is_running_) send_(to, message);
}

void node_process::wait(std::unique_lock<std::mutex>& hold, std::condition_variable&, std::function<bool()> const& done,
                        std::chrono::milliseconds limit) {
    hold.unlock();
    world_.clock.wait(done, static_cast<std::uint64_t>(std::max<std::int64_t>(limit.count(), 0)));
    hold.lock();
}

std::string node_process::answer(std::string_view, std::uint64_t) {
    throw error(errc::feature_not_supported, "the simulation has no sequences");
}

void node_process::follow(raft_replica& replica, node_id leader, raft::term_number term) {
    bool const is_root = replica.group() == cluster::root_group;
    if (is_root) services_->calls.follow(leader, term);
    replica.served().follow(leader == id_, term);
    if (is_root || (leader != id_ && leader != raft::nobody)) services_->groups.follow(replica.group(), leader, term);
}

void node_process::advanced(std::span<storage::logged_batch const> batches, raft::entry_id last, bool skips) {
    services_->calls.advanced(batches, last, skips);
    services_->shards.advanced(last.index);
}

void node_process::follow_rebuilds() {
    if (!world_.has_lost_commits) return;
    for (auto const& [group, replica] : replicas_) {
        if (auto const rebuild = cluster::find_rebuild(root().stored(), group)) replica->follow_rebuild(*rebuild);
    }
}

void node_process::tick() {
    if (!is_running_) return;
    follow_rebuilds();
    services_->calls.tick();
    services_->leader_side.tick();
    services_->shards.tick();
    services_->groups.tick();
    world_.clock.after(&domain_, process_tick_ms, [this] { tick(); });
}

}  // namespace phantomdb::test::groups
