/// @file Defines `node_calls`: both sides of calls between nodes (cluster/calls.hpp) for one process of a simulated node.
///
/// Messages go through the simulated network, which loses, delays and doubles them. The leader's tasks are fibers. Each process has a
/// wrong clock of its own: it begins anywhere, and may run twice as fast as another's.
#pragma once

#include <phantomdb/cluster/participant.hpp>
#include <phantomdb/cluster/shards/shard_node.hpp>
#include <phantomdb/cluster/transaction_link.hpp>
#include <phantomdb/testing/simulation/group_log.hpp>

#include "cluster/surroundings.hpp"

#include <algorithm>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace phantomdb::test {

template <class Shard>
class node_calls final : cluster::call_surroundings, cluster::leader_services {
    using milliseconds = std::chrono::milliseconds;

public:
    node_calls(surroundings& around, raft::node_id self, Shard& shard)
        : around_(around),
          self_(self),
          clock_start_(around.random.below(1'000'000'000)),
          clock_percent_(70 + around.random.below(71)),
          coordinator_(*this, self, ++around.processes, limits()),
          participant_(*this, shard, *this, limits()),
          shards_(*this, shard, around.processes, {}) {
        shard.reach_leader_by([this] { return std::make_unique<cluster::transaction_link>(coordinator_); });
    }

    cluster::shard_node<Shard>& shards() { return shards_; }
    milliseconds now() const override { return milliseconds(clock_start_ + around_.now * clock_percent_ / 100); }
    void run(std::function<void()> task) override {
        tasks_.push_back(std::make_unique<client>(std::move(task)));
        tasks_.back()->wakes_at = around_.now + around_.random.below(around_.random.chance(1, 30) ? 200 : 2);
    }

    void follow(raft::node_id leader, raft::term_number term) { coordinator_.follow(leader, term); }
    void advanced(std::span<storage::logged_batch const> batches, raft::entry_id last, bool skips) {
        if (around_.made == blunder::overlooks_commit_marks) batches = {};
        coordinator_.advanced(batches, last, skips);
        shards_.advanced(last.index);
    }
    void hear(raft::node_id from, std::string const& bytes) {
        auto message = codec::unpack<cluster::call_message>(bytes);
        using enum cluster::call_kind;
        if (message.kind == about_shards) return hear_about_shards(from, message.body);
        if (message.kind == missing) around_.reach(sight::call_sent_again);
        if (message.kind == lost) around_.reach(sight::ticket_lost);
        if (message.kind == part) around_.reach(sight::call_in_parts);
        if (around_.made == blunder::locks_without_catching_up && message.kind == done) message.applied = 0;
        if (around_.made == blunder::settles_commits_too_soon && message.kind == elsewhere) message.kind = lost;
        if (cluster::is_from_leader(message.kind)) coordinator_.receive(from, std::move(message));
        else participant_.receive(from, std::move(message));
    }

    void step() {
        if (around_.now % 10 == 0) {
            coordinator_.tick();
            shards_.tick();
            if (around_.made != blunder::keeps_locks_of_silent_nodes) participant_.tick();
        }
        for (std::size_t i = 0; i < tasks_.size(); ++i) {
            client& task = *tasks_[i];
            if (task.wakes_at <= around_.now || (task.until && task.until())) around_.resume(task);
        }
        std::erase_if(tasks_, [](auto const& task) { return task->run.is_done(); });
    }

    /// The commits of the node have their fate, so every task can end.
    void stop() {
        coordinator_.stop();
        participant_.stop();
        shards_.stop();
        for (auto const& task : tasks_) {
            while (!task->run.is_done()) around_.resume(*task);
        }
    }

    std::size_t remote_transactions() const { return participant_.transactions(); }

private:
    /// Those of real nodes, shrunk as the simulated election timeout is.
    static cluster::call_limits limits() {
        return {milliseconds(600),
                milliseconds(10),
                milliseconds(60),
                milliseconds(50),
                milliseconds(300),
                milliseconds(400),
                2000};
    }

    void send(raft::node_id to, cluster::call_message const& message) noexcept override {
        testing::packet packet;
        packet.call = codec::pack(message);
        around_.network.send(around_.now, self_, to, std::move(packet));
    }
    void wait(std::unique_lock<std::mutex>& hold, std::condition_variable&, std::function<bool()> const& done,
              milliseconds limit) override {
        if (done()) return;
        hold.unlock();
        around_.wait(done, around_.now + static_cast<std::uint64_t>(limit.count()) * 100 / clock_percent_ + 1);
        hold.lock();
    }

    void hear_about_shards(raft::node_id from, std::string const& body) {
        using enum cluster::shard_message_kind;
        auto m = codec::unpack<cluster::shard_message>(body);
        if (m.kind == answer) around_.reach(m.offset == 0 ? sight::rows_from_another_node : sight::answer_in_parts);
        if (m.kind == lacking) around_.reach(sight::past_lacking);
        if (m.kind == request) {
            auto wanted = codec::unpack<cluster::shard_request>(m.body);
            if (around_.made == blunder::answers_with_newest_rows) wanted.lsn = ~storage::lsn_type{0};
            if (around_.made == blunder::answers_before_applying) wanted.unchanged_since = 0;
            m.body = codec::pack(wanted);
        } else if (m.kind == report) {
            auto said = codec::unpack<cluster::shard_report>(m.body);
            if (around_.made == blunder::forgets_snapshots_of_others) said.snapshots.clear();
            m.body = codec::pack(said);
        }
        shards_.receive(from, codec::pack(m));
    }

    std::string answer(std::string_view, std::uint64_t) override { throw violation("nobody asks questions here"); }
    void around_commit(storage::write_batch&, std::function<void()> const& commit) override { commit(); }

    surroundings& around_;
    raft::node_id self_;
    std::uint64_t clock_start_, clock_percent_;
    cluster::coordinator coordinator_;
    cluster::participant<Shard> participant_;
    cluster::shard_node<Shard> shards_;
    std::vector<std::unique_ptr<client>> tasks_;
};

}  // namespace phantomdb::test
