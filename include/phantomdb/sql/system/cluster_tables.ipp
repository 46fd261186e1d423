#include <phantomdb/cluster/replica.hpp>
#include <phantomdb/sql/session/session_context.hpp>
#include <phantomdb/sql/session/system_rows.hpp>
#include <phantomdb/sql/shards/group_shard_survey.hpp>
#include <phantomdb/sql/shards/group_survey.hpp>
#include <phantomdb/sql/shards/legacy/shard_survey.hpp>
#include <phantomdb/sql/shards/root_survey.hpp>
#include <phantomdb/sql/shards/stop_checks.hpp>

namespace phantomdb::sql {

namespace {

std::optional<std::string> null_if_empty(std::string const& text) {
    return text.empty() ? std::nullopt : std::optional(text);
}

/// How far a node is, as this one knows: of all as the leader, else of itself.
void fill_cluster(system_rows& rows) {
    auto const* group = rows.session.shared.replica.get();
    if (group == nullptr) return;
    auto const now = group->status();
    for (auto const& member : now.members) {
        std::optional<raft::log_index> has = member.replicated;
        if (member.is_self) has = now.applied;
        auto const number = [](std::uint64_t value) { return datum{static_cast<std::int64_t>(value)}; };
        nullable_datum const position = has ? nullable_datum(number(*has)) : nullable_datum{};
        nullable_datum const lag =
            has ? nullable_datum(number(now.committed > *has ? now.committed - *has : 0)) : nullable_datum{};
        rows.add(member.node,
                 member.is_leader  ? "leader"
                 : member.is_voter ? "follower"
                                   : "learner",
                 member.address, member.clients, member.is_self, member.is_reachable, now.term, position, lag,
                 null_if_empty(member.where.region), null_if_empty(member.where.zone), member.is_draining);
    }
}

/// Returns the root group as this node sees it, with the newest goals and the transaction's own changes of them.
cluster::group_picture root_with_own_goals(session_context& session) {
    cluster::group_picture root = session.shared.replica->status().picture;
    root.goals =
        read_goals(session.transaction() ? session.transaction()->latest_view() : session.shared.shard->view());
    return root;
}

void fill_goals(system_rows& rows) {
    if (rows.session.shared.replica == nullptr) return;
    cluster::group_picture const root = root_with_own_goals(rows.session);
    std::vector<cluster::goal_verdict> verdicts = cluster::judge_all_goals(root);
    legacy_shard_survey const legacy(rows, root);
    cluster::judge_legacy_shards(root, legacy.map(), verdicts);
    group_shard_survey groups(rows, root);
    groups.judge(verdicts);
    if (legacy.map().empty()) root_survey(rows, root, groups.map()).judge(verdicts);
    for (cluster::goal_verdict const& goal : verdicts) {
        rows.add(goal.name, null_if_empty(goal.value), goal.is_stated, goal.is_met(), null_if_empty(goal.problem),
                 null_if_empty(goal.advice));
    }
}

void fill_shards(system_rows& rows) {
    if (rows.session.shared.replica == nullptr) return;
    cluster::group_picture const root = root_with_own_goals(rows.session);
    legacy_shard_survey legacy(rows, root);
    group_shard_survey groups(rows, root);
    if (legacy.map().empty()) root_survey(rows, root, groups.map()).add_shard();
    legacy.add_shards(groups.map());
    groups.add_shards();
}

void fill_shard_spans(system_rows& rows) {
    if (rows.session.shared.replica == nullptr) return;
    cluster::group_picture const root = root_with_own_goals(rows.session);
    legacy_shard_survey legacy(rows, root);
    group_shard_survey groups(rows, root);
    if (legacy.map().empty()) root_survey(rows, root, groups.map()).add_spans();
    legacy.add_spans(groups.map());
    groups.add_spans();
}

void fill_stop_checks(system_rows& rows) {
    if (rows.session.shared.replica == nullptr) return;
    for (auto const& [node, reason] : check_stops(rows.session.shared))
        rows.add(node, reason.empty(), null_if_empty(reason));
}

void fill_raft_groups(system_rows& rows) {
    instance::shared_state& node = rows.session.shared;
    if (node.replica == nullptr) return;
    auto const number = [](std::uint64_t value) { return nullable_datum(datum{static_cast<std::int64_t>(value)}); };
    auto const node_number = [&](raft::node_id id) {
        return id != raft::nobody ? number(cluster::number_of(id)) : nullable_datum();
    };
    cluster::replica_status const status = node.replica->status();
    group_survey const survey(node);
    std::map<cluster::group_id, std::int64_t> shards;
    for (cluster::group_shard const& shard : survey.map->shards()) ++shards[shard.group];

    std::set<raft::node_id> members, voters;
    for (cluster::member_picture const& member : status.picture.members) {
        members.insert(member.node);
        if (member.is_voter) voters.insert(member.node);
    }
    rows.add(cluster::root_group, node_number(status.leader), node_numbers(members), node_numbers(voters), "root",
             shards[cluster::root_group], nullptr, nullptr, status.term, nullptr, nullptr);
    for (auto const& [group, record] : survey.map->groups()) {
        cluster::group_facts const& facts = survey.facts.at(group);
        cluster::replica_report const* const report = leader_report(survey.reports, group);
        std::set<raft::node_id> nodes;
        for (auto const& [id, host] : record.replicas) {
            if (!record.retired.contains(id)) nodes.insert(host);
        }
        rows.add(group, node_number(facts.leader), node_numbers(nodes),
                 node_numbers(cluster::holding_nodes(record, facts)),
                 cluster::name_of(cluster::health_of(status.picture, record, facts)), shards[group],
                 report != nullptr ? number(report->store_bytes) : nullable_datum(),
                 report != nullptr ? number(report->commits) : nullable_datum(),
                 report != nullptr ? number(report->term) : nullable_datum(), node_number(record.leader),
                 null_if_empty(record.region));
    }
}

}  // namespace

std::vector<system_table> const& cluster_tables() {
    static std::vector<system_table> const tables = {PHANTOMDB_CLUSTER_TABLES(PHANTOMDB_FILLED_TABLE)};
    return tables;
}

}  // namespace phantomdb::sql
