/// @file Defines `operator_observer`, by which the profiler and the debugger follow a run-time plan.
#pragma once

#include <phantomdb/exec/vector/chunk.hpp>
#include <phantomdb/query/ir.hpp>

namespace phantomdb::exec {

/// Called by the thread that runs the plan, and only where the statement has counters.
class operator_observer {
public:
    /// From now on the operator of this plan node works; none: no operator. Returns the one that worked until now.
    virtual query::node switch_to(query::node plan_node) noexcept = 0;
    /// The operator is about to pass `rows` on. They stay valid until this returns, which may be much later. What it throws ends
    /// the statement.
    virtual void passes(query::node plan_node, chunk const& rows) = 0;
    /// Whether `passes` reads the rows. Scans then decode all their columns at once, instead of leaving that to operators above.
    virtual bool reads_rows() const noexcept { return true; }

protected:
    ~operator_observer() = default;
};

/// The turn of one operator: from the beginning of its run to the end, except while the operator above it works on its rows.
class observed_turn {
public:
    /// Does nothing without an observer, or without a plan node.
    observed_turn(operator_observer* observer, query::node plan_node)
        : observer_(plan_node == query::none ? nullptr : observer), plan_node_(plan_node) {
        if (observer_ != nullptr) [[unlikely]]
            above_ = observer_->switch_to(plan_node_);
    }
    observed_turn(observed_turn const&) = delete;
    observed_turn& operator=(observed_turn const&) = delete;
    ~observed_turn() { pause(); }

    void pause() const {
        if (observer_ != nullptr) [[unlikely]]
            observer_->switch_to(above_);
    }
    void resume() const {
        if (observer_ != nullptr) [[unlikely]]
            observer_->switch_to(plan_node_);
    }
    void show(chunk const& rows) const {
        if (observer_ != nullptr && rows.count != 0) [[unlikely]]
            observer_->passes(plan_node_, rows);
    }

private:
    operator_observer* observer_;
    query::node plan_node_, above_ = query::none;
};

}  // namespace phantomdb::exec
