/// @file Defines `read_view`, what a statement sees: a snapshot of the store below the transaction's own writes.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/mvcc/read_set.hpp>
#include <phantomdb/storage/entry_run.hpp>
#include <phantomdb/storage/ordered_store.hpp>
#include <phantomdb/storage/span_set.hpp>
#include <phantomdb/storage/write_tree.hpp>

#include <algorithm>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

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

/// A value, or that there is none. The bytes live as long as this object (a page that holds them is pinned) and the view or
/// transaction it came from.
class found_value {
public:
    found_value() = default;
    found_value(std::optional<storage::stored_value>&& found)  // NOLINT: this is what it is for
        : there_(found.has_value()) {
        if (there_) bytes_ = found->value, pin_ = std::move(found->pin);
    }

    explicit operator bool() const { return there_; }
    bool has_value() const { return there_; }
    std::string_view operator*() const { return bytes_; }
    std::string_view const* operator->() const { return &bytes_; }
    friend bool operator==(found_value const& a, std::string_view b) { return a.there_ && a.bytes_ == b; }
    friend bool operator==(found_value const& a, std::nullopt_t) { return !a.there_; }

private:
    bool there_ = false;
    std::string_view bytes_;
    storage::byte_pin pin_;
};

/// Reads the entries of a span in rising (or, `Forward` false, falling) order of their keys, own writes merged in.
/// What a call gives out is borrowed until the next call. It comes from at most one step of the store's cursor, which may give
/// up a page when it moves on; own writes are copied if they have spilled.
template <storage::ordered_store Store, bool Forward>
class view_scan {
public:
    view_scan(typename Store::snapshot_type base, own_writes own, std::string_view from, std::string_view to,
              read_set* reads)
        : base_snapshot_(std::move(base)),
          own_writes_(std::move(own)),
          from_(from),
          to_(to),
          base_(open_base(from, to)),
          reads_(reads) {
        place(base_);
        if (own_writes_) {
            own_ = own_writes_->cursor();
            place(own_);
        }
        if (reads_ != nullptr) span_ = reads_->add_span(from_, to_);
    }

    /// Fills `out` with the next entries, as many as are at hand; 0 at the end only.
    std::size_t next_chunk(std::span<storage::slice> out) {
        std::size_t n = 0;
        bool stored = false;  // `out` has entries of the store: its cursor must stay where it is
        own_.end_loans();
        while (n < out.size() && (n == 0 || !own_.has_lent_much())) {
            if (!own_in_span()) {
                if (!stored) n += take_stored(out.subspan(n), end_of_span());
                break;
            }
            std::string_view const stop = own_.key();
            if (!stored) {
                std::size_t const taken = take_stored(out.subspan(n), stop);
                n += taken;
                stored = taken > 0;
                if constexpr (!Forward) {
                    if (stored && out[n - 1].key == stop) --n, stored = taken > 1;  // our own entry replaces it
                }
                if (n == out.size()) break;
            }
            if (stored_is_valid()) {
                std::string_view const next = base_.key();
                if (Forward ? next < stop : next > stop) break;
                if (next == stop) {
                    if (stored) break;
                    step(base_);
                }
            }
            if (shows_value(own_.lsn(), base_snapshot_, own_.key())) out[n++] = own_.lend();
            step(own_);
        }
        if (reads_ != nullptr) remember(n > 0 ? out[n - 1].key : std::string_view(), n == 0);
        return n;
    }

    /// The next entries that lie side by side; empty at the end only.
    storage::entry_run next_run()
        requires Forward
    {
        for (;;) {
            bool const own = own_in_span();
            storage::entry_run run = stored_run(own ? own_.key() : end_of_span());
            if (run.size() == 0 && own) {
                if (stored_is_valid() && base_.key() == own_.key()) step(base_);
                bool const written = shows_value(own_.lsn(), base_snapshot_, own_.key());
                run = own_.next_run({}, 1);
                if (!written) continue;
            }
            if (reads_ != nullptr) {
                remember(run.size() > 0 ? run.back().key : std::string_view(), run.size() == 0);
            }
            return run;
        }
    }

    /// The next entry alone; false at the end.
    bool next(storage::slice& out) { return next_chunk({&out, 1}) == 1; }

private:
    typename Store::cursor_type open_base(std::string_view from, std::string_view to) const {
        if constexpr (requires { base_snapshot_.cursor(from, to); }) return base_snapshot_.cursor(from, to);
        else return base_snapshot_.cursor();
    }

    template <class Cursor>
    void place(Cursor& cursor) {
        if (Forward) {
            cursor.seek(from_);
        } else {
            cursor.seek_before(to_);
        }
    }

    bool own_in_span() const {
        if (!own_.valid()) return false;
        return Forward ? to_.empty() || own_.key() < to_ : own_.key() >= from_;
    }

    std::string_view end_of_span() const { return Forward ? std::string_view(to_) : std::string_view(from_); }

    storage::entry_run stored_run(std::string_view stop) {
        if (own_writes_.erased() != nullptr && !leave_erased(stop)) return {};
        if constexpr (requires { base_.next_run(stop); }) {
            return base_.next_run(stop);
        } else {
            listed_.resize(most_listed);
            return std::span<storage::slice const>(listed_.data(), base_.next_chunk(listed_, stop));
        }
    }

    std::size_t take_stored(std::span<storage::slice> out, std::string_view stop) {
        if (own_writes_.erased() != nullptr && !leave_erased(stop)) return 0;
        if constexpr (Forward) return base_.next_chunk(out, stop);
        else return base_.prev_chunk(out, stop);
    }

    bool stored_is_valid() const { return !rest_is_erased_ && base_.valid(); }

