/// @file Computes ranks. They equal PostgreSQL's to the last bit, so the order of operations and each choice between
/// `float` and `double` matter.
#pragma once

#include <phantomdb/functions/text_search/matching.hpp>
#include <phantomdb/functions/text_search/ranking.hpp>

#include <cmath>
#include <numbers>

namespace phantomdb::text_search {

namespace {

constexpr std::int64_t by_log_length = 1, by_length = 2, by_cover_distance = 4, by_word_count = 8,
                       by_log_word_count = 16, by_itself = 32;

/// `log_unit` is the natural logarithm of the base for the length.
template <class Real>
float normalized_rank(Real rank, std::string_view vector, std::int64_t flags, double log_unit, double cover_divisor) {
    double const words = packed::leading_count(vector);
    double length = 0;
    if ((flags & (by_log_length | by_length)) != 0) {
        for (auto const& entry : packed::lexeme_range(vector))
            length += std::max(static_cast<double>(entry.size()), 1.0);
    }
    auto const divide = [&](double divisor) { rank = static_cast<Real>(rank / divisor); };
    if ((flags & by_log_length) != 0) divide(std::log(length + 1) / log_unit);
    if ((flags & by_length) != 0) divide(length);
    if ((flags & by_cover_distance) != 0) divide(cover_divisor);
    if ((flags & by_word_count) != 0) divide(words);
    if ((flags & by_log_word_count) != 0) divide(std::log(words + 1) / std::numbers::ln2);
    if ((flags & by_itself) != 0) divide(rank + 1);
    return static_cast<float>(rank);
}

/// A word without positions counts as one occurrence of weight D at the last position.
packed::lexeme_entry with_some_position(packed::lexeme_entry const& entry) {
    return entry.size() != 0 ? entry : packed::lexeme_entry{entry.word, "\x3f\xff"};
}

/// The nth occurrence counts 1/n² of its weight, except that the heaviest one counts fully.
double occurrence_score(packed::lexeme_entry const& entry, rank_options const& options) {
    constexpr double sum_of_inverse_squares = 1.64493406685;
    float sum = 0, heaviest = -1, share_of_heaviest = 0;
    for (std::size_t i = 0; i < entry.size(); ++i) {
        float const weight = options.weights[entry.weight(i)], share = weight / static_cast<float>((i + 1) * (i + 1));
        sum += share;
        if (weight <= heaviest) continue;
        heaviest = weight;
        share_of_heaviest = share;
    }
    return (heaviest + sum - share_of_heaviest) / sum_of_inverse_squares;
}

float closeness_at(std::size_t distance) {
    static auto const table = [] {
        std::array<float, 101> values{};
        for (std::size_t i = 0; i < values.size(); ++i)
            values[i] = static_cast<float>(1.0 / (1.005 + 0.05 * std::exp(static_cast<double>(i) / 1.5 - 2)));
        return values;
    }();
    return distance > 0 && distance < table.size() ? table[distance] : 1e-30f;
}

/// Combines the scores of all pairs of occurrences like the probabilities of independent events.
void add_pair_scores(std::optional<float>& rank, packed::lexeme_entry const& first, packed::lexeme_entry const& second,
                     rank_options const& options) {
    check_cancelled();
    auto const a = with_some_position(first), b = with_some_position(second);
    for (std::size_t i = 0; i < a.size(); ++i) {
        for (std::size_t j = 0; j < b.size(); ++j) {
            unsigned const distance = std::max(a.position(i), b.position(j)) - std::min(a.position(i), b.position(j));
            if (distance == 0 && first.size() != 0 && second.size() != 0) continue;
            float const score =
                std::sqrt(options.weights[a.weight(i)] * options.weights[b.weight(j)] * closeness_at(distance));
            rank = rank ? static_cast<float>(1.0 - (1.0 - *rank) * (1.0 - score)) : score;
        }
    }
}

float proximity_score(query_matcher const& matcher, std::span<std::size_t const> words, rank_options const& options) {
    std::optional<float> rank;
    boost::container::small_vector<packed::lexeme_entry, 8> earlier;  // A prefix is represented by its last word.
    for (std::size_t const node : words) {
        packed::lexeme_entry last;
        for (auto const& entry : matcher.entries(node)) {
            for (auto const& other : earlier) add_pair_scores(rank, entry, other, options);
            last = entry;
        }
        if (!last.word.empty()) earlier.push_back(last);
    }
    return rank.value_or(1e-20f);
}

struct ranked_occurrence {
    unsigned position, weight;
    char const* word;
    std::size_t node;

