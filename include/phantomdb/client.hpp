/// @file Lets `open` take the URL of a server or a cluster. Link phantomdb::client.
///
///     auto db = pdb::open<shop>("postgresql://app@db1,db2,db3/shop");
///
/// It also includes the calls that need no schema: SQL text in retried transactions, documents as JSON, and changes.
#pragma once

#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wsign-conversion"  // as in phantomdb.hpp

#include <phantomdb/client/change_stream.hpp>
#include <phantomdb/client/documents.hpp>
#include <phantomdb/client/pool.hpp>
#include <phantomdb/database/remote_query.hpp>
#include <phantomdb/phantomdb.hpp>

#pragma GCC diagnostic pop
