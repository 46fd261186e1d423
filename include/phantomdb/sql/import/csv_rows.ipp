// Finds the table in a CSV text.
//
// 1. The separator is the one that gives most of the first rows the same number of fields.
// 2. Rows at the top that are much emptier than the table are titles, if a row of names follows them.
// 3. The first row is the header unless it looks like the rows below it. A row of units may follow.
// 4. All rows are read: each must have the table's width. A last row that says "Total" and adds up is left out.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/base/float_from_chars.hpp>
#include <phantomdb/sql/import/csv_reader.hpp>
#include <phantomdb/sql/import/value_forms.hpp>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <map>
#include <set>
#include <span>

namespace phantomdb::sql::importing {
namespace {

enum class field_look { missing, text, number, moment, truth };

field_look look_of(file_field const& field) {
    std::string_view const text = without_blanks(field.text);
    if (text.empty() || marks_missing(text)) return field_look::missing;
    if (std::all_of(text.begin(), text.end(), is_ascii_digit) || read_number(text, '.') || read_number(text, ','))
        return field_look::number;
    if (read_moment(text, import_date_order::day_first) || read_moment(text, import_date_order::month_first))
        return field_look::moment;
    return text.size() > 3 && read_truth(text) ? field_look::truth : field_look::text;  // "No" is a heading, too
}

struct sample_row : file_row {
    bool follows_gap = false;
};
using row_sample = std::span<sample_row const>;

/// Ends before a row with wrong quotes: under another separator they may be right, and else the reading of all rows tells.
std::vector<sample_row> first_rows_of(csv_reader reader) {
    std::vector<sample_row> rows;
    try {
        for (sample_row row; rows.size() < 200 && reader.next(row); reader.empty_rows = 0) {
            row.follows_gap = reader.empty_rows > 0;
            rows.push_back(row);
        }
    } catch (error const&) {
        return rows;
    }
    return rows;
}

/// The commonest number of fields above one, and how many rows have it.
std::pair<std::size_t, std::size_t> usual_width(row_sample rows) {
    std::map<std::size_t, std::size_t> counts;
    for (auto const& row : rows) ++counts[row.fields.size()];
    std::pair<std::size_t, std::size_t> best{1, 0};
    for (auto const& entry : counts) {
        if (entry.first > 1 && entry.second >= best.second) best = entry;
    }
    return best;
}

char detect_separator(csv_reader reader) {
    char best = '\0';
    std::size_t best_count = 0;
    // The comma is last, and so loses a tie: values hold commas more often than the others.
    for (char const candidate : {'\t', ';', '|', '\x1f', ','}) {
        reader.separator = candidate;
        auto const rows = first_rows_of(reader);
        std::size_t const count = usual_width(rows).second;
        if (count <= best_count || (rows[0].fields.size() == 1 && count * 10 < rows.size())) continue;
        best = candidate;
        best_count = count;
    }
    return best;
}

std::string separator_words(char separator) {
    switch (separator) {
        case '\0': return "one column";
        case ',': return "separated by commas";
        case ';': return "separated by semicolons";
        case '\t': return "separated by tabs";
        default: return "separated by " + cited({&separator, 1});
    }
}

std::size_t filled_fields(file_row const& row) {
    return static_cast<std::size_t>(std::count_if(row.fields.begin(), row.fields.end(),
                                                  [](file_field const& field) { return !field.text.empty(); }));
}

/// Up to the last field that holds anything.
std::size_t used_width(file_row const& row) {
    std::size_t width = row.fields.size();
    while (width > 0 && row.fields[width - 1].text.empty()) --width;
    return width;
}

std::string cited_row(file_row const& row) {
    std::string text;
    for (auto const& field : row.fields) {
        if (!field.text.empty()) text += (text.empty() ? "" : " | ") + field.text;
    }
    return cited(text);
}

field_look usual_look(row_sample rows, std::size_t column) {
    std::size_t counts[5] = {};
    for (auto const& row : rows.first(std::min<std::size_t>(rows.size(), 30))) {
        if (column < row.fields.size()) ++counts[static_cast<int>(look_of(row.fields[column]))];
    }
    counts[static_cast<int>(field_look::missing)] = 0;
    return static_cast<field_look>(std::max_element(std::begin(counts), std::end(counts)) - counts);
}

enum class header_odds { none, possible, certain };

/// Whether the first of the rows names the columns of the others.
header_odds odds_of_header(row_sample rows) {
    std::size_t unlike = 0, alike = 0, years = 0;
    std::string_view last_year = "1800";
    for (std::size_t c = 0; c < rows[0].fields.size(); ++c) {
        std::string const& text = rows[0].fields[c].text;
        field_look const top = look_of(rows[0].fields[c]), below = usual_look(rows.subspan(1), c);
        if (top == field_look::missing) continue;
        if (below > field_look::text && top != below) ++unlike;
        else if (top > field_look::text) ++alike;
        bool const has_year_below = rows.size() > 1 && c < rows[1].fields.size() &&
                                    rows[1].fields[c].text.size() == 4 && rows[1].fields[c].text > "1800" &&
                                    rows[1].fields[c].text < "2200";
        if (top == field_look::number && text.size() == 4 && text > last_year && text < "2200" && !has_year_below) {
            last_year = text;
            ++years;
        }
    }
    if (alike == 0) return unlike > 0 ? header_odds::certain : header_odds::possible;
    return unlike >= alike || (years >= 2 && years == alike) ? header_odds::possible : header_odds::none;
}

std::size_t count_titles(row_sample rows) {
    std::size_t const width = usual_width(rows).first;
    std::size_t fullest = 0, count = 0;
    for (auto const& row : rows) {
        if (row.fields.size() == width) fullest = std::max(fullest, filled_fields(row));
    }
    auto const is_comment = [&](file_row const& row) {
        return row.fields[0].text.starts_with('#') && row.fields.size() != width;
    };
    for (; count + 1 < rows.size(); ++count) {
        std::size_t const filled = filled_fields(rows[count]);
        bool const stands_apart = rows[count].fields.size() < width || rows[count].fields[0].text.ends_with(':') ||
                                  rows[count + 1].follows_gap;
        if (!is_comment(rows[count]) && filled * 2 > fullest && !(filled < fullest && stands_apart)) break;
    }
    if (count == 0 || std::all_of(rows.begin(), rows.begin() + static_cast<std::ptrdiff_t>(count), is_comment))
        return count;
    header_odds const odds = odds_of_header(rows.subspan(count));
    return odds == header_odds::certain || (odds == header_odds::possible && rows[count].follows_gap) ? count : 0;
}

/// Whether the first of the rows holds only units over columns of numbers, or is the rule below a header.
bool begins_with_units(row_sample rows) {
    if (rows.size() < 2) return false;
    auto const& fields = rows[0].fields;
    if (std::all_of(fields.begin(), fields.end(), [](file_field const& field) {
            return field.text.empty() ||
                   (field.text.size() > 1 && field.text.find_first_not_of("-=:+") == std::string::npos);
        }))
        return true;
    bool has_unit = false;
    for (std::size_t c = 0; c < fields.size(); ++c) {
        field_look const top = look_of(fields[c]);
        if (top == field_look::missing) continue;
        if (top != field_look::text || fields[c].text.size() > 12 || usual_look(rows.subspan(1), c) <= field_look::text)
            return false;
        has_unit = true;
    }
    return has_unit && fields.size() > 1;
}

bool is_labelled_total(file_row const& row) {
    static std::set<std::string> const labels{"total",     "totals", "grand_total", "sum",   "summe", "gesamt",
                                              "insgesamt", "totaal", "totale",      "итого", "合計",  "合计"};
    return std::any_of(row.fields.begin(), row.fields.end(),
                       [](file_field const& field) { return labels.contains(plain_name(field.text)); });
}

/// Whether a number in `total` is the sum of its column.
bool adds_up(row_reader rows, file_row const& total, char decimal) {
    auto const number_in = [&](file_field const& field) {
        double value = 0;
        if (auto const number = read_number(without_blanks(field.text), decimal))
            float_from_chars(number->text.data(), number->text.data() + number->text.size(), value);
        return value;
    };
    std::vector<double> sums(total.fields.size());
    for (file_row row; rows(row) && row.line < total.line;) {
        for (std::size_t c = 0; c < std::min(sums.size(), row.fields.size()); ++c) sums[c] += number_in(row.fields[c]);
    }
    for (std::size_t c = 0; c < sums.size(); ++c) {
        if (std::abs(sums[c] - number_in(total.fields[c])) < std::abs(sums[c]) * 1e-4) return true;
    }
    return false;
}

/// Files that were appended to each other repeat their header, with its byte order mark.
bool repeats_header(file_row const& row, file_row const& header) {
    return std::equal(row.fields.begin(), row.fields.end(), header.fields.begin(), header.fields.end(),
                      [](file_field const& field, file_field const& name) {
                          std::string_view text = field.text;
                          if (take_prefix(text, "\xef\xbb\xbf") && text == '"' + name.text + '"') return true;
                          return text == name.text;
                      });
}

/// Many programs write tabs without quoting anything. Two stray quotes then make one value of the rows between them.
bool may_hold_rows(file_field const& field) {
    return field.text.find('\t') != std::string::npos && count_line_ends(field.text) > 0;
}

class table_finder {
public:
    table_finder(std::string_view text, import_options const& options, note_list& notes)
        : options_(options), notes_(notes), reader_(text, options) {}

