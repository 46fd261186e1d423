/// @file Defines what catalog/token_reader.hpp declares.
#pragma once

#include <phantomdb/catalog/token_reader.hpp>

#include <algorithm>

namespace phantomdb::sql {

namespace {

bool is_name_start(char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_' || (c & 0x80); }
bool is_name_part(char c) { return is_name_start(c) || (c >= '0' && c <= '9') || c == '$'; }
char lower_of(char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c; }

}  // namespace

bool token::is_word(std::string_view lower_case) const {
    return text.size() == lower_case.size() &&
           std::equal(text.begin(), text.end(), lower_case.begin(), [](char a, char b) { return lower_of(a) == b; });
}

token token_reader::next() {
    std::string_view t = text_;
    std::size_t& i = at_;
    for (;;) {
        while (i < t.size() && (t[i] == ' ' || (t[i] >= '\t' && t[i] <= '\r'))) ++i;
        if (t.substr(i, 2) == "--") {
            i = std::min(t.size(), t.find_first_of("\n\r", i));
        } else if (t.substr(i, 2) == "/*") {
            int depth = 1;
            for (i += 2; i < t.size() && depth > 0; ++i) {
                if (t.substr(i, 2) == "/*") ++depth, ++i;
                else if (t.substr(i, 2) == "*/") --depth, ++i;
            }
        } else {
            break;
        }
    }
    if (i >= t.size()) return {{}, t.size()};
    std::size_t begin = i;
    auto quoted = [&](char quote, bool backslashes) {
        for (++i; i < t.size(); ++i) {
            if (backslashes && t[i] == '\\') ++i;
            else if (t[i] == quote) {
                if (i + 1 < t.size() && t[i + 1] == quote) ++i;
                else break;
            }
        }
        i = std::min(i + 1, t.size());
    };
    char c = t[i];
    bool const has_unicode = (c == 'u' || c == 'U') && t.substr(i + 1, 1) == "&" && i + 2 < t.size();
    if (c == '\'' || c == '"') {
        quoted(c, false);
    } else if (has_unicode && (t[i + 2] == '\'' || t[i + 2] == '"')) {
        i += 2;
        quoted(t[i], false);
    } else if ((c == 'e' || c == 'E') && i + 1 < t.size() && t[i + 1] == '\'') {
        ++i;
        quoted('\'', true);
    } else if (c == '$') {
        std::size_t close = t.find('$', i + 1);
        bool tag = close != std::string_view::npos &&
                   std::all_of(t.begin() + static_cast<std::ptrdiff_t>(i) + 1,
                               t.begin() + static_cast<std::ptrdiff_t>(close), is_name_part);
        if (tag && !(i + 1 < t.size() && t[i + 1] >= '0' && t[i + 1] <= '9')) {
            std::string_view mark = t.substr(i, close - i + 1);
            std::size_t end = t.find(mark, close + 1);
            i = end == std::string_view::npos ? t.size() : end + mark.size();
        } else {
            ++i;
            while (i < t.size() && t[i] >= '0' && t[i] <= '9') ++i;
        }
    } else if (is_name_start(c) || (c >= '0' && c <= '9')) {
        while (i < t.size() && is_name_part(t[i])) ++i;
    } else {
        ++i;
    }
    return {t.substr(begin, i - begin), begin};
}

}  // namespace phantomdb::sql
