#pragma once

#include <phantomdb/formats/compressed_file.hpp>
#include <phantomdb/formats/file_format.hpp>
#include <phantomdb/formats/parquet/reader.hpp>
#include <phantomdb/formats/sqlite/database.hpp>
#include <phantomdb/functions/bytes.hpp>
#include <phantomdb/sql/import/archive_members.hpp>
#include <phantomdb/sql/import/import_sources.hpp>
#include <phantomdb/sql/import/sheet_text.hpp>

#include <algorithm>
#include <map>
#include <utility>

namespace phantomdb::sql {
namespace importing {
namespace {

std::string_view without_compression_endings(std::string_view name) {
    for (std::size_t dot = name.rfind('.'); dot != name.npos; dot = name.rfind('.')) {
        std::string const ending = formats::ascii_lowered(name.substr(dot));
        if (ending != ".gz" && ending != ".gzip" && ending != ".zst" && ending != ".zstd" && ending != ".zip") break;
        name = name.substr(0, dot);
    }
    return name;
}

/// Ordinary tables shrink to a fifth or a twentieth, while files that are made to fill a disk shrink far more.
formats::unpacking_limit limit_for(std::uint64_t file_bytes, import_options const& options,
                                   import_control const& control) {
    std::uint64_t const bytes = options.max_size.value_or(std::max(file_bytes * 100, std::uint64_t{256} << 20));
    if (control.most_unpacked_bytes && bytes >= *control.most_unpacked_bytes)
        return {*control.most_unpacked_bytes, "Import it with phantomsql."};
    return {bytes, "If you trust the file, raise the limit with an option such as max_size=20GB."};
}

/// Finds the tables in one file. It lives for one call, and refers to its arguments.
class file_opener {
public:
    file_opener(std::string const& name, import_options const& options, import_control const& control)
        : options_(options), control_(control), name_(name) {}

    template <class Open>
    std::vector<import_source> open(Open const& open_input) && {
        try {
            formats::input_file input = open_input(step("Reading"));
            limit_ = limit_for(input.size(), options_, control_);
            add_tables(std::move(input), {std::string(stem_of(name_ == "-" ? "stdin" : name_)), {}, 0});
        } catch (error& failure) {
            if (!name_.empty() && failure.code != errc::query_canceled)
                failure.message = name_ + ": " + failure.message;
            throw;
        }
        for (auto const& [is_unused, text] :
             {std::pair{!options_.sheet.empty() && !has_workbook_,
                        "sheet= is ignored, because the file is no workbook"},
              {!options_.member.empty() && !has_archive_, "member= is ignored, because the file is no ZIP archive"},
              {!options_.tables.empty() && !has_database_,
               "tables= is ignored, because the file is no SQLite database"}}) {
            if (is_unused) last_contents_->notes.emplace_back(text);
        }
        return std::move(sources_);
    }

private:
    static constexpr std::size_t most_depth = 4, most_tables = 10'000;

    /// Describes what surrounds the bytes at hand.
    struct nesting {
        std::string stem, packaging;
        std::size_t depth;
    };

    std::function<void(double)> step(char const* word) const {
        return [this, word](double share) { control_.progress({name_, word, share}); };
    }

    void add_tables(formats::input_file input, nesting const& place) {
        using formats::file_format;
        if (place.depth > most_depth)
            throw error(errc::program_limit_exceeded, "archives are nested more than 4 deep")
                .with_hint("Unpack the file first.");
        switch (formats::detect_format(*input.source())) {
            case file_format::gzip:
                input = formats::unpack_gzip(*input.source(), limit_, step("Unpacking"));
                return add_tables(std::move(input),
                                  {place.stem, ", compressed with gzip" + place.packaging, place.depth + 1});
            case file_format::zstd:
                input = formats::unpack_zstd(*input.source(), limit_, step("Unpacking"));
                return add_tables(std::move(input),
                                  {place.stem, ", compressed with zstd" + place.packaging, place.depth + 1});
            case file_format::zip: {
                formats::zip_archive archive(input.source(), limit_);
                return formats::xlsx::is_workbook(archive) ? add_workbook(archive, place) : add_archive(archive, place);
            }
            case file_format::parquet: return add_parquet(input, place);
            case file_format::sqlite: return add_database(input, place);
            case file_format::text: return add_text(std::move(input), place);
        }
    }

