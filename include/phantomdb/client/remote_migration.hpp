/// @file Defines how opening compares a program's schema with a server's catalog. Private to the client.
#pragma once

#include <phantomdb/client/connection_pool.hpp>
#include <phantomdb/client/stored_tables.hpp>

#include <memory>

namespace phantomdb::client {

/// Adds what is missing if the options request a migration, in one transaction. Throws as `migrate` and `bind_schema` do
/// for a directory, and then changes nothing. Returns the tables as they are afterwards.
stored_schema open_schema(std::shared_ptr<connection_pool> const& pool, open_options const& options,
                          array_view<table_shape const*> shapes);

}  // namespace phantomdb::client
