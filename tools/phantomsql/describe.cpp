// The catalog queries behind \d and its kin.

#include "describe.hpp"

#include "dump_policies.hpp"

#include "queries.hpp"

namespace phantomsql {
namespace {

std::string quoted(std::string const& text) {
    std::string made = "'";
    for (char c : text) made += c == '\'' ? "''" : std::string(1, c);
    return made + "'";
}

/// From a shell pattern to LIKE's, folding to lower case outside of double quotes.
std::string like_of(std::string const& pattern) {
    std::string made;
    bool inside = false;
    for (char c : pattern) {
        if (c == '"') inside = !inside;
        else if (c == '*' && !inside) made += '%';
        else if (c == '?' && !inside) made += '_';
        else if (c == '%' || c == '_' || c == '\\') made += std::string("\\") + c;
        else made += inside || c < 'A' || c > 'Z' ? c : static_cast<char>(c - 'A' + 'a');
    }
    return made;
}

constexpr char const* kind_word =
    "CASE c.relkind WHEN 'r' THEN 'table' WHEN 'v' THEN 'view' WHEN 'm' THEN 'materialized view' WHEN 'i' THEN 'index' "
    "WHEN 'S' THEN 'sequence' WHEN 'p' THEN 'partitioned table' WHEN 'I' THEN 'partitioned index' ELSE c.relkind::text "
    "END";

/// Without a pattern, all that is in the user's schemas `n`.
std::string matches_or_own(std::string const& pattern, std::string const& name_column) {
    return pattern.empty() ? users_schema : pattern_condition(pattern, "n.nspname", name_column);
}

}  // namespace

std::string pattern_condition(std::string const& pattern, std::string const& schema_column,
                              std::string const& name_column) {
    std::size_t dot = std::string::npos;
    bool inside = false;
    for (std::size_t i = 0; i < pattern.size(); ++i) {
        if (pattern[i] == '"') inside = !inside;
        if (pattern[i] == '.' && !inside) dot = i;
    }
    std::string made;
    if (dot != std::string::npos && !schema_column.empty()) {
        made = schema_column + " LIKE " + quoted(like_of(pattern.substr(0, dot))) + " AND ";
    }
    return made + name_column + " LIKE " +
           quoted(like_of(dot == std::string::npos ? pattern : pattern.substr(dot + 1)));
}

listing list_relations(std::string const& kinds, std::string const& pattern, bool wide) {
    std::string in;
    for (char k : kinds) in += (in.empty() ? "'" : ", '") + std::string(1, k) + "'";
    bool indexes = kinds == "iI";
    std::string query = std::string("SELECT n.nspname AS \"Schema\", c.relname AS \"Name\", ") + kind_word +
                        " AS \"Type\", pg_catalog.pg_get_userbyid(c.relowner) AS \"Owner\"";
    if (indexes) query += ", t.relname AS \"Table\"";
    if (wide) {
        query +=
            ", am.amname AS \"Access method\", pg_catalog.pg_size_pretty(pg_catalog.pg_table_size(c.oid)) AS "
            "\"Size\", pg_catalog.obj_description(c.oid, 'pg_class') AS \"Description\"";
    }
    query += " FROM pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace";
    if (wide) query += " LEFT JOIN pg_catalog.pg_am am ON am.oid = c.relam";
    if (indexes) {
        query += " JOIN pg_catalog.pg_index i ON i.indexrelid = c.oid JOIN pg_catalog.pg_class t ON t.oid = i.indrelid";
    }
    query += " WHERE c.relkind IN (" + in + ")";
    if (pattern.empty()) {
        query += " AND n.nspname <> 'pg_catalog' AND n.nspname <> 'information_schema' AND n.nspname <> 'phantom'";
    } else {
        query += " AND " + pattern_condition(pattern, "n.nspname", "c.relname");
    }
    return {"List of relations", query + " ORDER BY 1, 2"};
}

listing list_databases() {
    return {"List of databases",
            "SELECT d.datname AS \"Name\", pg_catalog.pg_get_userbyid(d.datdba) AS \"Owner\", "
            "pg_catalog.pg_encoding_to_char(d.encoding) AS \"Encoding\", d.datcollate AS \"Collate\", d.datctype AS "
            "\"Ctype\" "
            "FROM pg_catalog.pg_database d ORDER BY 1"};
}

listing list_schemas(std::string const& pattern) {
    std::string where =
        pattern.empty() ? "n.nspname NOT LIKE 'pg\\_%' AND n.nspname <> 'information_schema' AND n.nspname <> 'phantom'"
                        : pattern_condition(pattern, "", "n.nspname");
    return {"List of schemas",
            "SELECT n.nspname AS \"Name\", pg_catalog.pg_get_userbyid(n.nspowner) AS \"Owner\" FROM "
            "pg_catalog.pg_namespace n "
            "WHERE " +
                where + " ORDER BY 1"};
}

listing list_roles() {
    return {"List of roles",
            "SELECT r.rolname AS \"Role name\", pg_catalog.concat_ws(', ', CASE WHEN r.rolsuper THEN 'Superuser' END, "
            "CASE WHEN NOT r.rolinherit THEN 'No inheritance' END, CASE WHEN r.rolcreaterole THEN 'Create role' END, "
            "CASE WHEN r.rolcreatedb THEN 'Create DB' END, CASE WHEN NOT r.rolcanlogin THEN 'Cannot login' END, "
            "CASE WHEN r.rolconnlimit >= 0 THEN 'Connections: ' || r.rolconnlimit END, "
            "'Password valid until ' || r.rolvaliduntil::text) AS \"Attributes\", "
            "(SELECT pg_catalog.string_agg(g.rolname::text, ', ' ORDER BY g.rolname) FROM pg_catalog.pg_auth_members m "
            "JOIN pg_catalog.pg_roles g ON g.oid = m.roleid WHERE m.member = r.oid) AS \"Member of\" "
            "FROM pg_catalog.pg_roles r "
            "WHERE r.rolname NOT LIKE 'pg\\_%' ORDER BY 1"};
}

listing list_privileges(std::string const& pattern) {
    std::string const where =
        pattern.empty() ? "n.nspname NOT LIKE 'pg\\_%' AND n.nspname <> 'information_schema' AND n.nspname <> 'phantom'"
                        : pattern_condition(pattern, "n.nspname", "c.relname");
    return {
        "Access privileges",
        "SELECT n.nspname AS \"Schema\", c.relname AS \"Name\", CASE c.relkind WHEN 'r' THEN 'table' WHEN 'v' THEN "
        "'view' WHEN 'S' THEN 'sequence' ELSE c.relkind::text END AS \"Type\", "
        "pg_catalog.pg_get_userbyid(c.relowner) AS \"Owner\", "
        "pg_catalog.array_to_string(c.relacl, E'\\n') AS \"Access privileges\", "
        "(SELECT pg_catalog.string_agg(a.attname || ': ' || pg_catalog.array_to_string(a.attacl, ', '), E'\\n' ORDER "
        "BY "
        "a.attnum) FROM pg_catalog.pg_attribute a WHERE a.attrelid = c.oid AND NOT a.attisdropped AND a.attacl IS NOT "
        "NULL) AS \"Column privileges\" "
        "FROM pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace "
        "WHERE c.relkind IN ('r','v','m','S','f','p') AND " +
            where + " ORDER BY 1, 2"};
}

listing list_functions(std::string const& pattern) {
    return {"List of functions", R"(
        SELECT n.nspname AS "Schema", p.proname AS "Name", pg_catalog.pg_get_function_result(p.oid) AS "Result data type",
               pg_catalog.pg_get_function_arguments(p.oid) AS "Argument data types",
               CASE p.prokind WHEN 'a' THEN 'agg' WHEN 'w' THEN 'window' WHEN 'p' THEN 'proc' ELSE 'func' END AS "Type"
        FROM pg_catalog.pg_proc p JOIN pg_catalog.pg_namespace n ON n.oid = p.pronamespace
        WHERE )" + matches_or_own(pattern, "p.proname") +
                                     " ORDER BY 1, 2, 4"};
}

