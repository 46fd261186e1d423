/// @file Defines the forms of `ltree`, a path of labels, and of its patterns `lquery` and `ltxtquery`.
///
/// A value is its canonical text. A dot sorts before every character of a label, so paths sort by their bytes.
#pragma once

#include <phantomdb/env/stack_left.hpp>
#include <phantomdb/value/letter_case.hpp>
#include <phantomdb/value/packed/forms.hpp>
#include <phantomdb/value/utf8.hpp>

#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::packed {

inline constexpr std::size_t max_path_levels = 65535;

inline void check_path_levels(std::size_t count) {
    if (count <= max_path_levels) return;
    throw error(errc::program_limit_exceeded,
                "number of ltree levels (" + std::to_string(count) + ") exceeds the maximum allowed (65535)");
}

/// A label with the modifiers `%`, `@` and `*`.
struct label_pattern {
    std::string_view name;
    bool by_words = false, ignores_case = false, is_prefix = false;

    std::string text() const {
        return std::string(name) + (by_words ? "%" : "") + (ignores_case ? "@" : "") + (is_prefix ? "*" : "");
    }
};

/// What stands between two dots of an lquery.
struct level_pattern {
    std::vector<label_pattern> choices;  ///< none: `*`
    bool is_negated = false, shows_count = false;
    std::size_t least = 1, most = 1;

    std::string text() const {
        std::string out = choices.empty() ? "*" : is_negated ? "!" : "";
        for (auto const& choice : choices) out += (&choice == choices.data() ? "" : "|") + choice.text();
        if (!shows_count) return out;
        if (least == most) return out + '{' + std::to_string(least) + '}';
        return out + '{' + (least == 0 ? "" : std::to_string(least)) + ',' +
               (most == max_path_levels ? "" : std::to_string(most)) + '}';
    }
};

/// A step of an ltxtquery in postfix order: `!`, `&`, `|`, or 0 for a label.
struct label_search_step {
    char sign = 0;
    label_pattern label{};
};

/// Reads valid UTF-8 as one of the three types. Results point into the text. 42601 for bad syntax.
class label_reader {
public:
    label_reader(type_id type, std::string_view text) : type_(type), text_(text), rest_(text) {}

    void check_path() {
        if (rest_.empty()) return;
        std::size_t count = 0;
        do {
            read_label();
            ++count;
        } while (take(rest_, "."));
        if (!rest_.empty()) fail();
        check_path_levels(count);
    }

    std::vector<level_pattern> read_levels() {
        std::vector<level_pattern> levels;
        do {
            levels.push_back(read_level());
            check_path_levels(levels.size());
        } while (take(rest_, "."));
        if (!rest_.empty()) fail();
        return levels;
    }

    std::vector<label_search_step> read_search() {
        read_disjunction();
        if (!rest_.empty()) fail();
        return std::move(steps_);
    }

private:
    [[noreturn]] void fail() const {
        if (type_ == type_id::ltxtquery) throw error(errc::syntax_error, "syntax error");
        std::string const message = std::string(facts(type_).name) + " syntax error";
        if (rest_.empty()) throw error(errc::syntax_error, message).with_detail("Unexpected end of input.");
        std::size_t const position = character_count(text_) - character_count(rest_) + 1;
        throw error(errc::syntax_error, message + " at character " + std::to_string(position));
    }

    std::string_view read_label() {
        constexpr sqlstate label_too_long{"42622"};
        std::size_t end = 0;
        for (std::size_t at = 0; at < rest_.size(); end = at) {
            if (char32_t const c = utf8::next(rest_, at); c != '_' && !utf8::is_alphanumeric(c)) break;
        }
        if (end == 0) fail();
        std::string_view const label = rest_.substr(0, end);
        if (character_count(label) > 255) throw error(label_too_long, "label string is too long");
        rest_.remove_prefix(end);
        return label;
    }

    label_pattern read_pattern() {
        for (label_pattern pattern{read_label()};;) {
            if (take(rest_, "%")) pattern.by_words = true;
            else if (take(rest_, "@")) pattern.ignores_case = true;
            else if (take(rest_, "*")) pattern.is_prefix = true;
            else return pattern;
        }
    }

