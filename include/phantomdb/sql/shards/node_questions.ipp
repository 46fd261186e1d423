#pragma once

#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/replicated_instance.hpp>
#include <phantomdb/sql/shards/cluster_starter.hpp>
#include <phantomdb/sql/shards/node_questions.hpp>

#include <algorithm>
#include <chrono>
#include <map>
#include <mutex>
#include <utility>

namespace phantomdb::sql {

namespace {

/// A fragment has the fingerprint of its build in this place. Older versions therefore send an empty answer.
constexpr std::string_view node_question_mark = "ask node";

/// A node that is working on the answer says so, and gets this long again.
constexpr std::chrono::seconds node_answer_patience{2};

node_answer await_node_answer(std::uint64_t node, std::optional<cluster::pending_call>& call,
                              mvcc::interrupt const& cancel) {
    auto const failed = [&](sqlstate code, std::string const& predicate) {
        return node_answer{node, {}, error(code, "node " + std::to_string(node) + ' ' + predicate)};
    };
    if (!call) return failed(cluster::no_leader_answers, "is unreachable");
    try {
        std::string body = call->wait(&cancel);
        if (body.empty()) return failed(errc::feature_not_supported, "runs an older version of PhantomDB");
        return {node, std::move(body), {}};
    } catch (error const& failure) {
        cancel.check();
        // The caller's own errors speak of shards, which this request is not about.
        if (failure.code == cluster::no_leader_answers || failure.code == errc::serialization_failure)
            return failed(cluster::no_leader_answers, "does not answer, or is behind this node");
        return {node, {}, failure};
    }
}

}  // namespace

void node_questions::set_handler(handler next) {
    std::unique_lock const hold(mutex_);
    handler_ = std::move(next);
}

bool node_questions::recognizes(std::string_view message) { return message.starts_with(node_question_mark); }

std::string node_questions::answer(std::string_view message, mvcc::interrupt const& cancel) {
    std::shared_lock const hold(mutex_);
    if (!handler_) throw error(errc::admin_shutdown, "the node is not serving clients");
    return handler_(message.substr(node_question_mark.size()), cancel);
}

void answer_node_questions(instance const& data, node_questions::handler next) {
    instance::shared_state& shared = data.shared();
    if (shared.starter) shared.starter->set_question_handler(shared, std::move(next));
    else if (shared.replicated) shared.replicated->questions().set_handler(std::move(next));
}

std::vector<node_answer> ask_nodes(instance const& data, std::string_view question, std::optional<std::uint64_t> only,
                                   mvcc::interrupt const& cancel) {
    cluster::replica_status const status = data.replica()->status();
    std::string const message = std::string(node_question_mark).append(question);
    std::map<std::uint64_t, std::optional<cluster::pending_call>> calls;
    for (cluster::member_picture const& member : status.picture.members) {
        std::uint64_t const node = cluster::number_of(member.node);
        if (only && node != *only) continue;
        auto const seen = std::ranges::find(status.members, node, &cluster::member_status::node);
        auto& call = calls[node];
        if (seen != status.members.end() && seen->is_reachable)
            call = data.shared().replicated->shards().ask_node(member.node, message, node_answer_patience);
    }
    if (only && calls.empty())
        throw error(errc::undefined_object, "node " + std::to_string(*only) + " is not a member of the cluster");
    std::vector<node_answer> answers;
    answers.reserve(calls.size());
    for (auto& [node, call] : calls) answers.push_back(await_node_answer(node, call, cancel));
    return answers;
}

}  // namespace phantomdb::sql
