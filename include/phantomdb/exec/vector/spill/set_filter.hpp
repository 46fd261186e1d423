/// @file Defines `set_filter`, the state of DISTINCT, UNION, INTERSECT and EXCEPT. DISTINCT is EXCEPT without a right side.
#pragma once

#include <phantomdb/exec/vector/spill/deferred_rows.hpp>
#include <phantomdb/exec/vector/spill/row_set.hpp>

namespace phantomdb::exec {

/// Lives for one run of an operator, and borrows the layout. Nulls equal nulls, and rows keep their order.
class set_filter {
public:
    set_filter(keyed_layout const& layout, storage::spill_account* account, bool intersects = false,
               bool keeps_duplicates = false)
        : layout_(layout),
          account_(account),
          intersects_(intersects),
          keeps_duplicates_(keeps_duplicates),
          grant_(account),
          groups_(datum_keys(layout.keys)) {}

    /// All rows of the right side come before those of the left side.
    void add_right(keyed_chunk const& input);
    /// Returns the rows that pass now, valid until the next call. Once memory is full, rows may pass only in `finish`.
    std::vector<std::uint16_t> const& add_left(keyed_chunk const& input);
    flow_signal finish(dynamic_context& context, chunk_sink sink);

    /// Computes the hashes of rows whose keys are their first columns.
    keyed_chunk with_keys(chunk const& rows);

private:
    void check_memory();
    void clear();
    bool is_deferred(keyed_chunk const& input, std::size_t row);
    void count(hashed_key const& key);
    bool passes(hashed_key const& key);
    bool insert_later(hashed_key const& key);

    keyed_layout const& layout_;
    storage::spill_account* account_;
    bool intersects_, keeps_duplicates_;
    storage::memory_grant grant_;
    group_table<datum_keys> groups_;
    std::vector<std::uint64_t> right_counts_, hashes_;
    std::vector<std::uint16_t> selection_;
    std::unique_ptr<deferred_rows> deferred_;
    std::unique_ptr<row_set> later_keys_;  // It replaces `deferred_` in a streamed DISTINCT, UNION or EXCEPT.
    std::int64_t deferred_right_rows_ = 0;
};

}  // namespace phantomdb::exec
