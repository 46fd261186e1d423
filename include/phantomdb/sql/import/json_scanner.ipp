#pragma once

#include <phantomdb/sql/import/byte_scan.hpp>
#include <phantomdb/sql/import/json_scanner.hpp>
#include <phantomdb/sql/import/value_forms.hpp>
#include <phantomdb/value/utf8.hpp>

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <optional>

namespace phantomdb::sql::importing {
namespace {

constexpr std::size_t most_json_depth = 200;
constexpr std::string_view json_escape_letters = "\"\\/bfnrt", json_escaped_characters = "\"\\/\b\f\n\r\t";

/// Takes `\uXXXX` off the text.
std::optional<std::uint32_t> take_code_unit(std::string_view& text) {
    std::uint32_t unit = 0;
    if (text.size() < 6 || !text.starts_with("\\u")) return {};
    char const* const digits = text.data() + 2;
    if (std::from_chars(digits, digits + 4, unit, 16).ptr != digits + 4) return {};
    text.remove_prefix(6);
    return unit;
}

/// Takes one `\uXXXX`, or the two of a surrogate pair.
std::optional<std::uint32_t> take_code_point(std::string_view& text) {
    auto const first = take_code_unit(text);
    if (!first || *first < 0xd800 || *first > 0xdfff) return first;
    auto const second = take_code_unit(text);
    if (*first > 0xdbff || !second || *second < 0xdc00 || *second > 0xdfff) return {};
    return 0x10000 + ((*first - 0xd800) << 10) + (*second - 0xdc00);
}

/// `text` is the inside of a checked string. No escape is shorter than its character.
std::string_view without_json_escapes(std::string_view text, arena& texts) {
    char* const copy = texts.allocate(text.size());
    char* out = copy;
    for (;;) {
        std::size_t const size = std::min(text.find('\\'), text.size());
        out = std::copy_n(text.begin(), size, out);
        text.remove_prefix(size);
        if (text.size() < 2) return {copy, out};
        if (std::size_t const letter = json_escape_letters.find(text[1]); letter != std::string_view::npos) {
            *out++ = json_escaped_characters[letter];
            text.remove_prefix(2);
        } else if (auto const code_point = take_code_point(text)) {
            std::string character;
            append_utf8(character, *code_point);
            out = std::ranges::copy(character, out).out;
        } else {
            refuse_file("the file has changed while it was read", "");
        }
    }
}

bool take_json_number(std::string_view& text) {
    take_prefix(text, "-");
    if (!take_prefix(text, "0") && take_digits(text).empty()) return take_prefix(text, "Infinity");
    if (take_prefix(text, ".") && take_digits(text).empty()) return false;
    if (!take_prefix(text, "e") && !take_prefix(text, "E")) return true;
    if (!take_prefix(text, "+")) take_prefix(text, "-");
    return !take_digits(text).empty();
}

/// Returns the offset of the next `NaN` or `Infinity`, or the size of the text. `at` is outside all strings.
std::size_t find_non_finite_number(std::string_view json, std::size_t at) {
    for (; at < json.size() && json[at] != 'N' && json[at] != 'I'; ++at) {
        if (json[at] != '"') continue;
        for (++at; at < json.size() && json[at] != '"'; ++at) {
            if (json[at] == '\\') ++at;
        }
    }
    return std::min(at, json.size());
}

}  // namespace

void json_scanner::refuse(std::string cause) const {
    std::string_view const before = without_blanks({begin_, at_}), rest = without_blanks({at_, end_});
    std::size_t const line = count_line_ends({begin_, at_}) + 1;
    if (rest.empty()) cause = "the file ends amid a value";
    // A heading such as [id] or {name} fails before any key.
    bool const may_be_csv =
        line == 1 && before.find("\":") == std::string_view::npos && !cause.starts_with("JSON has no");
    refuse_file(line_name(line) + " is not valid JSON: " + cause + (rest.empty() ? "" : ", at " + cited(rest)),
                may_be_csv     ? "If the file is CSV, add format=csv to an import, or use read_csv in a query."
                : rest.empty() ? "The file may be truncated."
                               : "Correct the file.");
}

std::size_t json_scanner::line() {
    line_ += count_line_ends({begin_ + line_offset_, at_});
    line_offset_ = offset();
    return line_;
}

bool json_scanner::enter() {
    if (++depth_ > most_json_depth) refuse("the nesting is too deep");
    char const closer = peek() == '[' ? ']' : '}';
    if (at_ != end_) ++at_;
    return peek() != closer || next_item(closer);
}

bool json_scanner::next_item(char closer) {
    char const next = peek();
    if (next == closer) {
        ++at_;
        --depth_;
        return false;
    }
    if (next == '/' || next == '#') refuse("JSON has no comments");
    if (next != ',') refuse(std::string("a comma or ") + closer + " is missing");
    ++at_;
    if (peek() == closer) refuse("a comma stands after the last item");
    if (progress != nullptr) progress->reach(offset());
    return true;
}

void json_scanner::skip_escape() {
    std::string_view rest(at_, end_);
    if (rest.size() > 1 && json_escape_letters.find(rest[1]) != std::string_view::npos) {
        at_ += 2;
        return;
    }
    auto const code_point = take_code_point(rest);
    if (!code_point) refuse("the escape is not that of a character");
    if (*code_point == 0)
        refuse_file(line_name(count_line_ends({begin_, at_}) + 1) + " has \\u0000 (NUL), which text cannot hold",
                    "Remove it.");
    at_ = end_ - rest.size();
}

inline json_scanner::string_facts json_scanner::skip_string() {
    string_facts facts;
    at_ = find_byte(at_ + 1, end_, [](byte_block block) { return (block == '"') | is_not_plain(block); });
    while (at_ == end_ || *at_ != '"') {
        if (at_ == end_ || static_cast<unsigned char>(*at_) < ' ')
            refuse("a string has a line end or another control character");
        facts.is_plain = false;
        if (*at_ == '\\') {
            facts.has_escapes = true;
            skip_escape();
        }
        at_ = find_byte(at_, end_, [](byte_block b) { return (b == '"') | (b == '\\') | ((b >= 0) & (b < ' ')); });
    }
    ++at_;
    return facts;
}

void json_scanner::skip_scalar() {
    std::string_view rest(at_, end_);
    bool const is_valid = take_prefix(rest, "null") || take_prefix(rest, "true") || take_prefix(rest, "false") ||
                          take_prefix(rest, "NaN") || take_json_number(rest);
    char const next = rest.empty() ? ' ' : rest[0];
    if (is_valid && !is_ascii_digit(next) && next != '-' && next != '.' && (next < 'A' || next > 'Z') &&
        (next < 'a' || next > 'z')) {
        at_ = end_ - rest.size();
        return;
    }
    char const first = at_ == end_ ? ' ' : *at_;
    refuse(first == '/' || first == '#'            ? "JSON has no comments"
           : first == '\''                         ? "JSON has no single quotes"
           : first == '-' || is_ascii_digit(first) ? "the number is malformed"
                                                   : "a value is expected");
}

inline json_scanner::string_facts json_scanner::skip_key(std::string_view& quoted) {
    if (char const first = peek(); first != '"') {
        refuse(first == '/' || first == '#' ? "JSON has no comments"
               : first == '\''              ? "JSON has no single quotes"
                                            : "a key in double quotes is expected");
    }
    char const* const from = at_;
    string_facts const facts = skip_string();
    quoted = {from, at_};
    if (peek() != ':') refuse("a colon is missing");
    ++at_;
    return facts;
}

std::string_view json_scanner::read_key(arena& texts) {
    std::string_view quoted;
    bool const has_escapes = skip_key(quoted).has_escapes;
    std::string_view const key = quoted.substr(1, quoted.size() - 2);
    return has_escapes ? without_json_escapes(key, texts) : key;
}

void json_scanner::skip_value() {
    char const first = peek();
    if (first == '"') {
        skip_string();
    } else if (first != '[' && first != '{') {
        skip_scalar();
    } else {
        for (bool has_item = enter(); has_item; has_item = next_item(first == '[' ? ']' : '}')) {
            if (std::string_view key; first == '{') skip_key(key);
            skip_value();
        }
    }
}

file_field json_scanner::read_value(arena& texts) {
    char const first = peek();
    char const* const from = at_;
    if (first != '"') {
        skip_value();
        std::string_view const json(from, at_);
        return {json, first == 'n', json};
    }
    string_facts const facts = skip_string();
    std::string_view const text(from + 1, at_ - 1);
    return {facts.has_escapes ? without_json_escapes(text, texts) : text, false, {from, at_}, true, facts.is_plain};
}

bool has_non_finite_number(std::string_view json) {
    return (json.find("NaN") != std::string_view::npos || json.find("Infinity") != std::string_view::npos) &&
           find_non_finite_number(json, 0) < json.size();
}

std::string with_quoted_non_finite_numbers(std::string_view json) {
    std::string result;
    for (std::size_t from = 0; from < json.size();) {
        std::size_t const at = find_non_finite_number(json, from);
        if (at == json.size()) return result.append(json.substr(from));
        std::size_t const first = at > from && json[at - 1] == '-' ? at - 1 : at, end = at + (json[at] == 'N' ? 3 : 8);
        result.append(json.substr(from, first - from))
            .append("\"")
            .append(json.substr(first, end - first))
            .append("\"");
        from = end;
    }
    return result;
}

}  // namespace phantomdb::sql::importing
