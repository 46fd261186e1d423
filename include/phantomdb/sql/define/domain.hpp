/// @file Defines domains: types made by CREATE DOMAIN, and the statements that change them.
///
/// A column of a domain has the type that the domain is made of, and its table holds copies of the domain's rules and default
/// (`schema::domain_origin`): whoever writes a row, typed programs too, finds them there. What changes a domain writes the copies anew.
#pragma once

#include <phantomdb/schema/catalog.hpp>
#include <phantomdb/sql/bind/binder.hpp>
#include <phantomdb/sql/bind/type_lookup.hpp>
#include <phantomdb/sql/parse/ast.hpp>

#include <cstddef>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql {

class session_context;

namespace ddl {

/// Whether `domain` is `wanted`, or a domain over it at any depth.
bool is_made_over(schema::catalog const& catalog, schema::object_id domain, schema::object_id wanted);

/// Writes the rules of a column's domain into its table, in place of what stood there, and the domain's default where the column has none
/// of its own. Also for a column that has no domain any more.
void copy_domain(schema::catalog const& catalog, schema::table_descriptor& table, std::size_t column);

/// What stands behind an expression over VALUE to make a query of it; `type` as SQL writes it.
inline std::string over_value(std::string const& type) {
    return ") FROM (SELECT CAST(NULL AS " + type + ") AS value) AS domain";
}

std::string create_domain(session_context& session, ast node, std::string_view text);
std::string alter_domain(session_context& session, ast node, std::string_view text);
std::string rename_domain_constraint(session_context& session, ast node);
/// After a domain has another name.
void copy_domain_to_tables(session_context& session, schema::object_id domain);
/// 42809 for a type that is no domain.
std::shared_ptr<schema::type_descriptor const> domain_named(session_context& session, ast_list parts);

}  // namespace ddl
}  // namespace phantomdb::sql
