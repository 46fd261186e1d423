/// @file Defines the scans of a `read_view`.
#pragma once

#include <phantomdb/mvcc/own_writes.hpp>
#include <phantomdb/mvcc/read_set.hpp>
#include <phantomdb/mvcc/row_joiner.hpp>
#include <phantomdb/storage/entry_run.hpp>
#include <phantomdb/storage/object_keys.hpp>

#include <algorithm>
#include <array>
#include <memory>
#include <span>
#include <string>
#include <utility>
#include <vector>

namespace phantomdb::mvcc {

/// Reads the entries of a span in rising (or, `Forward` false, falling) order of their keys, own writes merged in.
/// What a call gives out is borrowed until the next call. It comes from at most one step of the store's cursor, which may give
/// up a page when it moves on; own writes are copied if they have spilled.
template <storage::ordered_store Store, bool Forward>
class stored_scan {
public:
    stored_scan(typename Store::snapshot_type base, own_writes own, std::string_view from, std::string_view to,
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
            if (own_writes_.erased() != nullptr) [[unlikely]]
                rest_is_erased_ = is_all_erased();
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

    /// Returns a scan of other keys in the same state, which SERIALIZABLE does not track.
    stored_scan<Store, true> beside(std::string_view from, std::string_view to) const {
        return {base_snapshot_, own_writes_, from, to, nullptr};
    }

    /// Appends the remaining values to `into`.
    void append_values(std::string& into) {
        std::array<storage::slice, 16> entries;
        while (std::size_t const count = next_chunk(entries)) {
            for (std::size_t i = 0; i < count; ++i) into += entries[i].value;
        }
    }

    /// Returns true if no row of the span has chunks. It asks no other node.
    bool lacks_chunks() const {
        if constexpr (requires { base_snapshot_.routed(); }) {
            if (base_snapshot_.routed() != nullptr && !base_snapshot_.routed()->has_all_here()) return false;
        }
        if (to_.empty() || codec::is_chunk_key(to_)) return false;
        storage::slice first;
        // The last object is searched to its end, because a bound can lie between a row's key and those of its chunks.
        std::string const end =
            codec::chunk_prefix(to_.size() > 4 ? storage::object_end(storage::object_of(to_)) : to_);
        try {
            return beside(codec::chunk_prefix(from_), end).next_chunk({&first, 1}) == 0;
        } catch (error const& failure) {
            if (failure.code != errc::data_corrupted) throw;
            return false;  // Only the rows with damaged chunks fail.
        }
    }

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

    /// After TRUNCATE or REINDEX, the stored pages must not matter, because they may be damaged.
    [[gnu::noinline]] bool is_all_erased() const {
        storage::erased_span const* const span = own_writes_.erased()->find(from_);
        return span != nullptr && (span->to.empty() || (!to_.empty() && to_ <= span->to));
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

/// A `stored_scan` that restores split rows. What a call returns is borrowed until the next call.
template <storage::ordered_store Store, bool Forward>
class view_scan {
public:
    view_scan(typename Store::snapshot_type const& base, own_writes const& own, std::string_view from,
              std::string_view to, read_set* reads, codec::wanted_values wanted = {})
        : stored_(base, own, from, to, reads), wanted_(wanted) {}

    /// Fills `out` with the next entries. Returns 0 only at the end.
    std::size_t next_chunk(std::span<storage::slice> out) {
        if (joiner_ == nullptr || !joiner_->has_more()) {
            std::size_t const count = stored_.next_chunk(out);
            if (wanted_.is_raw || !takes_split_rows(out.first(count))) return count;
        }
        return static_cast<std::size_t>(std::ranges::copy(joined(out.size()), out.begin()).out - out.begin());
    }

    /// Returns the next entries, without listing them if they are in one page. It is empty only at the end.
    storage::entry_run next_run()
        requires Forward
    {
        if (joiner_ == nullptr || !joiner_->has_more()) {
            storage::entry_run const run = stored_.next_run();
            if (wanted_.is_raw || !takes_split_rows(run)) return run;
        }
        return joined(SIZE_MAX);
    }

    /// Reads one entry. Returns false at the end.
    bool next(storage::slice& out) { return next_chunk({&out, 1}) == 1; }

private:
    /// A long scan stops testing its rows if one lookup shows that none is split.
    static constexpr std::size_t rows_before_lookup = 256;

    /// Returns whether the batch has a split row, in which case it is now the joiner's.
    template <class Batch>
    bool takes_split_rows(Batch const& batch) {
        for (storage::slice const entry : batch) {
            if (codec::looks_split(entry.value)) [[unlikely]]
                return take(batch), true;
        }
        if (tested_ >= rows_before_lookup) return false;
        tested_ += batch.size();
        if (tested_ >= rows_before_lookup) [[unlikely]]
            look_for_chunks();
        return false;
    }

    template <class Batch>
    [[gnu::noinline]] void take(Batch const& batch) {
        if (joiner_ == nullptr) joiner_ = std::make_unique<row_joiner>();
        std::vector<storage::slice>& kept = joiner_->begin_batch();
        for (storage::slice const entry : batch) kept.push_back(entry);
    }

    [[gnu::noinline]] void look_for_chunks() { wanted_.is_raw = stored_.lacks_chunks(); }

    [[gnu::noinline]] std::span<storage::slice const> joined(std::size_t most) {
        return joiner_->next(most, wanted_, [&](std::string_view from, std::string_view to, std::string& into) {
            stored_.beside(from, to).append_values(into);
        });
    }

    stored_scan<Store, Forward> stored_;
    codec::wanted_values wanted_;
    std::size_t tested_ = 0;
    std::unique_ptr<row_joiner> joiner_;
};

}  // namespace phantomdb::mvcc
