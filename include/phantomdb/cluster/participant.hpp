/// @file Defines `participant`: the leader's side of transactions that run on other nodes. The protocol is in cluster/calls.hpp.
///
/// Each such transaction is an owner in the shard's one lock table, and its commit enters the shard's one queue. So waits, deadlocks and
/// the validation of SERIALIZABLE are the same as among the leader's own transactions.
#pragma once

#include <phantomdb/cluster/calls.hpp>
#include <phantomdb/mvcc/interrupt.hpp>
#include <phantomdb/mvcc/lock_table.hpp>
#include <phantomdb/mvcc/transaction.hpp>

#include <algorithm>
#include <exception>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <string_view>
#include <utility>

namespace phantomdb::cluster {

/// What the leader has of a transaction that makes one of the calls of cluster/groups/messages.hpp.
struct group_caller {
    std::unique_ptr<mvcc::lock_owner>& owner;  ///< A prepare takes it over.
    std::uint64_t epoch = 0;
    mvcc::interrupt const* cancel = nullptr;
    std::string mark{};  ///< This is its `commit_mark`. It is empty for a transaction on the leader's own node.
};

/// What the leader keeps in memory above its shard. Called by tasks, many at a time; what it throws reaches the caller.
class leader_services {
public:
    virtual ~leader_services() = default;
    /// For `leader_link::ask`, by a transaction of `epoch`.
    virtual std::string answer(std::string_view question, std::uint64_t epoch) = 0;
    /// Calls `commit` once, which commits `batch`; may add to the batch before.
    virtual void around_commit(storage::write_batch& batch, std::function<void()> const& commit) = 0;
    virtual std::string carry_out(call_kind /*kind*/, std::string_view /*body*/, group_caller const& /*caller*/) {
        throw error(errc::feature_not_supported, "the leader does not know this kind of call");
    }
};

/// Thread-safe. `receive` and `tick` never wait: what may take time is a task of the surroundings. Those have to be over before
/// this, the shard or the services end.
template <class Shard>
class participant {
public:
    participant(call_surroundings& around, Shard& shard, leader_services& services, call_limits limits = {})
        : around_(around), shard_(shard), services_(services), limits_(limits) {}

    void receive(raft::node_id from, call_message m) {
        std::lock_guard const hold(mutex_);
        if (is_stopped_) return;
        if (m.epoch == 0 || m.epoch != shard_.epoch()) {
            if (m.kind != call_kind::roll && m.kind != call_kind::end) reply(from, m, call_kind::elsewhere);
            return;
        }
        caller& node = caller_of(from, m);
        if (m.kind == call_kind::roll) return check_roll(node, m);
        auto const found = node.transactions.find(m.transaction);
        bool const is_known = found != node.transactions.end() && (m.ticket == 0 || m.ticket == found->second->ticket);
        if (m.kind == call_kind::end) return is_known ? end(found->second) : void();
        if (is_known) return continue_with(found->second, std::move(m));
        if (m.ticket == own_ticket) return begin_with_commit(node, std::move(m));
        if (m.ticket != 0) return reply(from, m, call_kind::lost);
        if (shard_.is_handing_over()) return reply(from, m, call_kind::elsewhere);
        if (is_probe(m)) return reply(from, m, call_kind::missing);
        if (m.serial != 1 || m.kind == call_kind::commit || m.kind == call_kind::commit_in_group)
            return;  // no coordinator begins so
        auto const made = std::make_shared<remote_transaction>(node.id, m.transaction, ++last_ticket_);
        made->is_lasting = m.is_lasting;
        node.transactions.emplace(m.transaction, made);
        continue_with(made, std::move(m));
    }

