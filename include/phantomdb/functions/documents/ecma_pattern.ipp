/// @file Translates a regular expression of ECMA-262 into one of SQL that matches the same texts.
///
/// Only whether there is a match counts, so lazy quantifiers become greedy ones. Every class of characters is written
/// out as ranges, because `\w`, `\d`, `\s` and `.` have other members in SQL.
#pragma once

#include <phantomdb/env/per_thread.hpp>
#include <phantomdb/functions/collation_library.hpp>
#include <phantomdb/functions/documents/ecma_pattern.hpp>
#include <phantomdb/functions/documents/filter.hpp>
#include <phantomdb/functions/regex/character_set.hpp>
#include <phantomdb/value/letter_case.hpp>
#include <phantomdb/value/packed/forms.hpp>

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::documents {

namespace {

/// Translates one pattern.
class ecma_translator {
public:
    explicit ecma_translator(std::string_view pattern) : rest_(pattern), has_references_(has_reference(pattern)) {}

    /// Returns nothing if the pattern is not valid in ECMA-262.
    std::optional<std::string> run() {
        try {
            std::string translated = alternatives();
            require(rest_.empty());
            return translated;
        } catch (syntax_failure const&) {
            return std::nullopt;
        }
    }

private:
    using set = exec::regex::character_set;
    struct syntax_failure {};
    struct group {
        std::string_view name;
        int number_in_sql = 0;  ///< It is not 0 once the group has certainly matched, and exactly once.
    };
    static constexpr std::int64_t most_repetitions = 255, unbounded = -1;
    static constexpr char32_t last_code_point = 0x10ffff;

    static void require(bool condition) {
        if (!condition) throw syntax_failure();
    }
    static bool has_reference(std::string_view pattern) {
        for (std::size_t at = pattern.find('\\'); at < pattern.size() - 1 && at != pattern.npos;
             at = pattern.find('\\', at + 2)) {
            if (pattern[at + 1] == 'k' || (pattern[at + 1] >= '1' && pattern[at + 1] <= '9')) return true;
        }
        return false;
    }
    [[noreturn]] static void throw_too_complex() {
        throw error(errc::invalid_regular_expression, "invalid regular expression: regular expression is too complex");
    }
    bool take(std::string_view prefix) { return packed::take(rest_, prefix); }
    char32_t take_character() {
        require(!rest_.empty());
        std::size_t size = 0;
        char32_t const c = utf8::next(rest_, size);
        rest_.remove_prefix(size);
        return c;
    }
    std::string_view take_until(char end) {
        std::size_t const size = rest_.find(end);
        require(size != rest_.npos && size > 0);
        std::string_view const part = rest_.substr(0, size);
        rest_.remove_prefix(size + 1);
        return part;
    }

    // ---- structure ----

    std::string alternatives() {
        constexpr int deepest = 200;
        if (++depth_ > deepest) throw_too_complex();
        std::string out;
        while (!rest_.empty() && rest_[0] != ')') {
            if (!take("|")) {
                out += term();
                if (out.size() > (std::size_t{4} << 20)) throw_too_complex();
                continue;
            }
            out += '|';
            if (depth_ > 1) continue;
            for (group& earlier : groups_) earlier.number_in_sql = 0;
        }
        --depth_;
        return out;
    }

    std::string until_parenthesis() {
        std::string inner = alternatives();
        require(take(")"));
        return inner + ')';
    }

    std::string term() {
        if (take("^")) return "^";
        if (take("$")) return "$";
        if (take("\\b")) return word_boundary(true);
        if (take("\\B")) return word_boundary(false);
        for (char const* const opening : {"(?=", "(?!", "(?<=", "(?<!"}) {
            if (!take(opening)) continue;
            ++lookarounds_;
            std::string const inner = until_parenthesis();
            --lookarounds_;
            return opening + inner;
        }
        if (take("(?:")) return repeated("(?:" + until_parenthesis());
        return take("(") ? capturing_group() : repeated(atom());
    }

    static std::string word_boundary(bool is_boundary) {
        std::string const word = "[0-9A-Z_a-z])";
        return "(?:(?<=" + word + (is_boundary ? "(?!" : "(?=") + word + "|(?<!" + word +
               (is_boundary ? "(?=" : "(?!") + word + ')';
    }

    /// ECMA-262 lets a reference to a group that did not match succeed, and SQL does not. So only the groups that match
    /// exactly once keep their captures.
    std::string capturing_group() {
        std::size_t const ordinal = groups_.size();
        groups_.push_back({take("?<") ? take_until('>') : std::string_view()});
        std::string const inner = until_parenthesis();
        std::size_t const left = rest_.size();
        std::string const whole = repeated("(?:" + inner);
        if (!has_references_ || depth_ > 1 || rest_.size() != left) return whole;
        groups_[ordinal].number_in_sql = ++captures_;
        return '(' + inner;
    }

    std::string back_reference(std::size_t ordinal) const {
        if (ordinal < groups_.size() && groups_[ordinal].number_in_sql != 0 && lookarounds_ == 0)
            return "(?:\\" + std::to_string(groups_[ordinal].number_in_sql) + ')';
        throw error(errc::feature_not_supported,
                    "a back-reference in a JSON Schema pattern must refer to an earlier top-level group without a "
                    "quantifier, and must not be in a lookaround");
    }

    /// Applies the quantifier that follows, if any. Bounds beyond those of SQL are spread over several copies.
    std::string repeated(std::string const& item) {
        std::int64_t least = 0, most = unbounded;
        if (take("+")) least = 1;
        else if (take("?")) most = 1;
        else if (!take("*") && !take_bounds(least, most)) return item;
        take("?");
        require(most == unbounded || least <= most);
        if (std::max(least, most) / most_repetitions * std::ssize(item) > (1 << 20)) throw_too_complex();
        std::string out;
        do {
            std::int64_t const low = std::min(least, most_repetitions), high = std::min(most, most_repetitions);
            least -= low;
            if (most != unbounded) most -= high;
            out.append(item).append("{").append(std::to_string(low)).append(",");
            out.append(high == unbounded ? "" : std::to_string(high)).append("}");
        } while (least > 0 || most > 0);
        return out;
    }

    bool take_bounds(std::int64_t& least, std::int64_t& most) {
        if (rest_.size() < 2 || rest_[0] != '{' || !packed::is_digit(rest_[1])) return false;
        rest_.remove_prefix(1);
        most = least = packed::take_number(rest_);
        if (take(",")) most = packed::take_number(rest_);
        require(least >= 0 && take("}"));
        return true;
    }

    std::string atom() {
        require(std::string_view("*+?").find(rest_[0]) == rest_.npos);
        if (take(".")) return written(set({{'\n', '\n'}, {'\r', '\r'}, {0x2028, 0x2029}}).complement());
        if (take("[")) return written(bracket());
        if (take("\\k<")) {
            auto const named = std::ranges::find(groups_, take_until('>'), &group::name);
            return back_reference(static_cast<std::size_t>(named - groups_.begin()));
        }
        if (rest_.size() > 1 && rest_[0] == '\\' && rest_[1] >= '1' && rest_[1] <= '9') {
            rest_.remove_prefix(1);
            return back_reference(static_cast<std::size_t>(packed::take_number(rest_) - 1));
        }
        return written(take("\\") ? escape() : only(take_character()));
    }

    // ---- sets of characters ----

    static set only(char32_t c) { return set({{c, c}}); }
    static bool is_single(set const& members) {
        return members.ranges().size() == 1 && members.ranges()[0].first == members.ranges()[0].last;
    }

    static std::string written(set const& members) {
        std::string out;
        auto const add = [&](char32_t c) {
            out += "\\U";
            for (int shift = 28; shift >= 0; shift -= 4) out += "0123456789abcdef"[c >> shift & 15];
        };
        for (auto const [first, last] : members.ranges()) {
            if (first > last_code_point) break;
            add(first);
            if (last == first) continue;
            out += '-';
            add(std::min(last, last_code_point));
        }
        if (out.empty()) return "\\U00110000";  // no text has this character
        return is_single(members) ? out : '[' + out + ']';
    }

    set bracket() {
        bool const is_negated = take("^");
        auto const member = [&] {
            require(!rest_.starts_with("[:") || rest_.find(":]") == rest_.npos);  // a class of SQL
            return take("\\b") ? only('\b') : take("\\") ? escape() : only(take_character());
        };
        std::vector<exec::regex::character_range> ranges;
        while (!take("]")) {
            set const first = member();
            if (!is_single(first) || rest_.starts_with("-]") || !take("-")) {
                ranges.insert(ranges.end(), first.ranges().begin(), first.ranges().end());
                continue;
            }
            set const last = member();
            require(is_single(last) && first.ranges()[0].first <= last.ranges()[0].first);
            ranges.push_back({first.ranges()[0].first, last.ranges()[0].first});
        }
        return is_negated ? set(std::move(ranges)).complement() : set(std::move(ranges));
    }

    char32_t hexadecimal(std::size_t digits) {
        std::size_t const before = rest_.size();
        std::int64_t const code = packed::take_number(rest_, 16, digits);
        require(code >= 0 && before - rest_.size() == digits);
        return static_cast<char32_t>(code);
    }

    char32_t unicode_escape() {
        if (take("{")) {
            std::int64_t const code = packed::take_number(rest_, 16);
            require(code >= 0 && code <= std::int64_t{last_code_point} && take("}"));
            return static_cast<char32_t>(code);
        }
        char32_t const high = hexadecimal(4);
        std::string_view const after_high = rest_;
        if (high < 0xd800 || high > 0xdbff || rest_.starts_with("\\u{") || !take("\\u")) return high;
        char32_t const low = hexadecimal(4);
        if (low >= 0xdc00 && low <= 0xdfff) return 0x10000 + ((high - 0xd800) << 10) + (low - 0xdc00);
        rest_ = after_high;
        return high;
    }

    set property() {
        require(take("{"));
        std::string_view const name = take_until('}');
        require(std::ranges::all_of(name, [](char c) {
            return c == '_' || c == '=' || ((c & 0x80) == 0 && utf8::is_alphanumeric(static_cast<char32_t>(c)));
        }));
        if (exec::linked_unicode_property == nullptr)
            raise(errc::feature_not_supported, "Unicode properties in patterns need the library phantomdb::sql");
        std::vector<exec::regex::character_range> ranges;
        for (auto const& [first, last] : exec::linked_unicode_property(name)) ranges.push_back({first, last});
        require(!ranges.empty());
        return ranges;
    }

    /// Reads what follows a backslash. Any sign may be escaped, as in patterns without the flag `u`.
    set escape() {
        char32_t const c = take_character();
        auto const either = [&](set const& members) { return c >= 'a' ? members : members.complement(); };
        switch (c) {
            case 'd':
            case 'D': return either(set({{'0', '9'}}));
            case 'w':
            case 'W': return either(set({{'0', '9'}, {'A', 'Z'}, {'_', '_'}, {'a', 'z'}}));
            case 's':
            case 'S':
                return either(set({{'\t', '\r'},
                                   {' ', ' '},
                                   {0xa0, 0xa0},
                                   {0x1680, 0x1680},
                                   {0x2000, 0x200a},
                                   {0x2028, 0x2029},
                                   {0x202f, 0x202f},
                                   {0x205f, 0x205f},
                                   {0x3000, 0x3000},
                                   {0xfeff, 0xfeff}}));
            case 'p':
            case 'P': return either(property());
            case 'f': return only('\f');
            case 'n': return only('\n');
            case 'r': return only('\r');
            case 't': return only('\t');
            case 'v': return only('\v');
            case 'x': return only(hexadecimal(2));
            case 'u': return only(unicode_escape());
            case '0': return require(rest_.empty() || !packed::is_digit(rest_[0])), only(0);
            case 'c': {
                char32_t const letter = take_character() | 32;
                require(letter >= 'a' && letter <= 'z');
                return only(letter % 32);
            }
            default: return require(c >= 0x80 || !utf8::is_alphanumeric(c)), only(c);
        }
    }

    std::string_view rest_;
    bool has_references_;
    std::vector<group> groups_;
    int depth_ = 0, lookarounds_ = 0, captures_ = 0;
};

}  // namespace

bool matches_ecma_pattern(std::string_view text, std::string_view pattern) {
    constexpr std::size_t most_cached = 32;
    auto& translations = per_thread<std::map<std::string, std::optional<std::string>, std::less<>>, ecma_translator>();
    auto entry = translations.find(pattern);
    if (entry == translations.end()) {
        if (translations.size() >= most_cached) translations.clear();
        entry = translations.emplace(pattern, ecma_translator(pattern).run()).first;
    }
    return entry->second ? has_pattern(text, *entry->second, "s") : has_pattern(text, pattern);
}

}  // namespace phantomdb::documents
