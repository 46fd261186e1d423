/// @file Defines how a typed query runs: its arguments are converted, and its plan is run over a view.
#pragma once

#include <phantomdb/base/array_view.hpp>
#include <phantomdb/database/objects.hpp>
#include <phantomdb/database/planned.hpp>
#include <phantomdb/database/read_rows.hpp>
#include <phantomdb/exec/typed/plan.hpp>
#include <phantomdb/query/arguments.hpp>
#include <phantomdb/query/text_uses.hpp>

#include <array>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>
#include <vector>

namespace phantomdb {

/// A query as operators: what `exec::typed_plan` is instantiated over.
template <auto const& Query>
struct query_scope_of : detail::planned<Query> {
    using tables = exec::stored_tables;
};

namespace detail {

template <auto const& Query>
inline constexpr query::query_text_uses<query::lowered<Query>.tables.size()> text_uses_of{query::lowered<Query>.view()};

/// The value of parameter `I` as plans have it: plain where the argument can't be null.
template <auto const& Query, std::size_t I, class... Arguments>
auto plan_value(nullable_datum const& cell) {
    constexpr auto const& parameter = query::lowered_ir<Query>.parameters[I];
    using value = exec::physical_type<parameter.type.id>;
    constexpr std::string_view name = query::lowered<Query>.view().name(parameter.name);
    constexpr bool optional =
        ((Arguments::name == name &&
          (is_optional<typename Arguments::type> || std::is_same_v<typename Arguments::type, std::nullopt_t>)) ||
         ...);
    if constexpr (optional) {
        return exec::from_nullable_datum<value>(cell);
    } else {
        return exec::from_nullable_datum<value>(cell).value;
    }
}

/// A parameter as plans have it: a value, or where the list is.
template <auto const& Query, std::size_t I, class... Arguments>
auto plan_argument(auto const& ordered) {
    constexpr auto const& parameter = query::lowered_ir<Query>.parameters[I];
    if constexpr (parameter.list) return &ordered.lists[I];
    else return plan_value<Query, I, Arguments...>(ordered.values[I]);
}

template <auto const& Query, class... Arguments>
auto plan_arguments(auto const& ordered) {
    return [&]<std::size_t... I>(std::index_sequence<I...>) {
        return std::make_tuple(plan_argument<Query, I, Arguments...>(ordered)...);
    }(std::make_index_sequence<query::lowered_ir<Query>.parameters.size()>{});
}

/// Returns false, after one diagnostic, if the query is wrong or the arguments do not fit it. Nothing more is compiled then.
template <auto const& Query, class... Arguments>
constexpr bool require_runnable() {
    static_assert(say<query::compiled<Query>::problem>::done);
    if constexpr (query::lowered<Query>.problem.size() != 0) {
        return false;
    } else {
        static_assert(say<query::problem_of_arguments<Query, Arguments...>>::done);
        return nothing_is_wrong<query::problem_of_arguments<Query, Arguments...>>;
    }
}

/// Runs a query over what `view` shows. `sink(row)` answers whether to go on.
template <auto const& Query, class Scope = query_scope_of<Query>, class View, class Sink, class... Arguments>
void run_query(View const& view, array_view<schema::table_layout const*> layouts, exec::call_context const& call,
               Sink&& sink, Arguments const&... arguments) {
    constexpr std::size_t count = query::lowered_ir<Query>.parameters.size();
    constexpr bool lists = [] {
        for (auto const& parameter : query::lowered_ir<Query>.parameters) {
            if (parameter.list) return true;
        }
        return false;
    }();
    auto const ordered = query::order_arguments<count, lists ? count : 0, (query::lowered<Query>.cursor_width > 0)>(
        query::lowered<Query>.view(), arguments...);
    auto const values = plan_arguments<Query, Arguments...>(ordered);
    exec::no_outer const outer;
    exec::typed_context<View, std::remove_const_t<decltype(values)>> context{view, layouts, values, call, outer};
    if constexpr (exec::detail::has_cache<Scope>) {
        exec::subquery_cache subqueries;
        context.subqueries = &subqueries;
        exec::typed_plan<Scope>::run(context, sink);
    } else {
        exec::typed_plan<Scope>::run(context, sink);
    }
}

/// What a query that changes rows runs over: what the statement sees, and who writes.
template <class Changes>
struct changing_view {
    exec::statement_view const& seen;
    Changes& changes;
    object_source objects;

    operator exec::statement_view const&() const { return seen; }  // NOLINT: readers take it for one
    std::optional<std::string_view> assign(std::string_view row_key, array_view<std::int16_t> members,
                                           array_view<nullable_datum> values) const {
        return changes.assign(row_key, members, values);
    }
    std::optional<std::string_view> erase_row(std::string_view row_key) const { return changes.erase_row(row_key); }
    std::optional<std::string_view> insert_row(exec::row_insertion const& how,
                                               array_view<nullable_datum> values) const {
        return changes.insert_row(how, values);
    }
    bool lock_row(std::string_view row_key, query::lock_strength strength, query::lock_wait wait) const {
        return changes.lock_row(row_key, strength, wait);
    }
};

}  // namespace detail

}  // namespace phantomdb
