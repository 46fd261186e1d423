/// @file Defines how a session shows definitions: as PostgreSQL spells them. Private to the library.
///
/// The catalog keeps text as it was written. ORMs compare what they are shown with what PostgreSQL shows, and PostgreSQL has to load it.
#pragma once

#include <phantomdb/catalog/name_space.hpp>
#include <phantomdb/query/function.hpp>

#include <span>
#include <string>
#include <string_view>

namespace phantomdb::sql {

class session_context;

/// What the names in an expression mean.
struct expression_row {
    schema::table_descriptor const* table = nullptr;
    schema::type_descriptor const* domain = nullptr;  ///< of VALUE
};

/// Expressions, divided by commas, with PostgreSQL's parentheses, keywords and casts; `pretty`: with fewer parentheses. Nothing where they
/// hold a construct that has no spelling here, or do not bind. Binds each operator and call: quadratic in their depth.
std::optional<std::string> spelled_expressions(session_context const& session, std::string const& text,
                                               expression_row row, bool pretty);

/// `schema.` for a function or type of an extension whose schema is not in the search path; else empty.
std::string extension_prefix(name_space const& names, std::string_view member);

/// CREATE INDEX as pg_get_indexdef gives it.
std::string shown_index(session_context const& session, schema::table_descriptor const& table,
                        schema::index_descriptor const& index);

/// What pg_get_expr, pg_get_constraintdef, pg_get_indexdef, pg_get_viewdef or format_type gives in a session. `stored` is its answer without a parser.
std::string shown_definition(session_context const& session, function_id which,
                             std::span<nullable_datum const> arguments, std::string const& stored);

}  // namespace phantomdb::sql
