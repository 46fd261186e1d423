/// @file Defines `plan_assumptions`, by which a cached plan is compared with newer statistics and other parameters.
#pragma once

#include <phantomdb/sql/statistics/assumed_prefix.hpp>
#include <phantomdb/sql/statistics/column_condition.hpp>
#include <phantomdb/sql/statistics/table_statistics.hpp>

#include <memory>
#include <utility>
#include <vector>

namespace phantomdb::sql {

/// What the estimates of a plan rest on.
struct plan_assumptions {
    std::vector<assumed_share> shares;
    std::vector<assumed_prefix> prefixes;
    std::vector<std::pair<schema::table_layout const*, std::weak_ptr<table_sample const>>> samples;
    bool uses_parameters = false;  ///< the planner asked for the share of a condition with parameters
    bool is_provisional = false;   ///< a share was not given, for lack of their values or of a transaction

    bool depend_on_execution() const { return uses_parameters || is_provisional; }
};

}  // namespace phantomdb::sql
