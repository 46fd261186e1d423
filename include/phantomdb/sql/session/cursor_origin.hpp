/// @file Defines `cursor_origin`, which finds the row under a cursor after updates have changed its primary key.
///
/// 1. Commits since the cursor was opened are followed through mvcc/row_history.hpp.
/// 2. The transaction's own moves come last, because it has held the row's lock since the first of them.
#pragma once

#include <phantomdb/mvcc/read_view.hpp>
#include <phantomdb/storage/ordered_store.hpp>
#include <phantomdb/table/sql_transaction.hpp>

#include <optional>
#include <string>

namespace phantomdb::sql {

/// Remembers the state that a cursor reads. The cursor owns it, and the session's thread uses it within the cursor's transaction.
class cursor_origin {
public:
    /// With `locks_rows`, the cursor locks each row that it returns, so other transactions cannot change its key afterwards.
    cursor_origin(exec::sql_view const& view, bool locks_rows)
        : snapshot_(view.state()), writes_(view.own()), locks_rows_(locks_rows) {
        if (snapshot_ != view.lsn()) groups_ = view.base();
    }

    /// Returns the present key of the row that the cursor has read under `key`, or nothing if the row is known to be deleted.
    /// Throws `serialization_failure` if the row has changed in commits that the history has forgotten, or if another
    /// transaction has truncated or rewritten the table.
    std::optional<std::string> locate(exec::sql_transaction& transaction, std::string const& key);

    /// Returns whether commits since the last `locate` have moved its row. `has_changed_rows`: also whether they have deleted it.
    bool is_outdated(exec::sql_transaction& transaction, bool has_changed_rows) const;

private:
    std::optional<std::string> after_commits(exec::sql_transaction& transaction, std::string key) const;
    std::optional<std::string> after_own_moves(exec::sql_transaction& transaction, std::string key) const;

    std::uint64_t snapshot_;                            // See `storage::state_of`.
    std::optional<storage::database_snapshot> groups_;  // With several Raft groups, an LSN is not enough.
    mvcc::own_writes writes_;
    bool locks_rows_;
    // These are the argument of the last `locate`, and the result of its first step.
    std::string read_key_;
    std::optional<std::string> committed_key_;
};

}  // namespace phantomdb::sql
