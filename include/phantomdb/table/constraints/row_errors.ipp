/// @file Defines what table/constraints/row_errors.hpp only declares.
#pragma once

#include <phantomdb/functions/documents/json_schema.hpp>
#include <phantomdb/table/constraints/row_errors.hpp>
#include <phantomdb/value/object_names.hpp>

#include <algorithm>
#include <optional>

namespace phantomdb::exec {

namespace {

using column_restriction = std::optional<shown_columns>;

column_restriction restriction_of(error_subject subject, schema::table_descriptor const& table,
                                  format_settings const& settings) {
    return settings.names != nullptr ? settings.names->columns_shown_in(subject, table.id) : std::nullopt;
}

bool shows_column(column_restriction const& restriction, std::int16_t column) {
    return !restriction || std::ranges::count(restriction->ordinals, column) > 0;
}

/// Returns what is wrong with a row that has failed this check, if it is `phantom.valid(schema, column)`; else empty.
std::string schema_violation(schema::expression_code const& check, schema::row_reference row,
                             column_restriction const& restriction) {
    if (check.empty() || check.parts.back().function != "phantom.valid") return {};
    auto const &rules = check.parts[check.parts.back().operands[0]],
               &document = check.parts[check.parts.back().operands[1]];
    if (!rules.constant || document.what != schema::expression_code::step::column) return {};
    if (!shows_column(restriction, static_cast<std::int16_t>(document.number))) return {};
    return documents::violation(document_view(rules.constant->get().value.t),
                                document_view(row.values[document.number].t));
}

struct column_lists {
    std::string names, values;
};

column_lists listed_columns(schema::table_descriptor const& table, std::vector<std::int16_t> const& columns,
                            schema::row_reference row, format_settings const& settings, bool cut) {
    column_lists lists;
    for (std::size_t i = 0; i < columns.size(); ++i) {
        auto const ordinal = static_cast<std::size_t>(columns[i]);
        lists.names += (i ? ", " : "") + table.columns[ordinal].name;
        lists.values += (i ? ", " : "") + shown_value(table.columns[ordinal].type, row.at(ordinal), settings, cut);
    }
    return lists;
}

}  // namespace

std::string failing_row_detail(schema::table_descriptor const& table, schema::row_reference row,
                               format_settings const& settings, schema::expression_code const* check) {
    column_restriction const restriction = restriction_of(error_subject::row, table, settings);
    if (check != nullptr) {
        if (std::string reason = schema_violation(*check, row, restriction); !reason.empty()) return reason;
    }
    if (!restriction) return failing_row(table, row, settings);
    if (restriction->ordinals.empty()) return {};
    auto const [names, values] = listed_columns(table, restriction->ordinals, row, settings, true);
    return "Failing row contains (" + (restriction->may_read_table ? "" : names + ") = (") + values + ").";
}

std::string key_text(schema::table_descriptor const& table, std::vector<std::int16_t> const& columns,
                     schema::row_reference row, format_settings const& settings) {
    column_restriction const restriction = restriction_of(error_subject::foreign_key, table, settings);
    if (!std::ranges::all_of(columns, [&](std::int16_t column) { return shows_column(restriction, column); }))
        return "Key";
    auto const [names, values] = listed_columns(table, columns, row, settings, false);
    return "Key (" + names + ")=(" + values + ")";
}

std::string shown_key_name(schema::table_descriptor const& table, schema::index_key const& key) {
    if (key.column >= 0) return schema::name_of_key(table, key);
    constexpr std::string_view qualifier = "public.", separators = " (,:";
    std::string text;
    char quote = 0;
    for (std::string_view rest = key.expression; !rest.empty();) {
        if (quote == 0 && rest.starts_with(qualifier) && (text.empty() || separators.find(text.back()) != rest.npos)) {
            rest.remove_prefix(qualifier.size());
            continue;
        }
        if (rest[0] == quote) quote = 0;
        else if (quote == 0 && (rest[0] == '\'' || rest[0] == '"')) quote = rest[0];
        text += rest[0];
        rest.remove_prefix(1);
    }
    return text;
}

bool may_show_key(schema::table_descriptor const& table, schema::index_descriptor const& index,
                  format_settings const& settings) {
    column_restriction const restriction = restriction_of(error_subject::index_key, table, settings);
    // An expression has no ordinal, so it needs SELECT on the table.
    return std::ranges::all_of(index.keys,
                               [&](schema::index_key const& key) { return shows_column(restriction, key.column); });
}

}  // namespace phantomdb::exec
