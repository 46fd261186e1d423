/// @file Defines `group_member`: which commits a node takes for a replicated shard, what becomes of them, and when reads are fresh.
///
/// It is as pure as the Raft core that it drives: no thread, clock, file or socket. The host says what happens and does what it is
/// told; `replica` does so with threads and disks, simulations in one thread. Calls must not overlap.
///
///     on a timer                     member.tick();
///     on a message                   member.step(std::move(message));
///     on a commit                    member.propose(batch, epoch);      // the fate is told to `find(…)->settled`
///     on a read                      member.ask(read);                  // `read.settled`, once `read.done`
///     soon after a commit            member.core().announce_commit();   // else others apply it a heartbeat later
///     while (member.has_work()) {
///         raft::ready work = member.take_work();
///         send(work.messages);                                          // 1
///         store(work); send(member.stored(work));                       // 2
///         if (work.image) { install(*work.image); member.installed(work); }
///         apply(member.batches_of(work.committed)); member.applied(work);
///         if (auto const term = member.epoch_to_begin()) { /* 3 */ member.epoch_begun(*term); }
///     }
///
/// 1. At once. What follows may be queued, and worked off in order and slowly while the loop goes on: `raft/raft.hpp` on
///    asynchronous writes.
/// 2. Durable, unless `work.must_sync` is false.
/// 3. From here on nobody but this process writes: what is kept in memory of the shard is read anew before the first write.
///
/// An *epoch* is the time from where a new leader has applied everything before its term to where it stops leading; its number is the
/// term. A commit is taken only in the epoch in which its transaction began, so row locks and the validation of SERIALIZABLE,
/// which know of one process alone, are enough.
#pragma once

#include <phantomdb/codec/archive.hpp>
#include <phantomdb/raft/raft.hpp>
#include <phantomdb/storage/any_log.hpp>

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>
#include <vector>

namespace phantomdb::cluster {

/// What has become of a commit.
enum class commit_fate : std::uint8_t {
    open,
    applied,  ///< durable on a majority, and visible here
    refused,  ///< never will be: another leader's entry has its place
    unknown,  ///< this node lost touch with its group, and cannot wait any longer
    stopped,  ///< as `unknown`, because this node goes
};

/// `Signal` has `notify_all()`, as a condition variable: it tells who waits for a commit or a read that something has changed.
template <raft::log_view Log, std::invocable Random, class Signal>
class group_member {
public:
    using core_type = raft::raft_core<Log, Random>;

    struct commit {
        commit_fate fate = commit_fate::open;
        Signal settled;
    };
    /// Owned by who waits, until `done` or `forget`.
    struct read {
        std::optional<raft::log_index> index;
        bool done = false;
        Signal settled;
    };

    /// As `raft_core`, with asynchronous writes, batched appends and deferred commit notices. `resolution_ticks`: how long an open commit
    /// waits for its fate once leadership is lost.
    group_member(raft::core_options options, unsigned resolution_ticks, Log const& log, raft::hard_state const& state,
                 raft::membership members, raft::log_index applied, Random random)
        : resolution_ticks_(resolution_ticks),
          next_round_(random()),
          applied_(applied),
          core_(options_of_members(options), log, state, std::move(members), applied, std::move(random)) {}

    core_type& core() { return core_; }
    core_type const& core() const { return core_; }
    /// Everything up to here is applied.
    raft::log_index applied() const { return applied_; }

    // ---- what happens ----

    void tick() {
        core_.tick();
        ++ticks_;
        ask_again();
        look_at_role();
        settle_lost_commits();
    }
    void step(raft::message m) {
        core_.step(std::move(m));
        look_at_role();
    }

    // ---- commits ----

    /// 0 where this node takes no writes. From any thread at any time.
    std::uint64_t epoch() const { return epoch_.load(std::memory_order_acquire); }

