/// @file Defines how bracket expressions are read.
#pragma once

#include <phantomdb/functions/regex/lexer.hpp>
#include <phantomdb/value/letter_case.hpp>

#include <string>

namespace phantomdb::exec::regex {

namespace {

constexpr char const* unbalanced_brackets = "brackets [] not balanced";

std::string as_utf8(std::u32string const& text) {
    std::string result;
    for (char32_t c : text) append_utf8(result, c);
    return result;
}

}  // namespace

token lexer::bracket() {
    std::u32string_view const rest = std::u32string_view(text_).substr(at_);
    if (rest.starts_with(U"[:<:]]") || rest.starts_with(U"[:>:]]")) {
        at_ += 6;
        token result;
        result.what = token::kind::assertion;
        result.place = rest[2] == '<' ? assertion::word_begin : assertion::word_end;
        return result;
    }
    bool const negated = take('^');
    // In front, `]` and `-` stand for themselves.
    character_set members;
    for (bool first = true;; first = false) {
        if (at_end()) invalid_expression(unbalanced_brackets);
        if (sees(']') && !first) break;
        if (sees('-') && !first && !sees(']', 1)) {
            invalid_expression(at_end(1) ? unbalanced_brackets : "invalid character range");
        }
        members = members.with(bracket_item());
    }
    ++at_;
    if (negated && options_.newline_stops_dot) members = members.with(character_set({{'\n', '\n'}}));
    return class_of(std::move(members), negated);
}

/// What `[.name.]` and its like hold. The opening delimiter is read already.
std::u32string lexer::bracket_name(char32_t delimiter) {
    std::u32string name;
    while (!(sees(delimiter) && sees(']', 1))) {
        if (at_end()) invalid_expression(unbalanced_brackets);
        name += text_[at_++];
    }
    at_ += 2;
    return name;
}

/// A character that may begin or end a range.
char32_t lexer::bracket_end_point() {
    char32_t const c = text_[at_++];
    if (c == '\\' && advanced()) {
        if (at_end()) invalid_expression("invalid escape \\ sequence");
        char32_t const escaped_one = text_[at_++];
        bool const refers = escaped_one >= '1' && escaped_one <= '9' && referred_group();
        auto const escaped = refers ? std::nullopt : escaped_character(escaped_one);
        if (!escaped) invalid_expression("invalid escape \\ sequence");
        return *escaped;
    }
    if (c != '[') return c;
    if (at_end()) invalid_expression(unbalanced_brackets);
    if (!take('.')) return c;
    std::u32string const name = bracket_name('.');
    if (name.size() == 1) return name[0];
    auto const named = character_of_name(as_utf8(name));
    if (!named) invalid_expression("invalid collating element");
    return *named;
}

/// One character, a range, or a class.
character_set lexer::bracket_item() {
    auto const is_class = [&] {
        if (sees('[') && (sees(':', 1) || sees('=', 1))) return true;
        return advanced() && sees('\\') && !at_end(1) &&
               std::u32string_view(U"dDsSwW").find(text_[at_ + 1]) != std::u32string_view::npos;
    };
    if (is_class()) {
        char32_t const kind = text_[at_ + 1];
        at_ += 2;
        if (kind == ':') {
            std::string name = as_utf8(bracket_name(':'));
            if (options_.ignore_case && (name == "upper" || name == "lower")) name = "alpha";
            character_set const* const found = named_set(name);
            if (!found) invalid_expression("invalid character class");
            // PostgreSQL's control characters are the same in every locale.
            if (name == "cntrl" && is_ascii_only_) return character_set({{0, 0x1f}, {0x7f, 0x9f}});
            return in_locale(*found);
        }
        if (kind == '=') {
            std::u32string const name = bracket_name('=');
            if (name.size() == 1) return character(name[0]).members;
            auto const named = character_of_name(as_utf8(name));
            if (!named) invalid_expression("invalid collating element");
            return character(*named).members;
        }
        --at_;
        return escape().members;
    }
    char32_t const first = bracket_end_point();
    if (!sees('-') || sees(']', 1)) return character(first).members;
    ++at_;
    if (at_end()) invalid_expression(unbalanced_brackets);
    if (is_class()) invalid_expression("invalid character range");
    char32_t const last = bracket_end_point();
    if (at_end()) invalid_expression(unbalanced_brackets);
    if (first > last) invalid_expression("invalid character range");
    character_set const range({{first, last}});
    return options_.ignore_case ? in_locale(range).with_both_cases().with(range) : range;
}

}  // namespace phantomdb::exec::regex
