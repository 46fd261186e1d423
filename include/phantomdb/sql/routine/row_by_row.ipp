/// @file Implements set-returning SQL functions in a select list. As in PostgreSQL, their last query computes only the rows that are read.
///
/// The query is paused between rows, like a cursor. The routine is entered again for each row, so that the operators above it do not
/// run with its role and settings.
#pragma once

#include <phantomdb/env/stack_left.hpp>
#include <phantomdb/sql/routine/frame.hpp>
#include <phantomdb/sql/session/lazy_query.hpp>
#include <phantomdb/sql/session/portal_rows.hpp>

#include <cstddef>
#include <cstdint>
#include <vector>

namespace phantomdb::sql::pl {

query_result frame::open_result() {
    constexpr std::size_t reserve_bytes = 256 * 1024;
    if (stack_left() < reserve_bytes) throw error(errc::statement_too_complex, "stack depth limit exceeded");
    try {
        for (step const& now : code_.body) {
            line_ = now.line;
            memory_.reset();
            if (now.what != step::kind::return_rows || !now.subject) {
                run_step(now);
                continue;
            }
            require_sql_result(bound(*now.subject)->columns.get());
            // A recursive function would need a thread for each level.
            if (session_.running.lazy_queries.size() >= lazy_query::threads_per_session_max)
                return run_text(*now.subject, SIZE_MAX);
            return run_text(*now.subject, row_demand(row_demand::reader::loop));
        }
        return query_result();
    } catch (error& wrong) {
        add_own_context(wrong);
        throw;
    }
}

bool frame::return_next_rows(query_result& answer) {
    line_ = static_cast<int>(code_.body.size());
    try {
        if (!answer.pending) {
            if (answer.failure && answer.rows.size() == 0) throw error(*answer.failure);
            return_answer(answer);
            answer.rows.clear();
            return answer.failure != nullptr;
        }
        if (answer.pending->forward(1, nullptr) == 0) return false;
        std::vector<value> const cells = answer.pending->current(0, answer.columns->size());
        std::vector<sql_type> types;
        for (result_column const& column : *answer.columns) types.push_back(column.type);
        query_result next;
        next.columns = answer.columns;
        next.rows = exec::tuple_store(types);
        next.rows.push_cells([&](std::size_t c) { return cells[c].get(); });
        return_answer(next);
        return true;
    } catch (error& wrong) {
        add_own_context(wrong);
        throw;
    }
}

}  // namespace phantomdb::sql::pl
