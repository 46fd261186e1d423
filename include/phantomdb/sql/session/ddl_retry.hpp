/// @file Declares the loop that repeats a schema change after a concurrent one. Private to the library.
#pragma once

#include <functional>
#include <optional>
#include <string>

namespace phantomdb::sql {
class session_context;
}  // namespace phantomdb::sql

namespace phantomdb::sql::ddl {

/// Runs what changes the catalog, and runs it again where others have changed what it rests on before it had the locks for it.
std::optional<std::string> until_settled(session_context& session,
                                         std::function<std::optional<std::string>()> const& define);

}  // namespace phantomdb::sql::ddl
