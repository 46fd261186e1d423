/// @file Defines the rules of the alerts. Each returns its summary, which is empty while all is well.
#pragma once

#include <phantomdb/cluster/cluster_clock.hpp>
#include <phantomdb/sql/monitor/group_readings.hpp>
#include <phantomdb/sql/monitor/records.hpp>
#include <phantomdb/table/postings/packer.hpp>

#include <fmt/format.h>

namespace phantomdb::sql::monitor {

namespace {

class alert_rules {
public:
    alert_rules(readings const& now, std::deque<history_point> const& history) : now_(now), history_(history) {}

    std::vector<alert> all() const {
        return {
            {"PhantomDBNoLeader", "critical",
             "Bring a majority of the nodes back; phantom.cluster shows which are reachable.", no_leader()},
            {"PhantomDBNodeBehind", "warning",
             "Look at that node's log, disk and network, or remove it with phantom.remove_node.", node_behind()},
            {"PhantomDBGoalNotMet", "warning", "phantom.goals shows what to do.", unmet_goal()},
            {"PhantomDBGroupWithoutLeader", "critical",
             "Bring a majority of the group's nodes back; phantom.groups shows them.", leaderless_groups()},
            {"PhantomDBGroupLacksReplicas", "warning",
             "Start the group's missing nodes, or remove them so that their replicas are replaced; see phantom.groups.",
             groups_lacking_replicas()},
            {"PhantomDBCommitUndecided", "critical",
             "Its rows stay locked until all of its Raft groups have leaders; see phantom.groups.", undecided_commit()},
            {"PhantomDBLinkDown", "warning",
             "Repair the network between these nodes. Another node relays their traffic meanwhile.", relayed_link()},
            {"PhantomDBClockSkew", "warning", "Synchronize that node's clock. It uses the other nodes' time meanwhile.",
             skewed_clock()},
            {"PhantomDBDataDamaged", "critical",
             "Repair what phantomdb_check() lists, and check the disk. A check without findings ends this alert.",
             damage()},
            {"PhantomDBWritesRefused", "critical", "Free disk space, or see phantom.log for the disk's error.",
             now_.refuses_writes ? "Writes are refused." : ""},
            {"PhantomDBBackgroundTaskFails", "critical", "See the event \"background task failed\" in phantom.log.",
             failing_task()},
            {"PhantomDBDiskFillsUp", "warning", "Free disk space, or stop the workload that is filling the disk.",
             filling_disk()},
            {"PhantomDBManyConnections", "warning", "Make the clients' pools smaller, or raise max_connections.",
             many_connections()},
            {"PhantomDBLongLockWait", "warning", "phantom.blocking names the blocker; pg_terminate_backend ends it.",
             long_lock_wait()},
            {"PhantomDBIdleTransaction", "warning",
             "End it with pg_terminate_backend, and set idle_in_transaction_session_timeout.", idle_transaction()},
            {"PhantomDBDeadlocks", "warning",
             "Have transactions lock rows in one order; phantom.log has the failures (40P01).", deadlocks()},
            {"PhantomDBSlowerThanYesterday", "warning", "See phantom.slow_statements and phantom.index_advice.",
             slower()},
            {"PhantomDBNoRecentBackup", "warning", "Make one with select phantomdb_backup('FILE').", old_backup()},
            {"PhantomDBCertificateExpires", "warning", "Renew the certificate, and start the server again.",
             ending_certificate()},
            {"PhantomDBAuditLogFails", "critical",
             "Check the free disk space and the permissions of audit/ in the data directory.",
             now_.is_audit_failing ? "The audit log cannot be written." : ""},
            {"PhantomDBSagaHangs", "warning", "phantom.sagas shows what it is waiting for.", hanging_saga()},
            {"PhantomDBSagaUndoFails", "warning",
             "phantom.sagas shows the error. Fix its cause, or call phantom.skip_undo.", failing_undo()},
            {"PhantomDBIndexBacklog", "warning",
             "phantom.search_indexes names it. Check phantomdb.index_packing, or VACUUM its table.", index_backlog()},
            {"PhantomDBIndexNeedsReindex", "warning",
             "Run REINDEX on the indexes that phantom.search_indexes marks in each database.", unusable_indexes()},
            {"PhantomDBSlotFallsBehind", "warning",
             "pg_replication_slots names it. Start its consumer, or drop it with pg_drop_replication_slot.",
             lagging_slots()},
            {"PhantomDBSubscriptionFails", "warning",
             "phantom.subscriptions shows the problem. The subscription resumes once its cause is fixed.",
             failing_subscriptions()},
        };
    }

private:
    std::string no_leader() const {
        return now_.group && now_.group->leader == raft::nobody ? "This node knows of no leader." : "";
    }

