/// @file Defines the predicates and orders of typed queries that search indexes serve. All but `bm25` also work without one.
#pragma once

#include <phantomdb/query/dsl_functions.hpp>
#include <phantomdb/schema/search_options.hpp>
#include <phantomdb/value/castable.hpp>

namespace phantomdb {

namespace query::detail {

/// The SQL type of a value if its C++ type is known before the query is lowered, and otherwise `unknown`.
template <class Value>
constexpr type_id declared_type() {
    if constexpr (dsl_expression<Value>) return declared_type<typename Value::cpp_type>();
    else if constexpr (std::is_convertible_v<Value, std::string_view>) return type_id::text;
    else if constexpr (is_storable<Value>) return sql_type_of<Value>.id;
    else return type_id::unknown;
}

template <fixed_string Configuration>
inline constexpr auto problem_of_matches = make_sentence([] {
    if constexpr (Configuration.size() == 0) return wording();
    else return phantomdb::detail::problem_of_configuration(Configuration.view());
});

}  // namespace query::detail

/// Whether a vector, a range or a document contains all of another one.
template <class Left, class Right>
    requires query::dsl_operands<Left, Right>
constexpr auto contains(Left const& left, Right const& right) {
    return infix<"@>">(left, right);
}

/// The same as `contains(right, left)`.
template <class Left, class Right>
    requires query::dsl_operands<Left, Right>
constexpr auto contained_in(Left const& left, Right const& right) {
    return infix<"<@">(left, right);
}

/// Whether two vectors or two ranges have an element in common.
template <class Left, class Right>
    requires query::dsl_operands<Left, Right>
constexpr auto overlaps(Left const& left, Right const& right) {
    return infix<"&&">(left, right);
}

/// Whether a vector or a range contains one value.
template <query::dsl_expression Set, query::dsl_value Element>
constexpr auto has_element(Set const& set, Element const& element) {
    constexpr type_id whole = query::detail::declared_type<Set>(), given = query::detail::declared_type<Element>();
    static_assert(is_array(whole) || is_range(whole),
                  "phantomdb: has_element needs a vector or a range: a column, a cast, or an arg with a type");
    constexpr type_id wanted = is_array(whole) ? element_of(whole) : subtype_of(whole);
    static_assert(given == wanted || castable(given, wanted) == cast_context::implicit ||
                      (is_integer(given) && is_integer(wanted)),
                  "phantomdb: the value of has_element does not have the type of the elements");
    query::term conversion = query::term_of(query::term_kind::cast);
    conversion.type = {wanted, -1};
    auto const operand = query::make_expression(conversion, element);
    if constexpr (is_array(whole))
        return infix<"@>">(set, query::make_expression(query::term_of(query::term_kind::array), operand));
    else return infix<"@>">(set, operand);
}

/// Whether a document has a top-level member of this name.
template <class Left, class Right>
    requires query::dsl_operands<Left, Right>
constexpr auto has_key(Left const& left, Right const& right) {
    return infix<"?">(left, right);
}

/// Whether a document has one of the names in a vector of strings.
template <class Left, class Right>
    requires query::dsl_operands<Left, Right>
constexpr auto has_any_key(Left const& left, Right const& right) {
    return infix<"?|">(left, right);
}

/// Whether a document has all names in a vector of strings.
template <class Left, class Right>
    requires query::dsl_operands<Left, Right>
constexpr auto has_all_keys(Left const& left, Right const& right) {
    return infix<"?&">(left, right);
}

/// The Euclidean distance between two points.
template <class Left, class Right>
    requires query::dsl_operands<Left, Right>
constexpr auto distance(Left const& left, Right const& right) {
    return infix<"<->">(left, right);
}

/// Whether a text satisfies a search in the syntax of `websearch_to_tsquery`: words, "a phrase", `or` and -word.
/// The default configuration is that of the column's `text_index`.
template <fixed_string Configuration = "", query::dsl_expression Text, query::dsl_value Words>
constexpr auto matches(Text const& text, Words const& words) {
    static_assert(say<query::detail::problem_of_matches<Configuration>>::done);
    return query::make_expression(query::term_of(query::term_kind::text_match, Configuration.view()), text, words);
}

/// The negated BM25 score of a column that has a `bm25_index`, so that the best rows sort first. It is 0 for a text with
/// none of the words.
template <query::dsl_expression Column, query::dsl_value Words>
constexpr auto bm25(Column const& column, Words const& words) {
    return query::make_expression(query::term_of(query::term_kind::bm25), column, words);
}

}  // namespace phantomdb
