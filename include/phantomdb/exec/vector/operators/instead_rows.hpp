/// @file Defines the operator that passes the rows of a change to the INSTEAD OF triggers of a view.
#pragma once

#include <phantomdb/exec/vector/operators/changes.hpp>

#include <memory>
#include <optional>
#include <vector>

namespace phantomdb::exec {

/// It counts and returns the rows that the triggers return.
struct instead_rows {
    any_operator child;
    std::shared_ptr<schema::table_layout const> layout;
    query::relation_kind kind;
    expression_row values;  ///< See `query::kind_of_change`.
    row_guards guards;
    std::vector<sql_type> types;
    new_rows built{};

    template <class Sink>
    flow_signal run(dynamic_context& context, Sink&& sink) {
        std::size_t const width = types.size();
        std::optional<chunk_builder> whole;
        row_copy before{std::vector<datum>(width), std::vector<std::uint8_t>(width)}, after = before;
        schema::row_reference const old_row = before.reference();
        proposed_row const proposed{after.values, after.nulls, context.call.memory};
        return child.run(context, [&](chunk& unit) {
            values.prepare(context, unit);
            chunk_builder& out = built.room_for(unit, types, whole);
            for (std::size_t i = 0; i < unit.count; ++i) {
                auto const cells = values.get(unit.row(i));
                for (std::size_t c = 0; c < width; ++c) {
                    after.put(c, cells[c]);
                    before.put(c, cells[cells.size() - width + c]);
                }
                if (!context.shared.writer.before_row(*layout, {},
                                                      kind == query::relation_kind::insert ? nullptr : &old_row,
                                                      kind == query::relation_kind::erase ? nullptr : &proposed))
                    continue;
                guards.require(context, guard_phase::written_row, *layout->table, after.reference());
                for (std::size_t c = 0; c < width; ++c) out.put(c, after.reference().at(c));
                ++context.shared.changed_rows;
                out.next_row();
            }
            return out.size() == 0 ? flow_signal::more : sink(out.take());
        });
    }
};

}  // namespace phantomdb::exec
