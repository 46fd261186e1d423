/// @file Defines `constant_query`, which keeps the result of a `reader` as constants, and gives it the type of a query.
///
/// A constant cannot point at the reader's memory. So the result is first copied into a draft, which has numbers in the
/// place of pointers. Texts, shapes and terms are then built from it, each pointing at the constants before it.
#pragma once

#include <phantomdb/base/fixed_string.hpp>
#include <phantomdb/query/checked_reader.hpp>

#include <array>
#include <cstddef>
#include <tuple>
#include <type_traits>
#include <utility>

namespace phantomdb::query::checked {

struct draft_sizes {
    std::size_t characters = 0, terms = 0, tables = 0, members = 0, columns = 0;
};

struct draft_range {
    std::size_t first = 0, count = 0;
};
struct draft_term {
    term value{};
    draft_range text{};
    int table = none;
};
struct draft_member {
    member_shape shape{};
    draft_range name{};
};
struct draft_table {
    draft_range name{}, record_name{}, members{};
};

/// The result of a reader, as far as it fits into `Capacity`. `sizes` are those of the whole result.
template <draft_sizes Capacity>
struct draft {
    draft_sizes sizes;
    bool is_whole = true;
    int row_table = none;
    std::array<char, Capacity.characters> characters{};
    std::array<draft_term, Capacity.terms> terms{};
    std::array<draft_table, Capacity.tables> tables{};
    std::array<draft_member, Capacity.members> members{};
    std::array<origin, Capacity.columns> columns{};

    constexpr draft(array_view<table_shape const*> schema, std::string_view text, bool is_strict) {
        reader const statement(schema, text, is_strict);
        row_table = statement.row_table();
        for (term value : statement.terms()) {
            draft_range const name = add_text(std::exchange(value.text, {}));
            value.table = nullptr;
            value.record = nullptr;
            append(terms, sizes.terms, {value, name, statement.table_of_term(sizes.terms)});
        }
        for (derived_table const& table : statement.derived_tables()) {
            append(tables, sizes.tables,
                   {add_text(table.shape.name), add_text(table.record.name), {sizes.members, table.members.size()}});
            for (member_shape member : table.members) {
                draft_range const name = add_text(std::exchange(member.name, {}));
                append(members, sizes.members, {member, name});
            }
        }
        for (output_column const& column : statement.columns()) append(columns, sizes.columns, column.member);
    }

private:
    template <class T, std::size_t N>
    constexpr void append(std::array<T, N>& values, std::size_t& count, T const& value) {
        if (count < N) values[count] = value;
        else is_whole = false;
        ++count;
    }
    constexpr draft_range add_text(std::string_view text) {
        for (char const c : text) append(characters, sizes.characters, c);
        return {sizes.characters - text.size(), text.size()};
    }
};

template <class Schema, fixed_string Text, draft_sizes Capacity>
inline constexpr draft<Capacity> draft_of(Schema::shapes, Text.view(), Schema::is_strict);

/// Only a statement that does not fit the first draft is read twice.
template <class Schema, fixed_string Text>
constexpr auto const& whole_draft() {
    constexpr draft_sizes guess =
        Text.size() < 200 ? draft_sizes{256, 64, 2, 8, 24} : draft_sizes{1024, 256, 8, 48, 64};
    if constexpr (draft_of<Schema, Text, guess>.is_whole) return draft_of<Schema, Text, guess>;
    else return draft_of<Schema, Text, draft_of<Schema, Text, guess>.sizes>;
}

template <int Ordinal, class... Types>
auto type_in(type_list<Types...>) -> std::tuple_element<Ordinal, std::tuple<Types...>>;
template <class Schema, int Table>
using record_in = typename decltype(type_in<Table>(typename Schema::tables{}))::type::record;

/// Returns the `cpp_type` that the verbs give a value of this origin.
template <class Schema, int Table, int Ordinal, bool NeedsStrict>
constexpr auto selected_type() {
    if constexpr (Table == none) {
        return std::type_identity<void>{};
    } else {
        using member_types = typename phantomdb::detail::members<record_in<Schema, Table>>::types;
        using type = typename decltype(type_in<Ordinal>(member_types{}))::type;
        if constexpr (NeedsStrict) return kept_cpp_type<expression_of<1, type>>();
        else return std::type_identity<type>{};
    }
}

template <class Schema, int Table>
struct slots_of {
    using type = type_list<row_slot<record_in<Schema, Table>, false>>;
};
template <class Schema>
struct slots_of<Schema, none> {
    using type = type_list<>;
};

/// The constants of one text. They live as long as the program.
template <class Schema, fixed_string Text>
struct constant_query {
    static_assert(must_be_sound<Schema>::done);
    static constexpr auto const& source = whole_draft<Schema, Text>();

    static constexpr auto characters = [] {
        std::array<char, source.sizes.characters + 1> copy{};
        copy_first(source.characters.data(), source.sizes.characters, copy.data());
        return copy;
    }();
    static constexpr std::string_view text_of(draft_range range) {
        return {characters.data() + range.first, range.count};
    }

    static constexpr auto members = [] {
        std::array<member_shape, source.sizes.members> shapes{};
        for (std::size_t i = 0; i != shapes.size(); ++i) {
            shapes[i] = source.members[i].shape;
            shapes[i].name = text_of(source.members[i].name);
        }
        return shapes;
    }();
    template <std::size_t I>
    static constexpr record_shape record{
        text_of(source.tables[I].record_name),
        {members.data() + source.tables[I].members.first, source.tables[I].members.count}};
    template <std::size_t I>
    static constexpr table_shape table{text_of(source.tables[I].name), &record<I>, {}, {}, {}, {}, {}};

    template <std::size_t... Column, std::size_t... Table>
    static constexpr auto build(std::index_sequence<Column...>, std::index_sequence<Table...>) {
        using selected = type_list<
            typename decltype(selected_type<Schema, source.columns[Column].table, source.columns[Column].ordinal,
                                            source.columns[Column].needs_strict>())::type...>;
        query_of<source.sizes.terms, typename slots_of<Schema, source.row_table>::type,
                 std::conditional_t<sizeof...(Column) == 0, void, selected>>
            result;
        growing_array<table_shape const*> shapes;
        shapes.append(Schema::shapes);
        (shapes.push_back(&table<Table>), ...);
        for (std::size_t i = 0; i < source.sizes.terms; ++i) {
            draft_term const& entry = source.terms[i];
            term& value = result.terms[i] = entry.value;
            value.text = text_of(entry.text);
            if (value.kind == term_kind::column || value.kind == term_kind::assign)
                value.record = shapes[entry.table]->record;
            else if (entry.table != none) value.table = shapes[entry.table];
            else if (value.kind == term_kind::from) value.table = &no_table;
        }
        return result;
    }
    static constexpr auto build() {
        return build(std::make_index_sequence<source.sizes.columns>{}, std::make_index_sequence<source.sizes.tables>{});
    }
};

}  // namespace phantomdb::query::checked
