/// @file Defines who may come in, for PostgreSQL's protocol and for HTTP alike. All functions are thread-safe.
#pragma once

#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/server/connection.hpp>
#include <phantomdb/sql/scram_verifier.hpp>

#include <optional>
#include <string>

namespace phantomdb::server {

/// For an address that other machines reach: 28000 while there are neither rules nor passwords.
void require_some_password(server_context const& context, std::string const& address);

/// Whether phantomdb.require_tls refuses this client a connection in clear.
bool needs_tls(server_context const& context, peer_address const& peer);

/// `role` is null where the client names a role that does not exist.
bool needs_password(server_context const& context, peer_address const& peer, schema::role_descriptor const* role);
bool password_has_expired(schema::role_descriptor const& role);

/// Returns the role, or throws 28P01 or 28000. `knows_password` is asked where a password is needed. It gets no verifier for a role
/// that is unknown or has no valid password, and must then say no in the usual time.
schema::role_descriptor authenticate_role(server_context const& context, peer_address const& peer,
                                          std::string const& user,
                                          function_ref<bool(std::optional<sql::scram_verifier> const&)> knows_password);

/// These two are its steps, which authentication rules use too.
void require_password(server_context const& context, std::string const& user,
                      function_ref<bool(std::optional<sql::scram_verifier> const&)> knows_password);
schema::role_descriptor require_login_role(server_context const& context, std::string const& user);

/// Throws `invalid_authorization` if phantomdb.require_post_quantum refuses a TCP connection.
void require_key_exchange(server_context const& context, transport const& wire);

/// Whether the node drains, and this client has to go elsewhere. The Unix socket stays open, for the operator.
bool is_shed(server_context const& context, peer_address const& peer);
/// 57P03 where `is_shed`: libpq then tries its next host.
void refuse_if_draining(server_context const& context, peer_address const& peer);

/// 53300 where all sessions are taken, or the rest is kept for superusers.
void require_session_room(server_context const& context, std::string const& user);

}  // namespace phantomdb::server
