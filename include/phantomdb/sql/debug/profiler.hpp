/// @file Defines `profiler`, which times the operators of one statement for EXPLAIN (PROFILE). Private to the library.
#pragma once

#include <phantomdb/exec/operator_stopwatch.hpp>
#include <phantomdb/sql/session/compiled_query.hpp>
#include <phantomdb/sql/session/core.hpp>

#include <memory>
#include <utility>

namespace phantomdb::sql::debug {

/// While it lives, it follows the next query that the session runs with counters.
class profiler final : public monitor::plan_observer {
public:
    explicit profiler(session_core& session) : watch_(session.watch), outer_(std::exchange(watch_.observer, this)) {}
    profiler(profiler const&) = delete;
    profiler& operator=(profiler const&) = delete;
    ~profiler() { watch_.observer = outer_; }

    exec::operator_stopwatch stopwatch;
    std::shared_ptr<compiled_query const> compiled;  ///< that ran last; null: none has

    void begin_plan(std::shared_ptr<compiled_query const> const& running) override {
        compiled = running;
        stopwatch.begin_plan(compiled->plan.nodes.size());
    }
    query::node switch_to(query::node plan_node) noexcept override { return stopwatch.switch_to(plan_node); }
    void passes(query::node, exec::chunk const&) override {}

private:
    monitor::session_watch& watch_;
    monitor::plan_observer* outer_;
};

}  // namespace phantomdb::sql::debug
