/// @file Defines `shard_caller`: gets a node's requests to the holders of shards, and their answers back. The protocol is in messages.hpp.
#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/base/error.hpp>
#include <phantomdb/cluster/shards/messages.hpp>
#include <phantomdb/codec/hash64.hpp>
#include <phantomdb/mvcc/interrupt.hpp>

#include <algorithm>
#include <condition_variable>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

namespace phantomdb::cluster {

class pending_call;

inline error lost_shard_error(std::uint64_t shard) {
    return error(errc::data_corrupted, "all copies of shard " + std::to_string(shard) + " are lost")
        .with_hint("Restore a backup, or go on without its rows by phantom.reset_lost_shard.");
}

/// Thread-safe. Only `pending_call::wait` waits. The surroundings are not used after `stop`.
class shard_caller : public std::enable_shared_from_this<shard_caller> {
    using milliseconds = std::chrono::milliseconds;

public:
    /// `process` differs with each start of the node.
    shard_caller(call_surroundings& around, raft::node_id self, std::uint64_t process, shard_limits limits)
        : around_(around), self_(self), process_(process), limits_(limits) {}

    /// Those that answer first, then by distance. Equal ones in an order that differs by node and shard, which spreads the reads.
    std::vector<raft::node_id> by_preference(std::set<raft::node_id> const& holders, std::uint64_t shard) const {
        std::vector<raft::node_id> nodes(holders.begin(), holders.end());
        std::lock_guard const hold(mutex_);
        std::ranges::sort(nodes, {}, [&](raft::node_id node) {
            auto const known = distances_.find(node);
            std::uint64_t const trio[] = {self_, shard, node};
            return std::tuple(node != self_, suspects_.contains(node), known != distances_.end() ? known->second : 0,
                              codec::hash64({reinterpret_cast<char const*>(trio), sizeof trio}));
        });
        return nodes;
    }
    /// Of all members. Any measure, smaller for nearer nodes.
    void set_distances(std::map<raft::node_id, unsigned> distances) {
        std::lock_guard const hold(mutex_);
        distances_ = std::move(distances);
    }
    /// A node that has left a request unanswered is asked last, until this says otherwise.
    void set_suspect(raft::node_id node, bool is_suspect) {
        std::lock_guard const hold(mutex_);
        is_suspect ? void(suspects_.insert(node)) : void(suspects_.erase(node));
    }
    bool is_suspect(raft::node_id node) const {
        std::lock_guard const hold(mutex_);
        return suspects_.contains(node);
    }

    /// How many were begun; what is repeated counts once.
    std::uint64_t calls() const {
        std::lock_guard const hold(mutex_);
        return last_number_;
    }
    /// Asks the first of `nodes` at once, and the others if need be. `shard` is named in errors.
    pending_call call(std::vector<raft::node_id> nodes, std::uint64_t shard, shard_request const& request,
                      std::optional<milliseconds> patience = {});

    void receive(raft::node_id from, shard_message m) {
        std::lock_guard const hold(mutex_);
        auto const found = calls_.find(m.number);
        if (is_stopped_ || m.process != process_ || found == calls_.end() || found->second->is_over) return;
        open_call& one = *found->second;
        auto const asked = std::ranges::find(one.nodes, from);
        if (asked == one.nodes.end()) return;
        bool const is_current = asked == one.nodes.begin();
        if (m.kind == shard_message_kind::working && is_current) {
            one.heard_at = one.progress_at = around_.now();
        } else if (m.kind == shard_message_kind::missing) {
            if (is_current && m.attempt == one.attempt) send(one);
        } else if (m.kind == shard_message_kind::answer) {
            take_part(one, asked, std::move(m));
        } else if (m.kind == shard_message_kind::failed || m.kind == shard_message_kind::lacking) {
            if (m.kind == shard_message_kind::failed) one.failure = codec::unpack<call_error>(m.body).as_error();
            one.has_failed_on_node = one.failure.has_value();
            one.nodes.erase(asked);
            bool const is_everywhere_so = m.kind == shard_message_kind::failed && !is_fault_of_node(*one.failure);
            if (one.nodes.empty() || is_everywhere_so) fail(one, one.failure.value_or(too_old(one.shard)));
            else if (is_current) begin_with_first(one);
        }
    }

