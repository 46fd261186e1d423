#include "words.hpp"

#include "outside.hpp"
#include "platform.hpp"

#include <phantomdb/base/float_from_chars.hpp>

#include <algorithm>
#include <charconv>
#include <cstdlib>
#include <type_traits>

namespace phantomsql {
namespace {

bool is_name_character(char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_' || (c & 0x80) != 0;
}

/// From the opening quote at `at` to behind the closing one.
std::string take_single_quoted(std::string const& text, std::size_t& at) {
    std::string word;
    for (++at; at < text.size(); ++at) {
        if (text[at] == '\'' && text[++at] != '\'') return word;
        std::size_t const escape = text[at] == '\\' ? std::string_view("ntr\\'").find(text[at + 1]) : text.npos;
        word += escape == text.npos ? text[at] : "\n\t\r\\'"[escape];
        at += escape != text.npos;
    }
    throw command_error("a quote is not closed");
}

template <class Number>
bool parse_whole(std::string const& word, Number& number) {
    char const* const end = word.data() + word.size();
    std::from_chars_result result{};
    if constexpr (std::is_floating_point_v<Number>) result = phantomdb::float_from_chars(word.data(), end, number);
    else result = std::from_chars(word.data(), end, number);
    return result.ec == std::errc() && result.ptr == end;
}

}  // namespace

std::optional<std::size_t> variable_set::replace(std::string& text, std::size_t at) const {
    char const opening = text[at + 1];
    bool const asks = text.compare(at + 1, 2, "{?") == 0, is_quoted = opening == '\'' || opening == '"';
    std::size_t const from = at + (asks ? 3 : is_quoted ? 2 : 1);
    std::size_t end = from;
    while (is_name_character(text[end])) ++end;
    auto const entry = values.find(text.substr(from, end - from));
    if ((asks || is_quoted) && text[end++] != (asks ? '}' : opening)) return {};
    if (!asks && entry == values.end()) return {};
    std::string value = !asks ? entry->second : entry == values.end() ? "FALSE" : "TRUE";
    if (opening == '\'') value = sql_string(value);
    if (opening == '"') {
        value.assign(1, '"');
        for (char const c : entry->second) value.append(c == '"' ? 2 : 1, c);
        value += '"';
    }
    text.replace(at, end - at, value);
    return at + value.size();
}

std::string variable_set::expanded(std::string text) const {
    for (std::size_t at = 0; at < text.size();) {
        if (text.compare(at, 2, "::") == 0) at += 2;
        else if (text[at] == ':') at = replace(text, at).value_or(at + 1);
        else if (text[at] == '\'' && text.find('\'', at + 1) != text.npos) at = text.find('\'', at + 1) + 1;
        else ++at;
    }
    return text;
}

std::vector<std::string> variable_set::words(std::string text) const {
    std::vector<std::string> list;
    for (std::size_t at = 0; (at = text.find_first_not_of(" \t", at)) != text.npos;) {
        std::string& word = list.emplace_back();
        while (at < text.size() && text[at] != ' ' && text[at] != '\t') {
            char const c = text[at];
            if (c == '\'') {
                word += take_single_quoted(text, at);
                continue;
            }
            std::size_t const end = c == ':'               ? replace(text, at).value_or(at + 1)
                                    : c == '"' || c == '`' ? text.find(c, at + 1) + 1
                                                           : at + 1;
            if (c != ':' && end == 0) throw command_error("a quote is not closed");
            word += c == '`' ? output_of(text.substr(at + 1, end - at - 2)) : text.substr(at, end - at);
            at = end;
        }
    }
    return list;
}

bool is_variable_name(std::string_view name) {
    return !name.empty() && std::all_of(name.begin(), name.end(), is_name_character);
}

std::string trimmed(std::string const& text) {
    std::size_t from = text.find_first_not_of(" \t\r\n"), to = text.find_last_not_of(" \t\r\n");
    return from == text.npos ? std::string() : text.substr(from, to - from + 1);
}

std::string take_word(std::string& rest) {
    rest = trimmed(rest);
    std::string word;
    std::size_t at = 0;
    bool single = false, twice = false;
    for (; at < rest.size(); ++at) {
        char c = rest[at];
        if (c == '\'' && !twice) {
            single = !single;
            continue;
        }
        if (c == '"' && !single) twice = !twice;
        if ((c == ' ' || c == '\t') && !single && !twice) break;
        word += c;
    }
    rest.erase(0, at);
    return word;
}

std::string bare_name(std::string text) {
    while (!text.empty() && (text.back() == ';' || text.back() == ' ')) text.pop_back();
    if (text.size() > 1 && text.front() == '"' && text.back() == '"') return text.substr(1, text.size() - 2);
    return text;
}

std::string lowered(std::string text) {
    for (char& c : text) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
    return text;
}

std::string path_of(std::string const& word) {
    std::string const path = bare_name(word);
    char const* const home = platform::home_directory();
    return home != nullptr && (path == "~" || path.starts_with("~/")) ? home + path.substr(1) : path;
}

std::string sql_string(std::string_view text) {
    std::string literal = text.find('\\') == text.npos ? "'" : " E'";
    for (char const c : text) literal.append(c == '\'' || c == '\\' ? 2 : 1, c);
    return literal + "'";
}

bool truth_of(std::string const& word) {
    std::string const lower = lowered(word);
    auto const begins = [&](std::string_view whole) { return !lower.empty() && whole.starts_with(lower); };
    if (begins("true") || begins("yes") || lower == "on" || lower == "1") return true;
    if (begins("false") || begins("no") || lower == "off" || lower == "0") return false;
    throw command_error("\"" + word + "\" is neither true nor false");
}

std::size_t count_of(std::string const& word) {
    unsigned count = 0;
    if (!parse_whole(word, count)) throw command_error("\"" + word + "\" is not an integer");
    return count;
}

double seconds_of(std::string const& word) {
    double seconds = 0;
    if (!parse_whole(word, seconds) || !(seconds >= 0 && seconds <= 86400))
        throw command_error("\"" + word + "\" is not a number of seconds");
    return seconds;
}

}  // namespace phantomsql
