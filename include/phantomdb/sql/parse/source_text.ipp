#include <phantomdb/sql/parse/source_text.hpp>

#include <algorithm>

namespace phantomdb::sql {

std::size_t constant_size(std::string_view text, std::size_t at) {
    token_reader reader(text, at);
    token const first = reader.next();
    std::size_t end = first.end();
    token next = reader.next();
    for (; next.text.starts_with('\'') && text.substr(end, next.begin - end).find('\n') != text.npos;
         next = reader.next())
        end = next.end();
    bool const has_escape = (first.text.starts_with("U&") || first.text.starts_with("u&")) && next.is_word("uescape");
    return (has_escape ? reader.next().end() : end) - at;
}

std::string_view parenthesized(std::string_view text, std::size_t from) {
    token_reader reader(text, from);
    token t = reader.next();
    while (!t.text.empty() && !t.is('(')) t = reader.next();
    std::size_t begin = t.end();
    int depth = 1;
    while (depth > 0) {
        t = reader.next();
        if (t.text.empty()) break;
        if (t.is('(')) ++depth;
        if (t.is(')')) --depth;
    }
    std::string_view inside = text.substr(begin, t.begin - begin);
    while (!inside.empty() && inside.back() == ' ') inside.remove_suffix(1);
    while (!inside.empty() && inside.front() == ' ') inside.remove_prefix(1);
    return inside;
}

std::string_view clause_text(std::string_view text, std::size_t from, std::vector<std::string_view> const& stops) {
    token_reader reader(text, from);
    token first = reader.next();
    std::size_t end = first.begin;
    int depth = 0;
    for (token t = first; !t.text.empty(); t = reader.next()) {
        if (depth == 0) {
            if (t.is(',') || t.is(';') || t.is(')')) break;
            bool stop = t.begin != first.begin &&
                        std::any_of(stops.begin(), stops.end(), [&](std::string_view word) { return t.is_word(word); });
            if (stop) break;
        }
        if (t.is('(') || t.is('[')) ++depth;
        if (t.is(')') || t.is(']')) --depth;
        end = t.end();
    }
    return text.substr(first.begin, end - first.begin);
}

std::size_t after_word(std::string_view text, std::size_t from, std::string_view word) {
    token_reader reader(text, from);
    int depth = 0;
    for (token t = reader.next(); !t.text.empty(); t = reader.next()) {
        if (depth == 0 && t.is_word(word)) return reader.next().begin;
        if (t.is('(')) ++depth;
        if (t.is(')')) --depth;
    }
    return std::string_view::npos;
}

std::string_view clause_behind(std::string_view text, std::string_view word, std::size_t location) {
    std::size_t begin = 0;
    token_reader reader(text);
    for (token t = reader.next(); !t.text.empty() && t.begin < location; t = reader.next()) {
        if (t.is_word(word)) begin = t.end();
    }
    return clause_text(text, begin);
}

std::string_view without_parentheses(std::string_view expression) {
    while (expression.starts_with('(')) {
        std::string_view const inside = parenthesized(expression, 0);
        if (inside.data() + inside.size() + 1 != expression.data() + expression.size()) break;
        expression = inside;
    }
    return expression;
}

std::vector<std::string_view> const& constraint_words() {
    static std::vector<std::string_view> const words{"constraint", "not",       "null",       "unique",
                                                     "primary",    "check",     "references", "generated",
                                                     "deferrable", "initially", "default",    "collate"};
    return words;
}

}  // namespace phantomdb::sql
