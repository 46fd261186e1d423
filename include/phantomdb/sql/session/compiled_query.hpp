/// @file Defines `compiled_query`, a bound statement with its plan and operators, and how its rows reach a sink.
#pragma once

#include <phantomdb/exec/vector/executable.hpp>
#include <phantomdb/plan/facts.hpp>
#include <phantomdb/plan/plan.hpp>
#include <phantomdb/sql/bind/binder.hpp>
#include <phantomdb/sql/bind/literal_slots.hpp>
#include <phantomdb/sql/session.hpp>
#include <phantomdb/sql/statistics/plan_assumptions.hpp>

#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

namespace phantomdb::sql {

class name_context;

/// Made by `compile`, kept with the prepared statement, run by one statement of one session at a time.
/// The parts refer to each other: it stays where it was made.
struct compiled_query {
    bound_statement bound;
    std::vector<std::shared_ptr<plan::index_expressions const>> index_expressions;  ///< `facts` borrow them
    std::vector<plan::table_facts> facts;
    plan::plan plan;
    std::vector<exec::table_binding> tables;
    mutable std::optional<exec::executable> executable;
    std::vector<schema::object_id> changed_tables;
    bool has_triggers = false;                     ///< one of these has
    std::vector<schema::object_id> locked_tables;  ///< by FOR UPDATE and its kin
    bool locks_rows() const { return !locked_tables.empty(); }
    literal_slots literals;  ///< where the parameters come from, if the statement has its literals apart
    std::uint64_t settings_version = 0;
    std::uint64_t statistics_version = 0;  ///< as `table_statistics` counts
    bool runs_backwards = false;           ///< a cursor that was not told may go back
    bool is_cursor = false;                ///< planned for its first rows
    bool ignores_amounts = false;          ///< its tables have reservable columns, and it reads none of them
    mutable std::shared_ptr<compiled_query const> portal_plan;
    mutable std::uint64_t uses = 0;
    mutable bool is_running = false;
    /// sql/dispatch/short_path.hpp keeps these: what the plan allows in a cluster, and how it has fared lately.
    mutable std::uint8_t short_path = 0, failed_attempts = 0;
    mutable std::uint16_t skipped_attempts = 0;
    mutable std::optional<bool> is_timed;  ///< whether its operators read a clock: monitor::session_watch decides
    mutable bool is_lookup = false;  ///< each of its operators gives the rows of the result, and so needs no counter
    mutable schema::object_id allowed_to = 0;  ///< the role whose rights on the tables were found to be enough
    plan_assumptions assumptions;
    query::query_builder as_written;  ///< before the rewrites; empty unless the assumptions depend on the execution
    /// For other parameters. Only the plan that the prepared statement points to has any.
    mutable std::vector<std::shared_ptr<compiled_query const>> other_plans;

    /// Runs the operators; new ones where they are running already, as a routine may call itself.
    std::uint64_t run(exec::statement_state& state, exec::call_context const& call, exec::chunk_sink sink) const;

    bool returns_rows() const { return !bound.columns.empty() || bound.tag == "SELECT"; }
};

/// For one run of a statement with `bound_statement::needs_values`, for which `compile` gave `model`.
std::shared_ptr<compiled_query const> compile_for_values(session_core& session, prepared_statement const& prepared,
                                                         compiled_query const& model, parameter_values parameters);

/// The plan for these parameters: `query`, which `compile` gave, if no share that it relies on is off by `stale_factor`; else another of the
/// statement's plans, or a new one. Once there are four, the nearest. `compile` gives the chosen plan from then on. Needs a transaction.
std::shared_ptr<compiled_query const> fit_plan(session_core& session, prepared_statement const& prepared,
                                               std::shared_ptr<compiled_query const> query,
                                               parameter_values parameters);

/// The plan for a portal with a row limit: `query`, or one that gives its first rows sooner.
std::shared_ptr<compiled_query const> plan_for_portal(session_core& session,
                                                      std::shared_ptr<compiled_query const> query,
                                                      parameter_values parameters);

/// Waits while another session holds one of the tables of `query` by LOCK TABLE in ACCESS EXCLUSIVE mode. Under READ COMMITTED the
/// statement then has a new snapshot. Returns true if the catalog has changed, so that the caller has to compile again.
bool await_locked_tables(session_core& session, compiled_query const& query);

/// For `statement_state::holders`. Null where this node has all rows of `view`, where SERIALIZABLE has to know what is read, and
/// where the session says so.
cluster::placed_rows const* holders_of(name_context const& session, exec::sql_view const& view);

/// What the planner is told of a table, without its values and the expressions of its indexes.
plan::table_facts planner_facts(schema::table_layout const& layout, exec::sql_view const& view);

/// Passes chunks on as the dense blocks sinks take.
class row_forwarder {
public:
    /// `spare` lends its memory until the end.
    row_forwarder(result_sink& sink, std::vector<result_column> const& columns, row_block& spare)
        : sink_(sink), columns_(columns), spare_(spare), block_(std::move(spare)) {}
    row_forwarder(row_forwarder const&) = delete;
    row_forwarder& operator=(row_forwarder const&) = delete;
    ~row_forwarder() { spare_ = std::move(block_); }

    /// Announces the rows, once.
    void begin();
    /// False: the sink wants no more.
    bool take(exec::chunk const& unit);
    std::uint64_t count() const { return rows_; }

private:
    result_sink& sink_;
    std::vector<result_column> const& columns_;
    bool begun_ = false;
    std::uint64_t rows_ = 0;
    row_block& spare_;
    row_block block_;
    std::vector<std::vector<datum>> values_;
    std::vector<std::vector<std::uint8_t>> nulls_;
};

}  // namespace phantomdb::sql
