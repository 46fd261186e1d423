/// @file Defines `lock_rows`, the operator of FOR UPDATE and the weaker row locks.
#pragma once

#include <phantomdb/exec/vector/chunk_flow.hpp>
#include <phantomdb/exec/vector/operators/row_claim.hpp>

#include <optional>

namespace phantomdb::exec {

/// Locks the rows of one table. With SKIP LOCKED, it leaves out rows that another transaction has locked.
struct lock_rows {
    any_operator child;
    claimed_table table;
    row_recheck recheck;  ///< It has no tables if the `lock_rows` above rechecks for this one.
    bool runs_once;
    bool one_by_one;  ///< Not all rows may be wanted, so each is passed on before the next one is locked.

    template <class Sink>
    flow_signal run(dynamic_context& context, Sink&& sink) {
        row_claim claim(context, recheck, nullptr, runs_once);
        claimed_rows passed;
        flow_signal const answer = child.run(context, [&](chunk& unit) {
            if (!one_by_one && claim.takes_batches()) lock_together(context.shared.transaction, unit);
            return passed.pass(
                unit, recheck, one_by_one, [&](chunk_row row) { return take(context, claim, row); }, sink);
        });
        claim.finish();
        return answer;
    }

private:
    std::optional<chunk_row> take(dynamic_context& context, row_claim& claim, chunk_row row) const {
        if (!recheck.tables.empty()) return claim.take(row);
        nullable_datum const key = row.at(table.key_position);
        if (key.null || context.shared.transaction.lock(key.value.t, table.mode, table.wait)) return row;
        return std::nullopt;
    }

    void lock_together(sql_transaction& transaction, chunk const& unit) const {
        rehearsal requests(transaction);
        for (std::size_t i = 0; i < unit.count; ++i) {
            nullable_datum const key = unit.at(table.key_position, unit.row(i));
            if (!key.null) transaction.lock(key.value.t, table.mode);
        }
        requests.take_locks();
    }
};

}  // namespace phantomdb::exec
