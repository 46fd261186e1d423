/// @file Defines `send_plain_request`, which sends one HTTP request without TLS or a proxy.
///
/// The health check and the export of spans use it instead of `http_client`, because they must work without libcurl.
#pragma once

#include <phantomdb/env/address.hpp>

#include <chrono>
#include <string>
#include <string_view>

namespace phantomdb::net {

struct plain_request {
    env::host_and_port server;
    std::string_view host_header, path;
    std::string_view json_body{};         ///< A request with a body is a POST, and any other is a GET.
    std::chrono::milliseconds timeout{};  ///< The timeout covers everything after the name is resolved.
    /// With this flag, the client reads up to 16 KiB until the server closes the connection. Otherwise it stops after the
    /// status line.
    bool reads_body = false;
};

struct plain_response {
    int status = 0;  ///< The status is 0 if no HTTP response arrived, and `failure` then gives the reason.
    std::string body{}, failure{};
};

/// Uses a new connection, and blocks the calling thread.
plain_response send_plain_request(plain_request const& request);

}  // namespace phantomdb::net
