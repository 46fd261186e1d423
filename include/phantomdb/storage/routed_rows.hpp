/// @file Defines `routed_rows`: what a snapshot reads through when its store has only some of the keys. cluster/shards/ has the model.
///
/// It is an interface of virtual functions, so programs that never meet one compile none of it.
#pragma once

#include <phantomdb/storage/column_cursor.hpp>
#include <phantomdb/storage/entry_run.hpp>
#include <phantomdb/storage/ordered_store.hpp>

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string_view>
#include <utility>

namespace phantomdb::storage {

/// As `ordered_cursor`. Any call may have to ask another node, and throw.
class routed_cursor {
public:
    virtual ~routed_cursor() = default;

    virtual std::unique_ptr<routed_cursor> copy() const = 0;
    virtual bool valid() const = 0;
    virtual std::string_view key() const = 0;
    virtual std::string_view value() const = 0;
    virtual lsn_type lsn() const = 0;
    virtual void seek(std::string_view key) = 0;
    virtual void seek_before(std::string_view key) = 0;
    virtual void next() = 0;
    virtual void prev() = 0;
    virtual entry_run next_run(std::string_view to, unsigned most) = 0;
    virtual std::size_t next_chunk(std::span<slice> out, std::string_view to) = 0;
    virtual std::size_t prev_chunk(std::span<slice> out, std::string_view from) = 0;
};

/// Owns a `routed_cursor` or none, and copies it.
class routed_cursor_ptr {
public:
    routed_cursor_ptr() = default;
    explicit routed_cursor_ptr(std::unique_ptr<routed_cursor> cursor) : cursor_(std::move(cursor)) {}
    routed_cursor_ptr(routed_cursor_ptr const& other) : cursor_(other ? other->copy() : nullptr) {}
    routed_cursor_ptr(routed_cursor_ptr&&) noexcept = default;
    routed_cursor_ptr& operator=(routed_cursor_ptr const& other) { return *this = routed_cursor_ptr(other); }
    routed_cursor_ptr& operator=(routed_cursor_ptr&&) noexcept = default;

    explicit operator bool() const { return cursor_ != nullptr; }
    routed_cursor& operator*() const { return *cursor_; }
    routed_cursor* operator->() const { return cursor_.get(); }

private:
    std::unique_ptr<routed_cursor> cursor_;
};

/// As `store_snapshot`; from any thread.
class routed_rows {
public:
    virtual ~routed_rows() = default;

    virtual std::optional<stored_value> get(std::string_view key) const = 0;
    virtual void get_many(std::span<std::string_view const> keys, std::span<std::optional<stored_value>> out) const = 0;
    virtual std::uint64_t count(std::string_view from, std::string_view to) const = 0;
    /// Sees [from, to) alone, so it asks for nothing beyond.
    virtual std::unique_ptr<routed_cursor> cursor(std::string_view from, std::string_view to) const = 0;

    /// Returns null if the keys can only be read as rows.
    virtual std::unique_ptr<column_cursor> columns(column_request const&) const { return nullptr; }

    // These ask no other node.

    virtual bool has_all_here() const = 0;
    /// False where some keys of [from, to) are only on nodes that do not answer of late.
    virtual bool is_reachable(std::string_view from, std::string_view to) const = 0;
    /// Whether `get` would need no call.
    virtual bool is_at_hand(std::string_view key) const = 0;
    /// True only if no commit behind `lsn` has written `key`; false says nothing.
    virtual bool is_unwritten_since(std::string_view key, lsn_type lsn) const = 0;

    /// Returns 0 if the rows come from one log, so that the snapshot's LSN identifies them. Otherwise the result is
    /// unique among the snapshots of this process, and differs from every LSN.
    virtual std::uint64_t serial() const { return 0; }

    // A staged commit (mvcc/staging/overlay.hpp) is a layer above the rows that the nodes store.

    /// Returns the routing below all such layers, or null if the store has all rows.
    virtual routed_rows const* stored_rows() const { return this; }
    virtual bool has_staged_writes(std::string_view, std::string_view) const { return false; }
};

/// Identifies the commits that a snapshot shows: two snapshots with the same result show the same ones.
template <class Snapshot>
std::uint64_t state_of(Snapshot const& snapshot) {
    if constexpr (requires { snapshot.routed(); }) {
        if (snapshot.routed() != nullptr) [[unlikely]] {
            if (std::uint64_t const serial = snapshot.routed()->serial()) return serial;
        }
    }
    return snapshot.lsn();
}

/// The part of a snapshot's shared state that does not depend on the engines.
struct snapshot_routing {
    std::shared_ptr<routed_rows const> routed;  ///< If it is not null, it answers all reads.
};

}  // namespace phantomdb::storage
