// A sheet takes two passes, because CSV needs to know all columns before its first row:
//
// 1. The cells are copied from the XML into a spool, and each column is surveyed.
// 2. The spool is written as CSV, with a record for each row of the sheet. All text is quoted.
#pragma once

#include <phantomdb/sql/import/row_source.hpp>
#include <phantomdb/sql/import/sheet_text.hpp>
#include <phantomdb/sql/import/value_forms.hpp>

#include <algorithm>
#include <charconv>
#include <cstring>
#include <map>
#include <utility>

namespace phantomdb::sql::importing {
namespace {

class sheet_converter {
public:
    sheet_converter(import_options const& options, formats::unpacking_limit& limit)
        : options_(options), limit_(limit) {}

    void add(formats::xlsx::cell const& cell) {
        if (cell.row <= options_.skip.value_or(0)) return;
        if (cell.kind == kind::uncomputed) {
            if (uncomputed_count_++ == 0) first_uncomputed_ = formats::xlsx::cell_name(cell);
            return;
        }
        limit_.count(cell.text.size());
        stored_cell const stored{cell.row, cell.column, static_cast<std::uint32_t>(cell.text.size()),
                                 cell.kind == kind::number ? 1U : 0U};
        cells_.append({reinterpret_cast<char const*>(&stored), sizeof stored});
        cells_.append(cell.text);
        survey(cell);
    }

    bool is_empty() const { return columns_.empty(); }
    bool has_uncomputed_cells() const { return uncomputed_count_ > 0; }

    table_contents finish(formats::progress_callback progress) {
        table_contents contents;
        std::uint32_t const header_row = last_header_row();
        std::size_t width = 0;
        for (column_facts& column : columns_) {
            if (column.last_row == 0) continue;
            column.field = width++;
            if (column.last_number_text_row <= header_row) continue;
            bool const is_surprising =
                options_.numbers.empty() && (column.has_numbers || column.last_word_row <= header_row);
            std::string const name = formats::xlsx::cell_name(
                {column.last_number_text_row, static_cast<std::uint32_t>(&column - columns_.data()), {}, {}});
            contents.text_fields.emplace_back(
                column.field, is_surprising ? "cell " + name + " holds " + cited(column.number_text) +
                                                  " as text, so its column stays text; numbers=COLUMN converts it"
                                            : "");
        }
        if (width > most_file_columns) refuse_file("the sheet has more columns than a table can have", "");
        if (uncomputed_count_ > 0) {
            contents.notes.push_back("formulas without a stored result are read as NULL: " +
                                     std::to_string(uncomputed_count_) + ", first in cell " + first_uncomputed_ +
                                     "; save the workbook in a spreadsheet program to compute them");
        }
        contents.text_owner = write_csv(width, progress);
        contents.text = contents.text_owner.load(progress);
        return contents;
    }

private:
    using kind = formats::xlsx::cell_kind;

    /// Its text follows it in the spool.
    struct stored_cell {
        std::uint32_t row, column, size, is_number;
    };
    struct column_facts {
        std::uint32_t last_row = 0, last_number_text_row = 0, last_word_row = 0;
        std::string number_text;
        bool has_numbers = false;
        std::size_t field = 0;
    };

    void survey(formats::xlsx::cell const& cell) {
        if (cell.column >= columns_.size()) columns_.resize(cell.column + 1);
        column_facts& column = columns_[cell.column];
        if (column.last_row == cell.row)
            refuse_file("the workbook is damaged: it has the cell " + formats::xlsx::cell_name(cell) + " twice", "");
        column.last_row = cell.row;
        column.has_numbers = column.has_numbers || cell.kind == kind::number;
        if (first_rows_.size() < 200) ++first_rows_[cell.row];
        if (cell.kind != kind::text) return;
        std::string_view const text = without_blanks(cell.text);
        if (std::ranges::any_of(text, is_ascii_digit) && (read_number(text, '.') || read_number(text, ','))) {
            column.last_number_text_row = cell.row;
            column.number_text = text;
        } else if (!marks_missing(text)) {
            column.last_word_row = cell.row;
        }
    }

