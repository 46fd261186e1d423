/// @file Declares `write_tree`, which holds a transaction's uncommitted writes in key order.
///
/// It is a `cow_tree` behind a boundary that is not a template, so MVCC includes nothing of the B+tree engine. The
/// members are defined in write_tree.ipp, and btree/versioned_tree.hpp has their contracts.
#pragma once

#include <phantomdb/storage/entry_run.hpp>
#include <phantomdb/storage/opaque.hpp>
#include <phantomdb/storage/ordered_store.hpp>
#include <phantomdb/storage/version_ref.hpp>

#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::storage {

/// A position in a `write_snapshot`, which must outlive it. The members behave as those of an `ordered_cursor`.
class write_cursor {
public:
    /// Makes a cursor without a snapshot. It is not `valid()`, and must not be moved to a key.
    write_cursor() {}
    write_cursor(write_cursor const& other) noexcept { *this = other; }
    write_cursor& operator=(write_cursor const& other) noexcept {
        if (this == &other) return *this;
        if (other.is_open_) copy(other);
        is_open_ = other.is_open_;
        is_valid_ = other.is_valid_;
        return *this;
    }

    bool valid() const { return is_valid_; }
    std::string_view key() const;
    std::string_view value() const;
    lsn_type lsn() const;

    void seek(std::string_view key);
    void seek_before(std::string_view key);
    void next();
    void prev();
    entry_run next_run(std::string_view to, unsigned most);

private:
    friend class write_snapshot;
    explicit write_cursor(version_ref const& version);
    void copy(write_cursor const& other) noexcept;

    bool is_open_ = false;
    bool is_valid_ = false;
    opaque<704> cursor_;  // It holds a `tree_cursor` if `is_open_`.
};

/// One published version of a `write_tree`, which must outlive it. Any thread may read it.
class write_snapshot {
public:
    write_snapshot() = default;

    std::optional<stored_value> get(std::string_view key) const;
    write_cursor cursor() const { return write_cursor(version_); }

private:
    friend class write_tree;
    explicit write_snapshot(version_ref version) : version_(std::move(version)) {}

    version_ref version_;
};

/// An ordered map in memory whose snapshots take constant time. One thread at a time may use it.
class write_tree {
public:
    write_tree();
    ~write_tree();

    /// Stores `mark` in the place of the entry's LSN. Throws `program_limit_exceeded` if the key is too long.
    void put(std::string_view key, std::string_view value, lsn_type mark);
    void erase_span(std::string_view from, std::string_view to);
    /// The result is valid until the next change.
    std::optional<stored_value> get(std::string_view key) const;
    std::uint64_t size() const;
    std::uint64_t memory_bytes() const;

    /// Returns the present content. The next change of each page then copies that page.
    write_snapshot snapshot();
    /// Undoes the changes since `earlier`, which is a snapshot of this tree.
    void restore(write_snapshot const& earlier);

private:
    opaque<768 + 5 * sizeof(std::vector<void*>)> tree_;  // It holds a `cow_tree`.
};

}  // namespace phantomdb::storage
