/// @file Declares analyses that trace a value of a bound statement back through subqueries, CTEs and set operations.
#pragma once

#include <phantomdb/query/ir.hpp>
#include <phantomdb/schema/catalog.hpp>
#include <phantomdb/sql/bind/binder.hpp>

#include <string_view>
#include <vector>

namespace phantomdb::sql {

/// Returns the domain that PostgreSQL would give the expression as its type, or 0. The IR itself has only base types,
/// so the statement must be bound with `bind_context::marks_base_types`.
schema::object_id domain_of_value(bound_statement const& bound, schema::catalog const& catalog, query::node value);
/// The binder throws this when it needs the domain of a value, and `bind` then starts again with the marks. Other
/// statements do without them, because a cast keeps the planner from using an index.
struct needs_base_type_marks {};
/// Returns `domain_of_value` while a statement is being bound. Throws `needs_base_type_marks` if they could matter.
schema::object_id exact_domain_of_value(bound_statement const& bound, bind_context const& context, query::node value);
/// Returns the domain of each result column.
std::vector<schema::object_id> domains_of_result(bound_statement const& bound, schema::catalog const& catalog);
/// Does the same for a statement that `context` has bound without the marks, and binds it again if they could matter.
/// Returns an empty vector if no column has a domain.
std::vector<schema::object_id> exact_domains_of_result(bound_statement const& bound, ast statement,
                                                       std::string_view text, bind_context const& context);
/// Wraps the value in a cast to its own type, which hides its domain.
query::node as_base_type(query::query_builder& query, query::node value);

/// The type of the first argument of `phantom_row_version`, a NULL that tells the `xmin` of a user's table from that of a
/// system table.
inline constexpr type_id user_row_version_mark = type_id::xid;
/// Throws `feature_not_supported` if the statement treats the `xmin` of a user's table as a transaction id rather than as
/// an opaque version. See docs/internals/transactions.md.
void refuse_ordered_row_versions(bound_statement const& bound);

}  // namespace phantomdb::sql