    row_source find() && {
        find_separator();
        auto const sample = first_rows_of(reader_);
        row_sample rows = sample;
        if (rows.empty()) {
            take_row(rows);  // throws if quotes are the reason
            refuse_file("the file has no rows", options_.skip ? "Check skip=N." : "");
        }
        if (!options_.skip && options_.header.value_or(1) == 1) skip_titles(rows);
        read_header(rows);
        check_rows(rows);
        source_.from_start = body();
        return std::move(source_);
    }

private:
    file_row take_row(row_sample& rows) {
        file_row row;
        reader_.next(row);
        if (!rows.empty()) rows = rows.subspan(1);
        return row;
    }

    void find_separator() {
        std::optional<char> separator = options_.separator;
        std::size_t lines = options_.skip.value_or(0);
        if (std::string_view const text = reader_.rest(); text.starts_with("sep=") && text.find_first_of("\r\n") == 5) {
            if (!separator) separator = text[4];
            lines = std::max<std::size_t>(lines, 1);
        }
        for (; lines > 0 && !reader_.rest().empty(); --lines) reader_.skip_line();
        source_.separator = reader_.separator = separator ? *separator : detect_separator(reader_);
        source_.format = "CSV";
        source_.details = separator_words(source_.separator);
        if (!separator && source_.separator == '\0')
            notes_.push_back("no separator was found, so there is one column; separator=CHARACTER names one");
    }

