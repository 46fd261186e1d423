/// @file Defines `json_path`, the tree of a SQL/JSON path, and `json_path_parser`, which makes it from text.
#pragma once

#include <phantomdb/env/stack_left.hpp>
#include <phantomdb/value/packed/forms.hpp>

#include <utility>
#include <vector>

namespace phantomdb::packed {

// clang-format off
enum class path_kind : std::uint8_t {
    root, current, last, variable, literal, sign, arithmetic,                   // values
    key, any_key, any_element, subscripts, span, descendants, filter, method,   // steps, and `span` within `subscripts`
    logic, negation, comparison, exists, is_unknown, like_regex,                // predicates
};
// clang-format on

struct path_node {
    static constexpr std::int64_t last_level = UINT32_MAX;

    path_kind kind = path_kind::root;
    std::string text{};  ///< a name, an operator, a pattern; of a literal, its document
    std::vector<path_node> operands{};
    std::vector<path_node> steps{};  ///< applied in turn to what the node gives
    std::string flags{};             ///< of like_regex
    std::int64_t from_level = 0, to_level = last_level;
    int height = 0;  ///< bounded, as destructors recurse

    bool is_predicate() const { return kind >= path_kind::logic && steps.empty(); }
    bool is_number() const { return kind == path_kind::literal && document_view(text).is_number(); }
};

struct json_path {
    bool is_strict = false;
    path_node top;
};

inline void check_path_depth(int height = 0) {
    if (height > 500 || stack_left() < 64 * 1024)
        throw error(errc::statement_too_complex, "stack depth limit exceeded");
}

/// How tightly an operator between two operands binds; -1 for other text.
inline int path_priority(std::string_view symbol) {
    constexpr std::pair<std::string_view, int> priorities[] = {
        {"||", 0}, {"&&", 1},          {"==", 2}, {"!=", 2}, {"<", 2}, {"<=", 2}, {">", 2},
        {">=", 2}, {"starts with", 2}, {"+", 3},  {"-", 3},  {"*", 4}, {"/", 4},  {"%", 4}};
    for (auto const& [name, priority] : priorities) {
        if (name == symbol) return priority;
    }
    return -1;
}

/// Throws 42601 for wrong syntax, 54001 for a path that nests too deeply.
class json_path_parser {
public:
    explicit json_path_parser(std::string_view text) : rest_(text) {
        advance();
        if (token_ == token::end) throw invalid_input("jsonpath", text);
    }
    json_path parse() {
        bool const is_strict = !accept("lax") && accept("strict");
        json_path path{is_strict, expression(0)};
        require(token_ == token::end);
        return path;
    }

private:
    enum class token : std::uint8_t { end, symbol, word, string, number, variable };

    void require(bool condition) const {
        if (condition) return;
        throw error(
            errc::syntax_error,
            "syntax error at " + (token_ == token::end ? "end" : "or near " + in_quotes(text_)) + " of jsonpath input");
    }

    // ---- tokens ----

