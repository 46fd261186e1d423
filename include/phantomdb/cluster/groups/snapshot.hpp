/// @file Defines `group_snapshot`, through which a snapshot of the root group reads all Raft groups.
///
/// It makes no call until it is read. Each group is *bound* to a position at its first read, which goes to the group's
/// leader. Later reads use this node's replica if that has come so far, and else any replica.
///
/// The catalog and most other records of the system come from the root snapshot itself. Change feeds need a time.
#pragma once

#include <phantomdb/cluster/groups/messages.hpp>
#include <phantomdb/cluster/groups/node.hpp>
#include <phantomdb/cluster/groups/snapshot_reports.hpp>
#include <phantomdb/cluster/placed_rows.hpp>
#include <phantomdb/cluster/shards/part_cursor.hpp>
#include <phantomdb/mvcc/group_rows.hpp>

#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace phantomdb::cluster {

using cached_rows = std::map<std::string, std::optional<storage::stored_value>, std::less<>>;

/// A transaction shares this with its reads of the newest state.
struct lock_knowledge {
    std::mutex mutex;
    cached_rows rows;  ///< These came with their locks.
    std::size_t bytes = 0;
    /// It has locks in these epochs, so its commit proves that their leaders still led.
    std::map<group_id, std::uint64_t> epochs;
    bool is_root_current = true;  ///< The root replica has caught up since the last lock.
};

/// Says what a snapshot has read in one group.
struct group_reads {
    storage::lsn_type position = 0;
    std::uint64_t epoch = 0;  ///< It is 0 unless the leader has bound the group.
    std::set<shard_claim> claims;
    std::vector<storage::lsn_type> late_commits;
    std::map<std::string, bool> is_present;  ///< Only an attempt records its keys.
};

