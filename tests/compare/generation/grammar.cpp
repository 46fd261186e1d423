#include "compare/generation/grammar.hpp"

#include <stdexcept>

namespace phantomdb::compare {
namespace {

/// Removes the longest prefix of `text` that consists of `characters`, and returns it.
std::string_view take_prefix(std::string_view& text, std::string_view characters) {
    std::string_view const prefix = text.substr(0, text.find_first_not_of(characters));
    text.remove_prefix(prefix.size());
    return prefix;
}

/// Removes "a|b}" from the start of `text`, and returns "a" and "b".
std::vector<std::string_view> take_alternatives(std::string_view& text) {
    std::vector<std::string_view> alternatives;
    int depth = 0;
    for (std::size_t begin = 0, i = 0; i < text.size(); ++i) {
        if (depth == 0 && (text[i] == '|' || text[i] == '}')) {
            alternatives.push_back(text.substr(begin, i - begin));
            begin = i + 1;
        }
        if (text[i] == '{') ++depth;
        if (text[i] == '}' && --depth < 0) {
            text.remove_prefix(i + 1);
            return alternatives;
        }
    }
    throw std::logic_error("a brace is not closed in the pattern " + std::string(text));
}

}  // namespace

std::string expand_pattern(std::string_view pattern, grammar const& rules, random_source& random) {
    std::string text;
    while (!pattern.empty()) {
        char const next = pattern.front();
        pattern.remove_prefix(1);
        if (next == '{') {
            std::vector<std::string_view> const alternatives = take_alternatives(pattern);
            text += expand_pattern(random.pick(alternatives), rules, random);
        } else if (next == '#') {
            int const first = std::stoi(std::string(take_prefix(pattern, "0123456789")));
            take_prefix(pattern, ".");
            int const last = std::stoi(std::string(take_prefix(pattern, "0123456789")));
            text += std::to_string(random.between(first, last));
        } else if (next == '@') {
            std::string_view const name = take_prefix(pattern, "abcdefghijklmnopqrstuvwxyz_");
            auto const rule = rules.find(name);
            if (rule == rules.end()) throw std::logic_error("the grammar has no rule " + std::string(name));
            text += expand_pattern(random.pick(rule->second), rules, random);
        } else {
            text += next;
        }
    }
    return text;
}

}  // namespace phantomdb::compare
