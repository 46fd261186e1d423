/// @file Defines which members of a ZIP archive an import reads.
#pragma once

#include <phantomdb/formats/path_patterns.hpp>
#include <phantomdb/formats/zip_archive.hpp>
#include <phantomdb/sql/import/file_text.hpp>

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql::importing {

inline std::string_view name_without_folders(std::string_view path) {
    return path.substr(path.find_last_of("/\\") + 1);
}

/// Archives often hold documentation beside their tables. Its text cannot be told from a table of one column by content.
inline bool is_named_like_data(std::string_view path) {
    std::string const name = formats::ascii_lowered(name_without_folders(path));
    for (std::string_view const word : {"readme", "license", "licence", "copying", "changelog"}) {
        if (name.starts_with(word) && name.ends_with(".txt")) return false;
    }
    for (std::string_view const ending :
         {".csv",     ".tsv",     ".tab",  ".psv",  ".txt",    ".dat",     ".data", ".json", ".jsonl", ".ndjson",
          ".geojson", ".parquet", ".xlsx", ".xlsm", ".sqlite", ".sqlite3", ".db",   ".gz",   ".zst",   ".zip"}) {
        if (name.ends_with(ending)) return true;
    }
    return false;
}

/// Returns the members that match `pattern`, or without one those that are named like data. Adds a note on the others.
/// Throws `undefined_object` or `bad_copy_file_format` if there are none.
inline std::vector<formats::zip_member> choose_members(formats::zip_archive const& archive, std::string const& pattern,
                                                       note_list& notes) {
    std::vector<formats::zip_member> visible, chosen;
    for (formats::zip_member const& member : archive.members()) {
        // macOS adds such files for the attributes of the others.
        if (!member.name.starts_with("__MACOSX/") && !name_without_folders(member.name).starts_with('.'))
            visible.push_back(member);
    }
    if (visible.empty()) refuse_file("the ZIP archive has no files", "");
    bool const is_exact = std::ranges::count(visible, pattern, &formats::zip_member::name) != 0;
    std::vector<std::string> others;
    for (formats::zip_member const& member : visible) {
        bool const is_chosen = pattern.empty() ? visible.size() == 1 || is_named_like_data(member.name)
                               : is_exact      ? member.name == pattern
                                               : formats::matches_pattern(pattern, member.name) ||
                                                formats::matches_pattern(pattern, name_without_folders(member.name));
        if (is_chosen) chosen.push_back(member);
        else others.push_back(member.name);
    }
    if (chosen.empty()) {
        std::string const hint = "It has " + formats::quoted_list(others) + ". Choose one with member=NAME.";
        if (pattern.empty()) refuse_file("the ZIP archive has no file that is named like a table", hint);
        throw error(errc::undefined_object, "the ZIP archive has no member " + cited(pattern)).with_hint(hint);
    }
    if (pattern.empty() && !others.empty())
        notes.push_back("these members of the archive are not imported: " + formats::quoted_list(others) +
                        "; member=NAME reads one");
    std::vector<std::string> empty_members;
    for (formats::zip_member const& member : chosen) {
        if (member.size == 0) empty_members.push_back(member.name);
    }
    if (!empty_members.empty() && empty_members.size() < chosen.size()) {
        notes.push_back("these members of the archive are empty, so they are skipped: " +
                        formats::quoted_list(empty_members));
        std::erase_if(chosen, [](formats::zip_member const& member) { return member.size == 0; });
    }
    for (formats::zip_member const& member : chosen) {
        if (auto const* const wal = archive.find(member.name + "-wal"); wal != nullptr && wal->size > 0)
            refuse_file("the archive has an SQLite database with rows in its WAL, " + cited(wal->name),
                        "Unpack both files, and import the database.");
    }
    return chosen;
}

}  // namespace phantomdb::sql::importing
