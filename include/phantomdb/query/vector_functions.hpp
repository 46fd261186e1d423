/// @file Defines distances, `nearest` and `model` for typed queries.
#pragma once

#include <phantomdb/query/search_functions.hpp>
#include <phantomdb/query/verbs.hpp>
#include <phantomdb/schema/vector_column.hpp>

namespace phantomdb {

/// The distance between two vectors. Different dimensions do not compile.
template <vector_metric Metric, class Left, class Right>
    requires query::dsl_operands<Left, Right>
constexpr auto distance(Left const& left, Right const& right) {
    return query::make_expression(
        query::term_of(query::term_kind::call, vector_operators[static_cast<int>(Metric)], true), left, right);
}

namespace query {

template <class Order, class Limit>
struct nearest_verbs {
    Order order;
    Limit limit;

    template <dsl_query Query>
    friend constexpr auto operator|(Query const& rows, nearest_verbs const& verbs) {
        return rows | verbs.order | verbs.limit;
    }
};

constexpr auto take_nearest(auto const& key, auto const& count) {
    return nearest_verbs<decltype(order_by(key)), decltype(take(count))>{order_by(key), take(count)};
}

}  // namespace query

/// Takes the `count` rows whose member is nearest to `target`, in that order, by the metric of the member's `vector_index`.
template <auto Member, query::dsl_value Target, query::dsl_value Count>
constexpr auto nearest(Target const& target, Count const& count) {
    return query::take_nearest(
        query::make_expression(query::term_of(query::term_kind::indexed_distance), col<Member>, target), count);
}

/// The same by the given metric. Without an index for it, the result is exact.
template <auto Member, vector_metric Metric, query::dsl_value Target, query::dsl_value Count>
constexpr auto nearest(Target const& target, Count const& count) {
    return query::take_nearest(distance<Metric>(col<Member>, target), count);
}

/// A model that `phantom.load_model` has stored under `Name`. Its result is a `vector<N>`, a `float` or `double`, or the
/// `int` number of a class. An embedded program that calls one links phantomdb::sql.
template <fixed_string Name, class Signature>
struct model;

template <fixed_string Name, class Result, class... Inputs>
struct model<Name, Result(Inputs...)> {
    /// Returns the call as an expression of a query.
    template <query::dsl_value... Values>
    constexpr auto operator()(Values const&... values) const {
        constexpr type_id type = sql_type_of<Result>.id;
        static_assert(type == type_id::vector || type == type_id::int4 || physical_of(type) == physical::floating,
                      "phantomdb: a model returns a vector, a float, a double or an int");
        static_assert(sizeof...(Values) == sizeof...(Inputs), "phantomdb: the model takes another number of arguments");
        constexpr std::string_view function = type == type_id::vector ? "phantom.predict_vector"
                                              : type == type_id::int4 ? "phantom.predict_class"
                                                                      : "phantom.predict_score";
        return cast<Result>(query::make_expression(query::term_of(query::term_kind::call, function), Name.view(),
                                                   cast<Inputs>(values)...));
    }

    /// Runs the model once in a database or a transaction. Throws `undefined_object` if the model is missing, and
    /// `datatype_mismatch` or `data_exception` if it has another signature.
    Result run(auto& database, Inputs const&... inputs) const {
        return [&]<std::size_t... I>(std::index_sequence<I...>) {
            for (auto const& [result] :
                 database.template run<single_call<I...>>((arg<input_name<I>, Inputs> = inputs)...)) {
                if (std::optional<Result> const known = result) return *known;
            }
            throw error(errc::null_value_not_allowed, "the model has no result for a null input");
        }(std::index_sequence_for<Inputs...>());
    }

private:
    template <std::size_t I>
    static constexpr fixed_string<4> input_name{
        {'x', static_cast<char>('0' + I / 10), static_cast<char>('0' + I % 10), '\0'}};
    template <std::size_t... I>
    static constexpr auto single_call =
        query::query_of<1, type_list<>, void>{
            {{query::term{.kind = query::term_kind::from, .absent = true, .table = &query::no_table}}}} |
        select(model()(arg<input_name<I>, Inputs>...));
};

}  // namespace phantomdb