    /// Text such as "2019" in a title or a heading says nothing about its column. The estimate errs towards the top,
    /// where a mistake only keeps a column as text.
    std::uint32_t last_header_row() const {
        std::size_t fullest = 0;
        for (auto const& [row, cells] : first_rows_) fullest = std::max(fullest, cells);
        auto row = first_rows_.begin();
        std::size_t const header_rows = options_.header.value_or(1);
        if (header_rows == 0 || first_rows_.size() == 1) return 0;
        while (!options_.skip && header_rows == 1 && row->second * 2 <= fullest) ++row;
        for (std::size_t n = 1; n < header_rows && std::next(row) != first_rows_.end(); ++n) ++row;
        return row->first;
    }

    void append_field(std::string& line, std::string_view text, bool is_number) const {
        if (is_number) {
            for (char const c : text) line += c == '.' ? options_.decimal.value_or('.') : c;
        } else if (!text.empty()) {
            line += '"';
            for (char const c : text) line.append(c == '"' ? 2 : 1, c);
            line += '"';
        }
    }

    formats::input_file write_csv(std::size_t width, formats::progress_callback progress) {
        formats::spool csv;
        std::string_view const cells = cells_.finish();
        std::vector<std::pair<std::string_view, bool>> fields;
        std::string line;
        std::size_t next_report = 0;
        for (std::size_t at = 0, row = 0; at < cells.size();) {
            stored_cell stored{};
            std::memcpy(&stored, cells.data() + at, sizeof stored);
            line.assign(stored.row - row - 1, '\n');
            row = stored.row;
            fields.assign(width, {});
            for (; at < cells.size(); at += sizeof stored + stored.size) {
                std::memcpy(&stored, cells.data() + at, sizeof stored);
                if (stored.row != row) break;
                fields[columns_[stored.column].field] = {cells.substr(at + sizeof stored, stored.size),
                                                         stored.is_number != 0};
            }
            limit_.count(line.size() + width);
            for (auto const& [text, is_number] : fields) {
                append_field(line, text, is_number);
                line += '|';
            }
            line.back() = '\n';
            csv.append(line);
            if (csv.size() < next_report) continue;
            next_report = csv.size() + (1U << 20);
            progress(1);
        }
        return formats::input_file(std::move(csv));
    }

