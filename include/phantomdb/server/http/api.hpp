/// @file Defines the routes below /api/. docs/reference/http.md says what each takes and gives.
#pragma once

#include <phantomdb/server/http/channel.hpp>
#include <phantomdb/server/http/logins.hpp>

#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::server::http {

class node_queries;

/// A request that has passed the checks of Host, Origin, TLS and media type.
struct api_call {
    server_context& context;
    logins& sessions;
    node_queries& nodes;
    channel& talk;
    request const& head;
    peer_address const& peer;
};

// Each responds, or throws before it has begun to.
void serve_login(api_call const& call);
void serve_logout(api_call const& call);
void serve_query(api_call const& call);
void serve_nodes(api_call const& call);
void serve_cancel(api_call const& call);
void serve_complete(api_call const& call);
void serve_import(api_call const& call);

/// Runs a script and returns its rows as text, NULL as "".
std::vector<std::vector<std::string>> text_rows(sql::session& session, std::string_view script);

}  // namespace phantomdb::server::http
