/// @file Defines what sql/shards/cluster_goals.hpp declares.
#pragma once

#include <phantomdb/cluster/replica.hpp>
#include <phantomdb/cluster/shards/shard_verdicts.hpp>
#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/sql/shards/cluster_goals.hpp>
#include <phantomdb/sql/shards/stop_checks.hpp>

#include <algorithm>
#include <charconv>
#include <chrono>
#include <thread>

namespace phantomdb::sql {

namespace {

/// The goals, locked until the end of the transaction.
class goal_change {
public:
    explicit goal_change(session_core& session) : session_(session) {
        if (session.modes.read_only) throw session.refuse_writing("cannot change a cluster in a read-only transaction");
        session.transaction()->lock(goals_key());
        goals = read_goals(session.transaction()->latest_view());
    }

    cluster::placement_goals goals;

    cluster::group_picture picture() const {
        cluster::group_picture now = session_.shared.replica->status().picture;
        now.goals = goals;
        return now;
    }

    /// Waits a little for `holds`: a node that has just started, or has just begun to lead, has heard of nobody yet.
    template <class Predicate>
    bool await(Predicate const& holds) const {
        auto const patience =
            std::chrono::milliseconds(session_.shared.configuration.number("phantomdb.election_timeout"));
        auto const until = std::chrono::steady_clock::now() + 3 * patience;
        while (!holds(picture())) {
            if (std::chrono::steady_clock::now() > until) return false;
            session_.cancel.check();
            std::this_thread::sleep_for(std::chrono::milliseconds(10));
        }
        return true;
    }

    /// A leader of an older version would ignore the goals, and an older node would not drain.
    void require_upgraded_members() const {
        std::string older;
        auto const all_reported = [&](cluster::group_picture const& now) {
            return (older = cluster::nodes_where(now, [](auto const& member) { return !member.where; })).empty();
        };
        if (await(all_reported)) return;
        throw error(errc::object_not_in_prerequisite_state, "not all nodes are known to follow goals")
            .with_detail("There is no report from " + older + '.')
            .with_hint("Start all nodes with this version of PhantomDB, or remove those that are gone.");
    }

    void set_draining(raft::node_id number, bool drains) {
        cluster::group_picture const now = picture();
        std::erase_if(goals.draining, [&](raft::node_id node) { return now.find(node) == nullptr; });
        bool is_member = false;
        for (cluster::member_picture const& member : now.members) {
            if (cluster::number_of(member.node) != number) continue;
            is_member = true;
            if (drains) goals.draining.insert(member.node);
            else goals.draining.erase(member.node);
        }
        if (is_member) return;
        throw error(errc::undefined_object, "there is no node " + std::to_string(number) + " in this cluster")
            .with_hint("select * from phantom.cluster shows who is in it.");
    }

    void write() const {
        session_.transaction()->put(goals_key(), codec::pack(goals));
        if (goals.groups) session_.transaction()->put(groups_goal_key(), codec::pack(*goals.groups));
        else session_.transaction()->erase(groups_goal_key());
    }

