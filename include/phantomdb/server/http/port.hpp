/// @file Defines `http::port`, which accepts HTTP connections on one address and gives each its thread.
#pragma once

#include <phantomdb/server/http/channel.hpp>
#include <phantomdb/server/socket_transport.hpp>

#include <chrono>
#include <functional>
#include <memory>
#include <string>

namespace phantomdb::server::http {

inline constexpr std::uint16_t default_port = 8432;

struct remote_end {
    std::string address;
    bool is_local = false, is_encrypted = false;
};

/// Whether `host` is `localhost` or a loopback address in digits. Asks no resolver.
bool names_loopback(std::string const& host);

/// Serves 64 connections at a time. With a certificate, a client's first byte says whether it speaks TLS. For one thread.
class port {
public:
    /// Serves one connection, on that connection's thread.
    using handler = std::function<void(channel&, remote_end const&)>;

    /// Resolves `address` (22023, 58030). `patience` is how long a client may take to send a request, or to take bytes of a response.
    port(std::string const& address, tls_identity const* tls, std::chrono::seconds patience, handler serve);
    ~port();

    bool is_loopback() const;
    /// Whether the address is all of this machine's, as 0.0.0.0 is.
    bool is_wildcard() const;
    /// Listens and serves from now on, and returns the port's number. Throws 58030.
    std::uint16_t open();
    /// Ends all connections. False if a handler has not returned after some seconds: what it uses must not be destroyed then.
    bool close();

private:
    struct state;
    std::unique_ptr<state> state_;
};

}  // namespace phantomdb::server::http
