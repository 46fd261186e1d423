/// @file The way in to SQL from C++: strings beside typed queries, a server inside of the program, backup and check.
///
///     auto data = pdb::instance::open("store.phantom");  // once; copies share it
///     pdb::database<store> db(data);                     // typed (phantomdb.hpp)
///     pdb::connection sql(data);                         // SQL strings
///     auto psql = pdb::serve(data);                      // psql and drivers
///     pdb::backup(data, "store.backup");                 // meanwhile all of that goes on
///
/// Link phantomdb::sql.
#pragma once

#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wsign-conversion"  // as in phantomdb.hpp

#include <phantomdb/phantomdb.hpp>
#include <phantomdb/server/program_node.hpp>
#include <phantomdb/server/serve.hpp>
#include <phantomdb/sql/composed_query.hpp>
#include <phantomdb/sql/connection.hpp>
#include <phantomdb/sql/upkeep.hpp>
#include <phantomdb/value/text_forms.hpp>

#pragma GCC diagnostic pop