    bool at_letter() const {
        return !rest_.empty() && !is_space(rest_[0]) &&
               std::string_view("?%$.[]{}()|&!=<>@#,*:-+/\"").find(rest_[0]) == rest_.npos;
    }
    bool at_digit(std::size_t i = 0) const { return i < rest_.size() && is_digit(rest_[i]); }
    void keep(std::size_t count = 1) {
        require(rest_.size() >= count);
        text_ += rest_.substr(0, count);
        rest_.remove_prefix(count);
    }
    std::uint32_t code_point(std::size_t digits) {
        bool const in_braces = digits == 4 && take(rest_, "{");
        std::size_t const before = rest_.size();
        std::int64_t const code = take_number(rest_, 16, in_braces ? 6 : digits);
        require(code >= 0 && code <= 0x10ffff && (in_braces ? take(rest_, "}") : before - rest_.size() == digits));
        if (code == 0) throw error(errc::untranslatable_character, "unsupported Unicode escape sequence");
        return static_cast<std::uint32_t>(code);
    }
    void read_character() {
        if (take(rest_, "\\x")) return append_utf8(text_, code_point(2));
        if (take(rest_, "\\u")) {
            std::uint32_t const code = code_point(4);
            if (code >> 11 != 0x1b) return append_utf8(text_, code);
            std::uint32_t const low = code < 0xdc00 && take(rest_, "\\u") ? code_point(4) : 0;  // a pair of surrogates
            if (low >> 10 != 0x37)
                throw error(errc::invalid_text_representation, "invalid input syntax for type jsonpath");
            return append_utf8(text_, 0x10000 + ((code & 0x3ff) << 10 | (low & 0x3ff)));
        }
        bool const is_escaped = take(rest_, "\\");
        keep();
        if (auto const at = std::string_view("bfnrtv").find(text_.back()); is_escaped && at != rest_.npos)
            text_.back() = "\b\f\n\r\t\v"[at];
    }
    /// Leaves the number in the syntax of JSON.
    void read_number() {
        if (take(rest_, "0") || !at_digit()) text_ = "0";
        else
            while (at_digit()) keep();
        if (take(rest_, ".") && at_digit()) {
            for (text_ += '.'; at_digit();) keep();
        }
        if (take(rest_, "e") || take(rest_, "E")) {
            text_ += take(rest_, "+") || !take(rest_, "-") ? "e" : "e-";
            require(at_digit());
            while (at_digit()) keep();
        }
        require(!at_letter());
    }
    /// Moves to the next token, and returns the text of the one it leaves.
    std::string advance() {
        check_cancelled();
        std::string before = std::exchange(text_, {});
        token_ = token::end;
        for (skip_spaces(rest_); take(rest_, "/*"); skip_spaces(rest_)) {
            require(rest_.find("*/") != rest_.npos);
            rest_.remove_prefix(rest_.find("*/") + 2);
        }
        bool const has_dollar = take(rest_, "$");
        if (take(rest_, "\"")) {
            while (!take(rest_, "\"")) read_character();
            token_ = has_dollar ? token::variable : token::string;
        } else if (!has_dollar && at_digit(rest_.starts_with('.'))) {
            token_ = token::number;
            read_number();
        } else if (at_letter()) {
            while (at_letter()) read_character();
            token_ = has_dollar ? token::variable : token::word;
        } else if (has_dollar || !rest_.empty()) {
            token_ = token::symbol;
            if (has_dollar) text_ = "$";
            else if (take(rest_, "<>")) text_ = "!=";
            else keep(rest_.size() > 1 && (rest_.starts_with("**") || path_priority(rest_.substr(0, 2)) >= 0) ? 2 : 1);
        }
        return before;
    }
    bool accept(std::string_view wanted) {
        if ((token_ != token::symbol && token_ != token::word) || !detail::is_word(text_, wanted)) return false;
        advance();
        return true;
    }
    std::string string_constant() {
        require(token_ == token::string);
        return advance();
    }

    // ---- grammar ----

    static void adopt(path_node& parent, path_node child,
                      std::vector<path_node> path_node::* list = &path_node::operands) {
        check_path_depth(parent.height = std::max(parent.height, child.height + 1));
        (parent.*list).push_back(std::move(child));
    }
    /// A node over its first operand, which has to be a predicate, or not to be one.
    path_node over(path_kind kind, std::string text, path_node operand, bool of_predicate) const {
        require(operand.is_predicate() == of_predicate);
        path_node parent{kind, std::move(text)};
        adopt(parent, std::move(operand));
        return parent;
    }
    path_node in_parentheses() {
        require(accept("("));
        path_node inner = expression(0);
        require(accept(")"));
        return inner;
    }

    path_node expression(int least_priority) {
        path_node left = unary();
        for (;;) {
            if (least_priority <= 2 && accept("starts")) {
                require(accept("with") && (token_ == token::string || token_ == token::variable));
                left = over(path_kind::comparison, "starts with", std::move(left), false);
                adopt(left, primary());
            } else if (least_priority <= 2 && accept("like_regex")) {
                left = over(path_kind::like_regex, string_constant(), std::move(left), false);
                if (accept("flag")) left.flags = regex_flags(string_constant());
            }
            int const priority = token_ == token::symbol ? path_priority(text_) : -1;
            if (priority < least_priority) return left;
            auto const kind = priority < 2    ? path_kind::logic
                              : priority == 2 ? path_kind::comparison
                                              : path_kind::arithmetic;
            left = over(kind, advance(), std::move(left), priority < 2);
            adopt(left, expression(priority + 1));
            require(left.operands[1].is_predicate() == (priority < 2));
        }
    }
    static std::string regex_flags(std::string const& given) {
        std::string flags = "ismxq";
        if (given.find_first_not_of(flags) != given.npos)
            throw error(errc::syntax_error, "invalid input syntax for type jsonpath");
        std::erase_if(flags, [&](char flag) { return given.find(flag) == given.npos; });
        if (flags.ends_with('x'))
            throw error(errc::feature_not_supported,
                        "XQuery \"x\" flag (expanded regular expressions) is not implemented");
        return flags;
    }