/// It is thread-safe. Reads throw 57P03 if a group has no leader, and `serialization_failure` if the state is no longer
/// kept or if DDL has changed the table between the root snapshot and the time.
class group_snapshot final : public mvcc::group_rows,
                             public placed_rows,
                             private part_source<storage::database_snapshot> {
public:
    /// Unless one of the next three is called before the first read, it reads all groups at a time from the oracle.
    group_snapshot(group_node& node, storage::database_snapshot root);
    /// Returns null for a snapshot of one log.
    static group_snapshot const* of(storage::database_snapshot const& snapshot);

    /// If the first read is of `table`'s family and stays in one group, it reads that group's newest state and asks no
    /// oracle. Reads throw `statement_restart` if they then need another group, or if the root snapshot lacks DDL.
    /// `table` is 0 for a statement that only inserts.
    /// `trusted` says for each group which leader need not prove its leadership, and `otherwise` for the rest.
    void read_one_group(std::uint32_t table, std::map<group_id, std::uint64_t> trusted, std::uint64_t otherwise) const;
    /// Returns the newest row under a lock that keeps it unchanged, or nothing if it must be read without one.
    using row_locker = std::function<std::optional<storage::stored_value>(std::string_view key)>;
    /// Makes a snapshot of one group try `locker` for the first key of its table. That binds no group.
    void lock_first_row(row_locker locker) const { locker_ = std::move(locker); }
    /// Makes a snapshot of one group run no part of a plan on other nodes.
    void keep_plans_here() const { keeps_plans_here_ = true; }
    /// Reads keys on this node's replicas as they are, and records them. Scans throw `statement_restart`.
    void read_for_attempt() const;
    /// Reads each group's newest state. It binds `statement` before it reads a key that is not locked.
    void read_newest(std::shared_ptr<lock_knowledge> locks, storage::database_snapshot statement) const;

    /// If the first table that it reads is not placed, it reads the root snapshot as it is, and asks no leader. Reads
    /// of placed tables then throw `object_not_in_prerequisite_state`.
    void prefer_root_snapshot() const { prefers_root_ = true; }
    /// Reads this node's replicas as they are, which may show only a part of a transaction.
    void read_own_replicas() const;
    /// Does the same if one group owns all keys of `objects`, and this node's replica of it agrees with the root
    /// snapshot. The caller may then read only these objects, and tables that are marked as placed everywhere.
    bool read_own_replica_of(std::set<std::uint32_t> const& objects) const;
    /// After `read_own_replicas`, this makes the groups without a replica on this node look empty.
    void skip_other_groups() const { skips_other_groups_ = true; }
    /// Makes a snapshot of one group read this node's replica as it is, if there is one.
    void prefer_own_replica() const { prefers_own_replica_ = true; }

    /// Returns whether it has a time, or has read a group without one.
    bool is_bound() const;
    /// Takes the time through the `snapshot_barrier`. With `keeps_commits`, the groups keep the commits that follow it.
    void make_serializable(bool keeps_commits) const {
        needs_barrier_ = true;
        if (keeps_commits) entry_.set_serializable();
    }
    /// Returns 0 while it has none.
    group_time time() const;
    /// Returns the map by which it reads. It gets the time if it needs one.
    std::shared_ptr<group_map const> map() const;
    std::uint64_t schema_version() const;
    group_node& node() const { return node_; }
    std::map<group_id, group_reads> reads() const;
    /// Returns the group in which it reads `key`, and its position there. It binds that group if need be.
    std::pair<group_id, storage::lsn_type> position_of(std::string_view key) const;
    /// Returns whether this node knows of a move, split or merge of the object's shards since the snapshot.
    bool has_changed_shards(std::uint32_t object) const;

    // ---- group_rows ----

    bool fix_time() const override;
    storage::database_snapshot as_single_store(storage::database_snapshot const& self) const override;
    std::vector<std::shared_ptr<mvcc::local_shard>> other_stores() const override;
    std::uint64_t loss_generation(bool is_current) const override;
    mvcc::placed_sagas const* sagas() const override;

    std::optional<storage::stored_value> get(std::string_view key) const override;
    void get_many(std::span<std::string_view const> keys,
                  std::span<std::optional<storage::stored_value>> out) const override;
    std::uint64_t count(std::string_view from, std::string_view to) const override;
    std::unique_ptr<storage::routed_cursor> cursor(std::string_view from, std::string_view to) const override;
    std::unique_ptr<storage::column_cursor> columns(storage::column_request const& request) const override;
    bool has_all_here() const override { return false; }
    bool is_reachable(std::string_view from, std::string_view to) const override;
    bool is_at_hand(std::string_view key) const override;
    bool is_unwritten_since(std::string_view, storage::lsn_type) const override { return false; }
    std::uint64_t serial() const override { return serial_; }

    // ---- placed_rows, in snapshot_pieces.ipp ----

    /// These two do nothing unless the snapshot reads at a time.
    void fetch_ahead(std::vector<std::string> const& keys) const override;
    void fetch_ahead(std::vector<key_range> const& ranges) const override;
    double remote_share(std::uint32_t object) const override;
    object_placement placement_of(std::uint32_t object) const override;
    std::vector<std::string> split_points(std::uint32_t family) const override;
    std::vector<placed_range> ranges_of(std::span<key_range const> keys) const override;
    std::unique_ptr<piece_call> ask(piece_question question) const override;

private:
    enum class read_mode : std::uint8_t { at_time, one_group, attempt, newest, own_replicas };
    class call_to_piece;
    struct binding {
        storage::lsn_type position = 0, barrier = 0;
        std::shared_ptr<group_replica> replica;  // It is null unless this node has the state.
        opened_moment opened;
    };
    using shared_binding = std::shared_ptr<binding const>;
    using request_list = std::vector<std::pair<group_id, read_request>>;
    using group_finder = std::function<std::set<group_id>(group_map const&)>;
    /// The map was outdated, and has been renewed.
    struct map_renewed : std::exception {};

    // In snapshot.ipp: which map and which groups a read uses.
    bool reads_root_directly(std::string_view key) const;
    bool find_by_lock(std::string_view key, std::optional<storage::stored_value>& value) const;
    bool find_cached(std::string_view key, std::optional<storage::stored_value>& value) const;
    std::shared_ptr<group_map const> map_for(std::uint32_t object, group_finder const& groups) const;
    void require_definition(std::uint32_t object) const;
    bool stays_in_root_snapshot(std::uint32_t object) const;
    template <class Read>
    void retry_after_moves(Read const& read) const;
    void fetch_keys(std::span<std::string_view const> keys, std::vector<std::size_t> const& wanted,
                    std::span<std::optional<storage::stored_value>> out) const;
    void enter(cursor_part<storage::database_snapshot>& part, bool is_forward, std::size_t page_bytes) const override;
    void enter_groups(cursor_part<storage::database_snapshot>& part, bool is_forward, std::size_t page_bytes) const;
    static request_list requests_for(group_span const& span, std::string_view from, std::string_view to);
    std::optional<storage::database_snapshot> local_range(group_id group, read_request request, key_range range) const;
    /// Joins the pages that several groups have sent for one range, as far as all of them reach.
    static std::shared_ptr<fetched_page const> merge_pages(group_span const& span, key_range range, bool is_backward,
                                                           std::vector<std::pair<group_id, row_page>> answers);

    // In snapshot_feeds.ipp: the records of feed_rows.hpp.
    group_snapshot const& feed_snapshot() const;
    std::vector<read_result> read_feed_groups(read_request const& request) const;
    std::shared_ptr<fetched_page const> feed_page(key_range const& range, bool is_forward,
                                                  std::size_t page_bytes) const;
    std::optional<storage::stored_value> feed_clock() const;
    std::optional<storage::stored_value> scattered_row(std::string_view key) const;
    bool enter_feeds(cursor_part<storage::database_snapshot>& part, bool is_forward, std::size_t page_bytes) const;

    // In snapshot_pieces.ipp.
    bool reads_one_time() const;
    std::shared_ptr<group_map const> map_of_placements(std::uint32_t object) const;

    // In snapshot_bindings.ipp: how a request reaches a replica.
    std::vector<read_result> read_all(request_list& requests) const;
    read_result read_in(group_id group, read_request& request) const;
    read_result read_remotely(group_id group, read_request& request, shared_binding const& known) const;
    /// Returns nothing if no replica has the state.
    std::optional<read_result> ask_replicas(group_id group, read_request const& request) const;
    /// Returns false if another thread has bound the group elsewhere, so that the read must be repeated.
    bool accept(group_id group, read_request const& request, read_result const& result) const;
    void refuse_outdated(group_id group, read_result const& result) const;
    shared_binding find_binding(group_id group) const;
    shared_binding bind_locally(group_id group, read_request const& request) const;
    shared_binding bind_root() const;
    shared_binding install(group_id group, std::shared_ptr<group_replica> replica, opened_moment opened) const;
    read_point point_of(group_id group, shared_binding const& known) const;

    group_node& node_;
    storage::database_snapshot const root_;
    std::uint64_t const serial_;
    mutable snapshot_reports::entry entry_;

    // These are set before the first read.
    mutable read_mode mode_ = read_mode::at_time;
    mutable bool prefers_root_ = false, prefers_own_replica_ = false, keeps_plans_here_ = false, needs_barrier_ = false;
    mutable bool skips_other_groups_ = false;
    mutable std::uint32_t table_ = 0;
    mutable std::map<group_id, std::uint64_t> trusted_;
    mutable std::uint64_t otherwise_trusted_ = 0;
    mutable std::shared_ptr<lock_knowledge> locks_;
    mutable storage::database_snapshot statement_;
    // Only the statement's thread uses these two.
    mutable row_locker locker_;
    mutable bool relies_on_locks_ = false;  // The statement has locked each row that it goes on to change.

    mutable std::mutex mutex_;  // It is never held during a wait.
    mutable group_time time_ = 0;
    mutable std::optional<std::set<group_id>> covered_groups_;  // Only a time from the barrier has these.
    mutable std::shared_ptr<group_map const> map_;
    mutable std::optional<group_id> only_group_;
    mutable bool lacks_definitions_ = false;
    mutable bool has_read_root_directly_ = false;  // It has read a client's record before it had a time.
    mutable std::map<group_id, shared_binding> bindings_;
    mutable std::map<group_id, group_reads> reads_;
    // Prefetched index entries must outlast the fetch of their rows, so a full cache is kept for one more round.
    mutable cached_rows cache_, older_cache_;
    mutable std::size_t cache_bytes_ = 0;
    mutable std::vector<storage::database_snapshot> column_sources_;
    mutable std::shared_ptr<group_snapshot const> timed_;  // A reader of the newest state reads feeds through it.
    mutable std::shared_ptr<fetched_page const> last_feed_page_;
    mutable page_cache first_pages_{node_.limits().pages.cache_bytes};
};

}  // namespace phantomdb::cluster
