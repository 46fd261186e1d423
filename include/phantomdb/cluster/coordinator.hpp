/// @file Defines `coordinator`: gets the calls of a node's transactions to the leader, and finds out what became of their commits.
///
/// The protocol is in cluster/calls.hpp; cluster/transaction_link.hpp says which calls a transaction makes. The host tells the
/// coordinator who leads and what the node has applied. A commit is
/// - done or refused when the leader says so;
/// - else, once this node has applied all that the leader can have committed for it: done if its `commit_mark` came by, refused if not.
///   That is so when the leader says that the transaction is lost, or when an entry of a later term is applied;
/// - unknown when neither happens in time, or when an image has skipped the place of the mark.
///
/// A node need not have the log of a Raft group other than the root. It then asks the group's leader for the mark.
#pragma once

#include <phantomdb/cluster/calls.hpp>
#include <phantomdb/mvcc/interrupt.hpp>
#include <phantomdb/storage/any_log.hpp>
#include <phantomdb/storage/write_batch.hpp>

#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <ranges>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>

namespace phantomdb::cluster {

/// Thread-safe. What the host calls never waits. Lines must be closed before it ends.
class coordinator {
public:
    using milliseconds = std::chrono::milliseconds;

    /// One transaction's calls. Its fields belong to the coordinator.
    class line {
        friend class coordinator;

        std::uint64_t number = 0;  // 0: it has not called yet, or has given up before an answer
        raft::node_id leader = raft::nobody;
        std::uint64_t epoch = 0, ticket = 0, serial = 0, owner = 0;
        milliseconds heard_at{};
        std::optional<call_message> reply;
        bool is_missing = false, is_lost = false, is_finished = false;
        std::optional<storage::lsn_type> awaited;       // by who waits for the log
        std::optional<storage::lsn_type> settled;       // the leader commits nothing for it behind this
        std::string mark;                               // from when the commit is sent
        storage::lsn_type marked_at = 0, position = 0;  // The leader had applied `position` before the commit.
        bool may_have_missed_mark = false;
        mvcc::loss_listener* listener = nullptr;
        // It is shared, so that a reply can be signalled without the mutex, when the line may be gone.
        std::shared_ptr<std::condition_variable> const changed = std::make_shared<std::condition_variable>();
    };

    struct call_options {
        milliseconds patience{};
        mvcc::interrupt const* cancel = nullptr;
        bool waits_for_election = true;
    };

    /// Returns the LSN of the commit with this mark, 0 if there is none, or nothing if that is not known. The commit was
    /// sent to the leader of `epoch` when the log was at `position` or later, and that leader can no longer make it.
    using mark_finder = std::function<std::optional<storage::lsn_type>(std::string const& mark, std::uint64_t epoch,
                                                                       storage::lsn_type position)>;
    struct commit_reply {
        std::optional<std::string> body;  ///< It is absent if only the mark shows that the commit was made.
        storage::lsn_type marked_at = 0;
    };

    /// `process` differs with each start of the node. With `find_mark`, the host never calls `advanced`.
    coordinator(call_surroundings& around, raft::node_id self, std::uint64_t process, call_limits limits = {},
                mark_finder find_mark = {})
        : around_(around), self_(self), process_(process), limits_(limits), find_mark_(std::move(find_mark)) {}

    call_limits const& limits() const { return limits_; }

    // ---- for the host ----

    void follow(raft::node_id leader, raft::term_number term) {
        std::lock_guard const hold(mutex_);
        leader_ = leader, term_ = term;
        for (auto const& [number, one] : lines_) {
            if (one->ticket != 0 && one->epoch != term) lose(*one);
            one->changed->notify_one();
        }
    }

    /// Everything up to `last` is applied: by `batches`, or by an image, which `skips` some.
    void advanced(std::span<storage::logged_batch const> batches, raft::entry_id last, bool skips) {
        std::lock_guard const hold(mutex_);
        applied_ = last;
        note_marks(batches);
        for (auto const& [number, one] : lines_) {
            if (!one->mark.empty()) one->may_have_missed_mark |= skips;
            if (one->is_lost || (one->awaited && *one->awaited <= last.index)) one->changed->notify_one();
        }
    }

    void receive(raft::node_id from, call_message m) {
        std::unique_lock hold(mutex_);
        if (m.process != process_) return;
        if (m.kind == call_kind::roll_heard) rolled_number_ = std::max(rolled_number_, m.transaction);
        std::shared_ptr<std::condition_variable> waiter;
        for (auto const& [number, one] : addressed_by(m)) {
            if (one->leader == from && one->epoch == m.epoch && hear(*one, m)) waiter = one->changed;
        }
        hold.unlock();  // Otherwise the waiter would wake up only to wait for the mutex.
        if (waiter != nullptr) waiter->notify_one();
    }