    void skip_titles(row_sample& rows) {
        std::size_t const count = count_titles(rows);
        if (count == 0) return;
        notes_.push_back("what stands above " + line_name(rows[count].line) + " is skipped as a title: " +
                         cited_row(rows[0]) + "; skip=0 keeps it, header=2 joins two rows of names");
        for (std::size_t r = 0; r < count; ++r) take_row(rows);
    }

    void read_header(row_sample& rows) {
        first_ = rows[0];
        header_odds const odds = odds_of_header(rows);
        std::size_t const count = options_.header.value_or(odds == header_odds::none ? 0 : 1);
        if (count > rows.size())
            refuse_file("the file has fewer rows than header=" + std::to_string(count) + " asks for", "");
        source_.headings.resize(first_.fields.size());
        source_.details += count == 0 ? ", no header" : ", header in " + line_name(first_.line);
        for (std::size_t r = 0; r < count; ++r) add_headings(first_ = take_row(rows), r + 1 < count);
        if (options_.header) return;
        if (odds == header_odds::certain) repeated_ = first_;
        else
            notes_.push_back(line_name(first_.line) +
                             (count == 0 ? " is taken for data: " : " is taken for the header: ") + cited_row(first_) +
                             (count == 0 ? "; if it is the header, add header=yes" : "; if it is data, add header=no"));
        if (count == 0 || !begins_with_units(rows)) return;
        file_row const units = take_row(rows);
        notes_.push_back(line_name(units.line) + " is skipped as units or a rule: " + cited_row(units) +
                         "; header=yes keeps it");
    }

