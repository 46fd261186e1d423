/// @file Defines `lazy_query`: a SELECT that computes its rows when they are asked for.
///
/// 1. Opening it copies what later statements could change: the view of the rows, parameters, the current user.
///    The formats are copied by the first `advance`.
/// 2. If the first `advance` asks for a few rows that are expected at once, the plan runs on the session's thread and is stopped when it
///    has them. Often no more are asked for, and a thread would cost more than the rows.
/// 3. Otherwise `advance` starts the plan on a thread of its own, with operators of its own: the prepared statement stays free to run.
///    The rows of step 2 are computed again, and skipped.
/// 4. When there are enough rows, that thread pauses inside the plan's sink, and the session's thread goes on.
/// 5. A small plan, or one that gets no thread, runs to its end on the session's thread instead.
///
/// A query with side effects (plan/side_effects.hpp) takes neither shortcut, because it must not compute a row twice or too early.
///
/// A query that locks rows and cannot recheck a changed one restarts on a later snapshot, as a statement does. The new run
/// must begin with the rows that have been returned, so that the whole result is that of the later snapshot.
///
/// docs/internals/sessions.md has the reasons.
#pragma once

#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/schema/descriptor.hpp>
#include <phantomdb/sql/session.hpp>

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>

namespace phantomdb::sql {

struct compiled_query;
class session_core;

/// Used by the session's thread. The session closes it before the transaction ends; once closed, it may outlive the session.
class lazy_query {
public:
    static constexpr std::size_t threads_per_session_max = 32, threads_per_process_max = 512;
    static constexpr std::int64_t all_rows = INT64_MAX;

    /// Whether a query gives the same rows later: it writes nothing, locks nothing and reads no system table.
    static bool is_possible(compiled_query const& query);
    /// Whether a query is a SELECT that locks rows or has other side effects. Such a query can always be opened.
    static bool has_side_effects(compiled_query const& query);
    /// Whether it also matters how many of its rows are read, and not only whether the first one is.
    static bool has_side_effects_by_row(compiled_query const& query);
    /// Whether the whole result is expected to cost so little that a thread does not pay.
    static bool is_small(compiled_query const& query);

    /// Opens `query` with the snapshot of the running statement. 42501.
    lazy_query(session_core& session, std::shared_ptr<compiled_query const> query,
               std::span<nullable_datum const> parameters);
    lazy_query(lazy_query const&) = delete;
    lazy_query& operator=(lazy_query const&) = delete;
    ~lazy_query();

    /// Takes rows, perhaps on another thread. Returns false to ask for a pause.
    using consumer = function_ref<bool(row_block const&)>;
    /// Gives the next rows to `take`, until the plan pauses (true) or ends (false). `wanted` says about how many will be
    /// taken; `all_rows` promises that no pause will be asked for.
    /// Throws what the plan throws, 34000 once closed, and 53400 where side effects need a thread and get none.
    /// After the end, the next call begins at the first row again.
    bool advance(consumer take, std::int64_t wanted);
    /// Whether a second run gives the same rows and has no effects: the query calls no volatile function.
    bool is_repeatable() const;
    /// Whether its rows depend on the time zone or on another format setting at the time when they are fetched.
    bool reads_formats() const;
    /// Throws `feature_not_supported` if one of these settings has changed since the first `advance`.
    void require_same_formats() const;
    /// The tables whose rows it locks.
    std::span<schema::object_id const> locked_tables() const;
    /// Makes the next `advance` begin at the first row.
    void rewind() noexcept;
    /// Stops the plan, and gives back its thread and its snapshot.
    void close() noexcept;

private:
    struct state;
    void start_thread();

    std::unique_ptr<state> state_;  // null: closed
};

}  // namespace phantomdb::sql
