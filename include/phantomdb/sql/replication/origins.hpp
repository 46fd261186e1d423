/// @file Declares the operations on replication origins. Private to the library.
///
/// Only the leader changes origins, and it records their holders in memory. A name is created and dropped with the
/// session's transaction. As in PostgreSQL, setting up, advancing and dropping an origin change its progress at once.
#pragma once

#include <phantomdb/sql/session/core.hpp>

#include <span>

namespace phantomdb::sql::replication {

/// Answers a function of query/function_origin_list.hpp. The caller has checked the privilege.
nullable_datum call_origin_function(session_core& session, function_id which, std::span<nullable_datum const> arguments,
                                    arena& memory);

/// Adds the progress of the session's origin to a transaction that is about to commit, unless it has only read.
/// Throws `object_not_in_prerequisite_state` if the leader has changed since the origin was set up.
void record_origin_progress(session_core& session);
/// Lets other sessions use the origin that this one has set up.
void release_origin(session_core& session);

}  // namespace phantomdb::sql::replication
