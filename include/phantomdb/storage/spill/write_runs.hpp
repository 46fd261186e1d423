/// @file Defines `write_runs`, the part of a write set that has spilled.
///
/// 1. A run is a sequence of segments. A newer run hides the same keys in older ones.
/// 2. A new segment joins the oldest run that it can reach without overlapping anything. Ascending keys therefore
///    stay in one run, and are written once.
/// 3. Eight runs of one generation are merged into a run of the next, so a lookup reads O(log n) filters.
#pragma once

#include <phantomdb/storage/spill/write_segment.hpp>

namespace phantomdb::storage {

/// A value whose copies share their segments. Any thread may call the const members, and cursors borrow from it. After
/// an error of `spill_file` or `query_canceled`, a changed object has to be discarded.
class write_runs {
public:
    explicit write_runs(spill_account& account) : file_(std::make_shared<segment_file>(account)) {}

    /// Adds all entries of `source` as the newest.
    void add(routed_cursor& source);
    /// An empty `to` is unbounded.
    void erase_span(std::string_view from, std::string_view to);
    bool overlaps(std::string_view from, std::string_view to) const;

    std::optional<stored_value> get(std::string_view key) const;
    /// Adds a layer for each run, the newest first.
    void add_layers(layered_cursor& cursor) const { add_layers(cursor, 0); }

private:
    struct run {
        segment_sequence segments;
        unsigned generation = 0;
    };

    void add_layers(layered_cursor& cursor, std::size_t oldest) const;
    void merge_newest();

    std::shared_ptr<segment_file> file_;
    std::vector<run> runs_;  // The oldest comes first.
};

}  // namespace phantomdb::storage
