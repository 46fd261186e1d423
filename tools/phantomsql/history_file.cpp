#include "history_file.hpp"

#include "platform.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <fstream>
#include <span>

namespace phantomsql {
namespace {

constexpr char saved_line_end = '\x01';

void write_history_entries(std::string const& path, std::span<std::string const> entries, int mode) {
    std::string text;
    for (std::string entry : entries) {
        std::replace(entry.begin(), entry.end(), '\n', saved_line_end);
        text.append(entry).append("\n");
    }
    int const file = platform::open_descriptor(path, O_WRONLY | O_CREAT | mode, 0600);
    if (file < 0) return;
    [[maybe_unused]] auto const written = ::write(file, text.data(), text.size());
    ::close(file);
}

}  // namespace

std::vector<std::string> read_history_file(std::string const& path) {
    std::vector<std::string> entries;
    std::ifstream file(path, std::ios::binary);
    for (std::string line; std::getline(file, line);) {
        std::replace(line.begin(), line.end(), saved_line_end, '\n');
        if (!line.empty()) entries.push_back(line);
    }
    return entries;
}

void append_to_history_file(std::string const& path, std::string const& entry) {
    write_history_entries(path, {&entry, 1}, O_APPEND);
}

void trim_history_file(std::string const& path, std::size_t limit) {
    std::vector<std::string> const entries = read_history_file(path);
    if (entries.size() > limit) write_history_entries(path, std::span(entries).last(limit), O_TRUNC);
}

}  // namespace phantomsql
