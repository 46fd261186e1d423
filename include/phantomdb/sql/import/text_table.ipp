#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/sql/import/column_group.hpp>
#include <phantomdb/sql/import/column_names.hpp>
#include <phantomdb/sql/import/text_rows.hpp>
#include <phantomdb/sql/import/text_table.hpp>

#include <algorithm>
#include <map>
#include <optional>
#include <set>

namespace phantomdb::sql::importing {
namespace {

row_source rows_of_text(std::string_view text, import_options const& options, note_list& notes,
                        text_progress& progress) {
    std::string_view const body = without_blanks(text);
    if (body.empty()) refuse_file("the file is empty", "");
    bool const looks_like_json =
        body[0] == '{' || body[0] == '[' || (body[0] == '/' && (body.back() == '}' || body.back() == ']'));
    bool const is_json =
        options.format ? options.format == import_format::json : looks_like_json && !options.separator && !options.skip;
    return is_json ? json_rows(text, options, notes, progress) : csv_rows(text, options, notes, progress);
}

struct text_file {
    import_layout layout;
    text_progress progress;
    file_text text;
    row_source source;
    std::vector<column_profile> profiles;  ///< one a field
    std::vector<std::size_t> loaded;       ///< the field of each column of the layout
    std::set<std::string> option_names;    ///< The names in the options `text` and `numbers` that this file has.

    explicit text_file(text_source const& file)
        : progress(file.progress),
          text(file.bytes, file.options.encoding, layout.notes, progress),
          source(rows_of_text(text.view(), file.options, layout.notes, progress)) {}

    /// `earlier` has the columns of the files before this one.
    void find_columns(named_columns names, import_options const& options, std::vector<import_column> const& existing,
                      std::vector<import_column> const& earlier) {
        bool const has_header = std::any_of(source.headings.begin(), source.headings.end(),
                                            [](std::string const& heading) { return !heading.empty(); });
        std::vector<import_column>& columns = names.columns;
        layout.notes.insert(layout.notes.end(), names.notes.begin(), names.notes.end());
        if (!existing.empty()) match_columns(columns, existing, has_header);
        else if (!has_header) join_by_position(columns, earlier);
        for (std::string const& name : options.text) {
            if (keep_as_text(columns, name, options.numbers)) option_names.insert(name);
        }
        profiles.reserve(columns.size());
        for (import_column const& column : columns) {
            profiles.emplace_back(column.name, column.type, options);
            for (std::string const& name : options.numbers) {
                if (name != "*" && name != column.name && name != column.heading) continue;
                profiles.back().expect_numbers();
                option_names.insert(name);
            }
        }
        progress.begin_pass(text.view().size(), 1);
        source.visit_rows([&](file_row const& row) {
            file_field const* field = row.fields.data();
            for (column_profile& profile : profiles) profile.add(*field++, row.line);
            ++layout.rows;
            progress.reach(row.offset);
        });
        for (std::size_t f = 0; f < profiles.size(); ++f) {
            bool const is_margin = has_header || (f > 0 && f + 1 == profiles.size() && f >= existing.size());
            if (is_margin && columns[f].heading.empty() && profiles[f].is_empty()) continue;
            if (has_header && columns[f].heading.empty())
                layout.notes.push_back("column " + cited(columns[f].name) + " has no heading");
            loaded.push_back(f);
            layout.columns.push_back(columns[f]);
        }
        if (loaded.empty()) refuse_file("the file has no rows with values", "");
        if (loaded.size() > most_file_columns) refuse_file("the file has more columns than a table can have", "");
        if (!existing.empty()) compare_with_table(layout, existing);
    }

    std::set<value_reading> proven_readings() const {
        std::set<value_reading> proven;
        for (auto const& profile : profiles) {
            if (auto const reading = profile.proven()) proven.insert(*reading);
        }
        return proven;
    }

    void describe(bool needs_first_rows) {
        layout.summary = source.format + ", " + text.encoding() + (source.details.empty() ? "" : ", ") + source.details;
        if (layout.rows == 0) layout.notes.push_back("the file has no rows below its header");
        auto const has_empty_text = [&](std::size_t f) {
            return profiles[f].type() == "text" && profiles[f].has_blank();
        };
        if (auto const f = std::ranges::find_if(loaded, has_empty_text); source.quotes_all && f != loaded.end())
            layout.notes.push_back(profiles[*f].subject() + ": \"\" is loaded as an empty text; null= makes it NULL");
        if (!needs_first_rows) return;
        for (text_rows first = rows(); layout.first_rows.size() < 5 && first.next();) {
            auto& values = layout.first_rows.emplace_back();
            for (std::size_t c = 0; c < loaded.size(); ++c) values.emplace_back(first.text(c));
        }
    }

    text_rows rows() const {
        std::vector<text_rows::column> columns;
        columns.reserve(loaded.size());
        for (std::size_t const f : loaded) columns.push_back({f, &profiles[f]});
        return {source.from_start, std::move(columns)};
    }
};

class text_table final : public file_table {
public:
    explicit text_table(std::unique_ptr<text_file> file) : file_(std::move(file)) {}

    import_layout const& layout() const override { return file_->layout; }
    std::unique_ptr<formats::table_reader> reader(time_zone const& zone) const override {
        return read_text_values(file_->rows(), file_->layout, zone);
    }
    bool next_rows(std::string& piece) override {
        if (!unsent_) unsent_.emplace(file_->rows());
        return unsent_->next_piece(piece);
    }

