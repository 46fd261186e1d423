#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/formats/path_patterns.hpp>
#include <phantomdb/sql/files/file_set.hpp>
#include <phantomdb/sql/import/import_sources.hpp>
#include <phantomdb/value/text_io.hpp>

#include <algorithm>
#include <filesystem>
#include <map>
#include <utility>

namespace phantomdb::sql {

std::vector<file_version> find_files(std::span<std::string const> patterns, function_ref<void()> check_cancelled) {
    std::vector<file_version> files;
    for (std::string const& pattern : patterns) {
        std::vector<std::string> const paths = formats::matching_files(pattern, check_cancelled);
        if (paths.empty()) throw error(errc::undefined_file, "no file matches \"" + pattern + "\"");
        for (std::string const& path : paths) {
            check_utf8(path);
            std::error_code failure;
            if (!std::filesystem::is_regular_file(path, failure)) {
                throw error(errc::wrong_object_type, "\"" + path + "\" is not a regular file")
                    .with_hint("To read the files of a directory, write a pattern such as 'sales/*.csv'.");
            }
            files.push_back({path, env::readable_file(path).stamp()});
        }
    }
    return files;
}

file_set::file_set(file_request request, std::vector<file_version> files, function_ref<void()> check_cancelled)
    : request_(std::move(request)), files_(std::move(files)) {
    import_options options;
    options.set("format=" + request_.format);
    for (std::string const& option : request_.options) options.set(option);
    std::vector<import_source> sources;
    import_control control;
    control.progress = [&](import_progress const&) { check_cancelled(); };
    control.needs_first_rows = false;
    for (file_version const& file : files_) {
        check_cancelled();
        for (import_source& source : open_import_file(file.path, options, control)) {
            names_.push_back(source.name);
            sources.push_back(std::move(source));
        }
    }
    imports_ = file_import::for_one_table(sources, {}, control);
    for (file_import const& import : imports_) {
        auto const reader = import.reader();
        for (formats::file_column const& column : reader->columns()) {
            if (std::ranges::count(columns_, column.name, &formats::file_column::name) == 0) columns_.push_back(column);
        }
    }
    if (request_.name_column.empty()) return;
    if (std::ranges::count(columns_, request_.name_column, &formats::file_column::name) != 0) {
        throw error(errc::duplicate_column, "the files already have a column \"" + request_.name_column + "\"")
            .with_hint("Choose another name, as in filename => 'source_file'.");
    }
    columns_.push_back({request_.name_column, {type_id::text}});
}

std::uint64_t file_set::row_count() const {
    std::uint64_t rows = 0;
    for (file_import const& import : imports_) rows += import.layout().rows;
    return rows;
}

std::vector<std::string> file_set::take_notes() const {
    if (are_notes_taken_.exchange(true)) return {};
    std::map<std::string_view, std::size_t> counts;
    for (file_import const& import : imports_) {
        for (std::string const& note : import.layout().notes) ++counts[note];
    }
    std::vector<std::string> notes;
    for (std::size_t file = 0; file < imports_.size(); ++file) {
        for (std::string const& note : imports_[file].layout().notes) {
            std::size_t const count = std::exchange(counts[note], 0);
            if (count == 0) continue;
            std::string subject = names_[file];
            if (count > 1) subject += " and " + std::to_string(count - 1) + " more";
            notes.push_back(subject.append(": ").append(note));
        }
    }
    return notes;
}

void file_set::scan(std::vector<bool> const& wanted, time_zone const& zone,
                    function_ref<bool(std::span<nullable_datum const>)> on_row,
                    function_ref<void(std::string)> note) const {
    was_scanned_ = true;
    for (std::size_t file = 0; file < imports_.size(); ++file) {
        if (!scan_file(file, wanted, zone, on_row, note)) return;
    }
}

bool file_set::scan_file(std::size_t file, std::vector<bool> const& wanted, time_zone const& zone,
                         function_ref<bool(std::span<nullable_datum const>)> on_row,
                         function_ref<void(std::string)> note) const {
    auto const reader = imports_[file].reader(zone);
    std::vector<std::pair<std::size_t, std::size_t>> places;  // Each has a column of the file and one of the set.
    std::vector<bool> wanted_in_file;
    for (formats::file_column const& column : reader->columns()) {
        auto const place = static_cast<std::size_t>(
            std::ranges::find(columns_, column.name, &formats::file_column::name) - columns_.begin());
        if (wanted[place]) places.emplace_back(wanted_in_file.size(), place);
        wanted_in_file.push_back(wanted[place]);
    }
    reader->rewind(wanted_in_file);
    std::vector<nullable_datum> row(columns_.size());
    if (!request_.name_column.empty() && wanted.back()) row.back() = datum{std::string_view(names_[file])};
    auto const next_row = [&] {
        try {
            return reader->next_row();
        } catch (error& failure) {
            failure.message = names_[file] + ": " + failure.message;
            throw;
        }
    };
    auto values = next_row();
    for (; !values.empty(); values = next_row()) {
        for (auto const& [from, to] : places) row[to] = values[from];
        if (!on_row(row)) break;
    }
    for (std::string const& text : reader->notes()) {
        std::string message = names_[file] + ": " + text;
        if (std::ranges::count(imports_[file].layout().notes, text) == 0 && reported_notes_.insert(message).second)
            note(std::move(message));
    }
    return values.empty();
}

}  // namespace phantomdb::sql
