/// @file Defines the short paths, by which simple READ COMMITTED statements of a cluster save calls between nodes.
///
/// - A statement with one scan, or a join of single colocated rows, reads the newest state of one Raft group, and asks
///   no oracle.
/// - An autocommit write by key is an *attempt*: it runs on this node's replica, and sends its locks and reads with its
///   commit. That also works with one group.
///
/// If a short path meets anything else, the statement runs again in the ordinary way.
#pragma once

#include <phantomdb/sql/session/compiled_query.hpp>
#include <phantomdb/sql/session/core.hpp>

#include <cstdint>

namespace phantomdb::cluster {
class distributed_transaction;
}

namespace phantomdb::sql {

enum class short_path : std::uint8_t { ordinary, one_group, attempt };

/// Chooses for a statement that has not asked the cluster for anything yet.
short_path choose_short_path(session_core const& session, compiled_query const& query);
/// Returns the best path that a plan allows, and not above `most`.
short_path limit_short_path(compiled_query const& query, short_path most);

/// Lives while one statement that only reads is on the path `one_group`.
class short_read {
public:
    short_read(session_core& session, compiled_query const& query);
    short_read(short_read const&) = delete;
    short_read& operator=(short_read const&) = delete;
    ~short_read();

    /// Returns false if the statement has reached no group, and was compiled without the newest DDL.
    bool has_current_catalog() const;

private:
    session_core& session_;
    compiled_query const& query_;
    mutable bool is_confirmed_ = false;
};

/// Takes the table locks of a statement that writes, and checks its runs, with several Raft groups or in an attempt.
class group_write {
public:
    group_write(session_core& session, short_path path) : session_(session), path_(path) {}
    group_write(group_write const&) = delete;
    group_write& operator=(group_write const&) = delete;
    ~group_write() { leave_path(); }

    /// Returns true if the statement must be compiled again.
    bool lock_tables(compiled_query const& query);
    /// Returns true if the statement must run again. An attempt may commit here; it then rolls back to `mark`.
    bool is_outdated(compiled_query const& query, exec::sql_transaction::savepoint_type mark, bool has_defined);
    /// Returns true if the statement must run again instead of failing.
    bool is_outdated(error const& failure);
    /// Takes a new snapshot for the next run, which goes the ordinary way.
    void restart(compiled_query const& query);

private:
    cluster::distributed_transaction* groups() const;
    void leave_path() noexcept;

    session_core& session_;
    short_path path_;
    bool has_joined_ = false;  // The cluster has one group, so the transaction leaves after the attempt.
};

}  // namespace phantomdb::sql
