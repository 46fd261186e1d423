/// @file Declares `database_store`, the store that databases are kept in, with its snapshots and cursors.
///
/// These classes are `engines_of<env::native>` behind a boundary that is not a template. This header includes no
/// engine, so only database_store.ipp is compiled again when one changes. The contracts of the members are in
/// ordered_store.hpp, persistent_store.hpp and hybrid/.
#pragma once

#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/codec/engine.hpp>
#include <phantomdb/env/native.hpp>
#include <phantomdb/storage/entry_run.hpp>
#include <phantomdb/storage/object_keys.hpp>
#include <phantomdb/storage/opaque.hpp>
#include <phantomdb/storage/persistent_store.hpp>
#include <phantomdb/storage/routed_rows.hpp>
#include <phantomdb/storage/version_ref.hpp>

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::storage {

class database_snapshot;
class routes;

/// Models `ordered_cursor`. It contains the cursors of the engines, so opening one allocates nothing. Every member is a
/// function call, so long scans should use `next_run` or the chunks.
class database_cursor {
public:
    database_cursor();
    database_cursor(database_cursor const& other);
    database_cursor(database_cursor&& other) noexcept;
    database_cursor& operator=(database_cursor const& other);
    database_cursor& operator=(database_cursor&& other) noexcept;
    ~database_cursor();

    bool valid() const;
    std::string_view key() const;
    std::string_view value() const;
    lsn_type lsn() const;

    void seek(std::string_view key);
    void seek_before(std::string_view key);
    void next();
    void prev();

    entry_run next_run(std::string_view to, unsigned most = 65536);
    std::size_t next_chunk(std::span<slice> out, std::string_view to);
    std::size_t prev_chunk(std::span<slice> out, std::string_view from);

private:
    friend class database_snapshot;
    database_cursor(database_snapshot const& snapshot, std::string_view from, std::string_view to);

    opaque<1728 + 7 * sizeof(std::vector<void*>) + 3 * sizeof(std::string)> cursor_;
};

/// Models `store_snapshot`. Any thread may use it, and it must not outlive its store. It is copied and destroyed inline.
class database_snapshot {
public:
    using cursor_type = database_cursor;

    database_snapshot() = default;

    lsn_type lsn() const { return main_.get()->lsn; }
    std::optional<stored_value> get(std::string_view key) const;
    void get_many(std::span<std::string_view const> keys, std::span<std::optional<stored_value>> out) const;
    std::uint64_t count(std::string_view from, std::string_view to) const;
    /// The range limits what a routed snapshot fetches from other nodes. The cursor may show keys outside of it.
    /// Damage outside of it ends the cursor instead of throwing.
    database_cursor cursor(std::string_view from = {}, std::string_view to = {}) const { return {*this, from, to}; }

    /// Returns null if the keys can only be read as rows.
    std::unique_ptr<column_cursor> columns(column_request const& request) const;

    /// Visits the keys of `object` on readable pages. Some may be deleted. The snapshot must not be routed.
    void for_each_surviving_key(std::uint32_t object, function_ref<void(std::string_view)> visit) const;

    /// Estimates the entries of `object` that are deleted but not compacted. Returns nothing outside the LSM engine.
    std::optional<std::uint64_t> buried(std::uint32_t object) const;

    /// Returns a snapshot at the same LSN that leaves all reads to `rows`.
    database_snapshot through(std::shared_ptr<routed_rows const> rows) const;
    /// Returns null unless the snapshot was made by `through`.
    routed_rows const* routed() const { return others_ != nullptr ? others_->routed.get() : nullptr; }

private:
    friend class database_cursor;
    friend class database_store;
    struct conversion;  // It converts to and from the snapshot of the engines.

    database_snapshot(version_ref main, std::shared_ptr<snapshot_routing const> others)
        : main_(std::move(main)), others_(std::move(others)) {}

    // These are the two members of a `hybrid_snapshot`, in the same order.
    version_ref main_;
    std::shared_ptr<snapshot_routing const> others_;
};

/// Models `persistent_store`, which says which threads may call it.
///
/// MVCC detects the optional members of a store, and silently does without one that is missing. So
/// mvcc/local_shard.ipp asserts that each of them is declared here.
class database_store {
public:
    using snapshot_type = database_snapshot;
    using cursor_type = database_cursor;

    /// Makes an empty store in memory.
    database_store();
    /// Opens or creates the store in `directory`. Throws `data_corrupted`, `feature_not_supported`, `io_error` or
    /// `disk_full`.
    database_store(env::native& environment, std::string const& directory, store_options const& options);
    database_store(database_store const&) = delete;
    database_store& operator=(database_store const&) = delete;
    ~database_store();

    void apply(write_batch const& batch, lsn_type lsn);
    void add(write_batch const& batch, lsn_type lsn);
    void publish(lsn_type lsn);
    lsn_type applied() const;
    lsn_type whole_from() const;
    database_snapshot snapshot() const;

    // ---- in files ----

    lsn_type checkpoint();
    bool maintain();
    void merge_fully(std::uint32_t object, function_ref<void()> step);
    bool move_to_front(std::uint64_t most_bytes, function_ref<void(function_ref<void()>)> as_writer);
    void reseal(std::uint32_t first_key, function_ref<void(function_ref<void()>)> as_writer, function_ref<void()> step,
                function_ref<void()> write_checkpoint);
    void refresh();
    void tune(store_options const& options);
    std::optional<error> refusal() const;
    store_statistics statistics() const;
    void verify(verification const& to) const;

    // ---- moving objects ----

    std::shared_ptr<routes const> whereabouts() const;
    bool has_engines() const;
    std::optional<std::string> copy_piece(std::uint32_t object, std::string const& from, std::size_t rows);
    void make_durable(codec::engine where);

private:
    struct engines;
    std::unique_ptr<engines> engines_;
};

static_assert(persistent_store<database_store, env::native>);

}  // namespace phantomdb::storage
