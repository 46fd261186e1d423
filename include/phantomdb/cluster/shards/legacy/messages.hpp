/// @file Defines the messages that only legacy shards need. Their formats are those of release b736400.
#pragma once

#include <phantomdb/cluster/shards/messages.hpp>

#include <chrono>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace phantomdb::cluster {

struct found_key {
    bool is_there = false;
    std::string value;
    storage::lsn_type lsn = 0;     ///< where it was written
    std::string gap_from, gap_to;  ///< for a key that is not there: a range around it that has no key at all

    template <class Archive>
    void serialize(Archive& a, unsigned) {
        a & is_there & value & lsn & gap_from & gap_to;
    }
};

struct found_keys {
    storage::lsn_type read_at = 0;
    std::vector<found_key> keys;

    template <class Archive>
    void serialize(Archive& a, unsigned) {
        a & read_at & keys;
    }
};

/// A node of an earlier release defers its backfills with this. The default promises nothing.
struct fill_promise {
    std::uint64_t above = 0;
    raft::log_index until = 0;

    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & above & until;
    }
};

struct shard_report {
    raft::log_index applied = 0;
    storage::lsn_type newest = 0;              ///< no snapshot that the node opens from now on is older
    std::vector<storage::lsn_type> snapshots;  ///< that are open, rising
    std::set<raft::node_id> former_holders;    ///< nodes off the map that these snapshots still need
    // Only nodes of earlier releases set these three.
    std::set<std::uint64_t> fills_done;
    std::map<std::uint64_t, std::uint64_t> bytes_filled;  ///< by fill
    fill_promise promise;
    bool has_map = false;    ///< The node has a map, or open snapshots that have one.
    bool is_answer = false;  ///< to a report, from a node that has no map, or does not know the other as a member

    template <class Archive>
    void serialize(Archive& a, unsigned) {
        a & applied & newest & snapshots & fills_done & bytes_filled & promise & has_map & is_answer & former_holders;
    }
};

struct heard_report {
    std::chrono::milliseconds age{};
    shard_report said;
};

}  // namespace phantomdb::cluster
