/// @file Declares what DDL does for the indexes that call user functions. Private to the library.
#pragma once

#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/query/ir.hpp>
#include <phantomdb/schema/catalog.hpp>
#include <phantomdb/sql/parse/ast.hpp>

#include <cstdint>
#include <set>

namespace phantomdb::sql {
class session_context;
}

namespace phantomdb::sql::ddl {

/// Returns the positions of the parts whose constants are call sites.
inline std::set<std::uint32_t> call_sites_in(schema::expression_code const& code) {
    std::set<std::uint32_t> positions;
    for (auto const& part : code.parts) {
        if (part.function == signature_of(function_id::call_immutable_routine).name) positions.insert(part.operands[0]);
    }
    return positions;
}

/// Returns whether an immutable expression can be computed without a session, apart from its user functions.
using portability_test = function_ref<bool(query::query_view const&, schema::expression_code const&)>;

/// Sets the `routine_settings` and `routine_bodies` of an index whose expressions are bound, and locks its functions.
void bind_index_functions(session_context& session, schema::table_descriptor const& table,
                          schema::index_descriptor& index, portability_test is_portable);

/// Rebuilds the indexes whose functions may return other results than they did in the catalog `before`.
void rebuild_indexes_of_changed_functions(session_context& session, schema::catalog const& before, ast statement);

/// Returns whether the body of a function that the index may reach contains one of the names.
bool index_functions_mention(schema::catalog const& catalog, schema::object_id database,
                             schema::table_descriptor const& table, schema::index_descriptor const& index,
                             std::set<std::string> const& names);

}  // namespace phantomdb::sql::ddl
