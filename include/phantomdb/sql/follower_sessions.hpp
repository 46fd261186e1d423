/// @file Defines what the settings of a node say about sessions that begin while another node leads.
#pragma once

#include <phantomdb/sql/access/client_identity.hpp>
#include <phantomdb/sql/instance.hpp>

#include <chrono>
#include <cstdint>

namespace phantomdb::sql {

/// Whether they are passed on to it (phantomdb.on_follower), where the client says nothing else.
bool forwards_sessions(instance const& store);
/// Returns whether nobody has set `phantomdb.on_follower` for a session. Only the session's own thread may call it.
bool has_default_follower_mode(instance const& store, std::int32_t session);
/// How long to look for it (phantomdb.cluster_timeout).
std::chrono::milliseconds cluster_timeout(instance const& store);

/// Describes a client to the leader, before it is forwarded there. Returns nothing if no leader answers.
std::optional<access::ticket_reply> request_ticket(instance const& store, access::login_request const& client);

}  // namespace phantomdb::sql
