/// @file Defines `replica::state`: the Raft core of a node with its log, and who waits for what. Private to the library.
#pragma once

#include <phantomdb/cluster/entry_log.hpp>
#include <phantomdb/cluster/group_member.hpp>
#include <phantomdb/cluster/image_exchange.hpp>
#include <phantomdb/cluster/image_place.hpp>
#include <phantomdb/cluster/incarnation.hpp>
#include <phantomdb/cluster/replica.hpp>
#include <phantomdb/cluster/replica_role.hpp>
#include <phantomdb/env/native.hpp>

#include <algorithm>
#include <atomic>
#include <condition_variable>
#include <deque>
#include <future>
#include <mutex>
#include <random>
#include <thread>
#include <utility>

namespace phantomdb::cluster {

struct replica::state : std::enable_shared_from_this<replica::state> {
    using clock = std::chrono::steady_clock;
    using member_type = group_member<entry_log<env::native>, std::mt19937_64, std::condition_variable>;

    /// How long a leader goes on leading that is not done with storing and applying so many bytes: beyond 2 MB a second, its disk does
    /// not answer any more.
    clock::duration patience(std::uint64_t bytes) const {
        return 4 * options.election_ticks * options.tick + std::chrono::milliseconds(bytes / 2000);
    }

    state(replica_options options, std::unique_ptr<replica_role> role);
    ~state();

    void before_opening();
    void open(storage::lsn_type applied);
    void start(state_machine& machine);
    void stop();

    // what the log is asked
    void await_turn(std::uint64_t epoch);
    storage::lsn_type append(std::string_view payload, std::uint64_t epoch);
    void wait(storage::lsn_type lsn, std::uint64_t epoch);
    void repeat(storage::lsn_type from, storage::lsn_type to, storage::log_reader const& reader);
    /// Reads the kept entries up to `last`, whether or not they are committed. The caller must not hold the lock.
    void read_log(storage::lsn_type from, storage::lsn_type last, storage::log_reader const& reader) const;
    void truncate(storage::lsn_type below);
    storage::log_statistics statistics() const;
    std::uint64_t epoch() const { return running_.load(std::memory_order_acquire) ? member_->epoch() : 0; }
    storage::lsn_type applied() const;

    std::chrono::microseconds wait_for_reads(std::chrono::milliseconds limit, std::chrono::milliseconds max_staleness,
                                             bool is_cancellable);
    error not_the_leader() const;
    leader_place leader() const;
    std::string who_leads() const;        // with the lock held
    replica_status local_status() const;  // It needs the lock, and leaves out the members.
    std::unique_ptr<storage::log_kind> shard_log();

    // These are for the role. The first group needs no lock.
    replica_role& role() const { return *role_; }
    std::mutex& mutex() const { return mutex_; }
    state_machine& machine() const { return *machine_; }
    bool has_started() const { return running_.load(std::memory_order_acquire); }
    node_id followed() const { return followed_; }
    void wake() { wake_.notify_all(); }
    void tell(replica_event::kind what, node_id node, std::string text) const;
    void receive(raft::message m);
    void receive(image_piece piece) { images_->take(std::move(piece)); }
    void receive(image_piece_reply reply) { images_->take(std::move(reply)); }
    /// Tells the followers soon that `needed` is committed, because one of them waits for it.
    void hurry_notice(raft::log_index needed);

    // These need the lock, and a replica that has started.
    member_type& member() { return *member_; }
    member_type::core_type& core() { return member_->core(); }
    void fail(std::exception const& why);
    bool has_failed() const { return !failed_.empty(); }
    bool is_changing_members() const;
    /// Returns whether the core took the change.
    template <class Change>
    bool propose_members(Change const& change) {
        if (core().propose_membership(change) != raft::outcome::done) return false;
        last_change_ = core().log().last();
        return true;
    }
    /// A transfer that `yields` is given up if writers are still at work after a moment. Any other one makes them fail.
    void begin_hand_over(node_id successor, bool yields = false);
    void go_on_with_hand_over();
    bool is_handing_over() const { return hand_over_.has_value(); }
    /// Runs `work` on the loop's thread without the lock. The stand-in takes over if that takes long.
    template <class Work>
    void without_lock(std::unique_lock<std::mutex>& hold, Work const& work) {
        auto const was_busy_until = std::exchange(busy_until_, busy_until_.value_or(clock::now() + patience(0)));
        hold.unlock();
        work();
        hold.lock();
        busy_until_ = was_busy_until;
    }

    replica_options options;  // Once the log is open, `cluster.node` is the Raft ID.

private:
    class group_log;

    static constexpr std::uint64_t long_job_bytes = 64u << 10;
    static constexpr std::uint64_t least_lone_commits = 4;

