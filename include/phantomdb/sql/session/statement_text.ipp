/// @file Defines what sql/session/statement_text.hpp declares.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/catalog/token_reader.hpp>
#include <phantomdb/sql/parse/literal_scan.hpp>
#include <phantomdb/sql/session/statement_text.hpp>
#include <phantomdb/value/utf8.hpp>

#include <algorithm>
#include <charconv>

namespace phantomdb::sql::monitor {

namespace {

constexpr char folded_letter(char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c; }
constexpr bool has_digit_at(std::string_view text, std::size_t at) {
    return at < text.size() && text[at] >= '0' && text[at] <= '9';
}

bool is_parameter_token(token const& word) { return word.text[0] == '$' && has_digit_at(word.text, 1); }

bool is_string_token(token const& word) {
    if (word.text[0] == '$') return word.text.size() > 1 && !is_parameter_token(word);
    return word.text[0] != '"' && word.text.substr(0, 3).find('\'') != std::string_view::npos;
}

/// The end of the number at `at`, which `token_reader` gives in pieces; `at` if there is none.
std::size_t end_of_number(std::string_view text, std::size_t at) {
    if (!has_digit_at(text, at + (text[at] == '.'))) return at;
    while (has_digit_at(text, at) || text.substr(at, 1) == ".") ++at;
    if (at == text.size() || folded_letter(text[at]) != 'e') return at;
    at += text.substr(at + 1, 1) == "-" || text.substr(at + 1, 1) == "+" ? 2 : 1;
    while (has_digit_at(text, at)) ++at;
    return at;
}

/// Appends what stands between two tokens; a space if there is a comment in it.
void append_token_gap(std::string& out, std::string_view gap) {
    if (!out.empty()) out += gap.find_first_of("-/") == std::string_view::npos ? gap : " ";
}

std::uint32_t highest_parameter(std::string_view text) {
    std::uint32_t highest = 0;
    if (text.find('$') == std::string_view::npos) return highest;
    token_reader reader(text);
    for (token word = reader.next(); !word.text.empty(); word = reader.next()) {
        std::uint32_t number = 0;
        if (is_parameter_token(word))
            std::from_chars(word.text.data() + 1, word.text.data() + word.text.size(), number);
        highest = std::max(highest, number);
    }
    return highest;
}

/// FNV-1a over tokens, so that ids do not depend on the standard library.
struct token_hash {
    std::uint64_t state = 0xcbf29ce484222325;

