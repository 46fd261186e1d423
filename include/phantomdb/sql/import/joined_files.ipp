// 1. The headings of all files get their names, or are matched with the columns of the table if it exists.
// 2. Each column of a new table gets a type that holds the values of the typed files.
// 3. The text files are read together, because each can show how the others write their dates. They know the types of
//    the typed files, so that a column that has to be text keeps its values as they are written.
// 4. The typed files are fitted to the resulting types.
#pragma once

#include <phantomdb/catalog/name_space.hpp>
#include <phantomdb/sql/import/column_names.hpp>
#include <phantomdb/sql/import/joined_files.hpp>
#include <phantomdb/sql/import/joined_headings.hpp>
#include <phantomdb/sql/import/row_source.hpp>
#include <phantomdb/sql/import/sheet_text.hpp>
#include <phantomdb/sql/import/text_table.hpp>
#include <phantomdb/sql/import/typed_columns.hpp>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>

namespace phantomdb::sql::importing {
namespace {

/// It lives for one call, and refers to its arguments.
class file_joiner {
public:
    file_joiner(std::vector<import_source> const& sources, std::vector<import_column> const& existing,
                import_control const& control)
        : sources_(sources),
          existing_(existing),
          control_(control),
          headings_(sources.size()),
          tables_(sources.size()) {}

    joined_files join() && {
        open_files();
        std::vector<named_columns> names = join_headings(headings_, existing_.empty());
        for (typed_source& typed : typed_)
            naming_errors(typed.source->name, [&] { name_typed(typed, std::move(names[position_of(typed)])); });
        read_texts(std::move(names));
        for (typed_source& typed : typed_) naming_errors(typed.source->name, [&] { finish(typed); });
        auto const model = std::ranges::find_if(tables_, [](auto const& table) { return table != nullptr; });
        for (auto& table : tables_) {
            if (!table) table = make_empty_table(**model, existing_.empty());
        }
        joined_files result{std::move(tables_), {}};
        std::set<std::string> known;
        for (auto const& table : result.tables) {
            for (import_column const& column : table->layout().columns) {
                if (known.insert(column.name).second) result.columns.push_back(column);
            }
        }
        return result;
    }

private:
    std::size_t position_of(typed_source const& typed) const {
        return static_cast<std::size_t>(typed.source - sources_.data());
    }

    /// Makes the errors of `work` count the rows of a sheet instead of the lines of its text.
    template <class Work>
    void counting_sheet_rows(Work const& work) const {
        try {
            work();
        } catch (error& failure) {
            auto const source = std::ranges::find_if(sources_, [&](import_source const& candidate) {
                return candidate.name.empty() ? sources_.size() == 1
                                              : failure.message.starts_with(candidate.name + ": ");
            });
            if (source != sources_.end() && source->contents->is_sheet())
                failure.message =
                    source->name + with_sheet_rows(failure.message.substr(source->name.size()), *source->contents);
            throw;
        }
    }

    void open_files() {
        auto const is_empty = [](import_source const& source) { return source.contents->is_empty(); };
        bool const skips_empty_files = !std::ranges::all_of(sources_, is_empty);
        for (std::size_t n = 0; n < sources_.size(); ++n) {
            if (sources_[n].contents->open_reader) naming_errors(sources_[n].name, [&] { open_typed(n); });
            else if (!skips_empty_files || !is_empty(sources_[n])) add_text(n);
        }
        counting_sheet_rows([&] { text_files_.emplace(texts_, existing_); });
        for (std::size_t t = 0; t < texts_.size(); ++t) headings_[text_positions_[t]] = text_files_.value().headings(t);
    }

    void add_text(std::size_t n) {
        import_source const& source = sources_[n];
        text_source text{source.name, source.contents->text, source.options};
        text.progress = [this, &source](double share) { control_.progress({source.name, "Examining", share}); };
        text.needs_first_rows = control_.needs_first_rows;
        for (auto const& [field, note] : source.contents->text_fields) {
            if (existing_.empty()) text.options.text.push_back(name_of_position(field));
        }
        texts_.push_back(std::move(text));
        text_positions_.push_back(n);
    }

    void open_typed(std::size_t n) {
        control_.progress({sources_[n].name, "Examining", -1});
        table_contents const& contents = *sources_[n].contents;
        import_options const& options = sources_[n].options;
        if (contents.has_sibling_tables && sources_.size() > 1)
            refuse_file("the database has several tables, which cannot go into one",
                        "Choose one with tables=NAME, or name no table.");
        typed_file file;
        file.open_reader = contents.open_reader;
        auto const reader = file.open_reader();
        for (formats::file_column const& column : reader->columns()) {
            headings_[n].push_back(column.name);
            file.types.push_back(column.type);
        }
        if (file.types.empty()) refuse_file("the file has no columns", "");
        if (file.types.size() > most_file_columns) refuse_file("the file has more columns than a table can have", "");
        file.layout.summary = contents.description;
        file.layout.rows = reader->row_count();
        file.layout.notes = reader->notes();
        if (options.skip || options.footer || options.header || options.null || options.dates || options.decimal)
            file.layout.notes.emplace_back(
                "skip=, footer=, header=, null=, dates= and decimal= are ignored, because the file has its own types");
        typed_.push_back({&sources_[n], std::move(file), {}});
    }

