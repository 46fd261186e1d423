/// @file Defines `typed_subquery`, which runs the plan of a subquery for an expression of a typed query.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/exec/typed/rows.hpp>
#include <phantomdb/exec/typed/spilling_tables.hpp>
#include <phantomdb/exec/typed/subquery_cache.hpp>
#include <phantomdb/plan/expression_facts.hpp>

#include <cstddef>
#include <tuple>
#include <type_traits>

namespace phantomdb::exec {

namespace detail {

/// Defined in exec/typed/plan.hpp. It is always called without its namespace, because exec/typed/watched.hpp adds an
/// overload that is found through the context.
template <class Scope, node N, bool IsBare = false, class Context>
auto make_operator(Context& context);

/// The operator of plan node N.
template <class Scope, node N, class Context>
using operator_of = decltype(make_operator<Scope, N>(std::declval<Context&>()));

template <class Scope>
inline constexpr bool has_cache =
    needs_subquery_cache(Scope::query.view()) || holds_for_any(Scope::plan.view().nodes, [](plan::plan_node const& p) {
        return p.access == plan::access::candidates;
    });

/// Runs the subplan of `Relation` with its own memory and cache. `outer` has the rows of the queries around it.
template <class Scope, node Relation, class Context, class Outer, class Sink>
void run_subplan(Context& context, Outer const& outer, Sink&& sink) {
    constexpr node root = Scope::plan.view().subplan_of(Relation);
    arena scratch;
    typed_context<std::remove_cvref_t<decltype(context.view)>, std::remove_cvref_t<decltype(context.arguments)>, Outer>
        inner{context.view, context.layouts,   context.arguments, context.call.with_memory(scratch),
              outer,        context.subqueries};
    if constexpr (has_cache<Scope>) {
        subquery_cache nested(context.subqueries);
        inner.subqueries = &nested;
        make_operator<Scope, root>(inner).run(inner, sink);
    } else {
        make_operator<Scope, root>(inner).run(inner, sink);
    }
}

}  // namespace detail

/// The value of `many` or `one`. Its subquery runs when the program's row is filled, so it borrows the outer row.
template <class Scope, node E, class Context, class Row>
struct nested_cell {
    using scope = Scope;
    static constexpr node source = typed_subquery<Scope, E>::source;
    static constexpr bool is_many = detail::expression_at<Scope, E>.column == query::nested_rows;

    Context* context;
    Row const* row;

    template <class Sink>
    void each(Sink&& sink) const {
        typed_subquery<Scope, E>::run(*context, *row, sink);
    }
};
template <class Cell>
concept is_nested_cell = requires { typename Cell::scope; };

[[noreturn, gnu::cold]] inline void refuse_second_row() {
    raise(errc::cardinality_violation, "more than one row returned by a subquery used as an expression");
}

template <class Scope, node E>
struct typed_subquery {
    static constexpr auto const& e = detail::expression_at<Scope, E>;
    /// The source of a subquery's columns. The rewrites may have taken the project of an EXISTS away.
    static constexpr node source =
        e.kind == query::expression_kind::exists ? none : query::result_source(Scope::query.view(), e.relation);

    template <class Context, class Row, class Sink>
    static void run(Context& context, Row const& row, Sink&& sink) {
        outer_link<Row, std::remove_cvref_t<decltype(context.outer)>> const outer{row, context.outer};
        detail::run_subplan<Scope, e.relation>(context, outer, sink);
    }

    template <class Context, class Row>
    static auto answer(Context& context, Row const& row) {
        if constexpr (query::is_nested_result(e)) {
            return nested_cell<Scope, E, Context, Row>{&context, &row};
        } else if constexpr (e.kind == query::expression_kind::quantified) {
            auto const left = evaluate<Scope, detail::argument_at<Scope, E, 0>>(context, row);
            if constexpr (runs_once(e)) return test_kept_values(context, left);
            else
                return test_each(context, left, [&](auto const& test) {
                    run(context, row, [&](auto& inner) { return test(inner.template get<source, 0>()); });
                });
        } else if constexpr (runs_once(e)) {
            struct result {
                decltype(compute(context, empty_row{}, context.call.memory)) value{};
                arena memory;
            };
            return kept<result>(context,
                                [&](result& state) { state.value = compute(context, empty_row{}, state.memory); })
                .value;
        } else {
            return compute(context, row, context.call.memory);
        }
    }

private:
    template <class State, class Context, class Fill>
    static State& kept(Context& context, Fill const& fill) {
        return context.subqueries->outermost_of(e.detail).template state_of<State>(e.relation, fill);
    }

    /// Computes EXISTS or a scalar subquery. Text is copied into `memory`.
    template <class Context, class Row>
    static auto compute(Context& context, Row const& row, [[maybe_unused]] arena& memory) {
        bool has_row = false;
        if constexpr (e.kind == query::expression_kind::exists) {
            run(context, row, [&](auto&) { return has_row = true, flow_signal::stop; });
            return has_row != e.flag;
        } else {
            nullable<physical_type<e.type.id>> result;
            run(context, row, [&](auto& inner) {
                if (std::exchange(has_row, true)) refuse_second_row();
                result = detail::copied(memory, inner.template get<source, 0>());
                return flow_signal::more;
            });
            return result;
        }
    }

    /// ANY or ALL over the values that `each` passes to its argument.
    template <class Context, class Left, class Each>
    static nullable<bool> test_each(Context& context, Left const& left, Each const& each) {
        nullable<bool> result(e.flag);
        each([&](auto const& right) {
            if (missing(left) || missing(right)) return result = nullable<bool>(), flow_signal::more;
            if (plain(detail::call_function<Scope, E>(context.call, plain(left), plain(right))) == e.flag)
                return flow_signal::more;
            return result = nullable<bool>(!e.flag), flow_signal::stop;
        });
        return result;
    }

    /// IN or NOT IN over the distinct values of a subquery that runs once.
    template <class Context, class Left>
    static nullable<bool> test_kept_values(Context& context, Left const& left) {
        constexpr type_id type = Scope::query.view().columns_of(source)[0].type.id;
        using value = physical_type<type>;
        constexpr bool is_hashed =
            plan::hashable(detail::expression_at<Scope, detail::argument_at<Scope, E, 0>>.type.id, type);
        using table = group_table<typed_keys<std::tuple<value>, type>>;
        struct value_set {
            std::conditional_t<is_hashed, spilling_set<table>, table> values;
            bool has_null = false;
        };
        value_set const& set = kept<value_set>(context, [&](value_set& state) {
            run(context, empty_row{}, [&](auto& inner) {
                auto const right = inner.template get<source, 0>();
                if (missing(right)) state.has_null = true;
                else if constexpr (is_hashed) state.values.insert(context.call, std::tuple<value>(plain(right)));
                else state.values.insert(std::tuple<value>(plain(right)));
                return flow_signal::more;
            });
        });
        if constexpr (is_hashed) {
            if (set.values.resident().size() == 0 && !set.has_null) return e.flag;
            if (!missing(left) && set.values.contains(std::tuple<value>(plain(left)))) return !e.flag;
            return missing(left) || set.has_null ? nullable<bool>() : nullable<bool>(e.flag);
        } else {
            return test_each(context, left, [&](auto const& test) {
                if (set.has_null) test(nullable<value>());
                for (std::size_t i = 0;
                     i < set.values.size() && test(std::get<0>(set.values.policy()[i])) == flow_signal::more; ++i) {
                }
            });
        }
    }
};

}  // namespace phantomdb::exec
