/// @file Defines how queries that are put together at run time are run.
///
///     auto list = pdb::from<tasks> | pdb::where_if(urgent, pdb::col<&task::priority> > 8) | pdb::order_by(pdb::col<&task::id>);
///     for (task const& one : db.run(list)) …
///
/// They use the same words as constant queries, except `many`, `one`, `after` and `objects`.
/// Such a query becomes SQL, and what is wrong with it is an error of that. The query owns copies
/// of its text constants.
#pragma once

#include <phantomdb/query/to_sql.hpp>
#include <phantomdb/query/verbs.hpp>
#include <phantomdb/query/views.hpp>
#include <phantomdb/query/windows.hpp>
#include <phantomdb/sql/connection.hpp>

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <tuple>
#include <type_traits>
#include <utility>
#include <vector>

namespace phantomdb {

namespace detail {

/// The type of a selected value, or void if only the query's value tells it.
template <class Said>
struct composed_cell {
    using type = Said;
};
template <class Said>
struct composed_cell<query::if_strict<Said>> : composed_cell<void> {};
template <class Slots, class Selected>
struct composed_cell<query::nested_of<Slots, Selected>> : composed_cell<void> {};
template <class Table>
struct composed_cell<query::whole_of<Table>> : composed_cell<typename Table::record> {};
template <class Said>
struct composed_cell<std::optional<query::if_strict<Said>>> : composed_cell<void> {};
template <class Table>
struct composed_cell<std::optional<query::whole_of<Table>>> : composed_cell<std::optional<typename Table::record>> {};

/// What a row of a query is, as far as the compiler knows it without the query's value.
template <class Slots, class Selected>
struct composed_row;
template <class Slot>
struct composed_row<type_list<Slot>, void> {
    using type = typename Slot::record;
};
template <class... Slots>
struct composed_row<type_list<Slots...>, void> {
    using type = std::tuple<typename query::detail::whole_row<typename Slots::record, Slots::optional>::type...>;
};
template <class... Slots, class... Said>
struct composed_row<type_list<Slots...>, type_list<Said...>> {
    static constexpr bool known = (... && !std::is_void_v<typename composed_cell<Said>::type>);
    static constexpr bool may_miss = (... || Slots::optional);
    template <class T>
    using cell = std::conditional_t<may_miss && !is_optional<T>, std::optional<T>, T>;
    static auto choose() {
        if constexpr (known) return std::type_identity<std::tuple<cell<typename composed_cell<Said>::type>...>>{};
        else return std::type_identity<std::tuple<>>{};
    }
    static_assert(
        known,
        "phantomdb: what type this query selects is known only when it runs; name a struct for its rows, as in "
        "run(query, pdb::into<total>)");
    using type = typename decltype(choose())::type;
};

/// Reads a stored column. Unlike `sql_cell::as`, it does not round to the scale of a `decimal`.
template <class T>
T read_exactly(sql_cell const& cell) {
    if constexpr (is_decimal<plain_type<T>>) {
        if (!cell.is_null()) return from_datum_exactly<plain_type<T>>(cell.as<numeric>());
    }
    return cell.as<T>();
}

template <class Target>
Target read_columns(sql_row const& row, std::size_t& at) {
    if constexpr (is_tuple<Target>) {  // the row of a view
        return [&]<class... Parts>(std::type_identity<std::tuple<Parts...>>) {
            return Target{read_columns<Parts>(row, at)...};
        }(std::type_identity<Target>{});
    } else if constexpr (is_record<Target>) {
        Target made{};
        each_member(made, [&](auto, auto& member) {
            member = read_exactly<std::remove_reference_t<decltype(member)>>(row[at++]);
        });
        return made;
    } else if constexpr (is_optional<Target> && (is_record<plain_type<Target>> || is_tuple<plain_type<Target>>)) {
        std::size_t const width = flat_width<plain_type<Target>>;
        bool there = false;
        for (std::size_t i = at; i < at + width; ++i) there = there || !row[i].is_null();
        if (there) return read_columns<plain_type<Target>>(row, at);
        at += width;
        return std::nullopt;
    } else {
        return read_exactly<Target>(row[at++]);
    }
}
template <class... Parts>
std::tuple<Parts...> read_tuple(sql_row const& row, std::type_identity<std::tuple<Parts...>>) {
    std::size_t at = 0;
    return std::tuple<Parts...>{read_columns<Parts>(row, at)...};  // braces: from left to right
}

template <class T>
bool is_absent(T const& value) {
    if constexpr (std::is_same_v<T, std::nullopt_t>) return true;
    else if constexpr (is_optional<T>) return !value.has_value();
    else return false;
}
/// An argument as SQL takes it: any container as an array.
template <class T>
sql_argument to_sql_argument(T const& value) {
    if constexpr (is_optional<T>) {
        return value ? to_sql_argument(*value) : sql_argument(std::nullopt);
    } else if constexpr (query::detail::is_value_list<T>) {
        return std::vector<typename T::value_type>(value.begin(), value.end());
    } else {
        return value;
    }
}
template <class Argument>
query::composed_argument describe_composed(Argument const& argument) {
    using plain = plain_type<typename Argument::type>;
    query::composed_argument made{.name = Argument::name, .is_null = is_absent(argument.value)};
    if constexpr (query::detail::is_value_list<plain>) {
        made.is_list = true;
        made.type = array_of(sql_type_of<typename plain::value_type>.id);
    } else if constexpr (std::is_floating_point_v<plain> || std::is_same_v<plain, numeric>) {
        made.type = sql_type_of<plain>.id;
    }
    return made;
}

template <class... Arguments>
sql_rows ask_composed(untyped_work& work, array_view<query::term> terms, Arguments const&... arguments) {
    require_arguments<Arguments...>();
    std::array<query::composed_argument, sizeof...(Arguments)> const given{describe_composed(arguments)...};
    query::composed_sql const sql = query::sql_of(terms, given);
    std::vector<sql_argument> ordered;
    for ([[maybe_unused]] std::string_view const name : sql.parameters) {
        static_cast<void>(
            ((Arguments::name == name && (ordered.push_back(to_sql_argument(arguments.value)), true)) || ...));
    }
    return connection(work).query(sql.text, std::span<sql_argument const>(ordered));
}

}  // namespace detail

/// What `run(query, arguments…)` does: rows as of `run<query>(arguments…)`. A query that changes rows gives the changed ones.
template <query::dsl_query Query, class... Arguments>
auto run_composed(untyped_work& work, Query const& query, Arguments const&... arguments) {
    using row = typename detail::composed_row<typename Query::slot_types, typename Query::selected>::type;
    std::vector<row> made;
    for (sql_row const one : detail::ask_composed(work, query.terms, arguments...)) {
        if constexpr (is_record<row>) {
            std::size_t at = 0;
            made.push_back(detail::read_columns<row>(one, at));
        } else {
            made.push_back(detail::read_tuple(one, std::type_identity<row>{}));
        }
    }
    return result<row>(std::move(made));
}
template <query::dsl_query Query, class View, class... Arguments>
result<View> run_composed(untyped_work& work, Query const& query, into_view<View>, Arguments const&... arguments) {
    std::vector<View> made;
    for (sql_row const one : detail::ask_composed(work, query.terms, arguments...)) {
        each_member(made.emplace_back(), [&](auto ordinal, auto& member) {
            member =
                one[record_of<View>.members[ordinal].name].template as<std::remove_reference_t<decltype(member)>>();
        });
    }
    return result<View>(std::move(made));
}

}  // namespace phantomdb
