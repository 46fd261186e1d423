/// @file Defines what the databases of a simulated group have around them: time, a network, clients, and what is known of them all.
#pragma once

#include <phantomdb/sim/fiber.hpp>
#include <phantomdb/testing/simulation/node_surroundings.hpp>

#include "cluster/agreed_content.hpp"
#include "raft/rare.hpp"

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <utility>
#include <vector>

namespace phantomdb::test {

using sim::fiber;
using testing::blunder, testing::blunder_texts, testing::sight, testing::sight_texts, testing::sights;
using sight_counts = path_counts<sight, sights>;

/// The node whose database a client uses has ended.
struct connection_lost {};

/// A client, as the scheduler sees it.
struct client {
    explicit client(std::function<void()> life) : run(std::move(life)) {}

    fiber run;
    std::uint64_t wakes_at = 0;
    std::function<bool()> until{};  ///< looked at beside the time
    raft::node_id at = raft::nobody;
    bool is_cut_off = false;
};

struct surroundings final : testing::node_surroundings {
    surroundings(std::uint64_t seed, blunder with, std::int64_t total) : node_surroundings(seed), agreed(total) {
        made = with;
    }

    void wait_for_commit(std::function<bool()> done) override { wait(std::move(done)); }
    void node_ends(raft::node_id node) override {
        for (auto const& each : clients) {
            each->is_cut_off = each->at == node;
            while (each->at == node) resume(*each);
        }
    }
    void settle(raft::entry const& entry, raft::node_id by) override {
        agreed.settle(entry, by);
        most_applied[by] = std::max(most_applied[by], entry.index);
    }
    void reach(sight what) override { seen.met(what); }

    void resume(client& one) {
        running = &one;
        one.until = nullptr;
        one.run.resume();
        running = nullptr;
    }
    /// On a client's fiber: until `done()`, or until `limit`.
    void wait(std::function<bool()> done, std::uint64_t limit = ~std::uint64_t{0}) {
        running->until = std::move(done);
        running->wakes_at = limit;
        fiber::pause();
    }
    /// The same for some time; ends a session whose node has ended.
    void rest(std::uint64_t time) {
        running->wakes_at = now + time;
        fiber::pause();
        if (running->is_cut_off) throw connection_lost();
    }

    agreed_content agreed;
    std::map<raft::node_id, raft::log_index> most_applied;
    sight_counts seen;
    std::vector<std::unique_ptr<client>> clients;
    client* running = nullptr;
    bool writes_anywhere = false;  ///< clients write on nodes that do not lead
    bool has_shards = false, shuffles_shards = false;
    bool spills = false;             ///< Transactions of more than a kilobyte spill, and commit in stages.
    bool only_moves_shards = false;  ///< there is no other fault, so clients must notice nothing
    std::uint64_t processes = 0;     ///< that have started
    raft::node_id goes_on =
        raft::nobody;  ///< a node that stood still until now, and serves whoever has waited for it first
};

}  // namespace phantomdb::test
