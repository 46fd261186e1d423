#include "staged_file.hpp"

#include <phantomdb/env/descriptors.hpp>

#include <fcntl.h>
#include <sys/stat.h>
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
    return directory / (".phantomsql-" + std::to_string(std::random_device()()) + ".part");
}

}  // namespace

void write_all(int descriptor, std::string_view bytes) {
    while (!bytes.empty()) {
        ssize_t const count = ::write(descriptor, bytes.data(), bytes.size());
        if (count < 0 && errno != EINTR) throw_errno();
        if (count > 0) bytes.remove_prefix(static_cast<std::size_t>(count));
    }
}

std::string temporary_directory() {
    char const* const directory = std::getenv("TMPDIR");
    return directory != nullptr && *directory != '\0' ? directory : "/tmp";
}

staged_file::staged_file(std::string const& path) : path_(link_target(std::filesystem::absolute(path))) {
    bool const exists = ::access(path_.c_str(), F_OK) == 0;
    if (exists ? ::access(path_.c_str(), W_OK) != 0 : errno != ENOENT) throw_errno();
    std::filesystem::path directory = std::filesystem::path(path_).parent_path();
    if (exists && ::access(directory.c_str(), W_OK) != 0) directory = temporary_directory();
    mode_t const mode = exists ? 0600 : 0666;
    descriptor_ = phantomdb::env::open_unnamed_file(directory, mode);
    if (descriptor_ >= 0) return;
    temporary_path_ = hidden_name_in(directory);
    descriptor_ = ::open(temporary_path_.c_str(), O_CREAT | O_EXCL | O_RDWR | O_CLOEXEC, mode);
    if (descriptor_ < 0) throw_errno();
}

void staged_file::publish() {
    if (is_published_) return;
    if (!take_place()) copy_into_place();
    is_published_ = true;
}

bool staged_file::take_place() {
    if (struct stat old{}; ::stat(path_.c_str(), &old) == 0) {
        if (old.st_nlink > 1 || ::fchown(descriptor_, old.st_uid, old.st_gid) != 0 ||
            ::fchmod(descriptor_, old.st_mode & 0777) != 0)
            return false;
        // Otherwise a power failure could leave neither the old contents nor the new.
        if (::fsync(descriptor_) != 0) throw_errno();
    }
    if (temporary_path_.empty()) {
        std::string const name = hidden_name_in(std::filesystem::path(path_).parent_path());
        if (!phantomdb::env::link_unnamed_file(descriptor_, name)) return false;
        temporary_path_ = name;
    }
    if (std::rename(temporary_path_.c_str(), path_.c_str()) != 0) return false;
    temporary_path_.clear();
    return true;
}

void staged_file::copy_into_place() {
    int const destination = ::open(path_.c_str(), O_CREAT | O_TRUNC | O_WRONLY | O_CLOEXEC, 0666);
    if (destination < 0) throw_errno();
    try {
        char block[65536];
        for (off_t offset = 0;;) {
            ssize_t const count = ::pread(descriptor_, block, sizeof block, offset);
            if (count < 0) throw_errno();
            if (count == 0) break;
            write_all(destination, {block, static_cast<std::size_t>(count)});
            offset += count;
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
