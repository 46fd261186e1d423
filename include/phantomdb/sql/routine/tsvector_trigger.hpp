/// @file Declares the trigger functions `tsvector_update_trigger` and `tsvector_update_trigger_column`.
#pragma once

#include <phantomdb/catalog/text_search_names.hpp>
#include <phantomdb/sql/session/core.hpp>

#include <cstdint>
#include <vector>

namespace phantomdb::sql::pl {

inline bool is_tsvector_trigger(schema::trigger_descriptor const& trigger) {
    return trigger.routine == tsvector_trigger_id || trigger.routine == tsvector_column_trigger_id;
}

/// Whether the trigger is one of these, and an UPDATE of the columns `assigned` sets none of its text columns.
bool skips_tsvector_update(schema::table_descriptor const& table, schema::trigger_descriptor const& trigger,
                           std::vector<std::int16_t> const& assigned);

/// Sets the `tsvector` column of `row`. Throws if the trigger has unsuitable arguments, or fires without a row to change.
void run_tsvector_trigger(session_core& session, schema::table_descriptor const& table,
                          schema::trigger_descriptor const& trigger, exec::proposed_row const* row);

}  // namespace phantomdb::sql::pl
