/// @file Defines how a regular expression is cut into tokens. What is in brackets is read by lexer_bracket.ipp.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/functions/regex/lexer.hpp>
#include <phantomdb/value/letter_case.hpp>

#include <utility>

namespace phantomdb::exec::regex {

void invalid_expression(char const* reason) {
    throw error(errc::invalid_regular_expression, std::string("invalid regular expression: ") + reason);
}

namespace {

constexpr std::int32_t most_repetitions = 255;
constexpr char const *bad_escape = "invalid escape \\ sequence", *bad_bounds = "invalid repetition count(s)",
                     *bad_quantifier = "quantifier operand invalid";

constexpr bool is_ascii_letter(char32_t c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); }
bool is_space(char32_t c) { return c < 0x80 ? c == ' ' || (c >= 9 && c <= 13) : named_set("space")->contains(c); }

token quantifier_token(std::int32_t least, std::int32_t most, preference prefers) {
    token result;
    result.what = token::kind::quantifier;
    result.least = least;
    result.most = most;
    result.prefers = prefers;
    return result;
}

token place_token(assertion place) {
    token result;
    result.what = token::kind::assertion;
    result.place = place;
    return result;
}

token plain_token(token::kind what) {
    token result;
    result.what = what;
    return result;
}

}  // namespace

lexer::lexer(std::string_view pattern, options with) : options_(with) {
    is_ascii_only_ = pattern.starts_with(ascii_director);
    if (is_ascii_only_) pattern.remove_prefix(ascii_director.size());
    text_.reserve(pattern.size());
    for (std::size_t at = 0; at < pattern.size();) text_ += utf8::next(pattern, at);
    if (options_.language == dialect::literal) return;
    if (text_.starts_with(U"***") && text_.size() > 3) {
        if (text_[3] != '=' && text_[3] != ':') invalid_expression(bad_quantifier);
        options_.language = text_[3] == '=' ? dialect::literal : dialect::advanced;
        at_ = 4;
    }
    if (advanced()) read_embedded_options();
}

void lexer::read_embedded_options() {
    if (!sees('(') || !sees('?', 1) || at_end(2) || !is_ascii_letter(text_[at_ + 2])) return;
    at_ += 2;
    for (; !at_end() && is_ascii_letter(text_[at_]); ++at_) {
        switch (text_[at_]) {
            case 'b': options_.language = dialect::basic; break;
            case 'c': options_.ignore_case = false; break;
            case 'e': options_.language = dialect::extended; break;
            case 'i': options_.ignore_case = true; break;
            case 'm':
            case 'n': options_.newline_stops_dot = options_.newline_bounds_line = true; break;
            case 'p': options_.newline_stops_dot = true, options_.newline_bounds_line = false; break;
            case 'q': options_.language = dialect::literal; break;
            case 's': options_.newline_stops_dot = options_.newline_bounds_line = false; break;
            case 't': options_.expanded = false; break;
            case 'w': options_.newline_stops_dot = false, options_.newline_bounds_line = true; break;
            case 'x': options_.expanded = true; break;
            default: invalid_expression("invalid embedded option");
        }
    }
    if (!take(')')) invalid_expression("invalid embedded option");
}

void lexer::skip_blanks() {
    while (options_.expanded && !at_end()) {
        if (is_space(text_[at_]) && (text_[at_] < 0x80 || !is_ascii_only_)) {
            ++at_;
        } else if (text_[at_] == '#') {
            while (!at_end() && text_[at_] != '\n') ++at_;
        } else {
            return;
        }
    }
}

token lexer::next(std::uint32_t groups) {
    token result;
    groups_ = groups;
    if (options_.language == dialect::literal) {
        if (!at_end()) result = character(text_[at_++]);
    } else {
        skip_blanks();
        if (!at_end()) result = options_.language == dialect::basic ? basic() : advanced_or_extended();
    }
    before_ = result.what;
    return result;
}

character_set lexer::in_locale(character_set const& members) const {
    if (!is_ascii_only_) return members;
    return members.complement().with(character_set({{0x80, last_character}})).complement();
}