    void tick() {
        std::lock_guard const hold(mutex_);
        if (is_stopped_) return;
        milliseconds const now = around_.now();
        for (auto const& [number, one] : calls_) {
            if (one->is_over) continue;
            if (now - one->progress_at > one->patience) {
                auto const has_left = [&](raft::node_id node) {
                    return !distances_.empty() && !distances_.contains(node);
                };
                fail(*one, std::ranges::all_of(one->nodes, has_left) ? too_old(one->shard) : unreachable(one->shard));
            } else if (now - one->heard_at > one->silence && one->nodes.size() > 1) {
                one->silence += one->silence / 2;  // all links may be slow
                suspects_.insert(one->nodes.front());
                std::ranges::rotate(one->nodes, one->nodes.begin() + 1);
                begin_with_first(*one);
            } else if (now - one->sent_at >= limits_.probe_after) {
                one->sent_at = now;
                shard_message probe{shard_message_kind::probe, process_, number};
                probe.attempt = one->attempt;
                send_about_shards(around_, one->nodes.front(), probe);
            }
        }
    }

    void stop() {
        std::lock_guard const hold(mutex_);
        is_stopped_ = true;
        for (auto const& [number, one] : calls_) {
            if (!one->is_over) fail(*one, unreachable(one->shard));
        }
    }

private:
    friend class pending_call;
    static constexpr milliseconds interrupt_poll{10}, longest_wait{1000};

    struct open_call {
        std::uint64_t number = 0, shard = 0;
        std::vector<raft::node_id> nodes;  // that may still answer; the first is being asked
        std::string request, answer;
        storage::lsn_type needed = 0;  // by a holder, to answer
        std::uint64_t edition = 0, attempt = 0;
        milliseconds patience{}, silence{}, sent_at{}, heard_at{}, progress_at{};
        std::optional<error> failure;
        bool is_over = false, has_failed_on_node = false;
        std::condition_variable changed;
    };

    static error unreachable(std::uint64_t shard) {
        return error(no_leader_answers, "no node that has shard " + std::to_string(shard) + " answers")
            .with_hint("Try again. phantom.shards shows which nodes have it.");
    }
    static error too_old(std::uint64_t shard) {
        return error(errc::serialization_failure,
                     "shard " + std::to_string(shard) + " is no longer kept as of this snapshot")
            .with_detail(
                "Its nodes have restarted, have left the cluster, or have been unable to reach this node for a while.")
            .with_hint("Run the transaction again.");
    }
    /// Another holder may do better.
    static bool is_fault_of_node(error const& e) {
        return e.code == errc::io_error || e.code == errc::data_corrupted || e.code == errc::admin_shutdown;
    }

    // ---- with the mutex ----

    void begin_with_first(open_call& one) {
        one.answer.clear();
        one.heard_at = around_.now();
        send(one);
    }
    void send(open_call& one) {
        one.sent_at = around_.now();
        ++one.attempt;
        shard_message m{shard_message_kind::more, process_, one.number, one.edition, one.answer.size()};
        if (one.answer.empty()) m.kind = shard_message_kind::request, m.body = one.request;
        send_about_shards(around_, one.nodes.front(), m, one.needed);
    }
    /// A late answer of a node that was asked earlier is as good as any.
    void take_part(open_call& one, std::vector<raft::node_id>::iterator from, shard_message m) {
        bool const is_current = from == one.nodes.begin();
        if (m.offset == 0 && is_current && m.edition != one.edition) one.answer.clear();
        if (m.offset != one.answer.size() || (m.offset != 0 && (!is_current || m.edition != one.edition))) return;
        std::iter_swap(one.nodes.begin(), from);
        one.edition = m.edition;
        if (m.offset == 0) one.answer = std::move(m.body);
        else one.answer += m.body;
        one.heard_at = one.progress_at = around_.now();
        if (one.answer.size() < m.total) return send(one);
        if (m.offset != 0)
            send_about_shards(around_, one.nodes.front(), {shard_message_kind::cancel, process_, one.number});
        one.failure.reset();
        one.is_over = true;
        one.changed.notify_one();
    }
    void fail(open_call& one, error why) {
        one.failure = std::move(why);
        one.is_over = true;
        one.changed.notify_one();
    }

