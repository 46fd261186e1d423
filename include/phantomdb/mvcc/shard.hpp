/// @file Defines `shard`, a store and its log: opening, committing, checkpoints. Where transactions begin.
///
/// A commit:
/// 1. It enters the queue and the log in one step; a SERIALIZABLE transaction is validated before (`commit_queue`). One that writes to
///    change feeds gets its time in that step (`feed_clock`).
/// 2. Wait for the log. Many commits share one sync.
/// 3. Whoever comes first applies all that is durable, in log order, and makes it visible in one step. The others find their commit
///    done (`applier`).
/// 4. Row locks are released, the caller gets its answer.
///
/// A large transaction commits as many such commits: see staging/records.hpp.
///
/// In the background (`background_work`): checkpoints, so that the log below them can go (`checkpointer`); what the store has to tidy
/// up (`store_maintenance`); and moving objects whose engine the store may choose (`engine_moves`).
///
/// Where the log is a group's (`storage::any_log`), 3 is done by the log: it hands over what the group has agreed on, of this
/// process and of others, in order (`apply_log`).
///
/// Mutexes, in the order in which they are taken: maintenance, moves, checkpoints, applying, held transactions, the queue of commits.
/// That of the background is held alone.
///
/// Code that instantiates a shard other than `local_shard` includes mvcc/shard_definitions.hpp.
#pragma once

#include <phantomdb/base/assert.hpp>
#include <phantomdb/base/config.hpp>
#include <phantomdb/base/late_pointer.hpp>
#include <phantomdb/env/native.hpp>
#include <phantomdb/mvcc/applier.hpp>
#include <phantomdb/mvcc/background_work.hpp>
#include <phantomdb/mvcc/change_counts.hpp>
#include <phantomdb/mvcc/checkpointer.hpp>
#include <phantomdb/mvcc/commit_queue.hpp>
#include <phantomdb/mvcc/directory_lock.hpp>
#include <phantomdb/mvcc/engine_moves.hpp>
#include <phantomdb/mvcc/feed_clock.hpp>
#include <phantomdb/mvcc/held_transactions.hpp>
#include <phantomdb/mvcc/lock_table.hpp>
#include <phantomdb/mvcc/shard_fwd.hpp>
#include <phantomdb/mvcc/shard_options.hpp>
#include <phantomdb/mvcc/staging/merger.hpp>
#include <phantomdb/mvcc/store_maintenance.hpp>
#include <phantomdb/mvcc/store_services.hpp>
#include <phantomdb/mvcc/transaction.hpp>
#include <phantomdb/storage/any_log.hpp>
#include <phantomdb/storage/damage.hpp>
#include <phantomdb/storage/local_log.hpp>
#include <phantomdb/storage/persistent_store.hpp>
#include <phantomdb/storage/spill/spill_folder.hpp>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <exception>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>

namespace phantomdb::mvcc {

/// One store with one log in one directory. All members from any thread. Transactions must be gone before it is.
template <storage::ordered_store Store, class Log, env::environment Environment>
class shard final : public transaction_host<Store> {
public:
    using store_type = Store;
    using transaction_type = transaction<Store>;
    /// Whether the store keeps itself in files; otherwise the log is all there is of it.
    static constexpr bool in_files =
        std::constructible_from<Store, Environment&, std::string const&, storage::store_options const&>;
    static constexpr bool has_engines = store_maintenance<Store>::has_engines;
    /// Whether batches can be put into the store and made visible together.
    static constexpr bool applies_in_groups = applier<Store>::in_groups;

    /// Opens the database in `directory`, and creates it where there is none: newest checkpoint, then the log above it.
    /// Throws lock_file_exists (another process has it open), data_corrupted, io_error, disk_full. A `filter` is for a node of a cluster.
    static std::unique_ptr<shard> open(std::string directory, shard_options options = {}, Environment environment = {},
                                       std::unique_ptr<store_filter<Store>> filter = nullptr) {
        return std::unique_ptr<shard>(
            new shard(std::move(directory), std::move(options), std::move(environment), std::move(filter)));
    }

    shard(shard const&) = delete;
    shard& operator=(shard const&) = delete;

    /// Ends after a last sync. What is committed is safe without it.
    ~shard() override;