    void tick() {
        std::lock_guard const hold(mutex_);
        milliseconds const now = around_.now();
        if (now - rolled_at_ < limits_.roll_interval) return;
        rolled_at_ = now;
        roll_call roll;
        raft::node_id leader = leader_;
        for (auto const& [number, one] : lines_) {
            if (one->ticket != 0 && now - one->heard_at > limits_.leader_silence) lose(*one);
            if (one->is_lost || one->epoch != term_) continue;
            roll.emplace_back(number, one->ticket);
            leader = one->leader;
        }
        if (leader == raft::nobody || (lines_.empty() && rolled_number_ == last_number_)) return;
        call_message m{call_kind::roll, process_, term_, last_number_};
        m.body = codec::pack(roll);
        around_.send(leader, m);
    }

    /// Every line is lost, and none can be opened.
    void stop() {
        std::lock_guard const hold(mutex_);
        is_stopped_ = true;
        for (auto const& [number, one] : lines_) lose(*one);
    }

    // ---- for a transaction's thread ----

    void watch(line& one, mvcc::loss_listener& listener, std::uint64_t owner) {
        std::lock_guard const hold(mutex_);
        one.listener = &listener, one.owner = owner;
    }
    /// 0: it is not open.
    std::uint64_t epoch_of(line const& one) const {
        std::lock_guard const hold(mutex_);
        return one.ticket != 0 ? one.epoch : 0;
    }
    bool is_lost(line const& one) const {
        std::lock_guard const hold(mutex_);
        return one.is_lost;
    }
    void give_up(line& one) noexcept {
        std::lock_guard const hold(mutex_);
        lose(one);
    }
    void close(line& one) noexcept {
        std::lock_guard const hold(mutex_);
        hang_up(one);
    }

    /// The leader's reply, `done` or `failed`. Nothing where the line is lost; then the call may have been carried out. Throws 57P03
    /// where the line is not open and no leader answers in time, and what `cancel` says.
    std::optional<call_message> call(line& one, call_kind kind, std::string_view body, call_options const& how) {
        std::unique_lock hold(mutex_);
        if (auto refusal = send_parts(hold, one, body, how)) return refusal;
        return exchange(hold, one, kind, body, how);
    }

    /// Returns once this node has applied the log up to `lsn`; false where that takes too long.
    bool catch_up(line& one, storage::lsn_type lsn, milliseconds patience) {
        std::unique_lock hold(mutex_);
        return await_log(hold, one, lsn, patience);
    }

    /// Opens a line without a call, for a commit of one part. Returns false if no leader is known. The leader has
    /// applied the log up to `position`.
    bool open_for_commit(line& one, storage::lsn_type position) {
        std::lock_guard const hold(mutex_);
        if (one.ticket != 0) return true;
        if (leader_ == raft::nobody || is_stopped_ || one.is_lost) return false;
        address(one);
        one.ticket = own_ticket;
        one.serial = 0;
        one.position = position;
        one.heard_at = around_.now();
        return true;
    }

    /// Commits on a line that is open. A transaction that `is_held` has no mark.
    /// Throws what the leader says, serialization_failure, or 08007.
    commit_reply commit(line& one, call_kind kind, std::string_view body, bool is_held, call_options const& how) {
        std::unique_lock hold(mutex_);
        if (auto const refusal = send_parts(hold, one, body, how)) throw error_of(*refusal);
        if (one.is_lost) throw lost_error();
        one.mark = commit_mark(process_, one.number);
        auto reply = exchange(hold, one, kind, body, how);
        one.is_finished = reply.has_value();
        if (reply && reply->kind == call_kind::done) {
            await_log(hold, one, reply->applied, how.patience);  // for this node's next reads; it is committed anyway
            return {std::move(reply->body)};
        }
        if (reply && error_of(*reply).code != outcome_unknown) {
            // The leader may have failed at what it does after a commit.
            if (error_of(*reply).code != errc::serialization_failure) ask_for_mark(hold, one);
            bool const has_log = await_log(hold, one, reply->applied, how.patience);
            if (has_log && one.marked_at != 0) return {{}, one.marked_at};
            bool const is_refused = is_held || error_of(*reply).code == errc::serialization_failure ||
                                    (has_log && !one.may_have_missed_mark);
            if (is_refused) throw error_of(*reply);
            throw unknown_error("Check phantom.transaction_status before you run it again.")
                .with_detail(error_of(*reply).message);
        }
        lose(one);
        if (is_held) throw unknown_error("Look for it in pg_prepared_xacts.");
        // The mark alone is not enough while the epoch lasts: the leader may not have applied the commit yet, and it takes what it has
        // applied for all that was acknowledged.
        bool const is_settled = await_settlement(hold, one, how.patience);
        if (is_settled) ask_for_mark(hold, one);
        if (is_settled && one.marked_at != 0) return {{}, one.marked_at};
        if (is_settled && !one.may_have_missed_mark) throw lost_error();
        throw unknown_error("Check phantom.transaction_status before you run it again.");
    }
    /// Says that the leader has ended the transaction by itself, as it does after its last call.
    void finish(line& one) noexcept {
        std::lock_guard const hold(mutex_);
        one.is_finished = true;
    }

