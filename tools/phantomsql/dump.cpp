#include "dump.hpp"

#include "dump_bodies.hpp"
#include "dump_omissions.hpp"
#include "dump_partitions.hpp"
#include "dump_policies.hpp"
#include "dump_privileges.hpp"
#include "dump_programs.hpp"
#include "dump_text_search.hpp"
#include "queries.hpp"
#include "rehearsal.hpp"

#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace phantomsql {
namespace {

std::string sequence_options(std::string const& of) {
    return "format('START WITH %s INCREMENT BY %s MINVALUE %s MAXVALUE %s CACHE %s%s', " + of + ".seqstart, " + of +
           ".seqincrement, " + of + ".seqmin, " + of + ".seqmax, " + of + ".seqcache, CASE WHEN " + of +
           ".seqcycle THEN ' CYCLE' ELSE '' END)";
}

/// One line a column, as it stands in CREATE TABLE.
std::string column_list_of(std::string const& table) {
    return "SELECT format('%I %s', a.attname, format_type(a.atttypid, a.atttypmod)) || " +
           collate_clause("a.attcollation", "a.atttypid") +
           " || "
           "CASE WHEN a.attgenerated = 's' THEN format(' GENERATED ALWAYS AS (%s) STORED', pg_get_expr(d.adbin, "
           "d.adrelid)) "
           "WHEN a.attidentity <> '' THEN format(' GENERATED %s AS IDENTITY (SEQUENCE NAME %I.%I %s)', "
           "CASE a.attidentity WHEN 'a' THEN 'ALWAYS' ELSE 'BY DEFAULT' END, n.nspname, s.relname, " +
           sequence_options("q") +
           ") WHEN d.adbin IS NOT NULL THEN ' DEFAULT ' || pg_get_expr(d.adbin, d.adrelid) ELSE '' END || "
           "CASE WHEN a.attnotnull THEN ' NOT NULL' ELSE '' END "
           "FROM pg_attribute a LEFT JOIN pg_attrdef d ON d.adrelid = a.attrelid AND d.adnum = a.attnum "
           "LEFT JOIN pg_depend o ON o.refobjid = a.attrelid AND o.refobjsubid = a.attnum AND o.deptype = 'i' "
           "AND o.classid = 'pg_class'::regclass AND o.refclassid = 'pg_class'::regclass "
           "LEFT JOIN pg_class s ON s.oid = o.objid LEFT JOIN pg_namespace n ON n.oid = s.relnamespace "
           "LEFT JOIN pg_sequence q ON q.seqrelid = s.oid "
           "WHERE a.attrelid = " +
           table + " AND a.attnum > 0 AND NOT a.attisdropped ORDER BY a.attnum";
}

/// The storage options of the relation `c` for a WITH clause, or NULL. `comparison` is `=` for keep_changes and `<>` for the others.
std::string storage_options(std::string const& comparison) {
    return "(SELECT string_agg(format('%I = %L', split_part(o, '=', 1), substr(o, strpos(o, '=') + 1)), ', ' ORDER BY "
           "o) "
           "FROM unnest(c.reloptions) AS o WHERE split_part(o, '=', 1) " +
           comparison + " 'keep_changes')";
}

/// The USING and WITH clauses of the table or view `c`.
std::string storage_clauses() {
    return "concat((SELECT ' USING ' || quote_ident(amname) FROM pg_am WHERE oid = c.relam AND amname <> 'heap'), ' "
           "WITH (' || " +
           storage_options("<>") + " || ')')";
}

/// The syntax of a constraint cannot name an access method, so such an index is created first.
std::string unique_constraints() {
    return std::string(R"(SELECT CASE WHEN amname = 'btree' AND i.reloptions IS NULL OR c.relkind = 'p'
        THEN format('ALTER TABLE %I.%I ADD CONSTRAINT %I %s;', nspname, c.relname, conname, pg_get_constraintdef(k.oid))
        ELSE format(E'%s;\nALTER TABLE %I.%I ADD CONSTRAINT %I UNIQUE USING INDEX %I%s%s;', pg_get_indexdef(i.oid), nspname, c.relname,
            conname, i.relname, CASE WHEN condeferrable THEN ' DEFERRABLE' END, CASE WHEN condeferred THEN ' INITIALLY DEFERRED' END) END
        FROM pg_constraint k JOIN pg_class c ON c.oid = conrelid JOIN pg_namespace n ON n.oid = c.relnamespace
        JOIN pg_class i ON i.oid = conindid JOIN pg_am ON pg_am.oid = i.relam WHERE contype = 'u' AND)") +
           users_schema + "ORDER BY c.oid, conname";
}

/// Partitions are in pg_inherits too: see dump_partitions.hpp.
std::string users_inheritance() {
    return std::string(
               "SELECT format('ALTER TABLE %I.%I INHERIT %s;', n.nspname, c.relname, p.oid::regclass::text) FROM "
               "pg_inherits i JOIN pg_class c ON c.oid = i.inhrelid JOIN pg_class p ON p.oid = i.inhparent JOIN "
               "pg_namespace n ON n.oid = c.relnamespace WHERE c.relkind = 'r' AND p.relkind = 'r' AND") +
           users_schema + "ORDER BY c.oid, i.inhseqno";
}

/// Without pg_get_statisticsobjdef, which older versions of PhantomDB lack.
constexpr char const* statistics_objects = R"(
WITH objects AS (SELECT s.oid, s.stxrelid, s.stxkind::text AS kinds, s.stxstattarget AS target, format('%I.%I', n.nspname, s.stxname) AS name
                 FROM pg_statistic_ext s JOIN pg_namespace n ON n.oid = s.stxnamespace WHERE n.nspname NOT LIKE 'pg\_%')
SELECT format('CREATE STATISTICS %s%s ON %s FROM %s;', name, ' (' || nullif(concat_ws(', ', CASE WHEN kinds LIKE '%d%' THEN 'ndistinct' END,
    CASE WHEN kinds LIKE '%f%' THEN 'dependencies' END, CASE WHEN kinds LIKE '%m%' THEN 'mcv' END), '') || ')',
    pg_get_statisticsobjdef_columns(oid), stxrelid::regclass::text), oid, 1 FROM objects
UNION ALL SELECT format('ALTER STATISTICS %s SET STATISTICS %s;', name, target), oid, 2 FROM objects WHERE target >= 0
UNION ALL SELECT format('COMMENT ON STATISTICS %s IS %L;', name, obj_description(oid, 'pg_statistic_ext')), oid, 3 FROM objects
  WHERE obj_description(oid, 'pg_statistic_ext') IS NOT NULL
ORDER BY 2, 3)";

