/// @file Defines the aggregates of a typed plan: the states of a group, and how rows are added to them.
#pragma once

#include <phantomdb/base/object_list.hpp>
#include <phantomdb/exec/group_table.hpp>
#include <phantomdb/exec/typed/rows.hpp>
#include <phantomdb/exec/typed/spilling_tables.hpp>
#include <phantomdb/functions/aggregate.hpp>

#include <array>
#include <tuple>
#include <type_traits>
#include <utility>

namespace phantomdb::exec {

namespace detail {

/// The state and input of one aggregate call.
template <class Scope, node E>
struct typed_aggregate {
    static constexpr auto const& e = expression_at<Scope, E>;
    using definition = typed_aggregate_of<e.aggregate>;
    using state = typename definition::state;
    static_assert(e.order.count == 0, "phantomdb: ORDER BY inside an aggregate is not typed");

    template <class Context, class Row>
    static void add(Context& context, state& into, Row const& row) {
        if constexpr (e.filter != none && !e.flag) {  // With DISTINCT it was tested before.
            if (!holds(evaluate<Scope, e.filter>(context, row))) return;
        }
        with_arguments<Scope, E>(
            [&]<node... A>() { add_values(context.call, into, evaluate<Scope, A>(context, row)...); });
    }
    template <class... Ts>
    static void add_values(call_context& call, state& into, Ts const&... values) {
        if constexpr (signature_of(e.aggregate).is_strict()) {
            if ((false || ... || missing(values))) return;
        }
        add_with(&definition::add, call, into, values...);
    }
    /// Whether rows can be added under a condition without a branch: the arguments are at hand and cannot fail, so that it
    /// does no harm to read those of a row that is left out.
    static constexpr bool masks = [] {
        if (e.flag || e.filter != none) return false;
        for (node i = 0; i < e.arguments.count; ++i) {
            node const argument = Scope::query.lists[static_cast<std::size_t>(e.arguments.first + i)];
            auto const kind = Scope::query.expressions[static_cast<std::size_t>(argument)].kind;
            if (kind != query::expression_kind::column && kind != query::expression_kind::parameter) return false;
        }
        return requires { &definition::add_if; };
    }();
    static void settle(state& of) {
        if constexpr (requires { definition::settle(of); }) definition::settle(of);
    }
    template <class Context, class Row>
    static void add_if(Context& context, bool keep, state& into, Row const& row) {
        with_arguments<Scope, E>(
            [&]<node... A>() { add_values_if(&definition::add_if, keep, into, evaluate<Scope, A>(context, row)...); });
    }
    static auto finish(call_context& call, state const& kept) {
        // A copy where that is cheap: a state whose address goes nowhere stays in registers while rows are added.
        using copy = std::conditional_t<std::is_trivially_copyable_v<state>, state, state const&>;
        copy s = kept;
        if constexpr (requires { definition::finish(call, s); })
            return as_plan_value<e.type.id>(definition::finish(call, s));
        else return as_plan_value<e.type.id>(definition::finish(s));
    }

private:
    template <class... Ps, class... Ts>
    static void add_values_if(void (*f)(bool, state&, Ps...), bool keep, state& into, Ts const&... values) {
        if constexpr (signature_of(e.aggregate).is_strict()) keep = (keep & ... & !missing(values));
        f(keep, into, as_parameter<Ps>(values)...);
    }
    template <class... Ps, class... Ts>
    static void add_with(void (*f)(call_context&, state&, Ps...), call_context& call, state& into,
                         Ts const&... values) {
        if constexpr (std::is_same_v<std::tuple<std::remove_cvref_t<Ps>...>, std::tuple<call_arguments>>) {
            nullable_datum cells[] = {to_nullable_datum(values)..., nullable_datum{}};
            kernel_input inputs[sizeof...(Ts) + 1];
            with_arguments<Scope, E>([&]<node... A>() {
                [[maybe_unused]] std::size_t i = 0;
                ((inputs[i++].type = expression_at<Scope, A>.type), ...);
            });
            f(call, into, call_arguments{cells, inputs, sizeof...(Ts)});
        } else {
            f(call, into, as_parameter<Ps>(values)...);
        }
    }
    template <class... Ps, class... Ts>
    static void add_with(void (*f)(state&, Ps...), call_context&, state& into, Ts const&... values) {
        f(into, as_parameter<Ps>(values)...);
    }
};

/// Whether every aggregate of a relation can be added to under a condition without a branch.
template <class Scope, node Relation>
inline constexpr bool masks_all = with_nodes<Scope::query, relation_at<Scope, Relation>.aggregates>(
    []<node... E>() { return (true && ... && typed_aggregate<Scope, E>::masks); });

/// The states of all aggregates of a relation, per group. `Mask`: a condition on the rows that are added, or void.
template <class Scope, node Relation, class Context, class Row, class Keys, class Mask = void>
struct typed_aggregates {
    static constexpr auto const& r = relation_at<Scope, Relation>;

