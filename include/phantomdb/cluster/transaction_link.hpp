/// @file Defines `transaction_link`, the model of `mvcc::leader_link`: which calls a transaction makes, and what it remembers of them.
#pragma once

#include <phantomdb/base/wait_times.hpp>
#include <phantomdb/cluster/coordinator.hpp>
#include <phantomdb/mvcc/lock_table.hpp>
#include <phantomdb/mvcc/transaction.hpp>

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>

namespace phantomdb::cluster {

class transaction_link final : public mvcc::leader_link {
public:
    /// `calls` outlives it.
    explicit transaction_link(coordinator& calls) : calls_(calls) { patience = calls.limits().patience; }
    transaction_link(transaction_link const&) = delete;
    transaction_link& operator=(transaction_link const&) = delete;
    /// Waits for the release: the client's next statement must not meet its own old locks.
    ~transaction_link() override {
        if (!has_committed_) release_since(0);
        calls_.close(line_);
    }

    std::uint64_t open() override {
        if (calls_.is_lost(line_)) throw coordinator::lost_error();
        if (calls_.epoch_of(line_) == 0) call(call_kind::open, {}, options());
        return calls_.epoch_of(line_);
    }

    bool lock(std::string_view key, mvcc::lock_mode mode, mvcc::lock_wait wait, time_limit timeout,
              mvcc::interrupt const* cancel) override {
        if (holds(key, mode)) return true;
        timed_wait const waiting(&wait_times::lock_ns);
        return take({{{std::string(key), mode}}, wait, timeout.count}, cancel) == 1;
    }
    void lock_free_ones(std::span<mvcc::lock_request const> wanted) override {
        if (!wanted.empty()) take({{wanted.begin(), wanted.end()}, mvcc::lock_wait::skip, 0}, nullptr);
    }
    void share_lock(std::string_view key, mvcc::lock_mode mode, std::uint64_t epoch) override {
        if (holds(key, mode)) return;
        if (open() != epoch) throw coordinator::lost_error();
        try {
            call(call_kind::share_lock, codec::pack(mvcc::lock_request{std::string(key), mode}), options());
            if (!held_) held_ = std::make_unique<held_locks>(spill);
            held_->table.acquire(held_->owner, key, mode, mvcc::lock_wait::skip);
        } catch (...) {  // The two tables may differ now.
            calls_.give_up(line_);
            throw;
        }
    }
    bool holds(std::string_view key, mvcc::lock_mode mode) const override {
        return held_ && held_->table.holds(held_->owner, key, mode);
    }
    std::size_t locks() const override { return held_ ? held_->owner.locks() : 0; }
    void release_since(std::size_t mark) noexcept override {
        if (locks() <= mark) return;
        held_->table.release_since(held_->owner, mark);
        try {
            call(call_kind::release, codec::pack(std::uint64_t{mark}), options());
        } catch (...) {
            calls_.give_up(line_);
        }
    }
    void require_locks() const override {
        if (locks() > 0 && calls_.is_lost(line_)) throw coordinator::lost_error();
    }

    void keep_commits() override {
        if (keeps_commits_) return;
        auto how = options();
        how.waits_for_election = false;
        try {
            catch_up(call(call_kind::keep_commits, {}, how));
            keeps_commits_ = true;
        } catch (error const&) {  // the leader refuses the commit then
        }
    }

    storage::lsn_type commit(mvcc::commit_request request) override {
        return send_commit(body_of(std::move(request), nullptr, 0), false);
    }
    void hold(mvcc::commit_request request, mvcc::held_label const& label, std::size_t most_held) override {
        send_commit(body_of(std::move(request), &label, most_held), true);
    }

    std::string ask(std::string question) override {
        call_message reply = call(call_kind::ask, question, options());
        // The root replica then has the time of a sequence's new state, so no commit that uses a value has a lower one.
        if (node_attachment != nullptr) catch_up(reply);
        return std::move(reply.body);
    }
    std::string decide(std::string question) override {
        open();
        auto reply = calls_.call(line_, call_kind::ask, question, options());
        if (!reply) throw coordinator::unknown_error("Check whether it was committed before you try again.");
        if (reply->kind == call_kind::failed) throw coordinator::error_of(*reply);
        calls_.catch_up(line_, reply->applied, options().patience);
        return std::move(reply->body);
    }

    void watch(mvcc::loss_listener& listener, std::uint64_t owner) override { calls_.watch(line_, listener, owner); }

    // ---- the calls of cluster/groups/messages.hpp ----

