/// @file Defines `world`: what all parts of one simulated run share, and what its seed decides in advance.
#pragma once

#include "cluster/groups_simulation/coverage.hpp"
#include "cluster/groups_simulation/scheduler.hpp"

#include <phantomdb/cluster/groups/messages.hpp>
#include <phantomdb/raft/ids.hpp>

#include <cstdint>
#include <initializer_list>
#include <iostream>
#include <map>
#include <stdexcept>
#include <string>
#include <utility>

namespace phantomdb::test::groups {

using cluster::group_id;
using cluster::group_time;
using raft::node_id;

/// The cluster has broken one of its promises.
struct violation : std::runtime_error {
    using std::runtime_error::runtime_error;
};

enum class level_mix : std::uint8_t { read_committed, repeatable_read, serializable, mixed };

struct scenario {
    node_id nodes = 3;
    group_id groups = 2;
    unsigned rows = 2;  ///< Each table has this many keys.
    unsigned clients = 1;
    level_mix levels = level_mix::mixed;
    bool has_faults = false, has_moves = false, has_ddl = false;
    bool prefers_short_paths = false;  ///< Few snapshots then ask the oracle, so many commits share a time.
    unsigned slow_percent = 0;         ///< A client thinks for seconds after this many of its statements.
    std::uint64_t delay_ms = 0;        ///< A message usually takes up to this long.
    cluster::group_limits limits;
    bool has_feeds = false;        ///< Writes of accounts and reserves add records to a change feed.
    bool has_rebuild = false;      ///< In the end, a group loses its majority and is rebuilt.
    bool has_fast_timers = false;  ///< The other nodes expire records as if `slow_node` had been suspended.
    bool has_long_fault = false;   ///< A link or a process fails for minutes, while bursts of transactions go on.
    static constexpr node_id slow_node = 2;

    cluster::group_limits limits_of(node_id node) const {
        cluster::group_limits own = limits;
        if (has_fast_timers && node != slow_node) own.silence = own.abandon_after = std::chrono::milliseconds(50);
        return own;
    }
};

class world {
public:
    /// `folder` is for the lock files of the stores, and for Raft snapshots.
    world(scheduler& tasks, event_counts& counts, std::string folder, std::uint64_t seed, bool is_traced)
        : clock(tasks), random(sim::mix(seed, 1)), counts_(counts), folder_(std::move(folder)), is_traced_(is_traced) {}

    scheduler& clock;
    sim::random_source random;
    scenario plan;
    bool is_faulty = false;         ///< It turns false when the run begins to settle.
    bool has_lost_commits = false;  ///< Indexes may then differ from their tables.

    template <class T>
    T pick(std::initializer_list<T> choices) {
        return choices.begin()[random.below(choices.size())];
    }

    /// Only the messages of large commits take time for their size.
    static std::uint64_t transfer_ms(std::size_t bytes) { return bytes < 100'000 ? 0 : bytes / 200; }
    std::uint64_t hop_ms() { return random.below(plan.delay_ms + 1); }

    /// Returns a number above all earlier ones. It orders what happens within one millisecond.
    std::uint64_t next_moment() { return ++last_moment_; }

    void count(event what, std::uint64_t times = 1) { counts_[static_cast<std::size_t>(what)] += times; }

    void cut(node_id from, node_id to, std::uint64_t duration_ms) {
        std::uint64_t& until = cut_until_[{from, to}];
        until = std::max(until, clock.now() + duration_ms);
    }
    bool is_cut(node_id from, node_id to) const {
        auto const link = cut_until_.find({from, to});
        return link != cut_until_.end() && link->second > clock.now();
    }

    /// Returns a directory that no other store of this run uses.
    std::string new_directory() { return folder_ + '/' + std::to_string(++last_directory_); }
    std::string snapshot_file() const { return folder_ + "/snapshot"; }

    template <class... Parts>
    void trace(Parts const&... parts) const {
        if (is_traced_) ((std::cout << clock.now() << ' ') << ... << parts) << '\n';
    }
    bool is_traced() const { return is_traced_; }

private:
    event_counts& counts_;
    std::string const folder_;
    bool const is_traced_;
    std::uint64_t last_moment_ = 0, last_directory_ = 0;
    std::map<std::pair<node_id, node_id>, std::uint64_t> cut_until_;
};

}  // namespace phantomdb::test::groups
