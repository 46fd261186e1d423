/// @file Defines how routines are found by name, and how they and triggers are written as SQL.
#pragma once

#include <phantomdb/catalog/name_space.hpp>
#include <phantomdb/schema/routine_descriptor.hpp>

#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql {

/// The pseudo-type of this name; `plain` where there is none.
schema::pseudo_type pseudo_type_named(std::string_view name);
std::string declared_type_text(name_space const& names, schema::declared_type const& declared);

/// The routines of this name, in the order of the search path unless a schema is named; without those that an earlier one hides. 42501.
std::vector<std::shared_ptr<schema::routine_descriptor const>> routines_named(name_space const& names,
                                                                              std::string_view schema_name,
                                                                              std::string_view name);
bool is_routine_visible(name_space const& names, schema::routine_descriptor const& routine);
/// With its schema where the search path does not find it.
std::string routine_name(name_space const& names, schema::routine_descriptor const& routine);
/// As regprocedure writes it: "f(integer,text)".
std::string routine_signature(name_space const& names, schema::routine_descriptor const& routine);

// What pg_get_function_arguments, pg_get_function_result, pg_get_functiondef and pg_get_triggerdef give.
std::string routine_arguments(name_space const& names, schema::routine_descriptor const& routine, bool with_defaults);
std::string routine_result(name_space const& names, schema::routine_descriptor const& routine);
std::string routine_definition(name_space const& names, schema::routine_descriptor const& routine);
std::string trigger_definition(name_space const& names, schema::table_descriptor const& table,
                               schema::trigger_descriptor const& trigger, bool pretty);

}  // namespace phantomdb::sql
