/// @file Defines `row_type`, the C++ type of the rows of a lowered query.
#pragma once

#include <phantomdb/query/verbs.hpp>

#include <array>
#include <cstddef>
#include <optional>
#include <tuple>
#include <type_traits>
#include <utility>
#include <vector>

namespace phantomdb::query {

/// Returns the expression of a column of a result, if that is a nested result; else none.
constexpr node nested_result_at(query_view const& q, node source, std::size_t column) {
    relation const& r = q.relations[q.sources[source].relation];
    if (r.kind != relation_kind::project) return none;
    node const e = q.list(r.expressions)[column];
    return is_nested_result(q.expressions[e]) ? e : none;
}

namespace detail {

template <class Record, bool Optional>
struct whole_row {
    using type = std::conditional_t<Optional, std::optional<Record>, Record>;
};

/// The rows of `Source` in the frozen query `Ir`. `Slots` and `Selected` are those of its `query_of`.
template <auto const& Ir, node Source, class Slots, class Selected, bool IsStrict>
struct row_type;

/// How many columns a selected value has.
template <class Said>
inline constexpr std::size_t width_of_value = 1;
template <class Table>
inline constexpr std::size_t width_of_value<whole_of<Table>> = unaliased<Table>::type::shape.record->members.size();

template <class Said>
inline constexpr bool is_whole = false;
template <class Table>
inline constexpr bool is_whole<whole_of<Table>> = true;
template <class Said>
inline constexpr std::string_view name_of_whole{};
template <class Table>
inline constexpr std::string_view name_of_whole<whole_of<Table>> = [] {
    if constexpr (alias_of_table<Table>) return Table::name;
    else return Table::shape.name;
}();

/// A selected value that begins at `Column`. It has the type that the query says, or else what its SQL type suggests, and
/// is optional if it can be null.
template <auto const& Ir, node Source, std::size_t Column, class Said, bool IsStrict>
struct value_type {
    static constexpr column described = Ir.columns[Ir.sources[Source].columns.first + Column];
    // The type of `lag` is that of its value, unless its default has widened it.
    static auto choose() {
        if constexpr (std::is_void_v<Said>)
            return phantomdb::detail::modified_cpp_type<described.type.id, described.type.modifier>{};
        else if constexpr (sql_type_of<Said>.id != described.type.id)
            return phantomdb::detail::modified_cpp_type<described.type.id, described.type.modifier>{};
        else return std::type_identity<Said>{};
    }
    using type = typename whole_row<typename decltype(choose())::type, described.nullable>::type;
};
template <auto const& Ir, node Source, std::size_t Column, class Said, bool IsStrict>
struct value_type<Ir, Source, Column, if_strict<Said>, IsStrict>
    : value_type<Ir, Source, Column, std::conditional_t<IsStrict, Said, void>, IsStrict> {};
template <auto const& Ir, node Source, std::size_t Column, class Table, bool IsStrict>
struct value_type<Ir, Source, Column, whole_of<Table>, IsStrict> {
    static constexpr bool is_optional = [] {
        std::size_t column = Column;
        return holds_for_any(unaliased<Table>::type::shape.record->members, [&](member_shape const& member) {
            return Ir.view().columns_of(Source)[column++].nullable && member.not_null;
        });
    }();
    using type = typename whole_row<typename Table::record, is_optional>::type;
};
template <auto const& Ir, node Source, std::size_t Column, class Slots, class Selected, bool IsStrict>
struct value_type<Ir, Source, Column, nested_of<Slots, Selected>, IsStrict> {
    static constexpr expression nested = Ir.expressions[nested_result_at(Ir.view(), Source, Column)];
    using row = typename row_type<Ir, result_source(Ir.view(), nested.relation), Slots, Selected, IsStrict>::type;
    using type = std::conditional_t<nested.column == nested_rows, std::vector<row>,
                                    typename whole_row<row, nested.nullable>::type>;
};

/// Returns the column at which each of several values begins, given their widths.
template <std::size_t... Widths>
constexpr auto first_columns() {
    std::array<std::size_t, sizeof...(Widths)> first{};
    [[maybe_unused]] std::size_t column = 0, i = 0;
    ((first[i++] = column, column += Widths), ...);
    return first;
}
template <class Selected>
inline constexpr std::array<std::size_t, 0> first_columns_of{};
template <class... Said>
inline constexpr auto first_columns_of<type_list<Said...>> = first_columns<width_of_value<plain_type<Said>>...>();

template <auto const& Ir, node Source, class Slots, class Selected, bool IsStrict>
struct row_type {
    template <class... Tables>
    static auto of_tables(type_list<Tables...>)
        -> std::tuple<typename whole_row<typename Tables::record, Tables::optional>::type...>;
    template <class Table>
    static auto of_tables(type_list<Table>) -> typename Table::record;
    template <class... Said, std::size_t... I>
    static auto of_values(type_list<Said...>, std::index_sequence<I...>) -> std::tuple<
        typename value_type<Ir, Source, first_columns_of<Selected>[I], plain_type<Said>, IsStrict>::type...>;

    static auto choose() {
        if constexpr (Source == none) return std::type_identity<std::tuple<>>{};
        else if constexpr (std::is_void_v<Selected>) return std::type_identity<decltype(of_tables(Slots{}))>{};
        else return std::type_identity<decltype(of_values(Selected{}, std::make_index_sequence<Selected::size>{}))>{};
    }
    using type = typename decltype(choose())::type;
};

}  // namespace detail

}  // namespace phantomdb::query
