/// @file Defines `checked_sql`, a constant query that is written as SQL text.
#pragma once

#include <phantomdb/phantomdb.hpp>
#include <phantomdb/query/checked_constant.hpp>

namespace phantomdb {

/// One SELECT, INSERT, UPDATE or DELETE over the tables of `Schema`, which is checked and planned as the verbs are.
/// `:name` is the argument `"name"_arg`. A mistake, or SQL that constant queries do not support, is a compile error where
/// the query is used, and names its line and column in `Text`.
///
///     constexpr auto titles = checked_sql<store, "select title from albums where artist_id = :artist">;
///     for (auto const& [title] : db.run<titles>("artist"_arg = 1)) std::cout << title << "\n";
template <class Schema, fixed_string Text>
inline constexpr auto checked_sql = query::checked::constant_query<Schema, Text>::build();

}  // namespace phantomdb
