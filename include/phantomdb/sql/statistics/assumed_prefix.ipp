/// @file Estimates the key range of a pattern from a column's histogram.
#pragma once

#include <phantomdb/sql/statistics/assumed_prefix.hpp>
#include <phantomdb/table/index/pattern_prefix.hpp>

#include <algorithm>

namespace phantomdb::sql {

namespace {

constexpr double narrowest_prefix_range = 0.02;

}  // namespace

double assumed_prefix::selectivity_of(nullable_datum const& pattern) const {
    if (pattern.null) return 0;
    std::string const first = exec::fixed_prefix(kind, pattern.value.t);
    if (first.empty()) return 1;
    if (!statistics) return 0;
    std::string const last = first + '\xff';
    double const width = statistics->share_below(datum{std::string_view(last)}, true) -
                         statistics->share_below(datum{std::string_view(first)}, false);
    return width < narrowest_prefix_range ? 0 : std::min(width, 1.0);
}

double assumed_prefix::deviation(parameter_values parameters) const {
    constexpr double narrow = narrowest_prefix_range / stale_factor;
    double const now = std::max(selectivity_of(parameters[static_cast<std::size_t>(parameter)]), narrow);
    double const then = std::max(selectivity, narrow);
    return std::max(now / then, then / now);
}

}  // namespace phantomdb::sql
