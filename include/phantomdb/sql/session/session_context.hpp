/// @file Defines `session_context`, the part of a session that DDL and system views take. Private to the library.
#pragma once

#include <phantomdb/mvcc/interrupt.hpp>
#include <phantomdb/sql/session/name_context.hpp>
#include <phantomdb/sql/session/routine_state.hpp>
#include <phantomdb/sql/session/statement_context.hpp>
#include <phantomdb/sql/session/transaction_parts.hpp>
#include <phantomdb/table/writer_surroundings.hpp>

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::exec {
class partition_tree;
class sequence_access;
}  // namespace phantomdb::exec

namespace phantomdb::sql {

class dependency_index;

namespace debug {
class debugger;
}  // namespace debug

/// Where a session's results and notices go. Each call of `session` sets the sink for its duration.
struct session_output {
    result_sink* sink = nullptr;
    std::vector<notice>* kept_notices = nullptr;  ///< It collects the notices of DDL that may still be repeated.
};

/// A session's side of `phantom.debug`. The code in sql/debug/ changes it.
struct session_debugging {
    std::shared_ptr<debug::debugger> debugger;  ///< The last one that the session has started, or null.
    bool is_debugged = false;                   ///< The session runs the statement of another session's debugger.
};

/// Adds the transaction and the running statement to a session's names. The session's thread uses it.
class session_context : public name_context {
public:
    /// Returns the whole session, for the code that runs statements or routines, or shows the client's objects.
    session_core& core() const { return core_; }

    std::function<std::int64_t()> const clock;
    mvcc::interrupt cancel;
    std::shared_ptr<dependency_index const> dependencies;  ///< It is null until the session reads `pg_depend` by a key.
    transaction_modes modes;
    current_transaction current;
    exec::layout_cache layouts;
    session_output output;
    session_debugging debugging;
    statement_context running;
    pl::session_state routines;

    /// Returns the result of `pg_backend_pid`.
    std::int32_t number() const { return number_; }

    // ---- the transaction ----

    cluster_routing const& routing() const { return routing_; }
    /// It is empty until the first statement that needs it.
    std::optional<exec::sql_transaction>& transaction() const { return context_->transaction; }
    /// Whether the session works in the transaction of a program (`session::attach`).
    bool is_attached() const { return context_ != &own_context_; }
    /// 25006, and where writes are taken instead. 40001 where that was here until now: clients run a transaction again then.
    error refuse_writing(std::string message) const;
    /// A transaction beside the session's own, which writes where that one would.
    exec::sql_transaction begin_apart(mvcc::transaction_options how = {}) const;
    /// As the transaction uses them.
    exec::sequence_access sequences() const;

    // ---- schema changes: one edit for each statement ----

    /// The edit of this statement. What it changes is locked when it is finished.
    schema::catalog_edit& edit();
    /// The first of `count` in a row.
    schema::object_id new_id(schema::object_id count = 1);
    /// Makes the edit what this transaction sees, and part of its writes. `exec::definitions_moved`: the statement has to be run again.
    void finish_edit();
    void lock_for_definition(schema::object_id table) { context_->lock_for_definition(table); }
    void lock_for_writing(schema::object_id table) { context_->lock_for_writing(table); }
    /// Returns the tree below a partitioned table, with the changes of the running DDL statement.
    std::shared_ptr<exec::partition_tree const> partitions_of(schema::object_id table) const;
    /// The rows of a table this transaction alone can write need no locks.
    void made_here(schema::object_id table) { context_->exclusive.insert(table); }
    /// Sets the next value of a sequence; undone with the transaction.
    void restart_sequence(schema::sequence_descriptor const& sequence, std::int64_t value);
    /// For who has waited for locks on `used`, without taking the catalog: whether others have changed definitions meanwhile, so that
    /// names have to be resolved again. At the levels that keep their snapshot: 40001 if one of these tables has changed.
    bool catch_up_with_definitions(std::vector<std::shared_ptr<schema::table_descriptor const>> const& used);

    // ---- rows ----

    exec::writer_surroundings writing() { return writing(*transaction()); }
    exec::writer_surroundings writing(exec::sql_transaction& in);
    using row_visitor = std::function<void(std::span<nullable_datum const>)>;
    /// Runs a query for DDL that checks or rewrites a table, so no policy hides a row. The columns are converted to the
    /// types of `assigned_to`, if any, as INSERT would. `prepared_statement` describes `is_definition`.
    void query_all_rows(std::string const& text, row_visitor const& row, std::vector<sql_type> assigned_to = {},
                        bool is_definition = false);

    // ---- notices ----

    void note(severity how, sqlstate code, std::string message, std::string detail = {}, std::string hint = {});
    void note(notice said);

protected:
    session_context(session_core& core, instance::shared_state& where, session_options wanted);
    ~session_context() = default;

    /// Returns `serialization_failure`, after which clients run the transaction again.
    static error stopped_leading();

    std::int32_t number_ = 0;
    cluster_routing routing_;

private:
    session_core& core_;
};

}  // namespace phantomdb::sql
