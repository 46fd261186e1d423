/// @file Defines `temporary_file`, a file without a name, and `file_mapping`. They need Linux or macOS.
#pragma once

#if !defined(_WIN32)

#include <phantomdb/env/posix.hpp>

#include <sys/mman.h>
#include <unistd.h>

#include <cstddef>
#include <cstdlib>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace phantomdb::env {

/// Read-only pages of a file. The system can evict them, so they do not count as private memory.
class file_mapping {
public:
    file_mapping() = default;
    file_mapping(void* address, std::size_t size) : address_(address), size_(size) {}
    file_mapping(file_mapping&& other) noexcept
        : address_(std::exchange(other.address_, nullptr)), size_(std::exchange(other.size_, 0)) {}
    file_mapping& operator=(file_mapping&& other) noexcept {
        std::swap(address_, other.address_);
        std::swap(size_, other.size_);
        return *this;
    }
    ~file_mapping() {
        if (address_ != nullptr) ::munmap(address_, size_);
    }

    std::string_view bytes() const { return {static_cast<char const*>(address_), size_}; }

private:
    void* address_ = nullptr;
    std::size_t size_ = 0;
};

/// No other program can open or truncate the file, so mapping it is safe. It vanishes with its last user.
class temporary_file {
public:
    /// Creates the file in `TMPDIR`, or else in /tmp. Returns nothing if that fails.
    static std::optional<temporary_file> create() {
        char const* const directory = std::getenv("TMPDIR");
        std::string path =
            std::string(directory != nullptr && *directory != '\0' ? directory : "/tmp") + "/phantomdb.XXXXXX";
        int const descriptor = ::mkostemp(path.data(), O_CLOEXEC);
        if (descriptor < 0) return std::nullopt;
        ::unlink(path.c_str());
        return temporary_file(descriptor, path);
    }

    /// Throws `disk_full` or `io_error`.
    void append(std::string_view bytes) {
        try {
            file_.write_at(size_, bytes);
        } catch (error& failure) {
            failure.hint = "Free some disk space, or set TMPDIR to a directory that has enough.";
            throw;
        }
        size_ += bytes.size();
    }

    std::size_t size() const { return size_; }
    /// A forked process shares the file with its parent, so only the creator may append.
    bool is_of_this_process() const { return creator_ == ::getpid(); }

    /// Maps the first `size` bytes, which must be at least one. Those past the file's end may be read once they have
    /// been appended. The mapping may outlive this object.
    file_mapping map(std::size_t size) const {
        void* const address = ::mmap(nullptr, size, PROT_READ, MAP_SHARED, descriptor_, 0);
        if (address == MAP_FAILED) throw_system_error("map file", path_);
        return {address, size};
    }

private:
    temporary_file(int descriptor, std::string const& path)
        : descriptor_(descriptor), path_(path), file_(descriptor, path) {}

    int descriptor_;
    std::string path_;
    posix_file file_;  ///< It owns the descriptor.
    std::size_t size_ = 0;
    pid_t creator_ = ::getpid();
};

}  // namespace phantomdb::env

#endif