    /// Ends the transactions of past epochs and of silent nodes.
    void tick() {
        std::lock_guard const hold(mutex_);
        std::uint64_t const epoch = shard_.epoch();
        for (auto at = callers_.begin(); at != callers_.end();) {
            caller& node = at->second;
            bool const is_gone = node.id.epoch != epoch || around_.now() - node.heard_at > limits_.caller_silence;
            if (is_gone) end_all(node);
            bool const guards_commits = node.has_own_tickets && node.id.epoch == epoch;
            at = is_gone && node.transactions.empty() && !guards_commits ? callers_.erase(at) : std::next(at);
        }
    }

    /// Ends all transactions, and takes no more calls.
    void stop() {
        std::lock_guard const hold(mutex_);
        is_stopped_ = true;
        for (auto& [id, node] : callers_) end_all(node);
    }

    /// Those that a hand-over waits for.
    std::size_t transactions() const {
        std::lock_guard const hold(mutex_);
        std::size_t count = 0;
        for (auto const& [id, node] : callers_) {
            for (auto const& [number, one] : node.transactions) count += one->is_lasting ? 0 : 1;
        }
        return count;
    }

private:
    struct caller_id {
        raft::node_id node;
        std::uint64_t process, epoch;
        friend auto operator<=>(caller_id const&, caller_id const&) = default;
    };
    struct remote_transaction {
        remote_transaction(caller_id of, std::uint64_t its_number, std::uint64_t its_ticket)
            : from(of), number(its_number), ticket(its_ticket) {}

        caller_id const from;
        std::uint64_t const number, ticket;
        mvcc::interrupt cancel;
        // Guarded by the mutex.
        std::uint64_t serial = 0;
        call_message last_reply;
        bool is_lasting = false, is_busy = false, is_ending = false;
        // Of the one task that works for it.
        std::unique_ptr<mvcc::lock_owner> owner;
        std::uint64_t id = 0;
        std::string parts;
        std::optional<storage::lsn_type> commits_kept_from;
    };
    using shared_transaction = std::shared_ptr<remote_transaction>;
    struct caller {
        caller_id id{};
        std::chrono::milliseconds heard_at{};
        std::map<std::uint64_t, shared_transaction> transactions;
        // A number up to `rolled` may use `own_ticket` only if it is in `unused`, and a higher one unless it is in `used`.
        std::uint64_t rolled = 0;
        std::set<std::uint64_t> unused, used;
        bool has_own_tickets = false;
    };

    // ---- with the mutex ----

    static bool is_probe(call_message const& m) { return m.kind == call_kind::probe || m.kind == call_kind::cancel; }

    caller& caller_of(raft::node_id from, call_message const& m) {
        caller_id const id{from, m.process, m.epoch};
        auto const [at, is_new] = callers_.try_emplace(id);
        at->second.id = id;
        at->second.heard_at = around_.now();
        if (!is_new) return at->second;
        for (auto& [other, node] : callers_) {  // a node that has started again does not wait for its own old locks
            if (other.node == from && other != id) end_all(node);
        }
        return at->second;
    }

    call_message reply_to(call_message const& m, call_kind kind) const {
        return {kind, m.process, m.epoch, m.transaction, m.ticket, m.serial, 0, false, shard_.stored().lsn()};
    }
    void reply(raft::node_id to, call_message const& m, call_kind kind) { around_.send(to, reply_to(m, kind)); }

    /// Returns true once for each number. A probe uses the number up too, so that `lost` is final.
    static bool use_number(caller& node, std::uint64_t number) {
        node.has_own_tickets = true;
        return number <= node.rolled ? node.unused.erase(number) > 0 : node.used.insert(number).second;
    }
    void begin_with_commit(caller& node, call_message m) {
        if (!use_number(node, m.transaction) || m.kind != call_kind::commit_in_group || shard_.is_handing_over())
            return reply(node.id.node, m, call_kind::lost);
        auto const committer = std::make_shared<remote_transaction>(node.id, m.transaction, own_ticket);
        node.transactions.emplace(m.transaction, committer);
        continue_with(committer, std::move(m));
    }
    static void note_numbers(caller& node, roll_call const& roll, std::uint64_t highest) {
        if (highest < node.rolled) return;
        std::set<std::uint64_t> unused;
        for (auto const& [number, ticket] : roll) {
            if (number <= node.rolled ? node.unused.contains(number) : !node.used.contains(number))
                unused.insert(number);
        }
        node.has_own_tickets = true;
        node.unused = std::move(unused);
        node.used.erase(node.used.begin(), node.used.upper_bound(highest));
        node.rolled = highest;
    }

