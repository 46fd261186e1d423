/// @file Defines `column_group`: how the columns of a statistics object go together in a sample. Behind pg_stats_ext.
#pragma once

#include <phantomdb/sql/statistics/column_statistics.hpp>

#include <string>
#include <vector>

namespace phantomdb::sql {

struct common_combination {
    std::vector<nullable_datum> cells;  ///< borrowed from the sample
    double share = 0;
    double independent_share = 1;  ///< the product of the shares of its values
};

/// Borrows layout and sample. The columns have types with an order, and are few: the work doubles with each. Can be cancelled.
class column_group {
public:
    column_group(schema::table_layout const& layout, row_sample const& sample, std::vector<std::int16_t> columns);

    /// The distinct combinations of each two or more columns, as PostgreSQL prints them: {"1, 2": 11}.
    std::string distinct_counts() const;
    /// For which share of the rows some columns determine another: {"1 => 2": 1.000000}. Empty if none do.
    std::string dependencies() const;
    /// Up to `most`, the most common first.
    std::vector<common_combination> common_combinations(std::size_t most) const;

private:
    using places = std::vector<std::size_t>;  // of columns in the group, or of rows in the sample

    std::vector<places> subsets(std::size_t size) const;
    /// The rows, by equal values in these columns, in the order of the values.
    std::vector<places> equal_rows(places const& subset) const;
    std::string numbers_of(places const& subset) const;
    nullable_datum cell(std::size_t row, std::size_t place) const;

    schema::table_layout const& layout_;
    row_sample const& sample_;
    std::vector<std::int16_t> columns_;
    std::vector<places> ranks_;  // by column and row: how many rows have a lower value
};

}  // namespace phantomdb::sql
