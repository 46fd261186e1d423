/// @file Defines what a node asks of a Raft group.
///
/// *Orders* belong to a transaction, and travel as its calls (cluster/calls.hpp). *Requests* belong to none, may be
/// carried out twice, and travel as those of cluster/shards/messages.hpp do. All carry the sender's time.
#pragma once

#include <phantomdb/cluster/groups/commit_record.hpp>
#include <phantomdb/cluster/groups/keys.hpp>
#include <phantomdb/cluster/shards/messages.hpp>
#include <phantomdb/mvcc/held_records.hpp>
#include <phantomdb/mvcc/leader_link.hpp>
#include <phantomdb/mvcc/lock_owner.hpp>
#include <phantomdb/mvcc/read_set.hpp>
#include <phantomdb/mvcc/row_history.hpp>

#include <chrono>
#include <compare>
#include <cstdint>
#include <exception>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace phantomdb::cluster {

/// The caller takes the group for the owner of this generation of a shard.
struct shard_claim {
    std::uint64_t number = 0, generation = 0;

    friend auto operator<=>(shard_claim const&, shard_claim const&) = default;
    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & number & generation;
    }
};

struct found_row {
    bool is_present = false;
    std::string value;
    storage::lsn_type lsn = 0;

    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & is_present & value & lsn;
    }
};

/// A statement has read these keys without locks, and perhaps on a replica that was behind.
struct unchecked_reads {
    storage::lsn_type position = 0;
    std::map<std::string, bool> is_present;
    std::optional<std::uint64_t> schema_version;

    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & position & is_present & schema_version;
    }
};

/// The leader takes `tables`, the locks of `claims` and `keys`, in this order.
struct lock_order {
    group_time time = 0;
    mvcc::lock_owner::cluster_identity identity{};
    std::vector<std::string>
        tables;  ///< These are shared. The leader waits for them and the claims whatever `wait` says.
    std::set<shard_claim> claims;
    std::vector<mvcc::lock_request> keys;
    mvcc::lock_wait wait = mvcc::lock_wait::block;
    std::int64_t timeout_ms = 0;
    /// With these, the leader waits for no lock, and keeps the locks only if it gets all and the reads are up to date.
    std::optional<unchecked_reads> reads;

    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & time & identity.id & identity.gives_way & tables & claims & keys & wait & timeout_ms & reads;
    }
};

/// Unless it is `done`, the order has had no effect.
enum class order_status : std::uint8_t { done, moved, outdated };

struct lock_result {
    order_status status = order_status::done;
    group_time time = 0;
    std::uint64_t granted = 0;  ///< It counts the first of `lock_order::keys`.
    std::uint64_t schema_version = 0;
    std::vector<found_row> rows;  ///< These are the newest values of the first granted keys. The root group sends none.

    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & status & time & granted & schema_version & rows;
    }
};

struct commit_order {
    lock_order locks;  ///< The leader waits only for the locks of the shards.
    std::string batch;
    bool is_stamped = false;
    bool leaves_catalog_to_leader = false;
    // These three are set under SERIALIZABLE.
    std::optional<mvcc::read_set> reads;
    storage::lsn_type position = 0;
    std::vector<storage::lsn_type> seen_commits;
    // These two are set for a prepare.
    commit_id id;
    std::vector<group_id> participants;
    // These two are set for PREPARE TRANSACTION.
    std::optional<mvcc::held_label> label;
    std::uint64_t most_held = 0;

    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & locks & batch & is_stamped & leaves_catalog_to_leader & reads & position & seen_commits & id &
            participants & label & most_held;
    }
};

struct commit_result {
    order_status status = order_status::done;
    group_time time = 0;  ///< For a prepare, this is the vote.
    storage::lsn_type lsn = 0;

    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & status & time & lsn;
    }
};

/// The numbers never change. After each kind: its body, and that of the reply.
enum class group_request_kind : std::uint8_t {
    time,     ///< the number of times; `issued_time`
    report,   ///< `node_needs`; `snapshot_needs`
    read,     ///< `read_request`; `read_result`
    count,    ///< a `key_range`; about how many keys it has
    follow,   ///< `followed_row`; the same
    record,   ///< `record_request`; `commit_record`
    outcome,  ///< `outcome_request`; the LSN up to which the leader has applied the log
    mark,     ///< `mark_request`; an optional LSN
    waits,    ///< nothing; a vector of `lock_wait_edges`
    // These are served through `group_node::serve`.
    changes,      ///< for moving shards
    fragment,     ///< `piece_request`; `piece_reply`
    status,       ///< for the rebalancer and the system views
    archive,      ///< for the WAL archive
    merge,        ///< for large transactions
    watch,        ///< for concurrent index builds
    stamps,       ///< the number of times for commits that write change feeds; the last of them
    saga_keys,    ///< a `key_range` and the size of a page; `row_page`
    saga_locks,   ///< nothing; the set of locked records
    saga_notice,  ///< the set of groups whose queues have new entries; nothing
    login,        ///< `login_request` of a client that is being forwarded; `ticket_reply`
    hold,         ///< the longest time in milliseconds; `hold_reply`. Any node serves it (snapshot_barrier.hpp).
    release,      ///< the ID of a hold; whether that was intact
    epoch,        ///< nothing; the epoch of the leader, which has confirmed its leadership
    // These replace `record` and `outcome` once a participant has been given up (two_phase.hpp).
    record_after_loss,   ///< `record_request`; `commit_record`
    outcome_after_loss,  ///< `outcome_request`, and the number of participants that are given up; as for `outcome`

