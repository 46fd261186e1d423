/// @file Defines `session`, which runs the statements of one transaction as the SQL layer does, and records them.
///
/// `read` and `write` follow sql/dispatch/short_path.ipp, and `see_group` follows sql/dispatch/transaction.ipp.
#pragma once

#include "cluster/groups_simulation/history.hpp"
#include "cluster/groups_simulation/node_process.hpp"

#include <phantomdb/cluster/groups/transaction.hpp>

#include <functional>
#include <vector>

namespace phantomdb::test::groups {

enum class short_path : std::uint8_t { none, one_group, attempt };

/// One task uses it. Its members throw what the transaction throws, and `violation`.
class session {
public:
    /// The body of a statement may run several times, and must call only the members for bodies.
    using statement = std::function<void()>;

    /// `on_step` is called with a key in use after each statement, and just before the commit is sent.
    session(world& context, node_process& process, history& all, recorded_transaction& record,
            std::function<void(row_key)> on_step);

    // ---- statements ----

    /// Short paths apply only under READ COMMITTED, and an attempt must be the transaction's only statement.
    void read(table of, short_path path, statement const& body);
    void write(std::vector<table> const& tables, short_path path, statement const& body);
    /// Locks a table exclusively and gives it a new definition. With `truncates`, it also erases all rows.
    void define(table of, bool truncates);
    /// Runs `statements` after a savepoint, and rolls back to it.
    void run_and_undo(std::function<void()> const& statements);
    void commit();

    // ---- for bodies ----

    row_value get(row_key key);
    void scan(table of, unsigned first_row, unsigned end_row, bool is_backward);
    /// Reads and locks a row, as UPDATE does. Returns nothing if `wait` skips it.
    std::optional<row_value> lock_row(row_key key, mvcc::lock_mode mode = mvcc::lock_mode::update,
                                      mvcc::lock_wait wait = mvcc::lock_wait::block);
    /// Locks a key and reads its newest value, as INSERT does.
    row_value lock_key(row_key key);
    /// Takes those locks that are free in one batch, as a statement with many rows does.
    void lock_ahead(std::vector<row_key> const& keys);
    /// These two need the key's lock.
    void put(row_key key, std::int64_t balance);
    void erase(row_key key);

private:
    bool is_read_committed() const { return record_.level == mvcc::isolation::read_committed; }
    cluster::distributed_transaction& groups() { return *cluster::distributed_transaction::of(transaction_); }
    cluster::group_snapshot const& snapshot() const { return *cluster::group_snapshot::of(transaction_.snapshot()); }

    void start_statement();
    void see_group();
    bool read_on_short_path(table of, statement const& body);
    /// Returns whether the statement must begin again.
    bool lock_tables(std::vector<table> const& tables, short_path& path);
    bool is_outdated(short_path path, mvcc::local_transaction::savepoint_type mark);
    void begin_commit();

    std::uint64_t definition_version(table of) const;
    void note_read(row_key key, row_value value, bool is_latest);
    void note_write(row_key key, row_value value, std::uint64_t replaces);
    void keep_statement_reads();

    world& world_;
    node_process& process_;
    history& history_;
    recorded_transaction& record_;
    std::function<void(row_key)> const on_step_;
    mvcc::local_transaction transaction_;
    bool has_run_statement_ = false;
    std::uint64_t snapshot_began_ = 0;
    std::vector<recorded_read> statement_reads_;
};

}  // namespace phantomdb::test::groups