    // ---- for `pending_call` ----

    std::string wait(open_call& one, mvcc::interrupt const* cancel) {
        std::unique_lock hold(mutex_);
        while (!one.is_over) {
            cancel != nullptr ? cancel->check() : check_cancelled();
            bool const may_be_cancelled = cancel != nullptr || cancellable::is_possible();
            around_.wait(
                hold, one.changed, [&] { return one.is_over; }, may_be_cancelled ? interrupt_poll : longest_wait);
        }
        if (one.failure) throw *one.failure;
        return std::move(one.answer);
    }
    void close(open_call const& one) noexcept {
        std::lock_guard const hold(mutex_);
        calls_.erase(one.number);
        if (one.is_over || is_stopped_) return;
        try {
            send_about_shards(around_, one.nodes.front(), {shard_message_kind::cancel, process_, one.number});
        } catch (std::exception const&) {  // a holder gives up by itself when nobody asks any more
        }
    }

    call_surroundings& around_;
    raft::node_id const self_;
    std::uint64_t const process_;
    shard_limits const limits_;
    mutable std::mutex mutex_;
    std::map<std::uint64_t, open_call*> calls_;
    std::uint64_t last_number_ = 0;
    std::set<raft::node_id> suspects_;
    std::map<raft::node_id, unsigned> distances_;
    bool is_stopped_ = false;
};

/// A request on its way. Movable; its destructor gives it up. Used by one thread at a time.
class pending_call {
public:
    /// The answer; once. Throws what the holder has thrown, what `cancel` says or else `check_cancelled`, 57P03 where no holder answers in time, and
    /// serialization_failure where none keeps the snapshot.
    std::string wait(mvcc::interrupt const* cancel = nullptr) { return state_->caller->wait(state_->call, cancel); }
    /// Returns whether what `wait` has thrown came from a holder, and not from its silence.
    bool has_failed_on_node() const {
        std::lock_guard const hold(state_->caller->mutex_);
        return state_->call.has_failed_on_node;
    }

private:
    friend class shard_caller;
    struct state {
        explicit state(std::shared_ptr<shard_caller> of) : caller(std::move(of)) {}
        ~state() { caller->close(call); }

        std::shared_ptr<shard_caller> caller;
        shard_caller::open_call call;
    };
    explicit pending_call(std::shared_ptr<shard_caller> caller) : state_(std::make_unique<state>(std::move(caller))) {}

    std::unique_ptr<state> state_;
};

inline pending_call shard_caller::call(std::vector<raft::node_id> nodes, std::uint64_t shard,
                                       shard_request const& request, std::optional<milliseconds> patience) {
    if (nodes.empty()) throw lost_shard_error(shard);
    pending_call pending(shared_from_this());
    open_call& one = pending.state_->call;
    one.shard = shard;
    one.nodes = std::move(nodes);
    one.request = codec::pack(request);
    one.needed = request.unchanged_since;
    one.silence = limits_.next_holder_after;
    one.patience = patience.value_or(limits_.patience);
    std::lock_guard const hold(mutex_);
    if (is_stopped_) throw unreachable(shard);
    one.number = ++last_number_;
    one.progress_at = around_.now();
    calls_.emplace(one.number, &one);
    begin_with_first(one);
    return pending;
}

}  // namespace phantomdb::cluster
