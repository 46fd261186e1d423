/// @file Defines a transaction's write set, and `own_writes`, a snapshot of it.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/storage/ordered_store.hpp>
#include <phantomdb/storage/span_set.hpp>
#include <phantomdb/storage/write_tree.hpp>

#include <memory>
#include <string_view>
#include <utility>

namespace phantomdb::mvcc {

/// How an entry of a write set is marked, in the place of its LSN.
inline constexpr storage::lsn_type erased_mark = 0;
inline constexpr storage::lsn_type written_mark = 1;
/// The write reuses a unique key that another transaction has freed since the snapshot, which still has the old row.
inline constexpr storage::lsn_type reused_mark = 2;

[[noreturn, gnu::noinline]] inline void refuse_reused_key() {
    throw error(errc::serialization_failure, "could not serialize access due to concurrent delete")
        .with_detail("This transaction reuses the key of a row that is still in its snapshot.")
        .with_hint("Run the transaction again.");
}

/// Throws serialization_failure if `base` has a value under a reused key. The reader would have to see both rows.
template <class Snapshot>
[[gnu::noinline]] void require_single_row(Snapshot const& base, std::string_view key) {
    if (base.get(key)) refuse_reused_key();
}

/// Returns whether an entry of a write set has a value for a reader of `base`.
template <class Snapshot>
bool shows_value(storage::lsn_type mark, Snapshot const& base, std::string_view key) {
    if (mark == reused_mark) [[unlikely]]
        require_single_row(base, key);
    return mark != erased_mark;
}

/// Spans whose keys in the store a transaction has erased as a whole; null: none.
using erased_spans = std::shared_ptr<storage::span_set const>;

/// A transaction's own writes, each with one of the marks above, over the spans it has erased before.
struct write_set {
    storage::write_tree tree;
    storage::write_snapshot empty = tree.snapshot();
    erased_spans erased;
    bool may_have_reused_keys = false;

    /// What the store has under `key` is not seen any more.
    bool hides(std::string_view key) const { return erased != nullptr && erased->find(key) != nullptr; }
};

/// Own writes as they were at one moment; keeps what it shows alive, also beyond the transaction.
class own_writes {
public:
    own_writes() = default;
    explicit own_writes(std::shared_ptr<write_set> const& set) : set_(set) {
        if (set_ == nullptr) return;
        snapshot_ = set_->tree.snapshot();
        erased_ = set_->erased;
    }
    own_writes(own_writes const&) = default;
    own_writes(own_writes&&) noexcept = default;
    own_writes& operator=(own_writes other) noexcept {
        std::swap(set_, other.set_);
        std::swap(snapshot_, other.snapshot_);
        std::swap(erased_, other.erased_);
        return *this;
    }

    explicit operator bool() const { return set_ != nullptr; }
    storage::write_snapshot const& operator*() const { return snapshot_; }
    storage::write_snapshot const* operator->() const { return &snapshot_; }
    erased_spans const& erased() const { return erased_; }
    bool hides(std::string_view key) const { return erased_ != nullptr && erased_->find(key) != nullptr; }

private:
    std::shared_ptr<write_set> set_;  // before the snapshot, which must go first
    storage::write_snapshot snapshot_;
    erased_spans erased_;
};

}  // namespace phantomdb::mvcc
