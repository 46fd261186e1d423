/// @file Declares how a query is evaluated against a vector, or against a part of a document.
#pragma once

#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/env/stack_left.hpp>
#include <phantomdb/value/packed/tsquery.hpp>

#include <boost/container/small_vector.hpp>

namespace phantomdb::text_search {

using packed::tsquery_kind;
using packed::tsquery_node;
using query_nodes = std::span<tsquery_node const>;
using position_list = boost::container::small_vector<std::uint16_t, 12>;

/// Every function that recurses over a query calls this.
inline void check_query_recursion() {
    constexpr std::size_t reserve_bytes = 65536;
    if (stack_left() < reserve_bytes) raise(errc::statement_too_complex, "stack depth limit exceeded");
    check_cancelled();
}

enum class presence : std::uint8_t { absent, present, without_positions };

/// Looks for the lexeme of a node. Within a phrase it also fills the list with ascending positions.
using lexeme_finder = function_ref<presence(std::size_t node, position_list* positions)>;

/// An empty query matches nothing.
bool evaluate(query_nodes query, lexeme_finder find);

/// A decoded query that finds its lexemes in the bytes of a stored vector.
class query_matcher {
public:
    /// Returns an object from the calling thread's cache. It is valid until that thread's next call.
    static query_matcher& of(std::string_view query);

    query_nodes nodes() const { return nodes_; }
    /// Returns the indexes of the lexemes, sorted by word.
    std::span<std::size_t const> lexemes() const { return lexemes_; }

    /// Afterwards, `entries` returns the words of `vector` that a node accepts.
    void locate(std::string_view vector);
    packed::lexeme_range const& entries(std::size_t node) const { return entries_[node]; }
    bool matches(std::string_view vector);

private:
    void assign(std::string_view query);
    presence find(std::size_t node, position_list* positions) const;

    std::string bytes_;
    bool is_valid_ = false;
    std::vector<tsquery_node> nodes_;
    std::vector<std::size_t> lexemes_;
    std::vector<packed::lexeme_range> entries_;
};

/// Evaluates a query against ranges of a sequence of words, for `ts_rank_cd` and `ts_headline`.
class window_matcher {
public:
    explicit window_matcher(query_nodes query) : query_(query), hits_(query.size()) {}

    /// Records that word number `index` matches a node. The indexes and positions must not descend.
    void add(std::size_t node, std::size_t index, unsigned position) {
        hits_[node].push_back({index, static_cast<std::uint16_t>(position)});
    }
    /// Whether the words in [first, last] satisfy the query.
    bool matches(std::size_t first, std::size_t last) const;

private:
    struct hit {
        std::size_t index;
        std::uint16_t position;
    };

    query_nodes query_;
    std::vector<boost::container::small_vector<hit, 4>> hits_;
};

}  // namespace phantomdb::text_search
