#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/sql/import/column_names.hpp>

#include <algorithm>
#include <set>

namespace phantomdb::sql::importing {

std::string signs_in(std::string_view heading) {
    std::string signs;
    for (char const* const sign : {"%", "#", "$", "&", "+", "<", "=", ">", "@", "€", "£", "¥", "₹", "₽", "₩"}) {
        if (heading.find(sign) != std::string_view::npos) signs += sign;
    }
    return signs;
}

void match_columns(std::vector<import_column>& columns, std::vector<import_column> const& existing, bool has_header) {
    std::vector<bool> is_taken(existing.size());
    auto const match = [&](auto const& belong_together) {
        for (std::size_t c = 0; c < columns.size(); ++c) {
            for (std::size_t e = 0; e < existing.size() && columns[c].type.empty(); ++e) {
                if (is_taken[e] || !belong_together(c, e)) continue;
                is_taken[e] = true;
                columns[c].name = existing[e].name;
                columns[c].type = existing[e].type;
            }
        }
    };
    if (!has_header) return match([](std::size_t c, std::size_t e) { return c == e; });
    auto const letters_of = [](std::string const& name) {
        std::string letters = plain_name(name);
        std::erase(letters, '_');
        return letters;
    };
    // The surest matches first: a quoted name as it is, then the name that a new table would get, then `FirstName` for `first_name`.
    match([&](std::size_t c, std::size_t e) {
        return columns[c].heading == existing[e].name && columns[c].heading != plain_name(columns[c].heading);
    });
    match([&](std::size_t c, std::size_t e) { return columns[c].name == existing[e].name; });
    std::vector<std::string> in_file, in_table;
    for (import_column const& column : columns) in_file.push_back(letters_of(column.heading));
    for (import_column const& column : existing) in_table.push_back(letters_of(column.name));
    match([&](std::size_t c, std::size_t e) { return !in_file[c].empty() && in_file[c] == in_table[e]; });
}

void join_by_position(std::vector<import_column>& columns, std::vector<import_column> const& earlier) {
    std::set<std::string> names;
    for (std::size_t c = 0; c < columns.size(); ++c) {
        if (c < earlier.size()) columns[c].name = earlier[c].name;
        while (!names.insert(columns[c].name).second) columns[c].name += "_2";
    }
}

bool keep_as_text(std::vector<import_column>& columns, std::string const& name,
                  std::vector<std::string> const& numbers) {
    bool is_known = false;
    for (std::size_t c = 0; c < columns.size(); ++c) {
        import_column& column = columns[c];
        auto const is_meant = [&](std::string const& word) {
            return word == "*" || word == column.name || word == column.heading;
        };
        if (!is_meant(name) && name != name_of_position(c)) continue;
        if (is_meant(name) || std::ranges::none_of(numbers, is_meant)) column.type = "text";
        is_known = true;
    }
    return is_known;
}

void explain_name(import_column const& column, note_list& notes) {
    if (import_name_needs_quotes(column.name))
        notes.push_back("column " + cited(column.name) + " needs its double quotes in SQL");
    std::string const& heading = column.heading;
    std::string const change = "the heading " + cited(heading) + " becomes the column " + cited(column.name);
    std::string const rule = "names are in lower case, so ";
    auto const begins_word = [](char before, char c) { return before >= 'a' && before <= 'z' && c >= 'A' && c <= 'Z'; };
    bool const is_cut = heading.size() > column.name.size() && is_cut_in_name(heading);
    if (!signs_in(heading).empty() || is_cut || (!heading.empty() && plain_name(heading).empty())) {
        notes.push_back(change);
    } else if (std::ranges::adjacent_find(heading, begins_word) != heading.end() &&
               std::ranges::none_of(notes, [&](std::string const& note) { return note.starts_with(rule); })) {
        notes.push_back(rule + change);  // One example stands for all, because JSON often has only such keys.
    }
}

void compare_with_table(import_layout& layout, std::vector<import_column> const& existing) {
    auto const has = [](std::vector<import_column> const& columns, std::string const& name) {
        return std::any_of(columns.begin(), columns.end(),
                           [&](import_column const& column) { return column.name == name; });
    };
    for (import_column const& column : layout.columns) {
        if (has(existing, column.name)) continue;
        throw error(errc::undefined_column,
                    "the table has no column for " + cited(column.heading.empty() ? column.name : column.heading))
            .with_hint(
                "Add the column, or name a new table. header=no loads by position, and skip=1 with it leaves out a "
                "header.");
    }
    for (import_column const& column : existing) {
        if (!has(layout.columns, column.name))
            layout.notes.push_back("column " + cited(column.name) + " is not in the file and gets its default");
    }
}

}  // namespace phantomdb::sql::importing
