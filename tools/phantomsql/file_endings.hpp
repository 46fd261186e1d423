/// @file Defines what the ending of a file's name says about its format and compression.
#pragma once

#include <optional>
#include <string>

namespace phantomsql {

enum class compression { none, gzip, zstd };

/// The formats that hold typed values instead of text.
enum class binary_format { parquet, xlsx };

compression compression_of_file(std::string const& name);

/// Returns the ending of a file name in lower case and without its dot. `.gz` and `.zst` do not count, so the ending of
/// `a.csv.gz` is `csv`. A `|command` has none.
std::string file_ending(std::string const& name);

/// Returns the format with this name or ending.
std::optional<binary_format> find_binary_format(std::string const& name);

/// Throws `command_error` if the name promises another format than the one that the file would have, or if
/// it names a file that must not be overwritten (protected_files.hpp).
/// `contents` is empty for text.
void require_fitting_name(std::string const& name, std::optional<binary_format> contents);

}  // namespace phantomsql
