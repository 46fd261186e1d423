/// @file Defines `replica::state`: the Raft core of a node with its log, and who waits for what. Private to the library.
#pragma once

#include <phantomdb/cluster/entry_log.hpp>
#include <phantomdb/cluster/group_member.hpp>
#include <phantomdb/cluster/image_place.hpp>
#include <phantomdb/cluster/incarnation.hpp>
#include <phantomdb/cluster/node_file.hpp>
#include <phantomdb/cluster/replica.hpp>
#include <phantomdb/cluster/steward.hpp>
#include <phantomdb/env/posix.hpp>

#include <algorithm>
#include <atomic>
#include <condition_variable>
#include <deque>
#include <future>
#include <map>
#include <mutex>
#include <random>
#include <set>
#include <thread>
#include <utility>

namespace phantomdb::cluster {

/// Images on their way out and in: files, and pieces of them. Runs on threads of its own, so that neither the transport nor the core
/// waits for a disk that reads or writes gigabytes.
class image_exchange {
public:
    struct sending {
        node_id to = raft::nobody;
        raft::term_number term = 0;
        raft::image_ref image;  ///< `data`: the file
    };
    struct callbacks {
        std::function<bool(image_piece)> send_piece;
        std::function<bool(image_piece_reply)> send_reply;
        std::function<void(node_id to, bool arrived)> sent;
        std::function<void(raft::message)> arrived;  ///< an image message whose `data` is a verified file
        std::function<void(std::string const&)> trouble;
    };

    image_exchange(std::string folder, node_id self, callbacks back);
    ~image_exchange();
    void stop();

    void send(sending what);
    void take(image_piece piece);
    void take(image_piece_reply reply);
    /// What came of an image that `arrived` was told of; until then no other one is received.
    void settled(raft::entry_id id, node_id from, bool installed);
    bool is_sending() const;

private:
    static constexpr std::size_t piece_bytes = std::size_t{1} << 20, window_bytes = std::size_t{8} << 20;

    struct incoming {
        raft::entry_id id;
        node_id from = raft::nobody;
        std::uint64_t bytes = 0;
        std::uint32_t checksum = 0;
        std::optional<env::posix::file_type> file;
    };

    void run_sending();
    void run_receiving();
    bool send_one(sending const& what);
    void receive(image_piece& piece);
    image_piece_reply reply_to(image_piece const& piece) const;
    std::string path_of(raft::entry_id id) const;

    std::string folder_;
    node_id self_;
    callbacks back_;
    env::posix environment_;
    mutable std::mutex mutex_;
    std::condition_variable wake_;
    bool stopping_ = false, busy_ = false, held_ = false;
    std::deque<sending> outgoing_;
    std::optional<image_piece_reply> answer_;  // of the peer that is being sent to
    std::deque<image_piece> pieces_;
    incoming incoming_;  // of the receiving thread
    std::thread sender_, receiver_;
};

struct replica::state : std::enable_shared_from_this<replica::state> {
    using clock = std::chrono::steady_clock;
    using member_type = group_member<entry_log<env::posix>, std::mt19937_64, std::condition_variable>;

    /// How long a leader goes on leading that is not done with storing and applying so many bytes: beyond 2 MB a second, its disk does
    /// not answer any more.
    clock::duration patience(std::uint64_t bytes) const {
        return 4 * options.election_ticks * options.tick + std::chrono::milliseconds(bytes / 2000);
    }

    explicit state(replica_options options);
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
    void truncate(storage::lsn_type below);
    storage::log_statistics statistics() const;
    std::uint64_t epoch() const { return running_.load(std::memory_order_acquire) ? member_->epoch() : 0; }
    storage::lsn_type applied() const;

    std::chrono::microseconds wait_for_reads(std::chrono::milliseconds limit, std::chrono::milliseconds max_staleness,
                                             bool is_cancellable);
    error not_the_leader() const;
    leader_place leader() const;
    std::string who_leads() const;  // with the lock held
    replica_status status() const;
    void remove_member(node_id number);
    bool can_spare(std::vector<node_id> const& leaving, transport_statistics const& connections) const;
    void transfer_leadership(node_id number);
    bool is_forgetful() const;
    std::vector<node_id> awaited_founders() const;

    replica_options options;
    std::unique_ptr<transport> network;
    std::function<void()> make_network;

private:
    friend class replica;
    class group_log;

