/// @file Defines the rows of `phantom.sagas` and `phantom.saga_definitions`.
#pragma once

#include <phantomdb/cluster/replica.hpp>
#include <phantomdb/instance/sagas/board.hpp>
#include <phantomdb/mvcc/local_shard.hpp>
#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/sagas/json_forms.hpp>
#include <phantomdb/sql/sagas/rights.hpp>
#include <phantomdb/sql/session/system_rows.hpp>

namespace phantomdb::sql {

namespace {

/// The statement's snapshot, so that sagas and the rows that their steps wrote agree.
exec::sql_view view_of_sagas(session_context& session) {
    return session.transaction() ? session.transaction()->view() : session.shared.engine.view();
}

/// What a saga that is not over, and that no worker has, waits for.
char const* awaited_by_saga(session_context& session, sagas::definition const& saga, sagas::record const& one,
                            std::size_t workers, std::set<std::string> const& locked_in_groups) {
    if (session.shared.replica && !session.shared.replica->takes_writes()) return "the leader";
    if (workers == 0) return saga.is_typed ? "a program" : "phantomdb.saga_workers";
    if (!one.is_due(session.clock())) return "the next try";

    constexpr std::uint64_t of_lookers = std::uint64_t{1} << 62;  // owners of locks that are no transactions
    mvcc::lock_owner looker(of_lookers | session.shared.advisory_owner.fetch_add(1));
    mvcc::lock_table& locks = session.shared.shard->locks();
    auto const is_free = [&](std::string const& key) {
        bool const taken = locks.acquire(looker, key, mvcc::lock_mode::key_share, mvcc::lock_wait::skip);
        locks.release_all(looker);
        return taken;
    };
    std::string const key = sagas::record_key(saga, one.key);
    return !locked_in_groups.contains(key) && is_free(key) && is_free(sagas::definition_key_of(key)) ? "a worker"
                                                                                                     : "a transaction";
}

void fill_sagas(system_rows& rows) {
    session_context& session = rows.session;
    sagas::board const& board = *session.shared.engine.saga_board;
    auto const running = board.running();
    auto const troubles = board.troubles();
    exec::sql_view const view = view_of_sagas(session);
    mvcc::placed_sagas const* const placed = sagas::placement_of(view);
    bool const asks_groups = placed != nullptr && session.shared.replica->takes_writes();
    auto const locked_in_groups = asks_groups ? placed->locked_records() : std::set<std::string>();
    auto const text = [](std::string_view some) { return some.empty() ? nullable_datum() : datum{some}; };
    auto const number = [](std::int64_t some) { return some == 0 ? nullable_datum() : datum{some}; };
    for (sagas::definition const& saga : sagas::definitions_in(view, session.database)) {
        std::size_t const workers = board.workers_of(sagas::queue_of(saga));
        sagas::each_record(view, saga, [&](sagas::record const& one) {
            session.cancel.check();
            if (!may_see_saga(session, saga, one)) return;
            bool const is_open = !one.is_over();
            std::string const key = sagas::record_key(saga, one.key);
            auto const worker = is_open ? running.find(key) : running.end();
            auto trouble = troubles.find(key);
            if (trouble == troubles.end() && is_open) trouble = troubles.find(sagas::definition_key_of(key));
            error const* const cause = trouble != troubles.end() ? &trouble->second : nullptr;
            char const* const awaited = !is_open                  ? ""
                                        : worker != running.end() ? "its step"
                                        : cause                   ? "a repair"
                                                : awaited_by_saga(session, saga, one, workers, locked_in_groups);
            bool const is_step_open = one.status == sagas::phase::running || one.is_in_doubt;
            rows.add(saga.name, one.key, name_of(one.status), text(is_open ? one.path.back() : std::string_view()),
                     one.path.size() - (is_step_open ? 1 : 0), text(awaited), one.attempts,
                     number(is_open && one.attempts > 0 ? one.due : 0), text(cause ? cause->code.view() : one.sqlstate),
                     text(cause ? cause->message : one.error), text(one.reason), one.state, one.started, one.changed,
                     number(one.deadline), one.starter != 0 ? std::optional(rows.role_name(one.starter)) : std::nullopt,
                     number(worker != running.end() ? worker->second : 0));
        });
    }
}

void fill_saga_definitions(system_rows& rows) {
    session_context& session = rows.session;
    for (sagas::definition const& saga : sagas::definitions_in(view_of_sagas(session), session.database)) {
        if (!may_start_saga(session, saga)) continue;
        document_builder starters, steps;
        starters.begin_array();
        for (schema::object_id const id : saga.starters) {
            if (id == 0) starters.string("public");
            else if (auto const role = rows.catalog.role(id)) starters.string(role->name);
        }
        starters.end_array();
        steps.begin_array();
        for (sagas::step_definition const& step : saga.steps) write_saga_step(steps, step, saga.is_typed);
        steps.end_array();
        rows.add(saga.name, saga.is_typed ? "c++" : "sql", rows.role_name(owner_of_saga(session, saga)),
                 starters.take(), steps.take(), saga_policy_document(saga.policy),
                 session.shared.engine.saga_board->workers_of(sagas::queue_of(saga)));
    }
}

}  // namespace

std::vector<system_table> const& saga_tables() {
    static std::vector<system_table> const tables = {PHANTOMDB_SAGA_TABLES(PHANTOMDB_FILLED_TABLE)};
    return tables;
}

}  // namespace phantomdb::sql
