/// @file Adds `database::stream`, and makes results views of range-v3.
///
///     for (auto const& row : db.stream<by_time>() | ranges::views::take(10)) …
#pragma once

#include <phantomdb/database/row_stream.hpp>
#include <phantomdb/phantomdb.hpp>

#include <range/v3/range/concepts.hpp>

template <class Row>
inline constexpr bool ranges::enable_view<phantomdb::result<Row>> = true;
template <class Row>
inline constexpr bool ranges::enable_view<phantomdb::page<Row>> = true;
template <class Row>
inline constexpr bool ranges::enable_view<phantomdb::row_stream<Row>> = true;
