/// @file Sends and answers the questions of sql/shards/group_requests.hpp.
#pragma once

#include <phantomdb/codec/archive.hpp>
#include <phantomdb/sql/replicated_instance.hpp>
#include <phantomdb/sql/shards/group_requests.hpp>

#include <algorithm>
#include <optional>
#include <utility>

namespace phantomdb::sql {

namespace {

/// A demand follows the mark. The answer always has the node's replicas.
constexpr std::string_view group_question_mark = "ask grps";
constexpr std::string_view log_question_mark = "ask logs";
using reports_with_logs = std::vector<std::pair<cluster::replica_report, cluster::log_report>>;

cluster::pending_call ask_about_groups(instance::shared_state& node, raft::node_id other,
                                       placement_demand const& demand, std::string_view mark = group_question_mark) {
    constexpr std::chrono::seconds patience{1};
    return node.replicated->shards().ask_node(other, std::string(mark) + codec::pack(demand), patience);
}

std::vector<cluster::replica_report> unpack_reports(std::string_view answer, bool with_logs) {
    if (!with_logs) return codec::unpack<std::vector<cluster::replica_report>>(answer);
    std::vector<cluster::replica_report> reports;
    for (auto& [report, log] : codec::unpack<reports_with_logs>(answer))
        reports.emplace_back(std::move(report)).log = log;
    return reports;
}

std::optional<std::string> await_group_answer(cluster::pending_call& call) {
    try {
        std::string answer = call.wait(nullptr);
        return answer.empty() ? std::nullopt : std::optional(std::move(answer));
    } catch (error const& failure) {
        if (failure.code == errc::query_canceled) throw;
        return std::nullopt;
    }
}

}  // namespace

bool group_requests::recognizes(std::string_view question) {
    return question.starts_with(group_question_mark) || question.starts_with(log_question_mark);
}

std::string group_requests::answer(std::string_view question, std::vector<cluster::replica_report> const& replicas) {
    add(codec::unpack<placement_demand>(question.substr(group_question_mark.size())));
    if (question.starts_with(group_question_mark)) return codec::pack(replicas);
    reports_with_logs reports;
    for (cluster::replica_report const& report : replicas) reports.emplace_back(report, report.log);
    return codec::pack(reports);
}

void group_requests::add(placement_demand const& demand) {
    constexpr std::chrono::seconds lifetime{5};
    std::lock_guard const hold(mutex_);
    groups_ = std::max(groups_, demand.groups);
    for (std::string const& region : demand.regions) regions_[region] = clock::now() + lifetime;
    for (raft::node_id const node : demand.leaving) leaving_[node] = clock::now() + lifetime;
}

placement_demand group_requests::take() {
    auto const has_expired = [now = clock::now()](auto const& entry) { return entry.second < now; };
    std::lock_guard const hold(mutex_);
    std::erase_if(regions_, has_expired);
    std::erase_if(leaving_, has_expired);
    placement_demand demand{std::exchange(groups_, 0)};
    for (auto const& [region, until] : regions_) demand.regions.insert(region);
    for (auto const& [node, until] : leaving_) demand.leaving.insert(node);
    return demand;
}

replica_reports gather_replica_reports(instance::shared_state& node, bool with_logs) {
    cluster::replica_status const status = node.replica->status();
    replica_reports reports{{node.replica->id(), node.replicated->group_statuses()}};
    std::vector<std::pair<raft::node_id, cluster::pending_call>> calls;
    for (cluster::member_picture const& member : status.picture.members) {
        if (member.is_heard && member.node != node.replica->id())
            calls.emplace_back(member.node, ask_about_groups(node, member.node, {},
                                                             with_logs ? log_question_mark : group_question_mark));
    }
    for (auto& [other, call] : calls) {
        if (auto const answer = await_group_answer(call)) reports[other] = unpack_reports(*answer, with_logs);
    }
    return reports;
}

cluster::replica_report const* leader_report(replica_reports const& reports, cluster::group_id group) {
    cluster::replica_report const* latest = nullptr;
    auto const rank = [](auto const& report) { return std::pair(report.term, report.role == raft::role::leader); };
    for (auto const& [node, replicas] : reports) {
        auto const report = std::ranges::find(replicas, group, &cluster::replica_report::group);
        if (report == replicas.end() || report->is_lost) continue;
        if (latest == nullptr || rank(*report) > rank(*latest)) latest = &*report;
    }
    return latest != nullptr && latest->role == raft::role::leader ? latest : nullptr;
}

void send_placement_demand(instance::shared_state& node, placement_demand const& demand) {
    raft::node_id const leader = node.replicated->groups().leader_of(cluster::root_group);
    if (leader == node.replica->id()) return node.replicated->placement_demands().add(demand);
    if (leader == raft::nobody) return;
    cluster::pending_call call = ask_about_groups(node, leader, demand);
    await_group_answer(call);
}

}  // namespace phantomdb::sql
