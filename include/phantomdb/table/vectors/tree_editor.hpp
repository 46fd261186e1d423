/// @file Defines `tree_editor`, by which the packer changes a tree in one transaction.
#pragma once

#include <phantomdb/table/vectors/indexed_rows.hpp>
#include <phantomdb/table/vectors/tree_reader.hpp>

#include <map>
#include <set>

namespace phantomdb::vectors {

/// It keeps what it has read and changed in memory until `write`. It borrows its arguments, and `view` must have none of the
/// transaction's writes.
class tree_editor final : tree_nodes {
public:
    tree_editor(exec::index_reference target, indexed_rows& rows, exec::sql_view const& view, tree_keys const& keys);

    /// Replaces the codes of these rows by those of their current values, and then splits and merges partitions.
    void update(std::span<std::string const> ids);
    /// Returns the new header.
    tree_header write(exec::sql_transaction& transaction);

private:
    struct node {
        std::uint32_t parent = 0, rows = 0, parts = 0;
        std::string centroid{};
        bool is_changed = false;
        std::optional<std::vector<coded_row>> members{};  // A partition has them once they are needed.
        std::vector<std::string> stored_blocks{};
    };

    void each_child(std::uint32_t parent, function_ref<void(node_view const&)> visit) override;
    std::set<std::uint32_t>& children_of(std::uint32_t parent);
    std::vector<coded_row>& members_of(std::uint32_t partition);
    std::vector<std::uint32_t> nearest_partitions(point const& position, std::size_t count);

    std::uint32_t add_node(std::uint32_t parent, point const& centroid);
    std::uint32_t add_partition(point const& centroid);
    void detach(std::uint32_t number);
    void add_row(std::uint32_t partition, std::string const& id, point const& position, point const& centroid);
    /// Returns the partitions that have lost rows.
    std::set<std::uint32_t> remove_rows(std::span<std::string const> ids);
    void insert_rows(std::span<std::string const> ids);
    void dissolve(std::uint32_t partition, std::vector<std::string>& ids);
    void split_partition(std::uint32_t partition);
    void split_branch(std::uint32_t branch);

    exec::index_reference target_;
    indexed_rows& rows_;
    exec::sql_view const& view_;
    tree_keys const& keys_;
    tree_header header_;
    std::map<std::uint32_t, node> nodes_;
    std::map<std::uint32_t, std::set<std::uint32_t>> children_;
    std::map<std::string, std::uint32_t> locators_;  // It has the changed ones, with 0 for a removed row.
    std::set<std::uint32_t> overfull_;
    std::vector<std::string> erased_keys_;
};

}  // namespace phantomdb::vectors