    void require_format(import_format actual) const {
        constexpr char const* names[] = {"CSV", "JSON", "in Parquet format", "an Excel workbook", "an SQLite database"};
        auto const is_text = [](import_format format) {
            return format == import_format::csv || format == import_format::json;
        };
        if (!options_.format || options_.format == actual || (is_text(actual) && is_text(*options_.format))) return;
        std::string const wanted = names[static_cast<std::size_t>(*options_.format)];
        if (is_text(actual)) refuse_file("the file is not " + wanted, "It may be CSV or JSON, or it may be truncated.");
        refuse_file(std::string("the file is ") + names[static_cast<std::size_t>(actual)] + ", not " + wanted,
                    actual == import_format::parquet ? "Use read_parquet, or import it without format=."
                                                     : "Import it with phantomsql, and without format=.");
    }

    /// `part` is the name of one of several sheets or tables, and otherwise empty.
    void add_source(table_contents contents, nesting const& place, import_options options,
                    std::string const& part = {}) {
        if (sources_.size() == most_tables)
            throw error(errc::program_limit_exceeded, "the file has more than 10,000 tables")
                .with_hint("Choose some with member=PATTERN or tables=NAME.");
        contents.table_name = plain_name(part);
        if (contents.table_name.empty()) contents.table_name = plain_name(place.stem);
        contents.packaging = place.packaging;
        contents.notes.insert(contents.notes.begin(), pending_notes_.begin(), pending_notes_.end());
        pending_notes_.clear();
        last_contents_ = std::make_shared<table_contents>(std::move(contents));
        sources_.push_back({part.empty() ? name_ : inner_name(part), {}, std::move(options), last_contents_});
    }

    std::string inner_name(std::string const& part) const { return name_.empty() ? part : name_ + "/" + part; }

    void add_text(formats::input_file input, nesting const& place) {
        if (input.size() > 0) require_format(import_format::csv);
        table_contents contents;
        contents.text = input.load(step("Reading"));
        contents.text_owner = std::move(input);
        import_options options = options_;
        // JSON Lines with one line is one row, even if that has an array of objects.
        std::string const name = formats::ascii_lowered(without_compression_endings(name_));
        if (!options.rows && (name.ends_with(".jsonl") || name.ends_with(".ndjson"))) options.rows.emplace();
        add_source(std::move(contents), place, std::move(options));
    }

    void add_archive(formats::zip_archive& archive, nesting const& place) {
        // The pattern applies to the outermost archive.
        auto const members =
            choose_members(archive, std::exchange(has_archive_, true) ? "" : options_.member, pending_notes_);
        formats::unpacking_limit forecast = limit_;
        for (formats::zip_member const& member : members) forecast.count(member.size);
        std::string const archive_name = name_;
        for (formats::zip_member const& member : members) {
            formats::input_file input = archive.unpack(member, step("Unpacking"));
            name_ = inner_name(member.name);
            std::string_view const stem = stem_of(member.name);
            add_tables(std::move(input), {plain_name(stem).empty() ? place.stem : std::string(stem),
                                          ", in a ZIP archive" + place.packaging, place.depth + 1});
            name_ = archive_name;
        }
    }

    void add_workbook(formats::zip_archive& archive, nesting const& place) {
        require_format(import_format::xlsx);
        has_workbook_ = true;
        formats::xlsx::workbook book(archive, step("Unpacking"));
        for (sheet_table& sheet : read_sheets(book, options_, limit_, step("Unpacking")))
            add_source(std::move(sheet.contents), place, options_for_sheet(options_),
                       options_.sheet == "*" ? sheet.name : "");
    }

    void add_parquet(formats::input_file const& input, nesting const& place) {
        require_format(import_format::parquet);
        table_contents contents;
        contents.description = "Parquet";
        contents.open_reader = [input] {
            input.require_unchanged();
            return formats::open_parquet(input.source());
        };
        add_source(std::move(contents), place, options_);
    }