    static error error_of(call_message const& failed) { return codec::unpack<call_error>(failed.body).as_error(); }
    static error lost_error() {
        return error(errc::serialization_failure,
                     "the transaction was not committed, as its node lost touch with the leader")
            .with_detail("The leader has changed, or the two nodes could not reach each other.")
            .with_hint("Run the transaction again.");
    }
    static error unknown_error(std::string hint) {
        return error(outcome_unknown,
                     "it is not known whether the transaction was committed, as this node lost touch with the leader")
            .with_hint(std::move(hint));
    }

private:
    using line_map = std::map<std::uint64_t, line*>;
    static constexpr milliseconds interrupt_poll{10};

    std::ranges::subrange<line_map::iterator> addressed_by(call_message const& m) {
        if (m.kind == call_kind::roll_heard) return {lines_.begin(), lines_.end()};
        auto const [first, end] = lines_.equal_range(m.transaction);
        return {first, end};
    }

    /// A mark can be anywhere in its batch, and values and other keys can contain its bytes, so the batches are decoded.
    /// That happens once for all lines, and only while this node has a commit in flight.
    void note_marks(std::span<storage::logged_batch const> batches) {
        if (std::ranges::all_of(lines_, [](auto const& entry) { return entry.second->mark.empty(); })) return;
        for (storage::logged_batch const& batch : batches) {
            storage::write_batch::for_each_erased_key(batch.bytes, [&](std::string_view key) {
                auto const transaction = marked_transaction(key);
                auto const entry = transaction ? lines_.find(*transaction) : lines_.end();
                if (entry != lines_.end() && entry->second->mark == key) entry->second->marked_at = batch.lsn;
            });
        }
    }

    /// Returns true if the line's thread must be woken. A roll, which addresses several lines, wakes none.
    bool hear(line& one, call_message const& m) {
        if (m.kind == call_kind::lost && m.ticket == one.ticket) {
            one.settled = m.applied;
            lose(one);
            return false;
        }
        if (m.kind == call_kind::roll_heard && one.ticket != 0) one.heard_at = around_.now();
        if (m.kind == call_kind::roll_heard || m.serial != one.serial || one.reply) return false;
        switch (m.kind) {
            case call_kind::elsewhere:
                if (one.ticket != 0) lose(one);  // Otherwise a leader is about to begin.
                return false;
            case call_kind::missing: one.is_missing = true; break;
            case call_kind::done:
            case call_kind::failed:
                if (one.ticket != 0 && m.ticket != one.ticket) return false;
                one.ticket = m.ticket;
                one.reply = m;
                if (one.mark.empty()) one.position = m.applied;
                if (one.epoch != term_) lose(one);
                break;
            case call_kind::working: break;
            default: return false;
        }
        one.heard_at = around_.now();
        return true;
    }

    void lose(line& one) noexcept {
        one.changed->notify_one();
        if (std::exchange(one.is_lost, true)) return;
        if (one.listener != nullptr) one.listener->link_lost();
        if (one.number != 0) around_.send(one.leader, message_of(one, call_kind::end));
    }

    /// If the word gets lost, the next roll says the same.
    void hang_up(line& one) noexcept {
        if (one.number == 0) return;
        if (!one.is_finished && !one.is_lost) around_.send(one.leader, message_of(one, call_kind::end));
        lines_.erase(std::exchange(one.number, 0));
    }

    call_message message_of(line const& one, call_kind kind) const {
        return {kind,
                process_,
                one.epoch,
                one.number,
                one.ticket,
                one.serial,
                one.leader == self_ ? one.owner : 0,
                one.listener != nullptr};
    }

    /// Leaves the last part in `body`. Gives the reply to a part that has failed.
    std::optional<call_message> send_parts(std::unique_lock<std::mutex>& hold, line& one, std::string_view& body,
                                           call_options how) {
        how.cancel = nullptr;  // the leader would keep half a body
        for (; body.size() > limits_.part_bytes && !one.is_lost; body.remove_prefix(limits_.part_bytes)) {
            auto reply = exchange(hold, one, call_kind::part, body.substr(0, limits_.part_bytes), how);
            if (reply && reply->kind == call_kind::failed) return lose(one), reply;
        }
        return std::nullopt;
    }

    /// A line that is not open has nothing at any leader, so it turns to whoever leads now, under a new number.
    bool has_wrong_leader(line const& one) const {
        return one.ticket == 0 && leader_ != raft::nobody && (one.number == 0 || one.epoch != term_);
    }

