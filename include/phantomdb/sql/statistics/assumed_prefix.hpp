/// @file Defines `assumed_prefix`, by which cached plans tell `LIKE 'abc%'` from `LIKE '%abc'`.
#pragma once

#include <phantomdb/sql/statistics/column_condition.hpp>
#include <phantomdb/value/pattern_kind.hpp>

namespace phantomdb::sql {

/// A plan relies on the width of the key range of a pattern that begins with a parameter.
struct assumed_prefix {
    query::node parameter = query::none;
    pattern_kind kind = pattern_kind::absent;
    std::shared_ptr<column_statistics const> statistics;  ///< It is null for an expression.
    double selectivity = 1;

    /// Returns 1 if the pattern has no fixed prefix, and 0 if its range is too narrow for the statistics.
    double selectivity_of(nullable_datum const& pattern) const;
    /// Returns the factor by which the selectivity is off for these values.
    double deviation(parameter_values parameters) const;
};

}  // namespace phantomdb::sql
