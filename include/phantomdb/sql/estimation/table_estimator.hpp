/// @file Defines `table_estimator`, which answers the planner's questions about the values in a table.
///
/// The share of conjuncts is the first of these that applies:
/// 1. They bound the leading columns of an index: the store counts the entries.
/// 2. They are one list or one range of a column: its common values and its histogram.
/// 3. A GIN or GiST index serves those that are not such lists or ranges: it counts its candidates.
/// 4. They hold for some rows of the sample: the share of those.
/// 5. The product of their single shares, but at most half a row of the sample.
/// No share is less than one row of the table.
#pragma once

#include <phantomdb/plan/facts.hpp>
#include <phantomdb/sql/estimation/sample_evaluator.hpp>
#include <phantomdb/sql/statistics/column_condition.hpp>
#include <phantomdb/sql/statistics/plan_assumptions.hpp>
#include <phantomdb/sql/statistics/table_statistics.hpp>

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace phantomdb::sql {

/// What the estimators of one planning share. `parameters` is empty while their values are not known.
struct estimation {
    session_core& session;
    parameter_values parameters;
    plan_assumptions& assumptions;
    sample_evaluator evaluator{session, parameters};
};

/// For one planning. Gets the sample at the first question, and remembers its answers by the form of the conjuncts: the query may change
/// between questions. Gives no shares over columns that the session's role may not read.
class table_estimator final : public plan::value_facts {
public:
    table_estimator(estimation& planning, schema::table_layout const& layout) : planning_(planning), layout_(layout) {}

    double distinct(std::int16_t column) const override;
    double distinct_together(array_view<std::int16_t> columns) const override;
    double null_share(std::int16_t column) const override;
    double prefix_share(query::query_view const& q, std::int16_t column, query::node pattern,
                        pattern_kind kind) const override;
    double share(query::query_view const& q, query::node source, array_view<query::node> conjuncts) const override;

private:
    bool has_sample() const;
    column_statistics const* statistics_of(std::int16_t column) const;
    double estimate(query::query_view const& q, query::node source, array_view<query::node> conjuncts,
                    array_view<std::int16_t> columns) const;
    double share_of(column_condition const& condition) const;
    void assume(column_condition const& condition) const;

    estimation& planning_;
    schema::table_layout const& layout_;
    mutable bool was_asked_ = false;
    mutable std::optional<exec::sql_view> view_;
    mutable table_statistics::sample sample_;
    mutable double rows_ = 1;
    mutable std::map<std::string, double> shares_;
    mutable std::map<std::vector<std::int16_t>, double> combinations_;
};

}  // namespace phantomdb::sql