    std::vector<std::string> choose_tables(std::vector<std::string> const& names) const {
        if (names.empty()) refuse_file("the SQLite database has no tables", "");
        std::vector<std::string> chosen;
        for (std::string const& wanted : options_.tables) {
            auto name = std::ranges::find(names, formats::ascii_lowered(wanted), formats::ascii_lowered);
            if (name == names.end())
                name = std::ranges::find(names, wanted,
                                         [](std::string const& own) { return plain_name(formats::printable(own)); });
            if (name == names.end())
                throw error(errc::undefined_object, "the SQLite database has no table " + cited(wanted))
                    .with_hint("It has " + formats::quoted_list(names) + ".");
            if (std::ranges::count(chosen, *name) == 0) chosen.push_back(*name);
        }
        return chosen.empty() ? names : chosen;
    }

    void add_database(formats::input_file const& input, nesting const& place) {
        require_format(import_format::sqlite);
        has_database_ = true;
        formats::sqlite::database const database(input, step("Reading"));
        // The WAL may be much larger than the file.
        if (place.depth == 0) limit_ = limit_for(database.size(), options_, control_);
        std::vector<std::string> const names = choose_tables(database.table_names());
        for (std::string const& name : names) {
            auto const table =
                std::make_shared<formats::sqlite::table const>(database.survey(name, limit_, step("Examining")));
            table_contents contents;
            contents.description = "SQLite";
            contents.notes = table->notes;
            contents.open_reader = [table] { return formats::sqlite::open_table(table); };
            contents.primary_key = table->primary_key;
            contents.not_null = table->not_null;
            contents.has_sibling_tables = names.size() > 1;
            add_source(std::move(contents), place, options_, formats::printable(name));
        }
        for (std::string& note : database.omissions(names)) last_contents_->notes.push_back(std::move(note));
    }

    import_options const& options_;
    import_control const& control_;
    std::string name_;  ///< It is the name of the file or member that is being read, and remains so after an error.
    formats::unpacking_limit limit_{0, {}};
    note_list pending_notes_;  ///< The next source gets these.
    std::vector<import_source> sources_;
    std::shared_ptr<table_contents> last_contents_;
    bool has_workbook_ = false, has_archive_ = false, has_database_ = false;
};

}  // namespace

std::string_view stem_of(std::string_view path) {
    std::string_view const name = without_compression_endings(name_without_folders(path));
    return name.substr(0, name.rfind('.'));
}

}  // namespace importing

std::vector<import_source> open_import_file(std::string const& path, import_options const& options,
                                            import_control const& control) {
    return importing::file_opener(path, options, control).open([&](formats::progress_callback progress) {
        return formats::input_file::open(path, progress);
    });
}

std::vector<import_source> open_import_stdin(import_options const& options, import_control const& control) {
    return importing::file_opener("-", options, control).open(formats::input_file::from_standard_input);
}

std::vector<import_source> open_import_bytes(std::string const& name, std::string_view bytes,
                                             import_options const& options, import_control const& control) {
    return importing::file_opener(name, options, control).open([&](formats::progress_callback) {
        return formats::input_file(bytes);
    });
}

std::string import_table_name(import_source const& source) {
    if (!source.contents) return import_table_name(source.name);
    std::string const& name = source.contents->table_name;
    return exec::functions::detail::quoted_identifier(name.empty() ? "imported" : name);
}

void require_distinct_table_names(std::vector<import_source> const& sources) {
    std::map<std::string, import_source const*> owners;
    for (import_source const& source : sources) {
        auto const [owner, is_new] = owners.emplace(import_table_name(source), &source);
        if (is_new) continue;
        throw error(errc::duplicate_table,
                    owner->second->name + " and " + source.name + " would both become the table " + owner->first)
            .with_hint(
                "Name one table for all of them, or import them one at a time with member=NAME, sheet=NAME or "
                "tables=NAME.");
    }
}

}  // namespace phantomdb::sql
