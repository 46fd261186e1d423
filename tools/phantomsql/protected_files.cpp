#include "protected_files.hpp"

#include "platform.hpp"
#include "words.hpp"

#include <phantomdb/env/paths.hpp>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <set>
#include <string_view>

namespace phantomsql {
namespace {

struct files_of_run {
    std::set<std::filesystem::path> inputs, outputs;
};

files_of_run& known_files() {
    static files_of_run files;
    return files;
}

std::filesystem::path resolved_path(std::string const& path) {
    std::error_code ignored;
    return std::filesystem::exists(path, ignored) ? phantomdb::env::real_path(path) : "";
}

bool is_sqlite_database(std::string const& path) {
    constexpr std::string_view signature{"SQLite format 3\0", 16};
    std::string head(signature.size(), ' ');
    std::ifstream(path, std::ios::binary).read(head.data(), static_cast<std::streamsize>(head.size()));
    return head == signature;
}

}  // namespace

void protect_input(std::string const& path) {
    auto const file = resolved_path(path == "-" ? platform::standard_input_path() : path);
    if (!file.empty() && !known_files().outputs.contains(file)) known_files().inputs.insert(file);
}

void record_output(std::string const& path) { known_files().outputs.insert(resolved_path(path)); }

void require_replaceable(std::string const& path) {
    std::error_code ignored;
    if (!std::filesystem::is_regular_file(path, ignored)) return;
    auto const is_same = [&](auto const& input) { return std::filesystem::equivalent(input, path, ignored); };
    if (is_sqlite_database(path))
        throw command_error("cannot write '" + path + "': it is an SQLite database; choose another name");
    if (std::ranges::any_of(known_files().inputs, is_same))
        throw command_error("cannot write '" + path + "': it is an input of this run; choose another name");
}

}  // namespace phantomsql
