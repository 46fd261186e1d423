/// @file Defines the errors of rows that break a rule of their table, in PostgreSQL's words.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/functions/domain_error.hpp>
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

/// Returns "Failing row contains (1, null)." with all columns, whatever the role may read.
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

// The next three functions follow PostgreSQL's privilege rules, for the session of `settings.names`.

/// Returns the DETAIL for a row that breaks a CHECK or NOT NULL constraint; empty where the role may see none of its columns.
/// `check` is the expression of a CHECK constraint, or null.
std::string failing_row_detail(schema::table_descriptor const& table, schema::row_reference row,
                               format_settings const& settings, schema::expression_code const* check = nullptr);

/// Returns "Key (a, b)=(1, 2)" for the columns of a foreign key, or just "Key" unless the role may read all of them.
std::string key_text(schema::table_descriptor const& table, std::vector<std::int16_t> const& columns,
                     schema::row_reference row, format_settings const& settings);

/// Whether the role may see the values of all keys of the index.
bool may_show_key(schema::table_descriptor const& table, schema::index_descriptor const& index,
                  format_settings const& settings);

/// Returns the column or expression of a key, without the schema `public` that stored text has before its functions.
std::string shown_key_name(schema::table_descriptor const& table, schema::index_key const& key);

/// For a row that `index_rows` has admitted.
inline std::string index_key_text(schema::table_descriptor const& table, schema::index_descriptor const& index,
                                  schema::row_reference row, format_settings const& settings) {
    std::string names, shown;
    for (std::size_t i = 0; i < index.keys.size(); ++i) {
        schema::index_key const& key = index.keys[i];
        std::size_t const place =
            key.column < 0 ? schema::computed_place(table, i) : static_cast<std::size_t>(key.column);
        names += (i ? ", " : "") + shown_key_name(table, key);
        shown += (i ? ", " : "") + shown_value(schema::type_of_key(table, key), row.at(place), settings, false);
    }
    return "Key (" + names + ")=(" + shown + ")";
}

/// The DETAIL of a unique index that cannot be built, where the role may not see the key.
inline constexpr char const* hidden_duplicates = "Duplicate keys exist.";

/// Returns the DETAIL for a row whose key a new unique index already has.
inline std::string duplicated_key_detail(schema::table_descriptor const& table, schema::index_descriptor const& index,
                                         schema::row_reference row, format_settings const& settings) {
    if (!may_show_key(table, index, settings)) return hidden_duplicates;
    return index_key_text(table, index, row, settings) + " is duplicated.";
}

[[noreturn]] inline void throw_null_in(schema::table_descriptor const& table, std::size_t column,
                                       schema::row_reference row, format_settings const& settings) {
    throw error(errc::not_null_violation, "null value in column \"" + table.columns[column].name + "\" of relation \"" +
                                              table.name + "\" violates not-null constraint")
        .with_detail(failing_row_detail(table, row, settings))
        .on_table(table.schema_name, table.name)
        .on_column(table.columns[column].name);
}

[[noreturn]] inline void throw_check_violation(schema::table_descriptor const& table, std::size_t check,
                                               schema::row_reference row, format_settings const& settings) {
    if (auto const& origin = table.checks[check].origin) throw outside_domain(origin.domain_name, origin.rule);
    throw error(errc::check_violation, "new row for relation \"" + table.name + "\" violates check constraint \"" +
                                           table.checks[check].name + "\"")
        .with_detail(failing_row_detail(table, row, settings, &table.checks[check].code))
        .on_table(table.schema_name, table.name)
        .on_constraint(table.checks[check].name);
}

[[noreturn]] inline void throw_duplicate(schema::table_descriptor const& table, std::size_t index,
                                         schema::row_reference row, format_settings const& settings) {
    schema::index_descriptor const& broken = table.indexes[index];
    throw error(errc::unique_violation, "duplicate key value violates unique constraint \"" + broken.name + "\"")
        .with_detail(may_show_key(table, broken, settings)
                         ? index_key_text(table, broken, row, settings) + " already exists."
                         : "")
        .on_table(table.schema_name, table.name)
        .on_constraint(broken.name);
}

}  // namespace phantomdb::exec
