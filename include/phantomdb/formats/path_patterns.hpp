/// @file Defines `matching_files`, which expands the wildcards of a path.
#pragma once

#include <phantomdb/base/function_ref.hpp>

#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::formats {

/// Returns whether a file's name matches a pattern with `*`, `?` and `[a-z]` or `[!a-z]`.
bool matches_pattern(std::string_view pattern, std::string_view name);

/// Returns the regular files that match, in the byte order of their paths.
///
/// A path that exists is returned as it is, even if it has wildcards. The component `**` matches any number of
/// directories, but no symbolic links. Wildcards do not match a leading dot. `check` is called for each directory entry,
/// and may throw to stop the search. Throws `io_error` if a directory cannot be read.
std::vector<std::string> matching_files(std::string const& pattern, function_ref<void()> check);

}  // namespace phantomdb::formats