listing list_operators(std::string const& pattern) {
    return {"List of operators", R"(
        SELECT n.nspname AS "Schema", o.oprname AS "Name", pg_catalog.format_type(nullif(o.oprleft, 0), NULL) AS "Left arg type",
               pg_catalog.format_type(o.oprright, NULL) AS "Right arg type", pg_catalog.format_type(o.oprresult, NULL) AS "Result type",
               pg_catalog.obj_description(o.oid, 'pg_operator') AS "Description"
        FROM pg_catalog.pg_operator o JOIN pg_catalog.pg_namespace n ON n.oid = o.oprnamespace
        WHERE )" + matches_or_own(pattern, "o.oprname") +
                                     " ORDER BY 1, 2, 3, 4"};
}

listing list_types(std::string const& pattern) {
    return {"List of data types", R"(
        SELECT n.nspname AS "Schema", pg_catalog.format_type(t.oid, NULL) AS "Name",
               (SELECT pg_catalog.string_agg(e.enumlabel::text, ', ' ORDER BY e.enumsortorder)
                FROM pg_catalog.pg_enum e WHERE e.enumtypid = t.oid) AS "Elements",
               pg_catalog.obj_description(t.oid, 'pg_type') AS "Description"
        FROM pg_catalog.pg_type t JOIN pg_catalog.pg_namespace n ON n.oid = t.typnamespace
        LEFT JOIN pg_catalog.pg_class c ON c.oid = t.typrelid
        WHERE (c.oid IS NULL OR c.relkind = 'c') AND (t.typcategory <> 'A' OR t.typtype = 'd')
        AND )" + matches_or_own(pattern, "t.typname") +
                                      " ORDER BY 1, 2"};
}

