/// @file Defines `move_fence`, through which a mover writes rows that their group does not own.
///
/// A group stores the *token* of the last mover that has claimed it. Each commit of a mover locks and checks the token,
/// so a mover that was replaced can neither overwrite nor erase anything. The commit also shares the group's schema
/// version, so no DDL gives the group new keys meanwhile. A group without a token stores only the rows that it owns.
#pragma once

#include <phantomdb/cluster/groups/node.hpp>
#include <phantomdb/cluster/groups/transaction.hpp>
#include <phantomdb/cluster/shards/page_cache.hpp>

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace phantomdb::cluster {

struct move_limits {
    using milliseconds = std::chrono::milliseconds;
    milliseconds lock_patience{1000};     ///< A mover waits so long for a lock, and a hand-over at least so long.
    milliseconds longest_writer{10'000};  ///< A move is postponed if an open writer does not end within this time.
    milliseconds marked_for{500};         ///< Shards are marked as moving for so long before a hand-over.
    int most_attempts = 4;                ///< This applies to a hand-over, and to each commit.
    std::size_t page_bytes = std::size_t{256} << 10;  ///< A commit copies or erases about this much.
    std::size_t page_keys = 256;                      ///< So many changed keys are read at once.
};

/// A transaction of the mover. It is the preferred victim of a deadlock.
struct move_transaction {
    move_transaction(group_node& node, move_limits const& limits);

    mvcc::local_transaction owner;
    distributed_transaction& groups;
};

/// Returns whether the mover may get further if it tries again.
bool is_passing_failure(error const& failure);

/// One thread uses it. Its members wait, and throw `move_conflict` once another mover has claimed the group.
class move_fence {
public:
    /// Adds changes to the batch. The map is the newest one, and the group gets no other keys until the commit.
    using batch_writer = std::function<void(group_map const& map, storage::write_batch& batch)>;
    using key_test = std::function<bool(group_map const& map, std::string_view key)>;

    /// `on_step` is called before each commit and each read. What it throws ends the work.
    move_fence(group_node& node, move_limits const& limits, std::function<void()> on_step)
        : node_(node), limits_(limits), on_step_(std::move(on_step)), token_(big_endian(node.unique_number())) {}

    /// Returns whether some mover has claimed the group and has not released it.
    bool is_claimed(group_id group) const;
    /// Stores the token. If the group had another one, this also erases all rows that the group does not own.
    void claim(group_id group);
    /// Erases the rows in `ranges` that the group does not own, and then the token.
    void release(group_id group, std::vector<key_range> const& ranges);
    /// Locks and checks the token in a transaction of the caller.
    void lock(move_transaction& transaction, group_id group) const;

    void write(group_id group, batch_writer const& writer) const;
    /// Erases the keys of `range` that pass the test, one page at a time.
    void erase_keys(group_id group, key_range range, key_test const& is_erased) const;
    /// Reads the newest rows that the group stores, whether it owns them or not.
    read_result read(group_id group, read_request const& request) const;
    std::unique_ptr<fetched_page const> read_page(group_id group, key_range const& range, std::size_t bytes) const;

private:
    std::string locked_token(move_transaction& transaction, group_id group) const;
    void commit(group_id group, std::function<void(move_transaction&)> const& prepare) const;
    void sweep(group_id group, key_range range) const;

    group_node& node_;
    move_limits const limits_;
    std::function<void()> const on_step_;
    std::string const token_;
};

}  // namespace phantomdb::cluster
