/// @file Defines `readable_file`, a user's file or pipe.
#pragma once

#include <phantomdb/env/native.hpp>

#include <unistd.h>

#include <bit>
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
    explicit readable_file(std::string path) : path_(std::move(path)) {
#if defined(_WIN32)
        stream_ = ::_wfopen(detail::system_name(path_).c_str(), L"rbN");
#else
        stream_ = std::fopen(path_.c_str(), "rbe");
#endif
        if (stream_ == nullptr) throw_system_error("open file", path_);
    }
    readable_file(readable_file const&) = delete;
    readable_file& operator=(readable_file const&) = delete;
    ~readable_file() {
        if (stream_ != stdin) std::fclose(stream_);
    }

    /// Returns nothing for a pipe or a device.
    std::optional<file_stamp> stamp() const {
#if defined(_WIN32)
        if (win32::file_kind(handle()) != win32::disk_file) return std::nullopt;
        win32::file_information facts{};
        if (!win32::describe_file(handle(), &facts)) throw_windows_error("find the size of file", path_);
        auto const ticks = std::bit_cast<std::int64_t>(facts.written);
        return file_stamp{std::uint64_t{facts.index_high} << 32 | facts.index_low,
                          std::uint64_t{facts.size_high} << 32 | facts.size_low, ticks / 10'000'000,
                          ticks % 10'000'000 * 100};
#else
        struct stat facts{};
        if (::fstat(::fileno(stream_), &facts) != 0) throw_system_error("find the size of file", path_);
        if (!S_ISREG(facts.st_mode)) return std::nullopt;
#if defined(__APPLE__)
        timespec const modified = facts.st_mtimespec;
#else
        timespec const modified = facts.st_mtim;
#endif
        return file_stamp{facts.st_ino, static_cast<std::uint64_t>(facts.st_size), modified.tv_sec, modified.tv_nsec};
#endif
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

    /// Returns false if the file ends before `into` is full. It may change the position of `read_next`.
    bool read_at(std::uint64_t offset, std::span<char> into) const {
        while (!into.empty()) {
#if defined(_WIN32)
            win32::overlapped at{.offset_low = static_cast<win32::dword>(offset),
                                 .offset_high = static_cast<win32::dword>(offset >> 32)};
            auto const size = static_cast<win32::dword>(std::min(into.size(), std::size_t{16} << 20));
            win32::dword count = 0;
            if (!win32::read_file(handle(), into.data(), size, &count, &at) &&
                win32::last_error() != win32::end_of_file)
                throw_windows_error("read file", path_);
#else
            ssize_t const count = ::pread(::fileno(stream_), into.data(), std::min(into.size(), std::size_t{1} << 30),
                                          static_cast<off_t>(offset));
            if (count < 0 && errno == EINTR) continue;
            if (count < 0) throw_system_error("read file", path_);
#endif
            if (count == 0) return false;
            into = into.subspan(static_cast<std::size_t>(count));
            offset += static_cast<std::uint64_t>(count);
        }
        return true;
    }

private:
#if defined(_WIN32)
    win32::handle handle() const { return std::bit_cast<win32::handle>(::_get_osfhandle(::_fileno(stream_))); }
#endif

    std::FILE* stream_ = nullptr;
    std::string path_;
    bool has_ended_ = false;
};

}  // namespace phantomdb::env
