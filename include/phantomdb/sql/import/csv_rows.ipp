// Finds the table in a CSV text.
//
// 1. The separator is the one that gives most of the first rows the same number of fields.
// 2. Rows at the top that are much emptier than the table are titles, if a row of names follows them.
// 3. The first row is the header unless it looks like the rows below it. A row of units may follow.
// 4. The first pass reads all rows: each must have the table's width. A last row that says "Total" and adds up is left out.
#pragma once

#include <phantomdb/base/float_from_chars.hpp>
#include <phantomdb/sql/import/csv_sample.hpp>
#include <phantomdb/sql/import/value_forms.hpp>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <memory>
#include <set>

namespace phantomdb::sql::importing {
namespace {

std::string separator_words(char separator) {
    switch (separator) {
        case '\0': return "one column";
        case ',': return "separated by commas";
        case ';': return "separated by semicolons";
        case '\t': return "separated by tabs";
        case ' ': return "separated by spaces";
        default: return "separated by " + cited({&separator, 1});
    }
}

std::string cited_row(file_row const& row) {
    std::string text;
    for (auto const& field : row.fields) {
        if (!field.text.empty()) text.append(text.empty() ? "" : " | ").append(field.text);
    }
    return cited(text);
}

bool is_labelled_total(file_row const& row) {
    static std::set<std::string> const labels{"total",     "totals", "grand_total", "sum",   "summe", "gesamt",
                                              "insgesamt", "totaal", "totale",      "итого", "合計",  "合计"};
    return std::any_of(row.fields.begin(), row.fields.end(),
                       [](file_field const& field) { return labels.contains(plain_name(field.text)); });
}

/// Whether a number in `total` is the sum of its column.
bool adds_up(row_reader rows, file_row const& total, char decimal, text_progress progress) {
    auto const number_in = [&](file_field const& field) {
        double value = 0;
        if (auto const number = read_number(without_blanks(field.text), decimal))
            float_from_chars(number->text.data(), number->text.data() + number->text.size(), value);
        return value;
    };
    std::vector<double> sums(total.fields.size());
    for (file_row row; rows(row) && row.line < total.line;) {
        progress.reach(row.offset);
        for (std::size_t c = 0; c < std::min(sums.size(), row.fields.size()); ++c) sums[c] += number_in(row.fields[c]);
    }
    for (std::size_t c = 0; c < sums.size(); ++c) {
        if (std::abs(sums[c] - number_in(total.fields[c])) < std::abs(sums[c]) * 1e-4) return true;
    }
    return false;
}

/// Files that were appended to each other repeat their header, with its byte order mark.
bool repeats_header(file_row const& row, file_row const& header) {
    if (row.fields.size() != header.fields.size()) return false;
    // This quick test rules out nearly all rows.
    std::string_view const first = row.fields[0].text, first_name = header.fields[0].text;
    if (!first.empty() && first[0] != '\xef' && !first_name.starts_with(first[0])) return false;
    return std::equal(row.fields.begin(), row.fields.end(), header.fields.begin(), header.fields.end(),
                      [](file_field const& field, file_field const& name) {
                          std::string_view text = field.text;
                          if (take_prefix(text, "\xef\xbb\xbf") && text == '"' + std::string(name.text) + '"')
                              return true;
                          return text == name.text;
                      });
}

/// Many programs write tabs without quoting anything. Two stray quotes then make one value of the rows between them.
bool may_hold_rows(file_field const& field) {
    return !field.is_plain && field.text.find('\t') != std::string::npos && count_line_ends(field.text) > 0;
}

/// It lives until the first pass has ended, and refers to its arguments.
class table_finder {
public:
    table_finder(std::string_view text, import_options const& options, note_list& notes, text_progress& progress)
        : options_(options), notes_(notes), progress_(progress), reader_(text, options) {}

    /// Reads the first rows. The result has no reader yet.
    row_source find_layout() {
        find_separator();
        auto const sample = first_rows_of(reader_);
        row_sample rows = sample;
        if (rows.empty()) {
            take_row(rows);  // throws if quotes are the reason
            refuse_file("the file has no rows", options_.skip ? "Check skip=N." : "");
        }
        if (!options_.skip && options_.header.value_or(1) == 1 && options_.row_names != true) skip_titles(rows);
        if (options_.row_names ? *options_.row_names : options_.header.value_or(1) == 1 && has_row_names(rows, reader_))
            read_header_of_named_rows(rows);
        else read_header(rows);
        // A separator at the end of all rows is a habit. At the end of one row it shows that the values have moved.
        auto const [usual, count] = usual_width(rows);
        if (count == rows.size() && usual >= used_width(first_)) habitual_width_ = usual;
        lacks_one_heading_ = count == rows.size() && usual == first_.fields.size() + 1;
        source_.quotes_all = !rows.empty() && quotes_all_fields(rows[0], reader_);
        return source_;
    }