    import_options const& options_;
    formats::unpacking_limit& limit_;
    formats::spool cells_;
    std::vector<column_facts> columns_;
    std::map<std::uint32_t, std::size_t> first_rows_;  ///< It has the number of cells in each of the first rows.
    std::size_t uncomputed_count_ = 0;
    std::string first_uncomputed_;
};

std::vector<std::string> sheet_names_except(std::vector<formats::xlsx::sheet> const& sheets,
                                            std::vector<sheet_table> const& tables) {
    std::vector<std::string> names;
    for (auto const& sheet : sheets) {
        if (std::ranges::count(tables, sheet.name, &sheet_table::name) == 0) names.push_back(sheet.name);
    }
    return names;
}

/// A name wins over a number, as sheets are often named after years.
formats::xlsx::sheet const& find_sheet(std::vector<formats::xlsx::sheet> const& sheets, std::string const& wanted) {
    auto const named = std::ranges::find(sheets, folded(wanted), [](auto const& sheet) { return folded(sheet.name); });
    if (named != sheets.end()) return *named;
    std::size_t number = 0;
    char const* const end = wanted.data() + wanted.size();
    if (std::from_chars(wanted.data(), end, number).ptr == end && number >= 1 && number <= sheets.size())
        return sheets[number - 1];
    throw error(errc::undefined_object, "the workbook has no sheet " + cited(wanted))
        .with_hint("It has " + formats::quoted_list(sheet_names_except(sheets, {})) + ".");
}

}  // namespace

std::vector<sheet_table> read_sheets(formats::xlsx::workbook& book, import_options const& options,
                                     formats::unpacking_limit& limit, formats::progress_callback progress) {
    bool const wants_all = options.sheet == "*";
    auto const* const named = options.sheet.empty() || wants_all ? nullptr : &find_sheet(book.sheets(), options.sheet);
    std::vector<sheet_table> tables;
    bool has_uncomputed_cells = false;
    for (formats::xlsx::sheet const& sheet : book.sheets()) {
        if (named != nullptr ? &sheet != named : sheet.is_hidden) continue;
        sheet_converter converter(options, limit);
        book.read(sheet, progress, [&](formats::xlsx::cell const& cell) { converter.add(cell); });
        has_uncomputed_cells = has_uncomputed_cells || converter.has_uncomputed_cells();
        if (converter.is_empty()) continue;
        tables.push_back({sheet.name, converter.finish(progress)});
        tables.back().contents.description = "Excel workbook, sheet " + cited(sheet.name);
        if (!wants_all) break;
    }
    std::vector<std::string> const others = sheet_names_except(book.sheets(), tables);
    if (tables.empty()) {
        refuse_file(named != nullptr ? "the sheet " + cited(named->name) + " has no values"
                                     : "the workbook has no visible sheet with values",
                    has_uncomputed_cells
                        ? "Its formulas have no stored results. Save it in a spreadsheet program."
                        : "Its sheets are " + formats::quoted_list(others) + ". Choose one with sheet=NAME.");
    }
    if (named == nullptr && !others.empty()) {
        tables[0].contents.notes.push_back(
            wants_all ? "these sheets are hidden or empty, and are not imported: " + formats::quoted_list(others)
                      : "only the sheet " + cited(tables[0].name) + " is imported, not " +
                            formats::quoted_list(others) + "; sheet=NAME chooses another, and sheet=* all");
    }
    return tables;
}

import_options options_for_sheet(import_options options) {
    options.format = import_format::csv;
    options.encoding = "UTF-8";
    options.separator = '|';
    options.quote = '"';
    options.backslash_escapes = false;
    options.keeps_formulas = true;
    options.row_names = false;
    options.decimal = options.decimal.value_or('.');
    if (options.skip) options.skip = 0;  // The rows above the table are empty lines already.
    return options;
}

std::size_t row_of_line(table_contents const& sheet, std::size_t line) {
    std::size_t row = 1;
    bool is_quoted = false;
    char before = '\0';
    for (std::size_t at = 0; at < sheet.text.size() && line > 1; before = sheet.text[at++]) {
        char const c = sheet.text[at];
        if (c == '"') is_quoted = !is_quoted;
        if (c != '\r' && (c != '\n' || before == '\r')) continue;
        --line;
        if (!is_quoted) ++row;
    }
    return row;
}

std::string with_sheet_rows(std::string_view message, table_contents const& sheet) {
    std::string result;
    for (bool is_quoted = false; !message.empty();) {
        if (!is_quoted && message.size() > 5 && message.starts_with("line ") && is_ascii_digit(message[5])) {
            std::size_t line = 0;
            char const* const end = std::from_chars(message.data() + 5, message.data() + message.size(), line).ptr;
            result += "row " + std::to_string(row_of_line(sheet, line));
            message.remove_prefix(static_cast<std::size_t>(end - message.data()));
            continue;
        }
        if (message[0] == '"') is_quoted = !is_quoted;
        result += message[0];
        message.remove_prefix(1);
    }
    return result;
}

void describe_as_sheet(import_layout& layout, table_contents const& sheet, bool is_new_table) {
    std::size_t const header = layout.summary.find(", header");
    layout.summary =
        sheet.description +
        (header == std::string::npos ? ", no header" : with_sheet_rows(layout.summary.substr(header), sheet));
    for (std::string& note : layout.notes) note = with_sheet_rows(note, sheet);
    for (auto const& [field, note] : sheet.text_fields) {
        if (is_new_table && !note.empty()) layout.notes.push_back(note);
    }
}

}  // namespace phantomdb::sql::importing
