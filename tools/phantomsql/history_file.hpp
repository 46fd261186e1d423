/// @file Defines how the history is stored. As in psql, the file has one entry per line, and byte 1 stands for a line end within an entry.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

namespace phantomsql {

// These functions ignore a file that cannot be read or written: the shell works without a history.

/// Returns the entries, oldest first.
std::vector<std::string> read_history_file(std::string const& path);
/// Appends an entry with one write, so that concurrent shells keep each other's entries. A new file is private to its owner.
void append_to_history_file(std::string const& path, std::string const& entry);
/// Removes all but the newest `limit` entries.
void trim_history_file(std::string const& path, std::size_t limit);

}  // namespace phantomsql
