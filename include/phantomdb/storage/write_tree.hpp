/// @file Declares `write_tree`, which holds a transaction's uncommitted writes in key order.
///
/// It is a `cow_tree` behind a boundary that is not a template, so MVCC includes nothing of the B+tree engine. The
/// members are defined in write_tree.ipp, and btree/versioned_tree.hpp has their contracts.
///
/// When the memory budget refuses to let the tree grow, its entries move to sorted runs in a spill file
/// (spill/write_runs.hpp), and it starts empty above them. A snapshot is a version of the tree with the runs of its time.
#pragma once

#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/storage/entry_run.hpp>
#include <phantomdb/storage/opaque.hpp>
#include <phantomdb/storage/ordered_store.hpp>
#include <phantomdb/storage/routed_rows.hpp>
#include <phantomdb/storage/version_ref.hpp>

#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::storage {

class write_runs;
struct spill_account;

/// A position in a `write_snapshot`, which must outlive it. The members behave as those of an `ordered_cursor`.
class write_cursor {
public:
    /// Makes a cursor without a snapshot. It is not `valid()`, and must not be moved to a key.
    write_cursor() {}
    write_cursor(write_cursor const& other) { *this = other; }
    write_cursor& operator=(write_cursor const& other) {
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

    /// Returns the current entry, which stays valid until `end_loans` even if the cursor moves.
    slice lend();
    void end_loans() {
        if (layers_) free_loans();
    }
    /// Returns whether the lent entries take so much memory that a reader should end its batch.
    bool has_lent_much() const { return layers_ && has_large_loans(); }

private:
    friend class write_snapshot;
    write_cursor(version_ref const& version, write_runs const* runs);
    void copy(write_cursor const& other);
    void free_loans();
    bool has_large_loans() const;
    template <class Move>
    void move(Move const& how);

    bool is_open_ = false;
    bool is_valid_ = false;
    routed_cursor_ptr layers_;  // If the snapshot has runs, this `layered_cursor` replaces `cursor_`.
    opaque<704> cursor_;        // It holds a `tree_cursor` if `is_open_`.
};

/// One published version of a `write_tree`, which must outlive it. Any thread may read it.
class write_snapshot {
public:
    write_snapshot() = default;

    std::optional<stored_value> get(std::string_view key) const;
    write_cursor cursor() const { return {version_, runs_.get()}; }

private:
    friend class write_tree;
    write_snapshot(version_ref version, std::shared_ptr<write_runs const> runs)
        : version_(std::move(version)), runs_(std::move(runs)) {}

    version_ref version_;
    std::shared_ptr<write_runs const> runs_;
};

/// An ordered map whose snapshots take constant time. One thread at a time may use it.
class write_tree {
public:
    write_tree();
    ~write_tree();

    /// Stores `mark` in the place of the entry's LSN. Throws `program_limit_exceeded` if the key is too long.
    void put(std::string_view key, std::string_view value, lsn_type mark);
    void erase_span(std::string_view from, std::string_view to);
    /// The result is valid until the next change.
    std::optional<stored_value> get(std::string_view key) const;
    bool empty() const;
    bool has_spilled() const { return runs_ != nullptr; }
    std::uint64_t spilled_bytes() const;
    /// Returns about how many bytes the entries in memory take, without older versions.
    std::uint64_t resident_bytes() const { return std::min(added_bytes_, memory_bytes()); }
    std::uint64_t memory_bytes() const;

    /// Returns the present content. The next change of each page then copies that page.
    write_snapshot snapshot();
    /// Undoes the changes since `earlier`, which is a snapshot of this tree.
    void restore(write_snapshot const& earlier);

    /// Returns whether the tree has grown enough for another call of `keep_within_budget`.
    bool has_grown() const { return added_bytes_ >= next_check_bytes_; }
    /// Spills unless the budget covers the tree. After an error of `spill_file`, the content is unchanged.
    void keep_within_budget(spill_account* account);
    /// Other threads may call `get` meanwhile, except during the short step that is passed to `exclusively`.
    void keep_within_budget(spill_account* account, function_ref<void(function_ref<void()>)> exclusively);

private:
    struct budget;

    std::uint64_t added_bytes_ = 0, next_check_bytes_ = 1024;  // Both count from the last spill.
    std::unique_ptr<budget> budget_;
    std::shared_ptr<write_runs const> runs_;
    opaque<800 + 5 * sizeof(std::vector<void*>)> tree_;  // It holds a `cow_tree`.
};

}  // namespace phantomdb::storage
