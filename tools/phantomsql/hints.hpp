/// @file Defines the hints for people who type the commands of another database's shell.
#pragma once

#include "target.hpp"

#include <string>

namespace phantomsql {

/// Returns a hint for a failed statement such as `show tables` or `select * from 'a.csv'`, or an empty string.
std::string hint_for_statement(std::string const& statement, report const& failure);

/// Returns whether the line is a command of SQLite's or DuckDB's shell, such as `.tables`. No statement starts like it.
bool is_dot_command(std::string const& line);
/// Returns the error message for such a line.
std::string dot_command_message(std::string const& line);

}  // namespace phantomsql
