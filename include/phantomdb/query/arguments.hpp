/// @file Defines how arguments, `"min_age"_arg = 18`, meet the parameters of a query.
#pragma once

#include <phantomdb/base/array_view.hpp>
#include <phantomdb/base/error.hpp>
#include <phantomdb/query/page_cursor.hpp>
#include <phantomdb/query/typed_query.hpp>
#include <phantomdb/query/value_list.hpp>
#include <phantomdb/value/numeric.hpp>
#include <phantomdb/value/validity.hpp>

#include <array>
#include <cstddef>
#include <limits>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

namespace phantomdb::query {

/// The name of the argument that `objects` makes.
inline constexpr fixed_string objects_name{"(objects)"};

namespace detail {

/// Whether a C++ value of SQL type `given` can be the value of a parameter of type `wanted` without losing meaning.
constexpr bool fits_parameter(type_id given, type_id wanted) {
    using enum type_id;
    if (given == wanted || (is_integer(given) && is_integer(wanted))) return true;
    if (is_integer(given)) return wanted == numeric || wanted == float4 || wanted == float8;
    if (given == float4 || given == float8) return wanted == float4 || wanted == float8;
    return given == text && is_string(wanted);
}

struct given_argument {
    std::string_view name;
    type_id type = type_id::unknown;     ///< as one value; unknown for null
    type_id element = type_id::unknown;  ///< of the values of a list
    bool only_list = false;              ///< a container that is no value by itself, as arrays are
    std::string_view unknown_type{};     ///< the C++ type, if no SQL type stands for it
    std::int32_t modifier = -1;
};

template <class T>
concept container = !std::is_convertible_v<T const&, std::string_view> && requires(T const& values) {
    typename T::value_type;
    values.begin() != values.end();
};
/// A range of values that queries know; bytes are one value.
template <class T>
inline constexpr bool is_value_list = false;
template <container T>
inline constexpr bool is_value_list<T> =
    is_storable<typename T::value_type> && !std::is_same_v<typename T::value_type, std::byte>;

/// A `std::size_t` can be the value of any integer parameter, and its range is checked when the query runs.
template <class T>
inline constexpr type_id argument_type =
    phantomdb::detail::wide_unsigned<plain_type<T>> ? type_id::int8 : sql_type_of<T>.id;

template <fixed_string Name, class T>
constexpr given_argument describe_argument(bound_argument<Name, T> const*) {
    given_argument made{Name.view()};
    if constexpr (Name.view() == objects_name.view()) {
        made.unknown_type = record_of<typename T::record>.name;
    } else if constexpr (!std::is_same_v<T, std::nullopt_t>) {
        made.only_list = is_value_list<T> && !is_storable<T>;
        if constexpr (!is_storable<T> && !is_value_list<T>) made.unknown_type = phantomdb::detail::name_of_type<T>();
        if constexpr (is_storable<T>) made.type = argument_type<T>;
        if constexpr (is_storable<T>) made.modifier = sql_type_of<T>.modifier;
        if constexpr (is_value_list<T>) made.element = argument_type<typename T::value_type>;
    }
    return made;
}

/// What is wrong with these arguments for a query, which may be a part of `whole`.
constexpr wording problem_of_arguments(query_view const& q, query_view const& whole, array_view<given_argument> given) {
    for (auto const& parameter : q.parameters) {
        type_id const wanted = parameter.cursor_part == none ? parameter.type.id : type_id::text;
        std::string_view name = q.name(parameter.name), type = facts(wanted).name;
        given_argument const* found = nullptr;
        for (auto const& one : given) {
            if (one.name != name) continue;
            if (found != nullptr) return wording("phantomdb: argument `", name, "` is given twice");
            found = &one;
        }
        if (found == nullptr) return wording("phantomdb: the query needs an argument `", name, "` (", type, ")");
        if (!found->unknown_type.empty())
            return wording("phantomdb: argument `", name, "` has a type that no SQL type stands for, `",
                           found->unknown_type, "`");
        if (found->only_list && !parameter.list) {
            return wording("phantomdb: argument `", name, "` is one ", type,
                           ", not a list; lists are for in and not_in");
        }
        if (found->type == type_id::vector && wanted == type_id::vector && parameter.type.modifier > 0 &&
            found->modifier != parameter.type.modifier)
            return wording("phantomdb: argument `", name, "` has another number of dimensions than the query needs");
        type_id const is = parameter.list && found->element != type_id::unknown ? found->element : found->type;
        if (is != type_id::unknown && !fits_parameter(is, wanted)) {
            return wording("phantomdb: argument `", name, "` is to be ", type, " and cannot be ", facts(is).name);
        }
    }
    for (auto const& one : given) {
        bool known = one.name == objects_name.view();
        for (auto const& parameter : whole.parameters) known = known || whole.name(parameter.name) == one.name;
        if (!known) return wording("phantomdb: the query has no parameter called `", one.name, "`");
    }
    return {};
}

/// `record` names the struct of the objects that the query inserts, and is empty if it takes none.
constexpr wording problem_of_objects(std::string_view record, array_view<given_argument> given) {
    std::size_t count = 0;
    for (given_argument const& one : given) {
        if (one.name != objects_name.view()) continue;
        if (record.empty()) return wording("phantomdb: only a query that begins with insert_into takes objects");
        if (one.unknown_type != record)
            return wording("phantomdb: the query inserts objects of `", record, "`, not of `", one.unknown_type, "`");
        ++count;
    }
    if (record.empty() || count == 1) return {};
    return wording("phantomdb: the query needs one argument objects(...) with objects of `", record, "`");
}

template <class T>
nullable_datum argument_datum(T const& value, type_id wanted, std::string* memory) {
    if constexpr (std::is_same_v<T, std::nullopt_t> || !is_storable<T>) {  // what is not storable is a list
        return {};
    } else if constexpr (is_optional<T>) {
        return value ? argument_datum(*value, wanted, memory) : nullable_datum{};
    } else if constexpr (phantomdb::detail::wide_unsigned<T>) {
        if (value >> 63 == 0) return argument_datum(static_cast<std::int64_t>(value), wanted, memory);
        if (is_integer(wanted))
            throw error(errc::numeric_value_out_of_range, std::string(facts(wanted).name) + " out of range");
        if (wanted == type_id::numeric) return column_type<T>::to_datum(value, memory);
        return argument_datum(static_cast<double>(value), wanted, memory);
    } else {
        datum raw = column_type<T>::to_datum(value, memory);
        constexpr type_id given = sql_type_of<T>.id;
        if constexpr (is_integer(given)) {
            std::int64_t limit = wanted == type_id::int2   ? std::numeric_limits<std::int16_t>::max()
                                 : wanted == type_id::int4 ? std::numeric_limits<std::int32_t>::max()
                                                           : std::numeric_limits<std::int64_t>::max();
            if (raw.i > limit || raw.i < -limit - 1) {
                throw error(errc::numeric_value_out_of_range, std::string(facts(wanted).name) + " out of range");
            }
            if (wanted == type_id::numeric) return datum{to_numeric(raw.i)};
            if (wanted == type_id::float4) return datum{double{static_cast<float>(raw.i)}};
            if (wanted == type_id::float8) return datum{static_cast<double>(raw.i)};
        } else if constexpr (given == type_id::float8) {
            if (wanted != type_id::float4) return raw;
            require_valid(wanted, raw);
            return datum{double{static_cast<float>(raw.d)}};
        } else if constexpr (given == type_id::text) {
            require_valid_text(raw.t);
        } else if constexpr (can_be_invalid(given) && given != type_id::jsonb) {  // `document` checks its own text
            require_valid(given, raw);
        }
        return raw;
    }
}

/// The values of a list, or one value as a list. Text is borrowed.
template <class T>
value_list list_of(T const& given, type_id wanted, std::string* memory) {
    std::vector<nullable_datum> values;
    if constexpr (is_value_list<T>) {
        using value = typename T::value_type;
        static_assert(sql_type_of<value>.id != type_id::jsonb && !is_array(sql_type_of<value>.id),
                      "phantomdb: lists of documents or arrays are no arguments");
        values.reserve(given.size());
        for (auto const& one : given) values.push_back(argument_datum<value>(one, wanted, memory));
    } else {
        values.push_back(argument_datum(given, wanted, memory));
    }
    return value_list(wanted, std::move(values));
}

}  // namespace detail

/// The arguments of one run, in the order of the query's parameters. Borrows text from the bound arguments.
template <std::size_t Count, std::size_t Lists = 0, bool HasCursor = false>
struct argument_values {
    std::array<arena, HasCursor ? 1 : 0> cursor_memory{};
    std::array<nullable_datum, Count> values{};
    std::array<std::string, Count> memory{};  // of encoded documents
    std::array<value_list, Lists> lists{};    // of the parameters that are lists, by ordinal; none where there are none
};

/// The sentence about arguments for a query; empty where they are right.
template <auto const& Query, class... Arguments>
inline constexpr auto problem_of_arguments = make_sentence([] {
    std::array<detail::given_argument, sizeof...(Arguments)> given{
        detail::describe_argument(static_cast<Arguments const*>(nullptr))...};
    term const& first = Query.terms[0];
    if (wording problem =
            detail::problem_of_objects(first.kind == term_kind::insert_into ? first.table->record->name : "", given);
        !problem.empty())
        return problem;
    if constexpr (requires { std::remove_cvref_t<decltype(Query)>::whole; }) {
        return detail::problem_of_arguments(lowered<Query>.view(),
                                            lowered<std::remove_cvref_t<decltype(Query)>::whole>.view(), given);
    } else {
        return detail::problem_of_arguments(lowered<Query>.view(), lowered<Query>.view(), given);
    }
});

/// Puts arguments into the order of `q.parameters`. Throws 22003 where a number is out of a parameter's range, and
/// what `require_valid` throws.
template <std::size_t Count, std::size_t Lists = 0, bool HasCursor = false, class... Arguments>
argument_values<Count, Lists, HasCursor> order_arguments(query_view const& q, Arguments const&... arguments) {
    argument_values<Count, Lists, HasCursor> made;
    [[maybe_unused]] auto place = [&](auto const& argument) {
        for (std::size_t i = 0; i < q.parameters.size(); ++i) {
            if (q.name(q.parameters[i].name) != argument.name) continue;
            if constexpr (HasCursor && std::is_convertible_v<decltype(argument.value), std::string_view>) {
                if (q.parameters[i].cursor_part != none) {
                    made.values[i] = cursor_value(argument.value, q.parameters, i, made.cursor_memory[0]);
                    continue;
                }
            }
            if constexpr (Lists > 0) {
                if (q.parameters[i].list) {
                    made.lists[i] = detail::list_of(argument.value, q.parameters[i].type.id, &made.memory[i]);
                    continue;
                }
            }
            made.values[i] = detail::argument_datum(argument.value, q.parameters[i].type.id, &made.memory[i]);
        }
    };
    (place(arguments), ...);
    return made;
}

}  // namespace phantomdb::query
