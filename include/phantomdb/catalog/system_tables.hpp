/// @file Defines `add_system_tables`. Private to the library.
#pragma once

#include <phantomdb/schema/catalog.hpp>

namespace phantomdb::sql {

/// Adds the system schemas with their tables and views. They are in no store.
void add_system_tables(schema::catalog_edit& edit);

}  // namespace phantomdb::sql
