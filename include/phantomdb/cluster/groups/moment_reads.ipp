/// @file Lays commits over a snapshot, and reads pages from the result.
#pragma once

#include <phantomdb/cluster/groups/moment_reads.hpp>
#include <phantomdb/cluster/shards/page_cache.hpp>
#include <phantomdb/cluster/shards/part_cursor.hpp>
#include <phantomdb/mvcc/staging/records.hpp>

#include <algorithm>
#include <map>
#include <memory>

namespace phantomdb::cluster {

bool wanted_keys::contains(std::string_view key) const {
    if (range && key >= range->first && (range->second.empty() || key < range->second)) return true;
    return std::ranges::binary_search(keys, key, std::less<>());
}

bool wanted_keys::overlaps(std::string_view from, std::string_view to) const {
    if (range && (to.empty() || range->first < to) && (range->second.empty() || from < range->second)) return true;
    auto const key = std::ranges::lower_bound(keys, from, std::less<>());
    return key != keys.end() && (to.empty() || *key < to);
}

bool wanted_keys::overlaps(storage::write_batch const& batch) const {
    bool is_written = false;
    auto const on_key = [&](std::string_view key, auto&&...) { is_written = is_written || contains(key); };
    auto const on_span = [&](std::string_view from, std::string_view to) {
        is_written = is_written || overlaps(from, to);
    };
    auto const on_put = [&](std::string_view key, std::string_view value) {
        if (!mvcc::is_keyed_by_time(key) || mvcc::unstamped_place(key, value) == nullptr) return on_key(key);
        // The outcome may give the key any time.
        on_span(key.substr(0, mvcc::feed_prefix_bytes), codec::prefix_end(key.substr(0, mvcc::feed_prefix_bytes)));
    };
    batch.for_each(on_put, on_key, on_span);
    mvcc::staging::for_each_staged_range(batch, on_span);
    return is_written;
}

void add_row(row_page& page, std::string_view key, std::string_view value, storage::lsn_type lsn) {
    codec::append_bytes(page.rows, key);
    codec::append_bytes(page.rows, value);
    codec::append_varint(page.rows, lsn);
}

row_page page_of(storage::database_snapshot const& snapshot, std::string_view from, std::string_view to,
                 bool is_backward, std::uint64_t most_bytes) {
    auto cursor = snapshot.cursor(from, to);
    is_backward ? cursor.seek_before(to) : cursor.seek(from);
    row_page page;
    for (; cursor.valid() && cursor.key() >= from && (to.empty() || cursor.key() < to);
         is_backward ? cursor.prev() : cursor.next()) {
        if (!page.rows.empty() && page.rows.size() >= most_bytes) return page;
        add_row(page, cursor.key(), cursor.value(), cursor.lsn());
    }
    page.is_last = true;
    return page;
}

namespace {

/// Shows a snapshot with the changes of some later commits. It is immutable once `add` is no longer called.
class rows_with_commits final : public storage::routed_rows, private part_source<storage::database_snapshot> {
public:
    explicit rows_with_commits(storage::database_snapshot base) : base_(std::move(base)) {}

    /// Without `wanted`, it takes all changes.
    void add(mvcc::queued_commit const& commit, wanted_keys const* wanted) {
        bool is_used = false;
        auto const on_key = [&](std::string_view key, std::optional<std::string_view> value = {}) {
            if (wanted != nullptr && !wanted->contains(key)) return;
            changes_.insert_or_assign(key, change{value, commit.lsn});
            is_used = true;
        };
        auto const on_span = [&](std::string_view from, std::string_view to) {
            if ((!to.empty() && to <= from) || (wanted != nullptr && !wanted->overlaps(from, to))) return;
            changes_.erase(changes_.lower_bound(from), to.empty() ? changes_.end() : changes_.lower_bound(to));
            erased_.emplace_back(from, to);
            is_used = true;
        };
        commit.batch->for_each(on_key, on_key, on_span);
        if (is_used) batches_.push_back(commit.batch);
    }
    bool empty() const { return batches_.empty(); }

    std::optional<storage::stored_value> get(std::string_view key) const override {
        if (auto const entry = changes_.find(key); entry != changes_.end()) {
            if (!entry->second.value) return std::nullopt;
            return pinned_value(std::string(*entry->second.value), entry->second.lsn);
        }
        return erased_span_of(key) != nullptr ? std::nullopt : base_.get(key);
    }
    void get_many(std::span<std::string_view const> keys,
                  std::span<std::optional<storage::stored_value>> out) const override {
        for (std::size_t i = 0; i < keys.size(); ++i) out[i] = get(keys[i]);
    }
    std::uint64_t count(std::string_view from, std::string_view to) const override { return base_.count(from, to); }
    std::unique_ptr<storage::routed_cursor> cursor(std::string_view from, std::string_view to) const override {
        static shard_limits const limits;
        part_source const& source = *this;
        return std::make_unique<part_cursor<storage::database_snapshot>>(source, limits, from, to);
    }
    bool has_all_here() const override { return true; }
    bool is_reachable(std::string_view, std::string_view) const override { return true; }
    bool is_at_hand(std::string_view) const override { return true; }
    bool is_unwritten_since(std::string_view, storage::lsn_type) const override { return false; }
    routed_rows const* stored_rows() const override { return nullptr; }

private:
    struct change {
        std::optional<std::string_view> value;
        storage::lsn_type lsn = 0;
    };
    using erased_span = std::pair<std::string_view, std::string_view>;

