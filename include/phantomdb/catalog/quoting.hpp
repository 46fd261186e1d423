/// @file Defines how names and texts are written into SQL.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql {

/// A name as SQL wants it written: in quotes where it needs them.
std::string quote_name(std::string_view name);
/// A string literal.
std::string quote_text(std::string_view text);
/// Splits a list of identifiers ("$user", public) into names.
std::vector<std::string> split_identifiers(std::string_view text);

}  // namespace phantomdb::sql
