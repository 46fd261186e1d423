/// @file Defines `placed_rows`: what queries need to know about a snapshot whose rows lie on several nodes.
///
/// `shard_rows` implements it for legacy shards, and `group_snapshot` for several Raft groups. Queries give the
/// same results without it, but make more calls and move more rows.
#pragma once

#include <phantomdb/cluster/shards/page_cache.hpp>
#include <phantomdb/mvcc/interrupt.hpp>
#include <phantomdb/storage/routed_rows.hpp>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::cluster {

/// Says how the keys of a table or an index are divided.
struct object_placement {
    std::uint32_t family = 0;  ///< Colocated objects have the same one. It is 0 if every node stores all keys.
    /// Some range of its keys is divided by a hash of the first `hashed_columns`, or of the whole key if that is 0.
    bool is_hashed = false;
    std::size_t hashed_columns = 0;
    bool stays_here = false;  ///< Running its scans on other nodes is impossible or would gain nothing.
};

/// Returns whether a piece has the row with this key. An empty filter stands for all keys.
using key_filter = std::function<bool(std::string_view key)>;

/// A piece is what one shard, or one Raft group, has of a range of keys.
struct placed_piece {
    std::uint64_t owner = 0;
    bool is_here = false;  ///< This node stores it.
    key_filter owns{};     ///< It is valid as long as the snapshot.
};

/// The rows of several pieces interleave.
struct placed_range {
    key_range keys;
    std::vector<placed_piece> pieces;
};

/// A replica of the piece answers `body` from a view that has the keys named here.
struct piece_question {
    placed_range const& range;
    std::uint64_t owner;
    key_range keys;  ///< They lie within the range.
    /// The question also reads these objects: the piece's part of colocated ones, and all keys of those on every node.
    std::span<std::uint32_t const> objects;
    std::string body;  ///< It has at most `placed_rows::most_question_bytes`.
};

/// A question that is on its way. The destructor cancels it. One thread uses it at a time.
class piece_call {
public:
    virtual ~piece_call() = default;

    /// Returns the answer, once. An empty one means that the caller must read the rows itself. Throws as reads do.
    virtual std::string wait(mvcc::interrupt const* cancel) = 0;
    /// Returns whether this node's own replica has answered.
    virtual bool was_answered_here() const { return false; }
};

/// It is thread-safe. The members that may call other nodes throw as reads do.
class placed_rows {
public:
    static constexpr std::size_t most_question_bytes = std::size_t{3} << 20;

    /// See `storage::routed_rows`, which every implementation also derives from.
    virtual bool has_all_here() const = 0;

    /// Caches these keys, as far as they fit, so that they can soon be read without a call. It asks all owners at once.
    virtual void fetch_ahead(std::vector<std::string> const& keys) const = 0;
    /// Does the same for the first rows of each range, for cursors that go forward. All ranges are of one object, and
    /// their ends have at most `shard_limits::part_bytes` together.
    virtual void fetch_ahead(std::vector<key_range> const& ranges) const = 0;

    /// Returns about which part of a call a read of the object costs, from 0 to 1. It calls no other node.
    virtual double remote_share(std::uint32_t object) const = 0;
    virtual object_placement placement_of(std::uint32_t object) const = 0;
    /// Returns the keys at which the ranges of a family begin, without their object's ID.
    virtual std::vector<std::string> split_points(std::uint32_t family) const = 0;
    /// Returns, in rising order, the ranges and pieces that may have some of `keys`. Those rise and are of one table.
    virtual std::vector<placed_range> ranges_of(std::span<key_range const> keys) const = 0;
    /// The call must not outlive the snapshot.
    virtual std::unique_ptr<piece_call> ask(piece_question question) const = 0;

protected:
    ~placed_rows() = default;
};

/// Returns null if there are no shards. The result lives as long as the snapshot.
template <class Snapshot>
placed_rows const* placed_rows_of(Snapshot const& snapshot) {
    return snapshot.routed() != nullptr ? dynamic_cast<placed_rows const*>(snapshot.routed()->stored_rows()) : nullptr;
}

}  // namespace phantomdb::cluster
