/// @file Defines `commit_queue`, the commits on their way from the log to the store, and what SERIALIZABLE transactions are held to.
///
/// 1. `enter`: a SERIALIZABLE transaction is held against everything that entered the log since its snapshot; then the batch takes
///    its place in the log and here, in one step, so that both have the same order.
/// 2. `due`: whoever applies (mvcc/applier.hpp) gets what comes next.
/// 3. `applied`: a commit is forgotten once the store has it and no SERIALIZABLE transaction is left that began before it.
///    Once the large commits that are kept reach 8 MB, only the key ranges of further ones are kept.
///
/// A SERIALIZABLE transaction that is held (mvcc/held_transactions.hpp) cannot be refused any more. It is validated when it is prepared;
/// from then on the others give way: `protect`.
///
/// Where the log is a group's, what other nodes commit does not come by here: a transaction commits only in the epoch in which it
/// began, and in that time nobody else writes.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/mvcc/late_writes.hpp>
#include <phantomdb/mvcc/read_set.hpp>
#include <phantomdb/storage/write_batch.hpp>

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <deque>
#include <exception>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::mvcc {

struct queued_commit {
    storage::lsn_type lsn;
    std::shared_ptr<storage::write_batch const> batch;
    added_keys added{};
};

/// What a held SERIALIZABLE transaction has read, and will write.
struct held_footprint {
    read_set reads;
    storage::write_batch writes;
    bool may_be_committed = false;  ///< It is prepared in several Raft groups, so its writes may count already.
};

/// Any thread may call anything. There is one mutex, taken after all others of a shard; with it held, the log is appended to and
/// asked what it knows, and the store gives snapshots.
class commit_queue {
public:
    /// Everything up to `applied` is in the store, and nobody needs any more what was here.
    void begin_behind(storage::lsn_type applied);
    /// Forgets what is here, of epochs before: who waits for one of these cannot commit any more.
    void begin_epoch();

    // ---- committing ----

    /// Takes a commit in, and returns its place in the log, which `append()` gives. `reads`, null below SERIALIZABLE, is what the
    /// transaction has read in `snapshot`. Throws serialization_failure where somebody has changed that since, what `append`
    /// throws, and after `store_failed` what that says; then nothing has happened. O(changes committed since the snapshot).
    template <class Append>
    storage::lsn_type enter(std::shared_ptr<storage::write_batch const> const& batch, storage::lsn_type snapshot,
                            read_set const* reads, Append&& append, added_keys added = {}) {
        std::lock_guard const hold(mutex_);
        if (broken_ != nullptr) throw_broken();
        if (reads != nullptr) validate(*reads, snapshot, *batch);
        commits_.push_back({0, batch, std::move(added)});  // needs memory, so before the log has it
        try {
            storage::lsn_type const lsn = commits_.back().lsn = append();
            if (lsn == 0) commits_.pop_back();  // The commit has withdrawn.
            return lsn;
        } catch (...) {
            commits_.pop_back();
            throw;
        }
    }

    /// Returns once a commit that was inside `enter` has left it.
    void await_entering() { std::lock_guard const hold(mutex_); }

    /// Validates as `enter` does. Until `unprotect`, no SERIALIZABLE transaction commits a change of what this one has read. Held ones
    /// may commit in any order, so it must not have read what one of them writes, either. Throws serialization_failure.
    void protect(std::shared_ptr<held_footprint const> const& footprint, storage::lsn_type snapshot);
    /// For one that was validated before a restart, or by another node.
    void protect_again(std::shared_ptr<held_footprint const> const& footprint);
    void unprotect(std::shared_ptr<held_footprint const> const& footprint);

