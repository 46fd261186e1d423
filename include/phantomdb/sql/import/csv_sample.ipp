#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/sql/import/csv_sample.hpp>
#include <phantomdb/sql/import/value_forms.hpp>

#include <algorithm>
#include <map>
#include <set>

namespace phantomdb::sql::importing {
namespace {

std::size_t filled_fields(file_row const& row) {
    return static_cast<std::size_t>(std::count_if(row.fields.begin(), row.fields.end(),
                                                  [](file_field const& field) { return !field.text.empty(); }));
}

field_look usual_look(row_sample rows, std::size_t column) {
    std::size_t counts[5] = {};
    for (auto const& row : rows.first(std::min<std::size_t>(rows.size(), 30))) {
        if (column < row.fields.size()) ++counts[static_cast<int>(look_of(row.fields[column]))];
    }
    counts[static_cast<int>(field_look::missing)] = 0;
    return static_cast<field_look>(std::max_element(std::begin(counts), std::end(counts)) - counts);
}

bool begins_with_quote(file_row const& row, csv_reader const& reader) {
    return reader.text()[row.offset] == reader.quote();
}

/// Returns whether spaces separate quoted values, as R writes them: `"name" "size"`.
bool has_quoted_words(csv_reader reader) {
    if (!reader.rest().starts_with(reader.quote())) return false;
    reader.separator = '\0';
    std::size_t const whole_lines = first_rows_of(reader).size();
    reader.separator = ' ';
    auto const rows = first_rows_of(reader);
    return whole_lines < 2 && rows.size() >= 2 &&
           std::ranges::all_of(
               rows,
               [&](file_row const& row) {
                   return begins_with_quote(row, reader) && (&row == rows.data() || row.fields.size() > 1);
               });
}

/// Returns whether the fields at `column` and behind it could be one number in each row, such as 12,50 or 1,250.
bool may_be_split_numbers(row_sample rows, std::size_t column) {
    return std::ranges::all_of(rows, [&](file_row const& row) {
        std::string_view const whole = row.fields[column].text, rest = row.fields[column + 1].text;
        return !whole.empty() && is_ascii_digit(whole.back()) && whole.find('.') == std::string_view::npos &&
               !rest.empty() && rest.size() <= 3 && std::ranges::all_of(rest, is_ascii_digit);
    });
}

}  // namespace

field_look look_of(file_field const& field) {
    std::string_view const text = without_blanks(field.text);
    if (text.empty() || marks_missing(text)) return field_look::missing;
    if (std::all_of(text.begin(), text.end(), is_ascii_digit) || read_number(text, '.') || read_number(text, ','))
        return field_look::number;
    if (read_moment(text, import_date_order::day_first) || read_moment(text, import_date_order::month_first))
        return field_look::moment;
    return text.size() > 3 && read_truth(text) ? field_look::truth : field_look::text;  // "No" is a heading, too
}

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
    return best == '\0' && has_quoted_words(reader) ? ' ' : best;
}

std::size_t used_width(file_row const& row) {
    std::size_t width = row.fields.size();
    while (width > 0 && row.fields[width - 1].text.empty()) --width;
    return width;
}

header_odds odds_of_header(row_sample rows) {
    std::size_t unlike = 0, alike = 0, years = 0;
    std::string_view last_year = "1800";
    for (std::size_t c = 0; c < rows[0].fields.size(); ++c) {
        std::string_view const text = rows[0].fields[c].text;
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

bool begins_with_units(row_sample rows) {
    if (rows.size() < 2) return false;
    auto const& fields = rows[0].fields;
    if (std::all_of(fields.begin(), fields.end(), [](file_field const& field) {
            return field.text.empty() ||
                   (field.text.size() > 1 && field.text.find_first_not_of("-=:+") == std::string_view::npos);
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

bool quotes_all_fields(file_row const& row, csv_reader const& reader) {
    std::string_view line = reader.text().substr(row.offset);
    line = line.substr(0, line.find_first_of("\r\n"));
    std::string const joint{reader.quote(), reader.separator, reader.quote()};
    std::size_t quoted = 1;
    for (std::size_t at = 0; (at = line.find(joint, at)) != std::string_view::npos; at += joint.size()) ++quoted;
    return begins_with_quote(row, reader) && quoted == row.fields.size() &&
           std::ranges::any_of(row.fields,
                               [](file_field const& field) { return look_of(field) == field_look::number; });
}

bool has_row_names(row_sample rows, csv_reader reader) {
    row_sample const body = rows.subspan(1);
    std::size_t const width = rows[0].fields.size() + 1;
    std::set<std::string_view> names;
    for (file_row const& row : body) {
        if (row.fields.size() != width || row.fields[0].text.empty() || !names.insert(row.fields[0].text).second)
            return false;
    }
    if (std::ranges::none_of(body, [&](file_row const& row) { return used_width(row) == width; })) return false;
    if (std::ranges::all_of(rows, [&](file_row const& row) { return begins_with_quote(row, reader); })) return true;

    // Without quotes, the first row may instead be a title, or a header that has lost a separator or its last name.
    if (body.size() < 2 || width == 2 || plain_name(rows[0].fields[0].text) == "id") return false;
    for (file_field const& name : rows[0].fields) {
        if (name.text.find_first_of(",;\t") != std::string_view::npos) return false;
    }
    // Or each row may have a value that holds the separator.
    std::vector<sample_row> aligned(rows.begin(), rows.end());
    aligned[0].fields.emplace(aligned[0].fields.begin());
    if (odds_of_header(aligned) != header_odds::certain) return false;
    if (reader.separator != ',') return true;
    for (std::size_t column = 0; column + 1 < width; ++column) {
        if (may_be_split_numbers(body, column)) return false;
    }
    file_row row;
    for (std::size_t count = 0; count < rows.size(); ++count) reader.next(row);
    return reader.trimmed_line == 0;
}

}  // namespace phantomdb::sql::importing
