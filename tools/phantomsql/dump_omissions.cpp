#include "dump_omissions.hpp"

#include "dump_policies.hpp"
#include "dump_privileges.hpp"
#include "dump_programs.hpp"
#include "queries.hpp"

#include <algorithm>

namespace phantomsql {
namespace {

struct omission {
    std::string kind;
    std::string names;  ///< A query with one row for each object.
};

/// Returns a query for the users' objects in a system table that has a name column and a schema column with this prefix.
std::string named_objects(std::string const& table, std::string const& prefix) {
    return "SELECT format('%I.%I', n.nspname, x." + prefix + "name) FROM " + table +
           " x JOIN pg_namespace n ON n.oid = x." + prefix + "namespace WHERE" + made_by_user(table);
}

/// `made_by_user` does not fit relations: partitioned tables and identity sequences have internal dependencies too.
std::string relations_where(std::string const& condition) {
    return std::string(
               "SELECT format('%I.%I', n.nspname, x.relname) FROM pg_class x JOIN pg_namespace n ON n.oid = "
               "x.relnamespace WHERE") +
           users_schema + "AND (" + condition + ")";
}

/// Returns a query for the users' objects in a system table without schemas.
std::string global_objects(std::string const& table, std::string const& name) {
    return "SELECT " + name + " FROM " + table +
           " x WHERE x.oid >= 16384 AND x.oid NOT IN (SELECT objid FROM pg_depend WHERE deptype IN ('e', 'i') AND "
           "classid = '" +
           table + "'::regclass)";
}

/// Both PhantomDB and PostgreSQL can have these.
std::vector<omission> common_omissions() {
    return {
        {"roles", "SELECT quote_ident(rolname) FROM pg_roles WHERE oid >= 16384"},
        {"other databases", R"(SELECT quote_ident(datname) FROM pg_database
            WHERE datname <> current_database() AND datname NOT IN ('template0', 'template1'))"},
        {"settings of roles and of the database",
         R"(SELECT DISTINCT split_part(unnest(setconfig), '=', 1) FROM pg_db_role_setting
            WHERE setdatabase = 0 OR setdatabase IN (SELECT oid FROM pg_database WHERE datname = current_database()))"},
        {"privileges on the database",
         "SELECT datname FROM pg_database WHERE datname = current_database() AND datacl IS NOT NULL"},
        {"default privileges of roles", "SELECT DISTINCT pg_get_userbyid(defaclrole) FROM pg_default_acl"},
        {"comment on the database", R"(SELECT datname FROM pg_database WHERE datname = current_database()
            AND shobj_description(oid, 'pg_database') <> 'default administrative connection database')"},
        {"publications", "SELECT quote_ident(pubname) FROM pg_publication"},
        {"subscriptions", R"(SELECT quote_ident(subname) FROM pg_subscription
            WHERE subdbid IN (SELECT oid FROM pg_database WHERE datname = current_database()))"},
        {"prepared transactions",
         "SELECT quote_literal(gid) FROM pg_prepared_xacts WHERE database = current_database()"},
        {"values of sequences that this role may not read",
         relations_where("CASE WHEN relkind = 'S' THEN NOT has_sequence_privilege(x.oid, 'SELECT, USAGE') END")},
        {"which columns and checks are only inherited (they load as the table's own too)",
         relations_where(
             R"(relkind = 'r' AND NOT relispartition AND (x.oid IN (SELECT attrelid FROM pg_attribute WHERE NOT attislocal
             AND NOT attisdropped) OR x.oid IN (SELECT conrelid FROM pg_constraint WHERE NOT conislocal)))")},
        {"that the triggers of foreign keys are disabled on tables (the keys load as enforced)",
         relations_where("x.oid IN (SELECT tgrelid FROM pg_trigger WHERE tgisinternal AND tgenabled = 'D')")},
        {"aggregates whose function the server does not name",
         named_objects("pg_proc", "pro") +
             "AND x.oid IN (SELECT aggfnoid::oid FROM pg_aggregate WHERE aggtransfn::oid = 0)"},
    };
}

std::vector<omission> phantomdb_omissions() {
    return {
        {"sagas", "SELECT saga FROM phantom.saga_definitions"},
        {"goals of the cluster", "SELECT goal FROM phantom.goals WHERE stated"},
        {"past changes in the feeds of tables", "SELECT relation::text FROM phantom.feeds WHERE changes > 0"},
        {"rejected changes of subscriptions", "SELECT DISTINCT subscription FROM phantom.rejected_changes"},
    };
}

std::vector<omission> postgres_omissions() {
    return {
        {"extensions", "SELECT extname FROM pg_extension WHERE extname NOT IN (" + known_extensions() + ")"},
        {"ordered-set aggregates",
         named_objects("pg_proc", "pro") + "AND x.oid IN (SELECT aggfnoid FROM pg_aggregate WHERE aggkind <> 'n')"},
        {"window functions", named_objects("pg_proc", "pro") + "AND prokind = 'w'"},
        {"foreign tables", relations_where("relkind = 'f'")},
        {"foreign servers", "SELECT srvname FROM pg_foreign_server"},
        {"foreign-data wrappers", global_objects("pg_foreign_data_wrapper", "fdwname")},
        {"rules", R"(SELECT format('%I on %I', rulename, tablename) FROM pg_rules WHERE schemaname <> 'pg_catalog')"},
        {"defaults of views", relations_where("relkind = 'v' AND x.oid IN (SELECT adrelid FROM pg_attrdef)")},
        {"UNLOGGED, OF, tablespace or replica identity of relations",
         relations_where("relpersistence = 'u' AND relkind <> 'i' OR reloftype <> 0 OR reltablespace <> 0 OR relkind = "
                         "'r' AND relreplident <> 'd'")},
        {"storage and statistics settings of columns",
         relations_where(
             R"(relkind IN ('r', 'm') AND x.oid IN (SELECT attrelid FROM pg_attribute JOIN pg_type t ON t.oid = atttypid
             WHERE attnum > 0 AND (attstattarget >= 0 OR attoptions IS NOT NULL OR attstorage <> typstorage)))")},
        {"base types", named_objects("pg_type", "typ") + "AND typtype = 'b'"},
        {"canonical functions and operator classes of range types",
         named_objects("pg_type", "typ") +
             R"(AND x.oid IN (SELECT rngtypid FROM pg_range JOIN pg_opclass o ON o.oid = rngsubopc
             WHERE rngcanonical::oid <> 0 OR NOT opcdefault))"},
        {"operator classes", named_objects("pg_opclass", "opc")},
        {"conversions", named_objects("pg_conversion", "con")},
        {"text search parsers", named_objects("pg_ts_parser", "prs")},
        {"text search templates", named_objects("pg_ts_template", "tmpl")},
        {"event triggers", global_objects("pg_event_trigger", "evtname")},
        {"languages", global_objects("pg_language", "lanname")},
        {"access methods", global_objects("pg_am", "amname")},
        {"comments on large objects", "SELECT objoid FROM pg_description WHERE classoid = 2613"},
        {"security labels", "SELECT objname FROM pg_seclabels"},
        {"comments on collations",
         named_objects("pg_collation", "coll") + "AND obj_description(x.oid, 'pg_collation') IS NOT NULL"},
        {"comments on attributes of types",
         relations_where("relkind = 'c' AND x.oid IN (SELECT objoid FROM pg_description WHERE objsubid > 0)")},
    };
}