token lexer::character(char32_t c) const {
    token result;
    result.what = token::kind::set;
    // Only the two cases of a character count, not itself: the title case U+01C5 does not match U+01C5.
    if (options_.ignore_case && (c < 0x80 || !is_ascii_only_)) {
        char32_t const lower = lower_case(c), upper = upper_case(c);
        result.members = character_set({{lower, lower}, {upper, upper}});
    } else {
        result.members = character_set({{c, c}});
    }
    return result;
}

token lexer::class_of(character_set members, bool negated) const {
    token result;
    result.what = token::kind::set;
    result.members = negated ? members.complement() : std::move(members);
    return result;
}

token lexer::advanced_or_extended() {
    char32_t const c = text_[at_++];
    switch (c) {
        case '|': return plain_token(token::kind::bar);
        case '*': return quantifier(0, unbounded);
        case '+': return quantifier(1, unbounded);
        case '?': return quantifier(0, 1);
        case '{': skip_blanks(); return sees_digit() ? plain_token(token::kind::bounds) : character(c);
        case '(': return parenthesis();
        case ')': return plain_token(token::kind::close);
        case '[': return bracket();
        case '.': {
            auto const any = character_set::all();
            return class_of(options_.newline_stops_dot ? any.without('\n') : any, false);
        }
        case '^': return place_token(options_.newline_bounds_line ? assertion::line_begin : assertion::text_begin);
        case '$': return place_token(options_.newline_bounds_line ? assertion::line_end : assertion::text_end);
        case '\\':
            if (at_end()) invalid_expression(bad_escape);
            return advanced() ? escape() : character(text_[at_++]);
        default: return character(c);
    }
}

token lexer::basic() {
    char32_t const c = text_[at_++];
    bool const begins = before_ == token::kind::end || before_ == token::kind::open;
    switch (c) {
        case '*': return begins ? character(c) : quantifier(0, unbounded);
        case '[': return bracket();
        case '.': {
            auto const any = character_set::all();
            return class_of(options_.newline_stops_dot ? any.without('\n') : any, false);
        }
        case '^':
            if (!begins) return character(c);
            return place_token(options_.newline_bounds_line ? assertion::line_begin : assertion::text_begin);
        case '$':
            skip_blanks();
            if (!at_end() && !(sees('\\') && sees(')', 1))) return character(c);
            return place_token(options_.newline_bounds_line ? assertion::line_end : assertion::text_end);
        case '\\': break;
        default: return character(c);
    }
    if (at_end()) invalid_expression(bad_escape);
    char32_t const escaped = text_[at_++];
    switch (escaped) {
        case '{': return plain_token(token::kind::bounds);
        case '(': return plain_token(token::kind::open);
        case ')': return plain_token(token::kind::close);
        case '<': return place_token(assertion::word_begin);
        case '>': return place_token(assertion::word_end);
        default: break;
    }
    if (escaped < '1' || escaped > '9') return character(escaped);
    token result = plain_token(token::kind::reference);
    result.number = escaped - '0';
    return result;
}

token lexer::parenthesis() {
    if (!advanced() || !take('?')) return plain_token(token::kind::open);
    if (take(':')) return plain_token(token::kind::open_plain);
    if (take('#')) {
        while (!at_end() && text_[at_] != ')') ++at_;
        take(')');
        return next(groups_);
    }
    token result = plain_token(token::kind::open_look);
    result.behind = take('<');
    result.negated = sees('!');
    if (!take('!') && !take('=')) invalid_expression(bad_quantifier);
    return result;
}

token lexer::quantifier(std::int32_t least, std::int32_t most) {
    bool const reluctant = advanced() && take('?');
    return quantifier_token(least, most, reluctant ? preference::shortest : preference::longest);
}

std::int32_t lexer::bound() {
    std::int32_t value = 0;
    while (true) {
        skip_blanks();
        if (at_end()) invalid_expression("braces {} not balanced");
        if (!sees_digit()) return value;
        value = value * 10 + static_cast<std::int32_t>(text_[at_++] - '0');
        if (value > most_repetitions) invalid_expression(bad_bounds);
    }
}

