/// @file Defines the shell at a terminal.
#pragma once

#include "line_editor.hpp"
#include "shell.hpp"

namespace phantomsql {

/// Reads and runs lines until the user leaves or the connection is lost.
outcome interact(shell& sh);

/// Of SQL, commands, their arguments, files and variables.
line_choices complete_line(shell& sh, std::string const& line, std::size_t cursor);

}  // namespace phantomsql
