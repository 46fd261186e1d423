// Finds the rows in a JSON text. They are the values that follow each other, the elements of one array, or the members of
// one object. No pass keeps anything for a row, so memory does not grow with their number.
#pragma once

#include <phantomdb/sql/import/csv_sample.hpp>
#include <phantomdb/sql/import/json_columns.hpp>
#include <phantomdb/sql/import/row_source.hpp>

#include <algorithm>
#include <memory>
#include <optional>
#include <set>

namespace phantomdb::sql::importing {
namespace {

/// A position among the rows. The caller reads each row from `scanner`.
struct json_row_cursor {
    json_scanner scanner;
    char closer = '\0';  ///< It ends the array or object of the rows. Rows that follow each other have none.
    bool is_entered = false, is_done = false;

    static json_row_cursor within(json_scanner container) { return {container, container.peek() == '[' ? ']' : '}'}; }

    /// Moves to the next row. If the rows are members, the scanner is at the key.
    bool next() {
        if (closer == '\0') return scanner.peek() != '\0';
        is_done = is_done || !(is_entered ? scanner.next_item(closer) : scanner.enter());
        is_entered = true;
        return !is_done && scanner.peek() != '\0';
    }
};

/// Calls `visit` with the key of each member of an object and a scanner at its value, until it returns false.
void visit_members(json_scanner object, function_ref<bool(std::string_view, json_scanner)> visit) {
    arena keys;
    for (bool has_item = object.enter(); has_item; has_item = object.next_item('}')) {
        keys.reset();
        std::string_view const key = object.read_key(keys);
        object.peek();
        if (!visit(key, object)) return;
        object.skip_value();
    }
}

/// Returns the first character of an array's first element, or '\0' if the value is empty or no array.
char first_element_of(json_scanner value) { return value.peek() == '[' && value.enter() ? value.peek() : '\0'; }

/// Returns the array or object at a path such as `data.items`. A key may contain points itself.
std::optional<json_scanner> find_json_path(json_scanner const& object, std::string_view path) {
    std::optional<json_scanner> result;
    visit_members(object, [&](std::string_view key, json_scanner value) {
        char const first = value.peek();
        if (key == path && (first == '[' || first == '{')) result = value;
        else if (first == '{' && path.starts_with(key) && path.substr(key.size()).starts_with('.'))
            result = find_json_path(value, path.substr(key.size() + 1));
        return !result;
    });
    return result;
}

/// Returns whether the first members are objects, and the first two have a key in common: {"ada": {…}, "bob": {…}}.
bool has_rows_as_members(json_scanner const& object) {
    constexpr std::size_t sample_size = 100;
    std::set<std::string, std::less<>> first_keys;
    std::size_t count = 0;
    bool are_objects = true, are_alike = false;
    visit_members(object, [&](std::string_view, json_scanner value) {
        are_objects = value.peek() == '{';
        if (are_objects && count < 2) {
            visit_members(value, [&](std::string_view key, json_scanner const&) {
                if (count == 0) first_keys.emplace(key);
                else are_alike = first_keys.contains(key);
                return !are_alike && (count > 0 || first_keys.size() < sample_size);
            });
        }
        return are_objects && ++count < sample_size;
    });
    return are_objects && are_alike;
}

/// Returns the path of the first member that seems to hold rows, at most `depth` levels down.
std::optional<std::string> suggest_json_path(json_scanner const& object, int depth) {
    std::optional<std::string> path;
    visit_members(object, [&](std::string_view key, json_scanner value) {
        char const element = first_element_of(value);
        if (element == '{' || element == '[' || (value.peek() == '{' && has_rows_as_members(value))) {
            path = key;
        } else if (value.peek() == '{' && depth > 1) {
            if (auto const rest = suggest_json_path(value, depth - 1)) path = std::string(key) + "." + *rest;
        }
        return !path;
    });
    return path;
}

/// It lives for one call of `json_rows`, and refers to its arguments.
class json_table_finder {
public:
    json_table_finder(std::string_view text, import_options const& options, note_list& notes, text_progress& progress)
        : text_(text), options_(options), notes_(notes), progress_(progress), rows_{json_scanner(text)} {}

    row_source find() && {
        find_rows();
        bool const has_row_keys = rows_.closer == '}';
        auto const columns =
            std::make_shared<json_columns>(options_.flatten.value_or(std::vector<std::string>{}), has_row_keys);
        if (!has_row_keys) read_header(*columns);
        learn_columns(*columns);
        source_.headings = columns->number_fields();
        source_.from_start = [columns, rows = rows_, has_row_keys](file_row& row) mutable {
            if (!rows.next()) return false;
            row.line = rows.scanner.line();
            row.offset = rows.scanner.offset();
            row.texts.reset();
            std::string_view const key = has_row_keys ? rows.scanner.read_key(row.texts) : "";
            columns->read(rows.scanner, row);
            if (has_row_keys) row.fields[0] = {key, false, {}, true};
            return true;
        };
        return std::move(source_);
    }

private:
    /// Returns a scanner that reports a new pass.
    json_scanner begin_pass(json_scanner scanner, double part) {
        progress_.begin_pass(text_.size(), part);
        scanner.progress = &progress_;
        scanner.peek();
        return scanner;
    }