    void add(std::string_view word, bool ignores_case) {
        constexpr std::uint64_t prime = 0x100000001b3;
        for (char const c : word)
            state = (state ^ static_cast<unsigned char>(ignores_case ? folded_letter(c) : c)) * prime;
        state *= prime;
    }
};

bool ends_with_block_comment(std::string_view text) {
    while (!text.empty() && (text.back() == ';' || text.back() == ' ' || text.back() == '\n')) text.remove_suffix(1);
    return text.ends_with("*/");
}

std::string_view trace_parent_in(std::string_view comment) {
    constexpr std::string_view key = "traceparent='", form = "00-xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx-xxxxxxxxxxxxxxxx-xx'";
    std::size_t const at = comment.find(key);
    if (at == std::string_view::npos) return {};
    std::string_view const parent = comment.substr(at + key.size(), form.size());
    auto const fits = [](char c, char wanted) {
        return wanted == 'x' ? (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f') : c == wanted;
    };
    if (!std::ranges::equal(parent, form, fits)) return {};
    bool const has_zero_id =
        parent[parent.find_first_not_of('0', 3)] == '-' || parent[parent.find_first_not_of('0', 36)] == '-';
    return has_zero_id ? std::string_view() : parent.substr(0, form.size() - 1);
}

}  // namespace

statement_identity identify(std::string_view text, statement_kind kind) {
    bool const keeps_constants = kind == statement_kind::definition || token_reader(text).next().is_word("do");
    std::string masked;
    if (keeps_constants && may_hold_password(text)) text = masked = without_strings(text);
    std::string normal;
    token_hash hash;
    std::uint64_t parameters = highest_parameter(text);
    bool names_place = false;  // as in ORDER BY 2, 1
    for (std::size_t end = 0;;) {
        token word = token_reader(text, end).next();
        if (word.text.empty()) break;
        std::size_t const digits = end_of_number(text, word.begin) - word.begin;
        if (digits > 0) word.text = text.substr(word.begin, digits);
        bool const is_string = is_string_token(word);
        bool const is_replaced = !keeps_constants && (is_string || (digits > 0 && !names_place));
        names_place = word.is_word("by") || (names_place && (digits > 0 || word.is(',') || word.is_word("desc")));
        hash.add(is_replaced || is_parameter_token(word) ? "$" : word.text, !is_string && word.text.back() != '"');
        if (normal.size() < shown_text_bytes) {
            append_token_gap(normal, text.substr(end, word.begin - end));
            if (is_replaced) normal.append("$").append(std::to_string(++parameters));
            else normal += word.text;
        }
        end = word.end();
    }
    return {static_cast<std::int64_t>(hash.state | 1), valid_text(normal), kind};
}

bool may_hold_password(std::string_view text) {
    auto const has = [&](std::string_view word) { return !std::ranges::search(text, word, {}, folded_letter).empty(); };
    return has("password") || has("crypt(") || has("crypt (") || (has("subscription") && has("connection"));
}

std::string without_strings(std::string_view text) {
    std::string masked;
    token_reader reader(text);
    bool defines_role = false, is_in_password = false;
    for (token before, word = reader.next(); !word.text.empty(); before = word, word = reader.next()) {
        // Who forgets the quotes gets a syntax error, and has typed the password all the same.
        if (is_in_password && !word.is(';') && (word.begin == before.end() || !is_string_token(before))) continue;
        is_in_password = defines_role && before.is_word("password") && !word.is_word("null");
        append_token_gap(masked, text.substr(before.end(), word.begin - before.end()));
        masked += is_in_password || is_string_token(word) ? "'***'" : word.text;
        defines_role |= (before.is_word("create") || before.is_word("alter")) &&
                        (word.is_word("role") || word.is_word("user") || word.is_word("group"));
    }
    return masked;
}

std::string_view cut_text(std::string_view text, std::size_t bytes) {
    while (bytes > 0 && bytes < text.size() && (text[bytes] & 0xc0) == 0x80) --bytes;
    return text.substr(0, bytes);
}

std::string valid_text(std::string_view text, std::size_t bytes) {
    std::string valid(cut_text(text, bytes));
    std::ranges::replace(valid, '\0', '?');
    try {
        check_utf8(valid);
    } catch (error const&) {
        std::ranges::replace_if(valid, [](char c) { return (c & 0x80) != 0; }, '?');
    }
    return valid;
}

std::string shown_statement(std::string_view text, std::size_t bytes) {
    return may_hold_password(text) ? valid_text(without_strings(cut_text(text, bytes)), bytes)
                                   : valid_text(text, bytes);
}

std::string_view without_last_comment(std::string_view text) {
    if (!ends_with_block_comment(text)) return text;
    std::size_t end = 0;
    token_reader reader(text);
    for (token word = reader.next(); !word.text.empty(); word = reader.next()) {
        if (!word.is(';')) end = word.end();
    }
    return is_only_comments(text.substr(end)) ? text.substr(0, end) : text;
}

std::string_view find_trace_parent(std::string_view text) {
    if (text.starts_with("/*")) {
        if (auto const parent = trace_parent_in(text.substr(0, text.find("*/"))); !parent.empty()) return parent;
    }
    if (!ends_with_block_comment(text)) return {};
    return trace_parent_in(text.substr(std::min(text.rfind("/*"), text.size())));
}

}  // namespace phantomdb::sql::monitor
