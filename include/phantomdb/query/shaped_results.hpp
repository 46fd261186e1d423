/// @file Defines the verbs that give results the shape of a program's objects and pages: `whole`, `one`, `many` and `after`.
#pragma once

#include <phantomdb/query/verbs.hpp>

#include <cstddef>
#include <cstdint>
#include <type_traits>

namespace phantomdb {

/// Selects all columns of a table as one object.
template <class Table>
inline constexpr auto whole =
    query::expression_of<1, query::whole_of<Table>>{{{query::detail::source_term<Table>(query::term_kind::whole)}}};

namespace query::detail {

template <dsl_query Query>
constexpr auto nested(bool is_many, Query const& rows) {
    return as_expression_of<nested_of<typename Query::slot_types, typename Query::selected>>(
        combine(term_of(term_kind::nested, {}, is_many), rows));
}

}  // namespace query::detail

/// Selects the rows of a query as a `std::vector`. The query runs for each row of the result, and may use its columns.
template <query::dsl_query Query>
constexpr auto many(Query const& rows) {
    return query::detail::nested(true, rows);
}
/// The same for the rows of `Table` whose foreign key refers to the outer row: `many<lines>(order_by(…), select(…))`.
template <class Table, class... Verbs>
    requires(!query::dsl_query<Table>)
constexpr auto many(Verbs const&... verbs) {
    return many(
        ((from<Table> | query::detail::make_verb(query::term_of(query::term_kind::related, {}, true))) | ... | verbs));
}

/// Selects the only row of a query, as an optional. A second row throws `cardinality_violation`.
template <query::dsl_query Query>
constexpr auto one(Query const& rows) {
    return query::detail::nested(false, rows);
}
/// The same for the row of `Table` that a foreign key connects with the outer row. It is no optional if it always exists.
template <class Table, class... Verbs>
    requires(!query::dsl_query<Table>)
constexpr auto one(Verbs const&... verbs) {
    return one(((from<Table> | query::detail::make_verb(query::term_of(query::term_kind::related))) | ... | verbs));
}

/// Keeps the rows that `order_by` puts after the last row of an earlier page. The argument is that page's `cursor()`.
/// Without one, the query starts at its first row.
template <fixed_string Name>
constexpr auto after(argument<Name> const& cursor) {
    return query::detail::make_verb(query::term_of(query::term_kind::after, {}, true), cursor);
}

namespace query::detail {

/// Returns the sort key `when(choice == number, key)`, in the direction of `key`.
template <class Choice, std::size_t N, class Type>
constexpr auto key_if_chosen(Choice const& choice, int number, expression_of<N, Type> const& key) {
    auto const test = to_expression(choice) == number;
    expression_of<test.count + N + 1> chosen;
    chosen.constants.share(key.constants);
    std::size_t value_size = N;
    for (; key.terms[value_size - 1].kind >= term_kind::descending &&
           key.terms[value_size - 1].kind <= term_kind::nulls_last;
         --value_size) {
        chosen.terms[test.count + value_size] = key.terms[value_size - 1];
        chosen.terms[test.count + value_size].size += static_cast<std::int32_t>(test.count + 1);
    }
    copy_first(test.terms.data(), test.count, chosen.terms.data());
    copy_first(key.terms.data(), value_size, chosen.terms.data() + test.count);
    term& root = chosen.terms[test.count + value_size] = term_of(term_kind::case_when);
    root.arity = 2;
    root.size = static_cast<std::int32_t>(test.count + value_size + 1);
    return chosen;
}

}  // namespace query::detail

/// Sorts by the key whose number, counted from 0, is `choice`. Another number sorts by none of them.
template <query::dsl_expression Choice, query::dsl_expression... Keys>
constexpr auto order_by_one_of(Choice const& choice, Keys const&... keys) {
    return [&]<int... I>(std::integer_sequence<int, I...>) {
        return order_by(query::detail::key_if_chosen(choice, I, keys)...);
    }(std::make_integer_sequence<int, sizeof...(Keys)>{});
}

namespace query {

/// Values that are compared from left to right, as SQL's rows are.
template <class First, class... Rest>
struct value_row {
    First first;
    value_row<Rest...> rest;
};
template <class First>
struct value_row<First> {
    First first;
};

template <class... Left, class... Right>
constexpr auto operator==(value_row<Left...> const& left, value_row<Right...> const& right) {
    static_assert(sizeof...(Left) == sizeof...(Right), "phantomdb: rows that are compared must have the same length");
    if constexpr (sizeof...(Left) == 1 || sizeof...(Right) == 1) return left.first == right.first;
    else return left.first == right.first && left.rest == right.rest;
}
template <class... Left, class... Right>
constexpr auto operator!=(value_row<Left...> const& left, value_row<Right...> const& right) {
    return !(left == right);
}

// The first comparison lets an index on the first value bound the scan.
#define PHANTOMDB_DSL_ROW_ORDER(symbol, strict, loose) \
    template <class... Left, class... Right> \
    constexpr auto operator symbol(value_row<Left...> const& left, value_row<Right...> const& right) { \
        static_assert(sizeof...(Left) == sizeof...(Right), \
                      "phantomdb: rows that are compared must have the same length"); \
        if constexpr (sizeof...(Left) == 1 || sizeof...(Right) == 1) return left.first symbol right.first; \
        else return left.first loose right.first && (left.first strict right.first || left.rest symbol right.rest); \
    }
PHANTOMDB_DSL_ROW_ORDER(<, <, <=)
PHANTOMDB_DSL_ROW_ORDER(<=, <, <=)
PHANTOMDB_DSL_ROW_ORDER(>, >, >=)
PHANTOMDB_DSL_ROW_ORDER(>=, >, >=)
#undef PHANTOMDB_DSL_ROW_ORDER

}  // namespace query

/// Several values to be compared with several others: `row_value(day, id) > row_value("day"_arg, "id"_arg)`.
template <query::dsl_value First, query::dsl_value... Rest>
constexpr auto row_value(First const& first, Rest const&... rest) {
    using row = query::value_row<decltype(query::to_expression(first)), decltype(query::to_expression(rest))...>;
    if constexpr (sizeof...(Rest) == 0) return row{query::to_expression(first)};
    else return row{query::to_expression(first), row_value(rest...)};
}

}  // namespace phantomdb