    void run();
    /// Returns how long a commit waits for the next entry to announce it. Sessions do not wait for the followers of other
    /// groups, and each of many groups has longer pauses between its entries.
    std::chrono::milliseconds notice_delay() const {
        return std::chrono::milliseconds(role_->group() == root_group ? 2 : 20);
    }
    bool has_work() const { return !inbox_.empty() || !jobs_.empty() || member_->has_work(); }
    clock::time_point next_duty() const { return std::min(next_tick_, notice_due_.value_or(next_tick_)); }
    void await_work(std::unique_lock<std::mutex>& hold);
    bool step_at_once(raft::message& m);
    void stand_in();
    void turn(std::unique_lock<std::mutex>& hold);
    void catch_up_with_time();
    void announce_commit_if_due();
    void announce_commit(std::unique_lock<std::mutex>& hold);
    void take_inbox();
    void send(std::vector<raft::message> messages);
    bool are_commits_alone() const { return lone_commits_ >= least_lone_commits; }
    bool count_lone_commit();
    void await_fate(std::unique_lock<std::mutex>& hold, member_type::commit& own, std::uint64_t epoch);
    void help_loop(std::unique_lock<std::mutex>& hold, member_type::commit const& own, std::uint64_t epoch);
    bool apply_short_job(std::unique_lock<std::mutex>& hold, member_type::commit const& own, std::uint64_t epoch);
    void store(std::unique_lock<std::mutex>& hold, raft::ready const& work);
    std::optional<error> try_to_store(std::unique_lock<std::mutex>& hold, raft::ready const& work);
    void finish_job(std::unique_lock<std::mutex>& hold, raft::ready& work);
    void wait_for_room(std::unique_lock<std::mutex>& hold);
    void install(std::unique_lock<std::mutex>& hold, raft::ready const& work);
    void apply(std::unique_lock<std::mutex>& hold, raft::ready const& work);
    void begin_epoch_if_due(std::unique_lock<std::mutex>& hold);
    void look_after_things(std::unique_lock<std::mutex>& hold);
    void compact(std::unique_lock<std::mutex>& hold);
    void make_image_if_needed();
    void tell_role(raft::soft_state now);

    mutable env::native environment_;
    image_place<env::native> place_;
    std::unique_ptr<replica_role> const role_;

    mutable std::mutex mutex_;
    std::condition_variable wake_, stand_in_wake_;
    std::optional<entry_log<env::native>> log_;
    std::optional<member_type> member_;
    state_machine* machine_ = nullptr;
    std::deque<raft::message> inbox_;
    std::deque<raft::ready> jobs_;  // what takes time: to be stored, installed, applied, in this order
    /// The loop is awake, or a lone commit stands in its place. Nobody else takes jobs, and it looks for more before it rests.
    bool is_at_work_ = false;
    clock::time_point loop_wakes_at_{};               // by itself, while it rests
    std::uint64_t lone_commits_ = 0;                  // in a row, up to the last one
    std::condition_variable* lone_waiter_ = nullptr;  // is woken for messages, in place of the loop
    /// Set while that thread is at a job, and not at the core: later than this, it is stuck.
    std::optional<clock::time_point> busy_until_;
    raft::log_index applied_ = 0;  // as of the start
    raft::log_index stored_ = 0;   // the store needs no entries up to here
    clock::time_point next_tick_{}, next_look_{};
    std::optional<clock::time_point> fresh_at_;    // everything that was acknowledged anywhere before is applied
    std::optional<clock::time_point> notice_due_;  // followers are told of a commit then, or after the job at hand
    std::atomic<bool> owes_notice_{false};         // that there is such a time, for who has not the lock
    std::atomic<raft::log_index> announced_{0};    // followers know that so much is committed, or will soon
    std::atomic<bool> is_notice_needed_{false};    // by a call since the loop last looked
    std::atomic<raft::term_number> term_{0};
    std::atomic<node_id> followed_{raft::nobody};  // as the machine was told
    raft::log_index compacted_for_ = 0;
    raft::entry_id last_change_;  // of the membership, that this node has proposed
    struct planned_hand_over {
        node_id successor = raft::nobody;
        raft::term_number term = 0;
        clock::time_point latest;  // when it begins although writers are still at work
        bool yields = false;
        bool has_begun = false;  // in the core
    };
    std::optional<planned_hand_over> hand_over_;
    node_id image_from_ = raft::nobody;
    std::string failed_;  // why this node does not take part any more
    bool stopping_ = false, making_image_ = false;
    std::atomic<bool> running_{false};  // `member_` is there
    bool has_image_to_install_ = false;
    std::unique_ptr<image_exchange> images_;
    std::thread loop_, stand_in_, image_maker_;
    std::future<void> log_release_;
    std::uint64_t records_ = 0;
};

}  // namespace phantomdb::cluster
