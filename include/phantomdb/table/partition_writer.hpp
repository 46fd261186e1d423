/// @file Defines `partition_writer`, the part of `table_writer` that writes through a partitioned table.
///
/// Callers pass rows with the columns of that table. A new row is routed by its values, and an old one by its row key. An
/// update that leaves its partition becomes a delete and an insert. A leaf is locked when its first row is written.
#pragma once

#include <phantomdb/table/trigger_events.hpp>

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::exec {

class partition_tree;
class table_writer;
struct converted_row;
struct partition_node;

/// It lives for one call. Its members behave like those of `table_writer` with the same names, and also throw
/// `check_violation` for a row that belongs to no partition.
class partition_writer {
public:
    partition_writer(table_writer& writer, schema::object_id partitioned_table);
    partition_writer(partition_writer const&) = delete;
    partition_writer& operator=(partition_writer const&) = delete;
    ~partition_writer();

    /// Throws `check_violation` if the table is a partition, and the row is outside its bounds or those of an ancestor.
    static void require_within_bounds(table_writer& writer, schema::table_descriptor const& table,
                                      schema::row_reference row);

    std::string_view insert(schema::row_reference row);
    std::string_view update(std::string_view key, schema::row_reference before, schema::row_reference after,
                            bool* is_outdated);
    bool try_erase(std::string_view key, schema::row_reference before);
    /// Returns the key of the conflicting row.
    std::optional<std::string> find_conflict(schema::row_reference row, std::optional<std::size_t> index);
    bool before_row(std::string_view key, schema::row_reference const* before, proposed_row const* after);

    /// Returns a stored row of a leaf in the format of the partitioned table.
    std::string in_root_format(std::string_view key, std::string_view stored) const;
    /// Throws `feature_not_supported` if ON CONFLICT DO UPDATE would move the row.
    void refuse_move(std::string_view key, schema::row_reference after) const;
    /// Reports the violation for the partition of the row, as PostgreSQL does.
    [[noreturn]] void throw_check_violation(std::size_t check, schema::row_reference row) const;

private:
    partition_node const& route(schema::row_reference row) const;
    partition_node const& leaf_of(std::string_view key) const;
    partition_node const& locked(partition_node const& leaf) const;
    /// Converts a new row, and tests the CHECK constraints that only the leaf has.
    converted_row checked_row(partition_node const& leaf, schema::row_reference row, arena& memory) const;
    bool fire_before(partition_node const& leaf, std::string_view key, schema::row_reference const* before,
                     proposed_row const* after) const;
    bool before_insert(proposed_row const& row) const;
    bool move(std::string const& key, partition_node const& target, schema::row_reference before,
              schema::row_reference after);
    void add_to_transition_tables(schema::row_reference const* before, schema::row_reference const* after) const;

    table_writer& writer_;
    std::shared_ptr<partition_tree const> tree_;
};

}  // namespace phantomdb::exec
