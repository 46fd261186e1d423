/// @file Defines `record_sorter`, a stable external sort of keys with values, in `memcmp` order.
///
/// 1. Records are copied into blocks. Each gets an entry of 16 bytes, with some bytes of its key and its position.
/// 2. A radix sort orders the entries. Entries that tie are sorted again by the next bytes of their keys.
///    With workers, sampled keys first divide the entries into ranges, which are sorted side by side.
/// 3. When the budget refuses more memory, the sorted records become a run in a spill file.
/// 4. A heap merges the runs, in several passes if there are many.
#pragma once

#include <phantomdb/env/worker_pool.hpp>
#include <phantomdb/storage/slice.hpp>
#include <phantomdb/storage/spill/memory_budget.hpp>

#include <optional>
#include <vector>

namespace phantomdb::storage {

/// The caller adds all records, and then reads them once. One thread at a time may use it, and the account must outlive
/// it. It throws `query_canceled` and the errors of `spill_file`, and is unusable afterwards.
class record_sorter {
public:
    /// Only the first `wanted` records are read, or all if it is negative.
    explicit record_sorter(spill_account* account, std::int64_t wanted = -1, env::worker_quota workers = {});
    ~record_sorter();

    /// Returns false if a record with this key cannot be among the wanted ones.
    bool admits(std::string_view key) const { return !cutoff_ || key < *cutoff_; }
    void add(std::string_view key, std::string_view value);

    /// Returns false at the end. If the sorter `has_spilled`, the record is valid only until the next call.
    bool next(slice& record);
    bool has_spilled() const { return runs_ != nullptr; }

private:
    struct entry {
        std::uint64_t digits;
        std::uint32_t block, offset;
    };
    class sorted_runs;

    static slice record_at(char const* place);
    slice record_of(entry const& source) const { return record_at(blocks_[source.block].get() + source.offset); }
    void store(slice record);
    void sort();
    /// Groups the entries by ranges of keys, and returns where these begin and where the last one ends.
    std::vector<std::size_t> partition(std::size_t threads);
    void sort(std::span<entry> entries) const;
    static void sort_by_digits(std::span<entry> entries, std::vector<entry>& scratch);
    void drop_unwanted();
    void write_run();
    void clear();

    spill_account* account_;
    env::worker_quota workers_;
    memory_grant grant_;
    std::uint64_t wanted_, resident_bytes_ = 0, spilled_bytes_ = 0;
    std::vector<std::unique_ptr<char[]>> blocks_;
    std::size_t block_bytes_ = 0, block_used_ = 0, position_ = 0;
    std::vector<entry> entries_;
    std::optional<std::string> cutoff_;
    std::unique_ptr<sorted_runs> runs_;
    bool is_reading_ = false;
};

}  // namespace phantomdb::storage
