/// @file Defines the statements that make, change and drop routines, operators and triggers, and what other definitions owe them.
#pragma once

#include <phantomdb/sql/define/ddl.hpp>
#include <phantomdb/sql/define/drop.hpp>

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::sql::ddl {

using shared_routine = std::shared_ptr<schema::routine_descriptor const>;

// --- routines (create_routine.ipp, alter_routine.ipp)

/// Runs ALTER, COMMENT ON or DROP of a function, procedure or aggregate, and returns the command tag.
std::string define_routine(session_context& session, prepared_statement const& prepared);
std::string create_routine(session_context& session, prepared_statement const& prepared);
std::string create_aggregate(session_context& session, prepared_statement const& prepared);
/// Gives it an id and an owner, or those of the routine that it replaces. 42723.
void store_routine(session_context& session, schema::routine_descriptor& routine, bool may_replace);
/// The type of a parameter or result, which has no modifier.
schema::declared_type type_in_signature(session_context& session, ast type_name, std::string_view text);
/// What CREATE and ALTER say of a routine behind its signature.
void apply_routine_options(session_context& session, schema::routine_descriptor& routine, ast_list options,
                           std::string_view text);
/// 42501.
void require_routine_owner(session_context& session, schema::routine_descriptor const& routine);
/// OBJECT_FUNCTION, OBJECT_PROCEDURE, OBJECT_AGGREGATE or OBJECT_ROUTINE.
bool is_routine_type(std::string_view object_type);
/// Returns the function that an ObjectWithArgs names. Throws `undefined_function`.
shared_routine function_named(session_context& session, ast object);
/// The routines that a GRANT or REVOKE names, each once.
std::vector<guarded_object> granted_routines(session_context& session, ast grant);
/// ALTER … OWNER TO of what the session's role owns. 42501 unless it belongs to `owner`, who may create in the object's schema.
void give_if_allowed(session_context& session, guarded_object const& object, schema::object_id owner);

// --- operators (operator.ipp)

/// Runs CREATE, ALTER, COMMENT ON or DROP OPERATOR and returns the command tag.
std::string define_operator(session_context& session, ast node, std::string_view text);

// --- casts (cast.ipp)

/// Runs CREATE, COMMENT ON or DROP CAST and returns the command tag.
std::string define_cast(session_context& session, ast node, std::string_view text);

// --- triggers (trigger.ipp)

/// Runs CREATE, ALTER, COMMENT ON or DROP TRIGGER and returns the command tag.
std::string define_trigger(session_context& session, ast node, std::string_view text);
/// ALTER TABLE … ENABLE or DISABLE TRIGGER; returns false for any other command.
bool switch_triggers(session_context& session, schema::object_id table, ast command, bool only);
/// Binds a query that may name the rows NEW and OLD of a table. `is_stored` says that it names routines with their
/// schemas, as stored text does.
bound_statement bind_over_trigger_rows(session_context& session, parsed_script const& query, schema::object_id table,
                                       bool is_stored);
void remove_trigger(session_context& session, schema::object_id table, std::string const& name);
/// Before a column goes: drops the triggers that name it, or raises 2BP01.
void drop_triggers_on_column(session_context& session, schema::object_id table, std::string const& column,
                             bool cascade);
/// Before a column gets another type: 0A000 if a trigger names it.
void refuse_triggers_on_column(schema::table_descriptor const& table, std::string const& column);

// --- what depends on routines, and they on (routine_dependents.ipp)

/// "function f(integer)".
std::string routine_description(session_context& session, schema::object_id routine);
/// The definitions whose stored SQL calls a routine or uses an operator.
std::set<dropped_object> callers_of(session_context& session, schema::object_id id);
/// Returns the definitions whose stored SQL needs a cast of the catalog. It binds all of them.
std::set<dropped_object> users_of_cast(session_context& session, schema::object_id id);
/// Each definition of the database that calls a routine or uses an operator, with the id of that; for pg_depend.
std::vector<std::pair<dropped_object, schema::object_id>> stored_calls(session_context& session);
/// Before a routine gets another name: writes `to`, which has its schema, into the definitions that call it.
void rename_in_callers(session_context& session, schema::object_id id, std::string const& to);
/// Before an operator moves to the schema `home`: writes that into the definitions that use it.
void move_in_operator_users(session_context& session, schema::object_id id, std::string const& home);
/// When an attribute, or a column of a row type, has got another name: writes that into the definitions that say `(value).from`.
void rename_field_in_texts(session_context& session, schema::object_id type, std::string const& from,
                           std::string const& to);
/// When a schema of this database gets another name: writes that into the definitions that use its routines and operators.
void rename_schema_in_callers(session_context& session, std::string const& from, std::string const& to);

}  // namespace phantomdb::sql::ddl
