/// @file Defines the query whose rows are the statements that give objects their owners and privileges again.
#pragma once

#include <string>

namespace phantomsql {

/// A WITH clause for the schemas, types, domains, relations, columns and routines that have an owner or privileges.
inline std::string const owned_objects = R"(
WITH mine AS (SELECT oid, nspname, nspowner, nspacl FROM pg_namespace WHERE nspname NOT LIKE 'pg\_%' AND nspname NOT IN ('information_schema', 'phantom')),
     parts AS (SELECT objid FROM pg_depend WHERE deptype IN ('a', 'i', 'e')),
     objects (place, oid, kind, name, holder, acl) AS (
  SELECT 1, oid, 'SCHEMA', quote_ident(nspname), nspowner, nspacl FROM mine
  UNION ALL SELECT 2, t.oid, CASE typtype WHEN 'd' THEN 'DOMAIN' ELSE 'TYPE' END, format('%I.%I', nspname, typname), typowner, typacl
    FROM pg_type t JOIN mine ON mine.oid = typnamespace WHERE typtype IN ('d', 'e', 'r') OR typrelid IN (SELECT oid FROM pg_class WHERE relkind = 'c')
  UNION ALL SELECT 4, p.oid, 'ROUTINE', p.oid::regprocedure::text, proowner, proacl
    FROM pg_proc p JOIN mine ON mine.oid = pronamespace WHERE prokind IN ('f', 'p', 'a') AND p.oid NOT IN (SELECT objid FROM parts)
  UNION ALL SELECT 3, c.oid, CASE relkind WHEN 'S' THEN 'SEQUENCE' ELSE 'TABLE' END, format('%I.%I', nspname, relname), relowner, relacl
    FROM pg_class c JOIN mine ON mine.oid = relnamespace WHERE relkind IN ('r', 'p', 'v', 'm', 'S')),
     lists (place, kind, name, part, acl) AS (
  SELECT place, kind, name, '', acl FROM objects
  UNION ALL SELECT place, kind, name, format(' (%I)', attname), attacl FROM objects JOIN pg_attribute ON attrelid = oid AND place = 3 AND NOT attisdropped))";

/// Names the objects that would have another owner or other privileges if the current role created them again.
inline std::string const objects_with_privileges = owned_objects + R"(
SELECT name FROM objects WHERE pg_get_userbyid(holder) NOT IN (current_user, 'pg_database_owner')
UNION SELECT name FROM lists WHERE acl::text <> '{pg_database_owner=UC/pg_database_owner,=U/pg_database_owner}')";

/// Whoever granted a right, the owner grants it again.
inline std::string const owners_and_privileges = owned_objects + R"(
SELECT format('ALTER %s %s OWNER TO %I;', kind, name, pg_get_userbyid(holder)), 1, place FROM objects
  WHERE kind <> 'SEQUENCE' OR oid NOT IN (SELECT objid FROM parts)
UNION ALL SELECT format('REVOKE ALL ON %s %s FROM PUBLIC, %I;', kind, name, pg_get_userbyid(holder)), 2, place FROM objects WHERE acl IS NOT NULL
UNION ALL SELECT format('GRANT %s ON %s %s TO %s%s;', string_agg(privilege_type || part, ', ' ORDER BY privilege_type, part), kind, name,
    CASE grantee WHEN 0 THEN 'PUBLIC' ELSE quote_ident(pg_get_userbyid(grantee)) END, CASE WHEN is_grantable THEN ' WITH GRANT OPTION' END), 3, place
  FROM lists, aclexplode(acl) GROUP BY place, kind, name, grantee, is_grantable
ORDER BY 2, 3, 1)";

/// The owner grants all privileges again, whoever granted them first.
inline constexpr char const* large_object_privileges = R"(
SELECT format('ALTER LARGE OBJECT %s OWNER TO %s;', oid, lomowner::regrole), oid, 1 FROM pg_largeobject_metadata
UNION ALL SELECT format('REVOKE ALL ON LARGE OBJECT %s FROM %s;', oid, lomowner::regrole), oid, 2 FROM pg_largeobject_metadata WHERE lomacl IS NOT NULL
UNION ALL SELECT format('GRANT %s ON LARGE OBJECT %s TO %s%s;', privilege_type, oid, CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END,
    CASE WHEN is_grantable THEN ' WITH GRANT OPTION' END), oid, 3 FROM pg_largeobject_metadata, aclexplode(lomacl)
ORDER BY 2, 3, 1)";

}  // namespace phantomsql
