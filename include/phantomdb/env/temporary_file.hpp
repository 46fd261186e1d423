/// @file Defines `temporary_file`, a file without a name, and `file_mapping`.
#pragma once

#include <phantomdb/env/native.hpp>
#include <phantomdb/env/paths.hpp>
#include <phantomdb/env/sealer.hpp>

#if !defined(_WIN32)
#include <sys/mman.h>
#include <unistd.h>
#endif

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
        if (address_ == nullptr) return;
#if defined(_WIN32)
        win32::unmap_view(address_);
#else
        ::munmap(address_, size_);
#endif
    }

    std::string_view bytes() const { return {static_cast<char const*>(address_), size_}; }

private:
    void* address_ = nullptr;
    std::size_t size_ = 0;
};

/// No other program can open or truncate the file, so mapping it is safe. It vanishes with its last user.
class temporary_file {
public:
    /// Creates the file in the `temporary_directory`. Returns nothing if that fails.
    static std::optional<temporary_file> create() {
        if (has_unlocked_directories()) return std::nullopt;  // A mapped file cannot be encrypted.
#if defined(_WIN32)
        std::uint64_t number = 0;
        native().fill_random({reinterpret_cast<char*>(&number), sizeof number});
        std::string const path = join(temporary_directory(), "phantomdb." + std::to_string(number));
        auto handle = detail::open_handle(detail::system_name(path), win32::generic_read | win32::generic_write,
                                          win32::flag_overlapped | win32::flag_delete_on_close, win32::create_new,
                                          win32::share_nothing);
        if (!handle) return std::nullopt;
        auto* const descriptor = handle.get();
        return temporary_file(descriptor, path, windows_file(std::move(handle), path));
#else
        std::string path = temporary_directory() + "/phantomdb.XXXXXX";
        int const descriptor = ::mkostemp(path.data(), O_CLOEXEC);
        if (descriptor < 0) return std::nullopt;
        ::unlink(path.c_str());
        return temporary_file(descriptor, path, posix_file(descriptor, path));
#endif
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
    bool is_of_this_process() const { return creator_ == process_id(); }

    /// Maps the first `size` bytes, which must be at least one. Those past the file's end may be read once they have
    /// been appended. The mapping may outlive this object.
    file_mapping map(std::size_t size) const {
#if defined(_WIN32)  // Only a writable mapping can extend the file.
        detail::owned_handle const mapping(win32::create_mapping(descriptor_, nullptr, win32::pages_writable,
                                                                 static_cast<win32::dword>(size >> 32),
                                                                 static_cast<win32::dword>(size), nullptr));
        void* const address = mapping ? win32::map_view(mapping.get(), win32::view_readable, 0, 0, size) : nullptr;
        if (address == nullptr) throw_windows_error("map file", path_);
#else
        void* const address = ::mmap(nullptr, size, PROT_READ, MAP_SHARED, descriptor_, 0);
        if (address == MAP_FAILED) throw_system_error("map file", path_);
#endif
        return {address, size};
    }

private:
#if defined(_WIN32)
    using descriptor_type = win32::handle;
#else
    using descriptor_type = int;
#endif

    temporary_file(descriptor_type descriptor, std::string path, native::file_type file)
        : descriptor_(descriptor), path_(std::move(path)), file_(std::move(file)) {}

    descriptor_type descriptor_;
    std::string path_;
    native::file_type file_;  ///< It owns the descriptor.
    std::size_t size_ = 0;
    std::int64_t creator_ = process_id();
};

}  // namespace phantomdb::env
