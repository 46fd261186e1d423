/// @file Defines how SQL is read while `standard_conforming_strings` is off.
///
/// The parser, the statement cache and stored definitions know standard strings alone, so text is translated where it enters.
#pragma once

#include <phantomdb/catalog/token_reader.hpp>

#include <algorithm>
#include <string>
#include <string_view>

namespace phantomdb::sql {

/// `text` with E in front of its ordinary string constants, so that their backslashes escape.
inline std::string with_escaped_strings(std::string_view text) {
    if (text.find('\\') == text.npos) return std::string(text);
    auto const end_of_string = [&](std::size_t at) {
        for (++at; at < text.size() && text[at] != '\''; ++at) at += text[at] == '\\' ? 1u : 0u;
        return std::min(at + 1, text.size());
    };
    std::string out;
    std::size_t copied = 0;
    token before;
    for (token now = token_reader(text).next(); !now.text.empty(); now = token_reader(text, before.end()).next()) {
        if (now.text.starts_with('\'')) {
            now.text = text.substr(now.begin, end_of_string(now.begin) - now.begin);
            bool const touches = before.end() == now.begin;
            bool const continues = before.text.ends_with('\'');  // on a new line, or behind a doubled quote
            if (!continues && !(touches && (before.is_word("b") || before.is_word("x")))) {
                out.append(text.substr(copied, now.begin - copied));
                out.append(!touches ? "E" : before.is_word("n") ? "char E" : " E");
                copied = now.begin;
            }
        }
        before = now;
    }
    return out.append(text.substr(copied));
}

}  // namespace phantomdb::sql
