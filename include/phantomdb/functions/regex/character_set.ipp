/// @file Defines sets of characters, and which characters are letters.
#pragma once

#include <phantomdb/env/character_classes.hpp>
#include <phantomdb/functions/regex/character_set.hpp>
#include <phantomdb/value/letter_case.hpp>

#include <algorithm>
#include <array>
#include <cwctype>
#include <mutex>
#include <string>
#include <utility>

namespace phantomdb::exec::regex {

namespace {

constexpr char32_t last_of_unicode = 0x10ffff;

constexpr std::array<char const*, 14> set_names{"alnum", "alpha", "ascii", "blank", "cntrl", "digit",  "graph",
                                                "lower", "print", "punct", "space", "upper", "xdigit", "word"};

character_set make_named_set(std::string_view name) {
    if (name == "ascii") return character_set({{0, 0x7f}});
    bool const word = name == "word";
    std::string const known(word ? "alnum" : name);
    std::wctype_t const type = std::wctype(known.c_str());
    auto const is_in_system_class = env::character_class(known);
    auto const belongs = [&](char32_t c) {
        if (word && c == '_') return true;
        // C libraries disagree about the tab, and some lack the class of blanks.
        if (c == '\t') return known == "blank" || known == "space" || known == "cntrl";
        if (c < 0x80) return known == "blank" ? c == ' ' : std::iswctype(static_cast<wint_t>(c), type) != 0;
        if (is_in_system_class) return is_in_system_class(c);
        if (known == "lower") return utf8::to_upper(c) != c;
        if (known == "upper") return utf8::to_lower(c) != c;
        return (known == "alnum" || known == "alpha" || known == "graph" || known == "print") &&
               utf8::is_alphanumeric(c);
    };
    std::vector<character_range> ranges;
    for (char32_t c = 0; c <= last_of_unicode; ++c) {
        if (!belongs(c)) continue;
        if (!ranges.empty() && ranges.back().last + 1 == c) ranges.back().last = c;
        else ranges.push_back({c, c});
    }
    return character_set(std::move(ranges));
}

/// Every character that has another case.
std::vector<char32_t> const& cased_characters() {
    static std::vector<char32_t> const all = [] {
        std::vector<char32_t> found;
        for (char32_t c = 0; c <= last_of_unicode; ++c) {
            if (lower_case(c) != c || upper_case(c) != c) found.push_back(c);
        }
        return found;
    }();
    return all;
}

}  // namespace

character_set::character_set(std::vector<character_range> ranges) : ranges_(std::move(ranges)) {
    auto const before = [](character_range const& a, character_range const& b) { return a.first < b.first; };
    if (!std::is_sorted(ranges_.begin(), ranges_.end(), before)) std::sort(ranges_.begin(), ranges_.end(), before);
    std::size_t kept = 0;
    for (auto const& range : ranges_) {
        if (kept > 0 && range.first <= ranges_[kept - 1].last + 1) {
            ranges_[kept - 1].last = std::max(ranges_[kept - 1].last, range.last);
        } else {
            ranges_[kept++] = range;
        }
    }
    ranges_.resize(kept);
}

bool character_set::contains(char32_t c) const {
    auto const after = std::upper_bound(ranges_.begin(), ranges_.end(), c,
                                        [](char32_t x, auto const& range) { return x < range.first; });
    return after != ranges_.begin() && std::prev(after)->last >= c;
}

character_set character_set::complement() const {
    character_set result;
    char32_t next = 0;
    for (auto const& range : ranges_) {
        if (range.first > next) result.ranges_.push_back({next, range.first - 1});
        next = range.last + 1;
    }
    if (next <= last_character) result.ranges_.push_back({next, last_character});
    return result;
}

character_set character_set::with(character_set const& other) const {
    std::vector<character_range> ranges(ranges_.size() + other.ranges_.size());
    std::merge(ranges_.begin(), ranges_.end(), other.ranges_.begin(), other.ranges_.end(), ranges.begin(),
               [](character_range const& a, character_range const& b) { return a.first < b.first; });
    return character_set(std::move(ranges));
}

character_set character_set::without(char32_t c) const {
    return complement().with(character_set({{c, c}})).complement();
}

character_set character_set::with_both_cases() const {
    std::vector<character_range> ranges = ranges_;
    auto const add_cases = [&](char32_t c) {
        for (char32_t other : {lower_case(c), upper_case(c)}) {
            if (other != c) ranges.push_back({other, other});
        }
    };
    std::uint64_t size = 0;
    for (auto const& range : ranges_) size += std::uint64_t{range.last} - range.first + 1;
    if (size <= 200) {
        for (auto const& range : ranges_) {
            for (char32_t c = range.first; c <= range.last; ++c) add_cases(c);
        }
    } else {
        for (char32_t c : cased_characters()) {
            if (contains(c)) add_cases(c);
        }
    }
    return character_set(std::move(ranges));
}

character_set const* named_set(std::string_view name) {
    static std::array<std::once_flag, set_names.size()> made;
    static std::array<character_set, set_names.size()> sets;
    auto const found = std::find(set_names.begin(), set_names.end(), name);
    if (found == set_names.end()) return nullptr;
    auto const index = static_cast<std::size_t>(found - set_names.begin());
    std::call_once(made[index], [&] { sets[index] = make_named_set(name); });
    return &sets[index];
}

char32_t lower_case(char32_t c) {
    if (c < 0x80) return c >= 'A' && c <= 'Z' ? c + 32 : c;
    if (c > last_of_unicode) return c;
    if (auto const other = env::lower_case(c)) return *other;
    return utf8::to_lower(c);
}

char32_t upper_case(char32_t c) {
    if (c < 0x80) return c >= 'a' && c <= 'z' ? c - 32 : c;
    if (c > last_of_unicode) return c;
    if (auto const other = env::upper_case(c)) return *other;
    return utf8::to_upper(c);
}

std::optional<char32_t> character_of_name(std::string_view name) {
    // POSIX names the control characters, the digits and the punctuation of ASCII; some have two names.
    static constexpr std::pair<char const*, char> names[] = {
        {"NUL", 0},
        {"SOH", 1},
        {"STX", 2},
        {"ETX", 3},
        {"EOT", 4},
        {"ENQ", 5},
        {"ACK", 6},
        {"BEL", 7},
        {"alert", 7},
        {"BS", 8},
        {"backspace", 8},
        {"HT", 9},
        {"tab", 9},
        {"LF", 10},
        {"newline", 10},
        {"VT", 11},
        {"vertical-tab", 11},
        {"FF", 12},
        {"form-feed", 12},
        {"CR", 13},
        {"carriage-return", 13},
        {"SO", 14},
        {"SI", 15},
        {"DLE", 16},
        {"DC1", 17},
        {"DC2", 18},
        {"DC3", 19},
        {"DC4", 20},
        {"NAK", 21},
        {"SYN", 22},
        {"ETB", 23},
        {"CAN", 24},
        {"EM", 25},
        {"SUB", 26},
        {"ESC", 27},
        {"IS4", 28},
        {"FS", 28},
        {"IS3", 29},
        {"GS", 29},
        {"IS2", 30},
        {"RS", 30},
        {"IS1", 31},
        {"US", 31},
        {"space", ' '},
        {"exclamation-mark", '!'},
        {"quotation-mark", '"'},
        {"number-sign", '#'},
        {"dollar-sign", '$'},
        {"percent-sign", '%'},
        {"ampersand", '&'},
        {"apostrophe", '\''},
        {"left-parenthesis", '('},
        {"right-parenthesis", ')'},
        {"asterisk", '*'},
        {"plus-sign", '+'},
        {"comma", ','},
        {"hyphen", '-'},
        {"hyphen-minus", '-'},
        {"period", '.'},
        {"full-stop", '.'},
        {"slash", '/'},
        {"solidus", '/'},
        {"zero", '0'},
        {"one", '1'},
        {"two", '2'},
        {"three", '3'},
        {"four", '4'},
        {"five", '5'},
        {"six", '6'},
        {"seven", '7'},
        {"eight", '8'},
        {"nine", '9'},
        {"colon", ':'},
        {"semicolon", ';'},
        {"less-than-sign", '<'},
        {"equals-sign", '='},
        {"greater-than-sign", '>'},
        {"question-mark", '?'},
        {"commercial-at", '@'},
        {"left-square-bracket", '['},
        {"backslash", '\\'},
        {"reverse-solidus", '\\'},
        {"right-square-bracket", ']'},
        {"circumflex", '^'},
        {"circumflex-accent", '^'},
        {"underscore", '_'},
        {"low-line", '_'},
        {"grave-accent", '`'},
        {"left-brace", '{'},
        {"left-curly-bracket", '{'},
        {"vertical-line", '|'},
        {"right-brace", '}'},
        {"right-curly-bracket", '}'},
        {"tilde", '~'},
        {"DEL", 127},
    };
    for (auto const& [known, character] : names) {
        if (name == known) return static_cast<char32_t>(character);
    }
    return std::nullopt;
}

}  // namespace phantomdb::exec::regex