    template <node... A>
    struct of {
        /// DISTINCT arguments already seen, by group.
        template <node E, class = std::bool_constant<expression_at<Scope, E>.flag>>
        struct seen_by {
            bool fresh(Context&, std::uint32_t, Row const&) { return true; }
        };
        template <node E>
        struct seen_by<E, std::true_type> {
            template <node... Arg>
            static auto make() {
                using key =
                    std::tuple<std::int64_t,
                               decltype(evaluate<Scope, Arg>(std::declval<Context&>(), std::declval<Row const&>()))...>;
                return spilling_set<
                    group_table<typed_keys<key, type_id::int8, expression_at<Scope, Arg>.type.id...>>>();
            }
            decltype(with_arguments<Scope, E>([]<node... Arg>() { return make<Arg...>(); })) table;
            bool fresh(Context& context, std::uint32_t group, Row const& row) {
                if constexpr (constexpr node filter = expression_at<Scope, E>.filter; filter != none) {
                    if (!holds(evaluate<Scope, filter>(context, row))) return false;
                }
                return with_arguments<Scope, E>([&]<node... Arg>() {
                    return table.insert(context.call,
                                        std::make_tuple(std::int64_t{group}, evaluate<Scope, Arg>(context, row)...));
                });
            }
        };

        /// Without keys there is one group, whose state the compiler can keep in registers.
        static constexpr bool alone = requires { Keys::none_at_all; };
        static constexpr bool is_copied = !std::is_void_v<Mask>;  // what can be masked is numbers
        using state = std::tuple<typename typed_aggregate<Scope, A>::state...>;
        std::conditional_t<alone, std::array<state, 1>, object_list<state>> groups{};
        std::tuple<seen_by<A>...> seen = std::tuple<seen_by<A>...>();
        std::uint32_t current = 0;

        /// No index the compiler doesn't know: that would keep a lone state in memory.
        state& group(std::size_t n) {
            if constexpr (alone) return groups[0];
            else return groups[n];
        }
        std::size_t size() const { return groups.size(); }
        std::size_t bytes() const {
            return size() * (3 * sizeof(state) + (std::is_trivially_destructible_v<state> ? 0 : 128));
        }
        void grow(std::size_t n) {
            if constexpr (!alone) groups.extend(n);
        }
        void assign(Row const&, std::uint32_t group) { current = group; }
        void add(Context& context, Row const& row) {
            add_to(context, row, current, std::index_sequence_for<seen_by<A>...>{});
        }
        /// After at most 2^31 rows.
        void settle() {
            [&]<std::size_t... I>(std::index_sequence<I...>) {
                (typed_aggregate<Scope, A>::settle(std::get<I>(group(0))), ...);
            }(std::index_sequence_for<seen_by<A>...>{});
        }
        void add_all(Context& context, Row const& row) {
            if constexpr (std::is_void_v<Mask>) add_to(context, row, 0, std::index_sequence_for<seen_by<A>...>{});
            else add_masked(context, row, std::index_sequence_for<seen_by<A>...>{});
        }

        template <class Groups>
        auto row(Context& context, Groups const& numbered, std::size_t n) {
            auto results = [&]<std::size_t... I>(std::index_sequence<I...>) {
                return std::make_tuple(typed_aggregate<Scope, A>::finish(context.call, std::get<I>(group(n)))...);
            }(std::index_sequence_for<seen_by<A>...>{});
            auto keys = [&] {
                if constexpr (requires { Keys::none_at_all; }) return std::tuple<>();
                else return numbered.policy()[n];
            }();
            return std::apply(
                []<class... Ts>(Ts const&... v) {
                    return source_row<r.source, tuple_cells<Ts...>>{tuple_cells<Ts...>{{v...}}};
                },
                std::tuple_cat(keys, results));
        }

    private:
        template <std::size_t... I>
        void add_masked(Context& context, Row const& row, std::index_sequence<I...>) {
            bool const keep = Mask{}(context, row);
            (typed_aggregate<Scope, A>::add_if(context, keep, std::get<I>(group(0)), row), ...);
        }
        template <std::size_t... I>
        void add_to(Context& context, Row const& row, std::uint32_t number, std::index_sequence<I...>) {
            auto& states = group(number);
            ((std::get<I>(seen).fresh(context, number, row)
                  ? typed_aggregate<Scope, A>::add(context, std::get<I>(states), row)
                  : void()),
             ...);
        }
    };

    static auto make() {
        return with_nodes<Scope::query, r.aggregates>([]<node... A>() { return of<A...>{}; });
    }
    using states = decltype(make());
    using group_type = decltype(std::declval<Keys>().make_table());
    using row = decltype(std::declval<states&>().row(std::declval<Context&>(), std::declval<group_type const&>(), 0));
};

}  // namespace detail

}  // namespace phantomdb::exec