    /// The place of the commit in the log; nothing where `epoch` is over. The commit is there until `forget`.
    std::optional<raft::log_index> propose(raft::payload command, std::uint64_t epoch) {
        if (epoch == 0 || epoch != this->epoch() || !leads_in(epoch)) return std::nullopt;
        // Needs memory, so before the core has it.
        raft::log_index const next = core_.log().last_index() + 1;
        auto const place = commits_.try_emplace({next, epoch}).first;
        try {
            if (core_.propose(std::move(command)) == raft::outcome::done) {
                PHANTOMDB_ASSERT(core_.log().last_index() == next);
                return next;
            }
        } catch (...) {
            commits_.erase(place);
            throw;
        }
        commits_.erase(place);
        return std::nullopt;
    }
    /// Null where there is none. Valid until `forget`.
    commit* find(raft::log_index index, std::uint64_t epoch) {
        auto const found = commits_.find({index, epoch});
        return found != commits_.end() ? &found->second : nullptr;
    }
    void forget(raft::log_index index, std::uint64_t epoch) { commits_.erase({index, epoch}); }
    /// How many were proposed and not forgotten.
    std::size_t commits() const { return commits_.size(); }
    /// Takes no writes any more, leaves open commits to `fate`, and has who waits for a read look up.
    void give_up(commit_fate fate) {
        set_epoch(0);
        for (auto& [id, one] : commits_) settle(one, fate);
        for (read* reader : new_reads_) reader->settled.notify_all();
        for (read* reader : confirmed_) reader->settled.notify_all();
        for (auto& [number, round] : rounds_) {
            for (read* reader : round.readers) reader->settled.notify_all();
        }
    }

    // ---- reads ----

    /// Whether everything that was acknowledged anywhere is applied here, and will be until the next tick: this node leads, has begun its
    /// epoch, and holds the lease (`raft::read_mode::lease`). What it acknowledges itself, it has applied; but what is agreed on and
    /// not applied here yet, another node may have applied, and shown to who reads there.
    bool is_fresh() const { return epoch() != 0 && core_.has_lease() && applied_ >= core_.log().committed(); }
    /// `read.done` once everything that was acknowledged anywhere before this call is applied here. May take for ever.
    void ask(read& one) { new_reads_.push_back(&one); }
    void forget(read& one) {
        std::erase(new_reads_, &one);
        std::erase(confirmed_, &one);
        for (auto& [number, round] : rounds_) std::erase(round.readers, &one);
    }

    // ---- what is to be done ----

    bool has_work() const { return core_.has_ready() || (!new_reads_.empty() && core_.leader() != raft::nobody); }

    /// Not to be called without `has_work`. `reads` is empty: they are looked after here.
    raft::ready take_work() {
        ask_for_reads();
        raft::ready work = core_.take_ready();
        for (raft::confirmed_read const& confirmed : std::exchange(work.reads, {})) {
            auto const found = rounds_.find(codec::unpack<std::uint64_t>(confirmed.context.view()));
            if (found == rounds_.end()) continue;  // answered or given up meanwhile
            for (read* reader : found->second.readers) {
                reader->index = confirmed.index;
                confirmed_.push_back(reader);
            }
            rounds_.erase(found);
        }
        answer_reads();
        look_at_role();
        return work;
    }

    /// What `work` asked for is stored. Gives what may be sent now.
    std::vector<raft::message> stored(raft::ready& work) {
        std::vector<raft::message> to_others;
        for (raft::message& m : std::exchange(work.after_persist, {})) {
            if (m.to != core_.id()) to_others.push_back(std::move(m));
            else core_.step(std::move(m));
        }
        if (work.to_persist && work.image == nullptr) core_.persisted(*work.to_persist);
        look_at_role();
        return to_others;
    }
    /// The image of `work` is all that the shard holds now.
    void installed(raft::ready const& work) {
        applied_ = std::max(applied_, work.image->id.index);
        core_.persisted(*work.to_persist);
        answer_reads();
    }

    /// What the shard has to apply of `committed`, which owns the bytes. Until `applied`.
    std::vector<storage::logged_batch> batches_of(std::vector<raft::entry> const& committed) {
        refuse_overwritten(committed);
        std::vector<storage::logged_batch> batches;
        for (raft::entry const& e : committed) {
            applying_ = e.index;
            if (e.kind != raft::entry_kind::command || e.data.empty()) continue;
            commit const* const own = find(e.index, e.term);
            batches.push_back({e.index, e.data.view(), own != nullptr && own->fate == commit_fate::open});
        }
        return batches;
    }
    void applied(raft::ready const& work) {
        if (work.committed.empty()) return;
        applied_ = work.committed.back().index;
        for (raft::entry const& e : work.committed) {
            if (e.kind != raft::entry_kind::command) {
                core_.apply(e);
            } else if (commit* const own = find(e.index, e.term)) {
                settle(*own, commit_fate::applied);
            }
        }
        core_.applied(*work.to_apply);
        look_at_role();
        answer_reads();
    }