    /// Returns 0 while the link is not open.
    std::uint64_t epoch() const { return calls_.epoch_of(line_); }
    /// `granted(reply)` returns the locks that the call has taken, in their order.
    template <class Granted>
    void lock_in_group(std::string_view body, mvcc::interrupt const* cancel, Granted const& granted) {
        timed_wait const waiting(&wait_times::lock_ns);
        call_message const reply = call(call_kind::lock_in_group, body, options(cancel));
        try {
            catch_up(reply);
            if (!held_) held_ = std::make_unique<held_locks>(spill);
            for (auto const& [key, mode] : granted(reply.body))
                held_->table.acquire(held_->owner, key, mode, mvcc::lock_wait::skip);
        } catch (...) {  // The two tables differ now.
            calls_.give_up(line_);
            throw;
        }
    }
    /// With `position`, up to which the leader has applied the log, the commit may be the first call.
    coordinator::commit_reply commit_in_group(std::string_view body, bool is_held,
                                              std::optional<storage::lsn_type> position) {
        require_size(body);
        if (!position || body.size() > calls_.limits().part_bytes || !calls_.open_for_commit(line_, *position)) open();
        has_committed_ = true;
        try {
            return calls_.commit(line_, call_kind::commit_in_group, body, is_held, options());
        } catch (...) {
            calls_.give_up(line_);
            throw;
        }
    }
    /// If it throws, the group may or may not have prepared the transaction.
    std::string prepare_in_group(std::string_view body) {
        require_size(body);
        has_committed_ = true;
        std::string reply = call(call_kind::prepare_in_group, body, options()).body;
        calls_.finish(line_);
        return reply;
    }

private:
    /// A copy of what the leader's table has for this transaction, step for step, so that marks mean the same in both.
    struct held_locks {
        explicit held_locks(storage::spill_account* account) : owner(0, account) {}

        mvcc::lock_table table;
        mvcc::lock_owner owner;
    };

    coordinator::call_options options(mvcc::interrupt const* cancel = nullptr) const {
        return {std::chrono::milliseconds(patience.count), cancel};
    }

    call_message call(call_kind kind, std::string_view body, coordinator::call_options const& how) {
        auto reply = calls_.call(line_, kind, body, how);
        if (!reply) throw coordinator::lost_error();
        if (reply->kind == call_kind::done) return *std::move(reply);
        error const failure = coordinator::error_of(*reply);
        if (failure.code == errc::query_canceled && how.cancel != nullptr) how.cancel->check();  // it knows why
        throw failure;
    }

    void catch_up(call_message const& reply) {
        if (calls_.catch_up(line_, reply.applied, options().patience)) return;
        calls_.give_up(line_);
        throw coordinator::lost_error();
    }

    std::uint64_t take(lock_call const& wanted, mvcc::interrupt const* cancel) {
        call_message const reply = call(call_kind::lock, codec::pack(wanted), options(cancel));
        try {
            catch_up(reply);
            auto const granted = codec::unpack<std::uint64_t>(reply.body);
            if (!held_) held_ = std::make_unique<held_locks>(spill);
            for (std::size_t i = 0; i < granted; ++i) {
                auto const& [key, mode] = wanted.wanted.at(i);
                held_->table.acquire(held_->owner, key, mode, mvcc::lock_wait::skip);
            }
            return granted;
        } catch (...) {  // the two tables differ now
            calls_.give_up(line_);
            throw;
        }
    }

    storage::lsn_type send_commit(std::string const& body, bool is_held) {
        open();
        has_committed_ = true;
        try {
            auto const reply = calls_.commit(line_, call_kind::commit, body, is_held, options());
            return reply.body ? codec::unpack<storage::lsn_type>(*reply.body) : reply.marked_at;
        } catch (...) {
            calls_.give_up(line_);
            throw;
        }
    }

    std::string body_of(mvcc::commit_request request, mvcc::held_label const* label, std::size_t most_held) const {
        commit_call call{request.batch.bytes(), request.snapshot, {}, request.is_stamped, {}, most_held};
        request.batch = {};
        if (request.reads != nullptr) call.reads = *request.reads;
        if (label != nullptr) call.label = *label;
        std::string body = codec::pack(call);
        require_size(body);
        return body;
    }
    void require_size(std::string_view body) const {
        if (body.size() <= calls_.limits().body_bytes) return;
        throw error(errc::program_limit_exceeded, "transaction is too large for a replicated database")
            .with_detail("Its changes have " + std::to_string(body.size()) + " bytes.")
            .with_hint("Commit in smaller steps.");
    }

    coordinator& calls_;
    coordinator::line line_;
    std::unique_ptr<held_locks> held_;
    bool keeps_commits_ = false;
    bool has_committed_ = false;  // or tried to: the leader gives back the locks by itself then
};

}  // namespace phantomdb::cluster
