/// @file Defines the queries that write the statements for partitions and casts.
///
/// Partitions are created and loaded as separate tables with all their indexes. ATTACH PARTITION then adopts the matching ones.
#pragma once

namespace phantomsql {

/// The PARTITION BY clause of the table `c`, or NULL.
inline constexpr char const* partition_clause =
    "CASE c.relkind WHEN 'p' THEN ' PARTITION BY ' || pg_get_partkeydef(c.oid) END";

inline constexpr char const* attach_statements = R"(
SELECT format('ALTER TABLE %s ATTACH PARTITION %s %s;', inhparent::regclass, c.oid::regclass, pg_get_expr(relpartbound, c.oid))
FROM pg_class c JOIN pg_inherits ON inhrelid = c.oid WHERE relispartition AND relkind IN ('r', 'p') AND relpersistence <> 't'
ORDER BY pg_get_expr(relpartbound, c.oid) = 'DEFAULT', c.oid)";

inline constexpr char const* users_casts = R"( FROM pg_cast x WHERE oid >= 16384
AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = 2605 AND objid = x.oid AND deptype IN ('e', 'i')))";

/// It is followed by `users_casts`.
inline constexpr char const* cast_statement = R"(
SELECT concat(format('CREATE CAST (%s AS %s) ', castsource::regtype, casttarget::regtype),
    CASE castmethod WHEN 'i' THEN 'WITH INOUT' WHEN 'b' THEN 'WITHOUT FUNCTION' ELSE 'WITH FUNCTION ' || castfunc::regprocedure::text END,
    CASE castcontext WHEN 'i' THEN ' AS IMPLICIT' WHEN 'a' THEN ' AS ASSIGNMENT' END, ';',
    (SELECT format(' COMMENT ON CAST (%s AS %s) IS %L;', castsource::regtype, casttarget::regtype, description)
     FROM pg_description WHERE objoid = x.oid AND classoid = 2605)))";

}  // namespace phantomsql