    /// Checks each row and passes it on. The last is held back until it is known not to be a total.
    row_reader read_all(row_visitor visit) {
        if (options_.footer) leave_out_footer();
        csv_reader reader = reader_;
        reader.empty_rows = 0;
        file_row rows[2];
        file_row* last = nullptr;
        std::size_t count = 0, empty_rows = 0, repetitions = 0, joined_line = 0;
        for (; count < row_count_ && reader.next(rows[count % 2]); ++count) {
            file_row& row = rows[count % 2];
            if (row.fields.size() != first_.fields.size()) check_width(row);
            if (source_.separator == '\t' && joined_line == 0 && std::ranges::any_of(row.fields, may_hold_rows))
                joined_line = row.line;
            empty_rows = reader.empty_rows;
            if (last != nullptr) visit(*last);
            last = repeats_header(row, repeated_) ? nullptr : &row;
            if (last == nullptr) ++repetitions;
            row.fields.resize(source_.headings.size());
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
        if (reader.formula_line != 0)
            notes_.push_back("values of the form =\"007\" are read as the text in the quotes, first in " +
                             line_name(reader.formula_line) + "; formulas=keep leaves them as they are");
        if (last != nullptr && !options_.footer && is_labelled_total(*last)) judge_total(*last);
        if (last != nullptr && row_count_ == count) visit(*last);
        return body();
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

    void read_header_of_named_rows(row_sample& rows) {
        first_ = take_row(rows);
        source_.details += ", header in " + line_name(first_.line);
        first_.fields.insert(first_.fields.begin(), file_field{"row_name", false});
        add_headings(first_, false);
        if (!options_.row_names)
            notes_.push_back(
                "the header has one name less than the rows have fields, so the first field is loaded as "
                "\"row_name\"; row_names=no prevents that");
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

    void check_width(file_row const& row) const {
        std::size_t const size = row.fields.size(), width = first_.fields.size();
        if ((options_.pad && size < width) || (size == habitual_width_ && used_width(row) <= width)) return;
        std::string hint =
            "The file may be truncated. Add pad=yes to fill short rows with NULL, or footer=N to leave "
            "out the last N rows.";
        if (size > width) {
            hint = "The file is read as " + separator_words(source_.separator) +
                   ", and a value that holds one needs quotes. Add skip=N for lines above the table, or "
                   "separator=CHARACTER or separator=none.";
            if (lacks_one_heading_) hint = "If each row begins with its name, as R writes, add row_names=yes. " + hint;
        }
        refuse_file(line_name(row.line) + " has " + std::to_string(size) + (size == 1 ? " field" : " fields") +
                        ", but " + line_name(first_.line) + " has " + std::to_string(width) + ": " + cited_row(row),
                    hint);
    }

    void leave_out_footer() {
        text_progress side_pass = progress_.side_pass();
        std::size_t count = 0;
        file_row row;
        for (csv_reader counter = reader_; counter.next(row); ++count) side_pass.reach(row.offset);
        row_count_ = count - std::min(count, *options_.footer);
    }

    void judge_total(file_row const& last) {
        if (adds_up(body(), last, '.', progress_.side_pass()) || adds_up(body(), last, ',', progress_.side_pass())) {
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
    text_progress& progress_;
    csv_reader reader_;
    row_source source_;
    file_row first_;     ///< the row that gives the table its width
    file_row repeated_;  ///< the header, where no row of data can equal it
    std::size_t row_count_ = std::string::npos;
    std::size_t habitual_width_ = 0;  ///< Rows may also have this many fields, if the additional ones are empty.
    bool lacks_one_heading_ = false;
};

}  // namespace

row_source csv_rows(std::string_view text, import_options const& options, note_list& notes, text_progress& progress) {
    auto const finder = std::make_shared<table_finder>(text, options, notes, progress);
    row_source source = finder->find_layout();
    source.first_pass = [finder](row_visitor visit) { return finder->read_all(visit); };
    return source;
}

}  // namespace phantomdb::sql::importing
