/// @file Defines the shell's colors, and when it uses them.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace phantomsql {

/// Each style has the parameters of an ANSI escape sequence. They use the terminal's own palette, so that they are
/// readable on light and dark backgrounds.
namespace style {
inline constexpr std::string_view plain = {}, strong = "1", faint = "2", error = "1;31", warning = "1;33",
                                  notice = "1;36", keyword = "1;34", text = "32", number = "36", name = "35";
}

/// The choice of `--no-color` or `\pset color`. Without one, colors are on unless NO_COLOR is set.
inline std::optional<bool> color_choice;

bool wants_color();
/// Returns whether colors are wanted, and the descriptor is a terminal that can show them.
bool has_color(int descriptor);

std::string styled(std::string_view text, std::string_view style);
/// Removes what `styled` has added.
std::string without_styles(std::string_view text);

}  // namespace phantomsql
