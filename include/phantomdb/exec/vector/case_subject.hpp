/// @file Defines the expressions for `CASE x WHEN …` with a volatile `x`, which is computed once for all comparisons of a row.
#pragma once

#include <phantomdb/exec/vector/dynamic_expression.hpp>

#include <memory>
#include <utility>

namespace phantomdb::exec {

/// Stands for the subject in a comparison. It has values for all rows that reach the CASE.
class computed_subject final : public dynamic_expression {
public:
    explicit computed_subject(std::shared_ptr<column_vector const> values) : values_(std::move(values)) {}
    column_vector evaluate(dynamic_context&, chunk const&) override { return *values_; }

private:
    std::shared_ptr<column_vector const> values_;
};

/// Computes the subject into `values`, and then the branches, whose comparisons read it through `computed_subject`.
class case_with_subject final : public dynamic_expression {
public:
    case_with_subject(any_expression subject, std::shared_ptr<column_vector> values, any_expression branches)
        : subject_(std::move(subject)), values_(std::move(values)), branches_(std::move(branches)) {}
    column_vector evaluate(dynamic_context& context, chunk const& rows) override {
        if (rows.count != 0) *values_ = subject_->evaluate(context, rows);
        return branches_->evaluate(context, rows);
    }

private:
    any_expression subject_;
    std::shared_ptr<column_vector> values_;
    any_expression branches_;
};

}  // namespace phantomdb::exec
