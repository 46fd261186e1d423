/// @file Defines `row_guards`, which tests the conditions of query/row_guard.hpp.
#pragma once

#include <phantomdb/exec/vector/dynamic_expression.hpp>
#include <phantomdb/query/row_guard.hpp>
#include <phantomdb/table/constraints/row_errors.hpp>

#include <string>
#include <utility>
#include <vector>

namespace phantomdb::exec {

using query::guard_phase;

class row_guards {
public:
    void add(guard_phase phase, std::string_view message, any_expression condition) {
        guards_.push_back({phase, std::string(message), std::move(condition)});
    }
    bool empty() const { return guards_.empty(); }

    /// Throws unless each guard of the phase is true for the row. NULL fails, unlike in a CHECK constraint.
    void require(dynamic_context& context, guard_phase phase, schema::table_descriptor const& table,
                 schema::row_reference row) {
        if (!empty()) [[unlikely]]
            test(context, phase, table, row);
    }

private:
    struct guard {
        guard_phase phase;
        std::string message;
        any_expression condition;
    };

    [[gnu::noinline]] void test(dynamic_context& context, guard_phase phase, schema::table_descriptor const& table,
                                schema::row_reference row) {
        chunk one;
        one.count = 1;
        for (guard const& each : guards_) {
            if (each.phase != phase) continue;
            for (std::size_t c = one.columns.size(); c < table.columns.size(); ++c)
                one.columns.push_back({&row.values[c], &row.nulls[c], 1, table.columns[c].type});
            nullable_datum const verdict = cell_at(each.condition->evaluate(context, one), 0);
            if (!verdict.null && verdict.value.i != 0) continue;
            if (phase != guard_phase::written_row) throw error(errc::insufficient_privilege, each.message);
            throw error(errc::with_check_option_violation, each.message)
                .with_detail(failing_row_detail(table, row, context.call.settings));
        }
    }

    std::vector<guard> guards_;
};

}  // namespace phantomdb::exec
