/// @file Defines how the rules of a table are written down for programs without a parser (schema/expression_code.hpp).
#pragma once

#include <phantomdb/query/code_writer.hpp>
#include <phantomdb/query/ir.hpp>
#include <phantomdb/schema/descriptor.hpp>

#include <optional>
#include <string>

namespace phantomdb::sql {

class session_context;

/// Whether a table has rules that were written by a version that kept text alone.
bool lacks_codes(schema::table_descriptor const& table);

/// The table with its defaults, generated columns and CHECK conditions as code; nothing where there is nothing to write. The table is
/// that of the session's edit.
std::optional<schema::table_descriptor> with_codes(session_context& session, schema::table_descriptor const& table);

/// The condition of a domain; column 0 of the code is the value. Throws what is wrong with it.
schema::expression_code code_over_value(session_context& session, std::string const& condition, sql_type type);

}  // namespace phantomdb::sql
