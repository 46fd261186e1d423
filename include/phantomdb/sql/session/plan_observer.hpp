/// @file Defines `plan_observer`, by which a `session_watch` reports the plans that it runs.
#pragma once

#include <phantomdb/exec/vector/operator_observer.hpp>

#include <memory>

namespace phantomdb::sql {
struct compiled_query;
}  // namespace phantomdb::sql

namespace phantomdb::sql::monitor {

/// The profiler or the debugger.
class plan_observer : public exec::operator_observer {
public:
    /// Before the first operator runs. Again, perhaps with another plan, when the statement starts over.
    virtual void begin_plan(std::shared_ptr<compiled_query const> const& query) = 0;

protected:
    ~plan_observer() = default;
};

}  // namespace phantomdb::sql::monitor