    void check_roll(caller& node, call_message const& m) {
        auto const roll = codec::unpack<roll_call>(m.body);
        note_numbers(node, roll, m.transaction);
        for (auto const& [number, one] : std::map(node.transactions)) {
            if (number <= m.transaction && !std::ranges::binary_search(roll, number, {}, &roll_call::value_type::first))
                end(one);
        }
        for (auto const& [number, ticket] : roll) {
            auto const found = node.transactions.find(number);
            if (ticket == 0 || ticket == own_ticket) continue;
            if (found == node.transactions.end() || found->second->ticket != ticket)
                reply(node.id.node, {m.kind, m.process, m.epoch, number, ticket}, call_kind::lost);
        }
        reply(node.id.node, m, call_kind::roll_heard);
    }

    void continue_with(shared_transaction const& one, call_message m) {
        raft::node_id const from = one->from.node;
        if (m.serial < one->serial) return;
        if (one->is_busy) {
            if (m.kind == call_kind::cancel && m.serial == one->serial)
                one->cancel.raise(mvcc::interrupt_reason::user_request);
            return reply(from, m, call_kind::working);
        }
        if (m.serial == one->serial) return around_.send(from, one->last_reply);
        if (is_probe(m)) return reply(from, m, call_kind::missing);
        std::uint64_t const serial = m.serial;
        one->cancel.clear();
        around_.run([this, one, call = std::move(m)]() mutable { work(one, std::move(call)); });
        one->serial = serial;
        one->is_busy = true;
    }

    /// One that is busy stays known until its task is over: `lost` must mean that no commit is on its way.
    void end(shared_transaction const& one) {
        if (one->is_ending) return;
        if (one->is_busy) {
            one->cancel.raise(mvcc::interrupt_reason::shutdown);
        } else {
            around_.run([this, one] {
                release(*one);
                std::lock_guard const hold(mutex_);
                forget(*one);
            });
        }
        one->is_busy = one->is_ending = true;
    }
    void end_all(caller& node) {
        for (auto const& [number, one] : node.transactions) end(one);
    }
    void forget(remote_transaction const& one) { callers_.at(one.from).transactions.erase(one.number); }

    // ---- tasks ----

    void work(shared_transaction const& one, call_message m) {
        call_kind outcome = call_kind::done;
        std::string body;
        try {
            body = carry_out(*one, m);
        } catch (error const& e) {
            outcome = call_kind::failed;
            body = codec::pack(call_error::of(e));
        } catch (std::exception const& e) {
            outcome = call_kind::failed;
            body =
                codec::pack(call_error::of(error(errc::out_of_memory, std::string("the leader failed: ") + e.what())));
        }
        // Tasks share threads, and the lock table would take two of them for a program that waits for itself.
        if (one->owner) shard_.locks().leave_thread(*one->owner);
        bool const is_last = m.kind == call_kind::commit || m.kind == call_kind::commit_in_group ||
                             m.kind == call_kind::prepare_in_group;
        if (is_last) release(*one);

        std::unique_lock hold(mutex_);
        m.ticket = one->ticket;
        if (one->is_ending && !is_last) {
            hold.unlock();
            release(*one);
            hold.lock();
            return forget(*one);
        }
        one->last_reply = reply_to(m, outcome);
        one->last_reply.body = std::move(body);
        one->is_busy = false;
        around_.send(one->from.node, one->last_reply);
        if (is_last) forget(*one);
    }

