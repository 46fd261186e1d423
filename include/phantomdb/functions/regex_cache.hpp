/// @file Defines `compile_regex`, which remembers compiled regular expressions, and the letters that choose their options.
#pragma once

#include <phantomdb/functions/regex/matcher.hpp>

#include <memory>
#include <string_view>

namespace phantomdb::exec {

/// What the flags of `regexp_replace` and its kin say.
struct regex_options {
    regex::options expression{};
    bool global = false;
};

/// Reads option letters. Throws 22023 for an unknown one and, naming `function`, for `g` where it has no meaning.
regex_options parse_regex_options(std::string_view letters, bool allow_global = true, std::string_view function = {});

/// The compiled expression of a pattern. Each thread has its own and remembers the last few. Throws 2201B.
std::shared_ptr<regex::matcher> compile_regex(std::string_view pattern, regex::options with = {});

}  // namespace phantomdb::exec
