/// @file Defines `region`: one cluster of three simulated nodes with SQL, and the faults that befall its nodes.
#pragma once

#include "sql_process.hpp"

#include <phantomdb/table/feed/restore_history.hpp>

#include <deque>
#include <memory>
#include <string>
#include <vector>

namespace phantomdb::test::subscriptions {

class region final : private testing::node_surroundings {
public:
    static constexpr std::size_t size = 3;

    region(scheduler& time, std::size_t place) : node_surroundings(time.random()), number(place), time_(time) {
        is_chaos = false;
        merges_writes = true;
        for (std::size_t i = 0; i < size; ++i) {
            machines_.push_back({time});
            machines_.back().on_commit = [this, i] { endanger_commit(i); };
        }
        make_nodes();
    }

    std::string name() const { return "region " + std::to_string(number); }

    void step() {
        now = time_.now();
        if (is_down_) return;
        while (auto arrived = network.receive(now))
            nodes_[arrived->to - 1]->receive(arrived->from, std::move(arrived->packet));
        for (auto const& node : nodes_) node->step();
    }

    /// Null while that node is down, and until the region has its tables.
    std::shared_ptr<sql_process> process(std::size_t node) const { return is_open ? nodes_[node]->process() : nullptr; }

    /// On a fiber: waits for a process that leads and has all that was acknowledged. Throws 08006 once the run is over.
    std::shared_ptr<sql_process> leader(bool may_be_closed = false) {
        for (; !time_.is_over(); time_.sleep(20)) {
            auto const node = leading_node();
            auto const process = node && (is_open || may_be_closed) ? nodes_[*node]->process() : nullptr;
            if (process && process->catch_up()) return process;
        }
        throw error(sqlstate{"08006"}, "the run is over");
    }

    // ---- faults ----

    /// `commit_risk`: one in so many commits has its node killed or cut off while it is under way.
    void begin_faults(std::uint64_t commit_risk) {
        commit_risk_ = commit_risk;
        network.conditions = {1, 4, 10, 10, 10, 100};
    }
    void end_faults() {
        commit_risk_ = 0;
        is_down_ = is_cut_off = false;
        network.conditions = {};
        network.heal();
        for (machine& one : machines_) one.clock_error_ms = 0;
        for (auto const& node : nodes_) node->calm_down();
    }

    /// On a fiber; returns when the fault has ended.
    void strike_node() {
        auto const leading = leading_node();
        std::size_t const victim = leading && random.chance(3, 4) ? *leading : random.below(size);
        switch (random.below(5)) {
            case 0: return kill(victim);
            case 1: return isolate(victim);
            case 2: return nodes_[victim]->pause(time_.between(50, 700));
            case 3: return nodes_[victim]->transfer_leadership((victim + 1) % size + 1);
            default: return set_clock_wrong(victim);
        }
    }
    /// On a fiber: all nodes lose power, or the other regions cannot be reached, for `time`.
    void lose(bool goes_down, std::uint64_t time) {
        time_.count(goes_down ? event::region_down : event::region_cut_off);
        time_.tell(name() + (goes_down ? " is down for " : " is cut off for ") + std::to_string(time) + " ms");
        if (goes_down) shut_down();
        else is_cut_off = true;
        time_.sleep(time);
        is_down_ = is_cut_off = false;
    }
    void shut_down() {
        for (auto const& node : nodes_) node->go_down(sql_node::ending::power);
        is_down_ = true;
        time_.note(trace);
    }

    // ---- backups; on a fiber ----

