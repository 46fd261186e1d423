/// @file Defines `compiled`, what the compiler makes of a typed query: its IR as a constant, its parameters, its row type.
///
/// A query is lowered once inside the compiler. Whoever uses it as a template argument gets the sentence about what is
/// wrong with it, if anything is; `problem_of_query<q>` is that sentence without the error.
#pragma once

#include <phantomdb/base/array_view.hpp>
#include <phantomdb/query/lower.hpp>
#include <phantomdb/query/row_type.hpp>

#include <array>
#include <cstddef>
#include <optional>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>

namespace phantomdb::query {

/// The sizes of a lowered query's arrays; structural.
struct lowered_sizes {
    query_sizes ir;
    std::size_t tables = 0;
    std::size_t problem = 0;
};

/// A lowered query as a constant.
template <lowered_sizes Sizes>
struct lowered_value {
    query_value<Sizes.ir> ir;
    std::array<table_shape const*, Sizes.tables> tables{};
    std::array<char, Sizes.problem> problem{};
    node result = none;
    node change = none;
    node cursor_width = 0;
    bool is_basic = true, has_warning = false;
    std::string_view skipped_rewrites;

    constexpr query_view view() const { return ir.view(); }
};

namespace detail {

/// Copies a lowered query; `sizes` are those of its arrays.
template <class From, class To>
constexpr void copy_lowered(From const& from, lowered_sizes const& sizes, To& to) {
    copy_query(from.ir, sizes.ir, to.ir);
    copy_first(from.tables.data(), sizes.tables, to.tables.data());
    to.result = from.result;
    to.change = from.change;
    to.cursor_width = from.cursor_width;
    to.is_basic = from.is_basic;
    to.has_warning = from.has_warning;
    to.skipped_rewrites = from.skipped_rewrites;
}

/// A constant cannot keep memory, and its sizes are part of its type. So that most queries are lowered once only, the run that finds the
/// sizes keeps its result in arrays with room to spare.
template <bool IsLong>
struct lowered_draft {
    static constexpr query_sizes room =
        IsLong ? query_sizes{48, 256, 320, 16, 64, 32, 160, 16, 2048} : query_sizes{12, 48, 64, 8, 12, 8, 64, 8, 512};

    lowered_sizes sizes;
    bool is_whole = false;
    lowered_value<lowered_sizes{room, room.relations, 0}> value;

    constexpr explicit lowered_draft(lowered_query const& made) {
        sizes.problem = made.problem.characters.size();
        if (sizes.problem != 0) return;
        query_sizes const used = sizes_of(made.ir);
        sizes = {used, made.tables.size(), 0};
        is_whole = fits(used, room) && sizes.tables <= room.relations;
        if (is_whole) copy_lowered(made, sizes, value);
    }
};

template <auto const& Query>
inline constexpr lowered_draft<(Query.count > 28)> draft_of(lower(Query));

template <auto const& Query>
consteval auto freeze_lowered() {
    constexpr lowered_sizes sizes = draft_of<Query>.sizes;
    lowered_value<sizes> frozen;
    if constexpr (draft_of<Query>.is_whole) {
        copy_lowered(draft_of<Query>.value, sizes, frozen);
    } else {
        lowered_query const made = lower(Query);
        copy_lowered(made, sizes, frozen);
        copy_first(made.problem.characters.data(), sizes.problem, frozen.problem.data());
    }
    return frozen;
}

}  // namespace detail

template <auto const& Query>
inline constexpr auto lowered = detail::freeze_lowered<Query>();

/// The IR alone, as an object that templates can refer to.
template <auto const& Query>
inline constexpr auto lowered_ir = lowered<Query>.ir;

/// What the compiler knows of a query.
template <auto const& Query>
struct compiled {
    static constexpr auto problem = make_sentence(
        [] { return wording(std::string_view(lowered<Query>.problem.data(), lowered<Query>.problem.size())); });
    static_assert(say<problem>::done);

    static constexpr auto const& value = lowered<Query>;
    using query = std::remove_cvref_t<decltype(Query)>;
    using slot_types = typename query::slot_types;
    using selected = typename query::selected;

    /// Whether rows are the tables' structs, as nothing was selected.
    static constexpr bool whole_rows = std::is_void_v<selected>;
    static constexpr array_view<column> columns =
        value.result == none ? array_view<column>{} : value.ir.view().columns_of(value.result);
    static constexpr std::size_t width = columns.size() - static_cast<std::size_t>(value.cursor_width);
    static constexpr bool has_nested_results = holds_for_any(value.ir.expressions, is_nested_result);
    /// Whether each selected value is one column, as `whole` is not.
    static constexpr bool selects_values =
        !holds_for_any(Query.terms, [](term const& said) { return said.kind == term_kind::whole; });
    /// Whether running it changes or locks rows.
    static constexpr bool changes = value.change != none;

    static constexpr std::string_view column_name(std::size_t i) { return value.view().name(columns[i].name); }

    /// What a row of the result is: a tuple of the selected values, or the tables' structs.
    template <bool IsStrict>
    using row_in = typename detail::row_type<lowered_ir<Query>, width == 0 ? none : value.result, slot_types, selected,
                                             IsStrict>::type;
    using row = row_in<false>;
};

}  // namespace phantomdb::query

namespace phantomdb {

/// The sentence about what is wrong with a query; empty for a good one. Raises no error.
template <auto const& Query>
inline constexpr std::string_view problem_of_query{query::lowered<Query>.problem.data(),
                                                   query::lowered<Query>.problem.size()};

/// The type of a query's rows in a database of `Schema`. Only a `strict_schema_of` makes a difference.
template <auto const& Query, class Schema = schema_of<>>
using row_of = typename query::compiled<Query>::template row_in<Schema::is_strict>;

}  // namespace phantomdb
