// Finds the rows in a JSON text. Boost.JSON checks it and reads strings; values are then cut out of the text itself, as a parsed
// number is a double and has lost digits.
#pragma once

#include <phantomdb/sql/import/row_source.hpp>

#include <boost/json/parse.hpp>
#include <boost/json/parser.hpp>

#include <algorithm>
#include <memory>
#include <unordered_map>

namespace phantomdb::sql::importing {
namespace {

[[noreturn]] void refuse_json(std::string_view text, std::size_t at, boost::json::error_code failure) {
    while (at > 0 && at < text.size() && (text[at] & 0xc0) == 0x80) --at;
    std::string_view const rest = without_blanks(text.substr(at)), before = without_blanks(text.substr(0, at));
    std::string cause = failure.message();
    if (rest.empty()) cause = "the file ends amid a value";
    else if (rest[0] == '/' || rest[0] == '#') cause = "JSON has no comments";
    else if (rest[0] == '\'') cause = "JSON has no single quotes";
    else if (rest.starts_with("NaN") || rest.starts_with("Inf")) cause = "JSON has no NaN or Infinity";
    else if ((rest[0] == ']' || rest[0] == '}') && before.ends_with(',')) cause = "a comma stands after the last item";
    refuse_file(line_name(count_line_ends(text.substr(0, at)) + 1) + " is not valid JSON: " + cause +
                    (rest.empty() ? "" : ", at " + cited(rest)),
                "If the file is not meant to be JSON, add format=csv.");
}

/// The values that follow each other in the text, checked.
std::vector<std::string_view> top_values(std::string_view text) {
    boost::json::parse_options limits;
    limits.max_depth = 200;
    boost::json::parser parser({}, limits);
    std::vector<std::string_view> values;
    for (std::size_t at = 0; (at = text.find_first_not_of(" \t\r\n", at)) != text.npos;) {
        boost::json::error_code failure;
        parser.reset();
        std::size_t const size = parser.write_some(text.data() + at, text.size() - at, failure);
        if (failure) refuse_json(text, std::min(at + size, text.size()), failure);
        values.push_back(without_blanks(text.substr(at, size)));
        at += size;
    }
    return values;
}

/// Of a valid array its elements; of a valid object its keys and values in turn.
std::vector<std::string_view> json_parts(std::string_view container) {
    std::vector<std::string_view> parts;
    std::size_t from = 1, depth = 0;
    for (std::size_t at = 1; at < container.size(); ++at) {
        char const c = container[at];
        if (c == '"') {
            for (++at; container[at] != '"'; ++at) at += container[at] == '\\';
        } else if (c == '[' || c == '{') {
            ++depth;
        } else if (depth > 0) {
            depth -= c == ']' || c == '}';
        } else if (c == ',' || c == ':' || at + 1 == container.size()) {
            if (auto const part = without_blanks(container.substr(from, at - from)); !part.empty())
                parts.push_back(part);
            from = at + 1;
        }
    }
    return parts;
}

std::string unquoted_json(std::string_view value) {
    if (value[0] != '"') return std::string(value);
    if (value.find('\\') == value.npos) return std::string(value.substr(1, value.size() - 2));
    boost::json::value const parsed = boost::json::parse({value.data(), value.size()});
    return {parsed.get_string().data(), parsed.get_string().size()};
}

/// The values of a row under their headings.
std::vector<std::pair<std::string, std::string_view>> json_members(std::string_view row) {
    if (row[0] != '{' && row[0] != '[') return {{"value", row}};
    std::vector<std::pair<std::string, std::string_view>> members;
    auto const parts = json_parts(row);
    for (std::size_t p = 0; p < parts.size(); ++p) {
        std::string heading = row[0] == '{' ? unquoted_json(parts[p++]) : "column" + std::to_string(p + 1);
        members.emplace_back(std::move(heading), parts[p]);
    }
    return members;
}

/// Web services wrap their rows: {"count": 2, "items": [{…}, {…}]}.
std::vector<std::string_view> rows_in_object(std::string_view object, import_options const& options, note_list& notes) {
    if (options.rows == "") return {object};
    auto members = json_members(object);
    std::erase_if(members, [&](auto const& member) {
        return member.second[0] != '[' || (options.rows ? member.first != *options.rows
                                                        : !without_blanks(member.second.substr(1)).starts_with('{'));
    });
    if (members.empty() && options.rows)
        refuse_file("the object has no array " + cited(*options.rows), "Check rows=KEY.");
    if (members.empty()) return {object};
    if (members.size() > 1)
        refuse_file("both " + cited(members[0].first) + " and " + cited(members[1].first) + " hold rows",
                    "Add rows=KEY for one of them, or rows= to load the object as one row.");
    if (!options.rows)
        notes.push_back("only the rows in " + cited(members[0].first) +
                        " are loaded; rows= loads the whole object as one row");
    return json_parts(members[0].second);
}

void refuse_escaped_zero(std::string_view text) {
    for (std::size_t at = text.find('\\'); at != text.npos; at = text.find('\\', at + 2)) {
        if (text.substr(at, 6) == "\\u0000")
            refuse_file(
                line_name(count_line_ends(text.substr(0, at)) + 1) + " has \\u0000 (NUL), which text cannot hold",
                "Remove it.");
    }
}

struct json_table {
    std::vector<std::string_view> rows;
    std::vector<std::size_t> lines;
    std::unordered_map<std::string, std::size_t> columns;

    void read(std::size_t index, file_row& row) const {
        row.line = lines[index];
        row.fields.assign(columns.size(), {});
        for (auto const& [heading, value] : json_members(rows[index])) {
            file_field& field = row.fields[columns.at(heading)];
            if (!field.json.empty())
                refuse_file("the object in " + line_name(row.line) + " has the key " + cited(heading) + " twice",
                            "Remove one.");
            field = {unquoted_json(value), value == "null", value};
        }
    }
};

}  // namespace

row_source json_rows(std::string_view text, import_options const& options, note_list& notes) {
    auto const table = std::make_shared<json_table>();
    table->rows = top_values(text);
    refuse_escaped_zero(text);
    row_source source;
    source.format = table->rows.size() == 1 ? "JSON" : "JSON lines";
    if (table->rows.size() == 1) {
        std::string_view const whole = table->rows[0];
        if (whole[0] == '[') table->rows = json_parts(whole);
        if (whole[0] == '{') table->rows = rows_in_object(whole, options, notes);
    }
    char const* counted = text.data();
    std::size_t line = 1;
    for (std::string_view const row : table->rows) {
        line += count_line_ends({counted, row.data()});
        counted = row.data();
        table->lines.push_back(line);
        for (auto const& member : json_members(row)) {
            if (table->columns.emplace(member.first, source.headings.size()).second)
                source.headings.push_back(member.first);
        }
        if (source.headings.size() > most_file_columns)
            refuse_file("by " + line_name(line) + " there are more different keys than a table can have columns",
                        "Put the keys that vary into an object of their own: it becomes one jsonb column.");
    }
    source.from_start = [table, next = std::size_t{0}](file_row& row) mutable {
        if (next == table->rows.size()) return false;
        table->read(next++, row);
        return true;
    };
    return source;
}

}  // namespace phantomdb::sql::importing
