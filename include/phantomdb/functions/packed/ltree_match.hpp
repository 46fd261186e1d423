/// @file Defines how an `ltree` path matches a pattern, for the operators and for the indexes.
#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/value/packed/ltree.hpp>

#include <algorithm>
#include <vector>

namespace phantomdb::packed {

using label_list = std::vector<std::string_view>;

/// The parts between separators, without empty ones.
inline label_list split_labels(std::string_view path, char separator = '.') {
    label_list labels;
    for (std::size_t at = 0, end = 0; at < path.size(); at = end + 1) {
        end = std::min(path.find(separator, at), path.size());
        if (end > at) labels.push_back(path.substr(at, end - at));
    }
    return labels;
}

inline bool label_fits(std::string_view label, label_pattern const& pattern) {
    auto const word_fits = [&](std::string_view word, std::string_view wanted) {
        std::size_t i = 0, j = 0;
        while (i < word.size() && j < wanted.size()) {
            char32_t const a = utf8::next(word, i), b = utf8::next(wanted, j);
            if (a != b && !(pattern.ignores_case && utf8::to_lower(a) == utf8::to_lower(b))) return false;
        }
        return j == wanted.size() && (pattern.is_prefix || i == word.size());
    };
    if (!pattern.by_words) return word_fits(label, pattern.name);
    label_list const words = split_labels(label, '_');
    for (std::string_view wanted : split_labels(pattern.name, '_')) {
        if (std::ranges::none_of(words, [&](std::string_view word) { return word_fits(word, wanted); })) return false;
    }
    return true;
}

inline bool label_fits(std::string_view label, level_pattern const& level) {
    for (auto const& choice : level.choices) {
        if (label_fits(label, choice)) return !level.is_negated;
    }
    return level.is_negated || level.choices.empty();
}

/// Tracks which prefixes of the path the levels so far can match: labels × levels steps, without backtracking.
inline bool path_fits(std::string_view path, std::vector<level_pattern> const& levels) {
    label_list const labels = split_labels(path);
    std::vector<bool> matched(labels.size() + 1);
    matched[0] = true;
    for (auto const& level : levels) {
        std::vector<bool> next(matched.size());
        std::size_t run = 0;              // fitting labels just before `end`
        std::size_t start = next.size();  // the longest matched prefix that leaves `least` labels; none yet
        for (std::size_t end = 0; end < next.size(); ++end) {
            check_cancelled();
            run = end > 0 && label_fits(labels[end - 1], level) ? run + 1 : 0;
            if (end >= level.least && matched[end - level.least]) start = end - level.least;
            next[end] = start <= end && end - start <= std::min(run, level.most);
        }
        matched = std::move(next);
    }
    return matched.back();
}

inline bool path_fits(std::string_view path, std::vector<label_search_step> const& steps) {
    label_list const labels = split_labels(path);
    std::vector<bool> truths;
    for (auto const& step : steps) {
        check_cancelled();
        if (step.sign == 0) {
            truths.push_back(
                std::ranges::any_of(labels, [&](std::string_view label) { return label_fits(label, step.label); }));
            continue;
        }
        bool const last = truths.back();
        if (step.sign != '!') truths.pop_back();
        truths.back() = step.sign == '!' ? !last : step.sign == '&' ? truths.back() && last : truths.back() || last;
    }
    return truths.back();
}

inline bool is_ancestor(std::string_view upper, std::string_view lower) {
    return upper.empty() || (take(lower, upper) && (lower.empty() || lower.front() == '.'));
}

}  // namespace phantomdb::packed