    path_node unary() {
        check_path_depth();
        if (accept("!")) return over(path_kind::negation, "", unary(), true);
        if (accept("exists")) return over(path_kind::exists, "", in_parentheses(), false);
        if (bool const negates = accept("-"); negates || accept("+")) {
            path_node operand = unary();
            if (!operand.is_number() || !operand.steps.empty())
                return over(path_kind::sign, negates ? "-" : "+", std::move(operand), false);
            std::string const digits = to_text(document_view(operand.text));
            if (negates) operand.text = parse_document(digits[0] == '-' ? digits.substr(1) : '-' + digits);
            return operand;
        }
        path_node start = primary();
        if (start.is_predicate() && accept("is")) {
            require(accept("unknown"));
            return over(path_kind::is_unknown, "", std::move(start), true);
        }
        for (;;) {
            if (accept(".")) adopt(start, member(), &path_node::steps);
            else if (accept("[")) adopt(start, subscripts(), &path_node::steps);
            else if (accept("?")) adopt(start, filter(), &path_node::steps);
            else return start;
        }
    }

    path_node primary() {
        if (token_ == token::variable) return {path_kind::variable, advance()};
        if (token_ == token::string) {
            document_builder constant;
            constant.string(advance());
            return {path_kind::literal, constant.take()};
        }
        if (token_ == token::number || text_ == "true" || text_ == "false" || text_ == "null")
            return {path_kind::literal, parse_document(advance())};
        if (accept("$")) return {path_kind::root};
        if (accept("@")) {
            if (open_filters_ == 0) throw error(errc::syntax_error, "@ is not allowed in root expressions");
            return {path_kind::current};
        }
        if (!accept("last")) return in_parentheses();
        if (open_subscripts_ == 0) throw error(errc::syntax_error, "LAST is allowed only in array subscripts");
        return {path_kind::last};
    }

    std::int64_t level() {
        if (accept("last")) return path_node::last_level;
        require(token_ == token::number && detail::is_all_digits(text_));
        return detail::parse_integer(type_id::int4, advance());
    }
    path_node member() {
        if (accept("*")) return {path_kind::any_key};
        if (accept("**")) {
            path_node step{path_kind::descendants};
            if (!accept("{")) return step;
            step.from_level = level();
            step.to_level = accept("to") ? level() : step.from_level;
            require(accept("}"));
            return step;
        }
        if (token_ != token::word) return {path_kind::key, string_constant()};
        std::string const name = advance();
        for (char const* method : {"abs", "size", "type", "floor", "double", "ceiling", "keyvalue", "datetime"}) {
            if (!detail::is_word(name, method) || !accept("(")) continue;
            path_node step{path_kind::method, method};
            if (step.text == "datetime" && token_ == token::string) adopt(step, primary());
            require(accept(")"));
            return step;
        }
        return {path_kind::key, name};
    }
    path_node subscripts() {
        path_node step{accept("*") ? path_kind::any_element : path_kind::subscripts};
        ++open_subscripts_;
        for (bool more = step.kind == path_kind::subscripts; more; more = accept(",")) {
            path_node span = over(path_kind::span, "", expression(3), false);
            if (accept("to")) adopt(span, expression(3));
            require(!span.operands.back().is_predicate());
            adopt(step, std::move(span));
        }
        --open_subscripts_;
        require(accept("]"));
        return step;
    }
    path_node filter() {
        ++open_filters_;
        path_node step = over(path_kind::filter, "", in_parentheses(), true);
        --open_filters_;
        return step;
    }

    std::string_view rest_;
    token token_ = token::end;
    std::string text_;
    int open_filters_ = 0, open_subscripts_ = 0;
};

}  // namespace phantomdb::packed
