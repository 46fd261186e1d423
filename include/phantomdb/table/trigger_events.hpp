/// @file Defines `trigger_events`: what a statement that writes tells the triggers of its tables.
#pragma once

#include <phantomdb/base/arena.hpp>
#include <phantomdb/base/error.hpp>
#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/schema/table_layout.hpp>

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::exec {

/// A row that BEFORE triggers may change. Text that they make goes to `memory`.
struct proposed_row {
    std::vector<datum>& values;
    std::vector<std::uint8_t>& nulls;
    arena& memory;
};

/// One per statement, made by the SQL side (sql/routine/triggers.hpp). AFTER triggers take turns with the checks of foreign keys:
/// `turn` is the number of checks that run before them.
class trigger_events {
public:
    /// Before the first row of a table: fires BEFORE STATEMENT. `assigned`: the columns that an update sets.
    virtual void begin_rows(schema::table_layout const& layout, schema::trigger_event event,
                            std::vector<std::int16_t> const& assigned) = 0;
    /// After the last row: queues AFTER STATEMENT.
    virtual void end_rows(schema::table_layout const& layout, schema::trigger_event event, std::size_t turn) = 0;
    /// Fires BEFORE ROW; returns false if the change is to be left out. An insert has no `before`, a delete no `after`.
    /// Locks the row under `key` first, so it may throw statement_restart. 27000.
    virtual bool before_row(schema::table_layout const& layout, std::string_view key,
                            schema::row_reference const* before, proposed_row const* after) = 0;
    /// Queues AFTER ROW.
    virtual void after_row(schema::table_layout const& layout, schema::row_reference const* before,
                           schema::row_reference const* after, std::size_t turn) = 0;
    /// Fires what is queued up to `turn`.
    virtual void fire(std::size_t turn) = 0;
    /// Whether routines have run statements since this one began. They may have changed its rows, and moved the snapshot.
    virtual bool has_nested_statements() const = 0;
    /// Whether a routine runs this statement inside of another one.
    virtual bool is_nested() const = 0;
    /// Runs the action of a foreign key. The routines that it calls are those of the table's owner, and run as that role.
    virtual void as_owner(schema::table_descriptor const& table, function_ref<void()> action) = 0;

protected:
    ~trigger_events() = default;
};

/// The same for a typed write, in a program that has SQL. Its end takes back deferred triggers and notifications, unless they are kept.
class program_triggers : public trigger_events {
public:
    virtual ~program_triggers() = default;
    /// `end_rows` for all that has begun.
    virtual void end_changes(std::size_t turn) = 0;
    virtual void keep() = 0;
};

/// For writers that cannot fire triggers: 0A000 if a change of the table's rows might fire one.
inline void refuse_triggers(schema::table_descriptor const& table) {
    for (schema::trigger_descriptor const& trigger : table.triggers) {
        if (!trigger.fires(false) || trigger.events == static_cast<std::uint8_t>(schema::trigger_event::truncate))
            continue;
        throw error(errc::feature_not_supported, "table \"" + table.name + "\" has trigger \"" + trigger.name +
                                                     "\", which a program without SQL cannot fire")
            .with_hint("Include <phantomdb/sql.hpp> and link phantomdb::sql, or disable the trigger.");
    }
}

/// `verb`: "updated" or "deleted".
inline error changed_by_routine(std::string const& verb) {
    constexpr sqlstate triggered_data_change_violation{"27000"};
    return error(triggered_data_change_violation,
                 "tuple to be " + verb + " was already modified by an operation triggered by the current command")
        .with_hint("Consider using an AFTER trigger instead of a BEFORE trigger to propagate changes to other rows.");
}

}  // namespace phantomdb::exec
