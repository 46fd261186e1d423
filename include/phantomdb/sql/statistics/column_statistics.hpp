/// @file Defines `column_statistics`: the common values and the histogram of a column, and the shares of rows that follow from them.
#pragma once

#include <phantomdb/base/array_view.hpp>
#include <phantomdb/schema/table_layout.hpp>
#include <phantomdb/sql/statistics/row_sample.hpp>
#include <phantomdb/value/value.hpp>

#include <optional>
#include <vector>

namespace phantomdb::sql {

struct common_value {
    value content;
    double share = 0;
    double share_before = 0;  ///< of all lower common values
};

/// Shares are of all rows of the table. Immutable once made; any thread.
struct column_statistics {
    sql_type type;
    double distinct = 0;  ///< values, without null
    double null_share = 0;
    double width = 0;                  ///< bytes of a value, on average
    std::vector<common_value> common;  ///< in rising order of values
    std::vector<value> histogram;  ///< bounds of buckets with equally many of the other values: none, or at least two
    std::optional<double> correlation;  ///< of the order of values with the order of rows, -1 to 1

    /// Share of the rows that hold `wanted`. O(log n), without allocation. Only for types with an order.
    double share_equal(datum const& wanted) const;
    /// The same for the rows below `bound`, or up to it.
    double share_below(datum const& bound, bool inclusive) const;
};

/// With up to `target` common values and as many buckets. The sample is in the order of keys. Can be cancelled.
column_statistics summarize_column(schema::table_layout const& layout, row_sample const& sample, std::int16_t column,
                                   std::size_t target);

/// Estimates how many combinations of values the table has in these columns. Null counts as a value.
double distinct_combinations(schema::table_layout const& layout, row_sample const& sample,
                             array_view<std::int16_t> columns);

}  // namespace phantomdb::sql
