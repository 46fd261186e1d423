#include <phantomdb/cluster/replica.hpp>
#include <phantomdb/sql/session/session_context.hpp>
#include <phantomdb/sql/session/system_rows.hpp>
#include <phantomdb/sql/shards/shard_survey.hpp>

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

/// The newest goals, with the transaction's own changes, against the members as this node sees them.
void fill_goals(system_rows& rows) {
    if (rows.session.shared.replica == nullptr) return;
    for (cluster::goal_verdict const& goal : shard_survey(rows).verdicts()) {
        rows.add(goal.name, null_if_empty(goal.value), goal.is_stated, goal.is_met(), null_if_empty(goal.problem),
                 null_if_empty(goal.advice));
    }
}

void fill_shards(system_rows& rows) {
    if (rows.session.shared.replica != nullptr) shard_survey(rows).add_shards();
}

void fill_shard_spans(system_rows& rows) {
    if (rows.session.shared.replica != nullptr) shard_survey(rows).add_spans();
}

}  // namespace

std::vector<system_table> const& cluster_tables() {
    static std::vector<system_table> const tables = {PHANTOMDB_CLUSTER_TABLES(PHANTOMDB_FILLED_TABLE)};
    return tables;
}

}  // namespace phantomdb::sql
