/// @file Defines the queries whose rows are the statements that make collations, compound types, routines, operators and triggers again.
#pragma once

#include "queries.hpp"

#include <phantomdb/catalog/extension_list.hpp>

#include <string>

namespace phantomsql {

/// The condition that the object `x` in the schema `n` is a user's, and did not come with an extension or another object.
inline std::string made_by_user(std::string const& system_table) {
    return users_schema + ("AND x.oid NOT IN (SELECT objid FROM pg_depend WHERE deptype IN ('e', 'i') AND classid = '" +
                           system_table + "'::regclass) ");
}

/// Returns the extensions that PhantomDB has, as a list of constants.
inline std::string known_extensions() {
    std::string list;
    for (auto const& extension : phantomdb::sql::built_in_extensions)
        list += (list.empty() ? "'" : ", '") + std::string(extension.name) + "'";
    return list;
}

/// ` COLLATE name`, or the empty text where the collation is that of the type.
inline std::string collate_clause(std::string const& collation, std::string const& type) {
    return "coalesce((SELECT format(' COLLATE %I.%I', cn.nspname, co.collname) FROM pg_collation co JOIN pg_namespace "
           "cn "
           "ON cn.oid = co.collnamespace JOIN pg_type ct ON ct.typcollation <> co.oid WHERE co.oid <> 100 AND co.oid "
           "= " +
           collation + " AND ct.oid = " + type + "), '')";
}

inline std::string users_collations() {
    return " FROM pg_collation x JOIN pg_namespace n ON n.oid = collnamespace WHERE" + made_by_user("pg_collation");
}
inline constexpr char const* collation_statement =
    "format('CREATE COLLATION %I.%I (provider = %s, locale = %L, deterministic = %s);', nspname, collname, CASE "
    "collprovider WHEN 'i' THEN 'icu' ELSE 'libc' END, coalesce(colliculocale, collcollate), "
    "collisdeterministic::text)";

/// Domains without their conditions, composite types and ranges, by age: each may be made of the others.
inline std::string compound_types() {
    return "SELECT CASE x.typtype WHEN 'd' THEN format('CREATE DOMAIN %I.%I AS %s%s%s%s;', nspname, x.typname, "
           "format_type(x.typbasetype, x.typtypmod), " +
           collate_clause("x.typcollation", "x.typbasetype") +
           ", ' DEFAULT (' || x.typdefault || ')', CASE WHEN x.typnotnull THEN ' NOT NULL' END) "
           "WHEN 'r' THEN format('CREATE TYPE %I.%I AS RANGE (subtype = %s, multirange_type_name = %s%s);', nspname, "
           "x.typname, "
           "format_type(rngsubtype, NULL), format_type(rngmultitypid, NULL), CASE WHEN rngcollation > 100 THEN ', "
           "collation = \"C\"' END) "
           "ELSE format('CREATE TYPE %I.%I AS (%s);', nspname, x.typname, (SELECT string_agg(format('%I %s', attname, "
           "format_type(atttypid, atttypmod)) || " +
           collate_clause("attcollation", "atttypid") +
           ", ', ' ORDER BY attnum) FROM pg_attribute WHERE attrelid = x.typrelid AND "
           "attnum > 0 AND NOT attisdropped)) END FROM pg_type x JOIN pg_namespace n ON n.oid = x.typnamespace "
           "LEFT JOIN pg_range ON rngtypid = x.oid LEFT JOIN pg_class c ON c.oid = x.typrelid "
           "WHERE (x.typtype IN ('d', 'r') OR c.relkind = 'c') AND" +
           made_by_user("pg_type") + "ORDER BY x.oid";
}

/// A routine is made as soon as the types of its arguments and its result are there: defaults and views may call it.
enum class routines_after { enums, types, tables, views };
inline std::string users_routines(routines_after stage) {
    return " FROM pg_proc x JOIN pg_namespace n ON n.oid = pronamespace WHERE prokind IN ('f', 'p') AND" +
           made_by_user("pg_proc") +
           "AND (SELECT coalesce(max(CASE WHEN c.relkind = 'v' THEN 3 WHEN c.relkind IN ('r', 'p') THEN 2 ELSE 1 END), "
           "0) FROM "
           "pg_type t "
           "LEFT JOIN pg_class c ON c.oid = t.typrelid WHERE t.oid >= 16384 AND t.typtype IN ('c', 'd', 'r', 'm') AND "
           "ARRAY[t.oid, t.typarray] && (prorettype || coalesce(proallargtypes, proargtypes::oid[]))) = " +
           std::to_string(static_cast<int>(stage));
}

inline std::string users_aggregates() {
    return R"(SELECT format('CREATE AGGREGATE %I.%I(%s) (SFUNC = %s, STYPE = %s%s%s%s%s);', nspname, proname,
        coalesce(nullif(pg_get_function_arguments(x.oid), ''), '*'), aggtransfn, format_type(aggtranstype, NULL),
        CASE WHEN aggfinalfn::oid <> 0 THEN ', FINALFUNC = ' || aggfinalfn::text END,
        CASE WHEN aggfinalextra THEN ', FINALFUNC_EXTRA' END, ', INITCOND = ' || quote_literal(agginitval),
        CASE proparallel WHEN 's' THEN ', PARALLEL = SAFE' WHEN 'r' THEN ', PARALLEL = RESTRICTED' END)
        FROM pg_aggregate JOIN pg_proc x ON x.oid = aggfnoid::oid JOIN pg_namespace n ON n.oid = pronamespace
        WHERE aggkind = 'n' AND aggtransfn::oid <> 0 AND)" +
           made_by_user("pg_proc") + "ORDER BY x.oid";
}