    std::string node_behind() const {
        if (!now_.group || !now_.group->takes_writes) return {};
        for (auto const& member : now_.group->members) {
            if (!member.is_self && !member.is_reachable) return fmt::format("Node {} cannot be reached.", member.node);
            if (auto const lag = now_.lag_of(member).value_or(0); lag > 10'000)
                return fmt::format("Node {} lacks {} entries.", member.node, lag);
        }
        return {};
    }

    std::string unmet_goal() const {
        if (now_.unmet_goals.empty() || !now_.group->takes_writes) return {};
        cluster::goal_verdict const& goal = now_.unmet_goals.front();
        return fmt::format("The goal {} = {} is not met. {}", goal.name, goal.value, goal.problem);
    }

    static std::string name_groups(std::vector<cluster::group_id> const& groups, std::string_view one_does,
                                   std::string_view several_do) {
        if (groups.empty()) return {};
        if (groups.size() == 1) return fmt::format("Raft group {} {}.", groups.front(), one_does);
        return fmt::format("Raft group {} and {} more {}.", groups.front(), groups.size() - 1, several_do);
    }

    std::string leaderless_groups() const {
        if (!now_.raft_groups) return {};
        return name_groups(now_.raft_groups->without_leader, "has no reachable leader", "have no reachable leader");
    }

    std::string groups_lacking_replicas() const {
        if (!now_.raft_groups) return {};
        return name_groups(now_.raft_groups->lacking_replicas, "lacks replicas", "lack replicas");
    }

    std::string undecided_commit() const {
        auto const seconds = now_.raft_groups ? now_.raft_groups->longest_undecided / std::chrono::seconds(1) : 0;
        if (seconds < 10) return {};
        return fmt::format("A commit has been undecided in Raft group {} for {} seconds.",
                           now_.raft_groups->longest_undecided_in, seconds);
    }

    std::string relayed_link() const {
        if (!now_.group || now_.group->relayed_links.empty()) return {};
        auto const [from, to] = *now_.group->relayed_links.begin();
        return fmt::format("Node {} cannot reach node {} directly.", from, to);
    }

    std::string skewed_clock() const {
        if (!now_.group) return {};
        for (auto const& member : now_.group->members) {
            auto const skew = std::chrono::abs(member.clock_offset);
            if (!member.is_reachable || skew <= cluster::cluster_clock::tolerance) continue;
            return fmt::format("The clock of node {} is {:.1f} seconds {}.", member.node, as_seconds(skew.count()),
                               member.clock_offset.count() > 0 ? "ahead" : "behind");
        }
        return {};
    }

    std::string damage() const {
        if (now_.damage.empty()) return {};
        return fmt::format("Damage was found in {}.", now_.damage.front().file);
    }

    std::string failing_task() const {
        for (std::size_t task = 0; task < now_.troubles.tasks.size(); ++task) {
            if (auto const failures = now_.troubles.tasks[task].failures)
                return fmt::format("The task \"{}\" fails; failures in a row: {}.",
                                   mvcc::name_of(static_cast<mvcc::background_task>(task)), failures);
        }
        return {};
    }

    auto first_point_from(std::int64_t moment) const {
        return std::ranges::lower_bound(history_, moment, {}, &history_point::at);
    }

    std::string filling_disk() const {
        auto const start = first_point_from(now_.at - hour_us);
        if (!now_.disk || start == history_.end() || now_.at - start->at < 10 * minute_us) return {};
        double const left = static_cast<double>(now_.disk->available), used = start->disk_free_bytes.value_or(0) - left;
        if (used <= 0) return {};
        double const minutes = left / used * as_seconds(now_.at - start->at) / 60;
        return minutes < 4 * 60 ? fmt::format("At this rate the disk is full in {:.0f} minutes.", minutes) : "";
    }

    std::string many_connections() const {
        std::uint64_t clients = 0;
        for (auto const& [pid, row] : now_.present.sessions) clients += !row.client.empty();
        if (now_.connections_max == 0 || clients * 5 <= now_.connections_max * 4) return {};
        return fmt::format("{} of {} connections are taken.", clients, now_.connections_max);
    }

    std::string long_lock_wait() const {
        std::int64_t const seconds = now_.longest_lock_wait_us() / second_us;
        return seconds >= 30 ? fmt::format("A transaction has waited for a lock for {} seconds.", seconds) : "";
    }

    std::string idle_transaction() const {
        session_row const* const row = now_.idlest_transaction();
        if (row == nullptr || now_.at - row->state_change < 10 * minute_us) return {};
        return fmt::format("Session {} has been idle in a transaction for {} minutes.", row->who.pid,
                           (now_.at - row->state_change) / minute_us);
    }

    std::string deadlocks() const {
        seen_count const& seen = now_.troubles.all_deadlocks;
        if (seen.count == 0 || now_.at - seen.since > 5 * minute_us) return {};
        return fmt::format("There was a deadlock in the last 5 minutes; {} since the start.", seen.count);
    }

    /// The mean p99 of the quarter of an hour before `end`, weighted by statements; 0 if there were too few to judge by.
    double p99_until(std::int64_t end) const {
        double weighted = 0, statements = 0;
        for (auto point = first_point_from(end - 15 * minute_us); point != history_.end() && point->at <= end;
             ++point) {
            weighted += point->p99_ms.value_or(0) * point->statements;
            statements += point->statements;
        }
        return statements * history_interval.count() < 1000 ? 0 : weighted / statements;
    }
    std::string slower() const {
        double const today = p99_until(now_.at), yesterday = p99_until(now_.at - day_us);
        if (yesterday == 0 || today <= std::max(10.0, 3 * yesterday)) return {};
        return fmt::format("p99 is {:.1f} ms; a day ago it was {:.1f} ms.", today, yesterday);
    }

    std::string old_backup() const {
        std::int64_t const hours = (now_.at - (now_.last_backup != 0 ? now_.last_backup : now_.opened_at)) / hour_us;
        return hours >= 26 ? fmt::format("There has been no backup for {} hours.", hours) : "";
    }

    std::string ending_certificate() const {
        std::int64_t const left = now_.certificate_end - now_.at;
        if (now_.certificate_end == 0 || left > 14 * day_us) return {};
        return left <= 0 ? "The TLS certificate has expired."
                         : fmt::format("The TLS certificate expires in {} hours.", left / hour_us);
    }

    bool runs_sagas() const { return !now_.group || now_.group->takes_writes; }

    std::string hanging_saga() const {
        auto const& [stall_us, saga] = now_.open_sagas.stall_us;
        if (!runs_sagas() || stall_us <= 5 * minute_us) return {};
        return fmt::format("A saga \"{}\" is due, and has not moved for {} minutes.", saga, stall_us / minute_us);
    }

    std::string failing_undo() const {
        auto const& [failures, saga] = now_.open_sagas.undoing.failures;
        if (!runs_sagas() || failures < 5) return {};
        return fmt::format("A compensation of saga \"{}\" has failed {} times in a row.", saga, failures);
    }

    std::string index_backlog() const {
        if (now_.indexes.largest_backlog < postings::backlog_limit) return {};
        return fmt::format("A search index has a backlog worth {} unpacked entries, so its writers are slowed.",
                           now_.indexes.largest_backlog);
    }

    std::string unusable_indexes() const {
        std::uint64_t const count = now_.indexes.needing_reindex;
        return count == 0
                   ? ""
                   : fmt::format("Queries cannot use {} {} until REINDEX.", count, count == 1 ? "index" : "indexes");
    }

    std::string lagging_slots() const {
        if (now_.slots_at_risk == 0) return {};
        return fmt::format("{} replication {} far behind or lost.", now_.slots_at_risk,
                           now_.slots_at_risk == 1 ? "slot is" : "slots are");
    }

    std::string failing_subscriptions() const {
        auto const& all = now_.subscriptions;
        auto const first = std::ranges::find_if(all, &subscription_reading::is_failing);
        if (first == all.end() || (now_.group && !now_.group->takes_writes)) return {};
        auto const others = std::count_if(first + 1, all.end(), [](auto const& other) { return other.is_failing; });
        return fmt::format("Subscription \"{}\" of database \"{}\" is failing{}.", first->name, first->database,
                           others == 0 ? "" : fmt::format(", and so {} {} more", others == 1 ? "is" : "are", others));
    }

    readings const& now_;
    std::deque<history_point> const& history_;
};

}  // namespace

std::vector<alert> alert_board::update(records& kept, readings const& now) {
    std::lock_guard const hold(mutex_);
    // Another thread has overtaken this one with newer readings. A longer step back is that of the clock.
    if (now.at < updated_at_ && updated_at_ - now.at < 10 * second_us) return alerts_;
    std::vector<alert> judged;
    kept.history.with_items([&](auto const& history) { judged = alert_rules(now, history).all(); });
    for (std::size_t i = 0; i < judged.size(); ++i) {
        bool const held = i < alerts_.size() && alerts_[i].holds();
        judged[i].since = held ? alerts_[i].since : now.at;
        if (held != judged[i].holds()) kept.tell([&](server_facts& server) { server.log_alert(judged[i]); });
    }
    updated_at_ = now.at;
    return alerts_ = std::move(judged);
}

}  // namespace phantomdb::sql::monitor
