/// @file Defines `cursor_locks`, the operator of FOR UPDATE in a cursor. It locks each row when that row is fetched.
///
/// It treats concurrent changes as `lock_rows` does (exec/vector/operators/row_claim.hpp), with two differences:
/// 1. A row that the cursor's own transaction has changed since the cursor was opened is skipped, as in PostgreSQL.
/// 2. After `statement_restart`, the cursor runs this same operator again (sql/session/lazy_query.ipp). The rows that it
///    has already returned then pass again, even if the transaction has changed them since.
#pragma once

#include <phantomdb/exec/vector/any_operator.hpp>
#include <phantomdb/exec/vector/executable.hpp>
#include <phantomdb/exec/vector/operators/row_claim.hpp>

#include <algorithm>
#include <cstddef>
#include <functional>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::exec {

struct cursor_locks {
    any_operator child;  ///< It returns single rows.
    claimed_table table;
    row_recheck recheck;  ///< It has no tables if the operator above rechecks for this one.
    transaction_source current_transaction;
    std::vector<std::size_t> returned{};  ///< These are the hashes of the keys of the rows that it has returned.
    std::size_t position = 0;             ///< The current run has passed so many rows of `returned`.
    std::uint64_t snapshot = 0;           ///< Each run has another snapshot than the one before.

    template <class Sink>
    flow_signal run(dynamic_context& context, Sink&& sink) {
        return child.run(context, [&](chunk& unit) {
            std::optional<chunk_row> const row = take(context, {&unit, 0});
            if (!row) return flow_signal::more;
            return sink(row->rows == &unit ? unit : recheck.row());
        });
    }

private:
    std::size_t hash_of_keys(chunk_row row) const {
        std::size_t hash = 0;
        for (claimed_table const& locked : recheck.tables) {
            nullable_datum const key = row.at(locked.key_position);
            hash = hash * 31 + (key.null ? 0 : std::hash<std::string_view>()(key.value.t));
        }
        return hash;
    }

    std::optional<chunk_row> take(dynamic_context& context, chunk_row row) {
        sql_transaction& transaction = current_transaction();
        if (recheck.tables.empty()) {
            nullable_datum const key = row.at(table.key_position);
            if (key.null || transaction.lock(key.value.t, table.mode, table.wait)) return row;
            return std::nullopt;
        }
        if (std::exchange(snapshot, context.shared.view.state()) != context.shared.view.state()) position = 0;
        if (position < returned.size() && returned[position] == hash_of_keys(row)) {
            ++position;
            return row;
        }
        auto const is_changed_here = [&](claimed_table const& locked) {
            nullable_datum const key = row.at(locked.key_position);
            if (key.null || !transaction.has_written(key.value.t)) return false;
            auto const seen = context.shared.view.get(key.value.t);
            return !seen || transaction.latest(key.value.t) != *seen;
        };
        if (std::ranges::any_of(recheck.tables, is_changed_here)) return std::nullopt;
        auto const claimed = row_claim(context, transaction, recheck, nullptr, false).take(row);
        if (claimed && position == returned.size()) {
            returned.push_back(hash_of_keys(*claimed));
            ++position;
        }
        return claimed;
    }
};

}  // namespace phantomdb::exec
