/// @file Includes the embedding API: schemas, typed queries, documents, databases. SQL and the server are apart (sql/, server/).
#pragma once

// Parts of a query are numbered by `int`, with -1 for none, and index arrays so. The program's own code keeps its warnings.
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wsign-conversion"

#include <phantomdb/base/config.hpp>
#include <phantomdb/database/database.hpp>
#include <phantomdb/database/text.hpp>
#include <phantomdb/query/dsl_functions.hpp>
#include <phantomdb/query/shaped_results.hpp>
#include <phantomdb/query/table_predicates.hpp>
#include <phantomdb/query/verbs.hpp>
#include <phantomdb/query/views.hpp>
#include <phantomdb/query/windows.hpp>
#include <phantomdb/query/write_verbs.hpp>
#include <phantomdb/schema/document.hpp>
#include <phantomdb/schema/enum_column.hpp>
#include <phantomdb/schema/table.hpp>

#ifdef PHANTOMDB_HAS_CLIENT  // The target phantomdb::client defines it, so that the queries of all files can run on a server.
#include <phantomdb/database/remote_query.hpp>
#endif

#pragma GCC diagnostic pop