listing list_domains(std::string const& pattern) {
    return {"List of domains", R"(
        SELECT n.nspname AS "Schema", t.typname AS "Name", pg_catalog.format_type(t.typbasetype, t.typtypmod) AS "Type",
               CASE WHEN t.typnotnull THEN 'not null' END AS "Nullable", t.typdefault AS "Default",
               (SELECT pg_catalog.string_agg(pg_catalog.pg_get_constraintdef(k.oid), ' ' ORDER BY k.conname)
                FROM pg_catalog.pg_constraint k WHERE k.contypid = t.oid) AS "Check"
        FROM pg_catalog.pg_type t JOIN pg_catalog.pg_namespace n ON n.oid = t.typnamespace
        WHERE t.typtype = 'd' AND )" +
                                   matches_or_own(pattern, "t.typname") + " ORDER BY 1, 2"};
}

listing list_extensions(std::string const& pattern) {
    return {"List of installed extensions", R"(
        SELECT e.extname AS "Name", e.extversion AS "Version", n.nspname AS "Schema",
               pg_catalog.obj_description(e.oid, 'pg_extension') AS "Description"
        FROM pg_catalog.pg_extension e JOIN pg_catalog.pg_namespace n ON n.oid = e.extnamespace
        WHERE )" + pattern_condition(pattern.empty() ? "*" : pattern, "", "e.extname") +
                                                " ORDER BY 1"};
}

listing list_comments(std::string const& pattern) {
    return {"Object descriptions", std::string(R"(
        SELECT n.nspname AS "Schema", o.name || coalesce('.' || a.attname, '') AS "Name",
               CASE WHEN d.objsubid > 0 THEN 'column' ELSE o.kind END AS "Object", d.description AS "Description"
        FROM (SELECT c.oid, 'pg_class'::regclass, c.relnamespace, c.relname, )") +
                                       kind_word + R"( FROM pg_catalog.pg_class c
              UNION ALL SELECT oid, 'pg_proc'::regclass, pronamespace, proname, 'function' FROM pg_catalog.pg_proc
              UNION ALL SELECT oid, 'pg_type'::regclass, typnamespace, typname, 'type' FROM pg_catalog.pg_type
              UNION ALL SELECT oid, 'pg_constraint'::regclass, connamespace, conname, 'constraint' FROM pg_catalog.pg_constraint
              UNION ALL SELECT t.oid, 'pg_trigger'::regclass, c.relnamespace, t.tgname, 'trigger'
                        FROM pg_catalog.pg_trigger t JOIN pg_catalog.pg_class c ON c.oid = t.tgrelid) o (id, class, space, name, kind)
        JOIN pg_catalog.pg_description d ON d.objoid = o.id AND d.classoid = o.class::oid
        JOIN pg_catalog.pg_namespace n ON n.oid = o.space
        LEFT JOIN pg_catalog.pg_attribute a ON a.attrelid = o.id AND a.attnum = d.objsubid
        WHERE )" + matches_or_own(pattern, "o.name") +
                                       " ORDER BY 1, 2, 3"};
}

std::string view_definition(std::string const& name) {
    return R"sql(
        SELECT CASE relkind WHEN 'v' THEN 'CREATE OR REPLACE VIEW ' ELSE 'CREATE MATERIALIZED VIEW ' END || oid::regclass::text
               || coalesce(' WITH (' || pg_catalog.array_to_string(reloptions, ', ') || ')', '')
               || E' AS\n' || pg_catalog.pg_get_viewdef(oid, true)
        FROM pg_catalog.pg_class WHERE relkind IN ('v', 'm') AND oid = pg_catalog.to_regclass()sql" +
           quoted(name) + ")";
}

