/// @file Defines a cluster of nodes in this process that run Raft groups without SQL, so that no balancer edits the map.
#pragma once

#include <phantomdb/cluster/call_host.hpp>
#include <phantomdb/cluster/groups/replica_host.hpp>
#include <phantomdb/cluster/replica.hpp>
#include <phantomdb/codec/archive.hpp>

#include <atomic>
#include <chrono>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>

#include "support/catch.hpp"
#include "support/process.hpp"

namespace phantomdb::test {

/// Has real files and connections.
class hosting_node final : private cluster::state_machine, private cluster::leader_services {
public:
    /// Unless it `replays`, the node keeps the map of its last checkpoint.
    hosting_node(cluster::replica_options const& options, bool replays) : root(options) {
        cluster::replica_host_settings settings;
        settings.shard.store.sync = false;
        mvcc::shard_options how = settings.shard;
        how.before_opening = [this] { root.before_opening(); };
        how.open_log = [this](storage::lsn_type applied) { return root.open_log(applied); };
        using filter = cluster::local_shards<storage::database_store>;
        store =
            mvcc::local_shard::open(options.directory, how, {}, std::make_unique<filter>([this] { return root.id(); }));
        calls.emplace(root, *store, static_cast<cluster::leader_services&>(*this), nullptr);
        if (replays) root.start(*this);
        host.emplace(root, *store, calls->groups(), settings);
    }
    ~hosting_node() override {
        root.stop();
        host->stop();
        calls->stop();
    }

    /// Returns nothing if the node has no replica of the group.
    std::optional<cluster::replica_report> report(cluster::group_id group) const {
        for (cluster::replica_report const& local : host->statuses()) {
            if (local.group == group) return local;
        }
        return std::nullopt;
    }

    cluster::replica root;
    std::unique_ptr<mvcc::local_shard> store;
    std::optional<cluster::call_host> calls;
    std::optional<cluster::replica_host> host;

private:
    void apply(std::span<storage::logged_batch const> batches) override {
        store->apply_log(batches);
        calls->groups().root().applied(batches);
    }
    void begin_epoch() override {
        store->begin_epoch();
        calls->groups().root().begin_epoch();
    }
    void install(std::string const&, storage::lsn_type) override { throw std::logic_error("the root keeps its log"); }
    raft::log_index write_image(std::string const&, raft::log_index) override {
        throw std::logic_error("the root keeps its log");
    }
    cluster::placement_goals goals() override { return {}; }
    std::string answer(std::string_view, std::uint64_t) override { return {}; }
    void around_commit(storage::write_batch&, std::function<void()> const& commit) override { commit(); }
};

/// Nodes 1 to 4 found the root group.
class hosting_cluster {
public:
    static constexpr raft::node_id node_count = 4;

    hosting_cluster() {
        for (raft::node_id node = 1; node <= node_count; ++node)
            peers_[node] = "127.0.0.1:" + std::to_string(free_port());
        for (raft::node_id node = 1; node <= node_count; ++node) start(node);
    }

    void start(raft::node_id node, bool replays = true) {
        cluster::replica_options options;
        options.cluster.node = node;
        options.cluster.peers = peers_;
        options.cluster.listen = options.cluster.advertise = peers_.at(node);
        options.directory = directory(node);
        options.log.sync = false;
        options.tick = std::chrono::milliseconds(20);
        nodes_[node] = std::make_unique<hosting_node>(options, replays);
    }
    void stop(raft::node_id node) { nodes_.erase(node); }
    hosting_node& operator[](raft::node_id node) { return *nodes_.at(node); }
    std::string directory(raft::node_id node) const { return folder_ / ("n" + std::to_string(node)); }

    /// Commits the batch on the group's leader. It is repeated if the leader changes meanwhile.
    void commit(cluster::group_id group, storage::write_batch const& batch) {
        REQUIRE(comes_true([&] {
            for (auto const& [number, node] : nodes_) {
                cluster::group_node& groups = node->calls->groups();
                auto const other = groups.replica(group);
                cluster::group_replica* const local = group == cluster::root_group ? &groups.root() : other.get();
                std::uint64_t const epoch = local != nullptr ? local->shard().epoch() : 0;
                if (epoch == 0) continue;
                try {
                    local->commit_records(batch, epoch);
                    return true;
                } catch (error const&) {
                    return false;
                }
            }
            return false;
        }));
    }
    void set_record(cluster::group_id group, std::optional<cluster::group_record> const& record) {
        storage::write_batch batch;
        if (record) batch.put(cluster::group_record_key(group), codec::pack(*record));
        else batch.erase(cluster::group_record_key(group));
        commit(cluster::root_group, batch);
    }
    /// Waits until the record's preferred leader reports exactly the record's voters.
    bool comes_to_meet(cluster::group_id group, cluster::group_record const& record) {
        return comes_true([&] {
            auto const seen = (*this)[cluster::number_of(record.leader)].report(group);
            return seen && seen->has_final_members && seen->members == record.voters && seen->voters == record.voters;
        });
    }

private:
    temporary_folder folder_;
    std::map<raft::node_id, std::string> peers_;
    std::map<raft::node_id, std::unique_ptr<hosting_node>> nodes_;
};

}  // namespace phantomdb::test
