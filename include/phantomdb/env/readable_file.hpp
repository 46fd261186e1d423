/// @file Defines `readable_file`, a user's file or pipe. It needs Linux or macOS.
#pragma once

#if !defined(_WIN32)

#include <phantomdb/env/posix.hpp>

#include <cstdint>
#include <cstdio>
#include <optional>
#include <span>
#include <string>
#include <utility>

namespace phantomdb::env {

/// Shows whether a regular file was changed or replaced.
struct file_stamp {
    std::uint64_t inode = 0, size = 0;
    std::int64_t modified_s = 0, modified_ns = 0;

    friend bool operator==(file_stamp const&, file_stamp const&) = default;
};

/// All functions throw `io_error`.
class readable_file {
public:
    /// Reads the standard input, including what stdio has buffered of it.
    readable_file() : stream_(stdin), path_("-") {}
    explicit readable_file(std::string path) : stream_(std::fopen(path.c_str(), "rbe")), path_(std::move(path)) {
        if (stream_ == nullptr) throw_system_error("open file", path_);
    }
    readable_file(readable_file const&) = delete;
    readable_file& operator=(readable_file const&) = delete;
    ~readable_file() {
        if (stream_ != stdin) std::fclose(stream_);
    }

    /// Returns nothing for a pipe or a device.
    std::optional<file_stamp> stamp() const {
        struct stat facts{};
        if (::fstat(::fileno(stream_), &facts) != 0) throw_system_error("find the size of file", path_);
        if (!S_ISREG(facts.st_mode)) return std::nullopt;
#if defined(__APPLE__)
        timespec const modified = facts.st_mtimespec;
#else
        timespec const modified = facts.st_mtim;
#endif
        return file_stamp{facts.st_ino, static_cast<std::uint64_t>(facts.st_size), modified.tv_sec, modified.tv_nsec};
    }

    /// Returns the number of bytes read, which may be zero after a signal. Returns nothing at the end.
    std::optional<std::size_t> read_next(std::span<char> into) {
        if (has_ended_) return std::nullopt;
        std::size_t const count = std::fread(into.data(), 1, into.size(), stream_);
        if (std::ferror(stream_) != 0 && errno != EINTR) throw_system_error("read file", path_);
        has_ended_ = std::feof(stream_) != 0;
        std::clearerr(stream_);
        return count;
    }

    /// Returns false if the file ends before `into` is full.
    bool read_at(std::uint64_t offset, std::span<char> into) const {
        while (!into.empty()) {
            ssize_t const count = ::pread(::fileno(stream_), into.data(), std::min(into.size(), std::size_t{1} << 30),
                                          static_cast<off_t>(offset));
            if (count == 0) return false;
            if (count < 0 && errno == EINTR) continue;
            if (count < 0) throw_system_error("read file", path_);
            into = into.subspan(static_cast<std::size_t>(count));
            offset += static_cast<std::uint64_t>(count);
        }
        return true;
    }

private:
    std::FILE* stream_;
    std::string path_;
    bool has_ended_ = false;
};

}  // namespace phantomdb::env

#endif