class dumping {
public:
    /// `trial` may be null.
    dumping(target& from, text_sink const& out, rehearsal* trial)
        : from_(from), out_(out), trial_(trial), bodies_(from) {}

    void run() {
        section("Schemas",
                std::string("SELECT format('CREATE SCHEMA IF NOT EXISTS %I;', n.nspname) FROM pg_namespace n WHERE") +
                    users_schema + "AND n.nspname <> 'public' ORDER BY n.nspname");
        section("Extensions",
                "SELECT format('CREATE EXTENSION IF NOT EXISTS %I SCHEMA %I;', extname, nspname) FROM pg_extension e "
                "JOIN pg_namespace n ON n.oid = extnamespace WHERE e.oid >= 16384 AND extname IN (" +
                    known_extensions() + ") ORDER BY extname");
        if (has_rows(" FROM pg_class WHERE oid = 2617")) section("Schemas with operators", operator_search_path);
        if (has_rows(users_collations()))
            section("Collations", std::string("SELECT ") + collation_statement + users_collations() + "ORDER BY x.oid");
        if (has_text_search()) section("Text search", text_search_statements());
        section("Types",
                std::string("SELECT format('CREATE TYPE %I.%I AS ENUM (%s);', n.nspname, t.typname, (SELECT "
                            "string_agg(quote_literal(e.enumlabel::text), ', ' ORDER BY e.enumsortorder) FROM pg_enum "
                            "e WHERE e.enumtypid = t.oid)) FROM pg_type t JOIN pg_namespace n ON n.oid = "
                            "t.typnamespace WHERE t.typtype = 'e' AND") +
                    users_schema + "ORDER BY t.oid");
        // Sequences of identity columns come with their tables, domains may count with the others.
        section(
            "Sequences",
            "SELECT format('CREATE SEQUENCE %I.%I AS %s %s;', n.nspname, c.relname, format_type(s.seqtypid, NULL), " +
                sequence_options("s") +
                ") FROM pg_sequence s JOIN pg_class c ON c.oid = s.seqrelid JOIN pg_namespace n ON n.oid = "
                "c.relnamespace LEFT JOIN pg_depend o ON o.objid = c.oid AND o.classid = 'pg_class'::regclass AND "
                "o.deptype = 'i' WHERE" +
                users_schema + "AND o.objid IS NULL ORDER BY c.oid");
        routines(routines_after::enums);
        // Conditions of domains come after all types, as they may name each other.
        section("Domains and compound types", compound_types());
        routines(routines_after::types);
        casts("<= 1");
        domain_constraints("Conditions of domains", true);
        auto made = tables();
        routines(routines_after::tables);
        casts("= 2");
        if (has_rows(" FROM pg_proc WHERE oid >= 16384")) section("Aggregates", users_aggregates());
        section("Views",
                std::string("SELECT format(E'CREATE %sVIEW %I.%I (%s)%s AS\n%s%s;', CASE c.relkind WHEN 'm' THEN "
                            "'MATERIALIZED ' END, n.nspname, c.relname, (SELECT "
                            "string_agg(quote_ident(a.attname), ', ' ORDER BY a.attnum) FROM pg_attribute a WHERE "
                            "a.attrelid = c.oid AND a.attnum > 0), ") +
                    storage_clauses() +
                    std::string(", rtrim(pg_get_viewdef(c.oid), ';'), CASE c.relkind WHEN 'm' THEN E'\nWITH NO DATA' "
                                "END) FROM pg_class c JOIN "
                                "pg_namespace n ON n.oid = c.relnamespace WHERE c.relkind IN ('v', 'm') AND") +
                    users_schema + "ORDER BY c.oid");
        routines(routines_after::views);
        casts("= 3");
        if (bodies_.has_late())
            section("Bodies of routines that use tables, views or types", bodies_.late_definitions());
        // Rows may name any relation, as regclass. Generated columns may call models.
        for (bool const wants_models : {true, false}) {
            for (auto const& [oid, name, stores_rows] : made) {
                bool const has_models =
                    name.starts_with("_phantom_models.") || name.starts_with("\"_phantom_models\".");
                if (stores_rows && has_models == wants_models) rows(oid, name);
            }
        }
        sequence_values();
        if (has_large_objects()) large_objects();
        section(
            "Sequences that go with a column",
            "SELECT format('ALTER SEQUENCE %I.%I OWNED BY %I.%I.%I;', n.nspname, c.relname, tn.nspname, t.relname, "
            "a.attname) FROM pg_depend o JOIN pg_class c ON c.oid = o.objid AND c.relkind = 'S' JOIN pg_namespace n "
            "ON n.oid = c.relnamespace JOIN pg_class t ON t.oid = o.refobjid JOIN pg_namespace tn ON tn.oid = "
            "t.relnamespace JOIN pg_attribute a ON a.attrelid = t.oid AND a.attnum = o.refobjsubid "
            "WHERE o.classid = 'pg_class'::regclass AND o.refclassid = 'pg_class'::regclass AND o.deptype = 'a' "
            "ORDER BY c.oid");
        section("Indexes",
                std::string("SELECT pg_get_indexdef(i.indexrelid) || ';' FROM pg_index i JOIN pg_class c ON c.oid = "
                            "i.indexrelid JOIN pg_namespace n ON n.oid = c.relnamespace LEFT JOIN pg_constraint k ON "
                            "k.conindid = i.indexrelid AND k.contype IN ('p', 'u', 'x') WHERE") +
                    users_schema + "AND k.oid IS NULL ORDER BY c.oid");
        constraints("Exclusion constraints", "= 'x'");
        constraints("Checks that older rows may break", "= 'c' AND NOT k.convalidated");
        section("Unique constraints", unique_constraints());
        // A child must have all checks of its parent by now, and materialized views read the rows of children.
        if (has_rows(" FROM pg_class WHERE oid = 2611")) section("Inheritance", users_inheritance());
        if (has_rows(" FROM pg_class WHERE relkind = 'p'")) section("Partitions", attach_statements);
        section(
            "Rows of materialized views",
            std::string("SELECT format('REFRESH MATERIALIZED VIEW %I.%I;', n.nspname, c.relname) FROM pg_class c JOIN "
                        "pg_namespace n ON n.oid = c.relnamespace WHERE c.relkind = 'm' AND c.relispopulated AND") +
                users_schema + "ORDER BY c.oid");
        section("Statistics", statistics_objects);
        constraints("Foreign keys", "= 'f' AND k.conparentid = 0");
        section("Reservable columns",
                "SELECT format('ALTER TABLE %I.%I ALTER %I SET (reservable = on);', n.nspname, c.relname, a.attname) "
                "FROM pg_attribute a JOIN pg_class c ON c.oid = a.attrelid JOIN pg_namespace n ON n.oid = "
                "c.relnamespace WHERE a.attoptions::text LIKE '%reservable=on%' AND" +
                    std::string(users_schema) + "ORDER BY c.oid, a.attnum");
        // Feeds are enabled after the rows are loaded, so that they do not record the load.
        section("Change feeds", "SELECT format('ALTER TABLE %I.%I SET (%s);', n.nspname, c.relname, " +
                                    storage_options("=") +
                                    ") FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace WHERE " +
                                    storage_options("=") + " IS NOT NULL AND" + users_schema + "ORDER BY c.oid");
        domain_constraints("Conditions of domains that older rows may break", false);
        section(
            "Comments on schemas",
            std::string("SELECT format('COMMENT ON SCHEMA %I IS %L;', nspname, description) FROM pg_namespace n JOIN "
                        "pg_description ON objoid = n.oid AND classoid = 'pg_namespace'::regclass WHERE description <> "
                        "'standard public schema' AND") +
                users_schema + "ORDER BY 1");
        section("Triggers", users_triggers());
        section("Comments",
                std::string(
                    "SELECT format('COMMENT ON %s %s IS %L;', CASE WHEN d.objsubid > 0 THEN 'COLUMN' WHEN "
                    "c.relkind IN ('r', 'p') THEN 'TABLE' WHEN c.relkind = 'v' THEN 'VIEW' WHEN c.relkind = 'S' THEN "
                    "'SEQUENCE' WHEN c.relkind = 'm' THEN 'MATERIALIZED VIEW' ELSE 'INDEX' END, "
                    "format('%I.%I', n.nspname, c.relname) || coalesce('.' || "
                    "quote_ident(a.attname), ''), d.description) FROM pg_description d JOIN pg_class c ON "
                    "c.oid = d.objoid JOIN pg_namespace n ON n.oid = c.relnamespace LEFT JOIN pg_attribute a "
                    "ON a.attrelid = c.oid AND a.attnum = d.objsubid AND d.objsubid > 0 WHERE d.classoid = "
                    "'pg_class'::regclass AND c.relkind IN ('r', 'p', 'v', 'm', 'S', 'i', 'I') AND") +
                    users_schema + "ORDER BY c.oid, d.objsubid");
        if (has_rows(" FROM pg_class WHERE oid = 2600"))
            section("Comments on routines, triggers and extensions", program_comments());
        section(
            "Comments on types",
            std::string("SELECT format('COMMENT ON %s %I.%I IS %L;', CASE t.typtype WHEN 'd' THEN 'DOMAIN' ELSE 'TYPE' "
                        "END, n.nspname, t.typname, obj_description(t.oid, 'pg_type')) FROM pg_type t JOIN "
                        "pg_namespace n ON n.oid = t.typnamespace WHERE t.typtype IN ('c', 'd', 'e', 'r') AND "
                        "obj_description(t.oid, 'pg_type') IS NOT NULL AND") +
                users_schema + "ORDER BY t.oid");
        section("Comments on constraints",
                std::string("SELECT format('COMMENT ON CONSTRAINT %I ON %s IS %L;', conname, CASE conrelid WHEN 0 THEN "
                            "'DOMAIN ' || format_type(contypid, NULL) ELSE conrelid::regclass::text END, description) "
                            "FROM pg_constraint k JOIN pg_description ON objoid = k.oid AND classoid = "
                            "'pg_constraint'::regclass JOIN pg_namespace n ON n.oid = connamespace WHERE contype IN "
                            "('p', 'u', 'x', 'f', 'c') AND") +
                    users_schema + "ORDER BY 1");
        if (has_rows(" FROM pg_policy")) section("Policies", policy_statements(false));
        section("Row-level security", row_security_statements);
    }

