/// @file Defines how the text of a tsquery is read. Nothing here is recursive, so nesting needs no stack.
#pragma once

#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/value/packed/tsquery.hpp>

namespace phantomdb::packed {

/// Takes operands and operators in the order of the text, and drops stop words. A dropped word still counts in the
/// distances of the phrase around it.
class tsquery_builder {
public:
    /// `text` is for error messages.
    explicit tsquery_builder(std::string_view text) : text_(text) {}

    void add_lexeme(tsquery_node node) {
        if (node.word.size() > lexeme_bytes_max)
            throw error(errc::program_limit_exceeded, "word is too long in tsquery: " + in_quotes(text_));
        node.word = words_.copy(node.word);
        postfix_.push_back(node);
        operands_.push_back({.is_present = true});
    }
    void add_stop_word() { operands_.emplace_back(); }
    void add_operator(tsquery_kind kind, std::uint16_t distance = 1) {
        if (kind != tsquery_kind::negation) reduce(precedence_of(kind));
        add_pending({.kind = kind, .distance = distance});
    }
    void open() { add_pending({}); }
    /// Returns false if no parenthesis is open.
    bool close() {
        reduce(0);
        if (pending_.empty()) return false;
        pending_.pop_back();
        return true;
    }

    /// Whether nothing was added, not even a stop word.
    bool is_blank() const { return operands_.empty() && pending_.empty(); }
    std::string finish() {
        reduce(0);
        std::ranges::reverse(postfix_);
        return tsquery_of(postfix_);
    }

private:
    /// `before` and `after` are the distances that were dropped at its ends. An absent operand has its width in both.
    struct operand {
        bool is_present = false;
        std::int64_t before = 0, after = 0;
    };

    static constexpr std::size_t max_nodes = 2'000'000;

    void add_pending(tsquery_node node) {
        check_cancelled();
        if (pending_.size() + postfix_.size() >= max_nodes)
            throw error(errc::program_limit_exceeded, "tsquery is too large");
        pending_.push_back(node);
    }
    void reduce(int precedence) {
        for (; !pending_.empty(); pending_.pop_back()) {
            tsquery_node const& node = pending_.back();
            if (node.is_lexeme() || precedence_of(node.kind) < precedence) return;
            if (node.is_binary()) join(node);
            else if (operands_.back().is_present) postfix_.push_back(node);
        }
    }

    void join(tsquery_node node) {
        operand const right = operands_.back();
        operands_.pop_back();
        operand& left = operands_.back();
        bool const has_both = left.is_present && right.is_present, has_any = left.is_present || right.is_present;
        if (node.kind == tsquery_kind::phrase) {
            std::int64_t const gap = left.after + node.distance + right.before;
            if (has_both) node.distance = phrase_distance(gap);
            left = {has_any, left.is_present ? left.before : gap, right.is_present ? right.after : gap};
        } else if (has_both) {
            left = {.is_present = true};
        } else if (right.is_present || (!has_any && right.before > left.before)) {
            left = right;
        }
        if (has_both) postfix_.push_back(node);
    }

    std::string_view text_;
    arena words_;
    std::vector<tsquery_node> postfix_;
    std::vector<tsquery_node> pending_;  ///< A lexeme stands for an open parenthesis here.
    std::vector<operand> operands_;
};

constexpr bool is_tsquery_operator(char c) { return std::string_view("!&|()<").find(c) != std::string_view::npos; }

/// Reads the syntax of the type and of `to_tsquery`. Throws `syntax_error`.
class tsquery_reader {
public:
    tsquery_reader(std::string_view text, tsquery_builder& into) : text_(text), rest_(text), into_(into) {}

    /// `add_operand` adds one operand to the builder for each word.
    void run(function_ref<void(tsquery_node const&)> add_operand) {
        skip_lexeme_spaces(rest_);
        if (rest_.empty()) return;
        do {
            check_cancelled();
            for (;;) {
                if (take_symbol("!")) into_.add_operator(tsquery_kind::negation);
                else if (take_symbol("(")) into_.open();
                else break;
            }
            require(!rest_.empty(), "no operand in tsquery");
            std::string const word = read_word();
            add_operand(with_modifiers(word));
            while (take_symbol(")")) require(into_.close());
        } while (read_operator());
        require(!into_.close());
    }

private:
    void require(bool condition, char const* complaint = "syntax error in tsquery") const {
        if (!condition) throw error(errc::syntax_error, complaint + (": " + in_quotes(text_)));
    }
    bool take_symbol(std::string_view symbol) {
        skip_lexeme_spaces(rest_);
        return take(rest_, symbol);
    }

    std::string read_word() {
        bool const is_quoted = take(rest_, "'");
        std::string word;
        for (;; rest_.remove_prefix(1)) {
            if (is_quoted && take(rest_, "'") && !rest_.starts_with('\'')) break;
            if (!is_quoted &&
                (rest_.empty() || begins_with_space(rest_) || rest_[0] == ':' || is_tsquery_operator(rest_[0])))
                break;
            require(!rest_.empty());
            take(rest_, "\\");
            require(!rest_.empty(), "there is no escaped character");
            word += rest_[0];
        }
        require(!word.empty());
        return word;
    }

    tsquery_node with_modifiers(std::string_view word) {
        tsquery_node node{.word = word};
        if (!take(rest_, ":")) return node;
        for (; !rest_.empty(); rest_.remove_prefix(1)) {
            if (rest_[0] == '*') node.is_prefix = true;
            else if (auto const weight = weight_of_letter(rest_[0]))
                node.weights |= static_cast<std::uint8_t>(1u << *weight);
            else break;
        }
        return node;
    }

    bool read_operator() {
        if (rest_.empty()) return false;
        if (take(rest_, "&")) into_.add_operator(tsquery_kind::conjunction);
        else if (take(rest_, "|")) into_.add_operator(tsquery_kind::disjunction);
        else into_.add_operator(tsquery_kind::phrase, read_distance());
        return true;
    }

    std::uint16_t read_distance() {
        require(take(rest_, "<") && !rest_.empty() && (rest_[0] == '-' || is_digit(rest_[0])));
        std::uint16_t const distance = phrase_distance(take(rest_, "-") ? 1 : take_number(rest_));
        require(take(rest_, ">") && !rest_.empty());
        return distance;
    }

    std::string_view text_, rest_;
    tsquery_builder& into_;
};

}  // namespace phantomdb::packed
