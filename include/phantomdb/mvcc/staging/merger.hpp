/// @file Defines `merger`, which moves the blocks of staged commits into their tables (records.hpp).
///
/// A block hides the table below it, so no commit may write a key that is still in a block:
///
/// 1. Before a commit enters the WAL, `admit` merges the blocks that have its keys, and returns a ticket.
/// 2. A commit record invalidates all tickets. The commit checks its ticket as it enters the WAL, and may start again.
///
/// This does not rely on row locks, so it also holds after a restart and on a new leader.
#pragma once

#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/mvcc/lock_table.hpp>
#include <phantomdb/mvcc/staging/overlay.hpp>

#include <atomic>
#include <chrono>

namespace phantomdb::mvcc::staging {

/// The shard owns it, and any thread may call it. It throws what a commit throws.
class merger {
public:
    /// The shard provides these functions.
    struct services {
        /// Returns the newest state of this node's store.
        std::function<std::unique_ptr<overlay>()> newest;
        std::function<void(storage::write_batch, std::uint64_t epoch)> commit;
        std::function<std::chrono::steady_clock::time_point()> now;
        /// Waits until the LSM store has flushed what the merge has written.
        std::function<void()> drain;
    };
    using ticket = std::uint64_t;

    merger(lock_table& locks, services shard) : locks_(locks), shard_(std::move(shard)) {}

    /// The result is good without `admit` if it `is_valid`, and the store has no commit record afterwards.
    ticket take_ticket() const { return generation_.load() & ~ticket{1}; }
    bool is_valid(ticket issued) const { return generation_.load() == issued; }
    ticket admit(storage::write_batch const& batch, std::uint64_t epoch);
    /// Calls `commit` for a batch with a commit record.
    void commit_record(storage::write_batch const& batch, std::uint64_t epoch, function_ref<void()> commit);

    /// Merges or discards the blocks of a transaction that has ended. After an error or a cancellation, `step` continues.
    void finish(std::uint64_t id, std::uint64_t epoch) noexcept;
    /// Waits on a follower while the leader merges, but not once the node has applied nothing for a while.
    void await_leader(std::uint64_t id) const noexcept;
    /// Does a small part of the work that no session does, and returns whether there may be more.
    bool step(std::uint64_t epoch);
    /// Tells `step` that the store may have blocks or records.
    void note_work() { may_have_work_ = true; }

private:
    class held_lock;

    void merge_range(std::unique_ptr<overlay>& rows, std::string_view from, std::string_view to, std::uint64_t epoch);
    bool merge_slice(std::uint64_t id, std::string_view first_block, std::size_t most_bytes, std::uint64_t epoch);
    bool discard(std::uint64_t id, std::uint64_t epoch);

    lock_table& locks_;
    services const shard_;
    std::atomic<ticket> generation_{0};  // It is odd while a commit record is under way.
    std::atomic<bool> may_have_work_{true};
    std::atomic<int> finishing_sessions_{0};
    std::size_t slice_keys_ = 256;  // The merge lock guards it.
};

/// Returns the writes in the blocks that `part` stores.
storage::write_batch writes_in_part(storage::write_batch const& part);

}  // namespace phantomdb::mvcc::staging
