/// @file Defines `session_state`: what a session keeps for routines and triggers, and the statements that run them.
#pragma once

#include <phantomdb/schema/catalog.hpp>
#include <phantomdb/schema/table_layout.hpp>
#include <phantomdb/table/sql_transaction.hpp>

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

namespace phantomdb::sql::pl {

class frame;
class running_statement;
struct program;

/// An AFTER trigger that waits for the commit.
struct deferred_trigger {
    std::shared_ptr<schema::table_layout const> layout;
    schema::trigger_descriptor const* trigger = nullptr;  ///< of `layout`
    schema::trigger_event event{};
    std::string before, after;                  ///< stored rows
    std::uint64_t queued_at = 0, fired_at = 0;  ///< by `session_state::trigger_clock`; 0: not yet
};

struct session_state {
    frame* innermost = nullptr;                   ///< the running routine
    running_statement* running = nullptr;         ///< the innermost statement
    exec::sql_view const* caller_view = nullptr;  ///< what the statement sees that calls a routine now
    exec::sql_view const* fixed_view = nullptr;   ///< what statements see inside of a routine that is not volatile
    std::uint64_t nested_statements = 0, nested_definitions = 0, unnamed_cursors = 0, trigger_clock = 0;
    int trigger_depth = 0;
    bool is_in_index = false;  ///< An index calls a function in the middle of a write, so the snapshot must not move.

    /// Compiled bodies by role and call site, for one version of the catalog.
    std::map<schema::object_id, std::map<std::string, std::shared_ptr<program>, std::less<>>> programs;
    std::uint64_t programs_version = 0;
    /// Statements borrow the catalog, which a routine that they call may replace.
    std::vector<std::shared_ptr<schema::catalog const>> borrowed_catalogs;
    std::vector<deferred_trigger> deferred;

    /// Forgets the triggers that were deferred after `time`; those that fired after it wait again.
    void undo_triggers(std::uint64_t time) {
        if (time == trigger_clock) return;
        while (!deferred.empty() && deferred.back().queued_at > time) deferred.pop_back();
        for (deferred_trigger& waiting : deferred) {
            if (waiting.fired_at > time) waiting.fired_at = 0;
        }
    }
    void end_transaction() {
        deferred.clear();
        borrowed_catalogs.clear();
    }
};

}  // namespace phantomdb::sql::pl
