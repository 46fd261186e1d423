/// @file Implements how expressions are checked, and how their paths, variables, objects and arrays are evaluated.
#pragma once

#include <phantomdb/functions/documents/expression_operators.hpp>
#include <phantomdb/functions/documents/values.hpp>

namespace phantomdb::documents {

namespace {

bool is_reference(document_view expression) {
    return expression.is_string() && expression.as_string().starts_with('$');
}

void check_reference(std::string_view text) {
    if (text.starts_with("$$")) {
        std::string_view const variable = split_path(text).first;
        if (variable != "$$ROOT" && variable != "$$CURRENT" && variable != "$$REMOVE")
            refuse("unknown variable " + std::string(variable), "The variables are $$ROOT, $$CURRENT and $$REMOVE.");
        if (variable == text) return;
        text.remove_prefix(variable.size());
    }
    check_path(text.substr(1));
}

void check_nested_expression(document_view expression, std::size_t calls);

void check_operator_call(document_view call, std::size_t calls) {
    if (calls >= most_steps) throw error(errc::statement_too_complex, "expression is nested too deeply");
    if (call.size() != 1) refuse("an operator must be the only member of its object, unlike in " + excerpt(call));
    if (call.key(0) == "$literal") return;
    operator_arguments const arguments(call);
    expression_operator const& called = expression_operator_named(arguments.name());
    if (arguments.size() < called.min_arguments || arguments.size() > called.max_arguments) {
        std::string count = std::to_string(called.min_arguments);
        if (called.max_arguments == expression_operator::unlimited) count += " or more";
        else if (called.max_arguments != called.min_arguments) count += " or " + std::to_string(called.max_arguments);
        refuse(std::string(called.name) + " needs " + count + (count == "1" ? " argument" : " arguments") + ", not " +
               std::to_string(arguments.size()));
    }
    for (std::size_t i = 0; i < arguments.size(); ++i) check_nested_expression(arguments[i], calls + 1);
}

void check_nested_expression(document_view expression, std::size_t calls) {
    if (is_reference(expression)) return check_reference(expression.as_string());
    if (is_operator_call(expression)) return check_operator_call(expression, calls);
    for (std::size_t i = 0; i < expression.size(); ++i)
        check_nested_expression(expression.is_object() ? expression.member(i) : expression.element(i), calls);
}

}  // namespace

void check_expression(document_view expression) { check_nested_expression(expression, 0); }

bool is_operator_call(document_view expression) {
    for (std::size_t i = 0; expression.is_object() && i < expression.size(); ++i) {
        if (expression.key(i).starts_with('$')) return true;
    }
    return false;
}

bool is_truthy(maybe_value value) {
    if (!value || value->is_null()) return false;
    if (value->is_boolean()) return value->as_boolean();
    arena digits;
    return !value->is_number() || value->as_numeric(digits) != numeric();
}

void check_computed_size(std::size_t bytes) {
    constexpr std::size_t max_bytes = std::size_t{256} << 20;
    if (bytes > max_bytes) throw error(errc::program_limit_exceeded, "a computed value cannot be larger than 256 MB");
}

document_view evaluator::keep(std::string const& bytes) { return document_view(memory_.copy(bytes)); }

maybe_value evaluator::evaluate(document_view expression) {
    if (is_reference(expression)) {
        std::string_view const text = expression.as_string();
        if (!text.starts_with("$$")) return read_path(document_, text.substr(1));
        auto const [variable, path] = split_path(text);
        return variable == "$$REMOVE" ? std::nullopt : read_path(document_, path);
    }
    if (expression.size() == 0) return expression;
    check_cancelled();
    if (expression.is_array() || !expression.key(0).starts_with('$')) return evaluate_container(expression);
    if (expression.key(0) == "$literal") return expression.member(0);
    return expression_operator_named(expression.key(0)).evaluate(*this, operator_arguments(expression));
}

/// A path through an array returns an array of what it reaches in the objects there. A number selects one element.
maybe_value evaluator::read_path(document_view value, std::string_view path) {
    if (path.empty()) return value;
    auto const [step, rest] = split_path(path);
    if (!value.is_array() || array_place(step)) {
        maybe_value const part = value_at(value, step);
        return part ? read_path(*part, rest) : part;
    }
    std::vector<document_view> parts;
    for (document_view const element : elements_of(value)) {
        if (!element.is_object()) continue;
        if (maybe_value const part = read_path(element, path)) parts.push_back(*part);
    }
    return keep(encode_array(parts));
}

/// A missing value is left out of an object, and becomes null in an array.
document_view evaluator::evaluate_container(document_view expression) {
    bool const is_object = expression.is_object();
    document_builder builder;
    is_object ? builder.begin_object() : builder.begin_array();
    std::size_t bytes = 0;
    for (std::size_t i = 0; i < expression.size(); ++i) {
        maybe_value const part = evaluate(is_object ? expression.member(i) : expression.element(i));
        if (is_object && !part) continue;
        if (is_object) builder.key(expression.key(i));
        document_view const value = part.value_or(document_view());
        check_computed_size(bytes += value.bytes().size());
        builder.value(value);
    }
    is_object ? builder.end_object() : builder.end_array();
    return keep(builder.take());
}

}  // namespace phantomdb::documents
