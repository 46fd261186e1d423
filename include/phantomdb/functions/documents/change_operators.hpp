/// @file Defines the table of update operators, each of which turns one value into another. Private to this folder.
#pragma once

#include <phantomdb/functions/documents/update.hpp>

namespace phantomdb::documents {

/// What a change does to one value.
struct change_result {
    enum class action : std::uint8_t { keep, remove, replace };

    action what = action::keep;
    std::string bytes;  ///< This is the replacement.

    static change_result removal() { return {action::remove, {}}; }
    static change_result replacement(std::string value) { return {action::replace, std::move(value)}; }
    static change_result replacement(document_view value) { return replacement(std::string(value.bytes())); }
};

/// One member of an operator's object, such as `"age": 1` in `$inc`. It borrows from the change.
struct change_target {
    std::string_view word, path;
    document_view operand;
};

struct change_operator {
    std::string_view name;
    /// Throws `invalid_parameter_value` for a wrong operand.
    void (*check)(change_target const&);
    /// Throws `invalid_parameter_value` if the value does not fit the operator.
    change_result (*apply)(change_target const&, maybe_value before, update_context const&);
    /// If this is true, a path that leads into a scalar changes nothing. Otherwise it is an error.
    bool ignores_dead_ends = false;
};

/// Throws `invalid_parameter_value`, with a hint that lists the operators, if there is none of this name.
change_operator const& change_operator_named(std::string_view name);

}  // namespace phantomdb::documents