    transaction_type begin(transaction_options options = {}) {
        return transaction_type(*this, new_transaction_id(), options);
    }
    std::uint64_t new_transaction_id() { return next_transaction_.fetch_add(1, std::memory_order_relaxed); }
    /// Where remote transactions get their links. Before the first of them begins.
    void reach_leader_by(std::function<std::unique_ptr<leader_link>()> make_link) { make_link_ = std::move(make_link); }
    transaction_type begin(isolation level) {
        transaction_options options;
        options.level = level;
        return begin(options);
    }

    /// What is committed now, to read without a transaction.
    read_view<Store> view() const { return {newest(), {}, nullptr}; }

    /// Makes the store durable as it is and drops the log below. Commits go on meanwhile. One at a time; a second caller waits.
    /// Where the store is in memory, only the log is made durable.
    void checkpoint();

    /// Lets the store tidy up, and moves what it would rather have elsewhere; returns when there is nothing left to do.
    void maintain();

    /// False where the log is a group's: what a move copies is in no log, so the other nodes would not have it.
    bool moves_online() const { return !log_applies(); }

    /// Moves an object to another engine while it is read and written (mvcc/store_services.hpp); returns when it is there. What it
    /// was asked to be in stays as it is: that is for DDL to say. Nothing happens where the object is there already, where
    /// the store may choose, or where all is in memory. Any thread; one move at a time, a second caller waits. On error
    /// (io_error, disk_full, what `progress` throws) the object stays where it was. It throws 40001 unless it `moves_online()`.
    void move_object(std::uint32_t object, codec::engine target, move_progress const& progress = {})
        requires has_engines
    {
        if (!moves_online())
            throw error(errc::serialization_failure, "this server has just become a node of a cluster");
        moves_.move(object, target, progress);
    }

    /// Gives back the room of what was erased and of versions that nobody sees any more (VACUUM): what the last checkpoint
    /// kept goes with the next one. Engines don't do so by object; `whole` merges the LSM engine fully where it holds the object. Files
    /// that are far longer than what they hold become shorter: by some at a time, or where `whole` as much as can be.
    /// Commits go on meanwhile. What `progress` throws ends it, with nothing lost.
    void reclaim(std::uint32_t object, bool whole, move_progress const& progress)
        requires in_files
    {
        checkpoint();
        if (options_.in_memory) return;
        auto const one = maintenance_.turn();
        maintenance_.reclaim(object, whole, progress, [this] { checkpoint(); });
    }

    /// Ends a running rotation of keys, and keeps later ones away. Call it before a Raft group's log stops.
    void leave_key_rotations() { enrollment_.reset(); }

    /// Puts in force what can change while the shard is open: when checkpoints are written, what the background may write, the
    /// memory for changes of the LSM engine, and whether files of the log are used again. The cache (but for its share), and whether files are synced,
    /// stay as they were opened. Throws io_error where a file that is not to be used again cannot be removed.
    void tune(store_tuning const& tuning);

    /// How many checkpoints the store has seen: what commits before one have replaced, the one after it does not keep.
    std::uint64_t checkpoints() const { return checkpoints_.count(); }

    storage::store_statistics store_statistics() const
        requires in_files
    {
        return store_.statistics();
    }

    /// Reads the files of the store and the log and reports what is wrong with them. Commits go on meanwhile.
    void verify(storage::verification const& to) const;

    /// Syncs what was committed with `synchronous` false.
    void sync() { log_->wait_durable(log_->last()); }
    /// The same up to `lsn`. Where a group keeps the log, all that is committed is durable.
    void sync(storage::lsn_type lsn) {
        if (!log_applies()) log_->wait_durable(lsn);
    }

    shard_statistics statistics() const;

    Environment& environment() { return environment_; }
    std::string const& directory() const { return directory_; }
    Store const& store() const { return store_; }
    storage::damage_log& damage() const { return damage_; }
    store_filter<Store>* filter() const { return filter_.get(); }
    held_transactions& held() { return held_; }
    feed_clock& feed() { return feed_; }

    /// Returns what this shard's log has committed, without other Raft groups. Staged commits are still blocks in it.
    typename Store::snapshot_type stored() const {
        return filter_ == nullptr ? store_.snapshot() : filter_->snapshot();
    }
    /// Returns `snapshot`, a state of this shard, as readers see it: with the writes of its staged commits.
    typename Store::snapshot_type with_staged(typename Store::snapshot_type snapshot) const {
        if (applier_.may_have_staged(snapshot.lsn())) add_overlay(snapshot);
        return snapshot;
    }
    /// See `commit_queue::keep_from`.
    void keep_commits_from(storage::lsn_type lsn) { queue_.keep_from(lsn); }

    // ---- transaction_host ----

