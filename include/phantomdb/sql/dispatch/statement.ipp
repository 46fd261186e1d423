/// @file Runs one statement in its transaction, with its snapshot, timeout and audit entry.
#pragma once

#include <phantomdb/sql/dispatch/client_call.hpp>
#include <phantomdb/sql/dispatch/statement_table.hpp>
#include <phantomdb/sql/parse/statement_option.hpp>
#include <phantomdb/sql/session/session_audit.hpp>
#include <phantomdb/table/remote_counters.hpp>

#include <algorithm>

namespace phantomdb::sql {

namespace {

std::string run_in_transaction(session_core& session, prepared_statement const& prepared,
                               std::span<nullable_datum const> parameters, result_sink& sink) {
    ast const node = prepared.node();
    session.refuse_failed();
    bool const runs_query = is_query(node);
    statement_entry const* const entry = runs_query ? nullptr : &entry_of(node);
    session.start_statement(runs_query || entry->takes_snapshot);
    auto const alarm = session.limit_time();
    struct merging {
        session_core& of;
        ~merging() { finish_statement(of); }
    } const at_the_end{session};
    session.cancel.check();
    if (runs_query) return run_query(session, prepared, parameters, sink);
    std::string tag =
        session.audit->utility(prepared, [&] { return run_entry(*entry, {session, prepared, parameters, &sink}); });
    session.current.statement_ran |= entry->takes_snapshot;
    session.finish_edit();
    return tag;
}

/// A statement in a transaction that goes on whatever becomes of the statement.
std::string run_alone(session_core& session, prepared_statement const& prepared,
                      std::span<nullable_datum const> parameters, result_sink& sink) {
    savepoint const before = session.now({});
    try {
        std::string tag = run_in_transaction(session, prepared, parameters, sink);
        session.transaction()->release(before.mark);
        return tag;
    } catch (...) {
        session.rollback_to(before);
        session.transaction()->release(before.mark);
        throw;
    }
}

/// What log_statement takes a statement for.
logged_statements logged_as(session_core const& session, ast node) {
    using enum logged_statements;
    std::string_view const kind = node.kind();
    if (kind == "ExplainStmt" && std::ranges::none_of(node.list("options"), [](ast option) {
            return (option.text("defname") == "analyze" || option.text("defname") == "profile") && option_flag(option);
        })) {
        return all;
    }
    if (kind == "PrepareStmt" || kind == "ExplainStmt") return logged_as(session, node["query"]);
    if (kind == "ExecuteStmt") {
        auto const found = session.client.prepared.find(node.text("name"));
        return found == session.client.prepared.end() ? all : logged_as(session, found->second->node());
    }
    switch (class_of(node)) {
        case command_class::insert:
        case command_class::update:
        case command_class::erase:
        case command_class::copy_from:
        case command_class::truncate: return mod;
        case command_class::ddl:
        case command_class::privileges:
        case command_class::stored_setting: return ddl;
        default: return all;
    }
}

}  // namespace

std::string run_statement(session_core& session, prepared_statement const& prepared,
                          std::span<nullable_datum const> parameters, result_sink& sink) {
    ast node = prepared.node();
    if (node.is("TransactionStmt")) return run_transaction_statement(session, node, prepared.text());
    if (session.is_attached()) return run_alone(session, prepared, parameters, sink);
    return run_in_transaction(session, prepared, parameters, sink);
}

void finish_statement(session_core& session) {
    session.merge_usage();
    auto& transaction = session.transaction();
    if (transaction && transaction->is_remote() && transaction->link()->attachment)
        exec::remote_counters::of(*transaction)->give_back_all();
}

bool is_logged(session_core const& session, prepared_statement const& statement) {
    auto const wanted = session.settings.active().log_statement;
    return wanted != logged_statements::nothing && session.options.on_logged_statement && statement.parsed &&
           logged_as(session, statement.node()) <= wanted;
}

}  // namespace phantomdb::sql
