/// @file Implements the tokenizer. The first character selects the forms that may begin there. They are tried in a fixed
/// order, and the first one that matches takes as much text as it can.
#pragma once

#include <phantomdb/functions/text_search/characters.hpp>
#include <phantomdb/functions/text_search/tokenizer.hpp>

namespace phantomdb::text_search {

namespace {

constexpr token_type type_by_classes(unsigned classes, token_type ascii, token_type letters, token_type with_digits) {
    return classes == ascii_letter_class ? ascii : (classes & digit_class) == 0 ? letters : with_digits;
}

constexpr bool is_url_character(char c) { return c > ' ' && c < 0x7f && !is_one_of(c, "\"<>\\^`{|}"); }
constexpr bool begins_file_name(char c) { return is_ascii_alphanumeric(c) || c == '_'; }
constexpr bool begins_xml_name(char c) { return is_ascii_letter(c) || c == ':' || c == '_'; }

}  // namespace

token tokenizer::take(token_type type, std::size_t end) {
    std::size_t const begin = std::exchange(at_, end);
    return {type, text_.substr(begin, end - begin)};
}

token tokenizer::next() {
    if (at_ >= text_.size()) return {};
    if (at_ < url_end_)
        return at_ < host_end_ ? take(token_type::host, host_end_) : take(token_type::url_path, url_end_);
    if (is_in_hyphenated_word_) {
        if (token const part = hyphenated_part()) return part;
        is_in_hyphenated_word_ = false;
    }
    char const first = text_[at_];
    if (first == '<') {
        if (std::size_t const end = tag_end()) return take(token_type::tag, end);
        if (at_ == text_.size()) return {};
    }
    if (is_in_script_) return take(token_type::blank, std::min(text_.find('<', at_ + 1), text_.size()));
    if ((class_at(text_, at_) & alphanumeric_classes) != 0) return word_or_number();
    if ((first == '-' || first == '+') && is_digit(byte(at_ + 1))) return number(at_ + 1);
    if (first == '&') {
        if (std::size_t const end = entity_end()) return take(token_type::entity, end);
    } else if (first == '/' || first == '~' || (first == '.' && !begins_file_name(byte(at_ + 1)))) {
        if (std::size_t const end = path_end(at_, false)) return take(token_type::file, end);
    }
    return blank();
}

token tokenizer::blank() {
    std::size_t end = at_ + character_size(text_[at_]);
    while (end < text_.size() && (class_at(text_, end) & alphanumeric_classes) == 0 && !is_one_of(text_[end], "<-+&/"))
        end += character_size(text_[end]);
    return take(token_type::blank, end);
}

// ---- words and numbers ----

tokenizer::run tokenizer::run_at(std::size_t at) const {
    unsigned classes = 0;
    for (; is_ascii_letter(byte(at)); ++at) classes = ascii_letter_class;
    for (unsigned next_class = class_at(text_, at); next_class != 0; next_class = class_at(text_, at)) {
        classes |= next_class;
        at += character_size(text_[at]);
    }
    return {at, classes};
}

token tokenizer::word_or_number() {
    // Such a number ends within its run, so measuring the run first would take quadratic time.
    if (is_digit(text_[at_]) && exponent_end(skip_digits(at_)) != 0) return number(at_);
    run const word = run_at(at_);
    auto const type = type_by_classes(word.classes, token_type::asciiword, token_type::word, token_type::numword);
    char const follower = byte(word.end);
    if (follower == ' ' && type != token_type::numword) return take(type, word.end);
    if (type != token_type::word) {
        if (token const host = address()) return host;
        if (std::size_t const end = email_end(word.end)) return take(token_type::email, end);
        if (follower == '/' || (follower == '.' && word.classes != digit_class)) {
            if (std::size_t const end = path_end(word.end, true); end > word.end) return take(token_type::file, end);
        }
    }
    if (word.classes == digit_class) return number(at_);
    if (type == token_type::asciiword && text_.substr(word.end).starts_with("://"))
        return take(token_type::protocol, word.end + 3);
    if (token const whole = hyphenated_word(word)) return whole;
    return take(type, word.end);
}

std::size_t tokenizer::skip_digits(std::size_t at) const {
    while (is_digit(byte(at))) ++at;
    return at;
}

std::size_t tokenizer::exponent_end(std::size_t at) const {
    if (byte(at) != 'e' && byte(at) != 'E') return 0;
    at += is_one_of(byte(at + 1), "+-") ? 2 : 1;
    return is_digit(byte(at)) ? skip_digits(at) : 0;
}

token tokenizer::number(std::size_t first_digit) {
    bool const has_sign = first_digit > at_;
    std::size_t end = skip_digits(first_digit), dots = 0;
    for (; byte(end) == '.' && is_digit(byte(end + 1)); ++dots) end = skip_digits(end + 1);
    if (dots > 1) return has_sign ? take(token_type::blank, first_digit) : take(token_type::version, end);
    if (std::size_t const exponent = exponent_end(end)) return take(token_type::sfloat, exponent);
    if (dots == 1) return take(token_type::decimal, end);
    return take(has_sign ? token_type::signed_integer : token_type::unsigned_integer, end);
}

token tokenizer::hyphenated_word(run first) {
    run whole = first;
    while (byte(whole.end) == '-' && (class_at(text_, whole.end + 1) & alphanumeric_classes) != 0) {
        run const part = run_at(whole.end + 1);
        if (part.classes == digit_class) break;
        whole = {part.end, whole.classes | part.classes};
    }
    if (whole.end == first.end) return {};
    is_in_hyphenated_word_ = true;
    return {type_by_classes(whole.classes, token_type::asciihword, token_type::hword, token_type::numhword),
            text_.substr(at_, whole.end - at_)};
}

token tokenizer::hyphenated_part() {
    if (text_[at_] == '-' && class_at(text_, at_ + 1) != 0) return take(token_type::blank, at_ + 1);
    run const part = run_at(at_);
    if ((class_at(text_, at_) & alphanumeric_classes) == 0 || part.classes == digit_class) return {};
    return take(
        type_by_classes(part.classes, token_type::hword_asciipart, token_type::hword_part, token_type::hword_numpart),
        part.end);
}

// ---- hosts, email addresses, URLs and paths ----

/// A host name ends with a dot and a label of two or more letters.
tokenizer::labels tokenizer::labels_at(std::size_t at) const {
    labels chain{at, 0};
    for (bool follows_dot = false; is_ascii_alphanumeric(byte(at)); follows_dot = byte(at++) == '.') {
        std::size_t const begin = at;
        bool has_digit = false;
        for (; is_ascii_alphanumeric(byte(at)); ++at) has_digit |= is_digit(text_[at]);
        chain.end = at;
        if (follows_dot && !has_digit && at - begin >= 2)
            chain.host_end = byte(at) == ':' && is_digit(byte(at + 1)) ? skip_digits(at + 1) : at;
        if (!is_one_of(byte(at), ".-_")) break;
    }
    return chain;
}

std::size_t tokenizer::email_end(std::size_t at_sign) const {
    if (byte(at_sign) != '@') return 0;
    bool const is_number = is_digit(byte(at_sign + 1)) && exponent_end(skip_digits(at_sign + 1)) != 0;
    return is_number ? 0 : labels_at(at_sign + 1).host_end;
}

token tokenizer::address() {
    if (at_ < no_address_before_) return {};
    labels const chain = labels_at(at_);
    if (std::size_t const end = email_end(chain.end)) return take(token_type::email, end);
    if (chain.host_end == 0) {
        no_address_before_ = chain.end;
        return {};
    }
    if (byte(chain.host_end) != '/' || !is_url_character(byte(chain.host_end + 1)))
        return take(token_type::host, chain.host_end);
    host_end_ = url_end_ = chain.host_end;
    while (is_url_character(byte(url_end_))) ++url_end_;
    return {token_type::url, text_.substr(at_, url_end_ - at_)};
}

/// A component is a name, which may follow "." or "~", or it is one of ".", ".." and "~". Only a name or ".." ends a path.
std::size_t tokenizer::path_end(std::size_t at, bool follows_name) {
    std::size_t end = 0;
    auto const take_name = [&] {
        while (begins_file_name(byte(at)) || byte(at) == '-' || (byte(at) == '.' && begins_file_name(byte(at + 1))))
            ++at;
        end = at;
    };
    if (follows_name) take_name();
    if (byte(at) == '/') {
        if (at++ < no_path_before_) return end;
    } else if (follows_name) {
        return end;
    }
    do {
        if (byte(at) == '.' && byte(at + 1) == '.') {
            at += 2;
            if (at == text_.size() || byte(at) == '/' || packed::begins_with_space(text_.substr(at))) end = at;
            continue;
        }
        if (byte(at) == '.' || byte(at) == '~') ++at;
        else if (!begins_file_name(byte(at))) break;
        if (begins_file_name(byte(at))) take_name();
    } while (byte(at++) == '/');
    no_path_before_ = at;
    return end;
}

// ---- markup ----

std::size_t tokenizer::skip_xml_name(std::size_t at) const {
    while ((class_at(text_, at) & alphanumeric_classes) != 0 || is_one_of(byte(at), ":_.-"))
        at += character_size(text_[at]);
    return at;
}

std::size_t tokenizer::entity_end() const {
    std::size_t begin = at_ + 1, end = begin;
    if (begins_xml_name(byte(begin))) {
        end = skip_xml_name(begin);
    } else if (byte(begin) == '#') {
        bool const is_hexadecimal = is_one_of(byte(begin + 1), "xX");
        begin += is_hexadecimal ? 2 : 1;
        end = is_hexadecimal ? text_.find_first_not_of("0123456789abcdefABCDEF", begin) : skip_digits(begin);
    }
    return end > begin && byte(end) == ';' ? end + 1 : 0;
}

std::size_t tokenizer::tag_end() {
    std::string_view const rest = text_.substr(at_);
    if (rest.starts_with("<!--")) {
        std::size_t const close = has_no_comment_end_ ? rest.npos : rest.find("-->", 4);
        has_no_comment_end_ = close == rest.npos;
        return has_no_comment_end_ ? 0 : at_ + close + 3;
    }
    if (rest.starts_with("<!D") || rest.starts_with("<!d") || rest.starts_with("<?x")) return attributes_end(at_ + 3);
    bool const closes = rest.starts_with("</");
    std::size_t const begin = at_ + (closes ? 2 : 1);
    if (closes ? !is_ascii_letter(byte(begin)) : !begins_xml_name(byte(begin))) return 0;
    std::size_t const end = skip_xml_name(begin);
    if (byte(end) == '/') return byte(end + 1) == '>' ? end + 2 : 0;
    if (byte(end) != '>' && !packed::begins_with_space(text_.substr(end))) return 0;
    std::string const name = lower_case(text_.substr(begin, end - begin));
    if (name.size() == end - begin && (name == "script" || name == "style")) is_in_script_ = !closes;
    return attributes_end(end);
}

std::size_t tokenizer::attributes_end(std::size_t at) {
    char quote = 0;
    bool follows_escape = false;
    for (; at < text_.size(); at += character_size(text_[at])) {
        char const c = text_[at];
        // In PostgreSQL, a backslash directly after an escaped character escapes nothing.
        follows_escape = quote != 0 && c == '\\' && !follows_escape && at + 1 < text_.size();
        if (follows_escape) ++at;
        else if (quote != 0) quote = c == quote ? '\0' : quote;
        else if (c == '>') return at + 1;
        else if (c == '"' || c == '\'') quote = c;
        else if (!is_ascii_alphanumeric(c) && !is_one_of(c, "=-_#/:.&?%~") &&
                 !packed::begins_with_space(text_.substr(at)))
            return 0;
    }
    if (follows_escape) at_ = text_.size();  // PostgreSQL drops an unfinished tag that ends in this way.
    return 0;
}

}  // namespace phantomdb::text_search
