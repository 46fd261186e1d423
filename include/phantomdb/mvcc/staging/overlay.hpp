/// @file Defines `overlay`, which shows a snapshot with the blocks of its staged commits as if they were merged.
#pragma once

#include <phantomdb/mvcc/staging/records.hpp>
#include <phantomdb/storage/spill/entry_block.hpp>

#include <vector>

namespace phantomdb::mvcc::staging {

/// A transaction that has its commit record, and may still have blocks.
struct unmerged_commit {
    std::uint64_t id = 0;
    storage::lsn_type lsn = 0;
    std::string record;

    /// An empty `to` is unbounded.
    bool overlaps(std::string_view from, std::string_view to) const;
    bool covers(std::string_view key) const;
    /// Returns a key of the store such that the first block at or above it is the one that would have `key`.
    std::string block_search_key(std::string_view key) const;
    /// Returns a stored block with the commit time in the records of change feeds.
    std::string stamped(std::string_view block) const;
};

/// It is immutable, and any thread may read it. The blocks of different commits never share a key.
class overlay : public storage::routed_rows {
public:
    std::vector<unmerged_commit> const& commits() const { return commits_; }
    virtual storage::lsn_type lsn() const = 0;
    /// Returns a cursor that ignores the layers, and may show keys outside of [from, to).
    virtual std::unique_ptr<storage::routed_cursor> base_cursor(std::string_view from, std::string_view to) const = 0;
    /// Returns the store's key of the first block of `commit` that has a key in [from, to), or nothing.
    std::optional<std::string> first_block(unmerged_commit const& commit, std::string_view from,
                                           std::string_view to) const;

    std::optional<storage::stored_value> get(std::string_view key) const final;
    void get_many(std::span<std::string_view const> keys,
                  std::span<std::optional<storage::stored_value>> out) const final;
    std::unique_ptr<storage::routed_cursor> cursor(std::string_view from, std::string_view to) const final;
    bool has_all_here() const final;
    bool is_reachable(std::string_view from, std::string_view to) const final;
    bool is_at_hand(std::string_view key) const final;
    bool is_unwritten_since(std::string_view key, storage::lsn_type lsn) const final;
    bool has_staged_writes(std::string_view from, std::string_view to) const final;

protected:
    void read_commit_records();
    std::size_t writes_in_first_block(unmerged_commit const& commit, std::string_view from, std::string_view to) const;
    virtual void base_get(std::span<std::string_view const> keys,
                          std::span<std::optional<storage::stored_value>> out) const = 0;

private:
    std::vector<unmerged_commit> commits_;
};

template <class Snapshot>
class snapshot_overlay final : public overlay {
public:
    explicit snapshot_overlay(Snapshot base) : base_(std::move(base)) { read_commit_records(); }

    storage::lsn_type lsn() const override { return base_.lsn(); }

    std::unique_ptr<storage::routed_cursor> base_cursor(std::string_view from, std::string_view to) const override {
        return std::make_unique<storage::cursor_adapter<typename Snapshot::cursor_type>>(base_.cursor(from, to));
    }
    /// It is an estimate, because the keys in blocks may or may not be new.
    std::uint64_t count(std::string_view from, std::string_view to) const override {
        std::uint64_t total = base_.count(from, to);
        for (unmerged_commit const& commit : commits()) {
            std::size_t const per_block = to.empty() ? 0 : writes_in_first_block(commit, from, to);
            if (per_block == 0) continue;
            total += per_block * std::max<std::uint64_t>(
                                     1, base_.count(commit.block_search_key(from), commit.block_search_key(to)));
        }
        return total;
    }
    std::unique_ptr<storage::column_cursor> columns(storage::column_request const& request) const override {
        return has_staged_writes(request.from, request.to) ? nullptr : base_.columns(request);
    }
    storage::routed_rows const* stored_rows() const override { return base_.routed(); }

private:
    void base_get(std::span<std::string_view const> keys,
                  std::span<std::optional<storage::stored_value>> out) const override {
        base_.get_many(keys, out);
    }

    Snapshot const base_;
};

/// Only a store with such snapshots stages commits.
template <class Snapshot>
concept takes_overlay = requires(Snapshot const& snapshot) { snapshot.through(nullptr); };

}  // namespace phantomdb::mvcc::staging
