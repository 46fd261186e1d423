/// @file Defines `partition_tree`: a partitioned table with all partitions below it, prepared for routing and scans.
///
/// Statements see only the *root*, which is the table that they name. Rows are stored in the *leaves*, and the key of a row
/// begins with the ID of its leaf.
#pragma once

#include <phantomdb/table/index/index_rows.hpp>
#include <phantomdb/table/partitions/partition_map.hpp>
#include <phantomdb/table/sql_transaction.hpp>

#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

namespace phantomdb::exec {

class layout_cache;

/// A row that owns its cells, but borrows their text.
struct converted_row {
    std::vector<datum> values;
    std::vector<std::uint8_t> nulls;

    explicit converted_row(std::size_t width) : values(width), nulls(width, 1) {}
    schema::row_reference reference() const { return {values.data(), nulls.data()}; }
    void put(std::size_t column, nullable_datum const& cell) {
        values[column] = cell.value;
        nulls[column] = cell.null;
    }
};

/// One table of a tree.
struct partition_node {
    std::shared_ptr<schema::table_layout const> layout;
    partition_node const* parent = nullptr;
    std::vector<std::int16_t> ordinals;          ///< By column of the root: the column here, or -1 for a dropped one.
    bool has_root_format = false;                ///< The ordinals and types of all columns are those of the root.
    std::uint32_t first_leaf = 0, end_leaf = 0;  ///< These are positions in `partition_tree::leaves`.

    // Only a leaf has these.
    std::vector<int> indexes;  ///< By index of `partition_tree::layout`: the index here with the same keys, or -1.

    // Only a partitioned table has these.
    std::optional<partition_map> map;
    std::vector<partition_node const*> children;  ///< They stand by `partition_map::position`.
    std::shared_ptr<schema::table_layout const>
        key_layout;                        ///< It has the root's columns, and the key as its only index.
    std::vector<std::size_t> key_columns;  ///< See `partition_tree::column_of`.

    schema::table_descriptor const& table() const { return *layout->table; }
    converted_row from_root(schema::row_reference row) const;
    converted_row to_root(schema::row_reference row) const;
    /// Returns a stored row of this table in the format of `root`.
    std::string stored_as(schema::table_layout const& root, std::string_view stored) const;
    /// Returns the partition of this table for a row of the root, or null.
    partition_node const* child_for(index_rows& computed, schema::row_reference row) const;
    /// Whether a row of the root satisfies the bounds of this table and of its ancestors below the root.
    bool contains(index_rows& computed, schema::row_reference row) const;
};

/// A session's `layout_cache` keeps it until DDL changes any table. It is not thread-safe.
class partition_tree {
public:
    static std::shared_ptr<partition_tree const> of(schema::catalog const& catalog, layout_cache& layouts,
                                                    schema::object_id root);
    partition_tree(schema::catalog const& catalog, layout_cache& layouts, schema::object_id root);
    partition_tree(partition_tree const&) = delete;
    partition_tree& operator=(partition_tree const&) = delete;

    /// Returns the root as plans see it. An index that some leaf lacks is only a definition, and the indexes that all leaves
    /// have of their own follow. If any leaf has a kind of row trigger, so has this table; those never fire.
    std::shared_ptr<schema::table_layout const> const& layout() const { return layout_; }
    /// Returns the root without indexes, for statistics.
    schema::table_layout const& sampled_layout() const { return *sampled_layout_; }

    partition_node const& root() const { return *root_; }
    /// Returns null for a table that is not in the tree.
    partition_node const* find(schema::object_id table) const;
    /// The leaves are in the order of their bounds.
    std::span<partition_node const* const> leaves() const { return leaves_; }
    /// Returns the leaf for a row, or else the partitioned table that has no partition for it.
    partition_node const& descend(index_rows& computed, schema::row_reference row) const;

    /// Returns the distinct expressions in the partition keys of all levels, over the root's columns.
    std::vector<schema::index_key> const& key_expressions() const { return key_expressions_; }
    /// Returns the ordinal of a key's column. Expressions are numbered after the row key, as in `plan::index_expressions`.
    std::optional<std::size_t> column_of(schema::index_key const& key) const;
    bool is_key_column(std::size_t column) const { return std::ranges::count(key_columns_, column) > 0; }

    /// Estimates the rows of all leaves. The count of a large tree is reused for some calls, so that the mean cost is constant.
    std::uint64_t estimated_rows(sql_view const& view) const;

private:
    partition_node const* add(schema::catalog const& catalog, layout_cache& layouts, schema::object_id id,
                              partition_node const* parent);
    void add_key(partition_node& member);
    /// Returns whether all leaves have the index.
    bool map_index(schema::index_descriptor const& index, bool is_primary);
    void add_indexes(schema::table_descriptor& planned);
    void add_triggers(schema::table_descriptor& planned) const;

    std::unordered_map<schema::object_id, partition_node> nodes_;
    partition_node const* root_ = nullptr;
    std::vector<partition_node*> leaves_;
    std::shared_ptr<schema::table_layout const> layout_, sampled_layout_;
    std::vector<schema::index_key> key_expressions_;
    std::vector<std::size_t> key_columns_;
    mutable std::uint64_t rows_ = 0, row_estimates_ = 0;
};

/// The trees of one state of the catalog.
struct partition_cache {
    std::uint64_t tables_stamp = 0;
    std::map<schema::object_id, std::shared_ptr<partition_tree const>> trees;
};

}  // namespace phantomdb::exec