/// Those whose functions are made at this stage; those of built-in functions come first. Shells come with whoever names them.
/// Two more columns sort them among the routines.
inline std::string users_operators(routines_after stage) {
    return R"(SELECT format('CREATE OPERATOR %I.%s (%s);', nspname, oprname, concat_ws(', ', 'FUNCTION = ' || oprcode::text,
        'LEFTARG = ' || format_type(nullif(oprleft, 0), NULL), 'RIGHTARG = ' || format_type(oprright, NULL),
        (SELECT format('COMMUTATOR = OPERATOR(%s.%s)', o.oprnamespace::regnamespace, o.oprname) FROM pg_operator o WHERE o.oid = x.oprcom),
        (SELECT format('NEGATOR = OPERATOR(%s.%s)', o.oprnamespace::regnamespace, o.oprname) FROM pg_operator o WHERE o.oid = x.oprnegate),
        'RESTRICT = ' || nullif(oprrest::text, '-'), 'JOIN = ' || nullif(oprjoin::text, '-'),
        CASE WHEN oprcanhash THEN 'HASHES' END, CASE WHEN oprcanmerge THEN 'MERGES' END)) ||
        coalesce(' COMMENT ON OPERATOR ' || x.oid::regoperator::text || ' IS ' || quote_literal(obj_description(x.oid, 'pg_operator')) || ';', ''),
        greatest(x.oid, oprcode::oid), 2
        FROM pg_operator x JOIN pg_namespace n ON n.oid = oprnamespace WHERE)" +
           made_by_user("pg_operator") + "AND (oprcode::oid IN (SELECT x.oid" + users_routines(stage) + ")" +
           (stage == routines_after::enums ? " OR oprcode::oid <> 0 AND oprcode::oid < 16384" : "") + ")";
}

/// Comments on routines, aggregates, triggers and extensions.
inline std::string program_comments() {
    return R"(SELECT format('COMMENT ON %s IS %L;', name, description) FROM (
        SELECT x.oid, 'pg_proc'::regclass::oid, 'ROUTINE ' || x.oid::regprocedure::text FROM pg_proc x JOIN pg_namespace n
          ON n.oid = pronamespace WHERE (prokind IN ('f', 'p') OR x.oid IN (SELECT aggfnoid::oid FROM pg_aggregate
          WHERE aggkind = 'n' AND aggtransfn::oid <> 0)) AND)" +
           made_by_user("pg_proc") + R"(
        UNION ALL SELECT g.oid, 'pg_trigger'::regclass::oid, format('TRIGGER %I ON %I.%I', tgname, nspname, relname) FROM pg_trigger g
          JOIN pg_class c ON c.oid = tgrelid JOIN pg_namespace n ON n.oid = relnamespace WHERE relkind IN ('r', 'p', 'v') AND)" +
           users_schema + R"(
        UNION ALL SELECT oid, 'pg_extension'::regclass::oid, format('EXTENSION %I', extname) FROM pg_extension WHERE oid >= 16384
          AND extname IN ()" +
           known_extensions() +
           R"()) AS objects (id, class, name) JOIN pg_description ON objoid = id AND classoid = class ORDER BY 1)";
}

/// Returns a statement that puts the schemas with operators on the search path, or no row if there are none but `public`. Not every
/// definition can name the schema of its operators (`IN` and `BETWEEN` cannot), and another operator might silently take their place.
inline constexpr char const* operator_search_path = R"(
SELECT 'SET search_path = public, ' || string_agg(quote_ident(nspname), ', ' ORDER BY nspname) || ';' FROM pg_namespace
WHERE nspname NOT LIKE 'pg\_%' AND nspname <> 'public' AND oid IN (SELECT extnamespace FROM pg_extension UNION SELECT oprnamespace FROM pg_operator WHERE oid >= 16384)
HAVING count(*) > 0)";

/// A partition gets its copies from the parent's trigger, so their states are set after all triggers exist.
inline std::string users_triggers() {
    std::string const from = std::string(
                                 " FROM pg_trigger g JOIN pg_class c ON c.oid = tgrelid JOIN pg_namespace n ON n.oid = "
                                 "relnamespace WHERE NOT tgisinternal AND relkind IN ('r', 'p', 'v') AND") +
                             users_schema;
    return "SELECT pg_get_triggerdef(g.oid) || ';', 1, c.oid, tgname" + from +
           "AND tgparentid = 0 UNION ALL SELECT format('ALTER TABLE ONLY %I.%I %s TRIGGER %I;', nspname, relname, CASE "
           "tgenabled WHEN 'D' THEN 'DISABLE' WHEN 'R' THEN 'ENABLE REPLICA' ELSE 'ENABLE ALWAYS' END, tgname), 2, "
           "c.oid, tgname" +
           from + "AND tgenabled <> 'O' ORDER BY 2, 3, 4";
}

}  // namespace phantomsql
