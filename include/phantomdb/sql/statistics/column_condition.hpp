/// @file Defines `column_condition`, a list or a range of values of one column, and `assumed_share`, by which a plan is checked against
/// the parameters of each execution.
#pragma once

#include <phantomdb/query/ir.hpp>
#include <phantomdb/sql/statistics/column_statistics.hpp>

#include <memory>
#include <optional>
#include <span>
#include <vector>

namespace phantomdb::sql {

using parameter_values = std::span<nullable_datum const>;

/// What a column is compared with: a parameter, or else a constant.
struct compared_value {
    query::node parameter = query::none;
    value constant{};

    nullable_datum get(parameter_values parameters) const {
        return parameter == query::none ? constant.get() : parameters[static_cast<std::size_t>(parameter)];
    }
};

/// The column equals one of `values` or, if there are none, lies between the bounds. Borrows nothing from a query.
struct column_condition {
    std::int16_t column = 0;
    std::vector<compared_value> values;
    bool in_array = false;  ///< the only entry of `values` is an array of them
    std::optional<compared_value> lower, upper;
    bool lower_inclusive = false, upper_inclusive = false;
    bool is_computed = false;  ///< a constant comes from an expression, and may be another in the next execution

    bool is_range() const { return values.empty(); }
    bool has_parameters() const;
    /// By common values and histogram; may be 0. Allocates nothing, and looks at no more than 32 values of a list.
    double share(column_statistics const& statistics, parameter_values parameters) const;
};

/// The rows for which all conditions hold, as the store counts them. Nothing unless they bound the leading columns of one index.
std::optional<double> count_in_index(schema::table_layout const& layout, exec::sql_view const& view,
                                     std::span<column_condition const> conditions, parameter_values parameters);

/// What a plan rests on may be off by this factor before the statement is planned again.
inline constexpr double stale_factor = 8;

/// The share that a condition had under the parameters that a plan was made for.
struct assumed_share {
    column_condition condition;
    std::shared_ptr<column_statistics const> statistics;
    double share = 0;
    double least_share = 0;  ///< smaller shares count as this one: between a few rows and none, no plan changes

    /// The factor, 1 or more, by which the share differs under other parameters.
    double deviation(parameter_values parameters) const;
};

}  // namespace phantomdb::sql