    /// Not rehearsed: the roles are not there.
    void add_privileges() {
        trial_ = nullptr;
        section("Owners and privileges", owners_and_privileges);
        if (has_large_objects()) section("Owners and privileges of large objects", large_object_privileges);
        if (has_rows(" FROM pg_policy")) section("Policies that name roles", policy_statements(true));
        if (has_text_search()) section("Owners of text search objects", text_search_owners());
        if (has_operators())
            section("Owners of operators",
                    "SELECT format('ALTER OPERATOR %s OWNER TO %I;', x.oid::regoperator, pg_get_userbyid(oprowner)) "
                    "FROM pg_operator x JOIN pg_namespace n ON n.oid = oprnamespace WHERE oprcode::oid <> 0 AND" +
                        made_by_user("pg_operator") + "ORDER BY x.oid");
    }

private:
    bool has_large_objects() {
        return has_rows(" FROM pg_class WHERE oid = 2995") && has_rows(" FROM pg_largeobject_metadata");
    }

    void large_objects() {
        constexpr std::size_t piece_bytes = std::size_t{1} << 20;
        out_("\n-- Large objects\n\n");
        for (auto const& object : fetch(from_, "SELECT oid FROM pg_largeobject_metadata ORDER BY 1")) {
            out_("SELECT lo_create(" + *object[0] + ");\n");
            for (std::size_t offset = 0;; offset += piece_bytes) {
                std::string const place = *object[0] + ", " + std::to_string(offset) + ", ";
                std::string const hex =
                    *fetch(from_, "SELECT encode(lo_get(" + place + std::to_string(piece_bytes) + "), 'hex')").at(0)[0];
                if (!hex.empty()) out_("SELECT lo_put(" + place + "'\\x" + hex + "');\n");
                if (hex.size() < 2 * piece_bytes) break;
            }
        }
    }

