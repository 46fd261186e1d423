/// @file Defines how the `$search` string of `$text` becomes the input of `to_tsquery`.
#pragma once

#include <phantomdb/base/cancellation.hpp>

#include <string>
#include <string_view>

namespace phantomdb::documents {

/// As in MongoDB, a document needs all quoted phrases or, if there is none, any of the words. It must not have a word or
/// phrase that follows a minus sign. Every string is valid.
class search_text {
public:
    explicit search_text(std::string_view text) {
        constexpr std::string_view word_ends = "\" \t\n\r\f\v,;";
        while (!text.empty()) {
            check_cancelled();
            bool const is_excluded = text.starts_with('-');
            if (is_excluded) text.remove_prefix(1);
            bool const is_phrase = text.starts_with('"');
            if (is_phrase) text.remove_prefix(1);
            std::string_view const term = text.substr(0, is_phrase ? text.find('"') : text.find_first_of(word_ends));
            text.remove_prefix(term.size());
            if (!text.empty() && (is_phrase || !text.starts_with('"'))) text.remove_prefix(1);
            if (term.find_first_not_of(word_ends) == std::string_view::npos) continue;
            if (is_excluded) append(excluded_, '|', term);
            else if (is_phrase) append(phrases_, '&', term);
            else append(words_, '|', term);
        }
    }

    bool has_exclusions() const { return !excluded_.empty(); }

    std::string query(bool with_exclusions) const {
        std::string const& required = phrases_.empty() ? words_ : phrases_;
        if (!with_exclusions || required.empty() || excluded_.empty()) return required;
        return "(" + required + ")&!(" + excluded_ + ")";
    }

private:
    static void append(std::string& terms, char connective, std::string_view term) {
        if (!terms.empty()) terms += connective;
        terms += '\'';
        for (char const c : term) terms.append(c == '\'' || c == '\\' ? 2 : 1, c);
        terms += '\'';
    }

    std::string words_, phrases_, excluded_;
};

}  // namespace phantomdb::documents
