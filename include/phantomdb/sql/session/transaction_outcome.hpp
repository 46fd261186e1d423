/// @file Defines what a client can learn of a transaction whose COMMIT was not answered. Private to the library.
///
///     begin; …; select phantom.transaction_id();  -- keep it
///     commit;                                     -- the connection breaks
///     select phantom.transaction_status('…');     -- on another one: committed, in progress, aborted, or null: too long ago
///
/// instance/system/outcome_records.hpp says how.
#pragma once

#include <phantomdb/instance/system/outcome_records.hpp>
#include <phantomdb/schema/store_keys.hpp>
#include <phantomdb/sql/session/core.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace phantomdb::sql {

/// The id of the session's transaction, from the first time it is asked for. 25006 where it cannot write.
std::string transaction_id_of(session_context& session);
/// Has the session's transaction leave its record, if it was asked for its id: the last thing before it commits.
void record_outcome(session_context& session);
/// What became of a transaction. Nothing where that is not known any more; 22P02 for what is no id; 25006 and 57P03 on a node
/// that cannot say.
std::optional<std::string> transaction_status_of(session_core& session, std::string_view id);

}  // namespace phantomdb::sql