    typename Store::snapshot_type newest() const override {
        if (filter_ != nullptr) [[unlikely]]
            return newest_in_cluster();
        auto snapshot = store_.snapshot();
        if (applier_.may_have_staged(snapshot.lsn())) [[unlikely]]
            add_overlay(snapshot);
        return snapshot;
    }
    lock_table& locks() override { return locks_; }
    row_history& history() override { return applier_.history(); }
    storage::spill_account* spill_account() override { return spill_account_.get(); }
    bool can_stage() const override {
        return stages && !options_.in_memory && (!options_.may_stage || options_.may_stage());
    }
    void finish_staged(std::uint64_t id) noexcept override {
        if (is_writer()) merger_.finish(id, epoch());
        else if (options_.background) merger_.await_leader(id);
    }
    void rolled_back() override { rollbacks_.fetch_add(1, std::memory_order_relaxed); }
    void freed_much() override { freed_much_.store(true, std::memory_order_relaxed); }
    std::uint64_t epoch() const override {
        if constexpr (has_any_log) return log_->epoch();
        return 0;
    }

    commit_time wall_time() override {
        if (options_.wall_clock) return static_cast<commit_time>(options_.wall_clock());
        auto const since = std::chrono::duration_cast<std::chrono::microseconds>(environment_.now().time_since_epoch());
        return static_cast<commit_time>(std::max<std::int64_t>(since.count(), 0));
    }
    std::uint64_t random_number() override {
        if (options_.random_source) return options_.random_source();
        std::uint64_t number = 0;
        environment_.fill_random({reinterpret_cast<char*>(&number), sizeof number});
        return number;
    }

    std::unique_ptr<leader_link> link_to_leader() override { return make_link_ ? make_link_() : nullptr; }
    std::optional<std::uint64_t> admit_writer() override {
        ++admitted_writers_;  // first, so that a hand-over sees the writer, or the writer the hand-over
        if (std::uint64_t const now = epoch(); !make_link_ || (now != 0 && !hands_over_)) return now;
        writer_ended();
        return std::nullopt;
    }
    void writer_ended() override { --admitted_writers_; }

    /// Before a planned change of leader: transactions that may be remote wait for the next leader, unless they have begun to write.
    void set_handing_over(bool is_so) { hands_over_ = is_so; }
    bool is_handing_over() const { return hands_over_; }
    bool has_admitted_writers() const { return admitted_writers_ > 0; }

    /// Of the commits that have become visible here.
    change_counts& changes() { return changes_; }

    typename Store::snapshot_type begin_serializable(std::uint64_t id) override {
        return queue_.begin_serializable(id, [this] { return newest(); });
    }
    void end_serializable(std::uint64_t id) override { queue_.end_serializable(id); }

    storage::lsn_type commit(commit_request request) override;

    void hold(commit_request request, hold_request how) override;

    // ---- for a log that applies; called one at a time ----

    /// Applies what the log hands over, in its order and above what was applied before, and makes it visible. Throws what the store
    /// throws; then nothing more can be applied until the database is opened again.
    void apply_log(std::span<storage::logged_batch const> batches);

    /// This process is the only one that appends, from now on and until the epoch ends; everything before is applied.
    void begin_epoch();

    /// Puts the content of an image in the place of all there is, visible in one step, as of `lsn`: that of the image, or of what
    /// came behind it in the log and is no batch. It was verified, and `lsn` is above `store().applied()`. Where this is
    /// interrupted for ever, the store has to be made anew from the image.
    void install_image(std::string const& file, storage::lsn_type lsn)
        requires(in_files && applies_in_groups)
    {
        applier_.install_image(environment_, file, lsn);
        changes_.count_all_as_changed();
    }

    // ---- for a single server that becomes the first node of a cluster ----

    Log& log() { return *log_; }
    /// See `engine_moves::try_pause`.
    [[nodiscard]] std::unique_lock<std::mutex> try_pause_moves() { return moves_.try_pause(); }
    /// Syncs and applies all that the log has, and returns its last LSN. The log must not accept any more commits.
    storage::lsn_type drain_commits();
    /// Installs the filter of a node. The next `begin_epoch` keeps the locks and the history of open transactions.
    void continue_in_group(std::unique_ptr<store_filter<Store>> filter);

