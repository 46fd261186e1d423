/// @file Defines the operators of typed queries that insert, update, delete and lock the rows that their child finds.
///
/// What a statement reads does not show its own writes, so rows are written while they are found. The view writes them, too: it has
///     assign(row key, ordinals of columns, values), erase_row(row key)
/// which give the stored row after the update or before the removal, or nothing where the statement has changed the row before.
/// It also has `insert_row` and `lock_row`, and `objects`, which calls a function with the cells of each object to insert.
#pragma once

#include <phantomdb/exec/typed/row_insertion.hpp>
#include <phantomdb/exec/typed/rows.hpp>

#include <array>
#include <cstddef>
#include <cstdint>

namespace phantomdb::exec::detail {

template <auto const& Ir, slice S>
inline constexpr auto member_ordinals = with_nodes<Ir, S>([]<node... Members>() {
    return std::array<std::int16_t, sizeof...(Members)>{static_cast<std::int16_t>(Members)...};
});

template <class Scope, node R, class Child>
struct typed_change {
    static constexpr auto const& r = relation_at<Scope, R>;
    using changed_row = source_row<r.source, stored_cells<Scope, r.source>>;
    using flow = row_flow<joined_row<changed_row, typename Child::flow::row>>;

    Child child;

    template <class Context, class Sink>
    flow_signal run(Context& context, Sink&& sink) {
        return child.run(context, [&](auto& row) {
            auto const stored = write(context, row);
            if (!stored) return flow_signal::more;
            typename flow::row made{{{*stored, context.layouts[static_cast<std::size_t>(r.table)]}}, row};
            return sink(made);
        });
    }

private:
    static constexpr node key_column = Scope::query.sources[static_cast<std::size_t>(r.target)].columns.count;

    template <class Context, class Row>
    static auto write(Context& context, Row const& row) {
        std::string_view const key = row.template get<r.target, key_column>();
        if constexpr (r.kind == query::relation_kind::erase) {
            return context.view.erase_row(key);
        } else {
            return with_nodes<Scope::query, r.expressions>([&]<node... Values>() {
                std::array<nullable_datum, sizeof...(Values)> const values{
                    to_nullable_datum(evaluate<Scope, Values>(context, row))...};
                return context.view.assign(key, member_ordinals<Scope::query, r.assigned>, values);
            });
        }
    }
};

template <class Scope, node R, class Child>
struct typed_lock {
    static constexpr auto const& r = relation_at<Scope, R>;
    using flow = typename Child::flow;

    Child child;

    template <class Context, class Sink>
    flow_signal run(Context& context, Sink&& sink) {
        constexpr node key_column = Scope::query.sources[static_cast<std::size_t>(r.target)].columns.count;
        return child.run(context, [&](auto& row) {
            return context.view.lock_row(row.template get<r.target, key_column>(), r.lock, r.wait) ? sink(row)
                                                                                                   : flow_signal::more;
        });
    }
};

/// The objects that the caller inserts.
template <class Scope, node R>
struct typed_objects {
    static constexpr node source = relation_at<Scope, R>.source;
    struct cells {
        array_view<nullable_datum> values;

        template <node C>
        auto get() const {
            return from_nullable_datum<physical_type<Scope::query.view().columns_of(source)[C].type.id>>(values[C]);
        }
    };
    using flow = row_flow<source_row<source, cells>>;

    template <class Context, class Sink>
    flow_signal run(Context& context, Sink&& sink) {
        context.view.objects([&](array_view<nullable_datum> values) {
            context.call.check_cancelled();
            context.call.memory.reset();
            typename flow::row unit{{values}};
            sink(unit);
        });
        return flow_signal::more;
    }
};

template <class Scope, node R, class Child>
struct typed_insert {
    static constexpr auto const& r = relation_at<Scope, R>;
    template <node Source>
    using stored_row = source_row<Source, stored_cells<Scope, Source>>;
    using flow = row_flow<stored_row<r.source>>;

    Child child;

    template <class Context, class Sink>
    flow_signal run(Context& context, Sink&& sink) {
        schema::table_layout const* const layout = context.layouts[static_cast<std::size_t>(r.table)];
        auto const resolve = [&]([[maybe_unused]] std::string_view existing, [[maybe_unused]] std::string_view incoming,
                                 [[maybe_unused]] std::span<nullable_datum> values) {
            if constexpr (r.conflict == query::conflict_action::update) {
                joined_row<stored_row<r.target>, stored_row<r.excluded>> const both{{{existing, layout}},
                                                                                    {{incoming, layout}}};
                if constexpr (r.conflict_filter != none) {
                    if (!holds(evaluate<Scope, r.conflict_filter>(context, both))) return false;
                }
                compute<r.conflict_expressions>(context, both, values);
            }
            return true;
        };
        constexpr bool is_object = relation_at<Scope, r.left>.kind == query::relation_kind::values;
        row_insertion const how{
            member_ordinals<Scope::query, r.assigned>,          is_object, r.conflict, r.conflict_index,
            member_ordinals<Scope::query, r.conflict_assigned>, resolve};
        return child.run(context, [&](auto& row) {
            std::array<nullable_datum, static_cast<std::size_t>(r.expressions.count)> values;
            compute<r.expressions>(context, row, values);
            auto const stored = context.view.insert_row(how, values);
            if (!stored) return flow_signal::more;
            typename flow::row unit{{*stored, layout}};
            return sink(unit);
        });
    }

private:
    template <slice S, class Context, class Row>
    static void compute(Context& context, Row const& row, std::span<nullable_datum> values) {
        with_nodes<Scope::query, S>([&]<node... E>() {
            std::size_t i = 0;
            ((values[i++] = to_nullable_datum(evaluate<Scope, E>(context, row))), ...);
        });
    }
};

}  // namespace phantomdb::exec::detail
