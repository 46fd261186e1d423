/// @file Defines `partition_reader`, which is the `table_reader` of a partitioned table.
///
/// 1. It prunes the leaves by the bounds of the scan and by its `filter`.
/// 2. It reads each remaining leaf through the index that corresponds to the planned one.
/// 3. If the plan relies on the order of that index, and the bounds of the leaves do not provide it, it merges their entries.
#pragma once

#include <phantomdb/table/partitions/pruning.hpp>
#include <phantomdb/table/relation_usage.hpp>
#include <phantomdb/table/table_access.hpp>

#include <memory>
#include <optional>
#include <vector>

namespace phantomdb::exec {

/// It serves one running statement at a time.
class partition_reader {
public:
    /// The tree is borrowed. `keeps_order` says that the plan may rely on the order of the scan's index.
    partition_reader(partition_tree const& tree, plan::plan_node const& scan, bool keeps_order)
        : tree_(&tree), scan_(scan), keeps_order_(keeps_order), current_(tree.layout().get()) {}

    partition_filter filter;
    codec::wanted_values large_values;  ///< It counts the root's columns.
    usage_counters* usage = nullptr;    ///< The scans of the leaves are counted there, unless it is null.

    /// Returns the layout of the rows that are being passed on. Its columns are always those of the root.
    schema::table_layout const& layout() const { return *current_; }
    schema::object_id counted_as() const { return tree_->root().table().id; }

    /// Returns positions in `partition_tree::leaves`.
    std::vector<std::uint32_t> leaves_for(scan_bounds const& bounds) const;
    flow_signal read(sql_view const& view, scan_bounds const& bounds, stored_row_sink sink);

private:
    class merge_input;

    table_reader reader_of(partition_node const& leaf) const;
    bool needs_merge(scan_bounds const& bounds, std::vector<std::uint32_t> const& leaves) const;
    flow_signal read_leaf(partition_node const& leaf, sql_view const& view, scan_bounds const& bounds,
                          stored_row_sink sink);
    flow_signal merge(std::vector<std::uint32_t> const& leaves, sql_view const& view, scan_bounds const& bounds,
                      stored_row_sink sink);

    partition_tree const* tree_;
    plan::plan_node scan_;
    bool keeps_order_;
    schema::table_layout const* current_;
    std::optional<table_reader> reader_;  // The reader of the last leaf keeps its buffers.
};

}  // namespace phantomdb::exec
