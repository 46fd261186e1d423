/// @file Declares the SQL functions that manage models, and the calls of routines whose body is a model.
#pragma once

#include <phantomdb/functions/kernel.hpp>
#include <phantomdb/sql/session/core.hpp>

namespace phantomdb::sql {

void load_model(session_core& session, std::string_view name, std::string_view path);
void drop_model(session_core& session, std::string_view name);
/// A null expression stops filling the column.
void keep_filled(session_core& session, schema::object_id table, std::string_view column, nullable_datum expression);

/// Throws unless the routine fits its model. `result` is the type as it was written, with its dimensions.
void check_model_routine(session_context& session, schema::routine_descriptor const& routine, sql_type result);
/// Computes a call of `phantom.predict_*`, or of the routine if there is one.
void call_model(session_context& session, schema::routine_descriptor const* routine, arena& memory,
                exec::kernel_arguments const& work);

}  // namespace phantomdb::sql
