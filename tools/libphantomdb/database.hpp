/// @file Defines `phantomdb_database`, the C API's handle of an open directory.
#pragma once

#include "boundary.hpp"

#include <phantomdb/sql/instance.hpp>

#include <cstdint>

/// Sessions and servers have their own copy of `data`, so the handle may be closed before them.
struct phantomdb_database {
    phantomdb::c_api::engine_user user;
    phantomdb::sql::instance data;
};

namespace phantomdb::c_api {

/// Returns a number that changes with each committed schema change.
std::uint64_t catalog_version(sql::instance const& data);

}  // namespace phantomdb::c_api
