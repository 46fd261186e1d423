/// @file Declares the classes of statements, by which they are logged, counted and audited. Private to the library.
#pragma once

#include <phantomdb/sql/parse/ast.hpp>

#include <cstdint>

namespace phantomdb::sql {

enum class command_class : std::uint8_t {
    select,
    insert,
    update,
    erase,
    copy_from,
    truncate,
    transaction,
    ddl,
    privileges,      ///< DDL that changes roles, owners or privileges
    stored_setting,  ///< ALTER SYSTEM, ALTER ROLE … SET and ALTER DATABASE … SET
    other,
};

/// Looks a statement up in dispatch/statement_table.ipp. Unsupported statements count as DDL.
command_class class_of(ast statement);

}  // namespace phantomdb::sql
