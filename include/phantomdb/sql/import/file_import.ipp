#pragma once

#include <phantomdb/base/arena.hpp>
#include <phantomdb/base/error.hpp>
#include <phantomdb/functions/bytes.hpp>
#include <phantomdb/sql/bind/types.hpp>
#include <phantomdb/sql/import/column_group.hpp>
#include <phantomdb/sql/import/file_import.hpp>
#include <phantomdb/sql/parse/parser.hpp>
#include <phantomdb/value/text_io.hpp>

#include <algorithm>
#include <map>
#include <set>

namespace phantomdb::sql {
namespace importing {
namespace {

row_source rows_of_text(std::string_view text, import_options const& options, note_list& notes) {
    std::string_view const body = without_blanks(text);
    if (body.empty()) refuse_file("the file is empty", "");
    bool const looks_like_json =
        body[0] == '{' || body[0] == '[' || (body[0] == '/' && (body.back() == '}' || body.back() == ']'));
    bool const is_json =
        options.format ? options.format == import_format::json : looks_like_json && !options.separator && !options.skip;
    return is_json ? json_rows(text, options, notes) : csv_rows(text, options, notes);
}

std::vector<import_column> new_columns(std::vector<std::string> const& headings, note_list& notes) {
    std::set<std::string> taken{"tableoid", "ctid", "xmin", "xmax", "cmin", "cmax"};
    std::vector<import_column> columns;
    for (std::string const& heading : headings) {
        std::string stem = plain_name(heading);
        if (stem.empty()) stem = "column" + std::to_string(columns.size() + 1);
        std::string name = stem;
        for (int number = 2; !taken.insert(name).second; ++number) name = stem + "_" + std::to_string(number);
        if (name != stem)
            notes.push_back("the name " + cited(stem) + " is taken, so column " + std::to_string(columns.size() + 1) +
                            " is called " + cited(name));
        columns.push_back({name, heading, {}});
    }
    return columns;
}

/// By heading, or by position in a file without any. A column that is not in the table keeps an empty type.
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

/// Gives the columns of a later file the names that they have in the earlier ones.
void join_columns(std::vector<import_column>& columns, std::vector<import_column> earlier, bool has_header) {
    for (import_column& column : earlier) column.type = "text";  // `match_columns` marks its matches by their type.
    match_columns(columns, earlier, has_header);
    for (import_column& column : columns) column.type.clear();
}

/// Returns whether the file has such a column.
bool keep_as_text(std::vector<import_column>& columns, std::string const& name) {
    bool is_known = false;
    for (import_column& column : columns) {
        if (name != "*" && name != column.name && name != column.heading) continue;
        column.type = "text";
        is_known = true;
    }
    return is_known;
}

/// Adds a note if the name of a new column needs quotes, or has lost symbols of its heading.
void explain_name(import_column const& column, note_list& notes) {
    if (import_name_needs_quotes(column.name))
        notes.push_back("column " + cited(column.name) + " needs its double quotes in SQL");
    if (column.heading.find_first_of("%#$&+<=>") != std::string::npos)
        notes.push_back("the heading " + cited(column.heading) + " becomes the column " + cited(column.name));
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

void append_for_copy(std::string& piece, std::string_view value) {
    for (char const c : value) {
        switch (c) {
            case '\\': piece += "\\\\"; break;
            case '\t': piece += "\\t"; break;
            case '\n': piece += "\\n"; break;
            case '\r': piece += "\\r"; break;
            default: piece += c;
        }
    }
}

}  // namespace
}  // namespace importing

struct file_import::state {
    import_layout layout;
    importing::file_text text;
    importing::row_source source;
    importing::row_reader unsent = source.from_start;
    std::vector<importing::column_profile> profiles;  ///< one a field
    std::vector<std::size_t> loaded;                  ///< the field of each column of the layout
    std::vector<import_column> table_columns;         ///< The columns of all files for the table.
    std::set<std::string> text_names;                 ///< The names in `import_options::text` that this file has.

    state(std::string_view bytes, import_options const& options)
        : text(bytes, options.encoding, layout.notes),
          source(importing::rows_of_text(text.view(), options, layout.notes)) {}

