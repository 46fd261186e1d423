/// @file Runs the user functions of indexes in a session.
#pragma once

#include <phantomdb/sql/routine/index_calls.hpp>
#include <phantomdb/sql/routine/invoke.hpp>

namespace phantomdb::sql::pl {

namespace {

schema::routine_descriptor definer_for_index(name_context const& session, schema::table_descriptor const& table,
                                             schema::index_descriptor const& index) {
    schema::routine_descriptor definer;
    definer.security_definer = true;
    definer.access.owner = table.access.owner;
    definer.schema = table.schema;
    definer.settings = index.routine_settings;
    // The caller's temporary tables and types would otherwise be found first.
    for (std::string& setting : definer.settings) {
        if (session.temporary.schema_id() != 0 && setting.starts_with("search_path=")) setting += ", pg_temp";
    }
    return definer;
}

}  // namespace

index_call_scope::index_call_scope(session_core& session, schema::table_descriptor const& table,
                                   schema::index_descriptor const& index)
    : session_(session),
      owner_(session, definer_for_index(session, table, index)),
      settings_mark_(session.settings.mark()),
      caller_view_(session.routines.caller_view),
      was_read_only_(session.modes.read_only),
      was_in_index_(session.routines.is_in_index) {
    if (caller_view_ == nullptr) session.routines.caller_view = &own_view_.emplace(session.transaction()->view());
    session.modes.read_only = session.routines.is_in_index = true;
}

index_call_scope::~index_call_scope() {
    session_.routines.caller_view = caller_view_;
    session_.routines.is_in_index = was_in_index_;
    session_.modes.read_only = was_read_only_;
    session_.settings.rollback_to(settings_mark_);
}

}  // namespace phantomdb::sql::pl

namespace phantomdb::sql {

bool session_core::runs_routines_of(schema::table_descriptor const& table) const {
    auto const home = catalog().schema(table.schema);
    return home && home->database == database && transaction();
}

nullable_datum session_core::call_for_index(exec::index_call const& call) {
    pl::index_call_scope const scope(*this, call.table, call.index);
    return pl::call_function(*this, call.arguments, call.memory);
}

}  // namespace phantomdb::sql
