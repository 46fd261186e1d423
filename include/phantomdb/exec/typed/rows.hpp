/// @file Defines the rows that a typed plan passes on, and the conditions and columns it makes of them.
#pragma once

#include <phantomdb/codec/row_format.hpp>
#include <phantomdb/exec/typed/expression.hpp>
#include <phantomdb/exec/typed/row_flow.hpp>
#include <phantomdb/exec/typed/stored_reader.hpp>
#include <phantomdb/plan/expression_facts.hpp>

#include <tuple>
#include <utility>

namespace phantomdb::exec {

using query::slice;

namespace detail {

template <class Scope, node N>
inline constexpr plan::plan_node const& plan_at = Scope::plan.nodes[static_cast<std::size_t>(N)];
template <class Scope, node R>
inline constexpr query::relation const& relation_at = Scope::query.relations[static_cast<std::size_t>(R)];

/// Calls f.operator()<node...>() with the entries of a run of `Owner.lists`. The parameter is the whole query or plan,
/// because clang before version 18 takes no member as a template argument.
template <auto const& Owner, slice S, class F>
constexpr decltype(auto) with_nodes(F&& f) {
    return [&]<std::size_t... I>(std::index_sequence<I...>) -> decltype(auto) {
        return f.template operator()<Owner.lists[static_cast<std::size_t>(S.first) + I]...>();
    }(std::make_index_sequence<static_cast<std::size_t>(S.count)>{});
}

/// The column types of a source as a `codec::typed_row`.
template <class Scope, node Source>
struct row_codec_of {
    static constexpr slice columns = Scope::query.sources[static_cast<std::size_t>(Source)].columns;
    template <std::size_t... I>
    static auto pick(std::index_sequence<I...>)
        -> codec::typed_row<Scope::query.columns[static_cast<std::size_t>(columns.first) + I].type.id...>;
    using type = decltype(pick(std::make_index_sequence<static_cast<std::size_t>(columns.count)>{}));
};

/// Whether a query changes or locks the rows of a source, and so needs their keys.
template <class Scope, node Source>
inline constexpr bool is_changed = [] {
    for (auto const& relation : Scope::query.relations) {
        if (query::has_recheck(relation) && relation.target == Source) return true;
    }
    return false;
}();

struct no_key {
    constexpr no_key() = default;
    constexpr explicit no_key(std::string_view) {}
};

/// A column of a row that is older than it, or newer than the query. In parts, so that the row stays in registers.
template <class T, bool Nullable>
[[gnu::noinline, gnu::cold]] auto other_row(char const* data, std::size_t size, schema::table_layout const* layout,
                                            std::size_t ordinal) {
    nullable<T> v = from_nullable_datum<T>(read_column(*layout, {data, size}, ordinal));
    if constexpr (Nullable) return v;
    else return v.value;
}

/// A stored row: fields are decoded when they are read. Borrowed from the batch it came in.
template <class Scope, node Source>
struct stored_cells {
    static constexpr bool has_key = is_changed<Scope, Source>;

    std::string_view bytes;
    schema::table_layout const* layout = nullptr;
    [[no_unique_address]] std::conditional_t<has_key, std::string_view, no_key> key{};

    /// The row of an entry of the table.
    static stored_cells of(storage::slice const& entry, schema::table_layout const* layout) {
        if constexpr (has_key) return {entry.value, layout, entry.key};
        else return {entry.value, layout};
    }
    stored_cells kept(auto& memory) const {
        if constexpr (has_key) return {memory.copy(bytes), layout, memory.copy(key)};
        else return {memory.copy(bytes), layout};
    }

    /// A column; the one behind the last is the row's key.
    template <node C>
    auto get() const {
        if constexpr (C == row_codec_of<Scope, Source>::columns.count) return key;
        else return column<C>();
    }

private:
    template <node C>
    auto column() const {
        using codec_type = typename row_codec_of<Scope, Source>::type;
        constexpr auto first =
            static_cast<std::size_t>(Scope::query.sources[static_cast<std::size_t>(Source)].columns.first);
        constexpr auto const& column = Scope::query.columns[first + static_cast<std::size_t>(C)];
        constexpr auto ordinal = static_cast<std::size_t>(C);
        using T = physical_type<column.type.id>;
        if (codec::column_count(bytes) != codec_type::size) [[unlikely]]
            return other_row<T, column.nullable>(bytes.data(), bytes.size(), layout, ordinal);
        if constexpr (column.nullable) {
            if (codec_type::template is_null<ordinal>(bytes)) return nullable<T>();
            return nullable<T>(unpack<T>(codec_type::template field<ordinal>(bytes)));
        } else {
            return unpack<T>(codec_type::template field<ordinal>(bytes));
        }
    }
};

/// Whether a predicate compares two integers, dates or times that are at hand. That is cheaper than a branch, and cannot fail.
constexpr bool is_cheap_test(query::query_view const& q, node number) {
    query::expression const& test = q.expressions[number];
    if (plan::comparison_of(q, test) == plan::comparison::no) return false;
    type_id const type = q.expressions[q.lists[test.arguments.first]].type.id;
    return physical_of(type) == physical::integer && holds_for_all(q.list(test.arguments), [&](node side) {
               query::expression const& e = q.expressions[side];
               return e.kind <= query::expression_kind::parameter &&
                      (e.type.id == type || (is_integer(type) && is_integer(e.type.id)));
           });
}

template <class Scope, node E, bool IsCheap, class Context, class Row>
[[gnu::always_inline]] inline bool holds_or_is_other_kind([[maybe_unused]] Context& context,
                                                          [[maybe_unused]] Row const& row) {
    if constexpr (is_cheap_test(Scope::query.view(), E) == IsCheap) return holds(evaluate<Scope, E>(context, row));
    else return true;
}

/// The conditions in a run of the plan's lists, over one row. The cheap ones come first, and share one branch.
template <class Scope, slice S>
struct typed_condition {
    template <class Context, class Row>
    bool operator()(Context& context, Row const& row) const {
        return with_nodes<Scope::plan, S>([&]<node... E>() {
            if constexpr (sizeof...(E) < 2) {
                return (... && holds(evaluate<Scope, E>(context, row)));
            } else {
                unsigned const passes = (... & unsigned{holds_or_is_other_kind<Scope, E, true>(context, row)});
                return passes != 0 && (... && holds_or_is_other_kind<Scope, E, false>(context, row));
            }
        });
    }
};

/// Two runs of conditions.
template <class Scope, slice First, slice Second>
struct typed_conditions {
    template <class Context, class Row>
    bool operator()(Context& context, Row const& row) const {
        return typed_condition<Scope, First>{}(context, row) && typed_condition<Scope, Second>{}(context, row);
    }
};

/// Expressions as the columns of a source.
template <class Scope, node Source, slice S, class Context>
struct typed_projection {
    template <class Row>
    static auto make(Context& context, Row const& row) {
        return with_nodes<Scope::query, S>([&]<node... E>() {
            using cells = tuple_cells<decltype(evaluate<Scope, E>(context, row))...>;
            return source_row<Source, cells>{cells{{evaluate<Scope, E>(context, row)...}}};
        });
    }
    template <class Row>
    auto operator()(Context& context, Row const& row) const {
        return make(context, row);
    }
    template <class Flow>
    using flow_after = row_flow<decltype(make(std::declval<Context&>(), std::declval<typename Flow::row const&>()))>;
};

}  // namespace detail

}  // namespace phantomdb::exec