    /// The term of an epoch that is due: this node leads, and everything before its term is applied.
    std::optional<raft::term_number> epoch_to_begin() const {
        if (core_.role() != raft::role::leader || epoch() == core_.term()) return std::nullopt;
        return core_.log().term(applied_) == core_.term() ? std::optional(core_.term()) : std::nullopt;
    }
    void epoch_begun(raft::term_number term) {
        if (leads_in(term)) set_epoch(term);
    }

private:
    struct read_round {
        std::uint64_t asked_at = 0;  // tick
        std::vector<read*> readers;
    };
    static constexpr std::uint64_t patience_ticks = 4;  // an answer can get lost, with a leader or a connection

    static raft::core_options options_of_members(raft::core_options options) {
        options.asynchronous_writes = options.batch_appends = options.defer_commit_notices = true;
        return options;
    }

    bool leads_in(raft::term_number term) const { return core_.role() == raft::role::leader && core_.term() == term; }
    void set_epoch(std::uint64_t epoch) { epoch_.store(epoch, std::memory_order_release); }
    void settle(commit& one, commit_fate fate) {
        if (one.fate != commit_fate::open) return;
        one.fate = fate;
        one.settled.notify_all();
    }

    void look_at_role() {
        if (epoch() != 0 && !leads_in(epoch())) set_epoch(0);
        if (core_.role() != raft::role::leader) {
            if (!lost_leadership_at_) lost_leadership_at_ = ticks_;
        } else if (lost_leadership_at_ && std::none_of(commits_.begin(), commits_.end(), [&](auto const& each) {
                       return each.second.fate == commit_fate::open && each.first.second != core_.term();
                   })) {
            lost_leadership_at_.reset();
        }
    }

    /// Where another leader's entry has come to be committed, no open commit of an older term at its place or behind can be any more.
    void refuse_overwritten(std::vector<raft::entry> const& committed) {
        for (raft::entry const& e : committed) {
            for (auto at = commits_.lower_bound({e.index, 0}); at != commits_.end(); ++at) {
                if (at->first.second < e.term) settle(at->second, commit_fate::refused);
            }
        }
    }
    void settle_lost_commits() {
        if (!lost_leadership_at_ || ticks_ - *lost_leadership_at_ < resolution_ticks_) return;
        for (auto& [id, one] : commits_) {
            bool const is_being_applied = id.first > applied_ && id.first <= applying_;
            if (!is_being_applied && !leads_in(id.second)) settle(one, commit_fate::unknown);
        }
    }

    /// A question is repeated under its number, so a late answer still counts: between regions, answers may always be late.
    void ask_again() {
        for (auto at = rounds_.begin(); at != rounds_.end();) {
            read_round& round = at->second;
            if (ticks_ - round.asked_at < patience_ticks) {
                ++at;
            } else if (core_.leader() != raft::nobody && !round.readers.empty()) {
                round.asked_at = ticks_;
                core_.read_index(raft::payload(codec::pack(at++->first)));
            } else {
                new_reads_.insert(new_reads_.end(), round.readers.begin(), round.readers.end());
                at = rounds_.erase(at);
            }
        }
    }
    /// One question for all that wait.
    void ask_for_reads() {
        if (new_reads_.empty() || core_.leader() == raft::nobody) return;
        std::uint64_t const number = next_round_++;
        rounds_.emplace(number, read_round{ticks_, std::exchange(new_reads_, {})});
        core_.read_index(raft::payload(codec::pack(number)));
    }
    void answer_reads() {
        std::erase_if(confirmed_, [&](read* reader) {
            if (*reader->index > applied_) return false;
            reader->done = true;
            reader->settled.notify_all();
            return true;
        });
    }

    unsigned resolution_ticks_;
    /// By index and term: a later leader may give the index to another one, while the first still waits to hear that it was refused.
    std::map<std::pair<raft::log_index, raft::term_number>, commit> commits_;
    std::vector<read*> new_reads_;                // not asked for yet
    std::map<std::uint64_t, read_round> rounds_;  // by number, which is their context
    std::vector<read*> confirmed_;                // their index is known, and not applied yet
    /// From a number by chance on: answers to what was asked before a restart mean nothing.
    std::uint64_t next_round_;
    raft::log_index applied_ = 0, applying_ = 0;
    std::atomic<std::uint64_t> epoch_{0};
    std::uint64_t ticks_ = 0;
    std::optional<std::uint64_t> lost_leadership_at_;
    core_type core_;
};

}  // namespace phantomdb::cluster
