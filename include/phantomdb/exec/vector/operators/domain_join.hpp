/// @file Defines `domain_join`, which runs a subquery once for all distinct values of the outer columns it uses (query/ir.hpp).
#pragma once

#include <phantomdb/exec/vector/operators/common.hpp>
#include <phantomdb/exec/vector/spill/row_buffer.hpp>

#include <set>
#include <string>
#include <vector>

namespace phantomdb::exec {

/// 1. Keeps the rows of `left`, each with the number of its outer values, and the distinct values: the domain.
/// 2. Runs `join`, which reads the domain as the working rows `detail`, and the left rows as `detail + 1`.
struct domain_join {
    any_operator left, join;
    expression_row keys;  ///< the guard, then the outer columns
    query::node detail;
    std::vector<sql_type> row_types, domain_types;  ///< both end with the number

    template <class Sink>
    flow_signal run(dynamic_context& context, Sink&& sink) {
        row_buffer rows(row_types, context.spill()), domain(domain_types, context.spill());
        // Values count as the same by their bytes: a subquery can tell 1.0 from 1.00, and json has no equality.
        std::vector<sql_type> raw_types;
        for (std::size_t i = 0; i + 1 < domain_types.size(); ++i) raw_types.push_back({raw_type(domain_types[i].id)});
        group_table<datum_keys> numbers{datum_keys(raw_types)};
        std::vector<nullable_datum> cells;
        std::set<std::string> long_digits;  // gives equal long numerics equal bytes
        left.run(context, [&](chunk& unit) {
            keys.prepare(context, unit);
            chunk_flow::for_each(unit, [&](chunk_row const& row) {
                nullable_datum number;
                if (is_true_at(keys.inputs()[0], row.number)) {
                    auto const values = keys.get(row.number).subspan(1);
                    cells.assign(values.begin(), values.end());
                    for (std::size_t i = 0; i < cells.size(); ++i) {
                        datum& cell = cells[i].value;
                        if (domain_types[i].id == type_id::numeric && !cells[i].null && cell.n.is_long())
                            cell = cell.n.with_digits(long_digits.emplace(cell.n.digits()).first->data());
                    }
                    auto const [place, is_new] = numbers.insert(std::span<nullable_datum const>(cells));
                    number = datum{std::int64_t{place}};
                    cells.push_back(number);
                    if (is_new) domain.push(cells);
                }
                cells.clear();
                for (std::size_t i = 0; i + 1 < row_types.size(); ++i) cells.push_back(row.at(i));
                cells.push_back(number);
                rows.push(cells);
            });
            return flow_signal::more;
        });
        context.shared.working[detail] = &domain;
        context.shared.working[detail + 1] = &rows;
        return join.run(context, sink);
    }

    static type_id raw_type(type_id type) {
        if (physical_of(type) == physical::text) return type_id::bytea;
        return physical_of(type) == physical::integer || physical_of(type) == physical::floating ? type_id::int8
                                                                                                 : type_id::uuid;
    }
};

/// The right side of a domain join. It does not run, and so cannot fail, where no row asks for it.
struct asked_rows {
    any_operator child;
    query::node detail;

    template <class Sink>
    flow_signal run(dynamic_context& context, Sink&& sink) {
        return context.shared.working[detail]->size() == 0 ? flow_signal::more : child.run(context, sink);
    }
};

}  // namespace phantomdb::exec
