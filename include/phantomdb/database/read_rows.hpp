/// @file Defines how the rows of a typed plan become the program's: tuples, structs of tables, and structs filled by name.
#pragma once

#include <phantomdb/exec/typed/subquery.hpp>
#include <phantomdb/query/typed_query.hpp>
#include <phantomdb/schema/document.hpp>

#include <array>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>
#include <vector>

namespace phantomdb::detail {

/// A plan value as a C++ result. Text that `To` borrows lives until the next row. `Rounds`: the caller has chosen the type, so a
/// `decimal` is rounded as by a cast.
template <class To, bool Rounds = false, class Value>
To to_result(Value const& value) {
    using plain_to = plain_type<To>;
    if constexpr (is_optional<To>) {
        if (exec::missing(value)) return std::nullopt;
    } else {
        if (exec::missing(value)) return To{};
    }
    auto const& there = exec::plain(value);
    using from = std::remove_cvref_t<decltype(there)>;
    if constexpr (std::is_arithmetic_v<from> && std::is_arithmetic_v<plain_to> && !unsigned_number<plain_to>) {
        return static_cast<plain_to>(there);
    } else if constexpr (std::is_constructible_v<plain_to, std::string_view> &&
                         std::is_same_v<from, std::string_view>) {
        return To(plain_to(there));
    } else if constexpr (Rounds && is_decimal<plain_to>) {
        return To(column_type<plain_to>::from_datum(exec::to_datum(there)));
    } else {
        return To(from_datum_exactly<plain_to>(exec::to_datum(there)));
    }
}

/// A result type whose text is borrowed.
template <class T>
struct borrowed {
    using type = T;
};
template <>
struct borrowed<std::string> {
    using type = std::string_view;
};
template <>
struct borrowed<std::optional<std::string>> {
    using type = std::optional<std::string_view>;
};
template <class... Ts>
struct borrowed<std::tuple<Ts...>> {
    using type = std::tuple<typename borrowed<Ts>::type...>;
};

template <class T>
inline constexpr bool is_tuple = false;
template <class... Parts>
inline constexpr bool is_tuple<std::tuple<Parts...>> = true;

/// How many columns a part of a row has. A struct that can be stored is one value, unless it `IsObject`.
template <class T, bool IsObject = false>
inline constexpr std::size_t flat_width = [] {
    if constexpr (is_optional<T>) return flat_width<plain_type<T>, IsObject>;
    else if constexpr (is_record<T> && (IsObject || !is_storable<T>)) return record_of<T>.members.size();
    else return std::size_t{1};
}();
template <class... Parts, bool IsObject>
inline constexpr std::size_t flat_width<std::tuple<Parts...>, IsObject> = (flat_width<Parts> + ... + 0);

template <class Row, query::node Source, std::size_t Column>
using cell_of = decltype(std::declval<Row const&>().template get<Source, static_cast<query::node>(Column)>());

template <query::node Source, std::size_t First, class Target, class Row>
Target read_object(Row const& row);
template <auto const& Ir, query::node Source, class View, class Row>
View read_by_name(Row const& row);

/// Fills a vector, an optional or a single row from a nested result. `read(inner)` returns one element.
template <class Target, class Cell, class Read>
Target read_nested(Cell const& cell, Read const& read) {
    Target result{};
    bool has_row = false;
    cell.each([&](auto& inner) {
        if constexpr (is_list_member<Target> && Cell::is_many) {
            result.push_back(read(inner, std::type_identity<typename Target::value_type>{}));
        } else {
            if (std::exchange(has_row, true)) exec::refuse_second_row();
            using element =
                std::conditional_t<is_storable<Target>, Target, plain_type<Target>>;  // A value can be null itself.
            result = read(inner, std::type_identity<element>{});
        }
        return exec::flow_signal::more;
    });
    return result;
}

/// Reads one selected value, which begins at `Column`.
template <query::node Source, std::size_t Column, class Target, bool IsObject, class Row>
Target read_part(Row const& row) {
    using cell = cell_of<Row, Source, Column>;
    if constexpr (exec::is_nested_cell<cell>) {
        return read_nested<Target>(row.template get<Source, static_cast<query::node>(Column)>(),
                                   []<class Element>(auto const& inner, std::type_identity<Element>) {
                                       return read_object<cell::source, 0, plain_type<Element>>(inner);
                                   });
    } else if constexpr (is_storable<Target> && !IsObject) {
        return to_result<Target>(row.template get<Source, static_cast<query::node>(Column)>());
    } else {
        return read_object<Source, Column, Target>(row);
    }
}

/// Reads the parts of a tuple from `Column` on. `earlier` are those before them.
template <query::node Source, std::size_t Column, class Target, bool AreObjects, class Row, class... Earlier>
Target read_parts(Row const& row, Earlier&&... earlier) {
    if constexpr (sizeof...(Earlier) == std::tuple_size_v<Target>) {
        return Target(std::move(earlier)...);
    } else {
        using part = std::tuple_element_t<sizeof...(Earlier), Target>;
        constexpr std::size_t width =
            exec::is_nested_cell<cell_of<Row, Source, Column>> ? 1 : flat_width<part, AreObjects>;
        return read_parts<Source, Column + width, Target, AreObjects>(row, std::move(earlier)...,
                                                                      read_part<Source, Column, part, AreObjects>(row));
    }
}

/// Reads a struct or a tuple whose first column is `First`. An optional is empty if all its columns are null.
template <query::node Source, std::size_t First, class Target, class Row>
Target read_object(Row const& row) {
    if constexpr (is_tuple<Target>) {
        return read_parts<Source, First, Target, false>(row);
    } else if constexpr (is_optional<Target>) {
        bool const is_there = [&]<std::size_t... I>(std::index_sequence<I...>) {
            return (... || !exec::missing(row.template get<Source, static_cast<query::node>(First + I)>()));
        }(std::make_index_sequence<flat_width<Target, true>>{});
        if (!is_there) return std::nullopt;
        return read_object<Source, First, plain_type<Target>>(row);
    } else {
        Target object{};
        each_member(object, [&](auto ordinal, auto& member) {
            member = to_result<std::remove_reference_t<decltype(member)>>(
                row.template get<Source, static_cast<query::node>(First + ordinal)>());
        });
        return object;
    }
}

/// A row of the result as `Target`: the query's own row type, or one that borrows.
template <auto const& Query, class Target, class Row>
Target read_row(Row const& row) {
    using compiled = query::compiled<Query>;
    constexpr query::node source = compiled::value.result;
    if constexpr (compiled::whole_rows && compiled::slot_types::size > 1) {
        return read_parts<source, 0, Target, true>(row);
    } else if constexpr (!compiled::whole_rows && compiled::value.is_basic &&
                         compiled::selects_values) {  // It compiles sooner.
        return [&]<std::size_t... I>(std::index_sequence<I...>) {
            return Target(
                to_result<std::tuple_element_t<I, Target>>(row.template get<source, static_cast<query::node>(I)>())...);
        }(std::make_index_sequence<std::tuple_size_v<Target>>{});
    } else {
        return read_object<source, 0, Target>(row);
    }
}

constexpr query::node column_named(query::query_view const& q, query::node source, std::string_view name) {
    array_view<query::column> const columns = q.columns_of(source);
    for (std::size_t i = 0; i < columns.size(); ++i) {
        if (q.name(columns[i].name) == name) return static_cast<query::node>(i);
    }
    return query::none;
}

/// Fills the members of a struct from the columns of the same names, also those of its nested results.
template <auto const& Ir, query::node Source, class View, class Row>
View read_by_name(Row const& row) {
    View object{};
    each_member(object, [&]<class Member>(auto ordinal, Member& member) {
        constexpr query::node column =
            column_named(Ir.view(), Source, record_of<View>.members[decltype(ordinal)::value].name);
        using cell = decltype(row.template get<Source, column>());
        if constexpr (exec::is_nested_cell<cell>) {
            member = read_nested<Member>(row.template get<Source, column>(),
                                         []<class Element>(auto const& inner, std::type_identity<Element>) {
                                             if constexpr (is_storable<Element>)
                                                 return to_result<Element, true>(inner.template get<cell::source, 0>());
                                             else return read_by_name<Ir, cell::source, Element>(inner);
                                         });
        } else {
            member = to_result<Member, true>(row.template get<Source, column>());
        }
    });
    return object;
}

constexpr wording problem_of_member(member_shape const& member, query::column const& column) {
    if (!member.storable)
        return wording("phantomdb: member `", member.name, "` has a type that no SQL type stands for");
    if (column.type.id != member.type.id) {
        return wording("phantomdb: member `", member.name, "` is ", facts(member.type.id).name, ", the query selects ",
                       facts(column.type.id).name, " under that name");
    }
    if (!member.not_null || !column.nullable) return {};
    return wording("phantomdb: member `", member.name,
                   "` must be std::optional, what the query selects under that name can be null");
}

template <class View>
constexpr wording problem_of_names(query::query_view const& q, query::node source);

/// `Element` is the type that takes one row of a nested result.
template <class Element>
constexpr wording problem_of_element(query::query_view const& q, query::expression const& nested,
                                     std::string_view name) {
    query::node const source = query::result_source(q, nested.relation);
    if constexpr (is_storable<Element>) {
        if (q.columns_of(source).size() != 1)
            return wording("phantomdb: member `", name, "` takes one value for a row, but its query selects several");
        return problem_of_member(shape_of_member<Element>(name), q.columns_of(source)[0]);
    } else if constexpr (is_record<Element>) {
        return problem_of_names<Element>(q, source);
    } else {
        return wording("phantomdb: member `", name, "` must hold structs or single values");
    }
}

template <class Member>
constexpr wording problem_of_named_member(query::query_view const& q, query::node source, member_shape const& member) {
    query::node const column = source == query::none ? query::none : column_named(q, source, member.name);
    if (column == query::none) return wording("phantomdb: the query selects nothing called `", member.name, "`");
    query::node const nested = query::nested_result_at(q, source, static_cast<std::size_t>(column));
    if (nested == query::none) return problem_of_member(member, q.columns_of(source)[column]);
    query::expression const& e = q.expressions[nested];
    if (e.column == query::nested_rows) {
        if constexpr (is_list_member<Member>) return problem_of_element<typename Member::value_type>(q, e, member.name);
        else
            return wording("phantomdb: member `", member.name,
                           "` must be a std::vector, as the query selects many under that name");
    }
    if (e.nullable && member.not_null)
        return wording("phantomdb: member `", member.name, "` must be std::optional, as its query may find no row");
    return problem_of_element<std::conditional_t<is_storable<Member>, Member, plain_type<Member>>>(q, e, member.name);
}

template <class View>
constexpr wording problem_of_names(query::query_view const& q, query::node source) {
    wording problem;
    [&]<class... Members>(type_list<Members...>) {
        [[maybe_unused]] std::size_t ordinal = 0;
        static_cast<void>(((problem = problem_of_named_member<Members>(q, source, record_of<View>.members[ordinal++]),
                            problem.empty()) &&
                           ...));
    }(typename members<View>::types{});
    return problem;
}

/// The sentence for a struct that a query's rows are to be put into.
template <auto const& Query, class View>
inline constexpr auto problem_of_view =
    make_sentence([] { return problem_of_names<View>(query::lowered<Query>.view(), query::lowered<Query>.result); });

template <class Call, class Row>
inline constexpr bool takes_columns = false;
template <class Call, class... Columns>
inline constexpr bool takes_columns<Call, std::tuple<Columns...>> = std::is_invocable_v<Call&, Columns&...>;

/// Hands a row to a function of the caller: as a row, or column by column. False where the function wants no more.
/// Text is borrowed, unless the function asks for a `std::string`.
template <auto const& Query, class Owning = row_of<Query>, class Row, class Call>
bool pass_on(Row const& row, Call& call) {
    auto answer = [](auto&& invoke) {
        if constexpr (std::is_same_v<decltype(invoke()), bool>) {
            return invoke();
        } else {
            invoke();
            return true;
        }
    };
    using borrowing =
        std::conditional_t<query::compiled<Query>::has_nested_results, Owning, typename borrowed<Owning>::type>;
    if constexpr (std::is_invocable_v<Call&, borrowing&>) {
        auto result = read_row<Query, borrowing>(row);
        return answer([&] { return call(result); });
    } else if constexpr (takes_columns<Call, borrowing>) {
        auto result = read_row<Query, borrowing>(row);
        return answer([&] { return std::apply(call, result); });
    } else if constexpr (std::is_invocable_v<Call&, Owning&>) {
        auto result = read_row<Query, Owning>(row);
        return answer([&] { return call(result); });
    } else if constexpr (takes_columns<Call, Owning>) {
        auto result = read_row<Query, Owning>(row);
        return answer([&] { return std::apply(call, result); });
    } else {
        static_assert(
            std::is_void_v<Call>,
            "phantomdb: the function of for_each takes a row of the query, or one parameter for each of its columns");
        return false;
    }
}

}  // namespace phantomdb::detail