    /// `earlier` has the columns of the files before this one.
    void find_columns(import_options const& options, std::vector<import_column> const& existing,
                      std::vector<import_column> const& earlier) {
        bool const has_header = std::any_of(source.headings.begin(), source.headings.end(),
                                            [](std::string const& heading) { return !heading.empty(); });
        std::vector<import_column> columns = importing::new_columns(source.headings, layout.notes);
        if (existing.empty()) importing::join_columns(columns, earlier, has_header);
        else importing::match_columns(columns, existing, has_header);
        for (std::string const& name : options.text) {
            if (importing::keep_as_text(columns, name)) text_names.insert(name);
        }
        for (import_column const& column : columns) profiles.emplace_back(column.name, column.type, options);
        importing::file_row row;
        for (auto reader = source.from_start; reader(row); ++layout.rows) {
            for (std::size_t f = 0; f < profiles.size(); ++f) profiles[f].add(row.fields[f], row.line);
        }
        for (std::size_t f = 0; f < profiles.size(); ++f) {
            bool const is_margin = has_header || (f > 0 && f + 1 == profiles.size() && f >= existing.size());
            if (is_margin && columns[f].heading.empty() && profiles[f].is_empty()) continue;
            if (has_header && columns[f].heading.empty())
                layout.notes.push_back("column " + importing::cited(columns[f].name) + " has no heading");
            loaded.push_back(f);
            layout.columns.push_back(columns[f]);
        }
        if (loaded.empty()) importing::refuse_file("the file has no rows with values", "");
        if (loaded.size() > importing::most_file_columns)
            importing::refuse_file("the file has more columns than a table can have", "");
        if (!existing.empty()) importing::compare_with_table(layout, existing);
    }

    std::set<importing::value_reading> proven_readings() const {
        std::set<importing::value_reading> proven;
        for (auto const& profile : profiles) {
            if (auto const reading = profile.proven()) proven.insert(*reading);
        }
        return proven;
    }

    void describe() {
        layout.summary = source.format + ", " + text.encoding() + (source.details.empty() ? "" : ", ") + source.details;
        if (layout.rows == 0) layout.notes.push_back("the file has no rows below its header");
        importing::file_row row;
        for (auto reader = source.from_start; layout.first_rows.size() < 5 && reader(row);) {
            auto& values = layout.first_rows.emplace_back();
            for (std::size_t const f : loaded) values.push_back(profiles[f].convert(row.fields[f]));
        }
    }
};

/// Reads the files for one table. It lives for one call, and refers to its arguments.
class file_import::table_reader {
public:
    table_reader(std::vector<import_source> const& sources, std::vector<import_column> const& existing)
        : sources_(sources), existing_(existing) {}

    std::vector<file_import> read() {
        for_each_file([&](std::size_t n) { read_file(n); });
        check_text_option();
        std::map<std::string, importing::column_group> groups;
        for_each_file([&](std::size_t n) {
            state& file = *files_[n];
            for (std::size_t c = 0; c < file.loaded.size(); ++c)
                groups[file.layout.columns[c].name].add(file.profiles[file.loaded[c]], sources_[n].name,
                                                        file.source.format != "CSV", file.layout.notes);
            proven_.push_back(file.proven_readings());
        });
        for (import_column const& column : columns_) groups[column.name].reconcile(existing_.empty());
        for_each_file([&](std::size_t n) { decide_readings(n); });
        for (import_column& column : columns_) column.type = groups[column.name].settle();
        for_each_file([&](std::size_t n) { finish(*files_[n]); });
        std::vector<file_import> imports;
        for (auto& file : files_) imports.push_back(file_import(std::move(file)));
        return imports;
    }

private:
    template <class Step>
    void for_each_file(Step const& step) {
        for (std::size_t n = 0; n < sources_.size(); ++n) {
            try {
                step(n);
            } catch (error& failure) {
                if (!sources_[n].name.empty()) failure.message = sources_[n].name + ": " + failure.message;
                throw;
            }
        }
    }

    void read_file(std::size_t n) {
        state& file = *files_.emplace_back(std::make_unique<state>(sources_[n].bytes, sources_[n].options));
        file.find_columns(sources_[n].options, existing_, columns_);
        for (import_column const& column : file.layout.columns) {
            auto const known = std::ranges::find(columns_, column.name, &import_column::name);
            if (known == columns_.end()) {
                columns_.push_back(column);
                if (existing_.empty()) importing::explain_name(column, file.layout.notes);
            } else if (existing_.empty() && !column.heading.empty() &&
                       importing::folded(known->heading) != importing::folded(column.heading)) {
                file.layout.notes.push_back("the heading " + importing::cited(column.heading) + " joins the column " +
                                            importing::cited(column.name) + " of an earlier file");
            }
        }
    }

    void check_text_option() {
        for_each_file([&](std::size_t n) {
            for (std::string const& name : sources_[n].options.text) {
                if (std::ranges::none_of(files_, [&](auto const& file) { return file->text_names.contains(name); }))
                    throw error(errc::undefined_column, "the file has no column " + importing::cited(name))
                        .with_hint("Check text=COLUMN.");
            }
        });
    }