    void find_rows() {
        json_scanner first = begin_pass(rows_.scanner, 0.2);
        char const opener = first.peek();
        first.skip_value();
        bool const is_alone = first.peek() == '\0';
        source_.format = is_alone ? "JSON" : "JSON lines";
        if (is_alone && opener == '[') rows_ = json_row_cursor::within(rows_.scanner);
        if (is_alone && opener == '{' && options_.rows != "") {
            if (auto const container = options_.rows ? named_container() : only_array())
                rows_ = json_row_cursor::within(*container);
            else suggest_rows();
        }
        rows_.scanner.progress = nullptr;
    }

    std::optional<json_scanner> named_container() {
        std::string const& path = *options_.rows;
        if (auto const container = find_json_path(begin_pass(rows_.scanner, 0.1), path)) return container;
        if (path != "*") refuse_file("the object has no array " + cited(path), "Check rows=KEY.");
        return rows_.scanner;
    }

    /// Web services wrap their rows: {"count": 2, "items": [{…}, {…}]}.
    std::optional<json_scanner> only_array() {
        std::optional<json_scanner> array;
        std::string name;
        visit_members(begin_pass(rows_.scanner, 0.2), [&](std::string_view key, json_scanner const& value) {
            if (first_element_of(value) != '{') return true;
            if (array)
                refuse_file("both " + cited(name) + " and " + cited(key) + " hold rows",
                            "Add rows=KEY for one of them, or rows= to load the object as one row.");
            array = value;
            name = key;
            return true;
        });
        if (array)
            notes_.push_back("only the rows in " + cited(name) +
                             " are loaded; rows= loads the whole object as one row");
        return array;
    }

    /// Scripts rely on the columns of the single row, so other rows need the option.
    void suggest_rows() {
        json_scanner const object = begin_pass(rows_.scanner, 0.2);
        if (has_rows_as_members(object)) suggestion_ = "rows=* loads a row for each of its members";
        else if (auto const path = suggest_json_path(object, 4))
            suggestion_ = "rows=" + cited(*path).substr(1, cited(*path).size() - 2) + " loads the rows within it";
        if (!suggestion_.empty()) notes_.push_back("the whole object is one row; " + suggestion_);
    }

    /// Arrays as rows may begin with their names: [["name", "size"], ["Ada", 3]].
    void read_header(json_columns& columns) {
        json_row_cursor rest = rows_;
        if (options_.header == 0 || !rest.next() || rest.scanner.peek() != '[') return;
        std::size_t const line = rest.scanner.line();
        std::vector<std::string> names;
        bool are_names = true;
        arena texts;
        for (bool has_item = rest.scanner.enter(); has_item; has_item = rest.scanner.next_item(']')) {
            if (names.size() == most_file_columns) return;
            file_field const name = rest.scanner.read_value(texts);
            are_names = are_names && name.is_string && look_of(name) == field_look::text;
            names.emplace_back(name.is_null ? "" : name.text);
        }
        if (!options_.header) {
            json_row_cursor second = rest;
            if (!are_names || names.empty() || std::set(names.begin(), names.end()).size() < names.size() ||
                !second.next() || second.scanner.peek() != '[')
                return;
            notes_.push_back("the first array is taken for the header; if it is data, add header=no");
        }
        source_.details = "header in " + line_name(line);
        columns.name_positions(names);
        rows_ = rest;
    }

    void learn_columns(json_columns& columns) {
        json_row_cursor rows = rows_;
        rows.scanner = begin_pass(rows.scanner, 0.4);
        for (arena keys; rows.next(); keys.reset()) {
            progress_.reach(rows.scanner.offset());
            if (rows.closer == '}') rows.scanner.read_key(keys);
            json_scanner start = rows.scanner;
            if (!columns.learn(rows.scanner)) refuse_width(start.line());
        }
        for (std::string const& key : options_.flatten.value_or(std::vector<std::string>{})) {
            if (key != "*" && !columns.has_key(key))
                refuse_file("the rows have no key " + cited(key), "Check flatten=KEY.");
        }
        if (auto const& key = columns.first_object_key(); key && !options_.flatten && suggestion_.empty())
            notes_.push_back("the objects in " + cited(*key) + " stay whole; flatten=yes makes columns of their keys");
    }

    [[noreturn]] void refuse_width(std::size_t line) const {
        refuse_file("by " + line_name(line) + " there are more different keys than a table can have columns",
                    !suggestion_.empty() ? "The option " + suggestion_ + "."
                    : options_.flatten   ? "Name fewer objects with flatten=KEY."
                                         : "Put the keys that vary into an object of their own: it becomes one jsonb "
                                           "column. If each key stands for a row, add rows=*.");
    }

    std::string_view text_;
    import_options const& options_;
    note_list& notes_;
    text_progress& progress_;
    json_row_cursor rows_;
    row_source source_;
    std::string suggestion_;  ///< It says which option would find more rows than one.
};

}  // namespace

row_source json_rows(std::string_view text, import_options const& options, note_list& notes, text_progress& progress) {
    return json_table_finder(text, options, notes, progress).find();
}

}  // namespace phantomdb::sql::importing
