/// @file Defines the table of the operators that expressions can call. Private to this folder.
#pragma once

#include <phantomdb/functions/documents/expression.hpp>

#include <cstddef>
#include <limits>

namespace phantomdb::documents {

/// The arguments of a call are the elements of its operand if that is an array, and otherwise the operand itself.
/// `$cond` also takes them by name.
class operator_arguments {
public:
    /// `call` is an object with one member.
    explicit operator_arguments(document_view call) : name_(call.key(0)), operand_(call.member(0)) {}

    std::string_view name() const { return name_; }
    bool are_named() const { return operand_.is_object() && name_ == "$cond"; }
    std::size_t size() const { return operand_.is_array() || are_named() ? operand_.size() : 1; }

    /// Throws `invalid_parameter_value` if a named argument is missing.
    document_view operator[](std::size_t i) const {
        if (!are_named()) return operand_.is_array() ? operand_.element(i) : operand_;
        constexpr std::string_view names[] = {"if", "then", "else"};
        maybe_value const argument = operand_.find(names[i]);
        if (!argument) refuse("$cond needs if, then and else");
        return *argument;
    }

private:
    std::string_view name_;
    document_view operand_;
};

struct expression_operator {
    static constexpr std::size_t unlimited = std::numeric_limits<std::size_t>::max();

    std::string_view name;
    std::size_t min_arguments, max_arguments;
    /// It evaluates only the arguments that it needs.
    maybe_value (*evaluate)(evaluator&, operator_arguments const&);
};

/// Throws `invalid_parameter_value`, with a hint that lists the operators, if there is none of this name.
expression_operator const& expression_operator_named(std::string_view name);

}  // namespace phantomdb::documents