    /// Older servers lack the catalogs or `ts_token_type`.
    bool has_text_search() {
        return has_rows(" FROM pg_class WHERE oid = 3602") &&
               (has_rows(" FROM pg_ts_config WHERE oid >= 16384") || has_rows(" FROM pg_ts_dict WHERE oid >= 16384"));
    }

    void define(std::string const& statement) {
        out_(statement + "\n");
        if (trial_ != nullptr) trial_->run(statement);
    }

    /// Each row is a statement. What is not there has no heading.
    void section(std::string_view name, std::string const& statements) {
        bool first = true;
        query(from_, statements, [&](std::vector<cell> const& cells) {
            if (std::exchange(first, false)) out_("\n-- " + std::string(name) + "\n\n");
            define(cells[0].value_or(""));
        });
    }

    /// Older versions of PhantomDB lack the columns that describe what they cannot have.
    bool has_rows(std::string const& from) {
        bool found = false;
        query(from_, "SELECT 1" + from + " LIMIT 1", [&](std::vector<cell> const&) { found = true; });
        return found;
    }

    /// Older versions have no pg_operator.
    bool has_operators() {
        return has_rows(" FROM pg_class WHERE oid = 2617") && has_rows(" FROM pg_operator WHERE oid >= 16384");
    }

    void routines(routines_after stage) {
        bool const with_operators = has_operators();
        if (!with_operators && !has_rows(" FROM pg_proc WHERE oid >= 16384")) return;
        if (stage == routines_after::enums) define("\nSET check_function_bodies = off;");
        // By age, as an operator needs its function, and a body with RETURN may need an operator.
        section("Routines", "SELECT " + bodies_.first_definition() + ", x.oid, 1" + users_routines(stage) +
                                (with_operators ? " UNION ALL " + users_operators(stage) : "") + " ORDER BY 2, 3");
    }

