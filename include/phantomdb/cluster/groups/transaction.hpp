/// @file Defines `distributed_transaction`, which takes a transaction's locks and commits in the groups that own the keys.
///
/// 1. A row lock goes to the leader of the key's group, with a shared lock on its shard. The reply has the newest value.
/// 2. A shared table lock lies in any one group, and an exclusive one in all. Each reply has the group's schema
///    version, so a node that lacks DDL notices that when it locks.
/// 3. The participants of a commit are the groups in which the transaction wrote, locked or, under SERIALIZABLE, read.
/// 4. An *attempt* runs one statement without any call, and sends its locks and reads with its commit.
#pragma once

#include <phantomdb/cluster/groups/node.hpp>
#include <phantomdb/cluster/groups/part.hpp>
#include <phantomdb/cluster/groups/snapshot.hpp>
#include <phantomdb/mvcc/group_transaction.hpp>
#include <phantomdb/mvcc/local_transaction.hpp>

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <utility>
#include <vector>

namespace phantomdb::cluster {

struct divided_commit;
class staged_parts;

/// Its transaction owns it, and the transaction's thread uses it.
class distributed_transaction final : public mvcc::group_transaction<storage::database_store> {
public:
    using owner_type = mvcc::local_transaction;

    explicit distributed_transaction(group_node& node) : node_(node), id_(node.unique_number()) {}
    /// Returns null while the cluster has one group, except during an attempt.
    static distributed_transaction* of(owner_type const& owner) {
        return dynamic_cast<distributed_transaction*>(owner.groups());
    }

    // ---- group_transaction ----

    bool lock(owner_type& owner, std::string_view key, mvcc::lock_mode mode, mvcc::lock_wait wait) override;
    bool share_beside(owner_type& owner, std::string_view key, std::string_view neighbor,
                      mvcc::lock_wait wait) override;
    void lock_free_ones(owner_type& owner, std::span<mvcc::lock_request const> wanted) override;
    bool defers_locks() const override { return attempt_.has_value(); }
    bool holds(owner_type const& owner, std::string_view key, mvcc::lock_mode mode) const override;
    std::size_t locks(owner_type const& owner) const override;
    void release_locks_since(owner_type& owner, std::size_t mark) noexcept override;
    void require_locks() const override;
    snapshot_type newest(owner_type const& owner) override;
    mvcc::row_fate fate_since(owner_type const& owner, snapshot_type const& seen, std::string_view key) override;
    mvcc::row_history::outcome follow_row(std::string& key, snapshot_type const& seen) override;
    void make_serializable(snapshot_type const& snapshot, bool keeps_commits) override;
    std::uint64_t next_row_number() override;
    void leave_catalog_to_leader() override { leaves_catalog_ = true; }
    void stage(owner_type& owner, mvcc::own_writes const& writes) override;
    storage::lsn_type commit(owner_type& owner, mvcc::own_writes const& writes, mvcc::read_set const* reads) override;
    void hold(owner_type& owner, mvcc::own_writes const& writes, mvcc::read_set const* reads,
              mvcc::held_label const& label, std::size_t most_held) override;

    // ---- for whoever runs statements ----

    /// While this is on, shared table locks wait for the next row lock, so that they lie in a group that the
    /// transaction needs anyway. That lock throws `statement_restart` if the table was locked exclusively since the
    /// snapshot, and above READ COMMITTED `serialization_failure` if it was redefined.
    void defer_table_locks(bool defers) { defers_tables_ = defers; }
    /// Takes those that no row lock has taken along.
    void take_table_locks(owner_type& owner);
    /// See `group_snapshot::read_one_group`. Until `end_statement`, locks too throw `statement_restart` after any DDL.
    void read_one_group(owner_type& owner, std::uint32_t table, bool writes);
    /// After `read_one_group`: the statement will lock the one row that it reads, so that read takes the lock if it is
    /// free.
    void lock_with_read(owner_type& owner, mvcc::lock_mode mode);
    /// Returns true if the leader of a group other than the root confirms the schema version of the snapshot.
    bool has_newest_definitions(owner_type const& owner);
    /// Returns false if the statement may have read or locked at a deposed leader. With `will_commit`, it makes no call
    /// for a group whose commit will show that.
    bool confirm_reads(owner_type& owner, bool will_commit);
    /// Forgets what the last statement has asked for, and an attempt that is not finished.
    void end_statement();

    /// The transaction has no locks and no writes. `guard` is a key of the root group that every DDL commit writes.
    void begin_attempt(owner_type& owner, std::string guard);
    /// Ends the attempt. Returns true if it has committed the writes, and false if it has only taken their locks.
    /// Throws `statement_restart`, and then holds no lock, unless the reads were up to date and the locks free.
    bool finish_attempt(owner_type& owner, bool commits);

    // ---- for moving shards ----