    storage::write_batch back_up() {
        storage::write_batch backup;
        auto const process = leader();
        exec::sql_view const view = process->shard().view();
        auto scan = view.scan({}, {});
        for (storage::slice entry; scan.next(entry);) backup.put(entry.key, entry.value);
        return backup;
    }
    /// Replaces all nodes by new ones that have the backup alone. `is_noted`: as `restore_directory` does it.
    void restore(storage::write_batch const& backup, bool is_noted) {
        time_.tell(name() + " is restored from its backup");
        is_open = false;
        make_nodes();
        until_committed([&](mvcc::local_shard& shard) {
            mvcc::commit_request request;
            request.batch = backup;
            request.epoch = shard.epoch();
            shard.commit(std::move(request));
        });
        if (is_noted) {
            until_committed([](mvcc::local_shard& shard) {
                auto transaction = shard.begin();
                exec::restore_history::add(transaction);
                transaction.commit();
            });
        }
        is_open = true;
    }

    std::size_t const number;
    bool is_open = false;     ///< it has its tables
    bool is_cut_off = false;  ///< from the other regions

private:
    void wait_for_commit(std::function<bool()>) override {}  // nothing commits to the nodes' own shards
    void announce(raft::node_id node, std::string const& what) override {
        if (time_.tells()) time_.tell(name() + ", node " + std::to_string(node) + " " + what);
    }

    void make_nodes() {
        nodes_.clear();
        leaders.clear();
        raft::core_options options;
        options.forward_proposals = false;
        options.heartbeat_ticks = 5;
        options.election_ticks = 15;
        raft::membership members;
        for (raft::node_id id = 1; id <= size; ++id) members.voters.incoming.voters.insert(id);
        node_surroundings& around = *this;
        for (options.id = 1; options.id <= size; ++options.id)
            nodes_.push_back(std::make_unique<sql_node>(around, machines_[options.id - 1], options, members, random()));
    }

    /// Two nodes may believe that they lead.
    std::optional<std::size_t> leading_node() {
        for (std::size_t first = random.below(size), i = 0; i < size; ++i) {
            auto const& process = nodes_[(first + i) % size]->process();
            if (process && process->leads()) return (first + i) % size;
        }
        return std::nullopt;
    }

    template <class Work>
    void until_committed(Work const& work) {
        for (;;) {
            auto const process = leader(true);
            try {
                return work(process->shard());
            } catch (error const& e) {
                if (!comes_of_faults(e)) throw;
            }
        }
    }

    void endanger_commit(std::size_t node) {
        if (commit_risk_ == 0 || !random.chance(1, commit_risk_)) return;
        time_.spawn([this, node] {
            if (random.chance(2, 3)) time_.sleep(random.below(8));
            if (random.chance(2, 3)) kill(node);
            else isolate(node);
        });
    }
    void kill(std::size_t node) {
        if (!nodes_[node]->is_up()) return;
        if (nodes_[node]->process()->leads()) time_.count(event::leader_killed);
        nodes_[node]->go_down(random.chance(1, 2) ? sql_node::ending::killed : sql_node::ending::power);
    }
    void isolate(std::size_t node) {
        announce(node + 1, "is cut off");
        bool const is_heard = random.chance(1, 2);
        for (raft::node_id other = 1; other <= size; ++other) {
            network.cut(other, node + 1);
            if (!is_heard) network.cut(node + 1, other);
        }
        time_.sleep(time_.between(100, 1200));
        network.heal();
    }
    /// Subscribers take nothing that is more than a minute ahead of them.
    void set_clock_wrong(std::size_t node) {
        std::uint64_t const scale = random.chance(1, 2) ? 100 : 5000;
        std::int64_t const error_ms =
            static_cast<std::int64_t>(random.below(2 * scale)) - static_cast<std::int64_t>(scale);
        machines_[node].clock_error_ms = random.chance(1, 6) ? 62'000 : error_ms;
        time_.count(event::wrong_clock);
        announce(node + 1, "has its clock off by " + std::to_string(machines_[node].clock_error_ms) + " ms");
    }

    scheduler& time_;
    std::deque<machine> machines_;
    std::vector<std::unique_ptr<sql_node>> nodes_;
    std::uint64_t commit_risk_ = 0;
    bool is_down_ = false;
};

}  // namespace phantomdb::test::subscriptions
