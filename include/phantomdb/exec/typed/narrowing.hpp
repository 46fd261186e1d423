/// @file Defines `narrowing`, which reduces stored rows to the columns that a plan reads later, before a join keeps them.
#pragma once

#include <phantomdb/exec/typed/rows.hpp>
#include <phantomdb/exec/typed/vector_cells.hpp>
#include <phantomdb/plan/expression_facts.hpp>

#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <utility>

namespace phantomdb::exec::detail {

/// Marks the columns in an expression, apart from those of the source `scanned`. Subqueries have plan nodes of their own.
constexpr void mark_columns(query::query_view const& q, node number, node scanned, std::uint64_t* masks) {
    if (number == none) return;
    query::expression const& e = q.expressions[number];
    if (e.kind == query::expression_kind::column && e.source != scanned)
        masks[e.source] |= std::uint64_t{1} << (e.column % 64);
    plan::for_each_operand(q, e, [&](node operand) { mark_columns(q, operand, scanned, masks); });
}

/// By source: a bit for each column that is read above its scan.
template <class Scope>
inline constexpr auto read_columns = [] {
    query::query_view const q = Scope::query.view();
    plan::plan_view const operators = Scope::plan.view();
    std::array<std::uint64_t, Scope::query.sources.size()> masks{};
    for (plan::plan_node const& step : operators.nodes) {
        node const scanned = step.kind == plan::operator_kind::table_scan ? q.relations[step.relation].source : none;
        auto const mark = [&](node e) { mark_columns(q, e, scanned, masks.data()); };
        for (slice const list : {step.filter, step.equal, step.left_keys, step.right_keys}) {
            for (node const e : operators.list(list)) mark(e);
        }
        for (node const e : {step.lower.expression, step.upper.expression, step.any_of}) mark(e);
        if (step.relation != none && q.relations[step.relation].kind != query::relation_kind::join)
            plan::for_each_expression(q, q.relations[step.relation], mark);
    }
    return masks;
}();

/// Whether the rows of plan node N are narrowed before a join keeps them. exec/typed/watched.hpp shows whole rows.
template <class Scope, node N>
inline constexpr bool can_narrow =
    plan_at<Scope, N>.kind <= plan::operator_kind::lookup_join &&
    plan_at<Scope, N>.kind != plan::operator_kind::project && plan_at<Scope, N>.kind != plan::operator_kind::values;

/// The large values that the scan N has to read.
template <class Scope, node N>
inline constexpr codec::wanted_values wanted_by = [] {
    constexpr node source = relation_at<Scope, plan_at<Scope, N>.relation>.source;
    if (!can_narrow<Scope, N> || is_changed<Scope, source>) return codec::wanted_values();
    auto wanted = codec::wanted_values::none();
    for (query::expression const& e : Scope::query.expressions) {
        if (e.kind == query::expression_kind::column && e.source == source)
            wanted.add(static_cast<std::size_t>(e.column));
    }
    return wanted;
}();

/// The columns of `Mask`, in their order.
template <std::uint64_t Mask, class... Ts>
struct masked_cells {
    std::tuple<Ts...> values;

    template <node C>
    auto get() const {
        static_assert((Mask >> C & 1) != 0);
        return std::get<std::popcount(Mask & ((std::uint64_t{1} << C) - 1))>(values);
    }
    masked_cells kept([[maybe_unused]] auto& memory) const {
        return [&]<std::size_t... I>(std::index_sequence<I...>) {
            return masked_cells{{copied(memory, std::get<I>(values))...}};
        }(std::index_sequence_for<Ts...>{});
    }
};

constexpr node nth_column(std::uint64_t mask, std::size_t n) {
    for (; n > 0; --n) mask &= mask - 1;
    return std::countr_zero(mask);
}

template <class Scope, class Child>
struct narrowing {
    template <class Row>
    static Row narrowed(Row const& row) {
        return row;
    }
    template <node S, class Cells>
    static auto copy_of(Cells const& all) {
        constexpr std::uint64_t mask = read_columns<Scope>[S];
        return [&]<std::size_t... I>(std::index_sequence<I...>) {
            using cells = masked_cells<mask, decltype(all.template get<nth_column(mask, I)>())...>;
            return source_row<S, cells>{cells{{all.template get<nth_column(mask, I)>()...}}};
        }(std::make_index_sequence<std::popcount(mask)>{});
    }
    template <node S>
        requires(!is_changed<Scope, S> && Scope::query.sources[S].columns.count <= 64)
    static auto narrowed(source_row<S, stored_cells<Scope, S>> const& row) {
        return copy_of<S>(row.cells);
    }
    template <node S, std::uint64_t Mask>
    static auto narrowed(source_row<S, vector_cells<Scope, S, Mask>> const& row) {
        return copy_of<S>(row.cells);
    }
    template <class Left, class Right>
    static auto narrowed(joined_row<Left, Right> const& row) {
        return joined_row<decltype(narrowed(row.left)), decltype(narrowed(row.right))>{narrowed(row.left),
                                                                                       narrowed(row.right)};
    }

    using flow = row_flow<decltype(narrowed(std::declval<typename Child::flow::row const&>()))>;

    Child child;

    template <class Context, class Sink>
    flow_signal run(Context& context, Sink&& sink) {
        return child.run(context, [&](auto& row) {
            typename flow::row unit = narrowed(row);
            return sink(unit);
        });
    }
};

}  // namespace phantomdb::exec::detail
