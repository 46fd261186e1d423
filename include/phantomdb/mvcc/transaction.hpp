/// @file Defines `transaction`: reads from a snapshot, writes to itself, and commits through its host.
///
///     auto shard = mvcc::local_shard::open("dir");
///     auto tx = shard->begin();                          // READ COMMITTED; options: isolation, read_only, lock_timeout …
///     auto view = tx.view();                             // what a statement sees; O(1), unaffected by later writes
///     if (auto value = view.get(key)) …                  // borrowed from the view
///     auto scan = view.scan(from, to);                   // or scan_backward; own earlier writes are merged in
///     while (std::size_t n = scan.next_chunk(slices)) …  // up to slices.size() {key, value}, borrowed from the scan
///     auto savepoint = tx.savepoint();                   // a statement that fails undoes its writes: tx.rollback_to(savepoint)
///     tx.lock_row(key);                                  // before changing a row that exists; may throw statement_restart
///     tx.put(key, value);                                // tx.erase(key); tx.erase_span(from, to)
///     tx.lock(unique_prefix); if (tx.latest(unique_prefix)) throw error(errc::unique_violation, …);
///     tx.commit();                                       // durable and visible when it returns; the destructor rolls back
///
/// A statement under READ COMMITTED begins with `refresh_snapshot()`; on `statement_restart` it rolls back to its
/// savepoint, refreshes, and runs again.
///
/// A *remote* transaction runs on a node that does not lead. It is used in the same way; its locks and its commit go through a
/// `leader_link`, and so they can fail with serialization_failure and 57P03. One that `may_be_remote` finds out whether it is when it
/// first needs a leader (`choose_leader`), so a change of leader before that does not concern it.
///
/// In a cluster with several Raft groups, all of that applies to the root group. A `group_transaction` then decides
/// which group each lock and each write goes to.
///
/// This header defines the short members and those that each row needs. mvcc/shard_definitions.hpp has the others.
#pragma once

