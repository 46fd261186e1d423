/// @file Defines `segment_reader`, which merges the blocks of an index with its deltas.
#pragma once

#include <phantomdb/table/postings/block_format.hpp>
#include <phantomdb/table/postings/seekable_scan.hpp>

namespace phantomdb::postings {

/// The postings of one index as a statement sees them.
struct posting_source {
    posting_source(exec::sql_view const& seen, schema::object_id id)
        : view(seen), untracked(seen.base(), seen.own(), nullptr), index(id) {}

    exec::sql_view const& view;
    /// Every change of a row puts a delta, so SERIALIZABLE need not record the blocks that it reads.
    exec::sql_view untracked;
    schema::object_id index;
};

/// Reads the postings of a range of terms in order, one *segment* at a time. A segment is a block with the deltas up to its last
/// row, or deltas after a term's last block. It may be empty. A block without deltas is decoded only on demand.
///
/// The reader borrows its source. Its results are valid until it moves.
class segment_reader {
public:
    segment_reader(posting_source const& source, std::string_view from_term, std::string_view to_term);
    segment_reader(posting_source const& source, std::string_view term)
        : segment_reader(source, term, after_fields(term)) {}

    /// Moves to the next segment, at first to the first one. Returns false at the end.
    bool next();
    /// Moves to the next segment that ends at or after `target` in the current term. Its postings before `target` may be outdated.
    bool seek(row_id const& target);
    /// Moves to the next segment that has deltas.
    bool next_changed();

    std::string_view term() const { return term_; }
    /// No posting of the segment is above this row, and the later ones of its term are.
    row_id const& last() const { return last_; }
    std::size_t count() const { return changes_.empty() ? block_count(blocks_.value()) : merged_.size(); }
    std::span<posting const> postings() { return changes_.empty() ? stored() : merged_; }
    /// Returns the postings of the block alone.
    std::span<posting const> stored();
    std::span<term_frequency const> frontier();

private:
    void leave_block();

    schema::object_id index_;
    seekable_scan blocks_, deltas_;
    bool has_block_ = false, is_decoded_ = false;
    std::string term_;
    row_id last_;
    arena memory_;
    std::vector<posting> stored_, merged_;
    std::vector<delta> changes_;
    std::vector<term_frequency> frontier_;
};

/// Returns the totals of a BM25 index. Its time depends on the deltas alone.
corpus_totals read_totals(posting_source const& source);

}  // namespace phantomdb::postings
