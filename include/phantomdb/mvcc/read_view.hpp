/// @file Defines `read_view`, what a statement sees: a snapshot of the store below the transaction's own writes.
#pragma once

#include <phantomdb/mvcc/view_scan.hpp>
#include <phantomdb/storage/column_cursor.hpp>
#include <phantomdb/storage/routed_rows.hpp>

#include <algorithm>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::mvcc {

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
    bool looks_split() const { return codec::looks_split(bytes_); }
    storage::stored_value release() { return {bytes_, 0, std::move(pin_)}; }
    std::string_view operator*() const { return bytes_; }
    std::string_view const* operator->() const { return &bytes_; }
    friend bool operator==(found_value const& a, std::string_view b) { return a.there_ && a.bytes_ == b; }
    friend bool operator==(found_value const& a, std::nullopt_t) { return !a.there_; }

private:
    bool there_ = false;
    std::string_view bytes_;
    storage::byte_pin pin_;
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
    found_value get(std::string_view key, codec::wanted_values wanted = {}) const {
        found_value found = get_stored(key);
        if (found.looks_split()) [[unlikely]]
            join(key, found, wanted);
        return found;
    }

    /// Restores a split row that was read in this state.
    [[gnu::noinline]] void join(std::string_view key, storage::stored_value& stored,
                                codec::wanted_values wanted) const {
        join_row(key, stored, widened(wanted), [&](std::string_view from, std::string_view to, std::string& into) {
            stored_scan<Store, true>(base_, own_, from, to, nullptr).append_values(into);
        });
    }
    [[gnu::noinline]] void join(std::string_view key, found_value& found, codec::wanted_values wanted) const {
        std::optional<storage::stored_value> stored = found.release();
        join(key, *stored, wanted);
        found = std::move(stored);
    }

    /// Returns the value as it is stored.
    [[gnu::always_inline]] found_value get_stored(std::string_view key) const {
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
    void get_many(std::span<std::string_view const> keys, std::span<std::optional<storage::stored_value>> out,
                  codec::wanted_values wanted = {}) const {
        if (own_.erased() != nullptr && !keys.empty() && own_.hides(keys.front())) [[unlikely]] {
            // The erased pages may be damaged.
            for (std::size_t i = 0; i < keys.size(); ++i)
                out[i] = own_.hides(keys[i]) ? std::nullopt : base_.get(keys[i]);
        } else if constexpr (requires { base_.get_many(keys, out); }) {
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
        for (std::size_t i = 0; !wanted.is_raw && i < keys.size(); ++i) {
            if (out[i] && codec::looks_split(out[i]->value)) join(keys[i], *out[i], wanted);
        }
    }

    /// The entries of [from, to) in rising order; empty `to`: to the end.
    scan_type scan(std::string_view from, std::string_view to, codec::wanted_values wanted = {}) const {
        return {base_, own_, from, to, reads_, widened(wanted)};
    }
    /// The same in falling order.
    backward_scan_type scan_backward(std::string_view from, std::string_view to,
                                     codec::wanted_values wanted = {}) const {
        return {base_, own_, from, to, reads_, widened(wanted)};
    }

    /// Returns null if the keys have to be read by `scan`, as they do once the transaction has written some. The cursor
    /// does not restore split rows, and SERIALIZABLE counts the whole range as read.
    std::unique_ptr<storage::column_cursor> columns(storage::column_request const& request) const {
        std::unique_ptr<storage::column_cursor> cursor;
        if constexpr (requires { base_.columns(request); }) {
            if (!has_unstored_writes(request.from, request.to)) cursor = base_.columns(request);
        }
        if (cursor != nullptr && reads_ != nullptr)
            reads_->stretch_to(reads_->add_span(request.from, request.to), request.to);
        return cursor;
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

    /// Makes readers get even the large values that they do not request. The debugger shows whole rows.
    void read_all_values() { reads_all_values_ = true; }

    /// With several Raft groups, this is only the position in the log of the root group.
    storage::lsn_type lsn() const { return base_.lsn(); }
    /// See `storage::state_of`.
    std::uint64_t state() const { return storage::state_of(base_); }
    typename Store::snapshot_type const& base() const { return base_; }
    own_writes const& own() const { return own_; }

private:
    codec::wanted_values widened(codec::wanted_values wanted) const {
        return reads_all_values_ ? codec::wanted_values() : wanted;
    }

    typename Store::snapshot_type base_;
    own_writes own_;
    read_set* reads_ = nullptr;
    bool reads_all_values_ = false;
};

}  // namespace phantomdb::mvcc