    erased_span const* erased_span_of(std::string_view key) const {
        auto const span = std::ranges::find_if(erased_, [&](erased_span const& one) {
            return key >= one.first && (one.second.empty() || key < one.second);
        });
        return span != erased_.end() ? &*span : nullptr;
    }

    void enter(cursor_part<storage::database_snapshot>& part, bool is_forward, std::size_t page_bytes) const override {
        auto const first = changes_.lower_bound(part.from);
        auto const end = part.to.empty() ? changes_.end() : changes_.lower_bound(part.to);
        row_page page = is_forward
                            ? merge(first, end, part, true, page_bytes)
                            : merge(std::reverse_iterator(end), std::reverse_iterator(first), part, false, page_bytes);
        part.enter_page(std::make_shared<fetched_page>(key_range(part.from, part.to), std::move(page), !is_forward),
                        is_forward);
    }

    /// Moves past erased spans. Returns whether the cursor is on a key of the part afterwards.
    bool settle(storage::database_cursor& cursor, cursor_part<storage::database_snapshot> const& part,
                bool is_forward) const {
        while (cursor.valid() && cursor.key() >= part.from && (part.to.empty() || cursor.key() < part.to)) {
            erased_span const* const span = erased_span_of(cursor.key());
            if (span == nullptr) return true;
            if (is_forward ? span->second.empty() : span->first.empty()) return false;
            is_forward ? cursor.seek(span->second) : cursor.seek_before(span->first);
        }
        return false;
    }

    template <class Iterator>
    row_page merge(Iterator next, Iterator const& end, cursor_part<storage::database_snapshot> const& part,
                   bool is_forward, std::size_t page_bytes) const {
        auto cursor = base_.cursor(part.from, part.to);
        is_forward ? cursor.seek(part.from) : cursor.seek_before(part.to);
        for (row_page page;;) {
            bool const is_stored = settle(cursor, part, is_forward);
            page.is_last = !is_stored && next == end;
            if (page.is_last || (!page.rows.empty() && page.rows.size() >= page_bytes)) return page;
            if (next != end &&
                (!is_stored || (is_forward ? next->first <= cursor.key() : next->first >= cursor.key()))) {
                if (next->second.value) add_row(page, next->first, *next->second.value, next->second.lsn);
                bool const hides_row = is_stored && next->first == cursor.key();
                ++next;
                if (!hides_row) continue;
            } else {
                add_row(page, cursor.key(), cursor.value(), cursor.lsn());
            }
            is_forward ? cursor.next() : cursor.prev();
        }
    }

    storage::database_snapshot const base_;
    std::vector<std::shared_ptr<storage::write_batch const>> batches_;  // The other two borrow from them.
    std::map<std::string_view, change> changes_;
    std::vector<erased_span> erased_;  // They hide keys of the base, but none of `changes_`.
};

}  // namespace

storage::database_snapshot snapshot_of(mvcc::local_shard const& shard, group_moment const& moment,
                                       std::vector<mvcc::queued_commit> const& late, wanted_keys const& wanted) {
    storage::database_snapshot whole = shard.with_staged(moment.base);
    if (moment.later.empty() && late.empty()) return whole;
    // The rows of a staged commit are read from its blocks, which are other keys than the wanted ones.
    bool const may_have_staged = whole.routed() != moment.base.routed();
    auto rows = std::make_shared<rows_with_commits>(moment.base);
    for (mvcc::queued_commit const& commit : moment.later) rows->add(commit, may_have_staged ? nullptr : &wanted);
    if (!may_have_staged) {
        for (mvcc::queued_commit const& commit : late) rows->add(commit, &wanted);
        return rows->empty() ? whole : moment.base.through(std::move(rows));
    }
    if (!rows->empty()) whole = shard.with_staged(moment.base.through(std::move(rows)));

    // A late commit has merged the blocks with its keys only behind the position, so it must lie above them here.
    storage::write_batch shown_records;
    shown_records.erase_span(mvcc::staging::key_of(mvcc::staging::key_kind::record),
                             mvcc::staging::key_of(mvcc::staging::key_kind::owner_lock));
    for (mvcc::queued_commit const& commit : late) {
        rows = std::make_shared<rows_with_commits>(whole);
        rows->add({commit.lsn, std::make_shared<storage::write_batch const>(shown_records)}, nullptr);
        rows->add(commit, nullptr);
        whole = shard.with_staged(moment.base.through(std::move(rows)));
    }
    return whole;
}

}  // namespace phantomdb::cluster
