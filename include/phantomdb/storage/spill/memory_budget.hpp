/// @file Defines the process's budget for data that can spill, and `memory_grant`, one consumer's part of it.
///
/// A consumer estimates its own size, so the budget also works in programs that do not count their heap. Each consumer
/// may take half of what the others leave, which keeps memory for the operators that start later.
#pragma once

#include <phantomdb/storage/spill/spill_space.hpp>

#include <algorithm>
#include <cstdint>

namespace phantomdb::storage {

/// Any thread may call these functions.
struct memory_budget {
    /// The default is a quarter of the memory of the machine or control group.
    static std::uint64_t bytes();
    static void set_bytes(std::uint64_t total);
    static std::uint64_t granted_bytes();
};

/// One thread at a time may use it. The account must outlive it.
class memory_grant {
public:
    explicit memory_grant(spill_account const* account) : account_(account) {}
    memory_grant(memory_grant const&) = delete;
    memory_grant& operator=(memory_grant const&) = delete;
    ~memory_grant() { release(); }

    /// Returns whether the consumer may use `bytes` in all. Otherwise it has to spill.
    bool covers(std::uint64_t bytes) { return bytes <= allowed_ || grow(bytes); }

    void release() noexcept {
        if (counted_ != 0) give_back();
    }

private:
    bool grow(std::uint64_t bytes);
    void give_back() noexcept;

    spill_account const* account_;
    std::uint64_t allowed_ = 0, counted_ = 0;
};

/// Returns the size below which a consumer that has spilled `spilled_bytes` ignores a refusal. A tiny budget would
/// otherwise produce a run for each row.
inline std::uint64_t least_run_bytes(std::uint64_t spilled_bytes) {
    return std::min(spilled_bytes / 4, std::uint64_t{1} << 20);
}

}  // namespace phantomdb::storage
