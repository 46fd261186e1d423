/// @file Defines `session_context`, the part of a session that DDL and system views take. Private to the library.
#pragma once

#include <phantomdb/mvcc/interrupt.hpp>
#include <phantomdb/sql/session/name_context.hpp>
#include <phantomdb/table/definition_locks.hpp>
#include <phantomdb/table/writer.hpp>

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql {

class dependency_index;

enum class block_state : std::uint8_t { idle, implicit, block, failed };

/// Adds the transaction to a session's names: its modes, its schema changes, and its notices to the client. The
/// session's thread uses it.
class session_context : public name_context {
public:
    /// Returns the whole session, for the code that runs queries or routines, or shows the client's statements.
    session_core& core() const { return core_; }

    std::int32_t number = 0;
    std::function<std::int64_t()> clock;
    mvcc::interrupt cancel;
    std::shared_ptr<dependency_index const> dependencies;  ///< It is null until the session reads `pg_depend` by a key.

    // ---- the transaction ----

    block_state block = block_state::idle;
    bool read_only = false;
    bool follows = false;              ///< this node did not take writes when the transaction began
    bool has_led = false;              ///< it led when an earlier one began
    bool serves = false;               ///< the transaction writes through the leader where this node does not lead
    bool outlives_leadership = false;  ///< it began with phantomdb.on_follower = serve
    bool shows_standby = false;        ///< `in_hot_standby` is on
    bool serves_by_default = false;    ///< `phantomdb.on_follower` is `serve`, and nobody has set it
    bool deferrable = false;
    mvcc::isolation level = mvcc::isolation::read_committed;
    std::string_view level_name = "read committed";  ///< as it was asked for: "read uncommitted" is the same level
    bool statement_ran = false;                      ///< a query has seen the snapshot: the level is fixed
    std::vector<schema::object_id> unfinished;  ///< indexes with entries that were committed ahead (index_build.hpp)
    std::map<schema::object_id, table_changes> changed;  ///< by the running transaction

    /// It is empty until the first statement that needs it.
    std::optional<exec::sql_transaction>& transaction() const { return context_->transaction; }
    /// Whether the session works in the transaction of a program (`session::attach`).
    bool is_attached() const { return context_ != &own_context_; }
    /// 25006, and where writes are taken instead. 40001 where that was here until now: clients run a transaction again then.
    error refuse_writing(std::string message) const;
    /// A transaction beside the session's own, which writes where that one would.
    exec::sql_transaction begin_apart(mvcc::transaction_options how = {}) const;
    /// As the transaction uses them.
    exec::sequence_access sequences() const { return {shared.sequences, *transaction()}; }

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

    exec::layout_cache layouts;
    exec::writer_surroundings writing() { return writing(*transaction()); }
    exec::writer_surroundings writing(exec::sql_transaction& in);

    // ---- notices ----

    result_sink* sink = nullptr;  ///< of the running call
    void note(severity how, sqlstate code, std::string message, std::string detail = {}, std::string hint = {});
    void note(notice said);
    std::vector<notice>* kept_notices = nullptr;  ///< where they go while it is open whether what they tell will stay

protected:
    session_context(session_core& core, instance::shared_state& where, session_options wanted);
    ~session_context() = default;

    /// Returns `serialization_failure`, after which clients run the transaction again.
    static error stopped_leading();

private:
    session_core& core_;
};

}  // namespace phantomdb::sql