    std::size_t line_of_row(std::size_t row) const override {
        text_rows rows = file_->rows();
        for (; row > 0; --row) {
            if (!rows.next()) return 0;
        }
        return rows.line();
    }

private:
    std::unique_ptr<text_file> file_;
    std::optional<text_rows> unsent_;
};

}  // namespace

class text_files::reader {
public:
    reader(std::vector<text_source> const& sources, std::vector<import_column> const& existing)
        : sources_(sources), existing_(existing) {
        for_each_file([&](std::size_t n) {
            sources_[n].progress(0);
            files_.push_back(std::make_unique<text_file>(sources_[n]));
        });
    }

    std::vector<std::string> const& headings(std::size_t file) const { return files_[file]->source.headings; }

    std::vector<std::unique_ptr<file_table>> read(std::vector<named_columns> names,
                                                  std::map<std::string, typed_column>& typed) {
        for_each_file([&](std::size_t n) { read_file(n, std::move(names[n])); });
        check_option("text", &import_options::text);
        check_option("numbers", &import_options::numbers);
        std::map<std::string, column_group> groups;
        for_each_file([&](std::size_t n) {
            text_file& file = *files_[n];
            for (std::size_t c = 0; c < file.loaded.size(); ++c)
                groups[file.layout.columns[c].name].add(file.profiles[file.loaded[c]], sources_[n].name,
                                                        file.source.format != "CSV", file.layout.notes);
            proven_.push_back(file.proven_readings());
        });
        for (import_column const& column : columns_) {
            if (auto const other = typed.find(column.name); other != typed.end())
                groups[column.name].add(other->second);
            groups[column.name].reconcile(existing_.empty());
        }
        for_each_file([&](std::size_t n) { decide_readings(n); });
        for (import_column& column : columns_) column.type = groups[column.name].settle();
        for_each_file([&](std::size_t n) { finish(*files_[n], sources_[n].needs_first_rows); });
        std::vector<std::unique_ptr<file_table>> imports;
        imports.reserve(files_.size());
        for (auto& file : files_) imports.push_back(std::make_unique<text_table>(std::move(file)));
        return imports;
    }

private:
    template <class Step>
    void for_each_file(Step const& step) {
        for (std::size_t n = 0; n < sources_.size(); ++n) {
            try {
                step(n);
            } catch (error& failure) {
                if (!sources_[n].name.empty() && failure.code != errc::query_canceled)
                    failure.message = sources_[n].name + ": " + failure.message;
                throw;
            }
        }
    }

    void read_file(std::size_t n, named_columns names) {
        text_file& file = *files_[n];
        file.find_columns(std::move(names), sources_[n].options, existing_, columns_);
        for (import_column const& column : file.layout.columns) {
            if (std::ranges::count(columns_, column.name, &import_column::name) == 0) columns_.push_back(column);
        }
    }

    void check_option(std::string const& option, std::vector<std::string> import_options::* names) {
        for_each_file([&](std::size_t n) {
            for (std::string const& name : sources_[n].options.*names) {
                if (std::ranges::none_of(files_, [&](auto const& file) { return file->option_names.contains(name); }))
                    throw error(errc::undefined_column, "the file has no column " + cited(name))
                        .with_hint("Check " + option + "=COLUMN.");
            }
        });
    }

    /// Where a file does not show its own order of dates or its own decimal mark, the other files decide. A decimal mark carries over
    /// only between files with the same separator, because the two go together.
    void decide_readings(std::size_t n) {
        text_file& file = *files_[n];
        auto const same_kind = [](value_reading a, value_reading b) {
            return reads_numbers(a) == reads_numbers(b) && (a == value_reading::truth) == (b == value_reading::truth);
        };
        std::set<value_reading> proven = proven_[n];
        for (std::size_t other = 0; other < files_.size(); ++other) {
            for (value_reading const reading : proven_[other]) {
                if (reads_numbers(reading) && files_[other]->source.separator != file.source.separator) continue;
                if (std::ranges::none_of(proven_[n], [&](value_reading own) { return same_kind(own, reading); }))
                    proven.insert(reading);
            }
        }
        for (std::size_t const f : file.loaded) {
            if (file.profiles[f].has_values())
                file.profiles[f].decide(proven, file.source.separator, file.layout.notes);
        }
    }

    void finish(text_file& file, bool needs_first_rows) const {
        for (import_column const& column : columns_) {
            auto const own = std::ranges::find(file.layout.columns, column.name, &import_column::name);
            if (own != file.layout.columns.end()) own->type = column.type;
        }
        file.describe(needs_first_rows);
    }

    std::vector<text_source> const& sources_;
    std::vector<import_column> const& existing_;
    std::vector<std::unique_ptr<text_file>> files_;
    std::vector<std::set<value_reading>> proven_;  ///< What each file shows by itself.
    std::vector<import_column> columns_;           ///< The columns of all files, in order of appearance.
};

text_files::text_files(std::vector<text_source> const& sources, std::vector<import_column> const& existing)
    : reader_(std::make_unique<reader>(sources, existing)) {}

text_files::~text_files() = default;

std::vector<std::string> const& text_files::headings(std::size_t file) const { return reader_->headings(file); }

std::vector<std::unique_ptr<file_table>> text_files::read(std::vector<named_columns> names,
                                                          std::map<std::string, typed_column>& typed) && {
    return reader_->read(std::move(names), typed);
}

}  // namespace phantomdb::sql::importing
