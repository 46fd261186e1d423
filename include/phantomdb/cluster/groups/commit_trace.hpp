/// @file Finds past commits in several groups in the log of a replica.
///
/// A group deletes the record of a commit once all participants have applied it. If one of them then loses the end of
/// its log, only the logs of the others still know the commit.
#pragma once

#include <phantomdb/cluster/groups/keys.hpp>

#include <map>
#include <set>
#include <string>
#include <vector>

namespace phantomdb::cluster {

class group_replica;

struct trace_request {
    std::set<group_id> groups;  ///< A commit counts if one of these took part. Without any, the log is not read.
    group_time from = 0, to = newest_time;
    bool needs_leader = false;  ///< Any other replica may be behind, as after a restart.

    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & groups & from & to & needs_leader;
    }
};

struct traced_commit {
    group_time time = 0;
    std::vector<group_id> participants;
    std::vector<std::string> keys;  ///< The first few of each object that it wrote in the replica's group.

    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & time & participants & keys;
    }
};

struct commit_trace {
    group_time last_entry = 0;                  ///< The time of the last applied entry.
    group_time oldest_undecided = newest_time;  ///< The least vote of the commits that are still prepared.
    group_time complete_from = 0;  ///< The log has the outcomes of all commits with this time or a later one.
    std::uint64_t schema_version = 0;
    std::map<commit_id, traced_commit> commits;

    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & last_entry & oldest_undecided & complete_from & schema_version & commits;
    }
};

/// Reads the applied entries that the replica keeps. Without `needs_leader`, the replica is a survivor, and its other
/// entries count too, because the rebuild will commit its whole log.
commit_trace trace_commits(group_replica const& replica, trace_request const& request);

/// Writes all keys of the replica to a new file in its node's data directory, and returns the file's name.
std::string save_raw_copy(group_replica const& replica);

}  // namespace phantomdb::cluster
