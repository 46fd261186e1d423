/// @file Defines `sample_evaluator`, which computes expressions of a query while the query is planned.
#pragma once

#include <phantomdb/sql/statistics/column_condition.hpp>

#include <chrono>
#include <optional>

namespace phantomdb::sql {

class session_core;

struct sample_hits {
    double hits = 0, tried = 0;
};

/// For one planning, within a transaction. The expressions hold neither subqueries nor volatile functions, so computing them changes nothing.
///
/// An error gives no result and is not raised: the statement may never come to that row. Cancellation is raised. Once the calls
/// have taken 200 ms of processor time together, there are no more results.
class sample_evaluator {
public:
    sample_evaluator(session_core& session, parameter_values parameters) : session_(session), parameters_(parameters) {}

    /// The value of an expression without columns.
    std::optional<value> constant(query::query_view const& q, query::node expression);

    /// Tries conjuncts over `columns` of `source` on the rows, until their share is clear or 50 ms are spent.
    std::optional<sample_hits> hits(query::query_view const& q, query::node source, array_view<query::node> conjuncts,
                                    array_view<std::int16_t> columns, schema::table_layout const& layout,
                                    row_sample const& sample);

private:
    template <class Result, class Work>
    std::optional<Result> attempt(query::query_view const& q, Work const& work);

    session_core& session_;
    parameter_values parameters_;
    std::chrono::nanoseconds time_left_ = std::chrono::milliseconds(200);
};

}  // namespace phantomdb::sql