    /// A cast of a table's row type has stage 2, one of a view's has stage 3, and any other has stage 1.
    void casts(std::string const& stage) {
        if (!has_rows(" FROM pg_class WHERE oid = 2605") || !has_rows(" FROM pg_cast WHERE oid >= 16384")) return;
        section("Casts", std::string(cast_statement) + users_casts +
                             " AND (SELECT coalesce(max(CASE WHEN relkind IN ('v', 'm') THEN 3 WHEN relkind <> 'c' "
                             "THEN 2 END), 1) FROM pg_type t JOIN pg_class c ON c.oid = typrelid WHERE t.oid IN "
                             "(castsource, casttarget) OR typarray IN (castsource, casttarget)) " +
                             stage + " ORDER BY x.oid");
    }

    void constraints(std::string_view name, std::string const& type) {
        section(name,
                "SELECT format('ALTER TABLE %I.%I ADD CONSTRAINT %I %s;', n.nspname, c.relname, k.conname, "
                "pg_get_constraintdef(k.oid)) FROM pg_constraint k JOIN pg_class c ON c.oid = k.conrelid JOIN "
                "pg_namespace n ON n.oid = c.relnamespace WHERE k.contype " +
                    type + " AND" + users_schema + "ORDER BY c.oid, k.conname");
    }

