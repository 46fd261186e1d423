// 1. The text files are read together, because each can show how the others write their dates.
// 2. The columns of the typed files are matched with those, or with the columns of the table if it exists.
// 3. Each column of a new table gets a type that holds the values of all files.
#pragma once

#include <phantomdb/catalog/name_space.hpp>
#include <phantomdb/sql/import/column_names.hpp>
#include <phantomdb/sql/import/joined_files.hpp>
#include <phantomdb/sql/import/row_source.hpp>
#include <phantomdb/sql/import/sheet_text.hpp>
#include <phantomdb/sql/import/text_table.hpp>
#include <phantomdb/sql/import/typed_table.hpp>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

namespace phantomdb::sql::importing {
namespace {

/// It lives for one call, and refers to its arguments.
class file_joiner {
public:
    file_joiner(std::vector<import_source> const& sources, std::vector<import_column> const& existing,
                import_control const& control)
        : sources_(sources), existing_(existing), control_(control), tables_(sources.size()), files_(sources.size()) {}

    joined_files join() && {
        read_texts();
        if (std::ranges::any_of(tables_, [](auto const& table) { return !table; })) join_typed_files();
        joined_files result{std::move(tables_), {}};
        std::set<std::string> names;
        for (auto const& table : result.tables) {
            for (import_column const& column : table->layout().columns) {
                if (names.insert(column.name).second) result.columns.push_back(column);
            }
        }
        return result;
    }

private:
    void read_texts() {
        std::vector<text_source> texts;
        std::vector<std::size_t> positions;
        for (std::size_t n = 0; n < sources_.size(); ++n) {
            import_source const& source = sources_[n];
            if (source.contents->open_reader) continue;
            text_source text{source.name, source.contents->text, source.options};
            text.progress = [this, &source](double share) { control_.progress({source.name, "Examining", share}); };
            for (auto const& [field, note] : source.contents->text_fields) {
                if (existing_.empty()) text.options.text.push_back(name_of_position(field));
            }
            texts.push_back(std::move(text));
            positions.push_back(n);
        }
        if (texts.empty()) return;
        try {
            auto tables = read_text_files(texts, existing_);
            for (std::size_t t = 0; t < tables.size(); ++t) tables_[positions[t]] = std::move(tables[t]);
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

    void join_typed_files() {
        for (std::size_t n = 0; n < sources_.size(); ++n) {
            if (tables_[n] && existing_.empty()) describe_text(n);
        }
        for (std::size_t n = 0; n < sources_.size(); ++n) {
            control_.progress({sources_[n].name, "Examining", -1});
            if (!tables_[n]) naming_errors(sources_[n].name, [&] { describe_typed(n); });
        }
        for (std::size_t n = 0; n < sources_.size(); ++n) {
            control_.progress({sources_[n].name, "Examining", -1});
            naming_errors(sources_[n].name, [&] { finish(n); });
        }
    }

    void describe_text(std::size_t n) {
        typed_file& file = files_[n];
        file.layout = tables_[n]->layout();
        auto const reader = tables_[n]->reader();
        for (formats::file_column const& column : reader->columns()) file.types.push_back(column.type);
        for (std::size_t c = 0; c < file.types.size(); ++c) add_column(file.layout.columns[c], file.types[c]);
        text_names_.insert(sources_[n].options.text.begin(), sources_[n].options.text.end());
    }

    /// Returns whether the column is new.
    bool add_column(import_column const& column, sql_type type) {
        auto const [entry, is_new] = types_.emplace(column.name, type);
        if (is_new) known_.push_back(column);
        else entry->second = common_file_type(entry->second, type);
        return is_new;
    }

    void describe_typed(std::size_t n) {
        table_contents const& contents = *sources_[n].contents;
        import_options const& options = sources_[n].options;
        if (contents.has_sibling_tables && sources_.size() > 1)
            refuse_file("the database has several tables, which cannot go into one",
                        "Choose one with tables=NAME, or name no table.");
        typed_file& file = files_[n];
        import_layout& layout = file.layout;
        file.open_reader = contents.open_reader;
        auto const reader = file.open_reader();
        std::vector<std::string> headings;
        for (formats::file_column const& column : reader->columns()) {
            headings.push_back(column.name);
            file.types.push_back(column.type);
        }
        if (headings.empty()) refuse_file("the file has no columns", "");
        if (headings.size() > most_file_columns) refuse_file("the file has more columns than a table can have", "");
        layout.summary = contents.description;
        layout.rows = reader->row_count();
        layout.notes = reader->notes();
        if (options.skip || options.footer || options.header || options.null || options.dates || options.decimal)
            layout.notes.emplace_back(
                "skip=, footer=, header=, null=, dates= and decimal= are ignored, because the file has its own types");
        layout.columns = new_columns(headings, layout.notes);
        if (existing_.empty()) add_new_columns(file, options);
        else fit_existing_columns(file);
    }

    void add_new_columns(typed_file& file, import_options const& options) {
        import_layout& layout = file.layout;
        join_columns(layout.columns, known_, true);
        for (std::string const& name : options.text) {
            if (keep_as_text(layout.columns, name)) text_names_.insert(name);
        }
        for (std::size_t c = 0; c < file.types.size(); ++c) {
            import_column const& column = layout.columns[c];
            if (add_column(column, column.type.empty() ? file.types[c] : sql_type{type_id::text}))
                explain_name(column, layout.notes);
            else if (folded(std::ranges::find(known_, column.name, &import_column::name)->heading) !=
                     folded(column.heading))
                layout.notes.push_back("the heading " + cited(column.heading) + " joins the column " +
                                       cited(column.name) + " of another file");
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

    /// Returns whether a type has changed.
    bool widen_columns(typed_file& file) const {
        bool is_widened = false;
        for (std::size_t c = 0; c < file.types.size(); ++c) {
            import_column& column = file.layout.columns[c];
            sql_type const type = types_.at(column.name);
            file.fits.push_back({type, false, {}});
            bool const is_requested = column.type == "text" && type.id == type_id::text;
            if (type.id != file.types[c].id && !is_requested) {
                file.layout.notes.push_back("column " + cited(column.name) + " is " + format_type(file.types[c]) +
                                            " in this file, and becomes " + format_type(type) + " to fit the others" +
                                            (type.id == type_id::timestamptz ? "; its values are read as UTC" : ""));
            }
            is_widened = is_widened || type != file.types[c];
            if (type != file.types[c] || column.type.empty()) column.type = format_type(type);
        }
        return is_widened;
    }

    void finish(std::size_t n) {
        typed_file& file = files_[n];
        if (existing_.empty()) {
            for (std::string const& name : sources_[n].options.text) {
                if (!text_names_.contains(name))
                    throw error(errc::undefined_column, "the file has no column " + cited(name))
                        .with_hint("Check text=COLUMN.");
            }
            if (widen_columns(file) && tables_[n]) {
                file.text = std::move(tables_[n]);
                file.open_reader = [text = file.text] { return text->reader(); };
            }
        }
        if (file.open_reader) tables_[n] = make_typed_table(std::move(file), control_.needs_first_rows);
    }

    std::vector<import_source> const& sources_;
    std::vector<import_column> const& existing_;
    import_control const& control_;
    std::vector<std::unique_ptr<file_table>> tables_;
    std::vector<typed_file> files_;
    std::vector<import_column> known_;       ///< These are the columns of a new table so far.
    std::map<std::string, sql_type> types_;  ///< It has a type for each of them.
    std::set<std::string> text_names_;       ///< Some file has these names of `import_options::text`.
};

}  // namespace

joined_files join_files(std::vector<import_source> const& sources, std::vector<import_column> const& existing,
                        import_control const& control) {
    return file_joiner(sources, existing, control).join();
}

}  // namespace phantomdb::sql::importing
