// Lays out a simulated cluster, carries its messages and injects its faults.
#include "cluster/groups_simulation/simulated_cluster.hpp"

#include <phantomdb/codec/archive.hpp>
#include <phantomdb/value/value.hpp>

namespace phantomdb::test::groups {

namespace {

/// Adds the rules and shards of the placed tables to the root group's first entry.
void place_tables(world& context, storage::write_batch& root) {
    std::uint64_t last_shard = 0;
    for (table const of : {table::accounts, table::index, table::items}) {
        std::uint32_t const family = object_id(of);
        root.put(cluster::object_rule_key(family), codec::pack(cluster::object_rule{family, {}}));
        auto const count = static_cast<unsigned>(1 + context.random.below(std::min(4U, context.plan.rows)));
        for (unsigned i = 0; i < count; ++i) {
            cluster::group_shard shard;
            shard.number = ++last_shard;
            shard.generation = 1;
            shard.family = family;
            shard.group = static_cast<group_id>(context.random.below(context.plan.groups));
            auto const home = [&](unsigned part) {
                auto const letter = static_cast<char>('a' + part * context.plan.rows / count);
                return part % count == 0 ? std::string() : std::string(1, letter);
            };
            if (of == table::items) {
                shard.from = home(i);
                shard.to = home(i + 1);
            } else {
                shard.hash_from = cluster::hash_count * i / count;
                shard.hash_to = cluster::hash_count * (i + 1) / count;
            }
            root.put(cluster::group_shard_key(shard.number), codec::pack(shard));
        }
    }
}

void add_initial_rows(world& context, cluster::group_map const& map, std::vector<storage::write_batch>& batches) {
    for (cluster::group_shard const& shard : map.shards())
        batches[shard.group].put(cluster::ownership_key(shard.number), cluster::big_endian(shard.generation));
    for (table const of : {table::accounts, table::index, table::items, table::reserves}) {
        batches.front().put(definition_of(of).bytes(), row_value{row_value::initial}.bytes());
        row_value const value{row_value::initial, of == table::accounts || of == table::reserves ? first_balance : 0};
        for (row_key key{of, 0}; key.row < context.plan.rows; ++key.row) {
            if (of != table::items || context.random.chance(1, 2))
                batches[map.group_of(key.bytes())].put(key.bytes(), value.bytes());
        }
    }
    for (storage::write_batch& batch : batches)
        batch.put(cluster::group_key(cluster::group_key_kind::schema_version), cluster::big_endian(1));
}

std::map<std::string, std::string> stored_rows(raft_replica const& replica, std::string const& prefix = {}) {
    std::map<std::string, std::string> rows;
    storage::database_snapshot const stored = replica.shard().stored();
    auto cursor = stored.cursor();
    for (cursor.seek(prefix); cursor.valid() && cursor.key().starts_with(prefix); cursor.next())
        rows.emplace(cursor.key(), cursor.value());
    return rows;
}

}  // namespace

simulated_cluster::simulated_cluster(world& context) : world_(context) {
    create_groups();
    for (node_id node = 1; node <= world_.plan.nodes; ++node) start(node);
    for (raft_group& group : groups_) group.elect(0);
    tick();
    // Each run has only some kinds of fault, so that the frequent ones do not mask the others.
    using enum fault;
    for (fault const kind : {election, election, election, crash, crash, partition, pause, stall, stall, clock_jump}) {
        if (world_.random.chance(1, 2)) faults_.push_back(kind);
    }
    lost_per_mille_ = world_.pick({0U, 0U, 5U, 50U});
    late_per_mille_ = world_.pick({0U, 5U, 40U});
    duplicated_per_mille_ = world_.pick({0U, 20U, 150U});
}

void simulated_cluster::create_groups() {
    scenario const& plan = world_.plan;
    std::vector<storage::write_batch> batches(plan.groups);
    std::vector<cluster::group_record> records(plan.groups);
    for (group_id group = 0; group < plan.groups; ++group) {
        node_id const first = world_.random.below(plan.nodes);
        for (node_id i = 0; i < (group == cluster::root_group ? plan.nodes : 3); ++i) {
            node_id const node = (first + i) % plan.nodes + 1;
            records[group].replicas[node] = node;
            records[group].voters.insert(node);
        }
        records[group].is_ready = true;
        if (group != cluster::root_group)
            batches.front().put(cluster::group_record_key(group), codec::pack(records[group]));
    }
    place_tables(world_, batches.front());
    add_initial_rows(world_, cluster::group_map(cluster::group_map().changed_by(batches.front())), batches);
    for (group_id group = 0; group < plan.groups; ++group) {
        groups_.emplace_back(world_, group, batches[group].bytes());
        for (node_id const node : records[group].voters) groups_.back().set_member(node, nullptr);
    }
}

void simulated_cluster::tick() {
    if (is_shut_down_) return;
    for (raft_group& group : groups_) group.tick();
    world_.clock.after(nullptr, 50, [this] { tick(); });
}

// ---- processes ----

void simulated_cluster::start(node_id node) {
    if (is_shut_down_) return;
    world_.trace("node ", node, " starts");
    auto const sender = [this, node](node_id to, cluster::call_message const& message) { send(node, to, message); };
    all_processes_.push_back(std::make_unique<node_process>(world_, node, groups_, processes_[node], sender));
    processes_[node] = all_processes_.back().get();
}

node_process* simulated_cluster::any_running_process() {
    node_id const first = world_.random.below(world_.plan.nodes);
    for (node_id i = 0; i < world_.plan.nodes; ++i) {
        if (node_process* const process = processes_.at((first + i) % world_.plan.nodes + 1); process->is_running())
            return process;
    }
    return nullptr;
}

void simulated_cluster::shut_down() {
    is_shut_down_ = true;
    for (auto const& [node, process] : processes_) {
        if (process->is_running()) process->crash();
    }
}

void simulated_cluster::send(node_id from, node_id to, cluster::call_message const& message) {
    auto const happens = [&](unsigned per_mille, event what) {
        bool const does = world_.is_faulty && from != to && per_mille > 0 && world_.random.chance(per_mille, 1000);
        if (does) world_.count(what);
        return does;
    };
    auto const deliver = [&](bool is_late) {
        node_process* const target = processes_.at(to);
        std::uint64_t delay_ms = from != to ? world_.hop_ms() + world::transfer_ms(message.body.size()) : 0;
        if (is_late) delay_ms += world_.random.below(world_.pick<std::uint64_t>({30, 300, 300, 4000}));
        world_.clock.after(&target->domain(), delay_ms,
                           [target, from, copy = message]() mutable { target->receive(from, std::move(copy)); });
    };
    if (world_.is_cut(from, to) || happens(lost_per_mille_, event::lost_message)) return;
    deliver(happens(late_per_mille_, event::late_message));
    if (happens(duplicated_per_mille_, event::duplicated_message)) deliver(world_.random.chance(2, 3));
}

// ---- faults ----

std::uint64_t simulated_cluster::fault_duration_ms() {
    return 1 + world_.random.below(world_.random.chance(1, 25) ? 8000 : world_.pick<std::uint64_t>({30, 300, 1200}));
}

void simulated_cluster::inject_fault(node_process* victim, group_id target) {
    if (!world_.is_faulty || faults_.empty()) return;
    raft_group& group = groups_[target];
    if (victim == nullptr || world_.random.chance(1, 2))
        victim = group.leader() != nullptr ? processes_.at(group.leader()->node()) : any_running_process();
    if (victim == nullptr || !victim->is_running()) return;
    switch (faults_[world_.random.below(faults_.size())]) {
        case fault::election: return group.elect(world_.random.below(world_.pick<std::uint64_t>({1, 40, 400})));
        case fault::crash: return crash(*victim);
        case fault::partition: return partition(victim->id());
        case fault::pause:
            world_.count(event::pause);
            victim->domain().paused_until = world_.clock.now() + fault_duration_ms();
            return world_.trace("node ", victim->id(), " pauses until ", victim->domain().paused_until);
        case fault::stall:
            for (auto const& [node, replica] : group.members()) {
                if (replica != nullptr && world_.random.chance(1, 2)) replica->stall(fault_duration_ms());
            }
            return world_.trace("group ", group.id(), ": some replicas stall");
        case fault::clock_jump: world_.count(event::clock_jump); return victim->draw_clock_error();
    }
}

void simulated_cluster::inject_long_fault(std::uint64_t duration_ms) {
    enum class shape : std::uint8_t { link, one_way_link, no_output, no_input, suspension };
    using enum shape;
    shape const chosen = world_.pick({link, one_way_link, no_output, no_input, suspension});
    node_id const node = 1 + world_.random.below(world_.plan.nodes), neighbor = node % world_.plan.nodes + 1;
    world_.trace("node ", node, " has a long fault of shape ", static_cast<int>(chosen), " for ", duration_ms, " ms");
    world_.count(event::long_fault);
    if (chosen == suspension) processes_.at(node)->domain().paused_until = world_.clock.now() + duration_ms;
    if (chosen == link || chosen == one_way_link) world_.cut(node, neighbor, duration_ms);
    if (chosen == link) world_.cut(neighbor, node, duration_ms);
    for (node_id peer = 1; peer <= world_.plan.nodes; ++peer) {
        if (peer != node && chosen == no_output) world_.cut(node, peer, duration_ms);
        if (peer != node && chosen == no_input) world_.cut(peer, node, duration_ms);
    }
}

void simulated_cluster::lose_majority(group_id group, node_id survivor, survivor_log log) {
    for (auto const& [node, replica] : groups_[group].members()) {
        if (replica != nullptr && (node != survivor || log != survivor_log::current)) crash(*processes_.at(node));
    }
    raft::log_index const applied = processes_.at(survivor)->replicas().at(group)->applied();
    raft::log_index const last = log == survivor_log::only_applied ? applied : groups_[group].entries().size();
    groups_[group].lose_all_but(
        survivor, log == survivor_log::cut_anywhere ? applied + world_.random.below(last - applied + 1) : last);
    world_.has_lost_commits = true;
}

node_process* simulated_cluster::elect(group_id group, std::uint64_t unnoticed_ms) {
    groups_[group].elect(unnoticed_ms);
    return leader_of(group);
}

node_process* simulated_cluster::leader_of(group_id group) const {
    return groups_[group].leader() != nullptr ? processes_.at(groups_[group].leader()->node()) : nullptr;
}

void simulated_cluster::crash(node_process& process) {
    world_.trace("node ", process.id(), " crashes");
    world_.count(event::crash);
    process.crash();
    world_.clock.after(nullptr, fault_duration_ms(), [this, node = process.id()] { start(node); });
}

void simulated_cluster::partition(node_id node) {
    std::uint64_t const duration_ms = fault_duration_ms(), shape = world_.random.below(4);
    world_.trace("node ", node, " is cut off for ", duration_ms, " ms in shape ", shape);
    world_.count(event::partition);
    for (node_id peer = 1; peer <= world_.plan.nodes; ++peer) {
        if (peer == node || (shape == 3 && world_.random.chance(1, 2))) continue;
        if (shape != 1) world_.cut(node, peer, duration_ms);
        if (shape != 2) world_.cut(peer, node, duration_ms);
    }
}

// ---- the end of a run ----

std::optional<std::string> simulated_cluster::unfinished_work(bool with_records) const {
    std::string const records = cluster::group_key(cluster::group_key_kind::commit_record);
    for (raft_group const& group : groups_) {
        auto const in_group = [&](char const* what) { return what + (" in group " + std::to_string(group.id())); };
        if (!group.is_settled()) return in_group("the log does not settle");
        for (auto const& [node, replica] : group.members()) {
            if (!replica->served().history().all_undecided().empty()) return in_group("a commit stays undecided");
            if (replica->shard().locks().locked_keys() > 0) return in_group("a lock stays");
            if (replica->shard().has_admitted_writers()) return in_group("a writer stays admitted");
        }
        if (with_records && !stored_rows(*group.leader(), records).empty()) return in_group("a commit record stays");
    }
    return std::nullopt;
}

void simulated_cluster::compare_stores(replayed_logs const& logs) const {
    std::vector<std::map<std::string, std::string>> contents;
    for (raft_group const& group : groups_) {
        contents.push_back(stored_rows(*group.leader()));
        for (auto const& [node, replica] : group.members()) {
            if (stored_rows(*replica) != contents.back())
                throw violation("the replicas of group " + std::to_string(group.id()) + " differ");
        }
    }
    cluster::group_map const map(cluster::group_map::read(groups_.front().leader()->shard().stored()));
    for (auto const& [key, changes] : logs.rows) {
        auto const& content = contents.at(map.group_of(key.bytes()));
        auto const row = content.find(key.bytes());
        if ((row != content.end() ? row_value::parse(row->second) : row_value()) != changes.back().value)
            throw violation("the owner of " + key.name() + " lacks its newest version");
    }
}

}  // namespace phantomdb::test::groups
