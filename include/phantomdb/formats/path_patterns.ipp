#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/formats/path_patterns.hpp>

#include <algorithm>
#include <filesystem>
#include <set>
#include <utility>

namespace phantomdb::formats {
namespace {

/// Removes one UTF-8 character from `text`, and returns it. Such strings sort as their code points do.
std::string_view take_character(std::string_view& text) {
    std::size_t bytes = 1;
    while (bytes < text.size() && (static_cast<unsigned char>(text[bytes]) & 0xc0U) == 0x80U) ++bytes;
    std::string_view const character = text.substr(0, bytes);
    text.remove_prefix(bytes);
    return character;
}

bool is_in_character_class(std::string_view members, std::string_view character) {
    while (!members.empty()) {
        std::string_view const first = take_character(members);
        std::string_view last = first;
        if (members.size() > 1 && members.front() == '-') {
            members.remove_prefix(1);
            last = take_character(members);
        }
        if (first <= character && character <= last) return true;
    }
    return false;
}

/// Removes the first element from `pattern`, which is not `*`, and returns whether it matches the character.
bool take_pattern_element(std::string_view& pattern, std::string_view character) {
    std::size_t const start = pattern.starts_with("[!") ? 2 : 1;
    std::size_t const end = pattern.starts_with('[') ? pattern.find(']', start + 1) : std::string_view::npos;
    if (end == std::string_view::npos) {
        std::string_view const element = take_character(pattern);
        return element == "?" || element == character;
    }
    bool const is_member = is_in_character_class(pattern.substr(start, end - start), character);
    pattern.remove_prefix(end + 1);
    return is_member == (start == 1);
}

using path_set = std::set<std::filesystem::path>;

/// Calls `visit` with the path of each entry. A path that is no directory has no entries.
void for_each_entry(std::filesystem::path const& directory, function_ref<void(std::filesystem::path const&)> visit) {
    std::error_code failure;
    std::filesystem::directory_iterator entry(directory.empty() ? "." : directory, failure);
    if (failure == std::errc::no_such_file_or_directory || failure == std::errc::not_a_directory) return;
    for (; !failure && entry != std::filesystem::directory_iterator(); entry.increment(failure))
        visit(directory / entry->path().filename());
    if (failure)
        throw error(errc::io_error, "could not read directory \"" + directory.string() + "\": " + failure.message());
}

path_set with_subdirectories(path_set directories, function_ref<void()> check) {
    // A path sorts after its parent, so the loop also reaches the directories that it adds.
    for (auto parent = directories.begin(); parent != directories.end(); ++parent) {
        for_each_entry(*parent, [&](std::filesystem::path const& entry) {
            check();
            std::error_code vanished;
            if (matches_pattern("*", entry.filename().string()) &&
                std::filesystem::is_directory(std::filesystem::symlink_status(entry, vanished)))
                directories.insert(entry);
        });
    }
    return directories;
}

path_set matching_entries(path_set const& directories, std::string const& pattern, function_ref<void()> check) {
    path_set matches;
    for (std::filesystem::path const& directory : directories) {
        if (pattern.find_first_of("*?[") == std::string::npos) {
            matches.insert(directory / pattern);
            continue;
        }
        for_each_entry(directory, [&](std::filesystem::path const& entry) {
            check();
            if (matches_pattern(pattern, entry.filename().string())) matches.insert(entry);
        });
    }
    return matches;
}

}  // namespace

bool matches_pattern(std::string_view pattern, std::string_view name) {
    if (name.starts_with('.') && !pattern.starts_with('.')) return false;
    // After a mismatch, only the last star takes one more character. That keeps the time quadratic.
    bool has_star = false;
    std::string_view after_star;
    std::string_view name_after_star;
    while (!name.empty()) {
        if (pattern.starts_with('*')) {
            pattern.remove_prefix(1);
            has_star = true;
            after_star = pattern;
            name_after_star = name;
        } else if (pattern.empty() || !take_pattern_element(pattern, take_character(name))) {
            if (!has_star) return false;
            take_character(name_after_star);
            pattern = after_star;
            name = name_after_star;
        }
    }
    return pattern.find_first_not_of('*') == std::string_view::npos;
}

std::vector<std::string> matching_files(std::string const& pattern, function_ref<void()> check) {
    std::error_code unreadable;
    if (std::filesystem::exists(pattern, unreadable)) return {pattern};
    // A network share cannot be put together from its components, so the folders before the first wildcard stay whole.
    std::string const separators{'/', std::filesystem::path::preferred_separator};
    std::size_t const literal_bytes = pattern.find_last_of(separators, pattern.find_first_of("*?[")) + 1;
    path_set paths{std::filesystem::path(pattern.substr(0, literal_bytes))};
    for (std::filesystem::path const& component : std::filesystem::path(pattern.substr(literal_bytes))) {
        paths = component == "**" ? with_subdirectories(std::move(paths), check)
                                  : matching_entries(paths, component.string(), check);
    }
    if (std::filesystem::path(pattern).filename() == "**") paths = matching_entries(paths, "*", check);
    std::vector<std::string> files;
    for (std::filesystem::path const& path : paths) {
        if (std::filesystem::is_regular_file(path, unreadable)) files.push_back(path.string());
    }
    std::ranges::sort(files);
    return files;
}

}  // namespace phantomdb::formats
