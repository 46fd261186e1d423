/// @file Defines `profiler`, which times the operators of one statement for EXPLAIN (PROFILE). Private to the library.
#pragma once

#include <phantomdb/exec/operator_stopwatch.hpp>
#include <phantomdb/sql/session/compiled_query.hpp>
#include <phantomdb/sql/session/core.hpp>

#include <memory>
#include <utility>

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
    exec::operator_stopwatch stopwatch;
    std::shared_ptr<compiled_query const> compiled;  ///< that ran last; null: none has

    void begin_plan(std::shared_ptr<compiled_query const> const& running) override {
        compiled = running;
        stopwatch.begin_plan(compiled->plan.nodes.size());
    }
    query::node switch_to(query::node plan_node) noexcept override { return stopwatch.switch_to(plan_node); }
    void passes(query::node, exec::chunk const&) override {}
    bool reads_rows() const noexcept override { return false; }
};

}  // namespace phantomdb::sql::debug