    /// The name of a group stands over its first column alone, as a spreadsheet saves merged cells.
    void add_headings(file_row const& row, bool are_groups) {
        source_.headings.resize(std::max(source_.headings.size(), row.fields.size()));
        std::string_view name;
        for (std::size_t c = 0; c < row.fields.size(); ++c) {
            if (!are_groups || !row.fields[c].text.empty()) name = row.fields[c].text;
            source_.headings[c] = std::string(without_blanks(source_.headings[c] + " " + std::string(name)));
        }
    }

    [[noreturn]] void refuse_width(file_row const& row) const {
        refuse_file(line_name(row.line) + " has " + std::to_string(row.fields.size()) +
                        (row.fields.size() == 1 ? " field" : " fields") + ", but " + line_name(first_.line) + " has " +
                        std::to_string(first_.fields.size()) + ": " + cited_row(row),
                    row.fields.size() < first_.fields.size()
                        ? "The file may be truncated. Add pad=yes to fill short rows with NULL, or footer=N to leave "
                          "out the last N rows."
                        : "The file is read as " + separator_words(source_.separator) +
                              ", and a value that holds one needs quotes. Add skip=N for lines above the table, or "
                              "separator=CHARACTER or separator=none.");
    }

    void check_rows(row_sample sample) {
        // A separator at the end of all rows is a habit. At the end of one row it shows that the values have moved.
        std::size_t const width = first_.fields.size();
        auto const [habit, habit_count] = usual_width(sample);
        bool const has_habit = habit_count == sample.size() && habit >= used_width(first_);
        file_row row, last;
        if (options_.footer) {
            std::size_t count = 0;
            for (csv_reader counter = reader_; counter.next(row);) ++count;
            row_count_ = count - std::min(count, *options_.footer);
        }
        csv_reader reader = reader_;
        reader.empty_rows = 0;
        std::size_t count = 0, empty_rows = 0, repetitions = 0, joined_line = 0;
        for (; count < row_count_ && reader.next(row); ++count) {
            std::size_t const size = row.fields.size();
            if (size != width && !(options_.pad && size < width) &&
                !(has_habit && size == habit && used_width(row) <= width))
                refuse_width(row);
            if (joined_line == 0 && source_.separator == '\t' && std::ranges::any_of(row.fields, may_hold_rows))
                joined_line = row.line;
            repetitions += repeats_header(row, repeated_);
            empty_rows = reader.empty_rows;
            std::swap(row, last);
        }
        row_count_ = count;
        if (empty_rows > 0) notes_.push_back("empty rows within the table are skipped: " + std::to_string(empty_rows));
        if (repetitions > 0)
            notes_.push_back("rows that repeat the header are skipped: " + std::to_string(repetitions));
        if (joined_line != 0)
            notes_.push_back("a quoted value in " + line_name(joined_line) +
                             " holds line ends and tabs; if these are rows, add quote=none");
        if (reader.trimmed_line != 0)
            notes_.push_back("blanks around unquoted values are dropped, first in " + line_name(reader.trimmed_line));
        if (!options_.footer && is_labelled_total(last)) judge_total(last);
    }

    void judge_total(file_row const& last) {
        if (adds_up(body(), last, '.') || adds_up(body(), last, ',')) {
            --row_count_;
            notes_.push_back(line_name(last.line) + " is skipped as the total of the others: " + cited_row(last) +
                             "; footer=0 keeps it");
        } else {
            notes_.push_back(line_name(last.line) + " is loaded, but may be a total: " + cited_row(last) +
                             "; footer=1 leaves it out");
        }
    }

    row_reader body() const {
        return [reader = reader_, left = row_count_, header = repeated_,
                width = source_.headings.size()](file_row& row) mutable {
            while (left > 0 && reader.next(row)) {
                --left;
                if (repeats_header(row, header)) continue;
                row.fields.resize(width);
                return true;
            }
            return false;
        };
    }

    import_options const& options_;
    note_list& notes_;
    csv_reader reader_;
    row_source source_;
    file_row first_;     ///< the row that gives the table its width
    file_row repeated_;  ///< the header, where no row of data can equal it
    std::size_t row_count_ = std::string::npos;
};

}  // namespace

row_source csv_rows(std::string_view text, import_options const& options, note_list& notes) {
    return table_finder(text, options, notes).find();
}

}  // namespace phantomdb::sql::importing
