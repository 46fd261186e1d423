/// @file Defines what nodes tell each other about shards. It travels as the body of a `call_kind::about_shards`.
///
/// 1. A `request` changes nothing, so it may be carried out twice, and by several holders. Its sender turns to the next when one is silent.
/// 2. Who waits sends a `probe` now and then. The holder says `working`; nothing while it has not applied enough; or `missing`, and only
///    then the request is repeated. `missing` arrives after any answer already sent, so a slow link does not fill up with copies.
/// 3. A long answer comes in parts, each asked for by `more`.
/// 4. While the root group has legacy shards, every node sends all others a `report` a few times a second.
#pragma once

#include <phantomdb/cluster/calls.hpp>
#include <phantomdb/codec/archive.hpp>
#include <phantomdb/raft/ids.hpp>
#include <phantomdb/storage/write_batch.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace phantomdb::cluster {

/// Numbers are for ever; new ones come at the end.
enum class shard_message_kind : std::uint8_t {
    report,   ///< `shard_report`
    request,  ///< `shard_request`
    more,     ///< of the answer, from `offset` on
    probe,
    cancel,
    // From a holder.
    working,
    missing,
    answer,
    failed,   ///< `call_error`
    lacking,  ///< it does not have these shards as of that position
};

struct shard_message {
    shard_message_kind kind = shard_message_kind::report;
    std::uint64_t process = 0, number = 0;  ///< of who asks, and counted by it
    /// Of an answer in parts. A request that is carried out twice may be answered with other bytes; `edition` tells them apart.
    std::uint64_t edition = 0, offset = 0, total = 0;
    std::string body{};
    std::uint64_t attempt = 0;  ///< that a `probe` asks about; `missing` repeats it

    template <class Archive>
    void serialize(Archive& a, unsigned) {
        a & kind & process & number & edition & offset & total & body & attempt;
    }
};

/// `needed`: what the receiver has to apply before it can answer.
inline void send_about_shards(call_surroundings& around, raft::node_id to, shard_message const& message,
                              storage::lsn_type needed = 0) {
    call_message outer{call_kind::about_shards};
    outer.applied = needed;
    outer.body = codec::pack(message);
    around.send(to, outer);
}

/// After each kind: its answer. Only `question` and `group` are used without legacy shards (legacy/messages.hpp).
enum class request_kind : std::uint8_t {
    keys,         ///< `found_keys`
    page,         ///< `row_page`, of [from, to)
    count,        ///< about how many keys [from, to) has
    question,     ///< as the layers above mean it
    first_pages,  ///< a `row_page` for each range, whose ends are in `keys` one behind the other
    group,        ///< `question` is a `group_request` of cluster/groups/messages.hpp.
};

struct shard_request {
    request_kind kind = request_kind::keys;
    storage::lsn_type lsn = 0;  ///< of the reader's snapshot
    /// What is asked for was not written between this position and `lsn`, so a holder that has applied so much need not wait.
    storage::lsn_type unchanged_since = 0;
    std::vector<std::string> keys{};  ///< rising; of ranges, their beginnings rise
    std::string from{}, to{};
    bool is_backward = false;
    /// A `page` ends with the row that reaches it. An answer to `keys` or `first_pages` ends before what would exceed it, unless it is 0.
    std::uint64_t most_bytes = 0;
    std::vector<std::uint64_t> shards{};  ///< that a question is about
    std::string question{};

    template <class Archive>
    void serialize(Archive& a, unsigned) {
        a & kind & lsn & unchanged_since & keys & from & to & is_backward & most_bytes & shards & question;
    }
};

inline error unknown_request() {
    return error(errc::feature_not_supported, "another node does not know this kind of request");
}

struct row_page {
    std::string rows;      ///< in the order of reading, each: varint length · key · varint length · value · varint LSN
    bool is_last = false;  ///< the range has no more

    template <class Archive>
    void serialize(Archive& a, unsigned) {
        a & rows & is_last;
    }
};

struct shard_limits {
    using milliseconds = std::chrono::milliseconds;

    milliseconds patience{5000};  ///< for an answer, or for a sign that one is being worked on
    milliseconds probe_after{90}, next_holder_after{290};
    milliseconds report_interval{190};
    /// The snapshots of a node that is silent for so long are not kept any more, nor is a past for one that is twice as far behind.
    milliseconds silence{5000};
    milliseconds least_past{300};   ///< for the snapshots of a node whose first report is on its way
    milliseconds image_wait{2000};  ///< for the nodes on the map of an image
    std::size_t part_bytes = std::size_t{1} << 20;
    std::size_t first_page_bytes = std::size_t{8} << 10, page_bytes = std::size_t{512} << 10;
    std::size_t stretch_bytes = std::size_t{64} << 10;  ///< see `past`
    std::size_t cache_bytes = std::size_t{8} << 20, write_slots = std::size_t{1} << 17;
};

}  // namespace phantomdb::cluster