    static constexpr std::chrono::milliseconds notice_delay{2};
    static constexpr std::uint64_t long_job_bytes = 64u << 10;
    static constexpr std::uint64_t least_lone_commits = 4;

    void run();
    bool has_work() const { return !inbox_.empty() || !jobs_.empty() || member_->has_work(); }
    clock::time_point next_duty() const { return std::min(next_tick_, notice_due_.value_or(next_tick_)); }
    void await_work(std::unique_lock<std::mutex>& hold);
    void receive(raft::message m);
    bool step_at_once(raft::message& m);
    void stand_in();
    void turn(std::unique_lock<std::mutex>& hold);
    void catch_up_with_time();
    void announce_commit_if_due();
    void announce_commit(std::unique_lock<std::mutex>& hold);
    void send_call(node_id to, std::string bytes, raft::log_index needed);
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
    void note_members(raft::node_set const& before);
    void begin_epoch_if_due(std::unique_lock<std::mutex>& hold);
    void look_after_things(std::unique_lock<std::mutex>& hold);
    void compact(std::unique_lock<std::mutex>& hold);
    void make_image_if_needed();
    void look_after_members(std::unique_lock<std::mutex>& hold);
    void change_members_if_due();
    void begin_hand_over(node_id successor);
    void go_on_with_hand_over();
    bool is_changing_members() const;
    void hear_report(node_id from, std::string_view bytes);
    void require_fit_to_lead(node_id node) const;
    static steward::moment steward_time() {
        return std::chrono::duration_cast<steward::moment>(clock::now().time_since_epoch());
    }
    bool has_connected_predecessor(node_id node) const;
    void require_leadership() const;
    std::vector<node_id> members_called(node_id number) const;
    void tell(replica_event::kind what, node_id node, std::string text) const;
    void tell_role(raft::soft_state now);
    void fail(std::exception const& why);
    std::string judge_greeting(hello const& said);
    void hear_refusal(refusal why);
    void hear(node_message message);
    void notice_loss();
    void meet(std::string const& address, hello_reply const& who);

    mutable env::posix environment_;
    image_place<env::posix> place_;
    node_file self_;

    mutable std::mutex mutex_;
    std::condition_variable wake_, stand_in_wake_;
    std::optional<entry_log<env::posix>> log_;
    std::optional<member_type> member_;
    std::optional<steward> steward_;  // there when `member_` is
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
    clock::time_point next_tick_{}, next_look_{}, next_report_{};
    std::optional<clock::time_point> fresh_at_;    // everything that was acknowledged anywhere before is applied
    std::optional<clock::time_point> notice_due_;  // followers are told of a commit then, or after the job at hand
    std::atomic<bool> owes_notice_{false};         // that there is such a time, for who has not the lock
    std::atomic<raft::log_index> announced_{0};    // followers know that so much is committed, or will soon
    std::atomic<bool> is_notice_needed_{false};    // by a call since the loop last looked
    std::atomic<raft::term_number> term_{0};
    std::atomic<node_id> followed_{raft::nobody};  // as the machine was told
    raft::log_index compacted_for_ = 0;
    raft::entry_id last_change_;                 // of the membership, that this node has proposed
    std::optional<raft::log_index> goals_read_;  // what was applied then
    std::atomic<bool> sheds_sessions_{false};
    struct planned_hand_over {
        node_id successor = raft::nobody;
        raft::term_number term = 0;
        clock::time_point latest;  // when it begins although writers are still at work
        bool has_begun = false;    // in the core
    };
    std::optional<planned_hand_over> hand_over_;
    node_id image_from_ = raft::nobody;
    std::string failed_;         // why this node does not take part any more
    bool is_forgetful_ = false;  // see replica::is_forgetful
    /// Who has yet to say that it is new, too: until nobody is left, this node founds no cluster, and its core sleeps.
    std::set<node_id> awaited_;
    bool stopping_ = false, making_image_ = false;
    std::atomic<bool> running_{false};  // `member_` is there
    std::set<node_id> removed_;         // whose connections are still open
    clock::time_point removed_told_{};
    std::set<node_id> joiners_;               // who has asked to be taken in
    std::map<node_id, std::string> clients_;  // where others' clients go
    bool has_image_to_install_ = false;
    std::unique_ptr<image_exchange> images_;
    std::thread loop_, stand_in_, image_maker_;
    std::future<void> log_release_;
    std::uint64_t records_ = 0;
};

}  // namespace phantomdb::cluster