    std::size_t read_count(std::size_t if_missing) {
        if (rest_.empty() || !is_digit(rest_.front())) return if_missing;
        auto const count = static_cast<std::size_t>(take_number(rest_));
        if (count > max_path_levels) throw error(errc::program_limit_exceeded, "lquery syntax error");
        return count;
    }

    level_pattern read_level() {
        level_pattern level;
        if (take(rest_, "*")) {
            level.least = 0;
            level.most = max_path_levels;
        } else {
            level.is_negated = take(rest_, "!");
            do level.choices.push_back(read_pattern());
            while (take(rest_, "|"));
        }
        if (!take(rest_, "{")) return level;
        if (rest_.starts_with('}')) fail();
        level.least = read_count(0);
        level.most = take(rest_, ",") ? read_count(max_path_levels) : level.least;
        if (level.least > level.most)
            throw error(errc::syntax_error, "lquery syntax error").with_detail("Low limit is greater than high limit.");
        if (!take(rest_, "}")) fail();
        level.shows_count = !level.choices.empty() || level.least != 0 || level.most != max_path_levels;
        return level;
    }

    bool take_sign(std::string_view sign) {
        skip_spaces(rest_);
        return take(rest_, sign);
    }
    void read_disjunction() {
        for (read_conjunction(); take_sign("|"); steps_.push_back({'|'})) read_conjunction();
    }
    void read_conjunction() {
        for (read_operand(); take_sign("&"); steps_.push_back({'&'})) read_operand();
    }
    void read_operand() {
        constexpr std::size_t max_terms = 1000, reserve_bytes = 64 << 10;
        if (stack_left() < reserve_bytes) throw error(errc::statement_too_complex, "stack depth limit exceeded");
        if (take_sign("(")) {
            read_disjunction();
            if (!take_sign(")")) fail();
        } else if (++terms_ > max_terms) {
            throw error(errc::program_limit_exceeded, "ltxtquery is too large");
        } else if (take_sign("!")) {
            read_operand();
            steps_.push_back({'!'});
        } else {
            steps_.push_back({0, read_pattern()});
        }
    }

    type_id type_;
    std::string_view text_, rest_;
    std::vector<label_search_step> steps_;
    std::size_t terms_ = 0;
};

inline std::string text_of_search(std::vector<label_search_step> const& steps) {
    std::vector<std::pair<char, std::string>> operands;
    auto const pop = [&](char outer) {
        auto const [sign, text] = std::move(operands.back());
        operands.pop_back();
        return sign == '|' || (sign != 0 && outer == '!') ? "( " + text + " )" : text;
    };
    for (auto const& [sign, label] : steps) {
        std::string text = sign == 0 ? label.text() : pop(sign);
        if (sign != 0) text = sign == '!' ? sign + text : pop(sign) + ' ' + sign + ' ' + text;
        operands.emplace_back(sign, std::move(text));
    }
    return operands.back().second;
}

inline std::string canonical_labels(type_id type, std::string_view text) {
    label_reader reader(type, text);
    if (type == type_id::ltree) return reader.check_path(), std::string(text);
    if (type == type_id::ltxtquery) return text_of_search(reader.read_search());
    std::string out;
    for (auto const& level : reader.read_levels()) out += (out.empty() ? "" : ".") + level.text();
    return out;
}

/// The binary form is the version, 1, and the text.
inline constexpr forms ltree_forms{
    [](type_id type, std::string_view text, format_settings const&) { return canonical_labels(type, text); },
    [](std::string& out, type_id, std::string_view text, format_settings const&) { out += text; },
    [](type_id type, std::string_view bytes) {
        if (!take(bytes, "\1")) throw_bad_binary();
        check_utf8(bytes);
        return canonical_labels(type, bytes);
    },
    [](std::string& out, type_id, std::string_view text) { (out += '\1') += text; }};

}  // namespace phantomdb::packed
