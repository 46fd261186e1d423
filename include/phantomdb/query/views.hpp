/// @file Defines the ways to read a query as a table: `view`, `with` and `with_recursive`.
///
///     using totals = view<"totals", per_order>;
///     constexpr auto large = from<totals> | where(totals::col<"total"> > 100);
#pragma once

#include <phantomdb/query/typed_query.hpp>
#include <phantomdb/query/verbs.hpp>

#include <array>
#include <cstddef>
#include <string_view>
#include <tuple>
#include <utility>

namespace phantomdb {

/// Lets a query read another one as if it was `Table`, whose struct says what its columns are: `from<totals> | with<totals>(…)`.
template <class Table, query::dsl_query Query>
constexpr auto with(Query const& rows) {
    auto const root = query::detail::source_term<Table>(query::term_kind::with);
    auto const terms = query::combine(root, rows);
    return query::verb<terms.count>{terms};
}
/// The same for one that reads itself, as a `union_all` of where it begins and how it goes on.
template <class Table, query::dsl_query Query>
constexpr auto with_recursive(Query const& rows) {
    auto made = with<Table>(rows);
    made.terms.back().flag = true;
    return made;
}

namespace query::detail {

template <class... Lists>
struct joined_lists;
template <class... Types>
struct joined_lists<type_list<Types...>> {
    using type = type_list<Types...>;
};
template <class... First, class... Second, class... Rest>
struct joined_lists<type_list<First...>, type_list<Second...>, Rest...>
    : joined_lists<type_list<First..., Second...>, Rest...> {};

/// The C++ types of the columns of a row or of a part of one.
template <class Row>
struct column_types {
    static auto choose() {
        if constexpr (is_storable<Row>) return type_list<Row>{};
        else if constexpr (is_optional<Row>) return typename column_types<plain_type<Row>>::type{};
        else return typename phantomdb::detail::members<Row>::types{};
    }
    using type = decltype(choose());
};
template <class... Parts>
struct column_types<std::tuple<Parts...>> : joined_lists<type_list<>, typename column_types<Parts>::type...> {};

}  // namespace query::detail

/// A constant query under a name. It stands wherever a table does in a query, and is no part of the schema. Its rows
/// are those of `Query`, and its columns have the names that the query selects. A query that reads it twice computes it once.
template <fixed_string Name, auto const& Query>
struct view {
private:
    using compiled = query::compiled<Query>;
    static_assert(!compiled::changes, "phantomdb: a view cannot change or lock rows");
    static_assert(!compiled::has_nested_results,
                  "phantomdb: a view cannot select many or one; select them in the query that reads it");

    using types = typename query::detail::column_types<typename compiled::row>::type;
    static constexpr auto members = []<class... Types, std::size_t... I>(type_list<Types...>,
                                                                         std::index_sequence<I...>) {
        std::array<member_shape, sizeof...(I)> shapes{detail::shape_of_member<Types>(compiled::column_name(I))...};
        ((shapes[I].type = compiled::columns[I].type, shapes[I].not_null = !compiled::columns[I].nullable), ...);
        return shapes;
    }(types{}, std::make_index_sequence<types::size>{});
    static constexpr record_shape columns{detail::name_of_type<view>(), members};

    template <fixed_string Column>
    static constexpr auto problem_of_column = make_sentence([] {
        std::size_t count = 0;
        for (member_shape const& member : members) count += member.name == Column.view() ? 1 : 0;
        if (count == 1) return wording();
        return wording("phantomdb: view `", Name.view(),
                       count == 0 ? "` has no column `" : "` has several columns called `", Column.view(), "`");
    });

    template <std::size_t Ordinal, class... Types>
    static constexpr auto column_at(query::term const& root, type_list<Types...>) {
        return query::expression_of<1, std::tuple_element_t<Ordinal, std::tuple<Types...>>>{{{root}}};
    }

public:
    using record = typename compiled::row;
    static constexpr table_shape shape{Name.view(), &columns, {}, {}, {}, {}, {}};
    static constexpr wording first_problem() { return {}; }

    static constexpr auto definition = [] {
        query::term root = query::detail::table_term(query::term_kind::with, shape, {}, query::join_kind::inner);
        root.ordinal = 1;
        return query::verb<Query.count + 1>{query::combine(root, Query)};
    }();

    template <fixed_string Column>
    static constexpr auto column(std::string_view alias_name) {
        static_assert(say<problem_of_column<Column>>::done);
        constexpr int ordinal = columns.find(Column.view()) < 0 ? 0 : columns.find(Column.view());
        query::term root = query::term_of(query::term_kind::column, alias_name);
        root.record = &columns;
        root.ordinal = static_cast<std::int16_t>(ordinal);
        return column_at<static_cast<std::size_t>(ordinal)>(root, types{});
    }
    template <fixed_string Column>
    static constexpr auto col = column<Column>({});
};

}  // namespace phantomdb