    std::optional<call_message> exchange(std::unique_lock<std::mutex>& hold, line& one, call_kind kind,
                                         std::string_view body, call_options const& how) {
        if (one.is_lost) return std::nullopt;
        ++one.serial;
        one.reply.reset();
        one.is_missing = one.ticket != 0;
        if (one.ticket == 0) one.heard_at = around_.now();
        milliseconds pause = limits_.first_probe, probe_at{};
        bool has_cancelled = false;
        auto const has_news = [&] { return one.reply || one.is_missing || one.is_lost || has_wrong_leader(one); };
        for (;;) {
            if (one.reply) return one.reply;
            if (one.is_lost) return std::nullopt;
            milliseconds const now = around_.now();
            bool const cancels = how.cancel != nullptr && how.cancel->is_raised();
            if (one.ticket == 0) give_up_if_unanswered(one, now, cancels, how);
            if (has_wrong_leader(one)) address(one), pause = limits_.first_probe;
            if (std::exchange(one.is_missing, false)) {
                call_message m = message_of(one, kind);
                m.body = body;
                around_.send(one.leader, m);
                probe_at = now + pause;
            } else if (now >= probe_at || (cancels && !std::exchange(has_cancelled, true))) {
                if (one.number != 0)
                    around_.send(one.leader, message_of(one, cancels ? call_kind::cancel : call_kind::probe));
                pause = std::min(2 * pause, limits_.longest_probe);
                probe_at = now + pause;
            }
            milliseconds const limit = std::max(probe_at - now, milliseconds(1));
            around_.wait(hold, *one.changed, has_news, how.cancel != nullptr ? std::min(limit, interrupt_poll) : limit);
        }
    }

    void address(line& one) {
        hang_up(one);
        lines_.emplace(last_number_ + 1, &one);
        one.number = ++last_number_;
        one.leader = leader_, one.epoch = term_;
        one.serial = 1;
        one.is_missing = true;
    }

    void give_up_if_unanswered(line& one, milliseconds now, bool cancels, call_options const& how) {
        bool const is_late = now - one.heard_at > how.patience + limits_.longest_probe;
        if (!cancels && !is_late && !is_stopped_ && (how.waits_for_election || leader_ != raft::nobody)) return;
        hang_up(one);
        if (cancels) how.cancel->stop();
        throw error(no_leader_answers, "this node cannot reach a leader of its cluster").with_hint("Try again.");
    }

    /// For a lost line: whether this node comes to apply all that the leader can have committed for it. A leader that still leads is
    /// told to end the transaction, and asked until it says `lost`.
    bool await_settlement(std::unique_lock<std::mutex>& hold, line& one, milliseconds patience) {
        auto const is_settled = [&] {
            if (find_mark_) return term_ > one.epoch || one.settled.has_value();
            return applied_.term > one.epoch || (one.settled && applied_.index >= *one.settled);
        };
        milliseconds const until = around_.now() + patience;
        for (milliseconds pause = limits_.first_probe; !is_settled() && !is_stopped_ && around_.now() < until;) {
            for (call_kind const kind : {call_kind::end, call_kind::probe})
                around_.send(one.leader, message_of(one, kind));
            around_.wait(hold, *one.changed, [&] { return is_settled() || is_stopped_; }, pause);
            pause = std::min(2 * pause, limits_.longest_probe);
        }
        return is_settled();
    }

    void ask_for_mark(std::unique_lock<std::mutex>& hold, line& one) {
        if (!find_mark_) return;
        auto const [mark, epoch, position] = std::tuple(one.mark, one.epoch, one.position);
        hold.unlock();
        auto const lsn = find_mark_(mark, epoch, position);
        hold.lock();
        one.marked_at = lsn.value_or(0);
        one.may_have_missed_mark = !lsn;
    }

    bool await_log(std::unique_lock<std::mutex>& hold, line& one, storage::lsn_type lsn, milliseconds patience) {
        if (find_mark_ || applied_.index >= lsn) return true;
        one.awaited = lsn;
        around_.wait(hold, *one.changed, [&] { return applied_.index >= lsn || is_stopped_; }, patience);
        one.awaited.reset();
        return applied_.index >= lsn;
    }

    call_surroundings& around_;
    raft::node_id const self_;
    std::uint64_t const process_;
    call_limits const limits_;
    mark_finder const find_mark_;
    mutable std::mutex mutex_;
    line_map lines_;
    std::uint64_t last_number_ = 0, rolled_number_ = 0;  // given out; on a roll that was heard
    raft::node_id leader_ = raft::nobody;
    raft::term_number term_ = 0;
    raft::entry_id applied_;
    milliseconds rolled_at_{};
    bool is_stopped_ = false;
};

}  // namespace phantomdb::cluster
