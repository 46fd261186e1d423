/// @file Defines the question that the shell asks before a statement changes every row of a table.
#pragma once

#include "shell.hpp"

#include <string>

namespace phantomsql {

/// Returns whether the statement may run. At the prompt, it asks about DELETE and UPDATE without WHERE, unless the
/// variable CONFIRM_ALL_ROWS is off. If the user declines, the input that was entered with the statement is dropped too.
bool confirm_statement(shell& sh, std::string const& statement);

}  // namespace phantomsql
