/// @file Defines `collection`, a table of documents that are objects of a struct, with `path` and `path_index`. Not part of phantomdb.hpp.
///
///     using people = pdb::collection<"people", person, pdb::path_index<&person::age>>;
///     constexpr auto adults = pdb::from<people> | pdb::where(pdb::path<&person::age> >= "age"_arg);
///
/// Rows and indexes are those that `phantom.find` and the SDKs use. For filters in JSON: sql/json_collection.hpp.
#pragma once

#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wsign-conversion"  // as in phantomdb.hpp

#include <phantomdb/functions/documents/id.hpp>
#include <phantomdb/query/dsl_functions.hpp>
#include <phantomdb/schema/document.hpp>
#include <phantomdb/schema/table.hpp>

#include <array>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

namespace phantomdb {

/// A row of a collection.
template <class Content>
struct stored {
    std::string _id;
    document<Content> doc;
};

/// A row to insert, with an `_id` like those of `uuidv7()`.
template <class Content>
stored<Content> with_new_id(Content content) {
    return {documents::new_id(), std::move(content)};
}

/// A `table` of `stored<Content>`; takes the options of tables, and path indexes.
template <fixed_string Name, class Content, class... Options>
using collection = table<Name, stored<Content>, primary_key<&stored<Content>::_id>,
                         default_value<&stored<Content>::_id, "uuidv7()::text">, Options...>;

namespace detail {

template <class T>
struct element_or_itself : std::type_identity<T> {};
template <class T>
struct element_or_itself<std::vector<T>> : std::type_identity<plain_type<T>> {};

/// What a path finds in a member.
template <auto Member>
using reached_by = typename element_or_itself<plain_type<type_of<Member>>>::type;

template <auto First, auto... Rest>
struct path_steps {
    using end = reached_by<First>;
    static constexpr bool crosses_vector = false;
};
template <auto First, auto Second, auto... Rest>
struct path_steps<First, Second, Rest...> : path_steps<Second, Rest...> {
    static_assert(std::is_same_v<reached_by<First>, owner_of<Second>>,
                  "phantomdb: this path goes through a member of another struct than the step before it holds");
    static constexpr bool crosses_vector =
        is_list_member<plain_type<type_of<First>>> || path_steps<Second, Rest...>::crosses_vector;
};

template <auto Member>
inline constexpr std::string_view step_name = record_of<owner_of<Member>>.members[ordinal_of<Member>].name;

template <auto First, auto... Rest>
struct member_path : path_steps<First, Rest...> {
    static constexpr auto column = &stored<owner_of<First>>::doc;
    static constexpr auto letters = [] {
        std::array<char, ((step_name<First>.size() + 1) + ... + (step_name<Rest>.size() + 1))> joined{};
        std::size_t at = 0;
        for (std::string_view name : {step_name<First>, step_name<Rest>...}) {
            for (char letter : name) joined[at++] = letter;
            joined[at++] = '.';
        }
        return joined;
    }();
    static constexpr std::string_view text{letters.data(), letters.size() - 1};

    struct many_values {};
    static constexpr auto value() {
        if constexpr (path_steps<First, Rest...>::crosses_vector) return many_values{};
        else return ((col<column> / First) / ... / Rest);
    }

    template <class Value>
    static constexpr auto holds(std::string_view word, Value const& operand) {
        using member = typename path_steps<First, Rest...>::end;
        static_assert(is_document_leaf<member>, "phantomdb: a path is compared where it ends in numbers, text or bool");
        // Gives an argument the member's type and refuses values of another kind, without rounding as a cast would.
        auto const typed = phantomdb::coalesce(operand, phantomdb::cast<member>(std::nullopt));
        return phantomdb::call<"phantom.holds">(col<column>, text, word, phantomdb::call<"to_jsonb">(typed));
    }
};

template <class Path, bool Unique>
struct path_key {
    using owners = detail::owners<Path::column>;
    static constexpr key_shape shape{{}, ordinals<Path::column>, Unique, false, {}, Path::text};
};

}  // namespace detail

/// Options of a collection: an index on one path, as `create [unique] index on … (phantom.path(doc, 'home.city'))`.
template <auto... Members>
using path_index = detail::path_key<detail::member_path<Members...>, false>;
template <auto... Members>
using unique_path_index = detail::path_key<detail::member_path<Members...>, true>;

namespace query {

template <class Path>
struct path_expression : decltype(Path::value()) {
    using steps = Path;
};

/// Two paths are compared by their values.
template <class T>
concept path_operand = dsl_value<T> && !requires { typename T::steps; } && !std::is_same_v<T, std::nullopt_t>;

#define PHANTOMDB_PATH_COMPARISON(symbol, negation, word, mirrored_word) \
    template <class Path, path_operand Value> \
    constexpr auto operator symbol(path_expression<Path> const&, Value const& operand) { \
        return negation Path::holds(word, operand); \
    } \
    template <path_operand Value, class Path> \
    constexpr auto operator symbol(Value const& operand, path_expression<Path> const&) { \
        return negation Path::holds(mirrored_word, operand); \
    }
PHANTOMDB_PATH_COMPARISON(==, , "$eq", "$eq")
PHANTOMDB_PATH_COMPARISON(!=, !, "$eq", "$eq")
PHANTOMDB_PATH_COMPARISON(<, , "$lt", "$gt")
PHANTOMDB_PATH_COMPARISON(<=, , "$lte", "$gte")
PHANTOMDB_PATH_COMPARISON(>, , "$gt", "$lt")
PHANTOMDB_PATH_COMPARISON(>=, , "$gte", "$lte")
#undef PHANTOMDB_PATH_COMPARISON

}  // namespace query

/// A path into the documents of a collection: `path<&person::home, &address::city>`. Comparisons mean what they do in a filter, and
/// hold if they do for one element of a vector. Elsewhere it is the member's value, unless it leads through a vector.
template <auto... Members>
inline constexpr query::path_expression<detail::member_path<Members...>> path{detail::member_path<Members...>::value()};

}  // namespace phantomdb

#pragma GCC diagnostic pop