std::string function_definition(std::string const& name) {
    if (name.ends_with(')')) return "SELECT pg_catalog.pg_get_functiondef(" + quoted(name) + "::regprocedure::oid)";
    return "SELECT pg_catalog.pg_get_functiondef(p.oid) FROM pg_catalog.pg_proc p JOIN pg_catalog.pg_namespace n ON "
           "n.oid = p.pronamespace WHERE p.prokind <> 'a' AND " +
           pattern_condition(name, "n.nspname", "p.proname") +
           (name.find('.') == name.npos ? " AND pg_catalog.pg_function_is_visible(p.oid)" : "") + " ORDER BY p.oid";
}

std::string policies_of(std::string const& oid) {
    return "SELECT CASE WHEN relforcerowsecurity THEN 'enabled and forced' ELSE 'enabled' END, 0 FROM "
           "pg_catalog.pg_class "
           "WHERE relrowsecurity AND oid = " +
           oid + " UNION ALL SELECT 'POLICY ' || quote_ident(polname) || " + policy_clauses +
           ", 1 FROM pg_catalog.pg_policy WHERE polrelid = " + oid + " ORDER BY 2, 1";
}

std::string triggers_of(std::string const& oid) {
    return "SELECT pg_catalog.pg_get_triggerdef(oid) FROM pg_catalog.pg_trigger WHERE NOT tgisinternal AND tgrelid = " +
           oid + " ORDER BY tgname";
}

std::string find_relations(std::string const& pattern) {
    return "SELECT c.oid::text, n.nspname, c.relname, c.relkind::text FROM pg_catalog.pg_class c JOIN "
           "pg_catalog.pg_namespace n "
           "ON n.oid = c.relnamespace WHERE c.relkind IN ('r','v','i','I','S','m','p') AND " +
           pattern_condition(pattern, "n.nspname", "c.relname") +
           (pattern.find('.') == std::string::npos ? " AND pg_catalog.pg_table_is_visible(c.oid)" : "") +
           " ORDER BY 2, 3";
}

std::string columns_of(std::string const& oid) {
    return "SELECT a.attname AS \"Column\", pg_catalog.format_type(a.atttypid, a.atttypmod) AS \"Type\", "
           "CASE WHEN a.attnotnull THEN 'not null' ELSE '' END AS \"Nullable\", "
           "coalesce((SELECT pg_catalog.pg_get_expr(d.adbin, d.adrelid) FROM pg_catalog.pg_attrdef d "
           "WHERE d.adrelid = a.attrelid AND d.adnum = a.attnum), "
           "CASE a.attidentity WHEN 'a' THEN 'generated always as identity' WHEN 'd' THEN 'generated by default as "
           "identity' "
           "ELSE '' END) AS \"Default\" "
           "FROM pg_catalog.pg_attribute a WHERE a.attrelid = " +
           oid + " AND a.attnum > 0 AND NOT a.attisdropped ORDER BY a.attnum";
}

std::string indexes_of(std::string const& oid) {
    return "SELECT c.relname, i.indisprimary, i.indisunique, pg_catalog.pg_get_indexdef(i.indexrelid), "
           "(SELECT count(*) FROM pg_catalog.pg_constraint k WHERE k.conindid = i.indexrelid AND k.contype IN "
           "('p','u')) > 0, (SELECT pg_catalog.pg_get_constraintdef(k.oid, true) FROM pg_catalog.pg_constraint k "
           "WHERE k.conindid = i.indexrelid AND k.contype = 'x') "
           "FROM pg_catalog.pg_index i JOIN pg_catalog.pg_class c ON c.oid = i.indexrelid WHERE i.indrelid = " +
           oid + " ORDER BY i.indisprimary DESC, c.relname";
}

std::string method_of(std::string const& oid) {
    return "SELECT am.amname FROM pg_catalog.pg_class c JOIN pg_catalog.pg_am am ON am.oid = c.relam WHERE c.oid = " +
           oid;
}

std::string checks_of(std::string const& oid) {
    return "SELECT conname, pg_catalog.pg_get_constraintdef(oid) FROM pg_catalog.pg_constraint WHERE conrelid = " +
           oid + " AND contype = 'c' ORDER BY 1";
}

std::string foreign_keys_of(std::string const& oid) {
    return "SELECT conname, pg_catalog.pg_get_constraintdef(oid) FROM pg_catalog.pg_constraint WHERE conrelid = " +
           oid + " AND contype = 'f' ORDER BY 1";
}

std::string references_to(std::string const& oid) {
    return "SELECT k.conname, c.relname, pg_catalog.pg_get_constraintdef(k.oid) FROM pg_catalog.pg_constraint k "
           "JOIN pg_catalog.pg_class c ON c.oid = k.conrelid WHERE k.confrelid = " +
           oid + " AND k.contype = 'f' ORDER BY 1";
}

}  // namespace phantomsql
