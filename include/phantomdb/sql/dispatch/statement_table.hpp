/// @file Declares the table that says how each kind of statement runs. Private to the library.
#pragma once

#include <phantomdb/sql/parse/ast.hpp>
#include <phantomdb/sql/session/command_class.hpp>
#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/sql/session/prepared_statement.hpp>

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

namespace phantomdb::sql {

/// The arguments of a handler. They are borrowed for the call.
struct statement_call {
    session_core& session;
    prepared_statement const& prepared;
    std::span<nullable_datum const> parameters;
    result_sink* sink;  ///< Null for an element of CREATE SCHEMA, which returns no rows.
};

/// What a statement does with the database. On a cluster, this decides what it waits for before it runs.
enum class data_access : std::uint8_t {
    local,   ///< It concerns only the session or this node.
    reads,   ///< It reads, or it runs queries that say for themselves whether they write.
    writes,  ///< It writes rows or takes locks.
    ddl,     ///< It changes the catalog, and runs again if concurrent DDL has changed what it depends on.
};

struct statement_entry {
    std::string_view node;  ///< The kind of the parse node.
    std::string_view form;  ///< An object type or a variant of the node. If empty, the entry serves all other forms.
    std::string (*handler)(statement_call const&);  ///< It returns the command tag.
    command_class group = command_class::ddl;
    data_access access = data_access::ddl;
    bool takes_snapshot = true;  ///< After the statement, a transaction cannot change its isolation level.
};

/// Returns the entry of a statement. For an unsupported statement, its handler throws `feature_not_supported`.
statement_entry const& entry_of(ast statement);

/// Runs a statement that is no query, within the current transaction, and returns its command tag.
std::string run_entry(statement_entry const& entry, statement_call const& call);

/// Calls `change` until no concurrent DDL interferes, and keeps the meaning of stored views and routines.
std::string run_schema_change(session_context& session, ast statement, function_ref<std::string()> change);

}  // namespace phantomdb::sql
