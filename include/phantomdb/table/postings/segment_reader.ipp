/// @file Merges blocks with deltas.
#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/table/postings/segment_reader.hpp>

namespace phantomdb::postings {

segment_reader::segment_reader(posting_source const& source, std::string_view from_term, std::string_view to_term)
    : index_(source.index),
      blocks_(source.untracked, store_key(index_, section::blocks, from_term),
              store_key(index_, section::blocks, to_term)),
      deltas_(source.view, store_key(index_, section::deltas, from_term), store_key(index_, section::deltas, to_term)),
      term_(from_term) {}

void segment_reader::leave_block() {
    if (std::exchange(has_block_, false)) blocks_.next();
}

bool segment_reader::next() {
    check_cancelled();
    leave_block();
    if (!blocks_.is_valid() && !deltas_.is_valid()) return false;
    memory_.reset();
    changes_.clear();
    is_decoded_ = false;
    has_block_ = blocks_.is_valid() && (!deltas_.is_valid() || term_of(blocks_.key()) <= term_of(deltas_.key()));
    if (std::string_view const current = term_of((has_block_ ? blocks_ : deltas_).key()); current != term_)
        term_ = current;
    for (; deltas_.is_valid(); deltas_.next()) {
        std::string_view const change = deltas_.key().substr(section_bytes);
        if (!change.starts_with(term_)) break;
        if (has_block_ ? change > blocks_.key().substr(section_bytes) : changes_.size() == block_capacity) break;
        changes_.push_back(delta::of(change.substr(term_.size()), deltas_.value(), memory_));
    }
    last_ = has_block_ ? row_id::of(blocks_.key().substr(section_bytes + term_.size())) : changes_.back().entry.row;
    if (changes_.empty()) return true;
    merged_.clear();
    apply_deltas(stored(), changes_, merged_);
    return true;
}

bool segment_reader::seek(row_id const& target) {
    std::string key = store_key(index_, section::deltas, term_);
    target.append_to(key);
    leave_block();
    deltas_.seek(key);
    key[schema::id_bytes] = static_cast<char>(section::blocks);
    blocks_.seek(key);
    return next();
}

bool segment_reader::next_changed() {
    leave_block();
    if (!deltas_.is_valid()) return false;
    blocks_.seek(store_key(index_, section::blocks, deltas_.key().substr(section_bytes)));
    return next();
}

std::span<posting const> segment_reader::stored() {
    if (!has_block_) return {};
    if (!std::exchange(is_decoded_, true)) read_block(blocks_.value(), last_, stored_, memory_);
    return stored_;
}

std::span<term_frequency const> segment_reader::frontier() {
    if (changes_.empty()) read_frontier(blocks_.value(), frontier_);
    else find_frontier(merged_, frontier_);
    return frontier_;
}

corpus_totals read_totals(posting_source const& source) {
    auto const stored = source.untracked.get(store_key(source.index, section::totals));
    corpus_totals totals = stored ? corpus_totals::of(*stored) : corpus_totals();
    for (segment_reader documents(source, document_term); documents.next_changed();)
        totals.replace(documents.stored(), documents.postings());
    return totals;
}

}  // namespace phantomdb::postings