    /// Where a file does not show its own order of dates or its own decimal mark, the other files decide. A decimal mark carries over
    /// only between files with the same separator, because the two go together.
    void decide_readings(std::size_t n) {
        using importing::value_reading;
        state& file = *files_[n];
        auto const same_kind = [](value_reading a, value_reading b) {
            return importing::reads_numbers(a) == importing::reads_numbers(b) &&
                   (a == value_reading::truth) == (b == value_reading::truth);
        };
        std::set<value_reading> proven = proven_[n];
        for (std::size_t other = 0; other < files_.size(); ++other) {
            for (value_reading const reading : proven_[other]) {
                if (importing::reads_numbers(reading) && files_[other]->source.separator != file.source.separator)
                    continue;
                if (std::ranges::none_of(proven_[n], [&](value_reading own) { return same_kind(own, reading); }))
                    proven.insert(reading);
            }
        }
        for (std::size_t const f : file.loaded) {
            if (file.profiles[f].has_values())
                file.profiles[f].decide(proven, file.source.separator, file.layout.notes);
        }
    }

    void finish(state& file) const {
        for (import_column const& column : columns_) {
            auto const own = std::ranges::find(file.layout.columns, column.name, &import_column::name);
            if (own != file.layout.columns.end()) own->type = column.type;
            else if (existing_.empty())
                file.layout.notes.push_back("column " + importing::cited(column.name) +
                                            " is not in this file, so it is NULL in its rows");
        }
        file.table_columns = columns_;
        file.describe();
    }

    std::vector<import_source> const& sources_;
    std::vector<import_column> const& existing_;
    std::vector<std::unique_ptr<state>> files_;
    std::vector<std::set<importing::value_reading>> proven_;  ///< What each file shows by itself.
    std::vector<import_column> columns_;                      ///< The columns of all files, in order of appearance.
};

/// Parses the values that COPY would get.
class file_import::value_reader final : public formats::table_reader {
public:
    explicit value_reader(state const& file)
        : file_(&file),
          reader_(file.source.from_start),
          wanted_(file.loaded.size(), true),
          values_(file.loaded.size()) {
        for (import_column const& column : file.layout.columns) {
            parsed_script const script = parse("SELECT NULL::" + column.type);
            ast const cast = script.statements().front().node.list("targetList").front()["val"];
            columns_.push_back({column.name, type_of(cast["typeName"], script.text())});
        }
    }

    std::vector<formats::file_column> const& columns() const override { return columns_; }
    std::uint64_t row_count() const override { return file_->layout.rows; }
    void rewind(std::vector<bool> const& wanted) override {
        wanted_ = wanted;
        reader_ = file_->source.from_start;
    }
    std::span<nullable_datum const> next_row() override {
        if (!reader_(row_)) return {};
        memory_.reset();
        for (std::size_t c = 0; c < values_.size(); ++c) {
            std::size_t const f = file_->loaded[c];
            auto const text = wanted_[c] ? file_->profiles[f].convert(row_.fields[f]) : std::nullopt;
            values_[c] = text ? parse_text(columns_[c].type, memory_.copy(*text), memory_, {}) : nullable_datum{};
        }
        return values_;
    }

private:
    state const* file_;
    importing::row_reader reader_;
    importing::file_row row_;
    std::vector<formats::file_column> columns_;
    std::vector<bool> wanted_;
    std::vector<nullable_datum> values_;
    arena memory_;
};

std::unique_ptr<formats::table_reader> file_import::reader() const { return std::make_unique<value_reader>(*state_); }

file_import::file_import(std::unique_ptr<state> file) : state_(std::move(file)) {}

file_import::file_import(std::string_view bytes, import_options const& options,
                         std::vector<import_column> const& existing)
    : file_import(std::move(for_one_table({{{}, bytes, options}}, existing).front())) {}

std::vector<file_import> file_import::for_one_table(std::vector<import_source> const& files,
                                                    std::vector<import_column> const& existing) {
    return table_reader(files, existing).read();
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

bool file_import::next_rows(std::string& piece) {
    piece.clear();
    for (importing::file_row row; piece.size() < 65536 && state_->unsent(row);) {
        for (std::size_t const f : state_->loaded) {
            if (auto const value = state_->profiles[f].convert(row.fields[f]))
                importing::append_for_copy(piece, *value);
            else piece += "\\N";
            piece += '\t';
        }
        piece.back() = '\n';
    }
    return !piece.empty();
}

std::size_t file_import::line_of_row(std::size_t row) const {
    importing::file_row current;
    for (auto reader = state_->source.from_start; row > 0; --row) {
        if (!reader(current)) return 0;
    }
    return current.line;
}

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