    /// Nothing is applied while the caller keeps this.
    [[nodiscard]] std::unique_lock<std::mutex> pause_applying() { return applier_.pause(); }
    /// Requires `pause_applying`.
    std::vector<key_watch*>& key_watches() { return applier_.watches(); }

private:
    static constexpr bool has_any_log = std::same_as<Log, storage::any_log>;
    static constexpr bool stages = staging::takes_overlay<typename Store::snapshot_type>;
    using overlay_type = staging::snapshot_overlay<typename Store::snapshot_type>;

    bool is_writer() const { return !log_applies() || epoch() != 0; }
    bool log_applies() const {
        if constexpr (has_any_log) return log_->applies();
        return false;
    }
    storage::lsn_type append(storage::write_batch const& batch, std::uint64_t epoch) {
        if constexpr (has_any_log) return log_->append(batch.bytes(), epoch);
        return log_->append(batch.bytes());
    }
    storage::lsn_type append_behind([[maybe_unused]] std::span<storage::lsn_type const> builds_on,
                                    storage::write_batch const& batch, [[maybe_unused]] std::uint64_t epoch) {
        if constexpr (has_any_log) return log_->append_behind(builds_on, batch.bytes(), epoch);
        else if constexpr (requires { log_->append(batch.bytes(), builds_on); })
            return log_->append(batch.bytes(), builds_on);
        else return log_->append(batch.bytes());
    }

    shard(std::string directory, shard_options options, Environment environment,
          std::unique_ptr<store_filter<Store>> filter);

    void restore_held();

    /// Whether there is more than the log in the directory.
    bool is_in_files() const { return in_files && !options_.in_memory; }

    Store open_store();

    /// Opens the log and applies what it has above the checkpoint. Nobody reads meanwhile, so nothing has to be visible before
    /// the end: a page that many commits have changed is copied once.
    void replay();

    // ---- maintenance ----

    /// What large transactions have left free. No more often than there are checkpoints: it is taken again while more of them come.
    void give_back_memory();

    // ---- committing ----

    /// Returns 0, and does nothing, if `ticket` is no longer valid or the log was paused.
    storage::lsn_type log_and_apply(commit_request const& request, std::shared_ptr<storage::write_batch> const& batch,
                                    std::optional<staging::merger::ticket> ticket);

    [[gnu::noinline]] storage::lsn_type commit_staging(commit_request const& request,
                                                       std::shared_ptr<storage::write_batch> const& batch,
                                                       staging::batch_role role);

    [[gnu::noinline]] static void add_overlay([[maybe_unused]] typename Store::snapshot_type& snapshot) {
        if constexpr (stages) snapshot = snapshot.through(std::make_shared<overlay_type const>(snapshot));
    }

    [[gnu::noinline]] typename Store::snapshot_type newest_in_cluster() const {
        auto snapshot = with_staged(filter_->snapshot());
        group_router<Store>* const groups = this->router();
        return groups != nullptr ? groups->route(snapshot) : snapshot;
    }
    staging::merger::services merger_services();

    void announce_feed();

    void wait_for_log(storage::lsn_type lsn, commit_request const& request);

    // ---- in the background ----

    background_work::duties duties();

    Environment environment_;
    std::string directory_;
    mutable storage::damage_log damage_{directory_};
    shard_options options_;
    typename Environment::lock_type lock_;
    storage::spill_folder<Environment> spill_folder_{environment_, env::join(directory_, "temp")};
    std::shared_ptr<storage::spill_account> const spill_account_ =
        options_.in_memory ? nullptr : std::make_shared<storage::spill_account>(spill_folder_);
    Store store_;
    late_pointer<store_filter<Store>> filter_;
    std::unique_ptr<Log> log_;
    lock_table locks_;
    std::atomic<std::uint64_t> next_transaction_{1};
    std::function<std::unique_ptr<leader_link>()> make_link_;
    std::atomic<std::uint64_t> admitted_writers_{0};
    std::atomic<bool> hands_over_{false}, continues_epoch_{false};

    commit_queue queue_;
    feed_clock feed_;
    held_transactions held_{locks_, queue_};
    change_counts changes_;
    applier<Store> applier_;
    checkpointer<Store> checkpoints_;
    engine_moves<Store> moves_;
    staging::merger merger_{locks_, merger_services()};

    std::atomic<std::uint64_t> commits_{0}, rollbacks_{0};
    std::atomic<bool> freed_much_{false};
    std::uint64_t replayed_ = 0;
    store_maintenance<Store> maintenance_{store_, applier_, background_};
    background_work background_;  // uses all of the above
    std::shared_ptr<void> enrollment_;
};

}  // namespace phantomdb::mvcc
