/// @file Defines the cursors that read several sorted layers as one. Spilled write sets and staged commits use them.
#pragma once

#include <phantomdb/base/arena.hpp>
#include <phantomdb/storage/routed_rows.hpp>

#include <string>
#include <vector>

namespace phantomdb::storage {

/// Presents any `ordered_cursor` as a `routed_cursor`.
template <class Cursor>
class cursor_adapter final : public routed_cursor {
public:
    explicit cursor_adapter(Cursor cursor) : cursor_(std::move(cursor)) {}

    std::unique_ptr<routed_cursor> copy() const override { return std::make_unique<cursor_adapter>(cursor_); }
    bool valid() const override { return cursor_.valid(); }
    std::string_view key() const override { return cursor_.key(); }
    std::string_view value() const override { return cursor_.value(); }
    lsn_type lsn() const override { return cursor_.lsn(); }
    void seek(std::string_view to) override { cursor_.seek(to); }
    void seek_before(std::string_view to) override { cursor_.seek_before(to); }
    void next() override { cursor_.next(); }
    void prev() override { cursor_.prev(); }
    entry_run next_run(std::string_view to, unsigned most) override { return cursor_.next_run(to, most); }
    std::size_t next_chunk(std::span<slice> out, std::string_view to) override { return cursor_.next_chunk(out, to); }
    std::size_t prev_chunk(std::span<slice> out, std::string_view from) override {
        return cursor_.prev_chunk(out, from);
    }

private:
    Cursor cursor_;
};

/// Provides runs and chunks for a cursor that moves one entry at a time, by copying the entries.
class stepping_cursor : public routed_cursor {
public:
    stepping_cursor() = default;
    stepping_cursor(stepping_cursor const& other) : routed_cursor(other) {}
    stepping_cursor& operator=(stepping_cursor const&) = delete;

    entry_run next_run(std::string_view to, unsigned most) final;
    std::size_t next_chunk(std::span<slice> out, std::string_view to) final;
    std::size_t prev_chunk(std::span<slice> out, std::string_view from) final;

    /// Returns a copy of the current entry, which is valid until `forget_copies` or the next chunk.
    slice copy_entry() { return {copies_.copy(key()), copies_.copy(value())}; }
    void forget_copies() { copies_.reset(); }
    bool has_many_copies() const { return copies_.reserved() > std::size_t{2} << 20; }

private:
    arena copies_;
    std::vector<slice> run_;
};

/// Merges layers, of which the first that has a key hides the others.
class layered_cursor final : public stepping_cursor {
public:
    /// An entry with this LSN hides its key, and is skipped.
    static constexpr lsn_type tombstone = ~lsn_type{0};

    /// It shows only the keys in [from, to). An empty `to` is unbounded.
    explicit layered_cursor(std::string_view from = {}, std::string_view to = {}) : from_(from), to_(to) {}
    void add_below(std::unique_ptr<routed_cursor> cursor) {
        layers_.push_back({routed_cursor_ptr(std::move(cursor)), {}, false});
    }

    std::unique_ptr<routed_cursor> copy() const override;
    bool valid() const override { return current_ != none; }
    std::string_view key() const override { return layers_[current_].key; }
    std::string_view value() const override { return layers_[current_].cursor->value(); }
    lsn_type lsn() const override { return layers_[current_].cursor->lsn(); }
    void seek(std::string_view to) override;
    void seek_before(std::string_view to) override;
    void next() override;
    void prev() override;

private:
    static constexpr std::size_t none = ~std::size_t{0};
    struct layer {
        routed_cursor_ptr cursor;
        std::string_view key;
        bool is_valid;
    };

    int compare(layer const& a, layer const& b) const {
        return is_forward_ ? a.key.compare(b.key) : b.key.compare(a.key);
    }
    void read_key(layer& source) const;
    void step(layer& source) const;
    void place(std::string const& target, bool is_forward);
    void choose();
    void advance();
    void skip_tombstones();

    std::string from_, to_;
    std::vector<layer> layers_;
    std::size_t current_ = none, runner_up_ = none;  // No other layer is on the current key.
    bool is_forward_ = true;
};

}  // namespace phantomdb::storage
