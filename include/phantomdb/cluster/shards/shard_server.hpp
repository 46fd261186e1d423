/// @file Defines `shard_server`: the side that answers the requests of other nodes. The protocol is in messages.hpp.
#pragma once

#include <phantomdb/cluster/shards/messages.hpp>
#include <phantomdb/mvcc/interrupt.hpp>

#include <algorithm>
#include <exception>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>

namespace phantomdb::cluster {

/// Computes the answers of a `shard_server`. Its members are called by many threads, and perhaps twice for one request.
class request_service {
public:
    virtual ~request_service() = default;
    /// Returns nothing if this node lacks what is asked for. It may wait. What it throws reaches the caller.
    virtual std::optional<std::string> answer(shard_request const& request, mvcc::interrupt const& cancel) const = 0;
    /// Returns nothing to leave the request to `answer`. It must not wait.
    virtual std::optional<std::string> answer_at_once(shard_request const& request) const = 0;
};

/// Thread-safe. Nothing here waits: reads that might are tasks of the surroundings, which have to be over before this ends.
class shard_server {
public:
    shard_server(call_surroundings& around, request_service const& service, shard_limits limits)
        : around_(around), service_(service), limits_(limits) {}

    void receive(raft::node_id from, shard_message const& m) {
        std::lock_guard const hold(mutex_);
        if (is_stopped_) return;
        job_id const id{from, m.process, m.number};
        auto const known = jobs_.find(id);
        if (m.kind == shard_message_kind::cancel) {
            if (known != jobs_.end()) give_up(known);
        } else if (m.kind == shard_message_kind::probe && (known == jobs_.end() || known->second->edition != 0)) {
            shard_message missing = m;
            missing.kind = shard_message_kind::missing;
            send_about_shards(around_, from, missing);
        } else if (known != jobs_.end()) {
            known->second->asked_at = around_.now();
            continue_with(known, m);
        } else if (m.kind == shard_message_kind::request) {
            auto const made = std::make_shared<job>(codec::unpack<shard_request>(m.body), around_.now());
            auto const at = jobs_.emplace(id, made).first;
            if (auto answer = carry_out_at_once(made->request)) finish(at, *std::move(answer));
            else start_if_due(*at);
        } else {
            reply(id, shard_message_kind::lacking);
        }
    }

    /// Everything up to `index` is applied.
    void advanced(raft::log_index index) {
        std::lock_guard const hold(mutex_);
        applied_ = index;
        for (auto const& one : jobs_) start_if_due(one);
    }
    raft::log_index applied() const {
        std::lock_guard const hold(mutex_);
        return applied_;
    }

    /// Gives up what nobody asks for any more.
    void tick() {
        std::lock_guard const hold(mutex_);
        for (auto at = jobs_.begin(); at != jobs_.end();)
            at = around_.now() - at->second->asked_at > limits_.patience ? give_up(at) : std::next(at);
    }
    void stop() {
        std::lock_guard const hold(mutex_);
        is_stopped_ = true;
        while (!jobs_.empty()) give_up(jobs_.begin());
    }

private:
    using job_id = std::tuple<raft::node_id, std::uint64_t, std::uint64_t>;  // node, process, number
    struct job {
        job(shard_request wanted, std::chrono::milliseconds now) : request(std::move(wanted)), asked_at(now) {}

        shard_request const request;
        mvcc::interrupt cancel;
        // Guarded by the mutex.
        std::chrono::milliseconds asked_at;
        bool has_started = false;
        std::uint64_t edition = 0;  // not 0 once there is an answer
        std::string answer;
    };
    using job_map = std::map<job_id, std::shared_ptr<job>>;

    // ---- with the mutex ----

    void reply(job_id const& id, shard_message_kind kind, std::string body = {}) {
        send_about_shards(around_, std::get<0>(id), {kind, std::get<1>(id), std::get<2>(id), 0, 0, 0, std::move(body)});
    }
    job_map::iterator give_up(job_map::iterator at) {
        at->second->cancel.raise(mvcc::interrupt_reason::shutdown);
        return jobs_.erase(at);
    }
    void start_if_due(job_map::value_type const& one) {
        job& waiting = *one.second;
        if (waiting.has_started || waiting.request.unchanged_since > applied_) return;
        try {
            around_.run([this, one] { work(one.first, one.second); });
            waiting.has_started = true;
        } catch (std::exception const&) {  // out of threads or memory: the next probe tries again
        }
    }
    void continue_with(job_map::iterator at, shard_message const& m) {
        job const& one = *at->second;
        if (one.edition != 0)
            send_part(at, m.kind == shard_message_kind::more && m.edition == one.edition ? m.offset : 0);
        else if (one.has_started) reply(at->first, shard_message_kind::working);
        else start_if_due(*at);
    }
    /// A lookup of a few rows costs less than waking a thread for it. Nothing where it is left to a task, which also reports errors.
    std::optional<std::string> carry_out_at_once(shard_request const& request) const try {
        return request.unchanged_since <= applied_ ? service_.answer_at_once(request) : std::nullopt;
    } catch (std::exception const&) {
        return std::nullopt;
    }
    void finish(job_map::iterator at, std::string answer) {
        at->second->answer = std::move(answer);
        at->second->edition = ++last_edition_;
        send_part(at, 0);
    }
    /// An answer of one part is computed again if it gets lost. A longer one stays until it is cancelled, or nobody asks any more.
    void send_part(job_map::iterator at, std::uint64_t offset) {
        auto const& [node, process, number] = at->first;
        job& one = *at->second;
        std::size_t const total = one.answer.size(), most = limits_.part_bytes;
        shard_message m{shard_message_kind::answer, process, number, one.edition, offset, total};
        m.body = total <= most ? std::move(one.answer) : one.answer.substr(std::min<std::size_t>(offset, total), most);
        send_about_shards(around_, node, m);
        if (total <= most) jobs_.erase(at);
    }

    // ---- tasks ----

    // NOLINTNEXTLINE(bugprone-exception-escape): Only a thread with a `memory_only` throws `not_in_memory`, and tasks have none.
    void work(job_id const& id, std::shared_ptr<job> const& one) noexcept {
        std::optional<std::string> answer;
        std::optional<call_error> failure;
        try {
            try {
                answer = service_.answer(one->request, one->cancel);
            } catch (error const& e) {
                failure = call_error::of(e);
            } catch (std::exception const& e) {
                failure = call_error::of(error(errc::out_of_memory, std::string("another node failed: ") + e.what()));
            }
            std::lock_guard const hold(mutex_);
            auto const at = jobs_.find(id);
            if (at == jobs_.end() || at->second != one) return;
            if (answer) return finish(at, *std::move(answer));
            jobs_.erase(at);
            if (failure) reply(id, shard_message_kind::failed, codec::pack(*failure));
            else reply(id, shard_message_kind::lacking);
        } catch (std::exception const&) {  // no memory for a reply: the request is missing, and so repeated
            std::lock_guard const hold(mutex_);
            jobs_.erase(id);
        }
    }

    call_surroundings& around_;
    request_service const& service_;
    shard_limits const limits_;
    mutable std::mutex mutex_;
    job_map jobs_;
    raft::log_index applied_ = 0;
    std::uint64_t last_edition_ = 0;
    bool is_stopped_ = false;
};

}  // namespace phantomdb::cluster
