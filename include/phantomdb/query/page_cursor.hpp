/// @file Defines the cursor of a page: the sort keys of its last row, as text that can stand in a URL.
///
///     cursor = value, { ".", value }      a value is the hexadecimal form of its SQL text
#pragma once

#include <phantomdb/base/arena.hpp>
#include <phantomdb/base/array_view.hpp>
#include <phantomdb/query/ir.hpp>

#include <cstddef>
#include <string>
#include <string_view>

namespace phantomdb::query {

/// Replaces `cursor` with that of these values, one for each of the `columns`.
void write_cursor(std::string& cursor, array_view<column> columns, array_view<datum> values);

/// Returns the value of parameter `ordinal`, which is a part of the cursor. The parts are the query's last parameters.
/// Throws `invalid_parameter_value` for text that is no cursor of this query.
datum cursor_value(std::string_view cursor, array_view<parameter> parameters, std::size_t ordinal, arena& memory);

}  // namespace phantomdb::query
