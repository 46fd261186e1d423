/// @file Defines which files the shell refuses to overwrite.
#pragma once

#include <string>

namespace phantomsql {

/// Records an imported file or a script. A file that this run has written may still be written again.
void protect_input(std::string const& path);
void record_output(std::string const& path);

/// Throws `command_error` if the file is a protected input or an SQLite database, under any of its names.
void require_replaceable(std::string const& path);

}  // namespace phantomsql
