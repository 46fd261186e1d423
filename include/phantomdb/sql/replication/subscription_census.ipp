/// @file Reads the state of all subscriptions for metrics and alerts.
#pragma once

#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/monitor/readings.hpp>
#include <phantomdb/sql/replication/subscription_records.hpp>

namespace phantomdb::sql::monitor {

std::vector<subscription_reading> read_subscriptions(instance::shared_state& shared) {
    std::vector<subscription_reading> all;
    auto const catalog = shared.catalog.current();
    try {
        for (auto const& [id, database] : catalog->all<schema::database_descriptor>()) {
            for (auto const& definition : database->replication.subscriptions) {
                exec::sql_view const view = shared.engine.view();
                auto const state = replication::state_of(view, definition.id);
                all.push_back({.database = database->name,
                               .name = definition.name,
                               .is_enabled = definition.enabled,
                               .is_failing = definition.enabled && !state.problem.empty(),
                               .rejected_changes = view.estimate(replication::first_rejected_key(definition.id),
                                                                 replication::end_of_rejected_keys(definition.id)),
                               .last_commit_unix_us = state.last_commit});
            }
        }
    } catch (error const& failure) {
        // The other readings matter most when the store cannot be read.
        if (failure.code == errc::query_canceled) throw;
    }
    return all;
}

}  // namespace phantomdb::sql::monitor
