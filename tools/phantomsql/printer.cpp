#include "printer.hpp"

#include "file_endings.hpp"
#include "result_values.hpp"
#include "words.hpp"

#include <phantomdb/value/array.hpp>

#include <boost/json/serialize.hpp>
#include <boost/json/string.hpp>

#include <algorithm>

namespace phantomsql {
namespace {

/// JSON has no word for what is not a number, nor for what is infinite.
bool is_json_number(std::string_view text) { return text.find_first_of("Ny") == text.npos; }

/// The field is quoted if it is empty or has one of the `special` characters.
std::string csv_field(std::string_view text, std::string_view special) {
    bool plain = !text.empty() && text.find_first_of(special) == text.npos && text != "\\.";
    if (plain) return std::string(text);
    std::string quoted = "\"";
    for (char c : text) quoted += c == '"' ? "\"\"" : std::string(1, c);
    return quoted + "\"";
}

/// Whether a spreadsheet would evaluate the text. Some skip white space first, and some accept the full-width signs.
bool looks_like_formula(std::string_view text) {
    text.remove_prefix(std::min(text.find_first_not_of(" \t\r\n"), text.size()));
    constexpr std::string_view signs[] = {"=", "+", "-", "@", "＝", "＋", "－", "＠"};
    return std::ranges::any_of(signs, [&](std::string_view sign) { return text.starts_with(sign); });
}

bool has_separators(output_format format) {
    return format == output_format::csv || format == output_format::tsv || format == output_format::spreadsheet ||
           format == output_format::unaligned;
}

std::string json_string(std::string const& text) { return boost::json::serialize(boost::json::string(text)); }

std::string json_scalar(json_form form, std::string const& text) {
    if (form == json_form::boolean) return text == "t" ? "true" : "false";
    return form == json_form::json || (form == json_form::number && is_json_number(text)) ? text : json_string(text);
}

/// Appends one dimension of the array, starting at the element `next`, and advances `next`.
void append_json_array(std::string& json, phantomdb::array_value const& array, json_form form, std::size_t dimension,
                       std::size_t& next) {
    json += '[';
    for (std::int32_t i = 0; array.size() > 0 && i < array.dimension(dimension).length; ++i) {
        if (i > 0) json += ", ";
        if (dimension + 1 < array.dimensions()) {
            append_json_array(json, array, form, dimension + 1, next);
            continue;
        }
        phantomdb::nullable_datum const element = array[next++];
        json += element.null ? "null" : json_scalar(form, std::string(element.value.t));
    }
    json += ']';
}

std::string json_value(result_column const& column, cell const& value) {
    if (!value) return "null";
    if (!phantomdb::is_array(column.type.id)) return json_scalar(column.in_json, *value);
    phantomdb::arena memory;
    std::string json;
    std::size_t next = 0;
    append_json_array(json, phantomdb::array_value(array_of_texts(column.type.id, *value, memory)), column.in_json, 0,
                      next);
    return json;
}

/// Text that stays text in HTML and, with backslashes before Markdown's signs, in a cell of Markdown.
std::string marked_up(std::string_view text, bool is_markdown) {
    std::string escaped;
    auto const lines = lines_of(text);
    for (std::string const& line : lines) {
        if (&line != lines.data()) escaped += "<br>";
        for (std::size_t at = 0; at < line.size(); ++at) {
            char const c = line[at];
            auto const is_letter = [&](std::size_t place) {
                return line[place] != '_' && is_variable_name({&line[place], 1});
            };
            bool const joins_words = c == '_' && at > 0 && is_letter(at - 1) && is_letter(at + 1);
            if (is_markdown && !joins_words && std::string_view("\\|*_`[]~").find(c) != text.npos) escaped += '\\';
            escaped += c == '&' ? "&amp;" : c == '<' ? "&lt;" : c == '>' ? "&gt;" : std::string_view(&c, 1);
        }
    }
    return escaped;
}

}  // namespace

std::optional<output_format> find_format(std::string const& name) {
    auto const entry = std::find(std::begin(format_names), std::end(format_names),
                                 name == "aligned"  ? "table"
                                 : name == "md"     ? "markdown"
                                 : name == "ndjson" ? "jsonl"
                                 : name == "htm"    ? "html"
                                                    : name);
    if (entry == std::end(format_names)) return {};
    return static_cast<output_format>(entry - format_names);
}

output_format format_of_file(std::string const& name) {
    return find_format(file_ending(name)).value_or(output_format::table);
}

std::string row_count_line(std::size_t rows) {
    return "(" + std::to_string(rows) + (rows == 1 ? " row)\n" : " rows)\n");
}

std::string json_members(std::vector<result_column> const& columns, std::vector<cell> const& cells) {
    std::string line;
    for (std::size_t c = 0; c < cells.size(); ++c) {
        line += (c == 0 ? "" : ", ") + json_string(columns[c].name) + ": " + json_value(columns[c], cells[c]);
    }
    return line;
}

std::string printer::field(cell const& value, result_column const* column) const {
    if (options_.format == output_format::unaligned) return value.value_or(options_.null_text);
    if (!value) return {};
    if (options_.format == output_format::csv) return csv_field(*value, ",\"\r\n");
    if (options_.format == output_format::tsv) return csv_field(*value, "\t\"\r\n");
    if (column != nullptr && column->type.id == phantomdb::type_id::boolean) return *value == "t" ? "TRUE" : "FALSE";
    bool const is_number = column != nullptr && column->right_aligned;
    // Spreadsheets may also split at semicolons and tabs.
    return csv_field(!is_number && looks_like_formula(*value) ? "'" + *value : *value, ",;\t\"\r\n");
}

std::string printer::separator() const {
    if (options_.format == output_format::unaligned) return options_.field_separator;
    return options_.format == output_format::tsv ? "\t" : ",";
}

std::string printer::separated(std::vector<cell> const& cells, bool are_names) const {
    std::string const between = separator();
    std::string line;
    for (std::size_t c = 0; c < cells.size(); ++c) {
        if (c > 0) line += between;
        line += field(cells[c], are_names ? nullptr : &result_.columns[c]);
    }
    return line + "\n";
}

std::string printer::html_row(std::vector<cell> const& cells, std::string const& tag) const {
    std::string line = "  <tr>";
    for (std::size_t c = 0; c < cells.size(); ++c)
        line += "<" + tag + (result_.columns[c].right_aligned ? " align=\"right\">" : ">") +
                marked_up(cells[c].value_or(options_.null_text), false) + "</" + tag + ">";
    return line + "</tr>\n";
}

void printer::begin(std::vector<result_column> const& columns) {
    result_ = {columns, {}};
    count_ = 0;
    output_format const format = options_.format;
    if (format == output_format::json) write_("[");
    if (format == output_format::html) write_("<table>\n");
    if (options_.tuples_only) return;
    std::vector<cell> names;
    for (auto const& column : columns) names.emplace_back(column.name);
    if (has_separators(format) && !options_.expanded) write_(separated(names, true));
    if (format != output_format::html) return;
    if (!options_.title.empty()) write_("  <caption>" + marked_up(options_.title, false) + "</caption>\n");
    write_(html_row(names, "th"));
}

void printer::row(std::vector<cell> const& cells) {
    ++count_;
    switch (options_.format) {
        case output_format::csv:
        case output_format::tsv:
        case output_format::spreadsheet:
        case output_format::unaligned:
            if (!options_.expanded) return write_(separated(cells, false));
            for (std::size_t c = 0; c < cells.size(); ++c) {
                result_column const& column = result_.columns[c];
                write_(field(column.name, nullptr) + separator() + field(cells[c], &column) + "\n");
            }
            return;
        case output_format::jsonl: {
            // A json value keeps the line ends that it was written with. They are never within its strings.
            std::string members = json_members(result_.columns, cells);
            std::ranges::replace_if(members, [](char c) { return c == '\n' || c == '\r'; }, ' ');
            return write_("{" + members + "}\n");
        }
        case output_format::json:
            return write_((count_ == 1 ? "\n  {" : ",\n  {") + json_members(result_.columns, cells) + "}");
        case output_format::html: return write_(html_row(cells, "td"));
        default: result_.rows.push_back(cells);
    }
}

void printer::end() {
    switch (options_.format) {
        case output_format::table: return print_table(result_, options_, write_);
        case output_format::chart: return print_chart(result_, options_, write_);
        case output_format::markdown: return print_markdown();
        case output_format::json: return write_(count_ == 0 ? "]\n" : "\n]\n");
        case output_format::html: return write_("</table>\n");
        case output_format::unaligned:
            return write_(options_.count && !options_.tuples_only && !options_.expanded ? row_count_line(count_) : "");
        case output_format::csv:
        case output_format::tsv:
        case output_format::spreadsheet:
        case output_format::jsonl: return;
    }
}

void printer::print_markdown() const {
    std::vector<std::string> lines(result_.rows.size() + 2, "|");
    for (std::size_t c = 0; c < result_.columns.size(); ++c) {
        bool const right = result_.columns[c].right_aligned;
        std::vector<std::string> texts{marked_up(result_.columns[c].name, true), {}};
        for (auto const& cells : result_.rows) texts.push_back(marked_up(cells[c].value_or(options_.null_text), true));
        std::size_t width = 3;
        for (std::string const& text : texts) width = std::max(width, std::min<std::size_t>(display_width(text), 60));
        texts[1] = std::string(width - 1, '-') + (right ? ':' : '-');
        for (std::size_t r = 0; r < lines.size(); ++r) lines[r] += " " + padded(texts[r], width, right) + " |";
    }
    for (std::size_t r = options_.tuples_only ? 2 : 0; r < lines.size(); ++r) write_(lines[r] + "\n");
    write_("\n");
}

}  // namespace phantomsql
