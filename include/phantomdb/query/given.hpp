/// @file Defines `with_given`: a query without those parts of `where_given` whose arguments are not given.
///
/// Parts are left out before the query is lowered, so each combination has a plan of its own, and a part that is not there costs
/// nothing. Which arguments a call names is known to the compiler. Whether a std::optional has a value is not: the query is then
/// compiled with and without the part, for up to `most_choices` arguments. The parts of further ones stay in the query and are
/// true where the argument is null.
#pragma once

#include <phantomdb/query/arguments.hpp>
#include <phantomdb/query/expression.hpp>
#include <phantomdb/query/verbs.hpp>

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>

namespace phantomdb::query {

inline constexpr int most_choices = 2;

/// Which parts of a query, by number, are left out, and which are looked at row by row.
struct part_choice {
    std::uint64_t absent = 0, loose = 0;
};

/// `Whole` with a choice made.
template <auto const& Whole>
struct part_of_query : std::remove_cvref_t<decltype(Whole)> {
    static constexpr auto const& whole = Whole;
};

/// Returns the query that `Query` is a part of, or `Query` itself.
template <auto const& Query>
constexpr auto const& whole_query() {
    if constexpr (requires { std::remove_cvref_t<decltype(Query)>::whole; })
        return std::remove_cvref_t<decltype(Query)>::whole;
    else return Query;
}

namespace detail {

constexpr bool is_optional_part(term const& said) {
    return (said.kind == term_kind::where && said.flag) || said.kind == term_kind::after;
}

constexpr bool is_cursor(array_view<term> terms, std::string_view parameter) {
    for (std::size_t i = 1; i < terms.size(); ++i) {
        if (terms[i].kind == term_kind::after && terms[i - 1].text == parameter) return true;
    }
    return false;
}

template <auto const& Query>
inline constexpr bool has_optional_parts = [] {
    for (term const& one : Query.terms) {
        if (is_optional_part(one)) return true;
    }
    return false;
}();

/// Where the conditions of the verb at `verb` begin.
template <std::size_t N>
constexpr std::size_t first_condition(std::array<term, N> const& terms, std::size_t verb) {
    std::size_t first = verb;
    for (int i = 1; i < terms[verb].arity; ++i) first -= static_cast<std::size_t>(terms[first - 1].size);
    return first;
}

/// Whether a parameter stands in `where_given` and nowhere else.
template <auto const& Query>
constexpr bool is_optional_parameter(std::string_view name) {
    auto const& terms = Query.terms;
    std::size_t everywhere = 0, in_parts = 0;
    auto const is_it = [&](term const& one) { return one.kind == term_kind::parameter && one.text == name; };
    for (std::size_t i = 0; i < terms.size(); ++i) {
        if (is_it(terms[i])) ++everywhere;
        if (!is_optional_part(terms[i])) continue;
        for (std::size_t k = first_condition(terms, i); k < i; ++k) in_parts += is_it(terms[k]) ? 1 : 0;
    }
    return everywhere > 0 && everywhere == in_parts;
}

template <auto const& Query, class... Arguments>
constexpr part_choice choose_parts() {
    part_choice made;
    auto const& terms = Query.terms;
    std::uint64_t part = 1;
    for (std::size_t i = 0; i < terms.size(); ++i) {
        if (!is_optional_part(terms[i])) continue;
        for (std::size_t k = first_condition(terms, i); k < i; ++k) {
            if (terms[k].kind != term_kind::parameter) continue;
            std::string_view const name = terms[k].text;
            bool const given =
                (... || (Arguments::name == name && !std::is_same_v<typename Arguments::type, std::nullopt_t>));
            bool const loose = is_optional_parameter<Query>(name) &&
                               (... || (Arguments::name == name && is_optional<typename Arguments::type>));
            if (!given) made.absent |= part;
            if (loose) made.loose |= part;
        }
        part <<= 1;
    }
    made.loose &= ~made.absent;
    return made;
}

template <auto const& Query, part_choice Choice>
inline constexpr auto chosen_parts = [] {
    part_of_query<Query> made{Query};
    std::uint64_t part = 1;
    for (term& one : made.terms) {
        if (!is_optional_part(one)) continue;
        one.absent = (Choice.absent & part) != 0;
        if ((Choice.loose & part) != 0) one.ordinal = 1;
        part <<= 1;
    }
    return made;
}();

/// An argument whose part hangs on whether it has a value: a list or a cursor before others, as no condition looks at those row by row.
/// Behind the last where there is none.
template <auto const& Query, bool OnlyLists, class... Arguments>
constexpr std::size_t open_argument() {
    constexpr std::size_t none_is = sizeof...(Arguments);
    std::size_t list = none_is, value = none_is, at = 0;
    [[maybe_unused]] auto look = [&](bool open, bool is_list) {
        std::size_t& first = is_list ? list : value;
        if (open && first == none_is) first = at;
        ++at;
    };
    (look(is_optional<typename Arguments::type> && is_optional_parameter<Query>(Arguments::name),
          is_value_list<plain_type<typename Arguments::type>> || is_cursor(Query.terms, Arguments::name)),
     ...);
    return list < none_is || OnlyLists ? list : value;
}

template <fixed_string Name, class T>
constexpr auto value_given(bound_argument<Name, std::optional<T>> const& argument) {
    using value = std::conditional_t<std::is_convertible_v<T const&, std::string_view>, std::string_view, T>;
    return bound_argument<Name, value>{*argument.value};
}
template <fixed_string Name, class T>
constexpr auto nothing_given(bound_argument<Name, std::optional<T>> const&) {
    return bound_argument<Name, std::nullopt_t>{std::nullopt};
}

template <bool Open, bool Given, class Argument>
constexpr decltype(auto) settled(Argument const& argument) {
    if constexpr (!Open) return (argument);
    else if constexpr (Given) return value_given(argument);
    else return nothing_given(argument);
}

}  // namespace detail

/// Calls `use.operator()<query>(arguments...)` with what of `Query` these arguments ask for.
template <auto const& Query, int Choices = most_choices, class Use, class... Arguments>
decltype(auto) with_given(Use&& use, Arguments const&... arguments) {
    constexpr std::size_t open = detail::open_argument<Query, Choices == 0, Arguments...>();
    if constexpr (open < sizeof...(Arguments)) {
        constexpr int left = Choices == 0 ? 0 : Choices - 1;
        auto go_on = [&]<bool Given>(std::bool_constant<Given>) {
            return [&]<std::size_t... I>(std::index_sequence<I...>) {
                return with_given<Query, left>(use, detail::settled<(I == open), Given>(arguments)...);
            }(std::index_sequence_for<Arguments...>{});
        };
        bool const given = std::get<open>(std::forward_as_tuple(arguments...)).value.has_value();
        return given ? go_on(std::true_type{}) : go_on(std::false_type{});
    } else {
        constexpr part_choice choice = detail::choose_parts<Query, Arguments...>();
        if constexpr (choice.absent == 0 && choice.loose == 0) return use.template operator()<Query>(arguments...);
        else return use.template operator()<detail::chosen_parts<Query, choice>>(arguments...);
    }
}

}  // namespace phantomdb::query