    trace,     ///< `trace_request`; `commit_trace`. Any replica serves it.
    raw_copy,  ///< nothing; the result of `save_raw_copy`

    defer_recovery,  ///< the `commit_id` of a large commit whose other prepares are still under way; nothing
    follow_many,     ///< a vector of `followed_row`; the same
};

struct group_request {
    group_id group = root_group;
    group_time time = 0;
    group_request_kind kind = group_request_kind::time;
    std::string body;

    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & group & time & kind & body;
    }
};

struct group_reply {
    group_time time = 0;
    std::optional<std::string> body;  ///< It is absent if the request must go to another replica.

    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & time & body;
    }
};

struct issued_time {
    group_time time = 0;
    storage::lsn_type barrier = 0;  ///< The root group's log has no entry with a lower time behind this.

    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & time & barrier;
    }
};

struct hold_reply {
    std::uint64_t id = 0;
    std::map<group_id, std::uint64_t> epochs;  ///< The node leads these groups.

    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & id & epochs;
    }
};

/// Names the state of a group that a snapshot reads.
struct read_point {
    group_time time = newest_time;
    /// The first read leaves this out, and goes to the leader. Later ones repeat `read_result::barrier`, and any replica
    /// that has applied so much can serve them. At `newest_time`, it is the position itself.
    std::optional<storage::lsn_type> barrier;
    /// With this barrier, a replica serves the read if it has applied an entry whose time is `time` or more.
    static constexpr storage::lsn_type any_later_entry = ~storage::lsn_type{0};
    /// At `newest_time`, the leader need not prove its leadership in this epoch, or with `any_epoch` in any.
    std::uint64_t trusted_epoch = 0;
    static constexpr std::uint64_t any_epoch = ~std::uint64_t{0};

    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & time & barrier & trusted_epoch;
    }
};

struct read_request {
    read_point point;
    std::set<shard_claim> claims;
    std::vector<std::string> keys;  ///< They are sorted.
    std::optional<std::pair<std::string, std::string>> range;
    bool is_backward = false;
    std::uint64_t page_bytes = 0;
    /// These are sorted and of one object, and the reply has the first page of each. `range` is absent then.
    std::vector<std::pair<std::string, std::string>> first_ranges;

    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & point & claims & keys & range & is_backward & page_bytes & first_ranges;
    }
};

struct read_result {
    bool is_moved = false;
    storage::lsn_type position = 0, barrier = 0;
    std::uint64_t epoch = 0, schema_version = 0;
    std::vector<storage::lsn_type> late_commits;  ///< These lie behind the position, and were read all the same.
    std::vector<found_row> rows;
    row_page page;
    std::vector<row_page> first_pages;

    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & is_moved & position & barrier & epoch & schema_version & late_commits & rows & page & first_pages;
    }
};

/// A group follows a row up to the present, or through the next commit in several groups that changes its key.
struct followed_row {
    std::string key;
    storage::lsn_type position = 0;
    mvcc::row_history::outcome outcome = mvcc::row_history::outcome::unknown;
    /// An answer names the commit at which it has stopped. A request that names one starts just before it.
    std::optional<commit_id> commit{};
    std::string key_before_commit{};

    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & key & position & outcome & commit & key_before_commit;
    }
};

struct record_request {
    commit_id id;
    std::vector<group_id> participants;
    bool refuses = false;  ///< A group without a record first commits one that says `aborted`.

    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & id & participants & refuses;
    }
};

struct outcome_request {
    commit_id id;
    std::optional<group_time> commit_time;  ///< It is absent if the transaction has aborted.

    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & id & commit_time;
    }
};

/// See `coordinator::mark_finder`.
struct mark_request {
    std::string mark;
    std::uint64_t epoch = 0;
    storage::lsn_type position = 0;

    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & mark & epoch & position;
    }
};

/// Says which past states the open snapshots of one node, or of all nodes, may still read.
struct snapshot_needs {
    group_time floor = newest_time;               ///< Every snapshot that is not listed has a higher time.
    group_time serializable_floor = newest_time;  ///< Every SERIALIZABLE snapshot has a higher time.
    std::set<group_time> times;
    std::set<std::pair<group_id, storage::lsn_type>> positions;  ///< These are of reads of the newest state.
    /// By process: all commits with lower numbers have reached their participants.
    std::map<std::uint64_t, std::uint64_t> finished_below;

    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & floor & serializable_floor & times & positions & finished_below;
    }
};

struct node_needs {
    raft::node_id node = raft::nobody;
    snapshot_needs needs;

    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & node & needs;
    }
};

struct group_limits {
    using milliseconds = std::chrono::milliseconds;
    milliseconds patience{5000};  ///< A request waits so long for a leader, and a read twice as long for an outcome.
    milliseconds request_silence{1000};  ///< After this, a request looks for the leader again.
    milliseconds report_interval{240}, announce_interval{490};
    milliseconds least_past{1000};  ///< Every state is kept this long, until the report of its readers has arrived.
    milliseconds silence{5000};     ///< The snapshots of a node that is silent for so long are no longer kept.
    milliseconds recover_after{1000};
    milliseconds abandon_after{60000};  ///< Outcomes are kept this long for a silent process, and commit marks for all.
    std::size_t stretch_bytes = std::size_t{128} << 10;
    shard_limits pages{};
};

/// A replica throws this if only another replica can serve the request. It never reaches a client.
struct not_served_here : std::exception {
    char const* what() const noexcept override { return "another replica must serve the request"; }
};

}  // namespace phantomdb::cluster
