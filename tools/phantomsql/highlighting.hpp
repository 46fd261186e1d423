/// @file Defines how the line that is being typed is colored.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace phantomsql {

/// Returns a style for each byte of `line`. The text may be incomplete, and continues the lines in `before`.
std::vector<std::string_view> highlight_sql(std::string const& before, std::string const& line);

/// The prompt and the line, as the line editor has drawn them.
struct drawn_line {
    std::string text;
    std::vector<std::string_view> styles;  ///< There is one for each byte.
    std::size_t cursor = 0;                ///< It counts bytes.
    std::size_t screen_rows = 0, screen_columns = 0;
};

/// Returns the terminal output that writes the same characters over the line again, in their styles, and then puts the
/// cursor back.
///
/// libedit has no colors, but this leaves the screen as libedit believes it to be. The result is empty where the places
/// of the characters are not certain: for a line taller than the screen, and for control and combining characters.
std::string repainted(drawn_line const& line);

}  // namespace phantomsql
