/// @file Defines `spill_file`, a temporary file of immutable extents. Every byte that spills passes through it.
#pragma once

#include <phantomdb/storage/spill/spill_space.hpp>

#include <map>
#include <mutex>

namespace phantomdb::storage {

class spill_file;

/// Owns some bytes of a spill file, and keeps the file alive. Their space is reused afterwards.
class spill_extent {
public:
    spill_extent(spill_extent&&) noexcept = default;
    spill_extent& operator=(spill_extent&&) = delete;
    ~spill_extent();

    std::size_t size() const { return size_; }
    /// Replaces the content of `out`. Throws `io_error`.
    void read(std::size_t offset, std::size_t bytes, std::string& out) const;

private:
    friend class spill_file;
    spill_extent(std::shared_ptr<spill_file> file, std::uint64_t offset, std::size_t bytes)
        : file_(std::move(file)), offset_(offset), size_(bytes) {}

    std::shared_ptr<spill_file> file_;
    std::uint64_t offset_;
    std::size_t size_;
};

/// A `shared_ptr` owns it. One thread at a time may write, while any thread reads or destroys extents.
class spill_file : public std::enable_shared_from_this<spill_file> {
public:
    explicit spill_file(spill_account& account);
    ~spill_file();

    /// Throws `configuration_limit_exceeded` beyond `temp_file_limit`, `disk_full` or `io_error`.
    spill_extent write(std::string_view bytes);

private:
    friend class spill_extent;

    std::uint64_t capacity_for(std::uint64_t bytes) const;
    std::uint64_t allocate(std::uint64_t bytes);
    void deallocate(std::uint64_t offset, std::uint64_t bytes) noexcept;

    std::shared_ptr<spill_account> const account_;
    std::unique_ptr<spill_space::file> const file_;
    std::mutex mutex_;
    std::uint64_t end_ = 0;
    std::multimap<std::uint64_t, std::uint64_t> free_offsets_;  // The keys are sizes.
};

[[noreturn]] void throw_damaged_spill_file();

}  // namespace phantomdb::storage
