/// @file Defines `transaction_context`, the state of one running transaction. Private to the library.
#pragma once

#include <phantomdb/instance/data_directory.hpp>
#include <phantomdb/schema/catalog.hpp>
#include <phantomdb/table/constraints/constraint_checks.hpp>
#include <phantomdb/table/sequences.hpp>
#include <phantomdb/table/sql_transaction.hpp>
#include <phantomdb/table/stored_catalog.hpp>

#include <boost/container/small_vector.hpp>

#include <algorithm>
#include <cstddef>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace phantomdb {

/// A transaction with its catalog, table locks, deferred checks and sequences. Typed code and SQL both run in one.
///
/// A typed transaction owns a context for its lifetime. A session owns one that serves its transactions in turn, and
/// works in that of a typed transaction while it is attached to it. One thread uses a context at a time.
class transaction_context {
public:
    /// The state that a partial rollback restores.
    struct savepoint {
        exec::sql_transaction::savepoint_type mark = 0;
        exec::stored_catalog::shared catalog;
        exec::own_definitions defined;
        std::size_t locks = 0;  ///< The number of locks that had been taken.
        std::set<schema::object_id> exclusive;
        std::size_t written_mark = 0, sequences_mark = 0;
        exec::constraint_checks::modes constraints{};
    };

    /// `stored` is the catalog of `directory`.
    transaction_context(data_directory::engine& directory, exec::stored_catalog& stored,
                        exec::stored_catalog::shared newest)
        : catalog(std::move(newest)), directory_(directory), stored_(stored) {}
    transaction_context(transaction_context const&) = delete;
    transaction_context& operator=(transaction_context const&) = delete;

    std::optional<exec::sql_transaction> transaction;  ///< A session begins it for the first statement that needs it.
    exec::stored_catalog::shared catalog;              ///< It includes the transaction's own DDL.
    exec::own_definitions defined;                     ///< The objects that this DDL has changed.
    std::optional<schema::catalog_edit> edit;          ///< The changes of the running DDL statement.
    std::unique_ptr<exec::constraint_checks> checks;   ///< Null until `ensure_checks` is called.
    std::set<schema::object_id> exclusive;             ///< The tables that are locked for DDL.
    std::vector<schema::object_id> new_sequences;      ///< Created or restarted; the commit makes their states durable.
    exec::taken_numbers numbers;                       ///< The sequence values that typed writes have taken.
    bool changed_sagas = false;                        ///< The saga workers are woken when the transaction ends.

    exec::constraint_checks& ensure_checks() {
        if (!checks) checks = std::make_unique<exec::constraint_checks>();
        return *checks;
    }

    // ---- the catalog ----

    /// Returns the catalog without the transaction's own DDL.
    schema::catalog const& committed_catalog() const { return defined ? *defined.base : *catalog; }
    /// Returns the catalog with the changes of the running DDL statement.
    schema::catalog const& edited_catalog() const { return edit ? edit->now() : *catalog; }
    /// Whether another transaction has committed DDL since `catalog` was taken.
    bool has_outdated_catalog() const { return stored_.settled_version() != committed_catalog().version(); }
    /// Takes a new snapshot for a READ COMMITTED statement. Returns the catalog that goes with it, which the caller
    /// stores in `catalog`, or null if that is still current. Throws `exec::definitions_moved` during an edit.
    exec::stored_catalog::shared refresh_snapshot() {
        auto const refresh = [this] { transaction->refresh_snapshot(); };
        return stored_.is_still(committed_catalog().version(), refresh) ? nullptr : take_newest_catalog();
    }
    /// Throws `serialization_failure` if another transaction has changed the table since `catalog` was taken.
    void require_unchanged(schema::table_descriptor const& table) const;
    [[noreturn]] static void refuse_changed_table(std::string const& name);

    // ---- table locks ----

    /// Keeps DDL from changing a table until the transaction ends. Returns true if this call has taken the lock; the
    /// caller then checks `has_outdated_catalog`. While no DDL is possible in the directory, the lock is deferred.
    bool lock_for_writing(schema::object_id table) { return !has_written(table) && add_written(table); }
    /// Waits for the writers of a table, and blocks new ones until the transaction ends. Throws
    /// `exec::definitions_moved` if the catalog has changed under an edit.
    void lock_for_definition(schema::object_id table);
    /// Takes one of those two locks in the lock table if that needs no wait, and returns whether it did.
    bool lock_at_once(schema::object_id table, bool for_definition);
    /// Takes the deferred locks if DDL has become possible. Throws `serialization_failure` if it has changed a table.
    void take_deferred_locks();
    /// The tables that are locked for writing, in the order of locking.
    auto const& written() const { return written_; }
    bool has_written(schema::object_id table) const { return std::ranges::find(written_, table) != written_.end(); }

    // ---- savepoints ----

    savepoint make_savepoint();
    /// Undoes all changes since the savepoint, and keeps the locks.
    void undo_to(savepoint const& where);
    void release_locks_since(savepoint const& where, std::size_t least_kept = 0);
    /// Undoes the creations and restarts of sequences after the first `mark`.
    void undo_sequences(std::size_t mark);

    // ---- the end ----

    /// Writes the states of `new_sequences`. A commit or a PREPARE follows.
    void write_sequences();
    /// Commits the rows and the DDL. After an exception the caller calls `rollback`.
    void commit();
    /// Lets other transactions use `new_sequences` after a commit.
    void publish_sequences();
    /// Rolls the transaction back if it is active, and drops its DDL and sequences from memory.
    void rollback();
    /// Clears the bookkeeping after a commit or a rollback, and wakes the saga workers if needed.
    void finish();

private:
    exec::stored_catalog::shared take_newest_catalog();
    bool add_written(schema::object_id table);
    void leave_leaders_counters() noexcept;

    data_directory::engine& directory_;
    exec::stored_catalog& stored_;
    boost::container::small_vector<schema::object_id, 4> written_;
    bool defers_locks_ = false;  // No DDL was possible at the first write, so `written_` is not locked yet.
};

}  // namespace phantomdb
