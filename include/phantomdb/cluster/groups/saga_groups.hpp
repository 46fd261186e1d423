/// @file Defines `saga_groups`, which connects the workers on the root group's leader with the groups that store sagas.
///
/// The map places the records of sagas like a hashed table. A queue entry has the hash of its record, so both are in one
/// group. Definitions stay in the root group, and are locked like tables.
#pragma once

#include <phantomdb/cluster/groups/group_id.hpp>
#include <phantomdb/mvcc/commit_queue.hpp>
#include <phantomdb/mvcc/placed_sagas.hpp>

#include <functional>
#include <map>
#include <mutex>
#include <set>
#include <span>

namespace phantomdb::cluster {

class group_node;

/// A node owns one. It is thread-safe.
class saga_groups final : public mvcc::placed_sagas {
public:
    explicit saga_groups(group_node& node);

    /// `listener` is called when a queue or the map has changed. It may only wake another thread.
    void on_change(std::function<void()> listener);
    /// The leader of `group` has applied these commits. If they add to a queue, a task tells the root group's leader.
    void applied(group_id group, std::span<mvcc::queued_commit const> commits);

    std::map<group_id, std::uint64_t> queue_versions() const override;
    void scan_keys(group_id group, std::string const& prefix,
                   function_ref<bool(std::string_view)> visit) const override;
    std::set<std::string> locked_records() const override;
    storage::database_snapshot newest() const override;

private:
    bool are_placed() const;
    void send_notices();
    void take_notice(std::set<group_id> const& groups);

    group_node& node_;

    mutable std::mutex mutex_;  // It is never held while another part is called.
    std::function<void()> listener_;
    std::map<group_id, std::uint64_t> versions_;
    std::set<group_id> unreported_;
    bool is_sending_ = false;
};

}  // namespace phantomdb::cluster
