/// @file Defines `plain_default`: defaults of columns that can be had without SQL, which are most.
#pragma once

#include <phantomdb/schema/catalog.hpp>
#include <phantomdb/schema/catalog_enums.hpp>
#include <phantomdb/table/remote_counters.hpp>
#include <phantomdb/value/format_settings.hpp>
#include <phantomdb/value/modifier.hpp>
#include <phantomdb/value/text_io.hpp>
#include <phantomdb/value/value.hpp>

#include <optional>
#include <string>
#include <string_view>

namespace phantomdb::exec {

namespace detail {

/// The text of a constant that stands alone: a number in a column of numbers, true, false, or text in quotes, at most with a cast to the
/// column's own type. Nothing for anything else: what SQL would compute or convert.
inline std::optional<std::string> constant_text(std::string_view expression, type_id type) {
    if (!expression.starts_with('\'')) {
        bool const is_truth = type == type_id::boolean && (expression == "true" || expression == "false");
        bool const may_be_broken = type == type_id::numeric || type == type_id::float4 || type == type_id::float8;
        std::string_view const digits = expression.substr(expression.starts_with('-') ? 1 : 0);
        bool const is_plain_number =
            is_number(type) && !digits.empty() && digits.front() >= '0' && digits.front() <= '9' &&
            digits.find_first_not_of(may_be_broken ? "0123456789." : "0123456789") == std::string_view::npos;
        return is_truth || is_plain_number ? std::optional(std::string(expression)) : std::nullopt;
    }
    std::string text;
    std::size_t at = 1;
    for (;; ++at) {
        if (at >= expression.size()) return std::nullopt;
        if (expression[at] == '\'' && !expression.substr(at + 1).starts_with('\'')) break;
        if (expression[at] == '\'') ++at;  // two stand for one
        text += expression[at];
    }
    std::string_view const rest = expression.substr(at + 1);
    bool const is_all = rest.empty() || (rest.starts_with("::") && rest.substr(2) == facts(type).name);
    return is_all ? std::optional(std::move(text)) : std::nullopt;
}

}  // namespace detail

/// What a column gets whose value was not given: NULL without a default, a constant, the next number of its sequence. Nothing where
/// only SQL can compute it.
inline std::optional<value> plain_default(schema::column_descriptor const& column, schema::catalog const& catalog,
                                          sequence_states& sequences, sql_transaction* caller) {
    std::string const& expression = column.default_expression;
    if (expression.empty() || expression == "NULL") return value(column.type);
    if (column.sequence != 0 && expression.starts_with("nextval(")) {
        auto const sequence = catalog.sequence(column.sequence);
        if (!sequence) return std::nullopt;
        return value(column.type, datum{sequence_access(sequences, *caller).next(*sequence)});
    }
    auto const text = detail::constant_text(expression, column.type.id);
    if (!text) return std::nullopt;
    arena memory;
    bool const is_label = is_catalog_type(column.type.id);  // the modifier says of which type
    schema::catalog_enums const enums(catalog);
    format_settings settings;
    settings.names = &enums;
    datum const read = parse_text({column.type.id, is_label ? column.type.modifier : -1}, *text, memory, settings);
    bool const is_as_read = is_label || column.type.modifier == -1;
    return value(column.type, is_as_read ? read : apply_modifier(read, column.type, memory));
}

}  // namespace phantomdb::exec
