/// @file Defines the system tables: pg_catalog and information_schema. Private to the library.
#pragma once

#include <phantomdb/catalog/system_tables.hpp>
#include <phantomdb/exec/vector/executable.hpp>
#include <phantomdb/schema/catalog.hpp>

namespace phantomdb::sql {

class session_context;

/// What fills a system table with rows, for one session.
exec::row_producer producer_of(session_context& session, schema::table_descriptor const& table);

}  // namespace phantomdb::sql
