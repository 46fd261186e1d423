/// @file Finds the fixed prefixes of LIKE patterns and regular expressions.
#pragma once

#include <phantomdb/table/index/pattern_prefix.hpp>

namespace phantomdb::exec {

namespace {

std::string fixed_prefix_of_like(std::string_view pattern) {
    std::string prefix;
    for (std::size_t i = 0; i < pattern.size() && pattern[i] != '%' && pattern[i] != '_'; ++i) {
        if (pattern[i] == '\\') ++i;
        if (i < pattern.size()) prefix += pattern[i];
    }
    return prefix;
}

/// Whether a `|` may stand outside all groups. Brackets, escapes and comments can hide parentheses, so they count as yes.
bool may_have_outer_alternative(std::string_view regex) {
    std::size_t const last = regex.rfind('|');
    if (last == std::string_view::npos) return false;
    std::ptrdiff_t depth = 0;
    for (char const c : regex.substr(0, last + 1)) {
        if (c == '[' || c == '\\' || c == '#' || (c == '|' && depth <= 0)) return true;
        depth += (c == '(') - (c == ')');
    }
    return false;
}

/// Removes the group from `(…)$` and `(?:…)$`, which psql and SIMILAR TO write, if there is no other group.
std::string_view without_enclosing_group(std::string_view regex) {
    if (!regex.starts_with('(') || !regex.ends_with(")$") || regex.find(')') != regex.size() - 2) return regex;
    regex.remove_suffix(2);
    return regex.substr(regex.starts_with("(?:") ? 3 : 1);
}

std::string fixed_prefix_of_regex(std::string_view regex) {
    constexpr std::string_view special = "^$.[]()|*+?{}\\", punctuation = " !\"#%&',-/:;<=>@_`~", optional = "*?{";
    auto const begins_with_any = [&](std::string_view characters) {
        return !regex.empty() && characters.find(regex[0]) != std::string_view::npos;
    };
    if (!regex.starts_with('^')) return {};
    regex = without_enclosing_group(regex.substr(1));
    if (may_have_outer_alternative(regex)) return {};
    std::string prefix;
    while (!regex.empty()) {
        if (regex[0] == '\\') {
            regex.remove_prefix(1);
            if (!begins_with_any(special) && !begins_with_any(punctuation)) break;
        } else if (begins_with_any(special)) {
            break;
        }
        std::size_t size = 1;
        while (size < regex.size() && (static_cast<unsigned char>(regex[size]) & 0xc0) == 0x80) ++size;
        std::string_view const character = regex.substr(0, size);
        regex.remove_prefix(size);
        if (begins_with_any(optional) || regex.starts_with("(?#")) break;  // A quantifier may follow a comment.
        prefix += character;
    }
    return prefix;
}

}  // namespace

std::string fixed_prefix(pattern_kind kind, std::string_view pattern) {
    if (kind == pattern_kind::like) return fixed_prefix_of_like(pattern);
    return kind == pattern_kind::regex ? fixed_prefix_of_regex(pattern) : std::string(pattern);
}

}  // namespace phantomdb::exec