    /// Makes this the victim of any deadlock that it waits in.
    void give_way() { gives_way_ = true; }
    /// Locks a key in a group whatever the map says. The result has the key's newest value, except in the root group.
    lock_result lock_in(owner_type& owner, group_id group, mvcc::lock_request request, mvcc::lock_wait wait);
    /// Returns changes that `commit` applies in the group as they are, ahead of the transaction's own.
    storage::write_batch& writes_in(group_id group) { return direct_writes_[group]; }

private:
    struct attempt {
        std::vector<mvcc::lock_request> locks;
        std::string guard;
    };
    struct row_outcome {
        storage::lsn_type since;
        mvcc::row_history::outcome outcome;
    };
    /// A statement that has waited follows the rows of its last `lock_free_ones` in one call to each group.
    /// While a row is locked, nobody else can delete it or change its key, so the outcome stays valid.
    struct locked_batch {
        std::map<group_id, std::vector<mvcc::lock_request>> keys;
        // A key without an outcome was part of a call, and must be followed alone.
        std::map<std::pair<group_id, std::string>, std::optional<row_outcome>> outcomes;
        std::size_t misses = 0;
        std::vector<mvcc::lock_request> waiting;  // The first of these was contended.
    };

    // In transaction.ipp.
    group_contact contact(owner_type& owner, group_id group);
    std::size_t locks_in(owner_type const& owner, group_id group) const;
    bool holds_in(owner_type const& owner, group_id group, std::string_view key, mvcc::lock_mode mode) const;
    void count_root_locks(owner_type const& owner);
    lock_result order_locks(owner_type& owner, group_id group, lock_order& order);
    /// Unlike `require_locks`, this makes no call, and so misses a leader that does not know that it is deposed.
    void throw_if_locks_are_lost() const;
    /// Makes the leader prove its leadership.
    std::uint64_t confirmed_epoch(group_id group) const;
    /// Returns how many of the first requests it has locked.
    std::size_t lock_until_contended(owner_type& owner, std::span<mvcc::lock_request const> wanted);
    /// Locks the last batch from `key` on, if an earlier lock has held it up.
    void resume_batch(owner_type& owner, std::string_view key);
    void forget_rows_above(std::size_t bytes);
    void keep_rows(lock_order const& order, lock_result& result);
    void check_tables(owner_type const& owner, std::vector<std::string> const& tables,
                      std::uint64_t schema_version) const;
    void add_key(owner_type const& owner, group_map const& map, group_id group, mvcc::lock_request request,
                 lock_order& order) const;
    bool lock_table(owner_type& owner, std::string_view key, mvcc::lock_mode mode, mvcc::lock_wait wait);
    bool lock_saga_definition(owner_type& owner, mvcc::lock_request const& request, mvcc::lock_wait wait);
    bool lock_table_everywhere(owner_type& owner, mvcc::lock_request const& request, mvcc::lock_wait wait);
    group_id group_for_table(owner_type const& owner, std::uint32_t table) const;
    void await_move(std::optional<std::chrono::milliseconds>& until) const;

    // In transaction_versions.ipp. If a row was deleted, both make the root replica catch up afterwards.
    followed_row follow_in(group_id group, followed_row const& row);
    /// Follows `key` and the later rows of `batch_` that have the same table and group.
    void follow_batch(group_snapshot const& snapshot, std::string_view key);

    // In staged_parts.ipp and prepared.ipp.
    group_id pin_staged_key(owner_type& owner, mvcc::own_writes const& writes, std::string_view key);
    divided_commit pin_shards(owner_type& owner, storage::write_batch const& batch);
    void join_prepared_groups(owner_type& owner, mvcc::own_writes const& writes);

    // In transaction_commit.ipp.
    void add_lock_notices(owner_type const& owner, storage::write_batch& batch) const;
    void lock_metadata(owner_type& owner, divided_commit& commit, storage::write_batch const& batch);
    void lock_changed_shards(owner_type& owner, group_map const& before, group_map const& after);
    bool lock_moving_shards(owner_type& owner, divided_commit const& commit);
    divided_commit divide(owner_type& owner, storage::write_batch batch, bool is_stamped);
    std::map<group_id, commit_order> orders_of(owner_type& owner, divided_commit& commit, mvcc::read_set const* reads);
    storage::lsn_type commit_orders(owner_type& owner, std::map<group_id, commit_order> orders, bool awaits_outcomes);
    void note_commit(group_id group, storage::write_batch const& batch, storage::lsn_type lsn);
    std::map<group_id, lock_order> attempt_orders(owner_type& owner, attempt const& tried, group_map const& map);
    bool commit_attempt(owner_type& owner, group_id group, lock_order locks);

    group_node& node_;
    std::uint64_t const id_;
    std::shared_ptr<staged_parts> staged_;  // It is destroyed after the locks of `parts_`.
    std::map<group_id, std::unique_ptr<group_part>> parts_;
    std::vector<std::pair<group_id, std::size_t>>
        runs_;  // These count the locks in the order in which they were taken.
    std::size_t counted_ = 0, counted_in_root_ = 0;
    std::shared_ptr<lock_knowledge> const knowledge_ = std::make_shared<lock_knowledge>();
    std::vector<std::string> deferred_tables_;
    std::set<std::string, std::less<>> exclusive_tables_;  // Some may have been released.
    std::map<group_id, storage::write_batch> direct_writes_;
    std::optional<attempt> attempt_;
    locked_batch batch_;
    bool finishes_prepared_ = false;                       // The prepared transaction has the locks of the shards.
    std::map<group_id, std::uint64_t> unconfirmed_locks_;  // These epochs have granted locks since their last proof.
    bool defers_tables_ = false, needs_all_definitions_ = false, leaves_catalog_ = false, gives_way_ = false;
};

}  // namespace phantomdb::cluster
