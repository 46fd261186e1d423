#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/functions/bytes.hpp>
#include <phantomdb/sql/import/file_import.hpp>
#include <phantomdb/sql/import/file_text.hpp>
#include <phantomdb/sql/import/text_table.hpp>
#include <phantomdb/sql/parse/parser.hpp>

#include <algorithm>

namespace phantomdb::sql {

struct file_import::state {
    std::unique_ptr<importing::file_table> table;
    import_layout layout;
    std::vector<import_column> table_columns;  ///< The columns of all files for the table.
};

std::unique_ptr<formats::table_reader> file_import::reader() const { return state_->table->reader(); }

file_import::file_import(std::unique_ptr<state> file) : state_(std::move(file)) {}

file_import::file_import(std::string_view bytes, import_options const& options,
                         std::vector<import_column> const& existing)
    : file_import(std::move(for_one_table({{{}, bytes, options}}, existing).front())) {}

std::vector<file_import> file_import::for_one_table(std::vector<import_source> const& files,
                                                    std::vector<import_column> const& existing) {
    std::vector<importing::text_source> sources;
    for (import_source const& file : files) sources.push_back({file.name, file.bytes, file.options});
    auto tables = importing::read_text_files(sources, existing);
    std::vector<import_column> columns;
    for (auto const& table : tables) {
        for (import_column const& column : table->layout().columns) {
            if (std::ranges::count(columns, column.name, &import_column::name) == 0) columns.push_back(column);
        }
    }
    std::vector<file_import> imports;
    for (auto& table : tables) {
        import_layout layout = table->layout();
        for (import_column const& column : columns) {
            if (existing.empty() && std::ranges::count(layout.columns, column.name, &import_column::name) == 0)
                layout.notes.push_back("column " + importing::cited(column.name) +
                                       " is not in this file, so it is NULL in its rows");
        }
        imports.push_back(file_import(std::make_unique<state>(state{std::move(table), std::move(layout), columns})));
    }
    return imports;
}

file_import::~file_import() = default;
file_import::file_import(file_import&&) noexcept = default;
file_import& file_import::operator=(file_import&&) noexcept = default;

import_layout const& file_import::layout() const { return state_->layout; }

std::string file_import::create_table(std::string_view table) const {
    std::string list;
    for (import_column const& column : state_->table_columns)
        list += (list.empty() ? "\n    " : ",\n    ") + exec::functions::detail::quoted_identifier(column.name) + " " +
                column.type;
    return "CREATE TABLE " + std::string(table) + " (" + list + "\n)";
}

std::string file_import::copy_statement(std::string_view table) const {
    std::string list;
    for (import_column const& column : layout().columns)
        list += (list.empty() ? "" : ", ") + exec::functions::detail::quoted_identifier(column.name);
    return "COPY " + std::string(table) + " (" + list + ") FROM STDIN (ENCODING 'UTF8')";
}

bool file_import::next_rows(std::string& piece) { return state_->table->next_rows(piece); }

std::size_t file_import::line_of_row(std::size_t row) const { return state_->table->line_of_row(row); }

std::string import_table_name(std::string_view source_name) {
    source_name.remove_prefix(source_name.find_last_of("/\\") + 1);
    std::string const name = importing::plain_name(source_name.substr(0, source_name.rfind('.')));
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
