#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/functions/bytes.hpp>
#include <phantomdb/sql/import/file_import.hpp>
#include <phantomdb/sql/import/file_text.hpp>
#include <phantomdb/sql/import/import_sources.hpp>
#include <phantomdb/sql/import/joined_files.hpp>
#include <phantomdb/sql/import/sheet_text.hpp>
#include <phantomdb/sql/parse/parser.hpp>

#include <algorithm>

namespace phantomdb::sql {
namespace importing {
namespace {

/// Returns sources that all have their contents.
std::vector<import_source> opened_sources(std::vector<import_source> const& files, import_control const& control) {
    std::vector<import_source> sources;
    for (import_source const& file : files) {
        auto tables =
            file.contents ? std::vector{file} : open_import_bytes(file.name, file.bytes, file.options, control);
        if (tables.size() > 1) {
            refuse_file((file.name.empty() ? "" : file.name + ": ") + "the file has " + std::to_string(tables.size()) +
                            " tables",
                        "Choose one with member=NAME, sheet=NAME or tables=NAME.");
        }
        sources.push_back(std::move(tables.front()));
    }
    return sources;
}

std::string column_list(std::vector<import_column> const& columns) {
    std::string list;
    for (import_column const& column : columns)
        list += (list.empty() ? "" : ", ") + exec::functions::detail::quoted_identifier(column.name);
    return list;
}

/// `constraints` is null if the table gets none.
std::string table_definition(std::vector<import_column> const& columns, table_contents const* constraints) {
    std::string list;
    for (std::size_t c = 0; c < columns.size(); ++c) {
        list += (c == 0 ? "\n    " : ",\n    ") + exec::functions::detail::quoted_identifier(columns[c].name) + " " +
                columns[c].type;
        if (constraints != nullptr && std::ranges::count(constraints->not_null, c) != 0) list += " NOT NULL";
    }
    if (constraints != nullptr && !constraints->primary_key.empty()) {
        std::vector<import_column> key;
        for (std::size_t const c : constraints->primary_key) key.push_back(columns[c]);
        list += ",\n    PRIMARY KEY (" + column_list(key) + ")";
    }
    return "(" + list + "\n)";
}

}  // namespace
}  // namespace importing

struct file_import::state {
    std::shared_ptr<importing::table_contents const> contents;  ///< The table refers to them.
    std::unique_ptr<importing::file_table> table;
    import_layout layout;
    std::size_t known_notes = 0;  ///< `layout` has this many of the table's notes.
    std::string definition;       ///< It has the columns of all files for the table.
};

file_import::file_import(std::unique_ptr<state> file) : state_(std::move(file)) {}

file_import::file_import(std::string_view bytes, import_options const& options,
                         std::vector<import_column> const& existing)
    : file_import(std::move(for_one_table({{{}, bytes, options}}, existing).front())) {}

std::vector<file_import> file_import::for_one_table(std::vector<import_source> const& files,
                                                    std::vector<import_column> const& existing,
                                                    import_control const& control) {
    using namespace importing;
    std::vector<import_source> const sources = opened_sources(files, control);
    joined_files joined = join_files(sources, existing, control);
    // Several files may repeat a key, or lack a column.
    std::string const definition =
        table_definition(joined.columns, sources.size() == 1 ? sources[0].contents.get() : nullptr);
    std::vector<file_import> imports;
    for (std::size_t n = 0; n < sources.size(); ++n) {
        table_contents const& contents = *sources[n].contents;
        import_layout layout = joined.tables[n]->layout();
        std::size_t const known_notes = layout.notes.size();
        if (contents.is_sheet()) describe_as_sheet(layout, contents, existing.empty());
        layout.summary += contents.packaging;
        layout.notes.insert(layout.notes.begin(), contents.notes.begin(), contents.notes.end());
        if (sources.size() > 1 && existing.empty() && !(contents.primary_key.empty() && contents.not_null.empty()))
            layout.notes.emplace_back(
                "the primary key and NOT NULL are left out, because the table gets rows from several files");
        for (import_column const& column : joined.columns) {
            if (existing.empty() && !contents.is_empty() &&
                std::ranges::count(layout.columns, column.name, &import_column::name) == 0)
                layout.notes.push_back("column " + cited(column.name) +
                                       " is not in this file, so it is NULL in its rows");
        }
        imports.push_back(file_import(std::make_unique<state>(
            state{sources[n].contents, std::move(joined.tables[n]), std::move(layout), known_notes, definition})));
    }
    return imports;
}

file_import::~file_import() = default;
file_import::file_import(file_import&&) noexcept = default;
file_import& file_import::operator=(file_import&&) noexcept = default;

import_layout const& file_import::layout() const { return state_->layout; }

std::string file_import::create_table(std::string_view table) const {
    return "CREATE TABLE " + std::string(table) + " " + state_->definition;
}

std::string file_import::copy_statement(std::string_view table) const {
    return "COPY " + std::string(table) + " (" + importing::column_list(layout().columns) +
           ") FROM STDIN (ENCODING 'UTF8')";
}

bool file_import::next_rows(std::string& piece) {
    if (state_->table->next_rows(piece)) return true;
    std::vector<std::string> const& notes = state_->table->layout().notes;
    while (state_->known_notes < notes.size()) state_->layout.notes.push_back(notes[state_->known_notes++]);
    return false;
}

std::unique_ptr<formats::table_reader> file_import::reader(time_zone const& zone) const {
    return state_->table->reader(zone);
}

std::size_t file_import::line_of_row(std::size_t row) const {
    std::size_t const line = state_->table->line_of_row(row);
    return state_->contents->is_sheet() && line != 0 ? importing::row_of_line(*state_->contents, line) : line;
}

std::string file_import::place_of_row(std::size_t row) const {
    bool const has_lines = !state_->contents->is_sheet() && !state_->contents->open_reader;
    return (has_lines ? "line " : "row ") + std::to_string(line_of_row(row));
}

std::string import_table_name(std::string_view source_name) {
    std::string const name = importing::plain_name(importing::stem_of(source_name));
    return exec::functions::detail::quoted_identifier(name.empty() ? "imported" : name);
}

bool import_name_needs_quotes(std::string_view name) {
    // `quoted_identifier` also quotes names that work without, such as `time` and `größe`, so the parser decides.
    if (exec::functions::detail::quoted_identifier(name) == name) return false;
    try {
        parse("CREATE TABLE " + std::string(name) + " ()");
        return false;
    } catch (error const&) {
        return true;
    }
}

}  // namespace phantomdb::sql
