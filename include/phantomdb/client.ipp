/// @file Lists the definitions of the client. CMake's target phantomdb::client is made of them.
///
/// A program without CMake compiles this file beside phantomdb.ipp, and links OpenSSL.
#ifndef PHANTOMDB_CLIENT_IPP  // not #pragma once: a compiler may be given this file as its main one
#define PHANTOMDB_CLIENT_IPP

#include <phantomdb/client/address.ipp>
#include <phantomdb/client/change_stream.ipp>
#include <phantomdb/client/channel.ipp>
#include <phantomdb/client/connection_pool.ipp>
#include <phantomdb/client/documents.ipp>
#include <phantomdb/client/login.ipp>
#include <phantomdb/client/pool.ipp>
#include <phantomdb/client/remote_migration.ipp>
#include <phantomdb/client/remote_schema.ipp>
#include <phantomdb/client/remote_table.ipp>
#include <phantomdb/client/server_connection.ipp>
#include <phantomdb/client/server_transaction.ipp>
#include <phantomdb/client/sessions.ipp>
#include <phantomdb/client/stored_tables.ipp>
#include <phantomdb/client/text_statement.ipp>
#include <phantomdb/client/typed_client.ipp>

#endif
