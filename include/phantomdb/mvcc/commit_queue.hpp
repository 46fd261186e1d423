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
#include <phantomdb/mvcc/key_ranges.hpp>
#include <phantomdb/mvcc/late_writes.hpp>
#include <phantomdb/mvcc/notice_keys.hpp>
#include <phantomdb/mvcc/read_set.hpp>
#include <phantomdb/mvcc/staging/records.hpp>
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
    void begin_behind(storage::lsn_type applied) {
        std::lock_guard const hold(mutex_);
        applied_ = applied;
        commits_.clear();
    }
    /// Forgets what is here, of epochs before: who waits for one of these cannot commit any more.
    void begin_epoch() {
        std::lock_guard const hold(mutex_);
        if (kept_from_ != 0) kept_from_ = serializable_[horizon_id] = applied_;
        commits_.clear();
    }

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
    void protect(std::shared_ptr<held_footprint const> const& footprint, storage::lsn_type snapshot) {
        std::lock_guard const hold(mutex_);
        validate(footprint->reads, snapshot, footprint->writes);
        for (auto const& other : held_)
            refuse_if_read(footprint->reads, other->writes, "A prepared transaction changes what this one has read.");
        held_.push_back(footprint);
    }
    /// For one that was validated before a restart, or by another node.
    void protect_again(std::shared_ptr<held_footprint const> const& footprint) {
        std::lock_guard const hold(mutex_);
        held_.push_back(footprint);
    }
    void unprotect(std::shared_ptr<held_footprint const> const& footprint) {
        std::lock_guard const hold(mutex_);
        std::erase(held_, footprint);
    }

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
    void keep_from(storage::lsn_type lsn) {
        std::lock_guard const hold(mutex_);
        kept_from_ = kept_from_ == 0 ? std::max<storage::lsn_type>(applied_, 1) : std::max(kept_from_, lsn);
        serializable_[horizon_id] = kept_from_;
        forget_old_commits();
    }
    void end_serializable(std::uint64_t id) {
        std::lock_guard const hold(mutex_);
        serializable_.erase(id);
        forget_old_commits();
    }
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
    void forget(storage::write_batch const& batch) {
        std::lock_guard const hold(mutex_);
        auto const commit = std::find_if(commits_.rbegin(), commits_.rend(),
                                         [&](queued_commit const& c) { return c.batch.get() == &batch; });
        if (commit != commits_.rend()) commits_.erase(std::next(commit).base());
    }

    /// The store has thrown the exception that is being handled, and lacks commits that the log has. What comes behind them must not
    /// be applied, so from now on this throws, and so does who commits or applies, until the database is opened again.
    [[noreturn]] void store_failed() {
        std::lock_guard const hold(mutex_);
        if (broken_ == nullptr) broken_ = std::current_exception();
        throw_broken();
    }

private:
    /// Refuses a transaction that has read what others have changed since its snapshot, or that changes what a held one has read.
    void validate(read_set const& reads, storage::lsn_type snapshot, storage::write_batch const& writes) {
        if (snapshot < kept_from_) {
            serialization_failures_.fetch_add(1, std::memory_order_relaxed);
            throw error(errc::serialization_failure, "could not serialize access due to a change of leader")
                .with_hint("The transaction might succeed if retried.");
        }
        for (auto commit = commits_.rbegin(); commit != commits_.rend() && commit->lsn > snapshot; ++commit) {
            if (std::ranges::count(reads.seen_commits, commit->lsn) > 0) continue;
            refuse_if_read(reads, *commit->batch,
                           "A transaction that committed meanwhile has changed what this one has read.",
                           commit->added.get());
        }
        for (auto const& other : held_) {
            refuse_if_read(other->reads, writes, "A prepared transaction has read what this one changes.");
            if (other->may_be_committed)
                refuse_if_read(reads, other->writes, "A committing transaction changes what this one has read.");
        }
    }
    void refuse_if_read(read_set const& reads, storage::write_batch const& writes, char const* detail,
                        std::vector<std::string> const* added = nullptr) {
        if (staging::role_of(writes) == staging::batch_role::invisible) return;
        bool is_exempt = false;
        auto const refuse_if = [&](bool was_read) {
            if (!was_read || is_exempt) return;
            is_exempt = only_packs_postings(writes);
            if (is_exempt) return;
            serialization_failures_.fetch_add(1, std::memory_order_relaxed);
            throw error(errc::serialization_failure,
                        "could not serialize access due to read/write dependencies among transactions")
                .with_detail(detail)
                .with_hint("The transaction might succeed if retried.");
        };
        auto const check = [&](std::string_view key, auto&&...) {
            bool const is_added = added != nullptr && std::binary_search(added->begin(), added->end(), key);
            refuse_if(is_added ? reads.minds_addition(key) : reads.contains(key));
        };
        auto const check_span = [&](std::string_view from, std::string_view to) {
            refuse_if(reads.overlaps(from, to));
        };
        writes.for_each(check, check, check_span);
        staging::for_each_staged_range(writes, check_span);
    }

    static bool only_packs_postings(storage::write_batch const& writes) {
        std::string const notice = notice_prefix(notice_kind::packing);
        bool has_notice = false;
        auto const ignore = [](auto&&...) {};
        writes.for_each(ignore, [&](std::string_view key) { has_notice |= key == notice; }, ignore);
        return has_notice;
    }

    [[noreturn]] void throw_broken() const {
        sqlstate code = errc::out_of_memory;
        std::string message = "commits cannot be applied any more: ";
        try {
            std::rethrow_exception(broken_);
        } catch (error const& e) {
            code = e.code;
            message = e.message.starts_with(message) ? e.message : message + e.message;
        } catch (std::exception const& e) {
            message += e.what();
        }
        throw error(code, std::move(message)).with_hint("The commit log has them. Open the database again.");
    }

    void forget_old_commits() {
        storage::lsn_type needed_from = applied_;
        for (auto const& [id, snapshot] : serializable_) needed_from = std::min(needed_from, snapshot);
        while (!commits_.empty() && commits_.front().lsn <= needed_from) commits_.pop_front();
    }

    /// Looks at the commits that were applied behind `before`. Ranges can cause more failures, but never fewer.
    [[gnu::noinline]] void shorten_large_commits(storage::lsn_type before) noexcept {
        constexpr std::size_t large_bytes = std::size_t{64} << 10, most_whole_bytes = std::size_t{8} << 20;
        if (commits_.empty()) return;
        try {
            for (auto commit = commits_.rbegin(); commit != commits_.rend() && commit->lsn > before; ++commit) {
                std::size_t bytes = commit->batch->bytes().size();
                if (commit->lsn > applied_ || bytes < large_bytes ||
                    staging::role_of(*commit->batch) != staging::batch_role::ordinary)
                    continue;
                whole_bytes_.erase(whole_bytes_.begin(), whole_bytes_.lower_bound(commits_.front().lsn));
                for (auto const& earlier : whole_bytes_) bytes += earlier.second;
                if (bytes <= most_whole_bytes) whole_bytes_[commit->lsn] = commit->batch->bytes().size();
                else commit->batch = std::make_shared<storage::write_batch const>(as_key_ranges(*commit->batch));
            }
        } catch (std::exception const&) {
            return;  // The commit stays whole.
        }
    }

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