    void domain_constraints(std::string_view name, bool validated) {
        section(name,
                "SELECT format('ALTER DOMAIN %I.%I ADD CONSTRAINT %I %s;', n.nspname, t.typname, k.conname, "
                "pg_get_constraintdef(k.oid)) FROM pg_constraint k JOIN pg_type t ON t.oid = k.contypid JOIN "
                "pg_namespace n ON n.oid = t.typnamespace WHERE k.contype = 'c' AND " +
                    std::string(validated ? "" : "NOT ") + "k.convalidated AND" + users_schema +
                    "ORDER BY t.oid, k.conname");
    }

    /// `pg_sequences` shows no value for a sequence that was restarted and not used since, so such a sequence is read itself.
    void sequence_values() {
        std::string const sequences = " FROM pg_sequences WHERE schemaname NOT LIKE 'pg\\_%' AND last_value IS ",
                          name = "format('%I.%I', schemaname, sequencename)";
        section("Where the sequences are", "SELECT format('SELECT setval(%L, %s);', " + name + ", last_value)" +
                                               sequences + "NOT NULL ORDER BY 1");
        for (auto const& unused :
             fetch(from_, "SELECT " + name + ", quote_literal(" + name + "), start_value" + sequences +
                              "NULL AND has_sequence_privilege(" + name + ", 'SELECT') ORDER BY 1")) {
            std::string const next = *fetch(from_, "SELECT last_value FROM " + *unused[0]).at(0)[0];
            if (next != unused[2]) define("SELECT setval(" + *unused[1] + ", " + next + ", false);");
        }
    }

    struct table {
        std::string oid, name;
        bool stores_rows;
    };

