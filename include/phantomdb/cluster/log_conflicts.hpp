/// @file Detects that a node of a Raft group has forgotten entries, as it does on an older copy of its directory.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/raft/message.hpp>
#include <phantomdb/raft/raft_log.hpp>

#include <algorithm>

namespace phantomdb::cluster {

/// Throws `data_corrupted` if a message of the current leader contradicts the log. Raft itself never causes that.
template <raft::log_view Log>
void require_no_conflict(raft::raft_log<Log> const& log, raft::message const& message) {
    // A heartbeat commits only entries that its receiver has acknowledged.
    if (message.kind == raft::message_kind::heartbeat && message.commit > log.last_index()) {
        throw error(errc::data_corrupted,
                    "this node lacks log entries that it has acknowledged, so its data directory may be an older copy; "
                    "replace the directory with an empty one");
    }
    if (message.kind != raft::message_kind::append || message.index > log.committed()) return;
    auto const replaces_commit = [&](raft::entry_id id) {
        return id.index <= log.committed() && log.term(id.index).value_or(id.term) != id.term;
    };
    if (replaces_commit({message.log_term, message.index}) ||
        std::ranges::any_of(message.entries, replaces_commit, &raft::entry::id)) {
        throw error(errc::data_corrupted,
                    "this node has commits that the leader lacks, so another node may have started from an older copy "
                    "of its data directory; keep this node's directory, which may have their only copy");
    }
}

}  // namespace phantomdb::cluster
