/// @file Defines the queries whose rows are the statements that create text search dictionaries and configurations again.
#pragma once

#include "dump_programs.hpp"

#include <string>

namespace phantomsql {

inline std::string users_text_search_objects() {
    return R"(WITH objects AS (
        SELECT x.oid, 1 AS stage, 'DICTIONARY' AS kind, format('%I.%I', n.nspname, dictname) AS name, dictowner AS owner,
            format('TEMPLATE = %I.%I%s', m.nspname, tmplname, ', ' || dictinitoption) AS options,
            obj_description(x.oid, 'pg_ts_dict') AS remark
        FROM pg_ts_dict x JOIN pg_namespace n ON n.oid = dictnamespace JOIN pg_ts_template t ON t.oid = dicttemplate
            JOIN pg_namespace m ON m.oid = tmplnamespace WHERE)" +
           made_by_user("pg_ts_dict") + R"(
        UNION ALL SELECT x.oid, 2, 'CONFIGURATION', format('%I.%I', n.nspname, cfgname), cfgowner,
            format('PARSER = %I.%I', m.nspname, prsname), obj_description(x.oid, 'pg_ts_config')
        FROM pg_ts_config x JOIN pg_namespace n ON n.oid = cfgnamespace JOIN pg_ts_parser p ON p.oid = cfgparser
            JOIN pg_namespace m ON m.oid = prsnamespace WHERE)" +
           made_by_user("pg_ts_config") + ") ";
}

inline std::string text_search_statements() {
    return users_text_search_objects() + R"(
        SELECT format('CREATE TEXT SEARCH %s %s (%s);', kind, name, options), stage FROM objects
        UNION ALL SELECT format('ALTER TEXT SEARCH CONFIGURATION %s ADD MAPPING FOR %I WITH %s;', name, t.alias,
            string_agg(format('%I.%I', nspname, dictname), ', ' ORDER BY mapseqno)), 3
        FROM objects o JOIN pg_ts_config c ON c.oid = o.oid AND stage = 2 JOIN pg_ts_config_map ON mapcfg = c.oid
            JOIN ts_token_type(cfgparser) t ON tokid = maptokentype JOIN pg_ts_dict d ON d.oid = mapdict
            JOIN pg_namespace n ON n.oid = dictnamespace GROUP BY name, t.alias
        UNION ALL SELECT format('COMMENT ON TEXT SEARCH %s %s IS %L;', kind, name, remark), 4 FROM objects
        WHERE remark IS NOT NULL ORDER BY 2, 1)";
}

inline std::string text_search_owners() {
    return users_text_search_objects() +
           "SELECT format('ALTER TEXT SEARCH %s %s OWNER TO %I;', kind, name, pg_get_userbyid(owner)) FROM objects "
           "ORDER BY 1";
}

}  // namespace phantomsql
