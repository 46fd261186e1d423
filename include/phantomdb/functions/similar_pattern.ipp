/// @file Defines how SIMILAR TO's patterns are translated into regular expressions.
#pragma once

#include <phantomdb/functions/regex.hpp>

#include <string>
#include <string_view>

namespace phantomdb::exec {

namespace functions::detail {

std::string similar_pattern(std::string_view pattern, std::string_view escape) {
    if (character_count(escape) > 1) {
        throw error(errc::invalid_escape_sequence, "invalid escape string")
            .with_hint("Escape string must be empty or one character.");
    }
    std::string out = "^(?:";
    int separators = 0;
    bool escaped = false;
    std::size_t brackets = 0;  // open ones: 1 in a bracket expression, 2 in the name of a class there
    enum { behind_bracket, behind_caret, inside } place = inside;  // in front, `]` ends nothing
    for (std::size_t at = 0; at < pattern.size();) {
        std::string_view const one = pattern.substr(at, character_size(pattern[at]));
        at += one.size();
        if (escaped) {
            if (one == "\"" && brackets == 0) {
                if (separators > 1) {
                    throw error(sqlstate{"2200C"},
                                "SQL regular expression may not contain more than two escape-double-quote separators");
                }
                out += separators == 0 ? "){1,1}?(" : "){1,1}(?:";
                ++separators;
            } else {
                out.append("\\").append(one);
                place = inside;
            }
            escaped = false;
        } else if (!escape.empty() && one == escape) {
            escaped = true;
        } else if (brackets > 0) {
            if (one == "\\") out += '\\';
            out += one;
            if (one == "]" && place == inside) --brackets;
            else if (one == "[") ++brackets;
            place = one == "^" && place == behind_bracket ? behind_caret : inside;
        } else if (one == "[") {
            out += one;
            brackets = 1;
            place = behind_bracket;
        } else if (one == "%") {
            out += ".*";
        } else if (one == "_") {
            out += '.';
        } else if (one == "(") {
            out += "(?:";
        } else {
            if (one == "\\" || one == "." || one == "^" || one == "$") out += '\\';
            out += one;
        }
    }
    return out + ")$";
}

}  // namespace functions::detail

}  // namespace phantomdb::exec