#include <phantomdb/base/assert.hpp>
#include <phantomdb/base/error.hpp>
#include <phantomdb/mvcc/feed_records.hpp>
#include <phantomdb/mvcc/interrupt.hpp>
#include <phantomdb/mvcc/late_writes.hpp>
#include <phantomdb/mvcc/leader_link.hpp>
#include <phantomdb/mvcc/lock_owner.hpp>
#include <phantomdb/mvcc/options.hpp>
#include <phantomdb/mvcc/read_set.hpp>
#include <phantomdb/mvcc/read_view.hpp>
#include <phantomdb/mvcc/row_history.hpp>
#include <phantomdb/mvcc/transaction_host.hpp>
#include <phantomdb/storage/ordered_store.hpp>
#include <phantomdb/storage/routed_rows.hpp>
#include <phantomdb/storage/write_tree.hpp>

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::mvcc {

namespace staging {
class commit_writer;
}  // namespace staging

/// One transaction. Movable; used by one thread at a time. Independent of the kind of log. Must not outlive its host.
///
/// `put` and `erase` check nothing: whoever changes a row locks it first (`lock_row`), and whoever inserts under a key that must be
/// unique locks that key and looks at `latest`. The layers above do; locks are held to the end of the transaction.
template <storage::ordered_store Store>
class transaction {
public:
    using store_type = Store;
    using view_type = read_view<Store>;
    using savepoint_type = std::size_t;

    transaction(transaction_host<Store>& host, std::uint64_t id, transaction_options options)
        : host_(&host), options_(options), id_(id), epoch_(host.epoch()) {  // before the snapshot
        take_snapshot();
    }
    transaction(transaction&& other) noexcept
        : host_(std::exchange(other.host_, nullptr)),
          options_(other.options_),
          id_(other.id_),
          epoch_(other.epoch_),
          changes_(other.changes_),
          row_moves_(other.row_moves_),
          is_admitted_(other.is_admitted_),
          owner_(std::move(other.owner_)),
          link_(std::move(other.link_)),
          snapshot_(std::move(other.snapshot_)),
          reads_(std::move(other.reads_)),
          writes_(std::move(other.writes_)),
          late_(std::move(other.late_)),
          rare_(std::move(other.rare_)),
          savepoints_(std::move(other.savepoints_)) {}
    transaction& operator=(transaction&& other) noexcept {
        if (this != &other) {
            this->~transaction();
            ::new (this) transaction(std::move(other));
        }
        return *this;
    }
    // NOLINTNEXTLINE(bugprone-exception-escape): The lock table reserves room for a holder before it has to grant a lock.
    ~transaction() {
        if (is_active()) rollback();
    }

    bool is_active() const { return host_ != nullptr; }
    std::uint64_t id() const { return id_; }
    isolation level() const { return options_.level; }
    std::uint64_t epoch() const { return epoch_; }  ///< 0 for a remote one
    /// Where the transaction `may_be_remote`: decides, once, whether it is. Gives `link()`. Locks, commits and SERIALIZABLE do so
    /// by themselves.
    leader_link* choose_leader() {
        if (options_.may_be_remote) [[unlikely]]
            choose_leader_now();
        return link_.get();
    }
    /// Throws serialization_failure where the transaction has chosen this node, which has stopped leading since. Its session goes on,
    /// so nothing else would tell it.
    void require_own_epoch() const;
    bool is_remote() const { return link_ != nullptr; }
    /// Null unless it is remote; until it ends.
    leader_link* link() const { return link_.get(); }
    /// The epoch in which alone it can commit. A remote one settles on a leader for that.
    std::uint64_t leader_epoch() { return choose_leader() != nullptr ? link_->open() : epoch_; }
    bool is_read_only() const { return options_.read_only; }
    bool has_writes() const { return writes_ != nullptr && (!writes_->tree.empty() || writes_->erased != nullptr); }
    storage::lsn_type snapshot_lsn() const { return snapshot_.lsn(); }
    /// See `storage::state_of`.
    std::uint64_t snapshot_state() const { return storage::state_of(snapshot_); }
    /// Returns false if anything may have been committed since the snapshot.
    bool has_newest_snapshot() const { return storage::state_of(host_->newest()) == snapshot_state(); }
    typename Store::snapshot_type const& snapshot() const { return snapshot_; }
    transaction_options const& options() const { return options_; }

    // ---- several Raft groups ----

    /// Returns null in a database with one log, unless `join_groups` was called.
    group_transaction<Store>* groups() const {
        if (rare_ == nullptr && host_->router() == nullptr) [[likely]]
            return nullptr;
        return find_groups();
    }
    /// Passes locks and the commit to `part`. With null, the transaction keeps only its locks in the root group.
    void join_groups(std::unique_ptr<group_transaction<Store>> part) { rare().groups = std::move(part); }
    /// Returns whether locks are taken by calls to other nodes, so that batches of them pay.
    bool locks_by_calls() const { return is_remote() || groups() != nullptr; }
    /// Returns whether the leader of the root group, and not the caller, must write the catalog's header and publish
    /// the catalog. The answer holds for the commit.
    bool leaves_catalog_to_leader() {
        if (group_transaction<Store>* const all = groups()) return all->leave_catalog_to_leader(), true;
        rare().stays_in_root = true;
        return choose_leader() != nullptr;
    }
    /// Returns the owner of the locks in the root group, for a transaction that has chosen this node as its leader.
    std::unique_ptr<lock_owner>& root_owner() {
        require_own_epoch();
        if (owner_ == nullptr) owner_ = std::make_unique<lock_owner>(id_, spill_account());
        return owner_;
    }
    // These three are `locks`, `release_locks_since` and `holds` for the root group alone.
    std::size_t root_locks() const {
        return owner_ != nullptr ? owner_->locks() : link_ != nullptr ? link_->locks() : 0;
    }
    void release_root_locks_since(std::size_t mark);
    bool holds_in_root(std::string_view key, lock_mode mode) const;

    /// May be changed before the first statement that needs them, as SET TRANSACTION does; the level through `take_first_snapshot`.
    void set_read_only(bool read_only) { options_.read_only = read_only; }
    void set_synchronous(bool synchronous) { options_.synchronous = synchronous; }
    void set_lock_timeout(time_limit timeout) { options_.lock_timeout = timeout; }
    /// What ends its waits for locks; null: nothing but their timeout.
    void set_cancel(interrupt* cancel) { options_.cancel = cancel; }
    /// Returns null if nothing may spill.
    storage::spill_account* spill_account() const {
        return options_.spill != nullptr ? options_.spill : host_->spill_account();
    }

    /// Returns false in memory, and while a node of an older version is connected.
    bool can_store_large_data() const { return host_->can_stage(); }

    // ---- reading ----

    /// What is seen now: the snapshot and the own writes so far.
    view_type view() const { return {snapshot_, own_writes(writes_), reads_.get()}; }
    /// What is committed now, whatever the snapshot, and the own writes. For checks that must not miss anything, under a lock.
    view_type latest_view() const { return {newest_state(), own_writes(writes_), nullptr}; }

    /// The same as `view`, but SERIALIZABLE does not count what is read there.
    view_type untracked_view() const { return {snapshot_, own_writes(writes_), nullptr}; }

    /// The same as `view`, for reads whose outcome no addition to a value can change (mvcc/late_writes.hpp).
    view_type view_beside_additions() const {
        return {snapshot_, own_writes(writes_), reads_ != nullptr ? &reads_->beside_additions() : nullptr};
    }

    /// The value under `key`; borrowed until the next `put`, `erase`, `refresh_snapshot` or end.
    found_value get(std::string_view key) const {
        if (reads_ != nullptr) reads_->add_key(key);
        found_value found = get_stored(key);
        if (found.looks_split()) [[unlikely]]
            join(snapshot_, key, found);
        return found;
    }
    /// Does the same without restoring a split row, and SERIALIZABLE does not track it.
    [[gnu::always_inline]] found_value get_stored(std::string_view key) const {
        if (writes_ != nullptr) {
            if (auto mine = writes_->tree.get(key)) {
                if (!shows_value(mine->lsn, snapshot_, key)) return {};
                return mine;
            }
            if (writes_->hides(key)) return {};
        }
        return snapshot_.get(key);
    }
    /// Makes SERIALIZABLE validate a key that was read through `untracked_view`.
    void record_read(std::string_view key) const {
        if (reads_ != nullptr) reads_->add_key(key);
    }
    /// The newest committed value under `key`, or the own one.
    std::optional<std::string> latest(std::string_view key, bool is_raw = false) const {
        if (writes_ != nullptr) {  // without a view of the own writes: making one would have the next write copy pages
            if (auto const mine = writes_->tree.get(key)) {
                if (mine->lsn == erased_mark) return std::nullopt;
                if (codec::looks_split(mine->value) && !is_raw) return joined(newest_state(), key, *mine);
                return std::string(mine->value);
            }
            if (writes_->hides(key)) return std::nullopt;
        }
        auto const newest = newest_state();
        if (defers_read(newest, key)) return std::nullopt;
        auto const found = newest.get(key);
        if (found && codec::looks_split(found->value) && !is_raw) return joined(newest, key, *found);
        return found ? std::optional<std::string>(found->value) : std::nullopt;
    }
    /// Whether the newest committed state has `key`, whatever this transaction has written.
    bool is_committed(std::string_view key) const {
        auto const newest = newest_state();
        return !defers_read(newest, key) && newest.get(key).has_value();
    }
    /// Whether this transaction has put or erased `key`.
    bool has_written(std::string_view key) const {
        return writes_ != nullptr && (writes_->tree.get(key) || writes_->hides(key));
    }
    /// Whether a commit since `seen` has changed or erased `key`. The caller has its lock.
    bool has_changed_since(view_type const& seen, std::string_view key) const;
    /// Follows the row that has `key` in `seen` to the transaction's snapshot, as `row_history::follow` does. With
    /// several Raft groups it follows the row to the present.
    row_history::outcome follow_row(std::string& key, typename Store::snapshot_type const& seen) const;
    row_history& history() const { return host_->history(); }
    /// Whether some rows of its snapshot are on other nodes alone.
    bool reads_elsewhere() const { return routed(snapshot_) != nullptr && !routed(snapshot_)->has_all_here(); }

    /// Sees each `lock`, `latest` and `is_committed` first, until it is replaced by null.
    void set_collector(lock_collector* collector) { collector_ = collector; }
    bool has_collector() const { return collector_ != nullptr; }

    /// The next statement of a READ COMMITTED transaction sees what is committed now. Other levels keep their snapshot.
    void refresh_snapshot() {
        if (options_.level != isolation::read_committed) return;
        snapshot_ = host_->newest();
        // In a later epoch its locks have not kept others from changing the values in any way.
        if (late_ != nullptr && host_->epoch() == epoch_) late_->follow_snapshot(*this);
    }

    /// The transaction begins here, at this level, with a new snapshot. Only before it has read or written anything; its locks and
    /// savepoints stay.
    void take_first_snapshot(isolation level);

    /// Replaces the first snapshot with that of `source`. A SERIALIZABLE transaction must be read-only.
    void adopt_snapshot(view_type const& source) {
        PHANTOMDB_ASSERT(!has_writes() && reads_ == nullptr);
        snapshot_ = source.base();
    }

    // ---- writing ----

    /// Throws read_only_sql_transaction, program_limit_exceeded (keys beyond storage::max_key_bytes), and the errors
    /// of `storage::spill_file`, after which the key is written.
    void put(std::string_view key, std::string_view value) { write(key, value, written_mark); }
    void erase(std::string_view key) { write(key, {}, erased_mark); }
    /// Erases the keys in [from, to), whoever has written them and whatever the snapshot; empty `to`: to the end. In memory, in the
    /// log and for the store it costs the same however many there are. For what others are kept from by a lock on the whole.
    void erase_span(std::string_view from, std::string_view to);

    /// Returns false if `latest` has `key`. Otherwise the caller puts a row there, which is new or has had `old_key`. Statements
    /// that have found a row under one of these keys learn from mvcc/row_history.hpp what became of it.
    /// Without `reports_spans`, a new row under a key that `erase_span` has erased leaves no notice.
    bool claim_row_key(std::string_view key, std::string_view old_key = {}, bool reports_spans = true) {
        bool is_erased = false, is_reported = false;
        if (writes_ != nullptr) {
            auto const mine = writes_->tree.get(key);
            if (mine && mine->lsn != erased_mark) return false;
            is_erased = mine || writes_->hides(key);
            is_reported = mine || (is_erased && reports_spans);
        }
        if (!is_erased && is_committed(key)) return false;
        if (is_reported || !old_key.empty()) [[unlikely]]
            erase(row_history::move_notice(++row_moves_, old_key, key));
        return true;
    }

    /// Tells statements that wait for a row that it has moved to another table.
    void note_row_move(std::string_view from, std::string_view to) {
        erase(row_history::move_notice(++row_moves_, from, to));
    }

    /// Returns whether the snapshot still has a value under a key that the caller has found free.
    bool would_reuse(std::string_view key) const {
        return options_.level != isolation::read_committed && is_freed_since_snapshot(key);
    }
    /// Writes under such a key. Later reads and writes of the key fail with serialization_failure.
    [[gnu::noinline]] void put_reused(std::string_view key, std::string_view value);

    /// Numbers what the transaction writes to change feeds.
    std::uint32_t next_change_number() { return changes_++; }
    commit_time wall_time() const { return host_->wall_time(); }
    std::uint64_t random_number() const { return host_->random_number(); }

    /// Locks any byte string; nothing need be stored under it. True when held; false only with `lock_wait::skip`.
    /// Throws deadlock_detected, lock_not_available, query_canceled.
    /// It is not inlined, so that callers do not compile the lock table again.
    [[gnu::noinline]] bool lock(std::string_view key, lock_mode mode = lock_mode::update,
                                lock_wait wait = lock_wait::block);
    /// See `leader_link::lock_free_ones`. Requires `locks_by_calls`.
    void lock_free_ones(std::span<lock_request const> wanted);

    /// Takes a lock beside its holder, which has to be the transaction's own session. Not for a remote transaction.
    void share_lock(std::string_view key, lock_mode mode);

    /// Locks a row that the statement has seen, and makes sure that it is still the row it saw: if somebody changed or
    /// removed it since the snapshot, throws `statement_restart` under READ COMMITTED and serialization_failure above.
    bool lock_row(std::string_view key, lock_mode mode = lock_mode::update, lock_wait wait = lock_wait::block) {
        if (!lock(key, mode, wait)) return false;
        if (mode > lock_mode::share && is_late(key)) {
            require_unchanged(key);
            settle(key);
        } else if (!has_written(key)) {
            require_unchanged(key);
        }
        return true;
    }

    /// The same for rows that many change, where exceptions cost too much: it may return false in the place of `statement_restart`.
    bool lock_unchanged_row(std::string_view key, lock_mode mode) {
        if (options_.level != isolation::read_committed || is_late(key)) return lock_row(key, mode);
        lock(key, mode);
        return has_written(key) || fate_since(snapshot_, key) == row_fate::unchanged;
    }

    /// What `lock_row` throws for a row that has changed, or is gone.
    [[noreturn]] void refuse_changed_row(bool is_there) const;

    /// How many locks it has taken so far; `release_locks_since` such a mark gives back what came later.
    std::size_t locks() const { return has_joined() ? rare_->groups->locks(*this) : root_locks(); }
    /// For who has undone everything that was written under these locks.
    void release_locks_since(std::size_t mark) {
        has_joined() ? rare_->groups->release_locks_since(*this, mark) : release_root_locks_since(mark);
    }

    /// Whether this transaction holds `mode` or more on `key`.
    bool holds(std::string_view key, lock_mode mode) const {
        return has_joined() ? rare_->groups->holds(*this, key, mode) : holds_in_root(key, mode);
    }

    /// Makes sure that what keeps a row from being inserted is something that this transaction can see. Above READ COMMITTED it may not
    /// act on what others have committed since its snapshot: serialization_failure.
    void require_visible(std::string_view key) const;

    /// For `key`, which is taken: serialization_failure where a SERIALIZABLE transaction had looked for it in vain. It could not commit
    /// any more, and begins again where it would give up on a duplicate key.
    void refuse_taken_since_read(std::string_view key) const;

    // ---- values that are computed at the commit: mvcc/late_writes.hpp ----

    /// Null until `set_late`.
    late_writes<transaction>* late() const { return late_.get(); }
    void set_late(std::unique_ptr<late_writes<transaction>> writes) { late_ = std::move(writes); }
    bool has_late_writes() const { return late_ != nullptr && !late_->empty(); }
    bool is_late(std::string_view key) const { return late_ != nullptr && late_->has(key); }
    /// Makes ordinary writes of those whose keys begin with `prefix`. Waits, and throws, as `lock` does.
    void settle(std::string_view prefix) {
        if (late_ != nullptr) late_->settle(*this, prefix);
    }

    // ---- savepoints ----

    /// How many there are.
    std::size_t savepoints() const { return savepoints_.size(); }
    /// Marks this point. O(1).
    savepoint_type savepoint() {
        savepoints_.emplace_back(writes_);
        return savepoints_.size() - 1;
    }
    /// Undoes every write since `savepoint`, which stays; later savepoints are gone. Locks are kept. O(pages changed since).
    void rollback_to(savepoint_type savepoint);
    /// Forgets `savepoint` and later ones, and keeps what was written.
    void release(savepoint_type savepoint) {
        PHANTOMDB_ASSERT(savepoint < savepoints_.size());
        savepoints_.resize(savepoint);
        if (late_ != nullptr) late_->release(savepoint);
    }

    // ---- the end ----

    /// Does the long first part of a large commit, and nothing for a small one. No table may be written afterwards.
    /// The long last part waits until the result is destroyed, so a caller can keep both out of a critical section.
    [[nodiscard]] std::shared_ptr<void> stage();

    /// Makes the writes durable and visible, all or none. The transaction is over, also when this throws:
    /// serialization_failure (SERIALIZABLE), io_error, disk_full. Without writes it costs nothing, and fails only where one that
    /// `may_be_remote` has lost its locks.
    /// Returns the position in the log, 0 without writes.
    storage::lsn_type commit();

    /// The first phase of a commit: writes and locks are kept under `label.name`, across restarts, until somebody decides. The
    /// transaction is over, also when this throws: as `commit`; duplicate_object; out_of_memory where `most_held` are held already.
    void hold(held_label const& label, std::size_t most_held);

    /// Forgets the writes and gives back the locks.
    void rollback() {
        PHANTOMDB_ASSERT(is_active());
        host_->rolled_back();
        finish();
    }

private:
    /// Few transactions need these, so the others pay for one pointer.
    struct rare_parts {
        std::shared_ptr<staging::commit_writer> staged;
        std::unique_ptr<group_transaction<Store>> groups;
        bool stays_in_root = false;  ///< Its commit has begun while there was one group.
    };
    rare_parts& rare() const {
        if (rare_ == nullptr) rare_ = std::make_unique<rare_parts>();
        return *rare_;
    }
    bool has_joined() const { return rare_ != nullptr && rare_->groups != nullptr; }
    [[gnu::noinline]] group_transaction<Store>* find_groups() const;
    typename Store::snapshot_type newest_state() const {
        group_transaction<Store>* const all = groups();
        return all != nullptr ? all->newest(*this) : host_->newest();
    }

    [[gnu::noinline]] void choose_leader_now();

    void take_snapshot() {
        if (options_.level != isolation::serializable || options_.read_only) {
            snapshot_ = host_->newest();
            if (options_.level == isolation::serializable && groups() != nullptr)
                groups()->make_serializable(snapshot_, false);
            return;
        }
        reads_ = std::make_unique<read_set>();
        if (group_transaction<Store>* const all = groups())
            return all->make_serializable(snapshot_ = host_->newest(), true);
        if (choose_leader() != nullptr) link_->keep_commits();
        snapshot_ = link_ != nullptr ? host_->newest() : host_->begin_serializable(id_);
    }

    static error changed_since_snapshot(bool is_there);

    static storage::routed_rows const* routed(typename Store::snapshot_type const& snapshot) {
        if constexpr (requires { snapshot.routed(); }) return snapshot.routed();
        else return nullptr;
    }
    [[gnu::noinline]] void join(typename Store::snapshot_type const& base, std::string_view key,
                                found_value& found) const;
    [[gnu::noinline]] std::string joined(typename Store::snapshot_type const& base, std::string_view key,
                                         storage::stored_value const& stored) const;

    bool defers_read(typename Store::snapshot_type const& newest, std::string_view key) const {
        return collector_ != nullptr && routed(newest) != nullptr && !routed(newest)->is_at_hand(key) &&
               collector_->defer_read(key);
    }

    row_fate fate_since(typename Store::snapshot_type const& seen, std::string_view key) const;
    [[gnu::noinline]] bool is_freed_since_snapshot(std::string_view key) const;
    void require_unchanged(std::string_view key) const {
        if (row_fate const fate = fate_since(snapshot_, key); fate != row_fate::unchanged)
            refuse_changed_row(fate == row_fate::changed);
    }

    /// Whether others have written `key` since the snapshot.
    bool is_newer_than_snapshot(std::string_view key) const;

    void write(std::string_view key, std::string_view value, storage::lsn_type mark) {
        storage::write_tree& tree = writes();
        if (writes_->may_have_reused_keys) [[unlikely]]
            keep_reused_mark(key);
        tree.put(key, value, mark);
        if (tree.has_grown()) [[unlikely]]
            tree.keep_within_budget(spill_account());
    }
    [[gnu::noinline]] void keep_reused_mark(std::string_view key) const;

    storage::write_tree& writes() {
        PHANTOMDB_HOT_ASSERT(is_active());
        if (options_.read_only) [[unlikely]] {
            throw error(errc::read_only_sql_transaction, "cannot write in a read-only transaction");
        }
        if (writes_ == nullptr) writes_ = std::make_shared<write_set>();
        return writes_->tree;
    }

    [[gnu::noinline]] void stage_writes();

    void commit_part(commit_request part);
    [[gnu::noinline]] storage::lsn_type commit_in_groups();

    void finish();

    transaction_host<Store>* host_;
    transaction_options options_;
    std::uint64_t id_;
    std::uint64_t epoch_;
    std::uint32_t changes_ = 0;
    std::uint64_t row_moves_ = 0;  // numbers the notices of `claim_row_key`
    bool is_admitted_ = false;
    lock_collector* collector_ = nullptr;
    std::unique_ptr<lock_owner> owner_;  // made for the first lock
    std::unique_ptr<leader_link> link_;  // in its place, of a remote one
    typename Store::snapshot_type snapshot_;
    std::unique_ptr<read_set> reads_;
    std::shared_ptr<write_set> writes_;
    std::unique_ptr<late_writes<transaction>> late_;
    mutable std::unique_ptr<rare_parts> rare_;
    std::vector<own_writes> savepoints_;  // empty where nothing had been written
};

}  // namespace phantomdb::mvcc
