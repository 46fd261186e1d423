/// @file Declares the DDL for text search configurations and dictionaries. Private to the library.
#pragma once

#include <phantomdb/sql/define/ddl.hpp>

#include <string>
#include <string_view>

namespace phantomdb::sql::ddl {

inline bool is_text_search_type(std::string_view type) {
    return type == "OBJECT_TSCONFIGURATION" || type == "OBJECT_TSDICTIONARY";
}

/// Runs CREATE, ALTER, DROP or COMMENT, and returns the command tag.
std::string define_text_search(session_context& session, ast node);

/// Returns the value of `default_text_search_config` for a name. Throws `invalid_parameter_value` if it is unknown.
std::string qualified_configuration(session_context& session, std::string_view written);

/// These apply the options of CREATE, or the clauses of ALTER TEXT SEARCH, to a descriptor.
void apply_text_search_clauses(session_context& session, schema::ts_dictionary_descriptor& entry, ast node);
void apply_text_search_clauses(session_context& session, schema::ts_configuration_descriptor& entry, ast node);

}  // namespace phantomdb::sql::ddl