    /// Of the goal `only`, or of all that are stated.
    void warn_of_unmet_goals(std::string_view only = {}) const {
        for (cluster::goal_verdict const& goal : cluster::judge_all_goals(cluster::outlook(picture()))) {
            if (!goal.is_stated || goal.is_met() || (!only.empty() && goal.name != only)) continue;
            session_.note(severity::warning, errc::warning,
                          "the goal " + goal.name + " = " + goal.value + " cannot be met now", goal.problem,
                          goal.advice);
        }
    }

private:
    session_core& session_;
};

error wrong_goal_value(std::string_view name, std::string_view value, std::string hint) {
    return error(errc::invalid_parameter_value,
                 "invalid value for goal \"" + std::string(name) + "\": \"" + std::string(value) + '"')
        .with_hint(std::move(hint));
}

std::string read_home_region(std::string_view value) {
    if (cluster::is_place_name(value)) return std::string(value);
    throw wrong_goal_value("home_region", value,
                           "Name a region, without a zone. " + std::string(cluster::place_name_rule));
}

cluster::failure_domain read_failure_domain(std::string_view value) {
    auto const& names = cluster::failure_domain_names;
    auto const found = std::ranges::find(names, value);
    if (found == names.end()) throw wrong_goal_value("survive", value, "Available values: node, zone, region.");
    return static_cast<cluster::failure_domain>(found - names.begin());
}

std::int64_t read_replace_after_ms(std::string_view value) {
    setting_definition duration;
    duration.name = "replace_after";
    duration.kind = setting_kind::integer;
    duration.unit = "s";  // of a bare number: milliseconds would be a trap
    duration.maximum = INT32_MAX;
    std::int64_t const seconds = std::stoll(canonical_setting(duration, value, "0"));
    bool const is_rounded_to_never = seconds == 0 && value.find_first_of("123456789") != std::string_view::npos;
    return 1000 * (is_rounded_to_never ? 1 : seconds);
}

/// Returns 0 for `word`.
std::uint32_t read_goal_count(std::string_view name, std::string_view value, std::string_view word) {
    if (value == word) return 0;
    std::uint32_t count = 0;
    auto const [end, problem] = std::from_chars(value.data(), value.data() + value.size(), count);
    if (problem == std::errc() && end == value.data() + value.size() && count > 0) return count;
    throw wrong_goal_value(name, value, "Give a number from 1 up, or " + std::string(word) + '.');
}

std::uint64_t read_shard_bytes(std::string_view value) {
    setting_definition size;
    size.name = "shard_size";
    size.kind = setting_kind::integer;
    size.unit = "kB";
    size.minimum = 64;
    size.maximum = INT32_MAX;
    return std::stoull(canonical_setting(size, value, "64")) << 10;
}

}  // namespace

void set_goal(session_core& session, std::string_view name, std::optional<std::string_view> value) {
    goal_change change(session);
    if (name == "home_region") {
        change.goals.home_region = value ? read_home_region(*value) : "";
    } else if (name == "survive") {
        change.goals.survive = value ? std::optional(read_failure_domain(*value)) : std::nullopt;
    } else if (name == "replace_after") {
        change.goals.replace_after_ms = value ? std::optional(read_replace_after_ms(*value)) : std::nullopt;
    } else if (name == "copies") {
        // Shards stay on.
        if (value || change.goals.copies) change.goals.copies = value ? read_goal_count(name, *value, "all") : 0;
    } else if (name == "groups") {
        change.goals.groups = value ? std::optional(read_goal_count(name, *value, "auto")) : std::nullopt;
    } else if (name == "shard_size") {
        change.goals.shard_bytes = value ? std::optional(read_shard_bytes(*value)) : std::nullopt;
    } else {
        throw error(errc::undefined_object, "there is no goal \"" + std::string(name) + '"')
            .with_hint("The goals are home_region, survive, replace_after, copies, shard_size and groups.");
    }
    change.require_upgraded_members();
    change.write();
    change.warn_of_unmet_goals(name);
    if (name == "copies" && change.goals.copies == 2U) {
        session.note(severity::notice, sqlstate{"00000"}, "each shard gets three replicas",
                     "A Raft group of two would stop when either of them fails.", {});
    }
}

void drain_node(session_core& session, raft::node_id number) {
    goal_change change(session);
    change.set_draining(number, true);
    change.require_upgraded_members();
    if (!change.await(cluster::can_spare_draining)) {
        throw error(errc::object_not_in_prerequisite_state,
                    "without node " + std::to_string(number) + " the cluster would have no majority")
            .with_detail("Too few of the remaining nodes are reachable and not draining.")
            .with_hint("Start or undrain them, or add a node.");
    }
    change.write();
    change.warn_of_unmet_goals();
    if (std::string const reason = check_stops(session.shared)[number]; !reason.empty()) {
        session.note(severity::warning, errc::warning, "node " + std::to_string(number) + " must not be stopped yet",
                     reason, "Wait until phantom.stop_checks shows can_stop for it.");
    }
}

void undrain_node(session_core& session, raft::node_id number) {
    goal_change change(session);
    auto const before = change.goals;
    change.set_draining(number, false);
    if (change.goals != before) change.write();
}

}  // namespace phantomdb::sql
