/// @file Declares matching by the regular expressions of ECMA-262 (with the flag `u`), which JSON Schema uses.
#pragma once

#include <string_view>

namespace phantomdb::documents {

/// Returns whether the pattern matches somewhere in the text. A pattern that is not valid in ECMA-262, such as
/// `[[:alpha:]]` or `(?i)a`, is taken as one of SQL. Thread-safe.
///
/// Throws `invalid_regular_expression` if it is not valid there either. Throws `feature_not_supported` for a
/// back-reference to a group that may be skipped or repeated, and for `\p{…}` in a program without SQL.
bool matches_ecma_pattern(std::string_view text, std::string_view pattern);

}  // namespace phantomdb::documents
