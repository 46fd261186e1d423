/// @file Defines how `commit_queue` validates SERIALIZABLE transactions and keeps the commits that they need.
#pragma once

#include <phantomdb/mvcc/commit_queue.hpp>
#include <phantomdb/mvcc/key_ranges.hpp>
#include <phantomdb/mvcc/staging/records.hpp>

namespace phantomdb::mvcc {

void commit_queue::begin_behind(storage::lsn_type applied) {
    std::lock_guard const hold(mutex_);
    applied_ = applied;
    commits_.clear();
}

void commit_queue::begin_epoch() {
    std::lock_guard const hold(mutex_);
    if (kept_from_ != 0) kept_from_ = serializable_[horizon_id] = applied_;
    commits_.clear();
}

void commit_queue::protect(std::shared_ptr<held_footprint const> const& footprint, storage::lsn_type snapshot) {
    std::lock_guard const hold(mutex_);
    validate(footprint->reads, snapshot, footprint->writes);
    for (auto const& other : held_)
        refuse_if_read(footprint->reads, other->writes, "A prepared transaction changes what this one has read.");
    held_.push_back(footprint);
}

void commit_queue::protect_again(std::shared_ptr<held_footprint const> const& footprint) {
    std::lock_guard const hold(mutex_);
    held_.push_back(footprint);
}

void commit_queue::unprotect(std::shared_ptr<held_footprint const> const& footprint) {
    std::lock_guard const hold(mutex_);
    std::erase(held_, footprint);
}

void commit_queue::keep_from(storage::lsn_type lsn) {
    std::lock_guard const hold(mutex_);
    kept_from_ = kept_from_ == 0 ? std::max<storage::lsn_type>(applied_, 1) : std::max(kept_from_, lsn);
    serializable_[horizon_id] = kept_from_;
    forget_old_commits();
}

void commit_queue::end_serializable(std::uint64_t id) {
    std::lock_guard const hold(mutex_);
    serializable_.erase(id);
    forget_old_commits();
}

void commit_queue::forget(storage::write_batch const& batch) {
    std::lock_guard const hold(mutex_);
    auto const commit = std::find_if(commits_.rbegin(), commits_.rend(),
                                     [&](queued_commit const& c) { return c.batch.get() == &batch; });
    if (commit != commits_.rend()) commits_.erase(std::next(commit).base());
}

void commit_queue::store_failed() {
    std::lock_guard const hold(mutex_);
    if (broken_ == nullptr) broken_ = std::current_exception();
    throw_broken();
}

void commit_queue::validate(read_set const& reads, storage::lsn_type snapshot, storage::write_batch const& writes) {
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

void commit_queue::refuse_if_read(read_set const& reads, storage::write_batch const& writes, char const* detail,
                                  std::vector<std::string> const* added) {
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
    auto const check_span = [&](std::string_view from, std::string_view to) { refuse_if(reads.overlaps(from, to)); };
    writes.for_each(check, check, check_span);
    staging::for_each_staged_range(writes, check_span);
}

bool commit_queue::only_packs_postings(storage::write_batch const& writes) {
    std::string const notice = notice_prefix(notice_kind::packing);
    bool has_notice = false;
    auto const ignore = [](auto&&...) {};
    writes.for_each(ignore, [&](std::string_view key) { has_notice |= key == notice; }, ignore);
    return has_notice;
}

void commit_queue::throw_broken() const {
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

void commit_queue::shorten_large_commits(storage::lsn_type before) noexcept {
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

}  // namespace phantomdb::mvcc
