/// @file Lists the built-in trigger functions. Triggers store their IDs.
#pragma once

#include <phantomdb/schema/object_id.hpp>

#include <string_view>

namespace phantomdb::sql {

inline constexpr schema::object_id redundant_update_trigger_id = 1291, tsvector_trigger_id = 3752,
                                   tsvector_column_trigger_id = 3753;
inline constexpr schema::object_id built_in_trigger_ids[] = {redundant_update_trigger_id, tsvector_trigger_id,
                                                             tsvector_column_trigger_id};

/// Returns an empty string for other functions.
constexpr std::string_view built_in_trigger_name(schema::object_id function) {
    if (function == redundant_update_trigger_id) return "suppress_redundant_updates_trigger";
    if (function == tsvector_trigger_id) return "tsvector_update_trigger";
    return function == tsvector_column_trigger_id ? "tsvector_update_trigger_column" : "";
}

}  // namespace phantomdb::sql