token lexer::bounds() {
    std::int32_t const least = bound();
    std::int32_t most = least;
    bool const two = take(',');
    if (two) {
        std::size_t const before = at_;
        most = bound();
        if (most == 0 && (at_ == before || text_[at_ - 1] != '0')) most = unbounded;
    }
    if (most != unbounded && least > most) invalid_expression(bad_bounds);
    if (options_.language == dialect::basic && !take('\\')) invalid_expression(bad_bounds);
    if (!take('}')) invalid_expression(bad_bounds);
    bool const reluctant = advanced() && take('?');
    // `{m}` has one length to choose from, so what it repeats decides.
    return quantifier_token(least, most,
                            !two        ? preference::none
                            : reluctant ? preference::shortest
                                        : preference::longest);
}

char32_t lexer::number(unsigned base, std::size_t least_digits, std::size_t most_digits) {
    std::uint64_t value = 0;
    std::size_t digits = 0;
    for (; digits < most_digits && !at_end(); ++digits, ++at_) {
        char32_t const c = text_[at_];
        unsigned const digit = c >= '0' && c <= '9'   ? c - '0'
                               : c >= 'a' && c <= 'f' ? c - 'a' + 10
                               : c >= 'A' && c <= 'F' ? c - 'A' + 10
                                                      : 99;
        if (digit >= base) break;
        value = value * base + digit;
        if (value >= last_character) invalid_expression(bad_escape);
    }
    if (digits < least_digits) invalid_expression(bad_escape);
    return static_cast<char32_t>(value);
}

std::optional<char32_t> lexer::escaped_character(char32_t name) {
    switch (name) {
        case 'a': return 7;
        case 'b': return 8;
        case 'B': return '\\';
        case 'c':
            if (at_end()) invalid_expression(bad_escape);
            return text_[at_++] & 31;
        case 'e': return 27;
        case 'f': return 12;
        case 'n': return 10;
        case 'r': return 13;
        case 't': return 9;
        case 'u': return number(16, 4, 4);
        case 'U': return number(16, 8, 8);
        case 'v': return 11;
        case 'x': return number(16, 1, 255);
        default: break;
    }
    if (name >= '0' && name <= '9') {
        --at_;
        char32_t const value = number(8, 1, 3);
        if (value <= 0xff) return value;
        --at_;
        return value >> 3;
    }
    if (is_ascii_letter(name)) return std::nullopt;
    return name;
}

std::optional<std::uint32_t> lexer::referred_group() {
    // One digit always refers to a group; several do if there are so many groups.
    std::size_t const second = at_--;
    char32_t const group = number(10, 1, 255);
    if (at_ == second || group <= groups_) return group;
    at_ = second;
    return std::nullopt;
}

token lexer::escape() {
    char32_t const name = text_[at_++];
    switch (name) {
        case 'd': return class_of(in_locale(*named_set("digit")), false);
        case 'D': return class_of(in_locale(*named_set("digit")), true);
        case 's': return class_of(in_locale(*named_set("space")), false);
        case 'S': return class_of(in_locale(*named_set("space")), true);
        case 'w': return class_of(in_locale(*named_set("word")), false);
        case 'W': return class_of(in_locale(*named_set("word")), true);
        case 'A': return place_token(assertion::text_begin);
        case 'Z': return place_token(assertion::text_end);
        case 'm': return place_token(assertion::word_begin);
        case 'M': return place_token(assertion::word_end);
        case 'y': return place_token(assertion::word_edge);
        case 'Y': return place_token(assertion::no_word_edge);
        default: break;
    }
    if (name >= '1' && name <= '9') {
        if (auto const group = referred_group()) {
            token result = plain_token(token::kind::reference);
            result.number = *group;
            return result;
        }
    }
    auto const c = escaped_character(name);
    if (!c) invalid_expression(bad_escape);
    return character(*c);
}

}  // namespace phantomdb::exec::regex
