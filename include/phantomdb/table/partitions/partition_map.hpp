/// @file Defines `partition_map`, which maps the key of one partitioned table to its direct partitions.
///
/// Range and list bounds become sorted spans of encoded keys (codec/key.hpp), and the gaps belong to the default partition.
/// The spans are never stored, so they may hold sort keys.
#pragma once

#include <phantomdb/base/array_view.hpp>
#include <phantomdb/schema/partitions.hpp>

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace phantomdb::exec {

/// Describes the values that a column of the partition key may have. It may allow too many, but never too few.
struct key_restriction {
    std::optional<array_view<nullable_datum>> values;
    std::optional<datum> lower, upper;
    bool lower_inclusive = false, upper_inclusive = false;
};

/// A partition is known by its position among the table's `children`. The map is immutable.
class partition_map {
public:
    using position = std::uint32_t;

    /// Throws `feature_not_supported` if the key needs ICU, and the program does not link it.
    partition_map(schema::catalog const& catalog, schema::table_descriptor const& table);

    /// Returns the partition for the values of all key columns.
    std::optional<position> find(array_view<nullable_datum> key) const;
    /// Returns the partitions that can hold matching rows, in any order and with duplicates; nothing if all can.
    std::optional<std::vector<position>> select(array_view<key_restriction> columns) const;
    /// Returns all partitions in the order of their bounds, with the default partition last.
    std::vector<position> in_order() const;
    /// Whether `in_order` also sorts the rows by the bytes of the first key column.
    bool orders_rows() const { return is_range() && !default_ && !columns_[0].has_sort_key; }

    /// Returns a partition that has a key in common with a new bound, which is not the default.
    std::optional<position> overlap(schema::partition_bound const& bound) const;
    bool is_empty_range(schema::partition_bound const& bound) const {
        return encode(bound.lower) >= encode(bound.upper);
    }

private:
    struct key_column {
        type_id type;
        schema::collation_descriptor collation;
        bool has_sort_key;
    };
    struct span {
        std::string from, to;
        position partition = 0;
    };

    bool is_range() const { return strategy_ == schema::partition_strategy::range; }
    void append(std::string& key, std::size_t column, nullable_datum const& cell) const;
    std::string encode(schema::range_limit const& limit) const;
    std::vector<span> spans_of(schema::partition_bound const& bound, position partition) const;
    std::optional<position> find_by_hash(array_view<nullable_datum> key) const;
    /// Adds the partitions that have keys in [from, to). Returns whether they cover all of these keys.
    bool add_overlapping(std::string const& from, std::string const& to, std::vector<position>& into) const;
    void select_after(std::vector<nullable_datum>& prefix, array_view<key_restriction> columns,
                      std::vector<position>& into) const;

    schema::partition_strategy strategy_;
    std::vector<key_column> columns_;
    std::vector<span> spans_;
    std::map<std::uint32_t, std::map<std::uint32_t, position>> by_modulus_;
    std::optional<position> default_;
};

}  // namespace phantomdb::exec