    /// Their definitions, in an order that each can be made in.
    std::vector<table> tables() {
        std::vector<table> all;
        std::vector<std::string> storage;
        std::set<std::string> insertion_ordered;
        if (has_rows(" FROM pg_class WHERE relname = 'phantomdb_insertion_ordered_tables' AND oid < 16384"))
            query(from_, "SELECT relid FROM phantomdb_insertion_ordered_tables",
                  [&](std::vector<cell> const& cells) { insertion_ordered.insert(*cells[0]); });
        query(from_,
              "SELECT c.oid, format('%I.%I', n.nspname, c.relname), coalesce(" + std::string(partition_clause) + ", " +
                  storage_clauses() +
                  "), c.relkind FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace WHERE c.relkind IN ('r', "
                  "'p') AND" +
                  users_schema + "ORDER BY c.oid",
              [&](std::vector<cell> const& cells) {
                  all.push_back({cells[0].value_or(""), cells[1].value_or(""), cells[3] == "r"});
                  storage.push_back(cells[2].value_or(""));
              });
        for (std::size_t i = 0; i < all.size(); ++i) {
            table const& one = all[i];
            std::string lines;
            auto const add = [&](std::vector<cell> const& cells) {
                lines += (lines.empty() ? "\n    " : ",\n    ") + cells[0].value_or("");
            };
            query(from_, column_list_of(one.oid), add);
            query(from_,
                  "SELECT format('CONSTRAINT %I %s', conname, pg_get_constraintdef(oid)) FROM pg_constraint WHERE "
                  "conrelid = " +
                      one.oid + " AND contype IN ('p', 'c') AND convalidated ORDER BY contype DESC, conname",
                  add);
            bool const keeps_order = insertion_ordered.contains(one.oid);
            if (keeps_order) define("\nSET phantomdb.row_order = insertion;");
            define("\nCREATE TABLE " + one.name + " (" + lines + "\n)" + storage[i] + ";");
            if (keeps_order) define("RESET phantomdb.row_order;");
        }
        return all;
    }

    void rows(std::string const& oid, std::string const& name) {
        std::string columns;
        query(from_,
              "SELECT string_agg(quote_ident(attname), ', ' ORDER BY attnum) FROM pg_attribute WHERE attrelid = " +
                  oid + " AND attnum > 0 AND NOT attisdropped AND attgenerated = ''",
              [&](std::vector<cell> const& cells) { columns = cells[0].value_or(""); });
        // A table without stored columns has rows too. COPY writes them as empty lines.
        std::string const source = columns.empty() ? name : name + " (" + columns + ")";
        std::string const begin = "\nCOPY " + source + " FROM stdin;\n", end = "\\.\n";
        constexpr std::size_t piece = std::size_t{8} << 20;
        std::size_t written = 0;
        bool is_open = false;
        query(from_, "COPY " + source + " TO STDOUT", {}, [&](std::string_view bytes) {
            while (!bytes.empty()) {
                if (!std::exchange(is_open, true)) out_(begin);
                // A piece ends with a line.
                std::size_t const least = written < piece ? piece - written : 0;
                std::size_t const line = least < bytes.size() ? bytes.find('\n', least) : bytes.npos;
                std::string_view const part = bytes.substr(0, line == bytes.npos ? line : line + 1);
                out_(part);
                written += part.size();
                bytes.remove_prefix(part.size());
                if (line == bytes.npos) continue;
                out_(end);
                is_open = false;
                written = 0;
            }
        });
        if (is_open) out_(end);
    }

    target& from_;
    text_sink const& out_;
    rehearsal* trial_;
    standard_bodies bodies_;
};

}  // namespace

dump_gaps dump(target& from, text_sink const& out, bool with_privileges) {
    std::optional<rehearsal> trial;  // PhantomDB loads what it has written itself
    if (!is_phantomdb(from)) trial.emplace();
    dump_gaps gaps;
    query(from, "BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY", {});
    // Names of objects stand with their schema, and values as whoever loads them reads them.
    for (char const* const setting :
         {"search_path = ''", "datestyle = 'ISO'", "intervalstyle = 'postgres'", "bytea_output = 'hex'",
          "extra_float_digits = 3", "standard_conforming_strings = on"})
        query(from, std::string("SET LOCAL ") + setting, {});
    // With this, the dump fails where a policy would hide rows.
    query(from, "SET LOCAL row_security = off", {});
    out("-- Database " + from.database() + ", as SQL. To load it: phantomsql WHERE --stop-on-error -q -f FILE\n");
    out("\nSET standard_conforming_strings = on;\n");
    dumping script(from, out, trial ? &*trial : nullptr);
    script.run();
    if (with_privileges) script.add_privileges();
    gaps.left_out = find_omissions(from, with_privileges);
    if (trial) {
        gaps.refused = trial->refused();
        gaps.followed = trial->followed();
    }
    query(from, "COMMIT", {});
    return gaps;
}

}  // namespace phantomsql