    void name_typed(typed_source& typed, named_columns names) {
        import_layout& layout = typed.file.layout;
        layout.columns = std::move(names.columns);
        layout.notes.insert(layout.notes.end(), names.notes.begin(), names.notes.end());
        if (!existing_.empty()) return fit_existing_columns(typed.file);
        for (std::string const& name : typed.source->options.text) {
            if (keep_as_text(layout.columns, name)) text_names_.insert(name);
        }
    }

    void fit_existing_columns(typed_file& file) const {
        import_layout& layout = file.layout;
        match_columns(layout.columns, existing_, true);
        compare_with_table(layout, existing_);
        for (std::size_t c = 0; c < file.types.size(); ++c) {
            import_column const& column = layout.columns[c];
            file.fits.push_back(fit_to_column(file.types[c], column.type));
            if (!file.fits[c].risk.empty())
                layout.notes.push_back("column " + cited(column.name) + " is " + format_type(file.types[c]) +
                                       " in the file and " + column.type + " in the table, so " + file.fits[c].risk);
        }
    }

    void read_texts(std::vector<named_columns> all_names) {
        std::vector<named_columns> names;
        std::set<std::string> text_columns;
        for (std::size_t t = 0; t < texts_.size(); ++t) {
            std::vector<import_column> columns = names.emplace_back(std::move(all_names[text_positions_[t]])).columns;
            for (import_column const& column : columns) text_columns.insert(column.name);
            // A name that only typed files have is no mistake.
            std::erase_if(texts_[t].options.text, [&](std::string const& name) {
                return text_names_.contains(name) && !keep_as_text(columns, name);
            });
        }
        if (existing_.empty()) types_ = join_typed_columns(typed_, text_columns, control_);
        counting_sheet_rows([&] {
            auto tables = std::move(text_files_.value()).read(std::move(names), types_);
            for (std::size_t t = 0; t < tables.size(); ++t) tables_[text_positions_[t]] = std::move(tables[t]);
        });
        for (text_source const& text : texts_) text_names_.insert(text.options.text.begin(), text.options.text.end());
    }

    void widen_columns(typed_source& typed) const {
        typed_file& file = typed.file;
        for (std::size_t c = 0; c < file.types.size(); ++c) {
            import_column& column = file.layout.columns[c];
            sql_type const type = types_.at(column.name).type;
            file.fits.push_back({type, false, {}});
            bool const is_requested = column.type == "text" && type.id == type_id::text;
            if (type.id != file.types[c].id && !is_requested && !typed.without_values.contains(c)) {
                std::string note = "column " + cited(column.name) + " is " + format_type(file.types[c]) +
                                   " in this file, and becomes " + format_type(type) + " to fit the others";
                if (needs_time_zone(file.types[c], type))
                    note.append("; its times are local: ").append(assumed_time_zone);
                file.layout.notes.push_back(std::move(note));
            }
            column.type = format_type(type);
        }
    }

    void finish(typed_source& typed) {
        control_.progress({typed.source->name, "Examining", -1});
        if (existing_.empty()) {
            for (std::string const& name : typed.source->options.text) {
                if (!text_names_.contains(name))
                    throw error(errc::undefined_column, "the file has no column " + cited(name))
                        .with_hint("Check text=COLUMN.");
            }
            widen_columns(typed);
        }
        tables_[position_of(typed)] = make_typed_table(std::move(typed.file), control_.needs_first_rows);
    }

    std::vector<import_source> const& sources_;
    std::vector<import_column> const& existing_;
    import_control const& control_;
    std::vector<std::vector<std::string>> headings_;  ///< This and `tables_` have an element for each source.
    std::vector<std::unique_ptr<file_table>> tables_;
    std::vector<typed_source> typed_;
    std::vector<text_source> texts_;
    std::vector<std::size_t> text_positions_;  ///< It has the source of each text.
    std::optional<text_files> text_files_;
    std::map<std::string, typed_column> types_;
    std::set<std::string> text_names_;  ///< Some file has these names of `import_options::text`.
};

}  // namespace

joined_files join_files(std::vector<import_source> const& sources, std::vector<import_column> const& existing,
                        import_control const& control) {
    return file_joiner(sources, existing, control).join();
}

}  // namespace phantomdb::sql::importing
