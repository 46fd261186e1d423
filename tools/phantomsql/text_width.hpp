/// @file Defines how text takes room on a terminal.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace phantomsql {

/// The lines of a value as a terminal may show them: tabs as blanks, other control characters as psql writes them ("\\x1B"), so
/// that what is stored cannot steer the terminal.
std::vector<std::string> lines_of(std::string_view text);
/// The same, with blanks between the lines.
std::string on_one_line(std::string_view name);

/// Columns a terminal needs for UTF-8 text; control characters count as nothing.
std::size_t display_width(std::string_view text);
std::string padded(std::string_view text, std::size_t width, bool right);
/// With "…" at its end where it is wider.
std::string cut_to(std::string_view text, std::size_t width);

}  // namespace phantomsql