    /// Moves the store's cursor out of what the transaction has erased, and `stop` to where the next such span begins, if that is
    /// nearer. False where nothing of the store is left.
    bool leave_erased(std::string_view& stop) {
        auto const& spans = own_writes_.erased()->spans();
        while (stored_is_valid()) {
            std::string_view const key = base_.key();
            auto const above = std::upper_bound(spans.begin(), spans.end(), key,
                                                [](std::string_view k, auto const& span) { return k < span.from; });
            if (above == spans.begin() || !std::prev(above)->covers(key)) {
                if constexpr (Forward) {
                    if (above != spans.end() && (stop.empty() || stop > above->from)) stop = above->from;
                } else {
                    if (above != spans.begin() && std::prev(above)->to > stop) stop = std::prev(above)->to;
                }
                return true;
            }
            std::string const& end = Forward ? std::prev(above)->to : std::prev(above)->from;
            if (end.empty()) {
                rest_is_erased_ = true;
            } else if constexpr (Forward) {
                base_.seek(end);
            } else {
                base_.seek_before(end);
            }
        }
        return false;
    }

    template <class Cursor>
    static void step(Cursor& cursor) {
        if constexpr (Forward) cursor.next();
        else cursor.prev();
    }

    /// Everything up to `last` was read, or up to the end of the span.
    void remember(std::string_view last, bool at_end) {
        if constexpr (Forward) {
            reads_->stretch_to(span_, at_end ? to_ : std::string(last) + '\0');
        } else {
            reads_->stretch_from(span_, at_end ? std::string_view(from_) : last);
        }
    }

    typename Store::snapshot_type base_snapshot_;
    own_writes own_writes_;
    std::string from_, to_;
    typename Store::cursor_type base_;
    storage::write_cursor own_;
    read_set* reads_;
    std::size_t span_ = 0;
    bool rest_is_erased_ = false;  // from where `base_` is, by the transaction
    static constexpr std::size_t most_listed = 256;
    std::vector<storage::slice> listed_;  // for stores whose cursors have no runs
};

/// A state to read, unchanged by whatever is written later. O(1) to make and copy. Threads: one at a time under
/// SERIALIZABLE, else any. May be read after its transaction has ended, except under SERIALIZABLE; not after its shard.
template <storage::ordered_store Store>
class read_view {
public:
    using scan_type = view_scan<Store, true>;
    using backward_scan_type = view_scan<Store, false>;

    read_view() = default;
    read_view(typename Store::snapshot_type base, own_writes own, read_set* reads)
        : base_(std::move(base)), own_(std::move(own)), reads_(reads) {}

    /// The value under `key`. O(log n).
    found_value get(std::string_view key) const {
        if (reads_ != nullptr) reads_->add_key(key);
        if (own_) {
            if (auto mine = own_->get(key)) {
                if (!shows_value(mine->lsn, base_, key)) return {};
                return mine;
            }
            if (own_.hides(key)) return {};
        }
        return base_.get(key);
    }

    /// `get` for many keys; cheaper than one by one where the store can fetch them together. What is found stays pinned as
    /// long as `out` has it.
    void get_many(std::span<std::string_view const> keys, std::span<std::optional<storage::stored_value>> out) const {
        if constexpr (requires { base_.get_many(keys, out); }) {
            base_.get_many(keys, out);
        } else {
            for (std::size_t i = 0; i < keys.size(); ++i) out[i] = base_.get(keys[i]);
        }
        for (std::size_t i = 0; i < keys.size(); ++i) {
            if (reads_ != nullptr) reads_->add_key(keys[i]);
            if (!own_) continue;
            if (auto mine = own_->get(keys[i])) {
                if (!shows_value(mine->lsn, base_, keys[i])) out[i].reset();
                else out[i] = std::move(mine);
            } else if (own_.hides(keys[i])) {
                out[i].reset();
            }
        }
    }

    /// The entries of [from, to) in rising order; empty `to`: to the end.
    scan_type scan(std::string_view from, std::string_view to) const { return {base_, own_, from, to, reads_}; }
    /// The same in falling order.
    backward_scan_type scan_backward(std::string_view from, std::string_view to) const {
        return {base_, own_, from, to, reads_};
    }

    /// Whether own writes or a staged commit may make a key of [from, to) differ from what the nodes store. `to` is not empty.
    bool has_unstored_writes(std::string_view from, std::string_view to) const {
        if constexpr (requires { base_.routed(); }) {
            if (base_.routed() != nullptr && base_.routed()->has_staged_writes(from, to)) return true;
        }
        if (!own_) return false;
        auto const overlaps = [&](auto const& span) { return span.from < to && (span.to.empty() || from < span.to); };
        if (own_.erased() != nullptr && std::ranges::any_of(own_.erased()->spans(), overlaps)) return true;
        auto cursor = own_->cursor();
        cursor.seek(from);
        return cursor.valid() && cursor.key() < to;
    }
    /// Whether SERIALIZABLE notes what is read here.
    bool is_tracked() const { return reads_ != nullptr; }

    /// About how many keys [from, to) has; own writes are left out. For the planner.
    std::uint64_t estimate(std::string_view from, std::string_view to) const { return base_.count(from, to); }

    /// For reads that are only wanted if they neither wait nor fail: false where nodes that have keys of [from, to) do not answer.
    bool is_reachable(std::string_view from, std::string_view to) const {
        if constexpr (requires { base_.routed(); })
            return base_.routed() == nullptr || base_.routed()->is_reachable(from, to);
        else return true;
    }

    storage::lsn_type lsn() const { return base_.lsn(); }
    typename Store::snapshot_type const& base() const { return base_; }
    own_writes const& own() const { return own_; }

private:
    typename Store::snapshot_type base_;
    own_writes own_;
    read_set* reads_ = nullptr;
};

}  // namespace phantomdb::mvcc
