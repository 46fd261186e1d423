/// @file Defines `cursor_locks`, the operator of FOR UPDATE in a cursor. It locks each row when that row is fetched.
///
/// It treats concurrent changes as `lock_rows` does (exec/vector/operators/row_claim.hpp), with two differences:
/// 1. A row that the cursor's own transaction has changed since the cursor was opened is skipped, as in PostgreSQL.
/// 2. A cursor cannot restart, because its client has the earlier rows. It throws `serialization_failure` instead.
#pragma once

#include <phantomdb/exec/vector/any_operator.hpp>
#include <phantomdb/exec/vector/executable.hpp>
#include <phantomdb/exec/vector/operators/row_claim.hpp>

#include <algorithm>
#include <optional>

namespace phantomdb::exec {

struct cursor_locks {
    any_operator child;  ///< It returns single rows.
    claimed_table table;
    row_recheck recheck;  ///< It has no tables if the operator above rechecks for this one.
    transaction_source current_transaction;

    template <class Sink>
    flow_signal run(dynamic_context& context, Sink&& sink) {
        return child.run(context, [&](chunk& unit) {
            std::optional<chunk_row> const row = take(context, {&unit, 0});
            if (!row) return flow_signal::more;
            return sink(row->rows == &unit ? unit : recheck.row());
        });
    }

private:
    std::optional<chunk_row> take(dynamic_context& context, chunk_row row) {
        sql_transaction& transaction = current_transaction();
        if (recheck.tables.empty()) {
            nullable_datum const key = row.at(table.key_position);
            if (key.null || transaction.lock(key.value.t, table.mode, table.wait)) return row;
            return std::nullopt;
        }
        auto const is_changed_here = [&](claimed_table const& locked) {
            nullable_datum const key = row.at(locked.key_position);
            if (key.null || !transaction.has_written(key.value.t)) return false;
            auto const seen = context.shared.view.get(key.value.t);
            return !seen || transaction.latest(key.value.t) != *seen;
        };
        if (std::ranges::any_of(recheck.tables, is_changed_here)) return std::nullopt;
        try {
            return row_claim(context, transaction, recheck, nullptr, false).take(row);
        } catch (mvcc::statement_restart const&) {
            throw error(errc::serialization_failure, "could not serialize access due to concurrent update")
                .with_detail("A row was changed after the cursor was opened, and its query cannot test that row again.")
                .with_hint("Run the transaction again.");
        }
    }
};

}  // namespace phantomdb::exec
