/// @file Defines `staged_parts`: how a large transaction stages its writes in several Raft groups.
///
/// 1. Each block of mvcc/staging/records.hpp is divided among the groups that own its keys. The transaction locks a
///    shard before it stages a key there, so that the shard cannot move away from its blocks.
/// 2. Every group with blocks gets a commit record, in a one-group commit or with the outcome of a two-phase commit.
/// 3. The leaders then merge the blocks, or discard them if the transaction has not committed.
#pragma once

#include <phantomdb/cluster/groups/divided_commit.hpp>
#include <phantomdb/cluster/groups/node.hpp>
#include <phantomdb/mvcc/local_transaction.hpp>
#include <phantomdb/mvcc/staging/commit_writer.hpp>

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

namespace phantomdb::cluster {

/// A `distributed_transaction` owns it, and destroys it after it has released its locks.
class staged_parts {
public:
    /// The destructor waits until the leaders have merged or discarded the blocks, or until `cancel` is raised.
    staged_parts(group_node& node, std::uint64_t id, mvcc::interrupt const* cancel)
        : node_(node), id_(id), cancel_(cancel), writer_(id, [] {}) {}
    staged_parts(staged_parts const&) = delete;
    staged_parts& operator=(staged_parts const&) = delete;
    ~staged_parts();

    mvcc::staging::commit_writer& writer() { return writer_; }
    std::string owner_lock() const { return mvcc::staging::key_of(mvcc::staging::key_kind::owner_lock, id_); }

    /// Returns the group of `key` if `pin` has been called for its object and its shard.
    std::optional<group_id> pinned_group(std::string_view key) const;
    /// Notes that the key stays where `map` says. Returns true for the first key of a group.
    bool pin(std::shared_ptr<group_map const> map, std::string_view key);
    /// Returns whether a staged key is of a table that is marked as placed everywhere.
    bool has_everywhere_table() const;
    /// Commits one part in each group, all at once.
    void commit_parts(mvcc::local_transaction& owner, std::map<group_id, storage::write_batch> const& parts);

    /// Leaves a write to the commit itself, although the blocks could have it.
    void leave_unstaged(std::string_view key, std::optional<std::string_view> value) {
        value ? unstaged_.put(key, *value) : unstaged_.erase(key);
    }
    /// Returns the writes that are not staged.
    storage::write_batch unstaged_batch(mvcc::own_writes const& writes, bool& is_stamped);
    /// Puts the commit record into the empty parts of `commit`. Returns false if its map has a staged key elsewhere.
    bool add_records(divided_commit& commit) const;

private:
    void commit_part(mvcc::local_transaction& owner, group_id group, storage::write_batch const& part);

    group_node& node_;
    std::uint64_t const id_;
    mvcc::interrupt const* const cancel_;
    mvcc::staging::commit_writer writer_;
    std::shared_ptr<group_map const> map_;
    std::map<std::uint32_t, std::optional<object_rule>> rules_;
    std::set<shard_claim> shards_;
    std::set<group_id> groups_;
    storage::write_batch record_, unstaged_;
};

/// Works as `shard.hold` does, but stores locks on whole shards instead of the row locks, which may be millions. The
/// row locks stay in force on this leader. Only a new leader imposes the wider ones, until it knows the outcome.
void hold_without_row_locks(mvcc::local_shard& shard, mvcc::commit_request request, mvcc::hold_request const& how);

}  // namespace phantomdb::cluster
