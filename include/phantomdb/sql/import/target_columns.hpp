/// @file Defines `import_columns_query`: how the shell and the console learn the columns of a table that a file goes into.
#pragma once

#include <string>

namespace phantomdb::sql {

/// A query for name and type of each column that takes values. Domains are resolved, as the base type decides how a date or number is
/// read. `table_literal` is the table's name as a quoted SQL string. No rows if there is no such table.
inline std::string import_columns_query(std::string const& table_literal) {
    return R"(
        WITH RECURSIVE c (place, name, type, modifier) AS (
            SELECT attnum, attname, atttypid, atttypmod FROM pg_catalog.pg_attribute
            WHERE attnum > 0 AND NOT attisdropped AND attgenerated = '' AND attrelid = pg_catalog.to_regclass()" +
           table_literal + R"()
            UNION ALL
            SELECT place, name, t.typbasetype, t.typtypmod FROM c JOIN pg_catalog.pg_type t ON t.oid = type WHERE t.typtype = 'd')
        SELECT name, pg_catalog.format_type(type, modifier) FROM c JOIN pg_catalog.pg_type t ON t.oid = type
        WHERE t.typtype <> 'd' ORDER BY place)";
}

}  // namespace phantomdb::sql