/// A list that is too long for a terminal is cut.
std::string short_list(std::vector<std::string> names) {
    constexpr std::size_t most = 300;
    std::sort(names.begin(), names.end());
    std::string list;
    for (std::string const& name : names) {
        if (!list.empty() && list.size() + name.size() > most) return list + ", ...";
        list += (list.empty() ? "" : ", ") + name;
    }
    return list;
}

}  // namespace

std::vector<std::string> find_omissions(target& from, bool with_privileges) {
    std::vector<omission> kinds = is_phantomdb(from) ? phantomdb_omissions() : postgres_omissions();
    for (omission& common : common_omissions()) kinds.push_back(std::move(common));
    if (!with_privileges) {
        kinds.push_back({"owners and privileges, which --privileges adds", objects_with_privileges});
        kinds.push_back({"policies that need roles, which --privileges adds",
                         "SELECT format('%I on %I', polname, relname)" + policies_of_tables(true)});
    }
    std::vector<std::string> lines;
    for (omission const& kind : kinds) {
        std::vector<std::string> names;
        try {
            all_or_nothing(from, [&] {
                query(from, kind.names,
                      [&](std::vector<cell> const& cells) { names.push_back(cells[0].value_or("")); });
            });
        } catch (report const& failure) {
            if (from.transaction_status() != 'T' || failure.code == "57014") throw;
            // An older server lacks the tables and columns that describe what it cannot have.
            if (failure.code != "42P01" && failure.code != "42703")
                lines.push_back(kind.kind + ", if there are any (" + failure.message + ")");
            continue;
        }
        if (!names.empty())
            lines.push_back(kind.kind + " (" + std::to_string(names.size()) + "): " + short_list(names));
    }
    return lines;
}

}  // namespace phantomsql
