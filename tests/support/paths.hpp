/// @file Declares where tests find the source and the build.
///
/// CMake generates the definitions from paths.cpp.in. No other object contains the folders, so ccache can share those between clones.
#pragma once

#include <string>

namespace phantomdb::test {

/// Returns the absolute path of a file or folder in the source tree, for instance `tests/sql`.
std::string source_path(std::string const& relative);

/// Returns the absolute path of a file or folder in the build folder, for instance `phantomd`.
std::string build_path(std::string const& relative);

}  // namespace phantomdb::test