    auto key() const { return std::tuple(position, weight, word); }
};

/// Returns the occurrences that match any node in the order of the document, and tells `windows` about them.
std::vector<ranked_occurrence> matching_occurrences(query_matcher const& matcher, window_matcher& windows) {
    std::vector<ranked_occurrence> all;
    for (std::size_t const node : matcher.lexemes()) {
        check_cancelled();
        for (auto const& entry : matcher.entries(node)) {
            char const* const identity = entry.word.data();
            for (std::size_t i = 0; i < entry.size(); ++i) {
                if (matcher.nodes()[node].accepts_weight(entry.weight(i)))
                    all.push_back({entry.position(i), entry.weight(i), identity, node});
            }
        }
    }
    std::ranges::sort(all, {}, &ranked_occurrence::key);
    std::size_t count = 0;
    for (ranked_occurrence const& next : all) {
        if (count == 0 || all[count - 1].key() != next.key()) all[count++] = next;
        windows.add(next.node, count - 1, next.position);
    }
    all.resize(count);
    return all;
}

/// The score is the harmonic mean of the weights, reduced by the number of other words within the cover.
double cover_score(std::span<ranked_occurrence const> cover, rank_options const& options) {
    double inverse_sum = 0;
    for (ranked_occurrence const& next : cover) inverse_sum += 1.0 / options.weights[next.weight];
    std::size_t const width = cover.back().position - cover.front().position, steps = cover.size() - 1;
    std::size_t const others = width >= steps ? width - steps : steps / 2;
    return static_cast<double>(cover.size()) / inverse_sum / static_cast<double>(1 + others);
}

}  // namespace

float frequency_rank(std::string_view vector, std::string_view query, rank_options const& options) {
    query_matcher& matcher = query_matcher::of(query);
    query_nodes const nodes = matcher.nodes();
    if (nodes.empty() || packed::leading_count(vector) == 0) return 0;
    matcher.locate(vector);
    boost::container::small_vector<std::size_t, 8> words;
    for (std::size_t const node : matcher.lexemes()) {
        if (words.empty() || nodes[words.back()].word != nodes[node].word) words.push_back(node);
    }
    float rank = 0;
    if (words.size() > 1 && (nodes[0].kind == tsquery_kind::conjunction || nodes[0].kind == tsquery_kind::phrase)) {
        rank = proximity_score(matcher, {words.data(), words.size()}, options);
    } else {
        for (std::size_t const node : words) {
            for (auto const& entry : matcher.entries(node))
                rank = static_cast<float>(rank + occurrence_score(with_some_position(entry), options));
        }
        rank /= static_cast<float>(words.size());
    }
    return normalized_rank(rank, vector, options.normalization, std::numbers::ln2, 1);
}

/// A cover is a shortest range of occurrences that satisfies the query.
float cover_density_rank(std::string_view vector, std::string_view query, rank_options const& options) {
    query_matcher& matcher = query_matcher::of(query);
    matcher.locate(vector);
    window_matcher windows(matcher.nodes());
    auto const all = matching_occurrences(matcher, windows);
    if (all.empty()) return 0;
    double rank = 0, covers = 0, inverse_distances = 0, last_middle = 0;
    for (std::size_t first = 0; first < all.size(); ++first) {
        std::size_t last = first;
        while (last < all.size() && !windows.matches(first, last)) ++last;
        if (last == all.size()) break;
        first = last;
        while (!windows.matches(first, last)) --first;
        rank += cover_score(std::span(all).subspan(first, last - first + 1), options);
        double const middle = (all[first].position + all[last].position) / 2.0;
        if (covers > 0 && middle > last_middle) inverse_distances += 1 / (middle - last_middle);
        last_middle = middle;
        covers += 1;
    }
    return normalized_rank(rank, vector, options.normalization, 1,
                           inverse_distances > 0 ? covers / inverse_distances : 1);
}

}  // namespace phantomdb::text_search