    std::string carry_out(remote_transaction& one, call_message& m) {
        if (one.id == 0) one.id = shard_.new_transaction_id();
        if (!one.owner)
            one.owner = std::make_unique<mvcc::lock_owner>(m.owner != 0 ? m.owner : one.id, shard_.spill_account());
        if (one.parts.size() + m.body.size() > limits_.body_bytes)
            throw error(errc::program_limit_exceeded, "a call from another node is too large");
        one.parts += std::exchange(m.body, {});
        if (m.kind == call_kind::part) return {};
        std::string body = std::exchange(one.parts, {});
        switch (m.kind) {
            case call_kind::open: return {};
            case call_kind::lock: return codec::pack(lock(one, codec::unpack<lock_call>(body)));
            case call_kind::share_lock: {
                auto const [key, mode] = codec::unpack<mvcc::lock_request>(body);
                shard_.locks().impose(*one.owner, key, mode);
                return {};
            }
            case call_kind::release:
                shard_.locks().release_since(*one.owner, codec::unpack<std::uint64_t>(body));
                return {};
            case call_kind::keep_commits:
                if (!one.commits_kept_from) one.commits_kept_from = shard_.begin_serializable(one.id).lsn();
                return {};
            case call_kind::commit:
                return codec::pack(commit(one, codec::unpack<commit_call>(std::exchange(body, {}))));
            case call_kind::ask: return services_.answer(body, one.from.epoch);
            default:
                return services_.carry_out(
                    m.kind, body, {one.owner, one.from.epoch, &one.cancel, commit_mark(one.from.process, one.number)});
        }
    }

    /// A call that fails takes no lock: the caller counts locks as this node does.
    std::uint64_t lock(remote_transaction& one, lock_call const& call) {
        std::size_t const mark = one.owner->locks();
        std::uint64_t granted = 0;
        try {
            for (; granted < call.wanted.size(); ++granted) {
                auto const& [key, mode] = call.wanted[granted];
                if (!shard_.locks().acquire(*one.owner, key, mode, call.wait,
                                            std::chrono::milliseconds(call.timeout_ms), &one.cancel))
                    break;
            }
        } catch (...) {
            shard_.locks().release_since(*one.owner, mark);
            throw;
        }
        return granted;
    }

    storage::lsn_type commit(remote_transaction& one, commit_call call) {
        if (call.reads && (!one.commits_kept_from || call.snapshot < *one.commits_kept_from)) {
            throw error(errc::serialization_failure,
                        "could not serialize access, as the transaction began without a leader")
                .with_hint("Run the transaction again.");
        }
        mvcc::commit_request request{storage::write_batch::from_bytes(std::move(call.batch)),
                                     call.snapshot,
                                     call.reads ? &*call.reads : nullptr,
                                     true,
                                     one.from.epoch,
                                     call.is_stamped};
        if (call.label) {
            call.label->transaction = one.id;
            shard_.hold(std::move(request), {*call.label, one.owner, call.most_held});
            return 0;
        }
        storage::lsn_type lsn = 0;
        services_.around_commit(request.batch, [&] {
            request.batch.erase(commit_mark(one.from.process, one.number));
            lsn = shard_.commit(std::move(request));
        });
        return lsn;
    }

    void release(remote_transaction& one) {
        if (one.owner) shard_.locks().release_all(*one.owner);
        if (std::exchange(one.commits_kept_from, std::nullopt)) shard_.end_serializable(one.id);
    }

    call_surroundings& around_;
    Shard& shard_;
    leader_services& services_;
    call_limits const limits_;
    mutable std::mutex mutex_;
    std::map<caller_id, caller> callers_;
    std::uint64_t last_ticket_ = 0;  // an epoch is that of one process, so no ticket comes twice in it
    bool is_stopped_ = false;
};

}  // namespace phantomdb::cluster
