/// @file Defines `shard_node`: both sides of a node's requests to other nodes. Raft groups, questions to nodes and legacy
/// shards share them. Like `coordinator`, it has no threads, clocks or sockets of its own.
#pragma once

#include <phantomdb/cluster/shards/legacy/legacy_node.hpp>
#include <phantomdb/cluster/shards/legacy/row_service.hpp>
#include <phantomdb/cluster/shards/shard_caller.hpp>
#include <phantomdb/cluster/shards/shard_server.hpp>

#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace phantomdb::cluster {

/// Answers a question. `view` is this node's own store of the root group. Tasks call it, many at a time, and perhaps
/// twice for one question. What it throws reaches the caller.
template <class Store>
using shard_services = std::function<std::string(std::string_view question, mvcc::read_view<Store> const& view,
                                                 mvcc::interrupt const& cancel)>;

/// Thread-safe; nothing here waits. Tasks of the surroundings have to be over before it ends.
template <class Shard>
class shard_node final : private request_service {
    using store_type = typename Shard::store_type;

public:
    /// `shard` was opened with a `local_shards` as its filter. `process` differs with each start of the node.
    shard_node(call_surroundings& around, Shard& shard, std::uint64_t process, shard_services<store_type> services)
        : shard_(shard),
          local_(static_cast<local_shards<store_type>&>(*shard.filter())),
          services_(std::move(services)),
          caller_(std::make_shared<shard_caller>(around, local_.self(), process, local_.limits())),
          server_(around, *this, local_.limits()),
          legacy_rows_(local_),
          legacy_(around, local_, *caller_, server_) {
        local_.connect(caller_);
    }

    /// The body of a `call_kind::about_shards`. Throws data_corrupted for other bytes.
    void receive(raft::node_id from, std::string_view body) {
        auto m = codec::unpack<shard_message>(body);
        if (m.kind == shard_message_kind::report) legacy_.hear(from, codec::unpack<shard_report>(m.body));
        else if (m.kind >= shard_message_kind::working) caller_->receive(from, std::move(m));
        else server_.receive(from, m);
    }
    /// Sets what answers the requests between Raft groups, before the first message arrives. The result sends them.
    /// `at_once` is tried first, as `request_service::answer_at_once` is.
    std::shared_ptr<shard_caller> serve_groups(
        std::function<std::string(std::string_view, mvcc::interrupt const&)> answer,
        std::function<std::optional<std::string>(std::string_view)> at_once = {}) {
        groups_ = std::move(answer);
        groups_at_once_ = std::move(at_once);
        return caller_;
    }
    /// Everything up to `index` is applied.
    void advanced(raft::log_index index) { server_.advanced(index); }
    /// All nodes of the group, each with how far it is from this one: any measure, smaller for nearer nodes.
    void set_members(std::map<raft::node_id, unsigned> members) {
        caller_->set_distances(members);
        legacy_.set_members(std::move(members));
    }
    /// More often than `shard_limits::probe_after`, or about as often. One call at a time.
    void tick() {
        caller_->tick();
        server_.tick();
        legacy_.tick();
    }
    void stop() {
        caller_->stop();
        server_.stop();
    }

    legacy_node<store_type>& legacy() { return legacy_; }
    legacy_node<store_type> const& legacy() const { return legacy_; }

    /// How often this node has asked others for rows.
    std::uint64_t calls() const {
        std::lock_guard const hold(mutex_);
        return caller_->calls() - node_questions_;
    }
    /// Sends a question that is about no shard. The node answers from its newest state, once it has applied as much as
    /// this one.
    pending_call ask_node(raft::node_id node, std::string question, std::chrono::milliseconds patience) {
        shard_request request{request_kind::question, ~storage::lsn_type{0}, server_.applied()};
        request.question = std::move(question);
        std::lock_guard const hold(mutex_);
        pending_call call = caller_->call({node}, 0, request, patience);
        ++node_questions_;
        return call;
    }

private:
    std::optional<std::string> answer(shard_request const& request, mvcc::interrupt const& cancel) const override {
        if (request.kind == request_kind::group && groups_) return groups_(request.question, cancel);
        auto const answer_question = [&](mvcc::read_view<store_type> const& view) {
            if (!services_) throw unknown_request();
            return services_(request.question, view, cancel);
        };
        if (request.kind == request_kind::question && request.shards.empty())
            return answer_question({shard_.store().snapshot(), {}, nullptr});
        return legacy_rows_.answer(request, answer_question);
    }
    std::optional<std::string> answer_at_once(shard_request const& request) const override {
        if (request.kind == request_kind::group && groups_at_once_) return groups_at_once_(request.question);
        return legacy_rows_.answer_at_once(request);
    }

    Shard& shard_;
    local_shards<store_type>& local_;
    shard_services<store_type> const services_;
    std::function<std::string(std::string_view, mvcc::interrupt const&)> groups_;
    std::function<std::optional<std::string>(std::string_view)> groups_at_once_;
    std::shared_ptr<shard_caller> const caller_;
    shard_server server_;
    legacy_row_service<store_type> legacy_rows_;
    legacy_node<store_type> legacy_;

    mutable std::mutex mutex_;  // It is taken before that of the caller.
    std::uint64_t node_questions_ = 0;
};

}  // namespace phantomdb::cluster
