/// @file Defines the descriptors of the stored catalog, by including the header of each kind of object. Code that needs
/// one kind includes that header alone.
///
/// Descriptors are plain values. A `catalog` (schema/catalog.hpp) holds them immutably and shared: whoever has a
/// `std::shared_ptr<table_descriptor const>` may read it from any thread for as long as it likes; a change makes a new one.
#pragma once

#include <phantomdb/schema/database_descriptor.hpp>
#include <phantomdb/schema/role_descriptor.hpp>
#include <phantomdb/schema/sequence_descriptor.hpp>
#include <phantomdb/schema/table_descriptor.hpp>
#include <phantomdb/schema/type_descriptor.hpp>
#include <phantomdb/schema/view_descriptor.hpp>
