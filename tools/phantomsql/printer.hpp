/// @file Defines `printer`: results in each of the formats.
#pragma once

#include "queries.hpp"
#include "text_width.hpp"

#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace phantomsql {

enum class output_format { table, csv, json, markdown, html, unaligned, chart, tsv, jsonl, spreadsheet };
inline constexpr char const* format_names[] = {"table",     "csv",   "json", "markdown", "html",
                                               "unaligned", "chart", "tsv",  "jsonl",    "spreadsheet"};

std::optional<output_format> find_format(std::string const& name);
/// By the ending of its name; a table for others.
output_format format_of_file(std::string const& name);

enum class chart_shape { fitting, bars, lines };

struct print_options {
    output_format format = output_format::table;
    bool expanded = false;             ///< one line per column (\x)
    bool expands_wide = false;         ///< so where a table is too wide (\x auto)
    bool tuples_only = false;          ///< no headers, no counts (-t)
    bool count = true;                 ///< "(2 rows)" below a table
    bool has_color = false;            ///< It affects only the format `table`.
    std::size_t border = 1;            ///< 0 blanks, 1 lines between columns, 2 a frame
    std::optional<std::size_t> width;  ///< tables are cut to it; 0 is no limit
    std::size_t screen_width = 0;      ///< 0 where there is no screen
    chart_shape shape = chart_shape::fitting;
    std::string null_text;              ///< how NULL shows, but for CSV, TSV and JSON
    std::string field_separator = "|";  ///< when unaligned
    std::string title;

    /// The width to aim at; 0 where none is known.
    std::size_t room() const { return width.value_or(0) > 0 ? *width : screen_width; }
};

struct whole_result {
    std::vector<result_column> columns;
    std::vector<std::vector<cell>> rows;
};

/// Prints one result after another. Tables, Markdown and charts wait for their last row; other rows go out as they come.
class printer {
public:
    /// `options` has to outlive it.
    printer(text_sink out, print_options const& options) : write_(std::move(out)), options_(options) {}

    void begin(std::vector<result_column> const& columns);
    void row(std::vector<cell> const& cells);
    /// Throws `command_error` for a chart without numbers.
    void end();

private:
    /// Returns one value as the format writes it between separators. `column` is null for a name.
    std::string field(cell const& value, result_column const* column) const;
    std::string separator() const;
    std::string separated(std::vector<cell> const& cells, bool are_names) const;
    std::string html_row(std::vector<cell> const& cells, std::string const& tag) const;
    void print_markdown() const;

    text_sink write_;
    print_options const& options_;
    whole_result result_;
    std::size_t count_ = 0;
};

/// `"name": value, …` without braces.
std::string json_members(std::vector<result_column> const& columns, std::vector<cell> const& cells);
/// "(2 rows)", and a line end.
std::string row_count_line(std::size_t rows);

void print_table(whole_result const& result, print_options const& options, text_sink const& write);
/// The first column names or places the rows, the later ones with numbers are drawn. Throws `command_error` if there are none.
void print_chart(whole_result const& result, print_options const& options, text_sink const& write);

}  // namespace phantomsql
