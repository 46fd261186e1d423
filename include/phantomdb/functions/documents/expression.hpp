/// @file Defines the expressions of `$expr`, projections and aggregation steps, such as `{"$multiply": ["$price", 2]}`.
///
/// An expression is `"$path"`, a variable, a constant, an operator, or an object or array of expressions. It is interpreted from its
/// jsonb bytes. docs/guides/documents.md lists the operators.
#pragma once

#include <phantomdb/base/arena.hpp>
#include <phantomdb/functions/documents/path.hpp>

namespace phantomdb::documents {

/// Throws `invalid_parameter_value` for unknown operators, invalid paths and wrong numbers of arguments.
void check_expression(document_view expression);

/// Returns whether the expression is an object that calls an operator.
bool is_operator_call(document_view expression);

/// Everything is true but a missing value, null, false and 0.
bool is_truthy(maybe_value value);

/// Evaluates expressions on one document, which it borrows. It owns the values that it computes. One thread uses it.
class evaluator {
public:
    explicit evaluator(document_view document) : document_(document) {}

    /// Returns nothing for a missing value. The expression must have been checked, and must outlive the result. Throws
    /// `invalid_parameter_value` for an argument of the wrong type, and `division_by_zero`.
    maybe_value evaluate(document_view expression);

    /// Returns a copy that lives as long as this object.
    document_view keep(std::string const& bytes);
    arena& memory() { return memory_; }

private:
    maybe_value read_path(document_view value, std::string_view path);
    document_view evaluate_container(document_view expression);

    document_view document_;
    arena memory_;
};

/// Throws `program_limit_exceeded` if a computed value would have more than 256 MB.
void check_computed_size(std::size_t bytes);

}  // namespace phantomdb::documents
