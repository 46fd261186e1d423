/// @file Evaluates queries. Outside of phrases the operators are Boolean. Within a phrase, each operand yields the set of
/// positions at which its matches end, or the complement of a set, and the operators combine shifted sets.
#pragma once

#include <phantomdb/env/per_thread.hpp>
#include <phantomdb/functions/text_search/matching.hpp>

#include <cstring>

namespace phantomdb::text_search {

namespace {

struct phrase_match {
    position_list ends{};
    bool is_complement = false;
    bool lacks_positions = false;
    std::int64_t width = 0;  ///< The distance from the start of a match to its end.

    bool is_impossible() const { return ends.empty() && !is_complement && !lacks_positions; }
};

phrase_match combine_phrase_operands(tsquery_node const& node, phrase_match const& left, phrase_match const& right) {
    auto const holds = [&](bool in_left, bool in_right) {
        in_left ^= left.is_complement;
        in_right ^= right.is_complement;
        return node.kind == tsquery_kind::disjunction ? in_left || in_right : in_left && in_right;
    };
    bool const is_phrase = node.kind == tsquery_kind::phrase;
    std::int64_t const left_width = left.is_impossible() ? 0 : left.width,
                       right_width = right.is_impossible() ? 0 : right.width;
    phrase_match result{
        .is_complement = holds(false, false),
        .width = is_phrase ? left_width + node.distance + right_width : std::max(left_width, right_width)};
    auto const shifted = [](position_list const& ends, std::size_t i, std::int64_t shift) {
        return i < ends.size() ? (ends[i] & packed::lexeme_position_max) + shift : INT64_MAX;
    };
    for (std::size_t l = 0, r = 0; l < left.ends.size() || r < right.ends.size();) {
        std::int64_t const a = shifted(left.ends, l, result.width - left_width);
        std::int64_t const b = shifted(right.ends, r, is_phrase ? 0 : result.width - right_width);
        // As in PostgreSQL, an end beyond the last position wraps around, and is dropped if it becomes 0.
        if (holds(a <= b, b <= a) != result.is_complement && std::min(a, b) > 0)
            result.ends.push_back(static_cast<std::uint16_t>(std::min(a, b)));
        l += a <= b ? 1 : 0;
        r += b <= a ? 1 : 0;
    }
    return result;
}

phrase_match match_in_phrase(query_nodes query, std::size_t index, lexeme_finder find) {
    tsquery_node const& node = query[index];
    if (node.is_lexeme()) {
        phrase_match result;
        result.lacks_positions = find(index, &result.ends) == presence::without_positions;
        return result;
    }
    check_query_recursion();
    phrase_match right = match_in_phrase(query, index + 1, find);
    if (node.kind == tsquery_kind::negation) {
        right.is_complement = !right.is_complement;
        return right;
    }
    bool const needs_both = node.kind != tsquery_kind::disjunction;
    if (needs_both && right.is_impossible()) return {};
    phrase_match const left = match_in_phrase(query, node.left, find);
    if (needs_both && left.is_impossible()) return {};
    if (left.lacks_positions || right.lacks_positions) return {.lacks_positions = true};
    return combine_phrase_operands(node, left, right);
}

/// Long chains nest to the left, so the left operand is a step of the loop.
bool evaluate_subquery(query_nodes query, std::size_t index, lexeme_finder find) {
    for (; !query[index].is_lexeme(); index = query[index].left) {
        tsquery_kind const kind = query[index].kind;
        if (kind == tsquery_kind::phrase) {
            phrase_match const result = match_in_phrase(query, index, find);
            return !result.lacks_positions && !result.is_impossible();
        }
        if (!query[index + 1].is_lexeme()) check_query_recursion();
        bool const right = evaluate_subquery(query, index + 1, find);
        if (kind == tsquery_kind::negation) return !right;
        if (right == (kind == tsquery_kind::disjunction)) return right;
    }
    return find(index, nullptr) != presence::absent;
}

/// Returns false only if the vector does not have the node's word. A vector has no directory, and comparing three bytes
/// at sixteen offsets at once is much faster than walking from word to word.
bool may_have_word(std::string_view vector, tsquery_node const& node) {
    using block = char __attribute__((vector_size(16)));
    std::string_view const pattern(node.word.data(), node.word.size() + (node.is_prefix ? 0 : 1));  // A zero ends both.
    std::size_t const last = pattern.size() - 1;
    if (vector.size() < last + sizeof(block)) return true;
    std::size_t const final_start = vector.size() - last - sizeof(block);
    for (std::size_t start = 0;; start = std::min(start + sizeof(block), final_start)) {
        auto const equal_at = [&](std::size_t offset) {
            block bytes;
            std::memcpy(&bytes, vector.data() + start + offset, sizeof bytes);
            return bytes == pattern[offset];
        };
        auto const candidates = equal_at(0) & equal_at(last / 2) & equal_at(last);
        std::uint64_t halves[2];
        std::memcpy(halves, &candidates, sizeof halves);
        if ((halves[0] | halves[1]) != 0 && vector.substr(start, last + sizeof(block)).find(pattern) != vector.npos)
            return true;
        if (start == final_start) return false;
    }
}

/// With more lexemes, one walk over the vector costs less than a search for each.
constexpr std::size_t searched_lexemes_max = 4;

/// Returns the words that the node accepts, and advances `rest` to the first of them.
packed::lexeme_range seek_lexeme(packed::lexeme_range& rest, tsquery_node const& node) {
    auto const precedes = [](std::string_view a, std::string_view b) {
        return a[0] != b[0] ? std::char_traits<char>::lt(a[0], b[0]) : a < b;
    };
    if (node.is_prefix) check_cancelled();
    packed::lexeme_range next = rest;
    while (!next.empty() && precedes(next->word, node.word)) ++next;
    rest = next;
    while (!next.empty() && node.accepts_word(next->word)) ++next;
    return rest.before(next);
}

}  // namespace

bool evaluate(query_nodes query, lexeme_finder find) { return !query.empty() && evaluate_subquery(query, 0, find); }

query_matcher& query_matcher::of(std::string_view query) {
    auto& [matchers, turn] = per_thread<std::pair<std::array<query_matcher, 4>, std::size_t>>();
    for (query_matcher& matcher : matchers) {
        if (matcher.is_valid_ && matcher.bytes_ == query) return matcher;
    }
    query_matcher& oldest = matchers[turn++ % matchers.size()];
    oldest.assign(query);
    return oldest;
}

void query_matcher::assign(std::string_view query) {
    is_valid_ = false;
    bytes_ = query;
    nodes_ = packed::tsquery_nodes(bytes_);
    entries_.resize(nodes_.size());
    lexemes_.clear();
    for (std::size_t i = 0; i < nodes_.size(); ++i) {
        if (nodes_[i].is_lexeme()) lexemes_.push_back(i);
    }
    std::ranges::sort(lexemes_, {}, [&](std::size_t i) { return std::pair(nodes_[i].word, i); });
    is_valid_ = true;
}

void query_matcher::locate(std::string_view vector) {
    packed::lexeme_range rest(vector);
    for (std::size_t const node : lexemes_) {
        bool const is_absent = lexemes_.size() <= searched_lexemes_max && !may_have_word(vector, nodes_[node]);
        entries_[node] = is_absent ? packed::lexeme_range() : seek_lexeme(rest, nodes_[node]);
    }
}

presence query_matcher::find(std::size_t node, position_list* positions) const {
    if (nodes_[node].is_prefix) check_cancelled();
    for (packed::lexeme_entry const& entry : entries_[node]) {
        if (entry.size() == 0) return presence::without_positions;
        for (std::size_t i = 0; i < entry.size(); ++i) {
            if (!nodes_[node].accepts_weight(entry.weight(i))) continue;
            if (positions == nullptr) return presence::present;
            positions->push_back(static_cast<std::uint16_t>(entry.position(i)));
        }
    }
    if (positions == nullptr || positions->empty()) return presence::absent;
    if (nodes_[node].is_prefix) {
        std::sort(positions->begin(), positions->end());
        positions->erase(std::unique(positions->begin(), positions->end()), positions->end());
    }
    return presence::present;
}

bool query_matcher::matches(std::string_view vector) {
    bool const is_lazy = lexemes_.size() <= searched_lexemes_max;
    if (!is_lazy) locate(vector);
    return evaluate(nodes_, [&](std::size_t node, position_list* positions) {
        if (is_lazy) {
            if (!may_have_word(vector, nodes_[node])) return presence::absent;
            packed::lexeme_range all(vector);
            entries_[node] = seek_lexeme(all, nodes_[node]);
        }
        return find(node, positions);
    });
}

bool window_matcher::matches(std::size_t first, std::size_t last) const {
    check_cancelled();
    return evaluate(query_, [&](std::size_t node, position_list* positions) {
        std::span const hits(hits_[node].data(), hits_[node].size());
        auto next = std::ranges::lower_bound(hits, first, {}, &hit::index);
        if (next == hits.end() || next->index > last) return presence::absent;
        for (; positions != nullptr && next != hits.end() && next->index <= last; ++next) {
            if (positions->empty() || positions->back() < next->position) positions->push_back(next->position);
        }
        return presence::present;
    });
}

}  // namespace phantomdb::text_search
