/// @file Defines `bm25_query`, which scores documents and finds the best ones in a BM25 index.
///
///     score = Σ over the query's terms of  idf · count · (k1 + 1) / (count + k1 · (1 - b + b · length / average length))
///     idf   = ln(1 + (documents - documents with the term + 0.5) / (documents with the term + 0.5))
///
/// The statistics are exactly those of the snapshot, so scores depend on neither packing nor shards.
#pragma once

#include <phantomdb/schema/table_descriptor.hpp>
#include <phantomdb/table/postings/segment_reader.hpp>

#include <optional>

namespace phantomdb::exec {

struct bm25_parameters {
    double k1 = 1.2, b = 0.75;

    /// Reads the options of the index. Throws `invalid_parameter_value`.
    static bm25_parameters of(schema::index_descriptor const& index);
};

struct scored_row {
    double score;
    std::string row;  ///< The bytes of its row ID.

    /// Better rows come first, and ties in key order.
    friend bool operator<(scored_row const& a, scored_row const& b) {
        return a.score != b.score ? a.score > b.score : a.row < b.row;
    }
};

/// It is immutable, and borrows the descriptor.
class bm25_query {
public:
    static constexpr std::size_t max_terms = 1024;

    /// Throws `program_limit_exceeded` for more than `max_terms` distinct terms.
    bm25_query(postings::posting_source const& source, schema::index_descriptor const& index, std::string_view text);

    /// Returns the value of `<@>`, which is the negated score.
    double distance(std::string_view document) const;
    /// Returns the best `count` rows that have a term of the query and come after `after`, in order.
    std::vector<scored_row> best_rows(postings::posting_source const& source, std::size_t count,
                                      std::optional<scored_row> const& after) const;

private:
    class top_rows;

    struct term {
        std::string lexeme, key;
        double weight;
    };

    /// Each operation is monotonic, so rounding cannot make a block's bound less than one of its scores.
    double score(double weight, postings::term_frequency frequency) const {
        return weight / (1 + (base_ + per_length_ * frequency.length) / frequency.count);
    }

    std::string_view configuration_;
    std::vector<term> terms_;  // Scores are always summed in this order.
    double base_ = 0, per_length_ = 0;
};

}  // namespace phantomdb::exec
