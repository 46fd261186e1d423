/// @file Defines `held_transactions`: what the held transactions of a shard keep in memory, so that each of them can still commit.
///
/// 1. `add` takes over the locks of a transaction, and has the queue of commits protect what a SERIALIZABLE one has read. Then its
///    records are committed (mvcc/held_records.hpp).
/// 2. Whoever decides takes a `claim`, commits the outcome as an ordinary transaction, and ends the claim with `remove`.
/// 3. The records are the truth. `restore` reads them when a directory is opened and when a node begins to lead, before anybody writes.
#pragma once

#include <phantomdb/mvcc/commit_queue.hpp>
#include <phantomdb/mvcc/held_records.hpp>
#include <phantomdb/mvcc/lock_table.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <utility>

namespace phantomdb::mvcc {

/// Thread-safe. Its mutex is taken before those of the queue and of the lock table, which outlive it.
class held_transactions {
    struct entry;

public:
    held_transactions(lock_table& locks, commit_queue& queue) : locks_(locks), queue_(queue) {}

    /// The sole right to write or erase the records of one transaction, for as long as it lives.
    class claim {
    public:
        claim(claim const&) = delete;
        claim& operator=(claim const&) = delete;
        ~claim() {
            std::lock_guard const hold(all_.mutex_);
            entry_->is_claimed = false;
        }

        held_label const& label() const { return entry_->label; }
        /// The store has no records of it. Its locks are released when the claim ends.
        void remove() {
            std::lock_guard const hold(all_.mutex_);
            auto const found = all_.entries_.find(label().name);
            if (found != all_.entries_.end() && found->second == entry_) all_.entries_.erase(found);
        }

    private:
        friend class held_transactions;
        claim(held_transactions& all, std::shared_ptr<entry> one) : all_(all), entry_(std::move(one)) {
            entry_->is_claimed = true;
        }

        held_transactions& all_;
        std::shared_ptr<entry> entry_;
    };

    /// Takes `owner` (which may be null) unless it throws: duplicate_object, out_of_memory where there are `most` already,
    /// serialization_failure where `content.reads`, read in `snapshot`, cannot be protected.
    claim add(held_label const& label, held_content const& content, std::unique_ptr<lock_owner>& owner,
              storage::lsn_type snapshot, std::size_t most) {
        auto made = make_entry(label, content);
        std::lock_guard const hold(mutex_);
        if (entries_.contains(label.name))
            throw error(errc::duplicate_object, "transaction identifier \"" + label.name + "\" is already in use");
        auto const is_by_user = [](auto const& named) { return !is_group_commit(named.first); };
        if (!is_group_commit(label.name) && std::cmp_greater_equal(std::ranges::count_if(entries_, is_by_user), most)) {
            throw error(errc::out_of_memory, "maximum number of prepared transactions reached")
                .with_hint("Increase max_prepared_transactions (currently " + std::to_string(most) + ").");
        }
        if (content.reads) queue_.protect(made->footprint, snapshot);
        else if (made->footprint) queue_.protect_again(made->footprint);
        entries_.emplace(label.name, made);
        made->owner = std::move(owner);
        if (made->owner) locks_.leave_thread(*made->owner);
        return claim(*this, std::move(made));
    }

    /// Throws undefined_object, and object_not_in_prerequisite_state while somebody else has a claim.
    claim take(std::string_view name) {
        std::lock_guard const hold(mutex_);
        auto const found = entries_.find(name);
        std::string const subject = "prepared transaction with identifier \"" + std::string(name) + "\"";
        if (found == entries_.end()) throw error(errc::undefined_object, subject + " does not exist");
        if (found->second->is_claimed) throw error(errc::object_not_in_prerequisite_state, subject + " is busy");
        return claim(*this, found->second);
    }

    /// Replaces all by those whose records `view` sees; gives the highest number of a transaction among them. Transactions that
    /// hold locks on the same keys must be unable to commit. Throws data_corrupted.
    template <class View>
    std::uint64_t restore(View const& view) {
        entry_map restored;
        std::uint64_t highest = 0;
        for (held_label const& label : held_labels(view, true)) {
            held_content const content = held_content_of(view, label.name);
            auto& made = restored[label.name] = make_entry(label, content);
            made->owner = std::make_unique<lock_owner>(label.transaction);
            highest = std::max(highest, label.transaction);
            for (auto const& [key, mode] : content.locks) locks_.impose(*made->owner, key, mode);
            if (made->footprint) queue_.protect_again(made->footprint);
        }
        std::lock_guard const hold(mutex_);
        entries_.swap(restored);
        return highest;
    }

    /// Adds one whose records have just been committed by another transaction, which still holds the same locks.
    void adopt(held_label const& label, held_content const& content) {
        auto made = make_entry(label, content);
        made->owner = std::make_unique<lock_owner>(label.transaction);
        for (auto const& [key, mode] : content.locks) locks_.impose(*made->owner, key, mode);
        if (made->footprint) queue_.protect_again(made->footprint);
        std::lock_guard const hold(mutex_);
        entries_[label.name] = std::move(made);
    }

    /// For a node that takes no writes any more: another one may decide, and nobody here would hear of it.
    void forget_all() {
        std::lock_guard const hold(mutex_);
        entries_.clear();
    }

private:
    struct entry {
        explicit entry(held_transactions& in) : all(in) {}
        ~entry() {
            if (footprint) all.queue_.unprotect(footprint);
            if (owner) all.locks_.release_all(*owner);
        }

        held_transactions& all;
        held_label label;
        std::unique_ptr<lock_owner> owner;
        std::shared_ptr<held_footprint const> footprint;  // It is null below SERIALIZABLE, except in a group commit.
        bool is_claimed = false;
    };
    using entry_map = std::map<std::string, std::shared_ptr<entry>, std::less<>>;

    std::shared_ptr<entry> make_entry(held_label const& label, held_content const& content) {
        auto made = std::make_shared<entry>(*this);
        made->label = label;
        if (content.reads || is_group_commit(label.name)) {
            made->footprint = std::make_shared<held_footprint const>(
                held_footprint{content.reads.value_or(read_set()), storage::write_batch::from_bytes(content.writes),
                               is_group_commit(label.name)});
        }
        return made;
    }

    lock_table& locks_;
    commit_queue& queue_;
    std::mutex mutex_;
    entry_map entries_;
};

}  // namespace phantomdb::mvcc
