/// @file Defines how a replica of a Raft group answers a `piece_question`, which is a part of a distributed query.
#pragma once

#include <phantomdb/cluster/groups/map.hpp>
#include <phantomdb/cluster/groups/messages.hpp>
#include <phantomdb/cluster/placed_rows.hpp>
#include <phantomdb/storage/database_store.hpp>

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::cluster {

class group_node;

struct piece_request {
    read_request read;               ///< It has the point and the claims, and no keys.
    std::vector<key_range> ranges;   ///< These are read in the group. Each is of another object.
    std::vector<key_range> in_root;  ///< These are read in the root group, at the same time.
    storage::lsn_type root_barrier = 0;
    /// If other groups own keys within the ranges, these two are the rules of the objects and the shards of the span.
    std::map<std::uint32_t, object_rule> rules;
    std::vector<group_shard> shards;
    std::string question;

    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & read & ranges & in_root & root_barrier & rules & shards & question;
    }
};

struct piece_reply {
    read_result read;
    std::string answer;

    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & read & answer;
    }
};

/// Returns the answer, or nothing to decline. Scans of placed tables must skip the rows that `owns` refuses, because a
/// group also stores the rows of shards that are moving to it or have left it. Many tasks call it at once.
using piece_service = std::function<std::string(std::string_view question, storage::database_snapshot const& rows,
                                                key_filter const& owns, mvcc::interrupt const& cancel)>;

/// Makes the node's replicas serve `group_request_kind::fragment`.
void serve_pieces(group_node& node, piece_service service);

}  // namespace phantomdb::cluster