    /// A SERIALIZABLE transaction begins and reads the snapshot that `newest()` gives. What is committed from then on is kept until
    /// it ends.
    template <class Newest>
    auto begin_serializable(std::uint64_t id, Newest&& newest) {
        std::lock_guard const hold(mutex_);
        auto snapshot = newest();
        serializable_.emplace(id, snapshot.lsn());
        return snapshot;
    }
    /// Keeps the commits behind `lsn` for transactions that do not call `begin_serializable`. From then on, validation
    /// fails for an older snapshot. The position never moves back, and the first call sets it to the present.
    void keep_from(storage::lsn_type lsn);
    void end_serializable(std::uint64_t id);
    std::uint64_t serialization_failures() const { return serialization_failures_.load(std::memory_order_relaxed); }

    // ---- applying: by one thread at a time ----

    /// What is to be applied for `lsn`, which the log holds, to be visible, and what is durable behind it; moves `lsn` there. Empty
    /// where the store has it. Throws after `store_failed`. The result reuses the memory of `group`, which is empty.
    template <class Log>
    std::vector<queued_commit> due(storage::lsn_type& lsn, Log const& log, std::vector<queued_commit> group = {}) {
        std::lock_guard const hold(mutex_);
        if (broken_ != nullptr) throw_broken();
        if (applied_ >= lsn) return group;
        lsn = std::max(lsn, log.durable());  // the others of this group find theirs done
        auto const first = std::upper_bound(commits_.begin(), commits_.end(), applied_,
                                            [](auto at, queued_commit const& commit) { return at < commit.lsn; });
        for (auto commit = first; commit != commits_.end() && commit->lsn <= lsn; ++commit) {
            if (!log.is_refused(commit->lsn)) group.push_back(*commit);
        }
        return group;
    }
    /// The store has everything up to `lsn`.
    void applied(storage::lsn_type lsn) {
        std::lock_guard const hold(mutex_);
        storage::lsn_type const before = std::exchange(applied_, std::max(applied_, lsn));
        forget_old_commits();
        if (!serializable_.empty()) [[unlikely]]
            shorten_large_commits(before);
    }
    /// Drops an applied commit that SERIALIZABLE transactions need not be validated against.
    void forget(storage::write_batch const& batch);

    /// The store has thrown the exception that is being handled, and lacks commits that the log has. What comes behind them must not
    /// be applied, so from now on this throws, and so does who commits or applies, until the database is opened again.
    [[noreturn]] void store_failed();

private:
    /// Refuses a transaction that has read what others have changed since its snapshot, or that changes what a held one has read.
    void validate(read_set const& reads, storage::lsn_type snapshot, storage::write_batch const& writes);
    void refuse_if_read(read_set const& reads, storage::write_batch const& writes, char const* detail,
                        std::vector<std::string> const* added = nullptr);

    static bool only_packs_postings(storage::write_batch const& writes);

    [[noreturn]] void throw_broken() const;

    void forget_old_commits() {
        storage::lsn_type needed_from = applied_;
        for (auto const& [id, snapshot] : serializable_) needed_from = std::min(needed_from, snapshot);
        while (!commits_.empty() && commits_.front().lsn <= needed_from) commits_.pop_front();
    }

    /// Looks at the commits that were applied behind `before`. Ranges can cause more failures, but never fewer.
    [[gnu::noinline]] void shorten_large_commits(storage::lsn_type before) noexcept;

    static constexpr std::uint64_t horizon_id = ~std::uint64_t{0};  // `keep_from` uses it in `serializable_`.

    std::mutex mutex_;
    std::map<storage::lsn_type, std::size_t> whole_bytes_;     // It has the sizes of large commits that stay whole.
    std::deque<queued_commit> commits_;                        // by LSN
    std::map<std::uint64_t, storage::lsn_type> serializable_;  // transactions at work, and what they read
    std::vector<std::shared_ptr<held_footprint const>> held_;
    storage::lsn_type applied_ = 0, kept_from_ = 0;
    std::exception_ptr broken_;
    std::atomic<std::uint64_t> serialization_failures_{0};
};

}  // namespace phantomdb::mvcc
