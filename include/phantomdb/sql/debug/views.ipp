/// @file Defines the rows of phantom.running_plans and of the views of the debugger.
#pragma once

#include <phantomdb/sql/debug/debugger.hpp>
#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/monitor/view_rows.hpp>
#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/sql/session/explain.hpp>

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>

#include <algorithm>

namespace phantomdb::sql::monitor {

namespace {

/// The state of each operator of a list. Of those that are producing rows, the lowest one has the processor.
template <class Operator>
std::vector<std::string_view> operator_states(std::vector<Operator> const& list,
                                              std::vector<exec::operator_counters> const& counters) {
    std::vector<std::string_view> states;
    for (plan::listed_operator const& entry : list) {
        exec::operator_counters const& own = counters[static_cast<std::size_t>(entry.plan_node)];
        bool const is_producing = own.phase == exec::operator_counters::producing;
        states.push_back(is_producing                                    ? "working"
                         : own.phase == exec::operator_counters::passing ? "under way"
                         : own.loops == 0                                ? "not begun"
                                                                         : "done");
        for (int above = entry.parent; is_producing && above != 0; above = list[above - 1].parent) {
            if (states[above - 1] == "working") states[above - 1] = "under way";
        }
    }
    return states;
}

/// A filter may still be looking at a chunk that it has counted.
std::uint64_t removed_rows(exec::operator_counters const& counters) {
    return counters.unfiltered > counters.rows ? counters.unfiltered - counters.rows : 0;
}

/// An operator that runs once for each row of a join is idle between two runs, but not done before the join is.
template <class Operator>
void keep_repeated_open(std::vector<std::string_view>& states, std::vector<Operator> const& list,
                        std::vector<exec::operator_counters> const& counters) {
    for (std::size_t i = 1; i < list.size(); ++i) {
        bool const is_repeated = counters[static_cast<std::size_t>(list[i].plan_node)].loops > 1;
        if (is_repeated && states[i] == "done" && states[list[i].parent - 1] != "done") states[i] = "under way";
    }
}

/// Some values exist only within a plan, as certain ctids. One of them must not hide all other rows.
std::string sample_text(session_context const& reader, sql_type type, datum const& value) {
    std::string text;
    try {
        append_text(text, type, value, reader.settings.active().formats);
    } catch (error const& wrong) {
        if (wrong.code == errc::query_canceled) throw;
        text = "<" + wrong.message + ">";
    }
    return text.size() > shown_text_bytes ? valid_text(text) + "…" : valid_text(text);
}

}  // namespace

void fill_running_plans(system_rows& rows) {
    struct running {
        std::int32_t pid;
        plan_progress progress;
        bool hides_strings;
    };
    std::vector<running> seen;
    {
        std::lock_guard const hold(rows.session.shared.sessions_mutex);
        for (auto const& [pid, entry] : rows.session.shared.sessions) {
            if (pid == rows.session.number() || !sees_role(rows.session, entry.role)) continue;
            session_status const before = entry.core->watch.status();
            plan_progress progress = entry.core->watch.progress();
            if (!progress.query) continue;
            session_status const after = entry.core->watch.status();
            // The text is that of the plan only if no other has come meanwhile. What was cut off it may hold a password, too.
            bool const is_whole_text = before.query_start == after.query_start && before.text == after.text &&
                                       after.text.size() + 4 <= session_watch::activity_text_bytes;
            seen.push_back({pid, std::move(progress), !is_whole_text || may_hold_password(after.text)});
        }
    }
    for (auto const& [pid, progress, text_hides_strings] : seen) {
        std::vector<plan::listed_operator> list;
        try {
            list = debug::operators_of(rows.session, *progress.query);
        } catch (error const& wrong) {  // a constant of a type that only the other session knows yet
            if (wrong.code == errc::query_canceled) throw;
        }
        // The text of an EXECUTE, or of a query on a view, does not tell what is in its plan.
        bool const hides_strings = text_hides_strings || std::ranges::any_of(list, [](auto const& entry) {
                                       return may_hold_password(entry.detail);
                                   });
        auto states = operator_states(list, progress.counters);
        keep_repeated_open(states, list, progress.counters);
        for (std::size_t i = 0; i < list.size(); ++i) {
            plan::listed_operator const& entry = list[i];
            exec::operator_counters const& own = progress.counters[static_cast<std::size_t>(entry.plan_node)];
            std::string const detail = valid_text(hides_strings ? without_strings(entry.detail) : entry.detail);
            rows.add(pid, i + 1, or_null(entry.parent), entry.depth, entry.name, or_null(detail), states[i],
                     entry.expected_rows, own.rows, removed_rows(own), own.loops);
        }
    }
}

void fill_debug_state(system_rows& rows) {
    if (!rows.session.debugging.debugger) return;
    debug::debugger const& debugger = *rows.session.debugging.debugger;
    debug::debug_status const now = debugger.status();
    rows.add(debugger.pid(), debugger.text(), debug::debug_phase_names[static_cast<std::size_t>(now.phase)],
             or_null(now.operator_number), now.message, or_null(now.sqlstate), or_null(now.ends_at));
}

void fill_debug_operators(system_rows& rows) {
    if (!rows.session.debugging.debugger) return;
    debug::debug_status const now = rows.session.debugging.debugger->status();
    auto const& list = rows.session.debugging.debugger->operators().all();
    auto states = operator_states(list, now.counters);
    for (std::string_view& state : states) {
        if (state == "working") state = "under way";
    }
    keep_repeated_open(states, list, now.counters);
    if (now.operator_number != 0)
        states[now.operator_number - 1] = debug::debug_phase_names[static_cast<std::size_t>(now.phase)];
    name_space const names = rows.session.names();
    for (std::size_t i = 0; i < list.size(); ++i) {
        debug::debugged_operator const& entry = list[i];
        auto const place = static_cast<std::size_t>(entry.plan_node);
        boost::json::array columns;
        for (std::size_t c = 0; c < entry.names.size(); ++c) {
            columns.push_back(boost::json::object{{"name", entry.names[c].whole()},
                                                  {"type", format_type(names, {entry.types[c].id})}});
        }
        std::string const described = entry.passes_chunks ? boost::json::serialize(columns) : std::string();
        std::string const detail = valid_text(entry.detail);
        exec::operator_counters const& own = now.counters[place];
        rows.add(i + 1, or_null(entry.parent), entry.depth, entry.name, or_null(detail), states[i], entry.expected_rows,
                 own.rows, removed_rows(own), own.loops, as_ms(now.times[place].total_ns()), or_null(described));
    }
}

void fill_debug_rows(system_rows& rows) {
    if (!rows.session.debugging.debugger) return;
    auto const& list = rows.session.debugging.debugger->operators().all();
    for (std::size_t i = 0; i < list.size(); ++i) {
        debug::debugged_operator const& entry = list[i];
        for (std::size_t r = 0; r < entry.sample_numbers.size(); ++r) {
            boost::json::object cells;
            for (std::size_t c = 0; c < entry.names.size(); ++c) {
                boost::json::value& cell = cells[entry.names[c].whole()];
                nullable_datum const stored = entry.sample.at(r, c);
                if (!stored.null) cell = sample_text(rows.session, entry.types[c], stored.value);
            }
            rows.add(i + 1, entry.sample_numbers[r], boost::json::serialize(cells));
        }
    }
}

}  // namespace phantomdb::sql::monitor
