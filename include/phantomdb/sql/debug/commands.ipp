/// @file Defines `answer`, and when a session may use its debugger.
#pragma once

#include <phantomdb/sql/debug/commands.hpp>
#include <phantomdb/sql/debug/debugger.hpp>

namespace phantomdb::sql::debug {

namespace {

void start_debugger(session_core& session, std::string text) {
    if (session.transaction()->has_writes() || session.context().defined) {
        throw error(errc::active_sql_transaction, "the debugger would not see what this transaction has changed")
            .with_detail("It runs the statement in a session of its own.")
            .with_hint("Commit or roll back first.");
    }
    session.debugging.debugger.reset();
    try {
        session.debugging.debugger = std::make_shared<debugger>(session, std::move(text));
    } catch (error& wrong) {
        wrong.position = {};  // in the argument, not in the text that the client has sent
        throw;
    } catch (std::system_error const&) {
        throw error(errc::out_of_memory, "the system has no thread for the debugger");
    }
}

}  // namespace

std::string answer(session_core& session, function_id which, std::span<nullable_datum const> arguments) {
    if (session.debugging.is_debugged || (session.debugging.debugger && session.debugging.debugger->is_busy()))
        throw error(errc::feature_not_supported, "the debugger cannot be called from a statement or condition in it");
    // The caller could read the rows afterwards.
    if (session.authorization.acts_as_definer)
        throw error(errc::insufficient_privilege, "the debugger cannot be used within a security-definer function");
    if (which == function_id::debug_start) start_debugger(session, std::string(arguments[0].value.t));
    if (!session.debugging.debugger) {
        throw error(errc::object_not_in_prerequisite_state, "no statement is in the debugger")
            .with_hint("Start one with SELECT phantom.debug('statement').");
    }
    std::shared_ptr<debugger> const current = session.debugging.debugger;
    auto const operator_number = [&] { return static_cast<int>(arguments[0].value.i); };
    switch (which) {
        case function_id::debug_step: current->step(); break;
        case function_id::debug_next: current->next(); break;
        case function_id::debug_run_to: current->run_to(operator_number()); break;
        case function_id::debug_run_to_row:
            current->run_to(operator_number(), std::string(arguments[1].value.t));
            break;
        case function_id::debug_finish: current->finish(); break;
        case function_id::debug_abort: current->abort(); break;
        default: break;
    }
    return current->status().message;
}

}  // namespace phantomdb::sql::debug
