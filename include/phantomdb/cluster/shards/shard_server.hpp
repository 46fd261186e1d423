/// @file Defines `shard_server`: a holder's side of requests for rows. The protocol is in messages.hpp.
#pragma once

#include <phantomdb/cluster/shards/local_shards.hpp>
#include <phantomdb/cluster/shards/past_reads.hpp>
#include <phantomdb/mvcc/interrupt.hpp>

#include <algorithm>
#include <exception>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>

namespace phantomdb::cluster {

/// Answers what `shard_rows::ask` was given. `view` is this node's own store as of the asker's snapshot: only common keys and those
/// of the shards that the question is about may be read. Called by tasks, many at a time, and perhaps twice for one question. What it
/// throws reaches the asker.
template <class Store>
using shard_services = std::function<std::string(std::string_view question, mvcc::read_view<Store> const& view,
                                                 shard_map const& map, mvcc::interrupt const& cancel)>;

/// Thread-safe. Nothing here waits: reads that might are tasks of the surroundings, which have to be over before this ends.
template <class Store>
class shard_server {
public:
    shard_server(call_surroundings& around, local_shards<Store>& local, shard_services<Store> services)
        : around_(around), local_(local), services_(std::move(services)) {}

    /// Sets what answers the requests of kind `group`. It must be called before the first message arrives.
    void serve_groups(std::function<std::string(std::string_view, mvcc::interrupt const&)> answer) {
        groups_ = std::move(answer);
    }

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
            at = around_.now() - at->second->asked_at > local_.limits().patience ? give_up(at) : std::next(at);
    }
    void stop() {
        std::lock_guard const hold(mutex_);
        is_stopped_ = true;
        while (!jobs_.empty()) give_up(jobs_.begin());
    }

private:
    static constexpr std::size_t most_keys_at_once = 16;

    using moment_type = past_moment<typename Store::snapshot_type>;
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
    typename job_map::iterator give_up(typename job_map::iterator at) {
        at->second->cancel.raise(mvcc::interrupt_reason::shutdown);
        return jobs_.erase(at);
    }
    void start_if_due(typename job_map::value_type const& one) {
        job& waiting = *one.second;
        if (waiting.has_started || waiting.request.unchanged_since > applied_) return;
        try {
            around_.run([this, one] { work(one.first, one.second); });
            waiting.has_started = true;
        } catch (std::exception const&) {  // out of threads or memory: the next probe tries again
        }
    }
    void continue_with(typename job_map::iterator at, shard_message const& m) {
        job const& one = *at->second;
        if (one.edition != 0)
            send_part(at, m.kind == shard_message_kind::more && m.edition == one.edition ? m.offset : 0);
        else if (one.has_started) reply(at->first, shard_message_kind::working);
        else start_if_due(*at);
    }
    /// A lookup of a few rows costs less than waking a thread for it. Nothing where it is left to a task, which also reports errors.
    std::optional<std::string> carry_out_at_once(shard_request const& request) const try {
        if (request.kind != request_kind::keys || request.keys.size() > most_keys_at_once ||
            request.unchanged_since > applied_)
            return std::nullopt;
        auto const moment = local_.try_moment_at(request.lsn);
        if (!moment || !has_all_of(*moment->map, request)) return std::nullopt;
        std::size_t const room = local_.limits().first_page_bytes;
        auto keys = read_keys_at_once(*moment, request.keys,
                                      request.most_bytes != 0 ? std::min<std::size_t>(room, request.most_bytes) : room);
        if (!keys) return std::nullopt;
        return answer_with(*moment, request, *std::move(keys));
    } catch (std::exception const&) {
        return std::nullopt;
    }
    void finish(typename job_map::iterator at, std::string answer) {
        at->second->answer = std::move(answer);
        at->second->edition = ++last_edition_;
        send_part(at, 0);
    }
    /// An answer of one part is computed again if it gets lost. A longer one stays until it is cancelled, or nobody asks any more.
    void send_part(typename job_map::iterator at, std::uint64_t offset) {
        auto const& [node, process, number] = at->first;
        job& one = *at->second;
        std::size_t const total = one.answer.size(), most = local_.limits().part_bytes;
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
                answer = carry_out(*one);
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

    /// Nothing where this node does not have what is asked for.
    std::optional<std::string> carry_out(job const& one) const {
        shard_request const& request = one.request;
        if (request.kind == request_kind::group && groups_) return groups_(request.question, one.cancel);
        auto const moment = local_.moment_at(request.lsn);
        if (!moment || !has_all_of(*moment->map, request)) return std::nullopt;
        switch (request.kind) {
            case request_kind::keys:
                return answer_with(*moment, request, read_keys(*moment, request.keys, request.most_bytes));
            case request_kind::page: return codec::pack(read_page(*moment, request));
            case request_kind::first_pages: return codec::pack(read_first_pages(*moment, request));
            case request_kind::count: return codec::pack(std::uint64_t{moment->base.count(request.from, request.to)});
            case request_kind::question:
                if (services_) return services_(request.question, view_of<Store>(*moment), *moment->map, one.cancel);
                break;
            case request_kind::group: break;
        }
        throw error(errc::feature_not_supported, "another node does not know this kind of request");
    }

    static std::string answer_with(moment_type const& moment, shard_request const& request,
                                   std::vector<found_key> keys) {
        auto const read_at = moment.later.empty() ? moment.base.lsn() : moment.later.back().lsn;
        return codec::pack(found_keys{std::max(read_at, request.unchanged_since), std::move(keys)});
    }

    bool has_all_of(shard_map const& map, shard_request const& request) const {
        auto const is_here = [&](map_span const& span) { return span.is_complete_on(local_.self()); };
        if (request.kind == request_kind::keys) {
            auto const has_key = [&](std::string const& key) { return is_here(map.span_of(key)); };
            return !request.keys.empty() && std::ranges::all_of(request.keys, has_key);
        }
        if (request.kind == request_kind::first_pages) {
            for (std::size_t i = 0; i + 1 < request.keys.size(); i += 2) {
                if (!std::ranges::all_of(map.spans_in(request.keys[i], request.keys[i + 1]), is_here)) return false;
            }
            return !request.keys.empty();
        }
        if (request.kind != request_kind::question)
            return std::ranges::all_of(map.spans_in(request.from, request.to), is_here);
        return std::ranges::all_of(request.shards, [&](std::uint64_t number) {
            placed_shard const* const shard = map.find(number);
            return shard != nullptr && shard->is_complete_on(local_.self());
        });
    }

    call_surroundings& around_;
    local_shards<Store>& local_;
    shard_services<Store> const services_;
    std::function<std::string(std::string_view, mvcc::interrupt const&)> groups_;
    mutable std::mutex mutex_;
    job_map jobs_;
    raft::log_index applied_ = 0;
    std::uint64_t last_edition_ = 0;
    bool is_stopped_ = false;
};

}  // namespace phantomdb::cluster
