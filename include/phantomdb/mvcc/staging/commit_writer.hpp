/// @file Defines how a write set becomes the batch of a commit, directly or by way of staged blocks (records.hpp).
#pragma once

#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/mvcc/read_view.hpp>
#include <phantomdb/storage/spill/spill_space.hpp>
#include <phantomdb/storage/write_batch.hpp>

#include <functional>

namespace phantomdb::mvcc::staging {

/// Returns one batch with all of `writes`. Throws `program_limit_exceeded` as soon as it exceeds `most_bytes`.
storage::write_batch whole_batch(own_writes const& writes, bool& has_feed_keys,
                                 std::uint64_t most_bytes = std::uint64_t{4} << 30);

inline constexpr std::uint64_t most_unstaged_bytes = std::uint64_t{16} << 20;

/// Returns whether one batch would take too much memory, or keep other commits waiting.
inline bool is_large(storage::write_tree const& writes) {
    return writes.has_spilled() || writes.resident_bytes() > most_unstaged_bytes;
}

/// The transaction's thread uses it.
class commit_writer {
public:
    /// The destructor calls `finish`, which merges or discards the blocks and must not throw.
    commit_writer(std::uint64_t id, std::function<void()> finish) : id_(id), finish_(std::move(finish)) {}
    commit_writer(commit_writer const&) = delete;
    commit_writer& operator=(commit_writer const&) = delete;
    ~commit_writer() { finish_(); }

    /// Passes the blocks to `commit_part`, about `part_bytes` at a time.
    void stage(own_writes const& writes, std::size_t part_bytes, function_ref<void(storage::write_batch)> commit_part);
    /// Returns the commit record and all that is not staged. Only such keys may have been written since `stage`.
    storage::write_batch final_batch(own_writes const& writes, bool& has_feed_keys) const;

private:
    std::uint64_t const id_;
    std::function<void()> const finish_;
    std::string ranges_;
    bool has_feed_keys_ = false, has_erasures_ = false;
};

}  // namespace phantomdb::mvcc::staging
