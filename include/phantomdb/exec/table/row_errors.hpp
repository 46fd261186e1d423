/// @file Defines the errors of rows that break a rule of their table, in PostgreSQL's words.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/exec/domain_error.hpp>
#include <phantomdb/schema/table_layout.hpp>
#include <phantomdb/value/text_io.hpp>

#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::exec {

/// A value as it stands in a message: cut to 64 bytes where `cut` is set.
inline std::string shown_value(sql_type type, nullable_datum cell, format_settings const& settings, bool cut) {
    if (cell.null) return "null";
    std::string text;
    append_text(text, type, cell.value, settings);
    constexpr std::size_t longest = 64;
    if (cut && text.size() > longest) {
        std::size_t end = longest;
        while (end > 0 && (text[end] & 0xc0) == 0x80) --end;
        text = text.substr(0, end) + "...";
    }
    return text;
}

/// "Failing row contains (1, null)."
inline std::string failing_row(schema::table_descriptor const& table, schema::row_reference row,
                               format_settings const& settings) {
    std::string text = "Failing row contains (";
    bool first = true;
    for (std::size_t i = 0; i < table.columns.size(); ++i) {
        if (table.columns[i].dropped) continue;
        if (!first) text += ", ";
        first = false;
        text += shown_value(table.columns[i].type, row.at(i), settings, true);
    }
    return text + ").";
}

/// "Key (a, b)=(1, 2)"
inline std::string key_text(schema::table_descriptor const& table, std::vector<std::int16_t> const& columns,
                            std::vector<nullable_datum> const& values, std::vector<sql_type> const& types,
                            format_settings const& settings) {
    std::string names, shown;
    for (std::size_t i = 0; i < columns.size(); ++i) {
        names += (i ? ", " : "") + table.columns[static_cast<std::size_t>(columns[i])].name;
        shown += (i ? ", " : "") + shown_value(types[i], values[i], settings, false);
    }
    return "Key (" + names + ")=(" + shown + ")";
}

inline std::string key_text(schema::table_descriptor const& table, std::vector<std::int16_t> const& columns,
                            schema::row_reference row, format_settings const& settings) {
    std::vector<nullable_datum> values;
    std::vector<sql_type> types;
    for (std::int16_t column : columns) {
        values.push_back(row.at(static_cast<std::size_t>(column)));
        types.push_back(table.columns[static_cast<std::size_t>(column)].type);
    }
    return key_text(table, columns, values, types, settings);
}

/// For a row that `index_rows` has admitted.
inline std::string index_key_text(schema::table_descriptor const& table, schema::index_descriptor const& index,
                                  schema::row_reference row, format_settings const& settings) {
    std::string names, shown;
    for (std::size_t i = 0; i < index.keys.size(); ++i) {
        schema::index_key const& key = index.keys[i];
        std::size_t const place =
            key.column < 0 ? schema::computed_place(table, i) : static_cast<std::size_t>(key.column);
        names += (i ? ", " : "") + schema::name_of_key(table, key);
        shown += (i ? ", " : "") + shown_value(schema::type_of_key(table, key), row.at(place), settings, false);
    }
    return "Key (" + names + ")=(" + shown + ")";
}

[[noreturn]] inline void throw_null_in(schema::table_descriptor const& table, std::size_t column,
                                       schema::row_reference row, format_settings const& settings) {
    throw error(errc::not_null_violation, "null value in column \"" + table.columns[column].name + "\" of relation \"" +
                                              table.name + "\" violates not-null constraint")
        .with_detail(failing_row(table, row, settings))
        .on_table(table.schema_name, table.name)
        .on_column(table.columns[column].name);
}

/// What is wrong with a row that has failed this check, if it is `phantom.valid(schema, column)`; else empty.
std::string schema_violation(schema::expression_code const& check, schema::row_reference row);

[[noreturn]] inline void throw_check_violation(schema::table_descriptor const& table, std::size_t check,
                                               schema::row_reference row, format_settings const& settings) {
    if (auto const& origin = table.checks[check].origin) throw outside_domain(origin.domain_name, origin.rule);
    std::string const reason = schema_violation(table.checks[check].code, row);
    throw error(errc::check_violation, "new row for relation \"" + table.name + "\" violates check constraint \"" +
                                           table.checks[check].name + "\"")
        .with_detail(reason.empty() ? failing_row(table, row, settings) : reason)
        .on_table(table.schema_name, table.name)
        .on_constraint(table.checks[check].name);
}

[[noreturn]] inline void throw_duplicate(schema::table_descriptor const& table, std::size_t index,
                                         schema::row_reference row, format_settings const& settings) {
    schema::index_descriptor const& broken = table.indexes[index];
    throw error(errc::unique_violation, "duplicate key value violates unique constraint \"" + broken.name + "\"")
        .with_detail(index_key_text(table, broken, row, settings) + " already exists.")
        .on_table(table.schema_name, table.name)
        .on_constraint(broken.name);
}

}  // namespace phantomdb::exec
