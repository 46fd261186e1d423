/// @file Defines `row_watch`, which collects the keys of one table that commits write in any Raft group.
///
/// Each group's leader keeps a `mvcc::key_watch` for it. After a change of leader, a lost reply or a change of the list
/// of groups, all keys count as changed.
#pragma once

#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/cluster/groups/node.hpp>
#include <phantomdb/mvcc/key_watch.hpp>

#include <cstdint>
#include <map>
#include <string>

namespace phantomdb::cluster {

/// One thread uses it. Its members throw 57P03 if a group has no leader.
class row_watch {
public:
    /// It asks nobody before the first `advance`.
    row_watch(group_node& node, std::string from, std::string to)
        : node_(node), id_(node.unique_number()), from_(std::move(from)), to_(std::move(to)) {}
    row_watch(row_watch const&) = delete;
    row_watch& operator=(row_watch const&) = delete;
    ~row_watch();

    /// Calls `take_snapshot`, which returns a new snapshot with a time. Returns at least the keys in which that differs
    /// from the snapshot of the previous call. The first call returns the whole range.
    mvcc::key_watch::changes advance(function_ref<storage::database_snapshot()> take_snapshot);

    /// Returns the handler of `group_request_kind::watch` for a node.
    static group_node::request_handler make_handler(group_node& node);

private:
    /// Returns whether the leaders have known all changes.
    bool collect(group_time time, mvcc::key_watch::changes& changes);

    group_node& node_;
    std::uint64_t const id_;
    std::string const from_, to_;
    std::map<group_id, std::uint64_t> tokens_;
    mvcc::key_watch::changes late_;  // These were collected after the last snapshot, which may lack them.
};

}  // namespace phantomdb::cluster
