/// @file Defines the queries whose rows are the statements that restore row-level security.
///
/// A dump without privileges names no roles. It leaves out all policies of a table if one of them names a role, because
/// the others alone could allow more rows. The table then allows none.
#pragma once

#include <string>

namespace phantomsql {

/// Returns FROM and WHERE for the policies of the tables that need roles, or for those of the other tables.
inline std::string policies_of_tables(bool with_roles) {
    return std::string(
               R"( FROM pg_policy p JOIN pg_class c ON c.oid = polrelid JOIN pg_namespace n ON n.oid = relnamespace
        WHERE relkind IN ('r', 'p') AND relpersistence <> 't' AND polrelid )") +
           (with_roles ? "IN" : "NOT IN") + " (SELECT polrelid FROM pg_policy WHERE polroles[1] <> 0)";
}

/// An expression for what follows the table in CREATE POLICY.
inline constexpr char const* policy_clauses = R"sql(concat(CASE WHEN NOT polpermissive THEN ' AS RESTRICTIVE' END,
    ' FOR ' || CASE polcmd WHEN 'r' THEN 'SELECT' WHEN 'a' THEN 'INSERT' WHEN 'w' THEN 'UPDATE' WHEN 'd' THEN 'DELETE' END,
    ' TO ' || (SELECT string_agg(quote_ident(rolname), ', ' ORDER BY rolname) FROM pg_catalog.pg_roles r WHERE r.oid = ANY (polroles)),
    ' USING (' || pg_get_expr(polqual, polrelid) || ')', ' WITH CHECK (' || pg_get_expr(polwithcheck, polrelid) || ')'))sql";

inline std::string policy_statements(bool with_roles) {
    return std::string("SELECT concat(format('CREATE POLICY %I ON %I.%I', polname, nspname, relname), ") +
           policy_clauses +
           R"(, ';', format(' COMMENT ON POLICY %I ON %I.%I IS ', polname, nspname, relname) ||
               quote_literal(obj_description(p.oid, 'pg_policy')) || ';'))" +
           policies_of_tables(with_roles) + " ORDER BY c.oid, polname";
}

inline constexpr char const* row_security_statements = R"(
    SELECT format('ALTER TABLE %I.%I %s;', nspname, relname, concat_ws(', ',
        CASE WHEN relrowsecurity THEN 'ENABLE ROW LEVEL SECURITY' END, CASE WHEN relforcerowsecurity THEN 'FORCE ROW LEVEL SECURITY' END))
    FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
    WHERE relkind IN ('r', 'p') AND relpersistence <> 't' AND (relrowsecurity OR relforcerowsecurity) ORDER BY c.oid)";

}  // namespace phantomsql
