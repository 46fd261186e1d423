/// @file Defines `portal_rows`: the result of a portal or cursor, and the position in it.
#pragma once

#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/sql/session/cursor_origin.hpp>
#include <phantomdb/sql/session/kept_rows.hpp>
#include <phantomdb/sql/session/lazy_query.hpp>
#include <phantomdb/sql/session/portal.hpp>

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

namespace phantomdb::sql {

/// Rows are either given in advance (`append`), or computed as the position reaches them. Used by the session's thread.
///
///     | dropped | kept | not computed yet | perhaps an error
class portal_rows {
public:
    using column_list = std::shared_ptr<std::vector<result_column> const>;

    /// Where the rows come from when the position moves back.
    enum class way_back : std::uint8_t {
        never,       ///< passed rows are dropped
        recomputed,  ///< it seldom does: passed rows are dropped until then, if the query can be run again
        kept,
    };

    portal_rows(column_list columns, storage::spill_account* account) : columns_(std::move(columns)), kept_(account) {}
    portal_rows(column_list columns, storage::spill_account* account, std::unique_ptr<lazy_query> query, way_back way);

    column_list const& columns() const { return columns_; }

    void append(row_block const& block) { kept_.append(block, *columns_); }
    /// Sets the error that is raised when the position passes the last row.
    void end_with(error const& failure) { failure_ = failure; }

    /// Makes reading fail with `feature_not_supported` once a format setting of `session` that `query` reads has changed.
    /// It does nothing unless the rows were given in advance.
    void watch_formats(session_core& session, compiled_query const& query);

    /// The current row, from 1. 0: before the first; one more than there are: after the last.
    std::int64_t position() const { return position_; }
    bool is_after_last() const { return position_ > computed(); }
    /// Whether nothing is left to compute.
    bool is_complete() const { return is_complete_; }
    /// Whether an error of the query was raised. The position must not be moved after that.
    bool has_failed() const { return has_failed_; }
    /// Whether rows are being computed. A routine that the query calls must neither move nor close the portal.
    bool is_running() const { return is_running_; }

    /// From now on, sinks get only so many of the columns.
    void show_columns(std::size_t count) { shown_columns_ = count; }
    /// Copies of `count` values of the current row, which there has to be.
    std::vector<value> current(std::size_t first_column, std::size_t count) const;

    /// Moves over `most` rows, or those that are left, and sends them to `sink` unless it is null. Returns their number.
    /// Throws what the query throws.
    std::int64_t forward(std::int64_t most, result_sink* sink);
    /// The same towards the first row. Not for `way_back::never`.
    std::int64_t backward(std::int64_t most, result_sink* sink);
    /// Computes and keeps all remaining rows. Throws if one of them fails.
    void complete();

    /// A cursor that WHERE CURRENT OF can name has this until its transaction ends.
    std::optional<cursor_origin>& origin() { return origin_; }

private:
    std::int64_t computed() const { return dropped_ + static_cast<std::int64_t>(kept_.rows()); }
    void compute(std::int64_t wanted);
    bool hand_over(std::size_t first, std::size_t count, result_sink& sink) const;
    void require_same_formats();
    void recompute();
    void raise_failure();
    void fail();

    column_list columns_;
    kept_rows kept_;
    std::size_t shown_columns_ = columns_->size();
    std::int64_t dropped_ = 0, position_ = 0;
    std::optional<error> failure_;
    way_back way_ = way_back::kept;
    bool is_complete_ = true, has_failed_ = false, is_running_ = false;
    std::unique_ptr<lazy_query> query_;
    std::optional<cursor_origin> origin_;
    std::function<bool()> check_formats_;  // It returns false if no further checks are needed.
};

/// Opens a query for which `lazy_query::has_side_effects` holds, within the running statement. No row is computed or locked yet.
/// Returns null where the query has to be run at once instead. Defined in cursor.ipp.
std::shared_ptr<portal_rows> open_with_side_effects(session_core& session, prepared_statement const& prepared,
                                                    std::span<nullable_datum const> parameters,
                                                    portal_rows::way_back way);
/// Sets the `origin` of a cursor that has just been opened for `query` and has row keys.
void note_origin(session_context& session, portal& cursor, compiled_query const& query);
/// Returns whether `prepared` has WHERE CURRENT OF and must run again, because a transaction that it has waited for has moved its row.
bool has_missed_cursor_row(session_core& session, prepared_statement const& prepared, bool has_changed_rows);
/// Throws `feature_not_supported` if a column of the cursor holds an enum that has been dropped.
void require_enums(session_core& session, portal const& cursor);
/// Closes a cursor. Throws `invalid_cursor_state` if its own query asks for that.
void close_cursor(session_core& session, std::string_view name);

}  // namespace phantomdb::sql
