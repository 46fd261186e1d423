/// @file Defines `windows_file`, an open file of Windows. Empty on other systems.
#pragma once

#if defined(_WIN32)

#include <phantomdb/env/windows/calls.hpp>
#include <phantomdb/env/windows/errors.hpp>

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>

namespace phantomdb::env {

namespace detail {

struct close_handle {
    void operator()(win32::handle open) const { win32::close_handle(open); }
};
using owned_handle = std::unique_ptr<void, close_handle>;

/// Null where it fails, and `win32::last_error` says why. Others may read, write, rename and remove the file, as on POSIX.
inline owned_handle open_handle(std::wstring const& name, win32::dword access, win32::dword flags,
                                win32::dword disposition = win32::open_existing,
                                win32::dword sharing = win32::share_all) {
    win32::handle const opened =
        win32::create_file(name.c_str(), access, sharing, nullptr, disposition, flags, nullptr);
    return owned_handle(win32::is_valid(opened) ? opened : nullptr);
}

}  // namespace detail

/// A handle and the name it was opened under. Models `random_access_file`: any number of threads may read beside one that writes.
class windows_file {
public:
    /// `file` was opened for overlapped calls. Windows runs the calls on any other handle one by one: reads would wait for a sync.
    windows_file(detail::owned_handle file, std::string path) : file_(std::move(file)), path_(std::move(path)) {}
    windows_file(windows_file&& other) noexcept : file_(std::move(other.file_)), path_(std::move(other.path_)) {}
    windows_file& operator=(windows_file&& other) noexcept {
        std::swap(file_, other.file_);
        std::swap(path_, other.path_);
        return *this;
    }
    ~windows_file() { keep_event(nullptr); }

    std::size_t read_at(std::uint64_t offset, std::span<char> into) const {
        std::size_t done = 0;
        while (done < into.size()) {
            auto const [code, bytes] = run_at(offset + done, [&](win32::overlapped* at) {
                return win32::read_file(file_.get(), into.data() + done, portion(into.size() - done), nullptr, at);
            });
            if (code != 0 && code != win32::end_of_file) throw_windows_error("read file", path_, code);
            if (bytes == 0) break;
            done += bytes;
        }
        return done;
    }

    void write_at(std::uint64_t offset, std::string_view rest) {
        while (!rest.empty()) {
            auto const [code, bytes] = run_at(offset, [&](win32::overlapped* at) {
                return win32::write_file(file_.get(), rest.data(), portion(rest.size()), nullptr, at);
            });
            if (bytes == 0) throw_windows_error("write to file", path_, code == 0 ? win32::disk_full : code);
            rest.remove_prefix(bytes);
            offset += bytes;
        }
    }

    void sync() {
        if (!win32::flush_file(file_.get())) throw_windows_error("sync file", path_);
    }

    std::uint64_t size() const {
        std::int64_t bytes = 0;
        if (!win32::file_size(file_.get(), &bytes)) throw_windows_error("find the size of file", path_);
        return static_cast<std::uint64_t>(bytes);
    }

    void truncate(std::uint64_t size) {
        if (!win32::change_file(file_.get(), win32::end_of_file_class, &size, sizeof size))
            throw_windows_error("truncate file", path_);
    }

    /// Locks the file until it is closed. Returns false if another handle has the lock, also one of this process.
    bool try_lock() {
        // Nobody else can read locked bytes, so the lock is on one far behind the content.
        constexpr std::uint64_t locked_byte = std::uint64_t{1} << 30;
        win32::dword const code =
            run_at(locked_byte, [&](win32::overlapped* at) {
                return win32::lock_file(file_.get(), win32::lock_exclusive | win32::lock_at_once, 0, 1, 0, at);
            }).code;
        if (code != 0 && code != win32::lock_violation) throw_windows_error("lock file", path_, code);
        return code == 0;
    }

private:
    struct outcome {
        win32::dword code, bytes;  // no bytes unless the code is 0
    };

    static win32::dword portion(std::size_t bytes) {
        return static_cast<win32::dword>(std::min(bytes, std::size_t{16} << 20));  // Windows pins all of it in memory
    }

    /// Starts a call at `offset` and waits for its end, on an event that no other call is using.
    template <class Start>
    outcome run_at(std::uint64_t offset, Start start) const {
        win32::overlapped at{.offset_low = static_cast<win32::dword>(offset),
                             .offset_high = static_cast<win32::dword>(offset >> 32),
                             .event = spare_event_.exchange(nullptr)};
        if (at.event == nullptr) at.event = win32::create_event(nullptr, true, false, nullptr);
        if (at.event == nullptr) return {win32::last_error(), 0};
        win32::dword code = detail::outcome_of(start(&at)), bytes = 0;
        if (code == 0) bytes = static_cast<win32::dword>(at.bytes);
        if (code == win32::io_pending)
            code = detail::outcome_of(win32::overlapped_result(file_.get(), &at, &bytes, true));
        keep_event(at.event);
        return {code, code == 0 ? bytes : 0};
    }

    void keep_event(win32::handle event) const {
        if (win32::handle const surplus = spare_event_.exchange(event)) win32::close_handle(surplus);
    }

    detail::owned_handle file_;
    std::string path_;
    mutable std::atomic<win32::handle> spare_event_{nullptr};
};

}  // namespace phantomdb::env

#endif
