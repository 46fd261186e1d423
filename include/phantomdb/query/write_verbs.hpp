/// @file Defines the verbs that insert and lock rows: `insert_into`, `on_conflict`, `incoming` and `for_update`.
///
///     constexpr auto count_word = insert_into<counters> | on_conflict<&counter::word>()
///         | assign<&counter::n>(col<&counter::n> + incoming<&counter::n>);
#pragma once

#include <phantomdb/query/verbs.hpp>

#include <cstdint>

namespace phantomdb {

namespace query {

/// `Unit` gives the class the linkage of its base, without which g++ warns.
template <class Record, class Unit = this_unit>
struct insertion : query_of<1, type_list<row_slot<Record, false>>, void, Unit> {};

template <std::size_t N, class Slots, class Selected, class Record>
constexpr auto operator|(query_of<N, Slots, Selected> const& rows, insertion<Record> const& into) {
    return query_of<N + 1, type_list<row_slot<Record, false>>, void>{combine(into.terms[0], rows)};
}

namespace detail {

constexpr auto lock_verb(lock_strength strength, lock_wait wait) {
    term root = term_of(term_kind::lock);
    root.ordinal = static_cast<std::int16_t>(strength);
    root.low = static_cast<std::uint64_t>(wait);
    return make_verb(root);
}

}  // namespace detail
}  // namespace query

/// At the start of a query, it inserts the `objects` that the query is run with. After a query, it inserts that query's
/// rows, whose columns are matched with members by name.
template <class Table>
inline constexpr query::insertion<typename query::detail::source_of<Table>::record> insert_into{
    {{{query::detail::source_term<Table>(query::term_kind::insert_into)}}}};

/// Leaves out a row that is there under this unique key, or under any if no members are named. The `assign` verbs that
/// follow update that row instead, where the `where` verbs hold.
template <auto... Members>
constexpr auto on_conflict() {
    return query::detail::make_verb(query::term_of(query::term_kind::on_conflict), col<Members>...);
}

/// A member of the row that was to be inserted, which SQL calls EXCLUDED.
template <auto Member>
inline constexpr auto incoming = [] {
    auto column = col<Member>;
    column.terms[0].flag = true;
    return column;
}();

inline constexpr query::lock_wait skip_locked = query::lock_wait::skip, nowait = query::lock_wait::fail;

/// These lock the rows of the first table that the query returns, until the transaction ends.
constexpr auto for_update(query::lock_wait wait = query::lock_wait::wait) {
    return query::detail::lock_verb(query::lock_strength::update, wait);
}
constexpr auto for_share(query::lock_wait wait = query::lock_wait::wait) {
    return query::detail::lock_verb(query::lock_strength::share, wait);
}

}  // namespace phantomdb
