/// @file Defines grammars: named patterns from which SQL text is drawn at random.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "compare/generation/random_source.hpp"

namespace phantomdb::compare {

/// Maps the name of each rule to its alternatives, which are patterns. A pattern is text with these placeholders:
///
///     {a|b|}      one of the alternatives, which may be empty or nested
///     #3..9       an integer in this range
///     @name       one of the alternatives of the rule `name`
using grammar = std::map<std::string, std::vector<std::string>, std::less<>>;

/// Replaces the placeholders of `pattern` from left to right, so a seed yields the same text with every compiler.
/// Throws std::logic_error for a malformed pattern or an unknown rule.
std::string expand_pattern(std::string_view pattern, grammar const& rules, random_source& random);

}  // namespace phantomdb::compare
