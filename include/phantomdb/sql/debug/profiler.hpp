/// @file Defines `profiler`, which times the operators of one statement for EXPLAIN (PROFILE). Private to the library.
#pragma once

#include <phantomdb/cluster/node_waits.hpp>
#include <phantomdb/exec/operator_stopwatch.hpp>
#include <phantomdb/sql/debug/profile_lines.hpp>
#include <phantomdb/sql/session/compiled_query.hpp>
#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/sql/session/plan_observer.hpp>

#include <algorithm>
#include <memory>
#include <numeric>
#include <utility>
#include <vector>

namespace phantomdb::sql::debug {

/// Whoever runs a query with counters names their observer, or null. Else an EXPLAIN ANALYZE in a trigger would be shown to the observer
/// of the statement that fired it, which knows another plan and other counters.
class observer_scope {
public:
    observer_scope(session_core& session, monitor::plan_observer* observer)
        : watch_(session.watch), outer_(std::exchange(watch_.observer, observer)) {}
    observer_scope(observer_scope const&) = delete;
    observer_scope& operator=(observer_scope const&) = delete;
    ~observer_scope() { watch_.observer = outer_; }

private:
    monitor::session_watch& watch_;
    monitor::plan_observer* outer_;
};

class profiler final : public monitor::plan_observer {
public:
    std::shared_ptr<compiled_query const> compiled;  ///< that ran last; null: none has

    void begin_plan(std::shared_ptr<compiled_query const> const& running) override {
        compiled = running;
        stopwatch_.begin_plan(compiled->plan.nodes.size());
        outside_node_wait_ns_ = std::accumulate(node_waits_ns_.begin(), node_waits_ns_.end(), outside_node_wait_ns_);
        node_waits_ns_.assign(compiled->plan.nodes.size(), 0);
    }
    query::node switch_to(query::node plan_node) noexcept override {
        query::node const previous = stopwatch_.switch_to(plan_node);
        // A wait for a lock on the leader counts as a lock wait.
        std::int64_t const now_ns = cluster::node_wait_ns(), locks_ns = wait_times::of_this_thread().lock_ns;
        std::int64_t const waited_ns =
            now_ns - std::exchange(last_node_wait_ns_, now_ns) - (locks_ns - std::exchange(last_lock_ns_, locks_ns));
        if (waited_ns > 0)
            (previous == query::none ? outside_node_wait_ns_ : node_waits_ns_[static_cast<std::size_t>(previous)]) +=
                waited_ns;
        return previous;
    }
    void passes(query::node, exec::chunk const&) override {}
    bool reads_rows() const noexcept override { return false; }

    /// Books the time since the last switch. Call it when the statement has ended.
    void finish() { switch_to(query::none); }
    /// Returns the times of each plan node.
    std::vector<profiled_times> times() const {
        std::vector<profiled_times> all;
        for (std::size_t i = 0; i < node_waits_ns_.size(); ++i)
            all.push_back(with_node_wait(stopwatch_.times()[i], node_waits_ns_[i]));
        return all;
    }
    profiled_times outside() const { return with_node_wait(stopwatch_.outside(), outside_node_wait_ns_); }

private:
    static profiled_times with_node_wait(exec::operator_times const& times, std::int64_t node_wait_ns) {
        return {times, std::min(node_wait_ns, times.other_wait_ns)};
    }

    exec::operator_stopwatch stopwatch_;
    std::vector<std::int64_t> node_waits_ns_;
    std::int64_t outside_node_wait_ns_ = 0;
    std::int64_t last_node_wait_ns_ = cluster::node_wait_ns(), last_lock_ns_ = wait_times::of_this_thread().lock_ns;
};

}  // namespace phantomdb::sql::debug
