#include "staged_file.hpp"

#include "platform.hpp"

#include <phantomdb/env/paths.hpp>

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <random>
#include <system_error>
#include <utility>

namespace phantomsql {
namespace {

[[noreturn]] void throw_errno() { throw std::system_error(errno, std::generic_category()); }

/// Follows symbolic links, also to a file that does not exist yet.
std::filesystem::path link_target(std::filesystem::path path) {
    constexpr int max_links = 40;
    for (int links = 0; std::filesystem::is_symlink(path); ++links) {
        if (links == max_links) throw std::system_error(ELOOP, std::generic_category());
        path = path.parent_path() / std::filesystem::read_symlink(path);
    }
    return path;
}

std::string hidden_name_in(std::filesystem::path const& directory) {
    return unused_name_in(directory.string(), ".phantomsql-", ".part");
}

}  // namespace

void write_all(int descriptor, std::string_view bytes) {
    while (!bytes.empty()) {
        auto const count = platform::write_some(descriptor, bytes.data(), bytes.size());
        if (count < 0 && errno != EINTR) throw_errno();
        if (count > 0) bytes.remove_prefix(static_cast<std::size_t>(count));
    }
}

std::string unused_name_in(std::string const& directory, std::string const& prefix, std::string const& suffix) {
    return (std::filesystem::path(directory) / (prefix + std::to_string(std::random_device()()) + suffix)).string();
}

std::string temporary_directory() { return phantomdb::env::temporary_directory(); }

staged_file::staged_file(std::string const& path) : path_(link_target(std::filesystem::absolute(path)).string()) {
    bool const exists = ::access(path_.c_str(), F_OK) == 0;
    if (exists ? ::access(path_.c_str(), W_OK) != 0 : errno != ENOENT) throw_errno();
    std::string directory = std::filesystem::path(path_).parent_path().string();
    if (exists && ::access(directory.c_str(), W_OK) != 0) directory = temporary_directory();
    int const mode = exists ? 0600 : 0666;
    descriptor_ = platform::open_unnamed_file(directory, mode);
    if (descriptor_ >= 0) return;
    temporary_path_ = hidden_name_in(directory);
    descriptor_ = platform::open_descriptor(temporary_path_, O_CREAT | O_EXCL | O_RDWR, mode);
    if (descriptor_ < 0) throw_errno();
}

void staged_file::publish() {
    if (is_published_) return;
    if (!take_place()) copy_into_place();
    is_published_ = true;
}

bool staged_file::take_place() {
    if (::access(path_.c_str(), F_OK) == 0) {
        if (!platform::copy_privileges(path_, descriptor_)) return false;
        // Otherwise a power failure could leave neither the old contents nor the new.
        if (!platform::sync_file(descriptor_)) throw_errno();
    }
    if (temporary_path_.empty()) {
        std::string const name = hidden_name_in(std::filesystem::path(path_).parent_path());
        if (!platform::link_unnamed_file(descriptor_, name)) return false;
        temporary_path_ = name;
    }
    std::error_code failure;
    std::filesystem::rename(temporary_path_, path_, failure);
    if (failure) return false;
    temporary_path_.clear();
    return true;
}

void staged_file::copy_into_place() {
    int const destination = platform::open_descriptor(path_, O_CREAT | O_TRUNC | O_WRONLY, 0666);
    if (destination < 0) throw_errno();
    try {
        char block[65536];
        if (::lseek(descriptor_, 0, SEEK_SET) != 0) throw_errno();
        for (;;) {
            ssize_t const count = ::read(descriptor_, block, sizeof block);
            if (count < 0) throw_errno();
            if (count == 0) break;
            write_all(destination, {block, static_cast<std::size_t>(count)});
        }
    } catch (...) {
        ::close(destination);
        throw;
    }
    discard();
    descriptor_ = destination;
}

void staged_file::discard() {
    ::close(std::exchange(descriptor_, -1));
    if (!temporary_path_.empty()) ::unlink(temporary_path_.c_str());
    temporary_path_.clear();
}

}  // namespace phantomsql
