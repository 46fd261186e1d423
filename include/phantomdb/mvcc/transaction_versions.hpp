/// @file Defines the members by which a `transaction` compares, restores and undoes versions of rows.
#pragma once

#include <phantomdb/mvcc/transaction.hpp>

namespace phantomdb::mvcc {

template <storage::ordered_store Store>
bool transaction<Store>::has_changed_since(view_type const& seen, std::string_view key) const {
    if (fate_since(seen.base(), key) == row_fate::unchanged) return false;
    // The merge of a staged commit writes a row again without its lock, even below this transaction's own version.
    return is_late(key) || !seen.own() || !seen.own()->get(key);
}

template <storage::ordered_store Store>
row_history::outcome transaction<Store>::follow_row(std::string& key, typename Store::snapshot_type const& seen) const {
    if (group_transaction<Store>* const all = groups()) return all->follow_row(key, seen);
    return history().follow(key, seen.lsn(), snapshot_.lsn());
}

template <storage::ordered_store Store>
void transaction<Store>::take_first_snapshot(isolation level) {
    PHANTOMDB_ASSERT(!has_writes());
    if (reads_ != nullptr && link_ == nullptr) host_->end_serializable(id_);
    reads_.reset();
    options_.level = level;
    // Locks are worth something in their own epoch alone.
    if (owner_ == nullptr && link_ == nullptr && !is_admitted_) epoch_ = host_->epoch();
    take_snapshot();
}

template <storage::ordered_store Store>
void transaction<Store>::erase_span(std::string_view from, std::string_view to) {
    writes().erase_span(from, to);
    std::vector<storage::erased_span> spans;
    if (writes_->erased != nullptr) spans = writes_->erased->spans();
    spans.push_back({std::string(from), std::string(to)});
    writes_->erased = std::make_shared<storage::span_set const>(storage::span_set::of(std::move(spans)));
}

template <storage::ordered_store Store>
void transaction<Store>::put_reused(std::string_view key, std::string_view value) {
    write(key, value, reused_mark);
    writes_->may_have_reused_keys = true;
}

template <storage::ordered_store Store>
void transaction<Store>::rollback_to(savepoint_type savepoint) {
    PHANTOMDB_ASSERT(savepoint < savepoints_.size());
    savepoints_.resize(savepoint + 1);
    if (late_ != nullptr) late_->rollback_to(savepoint);
    if (writes_ == nullptr) return;
    writes_->tree.restore(savepoints_.back() ? *savepoints_.back() : writes_->empty);
    writes_->erased = savepoints_.back().erased();
}

template <storage::ordered_store Store>
void transaction<Store>::join(typename Store::snapshot_type const& base, std::string_view key,
                              found_value& found) const {
    view_type(base, own_writes(writes_), nullptr).join(key, found, {});
}

template <storage::ordered_store Store>
std::string transaction<Store>::joined(typename Store::snapshot_type const& base, std::string_view key,
                                       storage::stored_value const& stored) const {
    found_value found = std::optional(stored);
    join(base, key, found);
    return std::string(*found);
}

template <storage::ordered_store Store>
row_fate transaction<Store>::fate_since(typename Store::snapshot_type const& seen, std::string_view key) const {
    if (group_transaction<Store>* const all = groups()) [[unlikely]]
        return defers_read(all->newest(*this), key) ? row_fate::unchanged : all->fate_since(*this, seen, key);
    auto const newest = host_->newest();
    if (newest.lsn() == seen.lsn()) return row_fate::unchanged;
    if (routed(newest) != nullptr && routed(newest)->is_unwritten_since(key, seen.lsn())) return row_fate::unchanged;
    if (defers_read(newest, key)) return row_fate::unchanged;
    if (auto const now = newest.get(key)) return now->lsn > seen.lsn() ? row_fate::changed : row_fate::unchanged;
    return seen.get(key).has_value() ? row_fate::removed : row_fate::unchanged;
}

template <storage::ordered_store Store>
bool transaction<Store>::is_freed_since_snapshot(std::string_view key) const {
    return fate_since(snapshot_, key) == row_fate::removed && !has_written(key);
}

template <storage::ordered_store Store>
bool transaction<Store>::is_newer_than_snapshot(std::string_view key) const {
    if (has_written(key)) return false;
    if (groups() != nullptr) return fate_since(snapshot_, key) == row_fate::changed;
    auto const newest = host_->newest();
    auto const now = newest.get(key);
    return now && now->lsn > snapshot_.lsn();
}

template <storage::ordered_store Store>
void transaction<Store>::keep_reused_mark(std::string_view key) const {
    if (auto const mine = writes_->tree.get(key); mine && mine->lsn == reused_mark) refuse_reused_key();
}

}  // namespace phantomdb::mvcc
