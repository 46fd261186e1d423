/// @file Defines `spill_space`, the folder of temporary files, and `spill_account`, one session's use of it.
#pragma once

#include <phantomdb/env/sealer.hpp>

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>

namespace phantomdb::storage {

/// Creates temporary files. The shard owns it, and any thread may call it. Errors are `disk_full` and `io_error`.
class spill_space {
public:
    /// The destructor removes the file. It must not outlive the space.
    class file {
    public:
        virtual ~file() = default;
        virtual std::string const& path() const = 0;
        virtual void write(std::uint64_t offset, std::string_view bytes) = 0;
        /// Returns the number of bytes read.
        virtual std::size_t read(std::uint64_t offset, std::span<char> into) const = 0;

        env::sealing sealing;  ///< `spill_file` applies it.
    };

    virtual ~spill_space() = default;
    virtual std::unique_ptr<file> create() = 0;
};

/// The limits and counters of a session, or of all typed transactions. A `shared_ptr` owns it, and any thread may use
/// it. Code that gets a null account never spills.
struct spill_account : std::enable_shared_from_this<spill_account> {
    static constexpr std::uint64_t unlimited = ~std::uint64_t{0};

    explicit spill_account(spill_space& folder) : space(folder) {}

    /// Takes the values of the settings that are named below.
    void configure(std::int64_t least_kb, std::int64_t most_kb, std::int64_t file_limit_kb, std::int64_t logged_kb) {
        auto const bytes = [](std::int64_t kb) { return kb < 0 ? unlimited : static_cast<std::uint64_t>(kb) << 10; };
        least_memory_bytes.store(bytes(least_kb), std::memory_order_relaxed);
        most_memory_bytes.store(most_kb == 0 ? unlimited : bytes(most_kb), std::memory_order_relaxed);
        most_file_bytes.store(bytes(file_limit_kb), std::memory_order_relaxed);
        logged_file_bytes.store(bytes(logged_kb), std::memory_order_relaxed);
    }

    spill_space& space;
    std::atomic<std::uint64_t> least_memory_bytes{std::uint64_t{4} << 20};  ///< This is `work_mem`.
    std::atomic<std::uint64_t> most_memory_bytes{unlimited};                ///< This is `phantomdb.operator_memory`.
    std::atomic<std::uint64_t> most_file_bytes{unlimited};                  ///< This is `temp_file_limit`.
    std::atomic<std::uint64_t> logged_file_bytes{unlimited};                ///< This is `log_temp_files`.
    std::atomic<std::uint64_t> file_bytes{0};                               ///< This counts the files that exist.
    std::atomic<std::uint64_t> files_created{0}, bytes_written{0}, bytes_read{0};
    /// It is called with the path and size of each file that is removed. Set it before the first file.
    std::function<void(std::string const&, std::uint64_t)> on_removal;
};

}  // namespace phantomdb::storage
