/// @file Defines the trigger function `suppress_redundant_updates_trigger`.
#pragma once

#include <phantomdb/table/trigger_events.hpp>
#include <phantomdb/value/text_io.hpp>

namespace phantomdb::sql::pl {

/// Returns whether an update changes how its row is stored, as one from 1.0 to 1.00 does. The rows are null where the
/// event has none. Throws `trigger_protocol_violated` unless the trigger fires before each updated row.
inline bool changes_stored_row(schema::table_descriptor const& table, schema::trigger_descriptor const& trigger,
                               schema::trigger_event event, schema::row_reference const* before,
                               schema::row_reference const* after) {
    constexpr sqlstate trigger_protocol_violated{"39P01"};
    char const* const need = event != schema::trigger_event::update ? "on update"
                             : !trigger.before                      ? "before update"
                             : !trigger.each_row                    ? "for each row"
                                                                    : nullptr;
    if (need != nullptr)
        throw error(trigger_protocol_violated,
                    std::string("suppress_redundant_updates_trigger: must be called ") + need);
    for (std::size_t i = 0; i < table.columns.size(); ++i) {
        if (table.columns[i].dropped) continue;
        if (before->nulls[i] != after->nulls[i]) return true;
        if (before->nulls[i] != 0) continue;
        sql_type const type = table.columns[i].type;
        datum const old_value = before->values[i], new_value = after->values[i];
        bool const is_same = physical_of(type.id) == physical::integer ? old_value.i == new_value.i
                             : physical_of(type.id) == physical::text
                                 ? old_value.t == new_value.t
                                 : to_text(type, old_value) == to_text(type, new_value);
        if (!is_same) return true;
    }
    return false;
}

}  // namespace phantomdb::sql::pl
