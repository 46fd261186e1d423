/// @file Defines `http::service`: probes, metrics, SQL over HTTP and the console. Start here; docs/internals/server.md has the reasons.
///
///     http::service web(options, log);             // /health and /ready answer while the database opens
///     … open the database, make its context …
///     http::service::attachment serving(web, context);
#pragma once

#include <phantomdb/server/connection.hpp>
#include <phantomdb/server/socket_transport.hpp>

#include <chrono>
#include <memory>
#include <string>
#include <vector>

namespace phantomdb::server::http {

struct service_options {
    /// For all routes. The first that is free is taken; none: no console.
    std::vector<std::string> addresses{};
    bool is_optional = false;          ///< that none is free is a warning
    std::vector<std::string> names{};  ///< what `Host` may be, beside loopback and the host of the address
    std::string metrics_address{};     ///< for /health, /ready and /metrics alone; empty: none
    tls_identity const* tls = nullptr;
    std::chrono::seconds patience{60};  ///< for a client to send its request
};

/// Serves on threads of its own. `set_obstacle` is thread-safe; the rest is for one thread.
class service {
public:
    /// Listens, except for a console beyond loopback, which waits for the attachment. 58030 where it cannot; 28000 for a console
    /// beyond loopback without TLS.
    service(service_options options, event_log& log);
    ~service();

    /// While it lives the database is served; its end stops the service, which therefore may outlive the database.
    class attachment {
    public:
        /// Sets `context.console`. 28000 for a console beyond loopback while no role has a password.
        attachment(service& web, server_context& context);
        ~attachment() { web_.stop(); }
        attachment(attachment const&) = delete;
        attachment& operator=(attachment const&) = delete;

    private:
        service& web_;
    };

    /// Why /ready says 503, whatever the database says; empty: nothing. At first "starting".
    void set_obstacle(std::string reason);

    /// Empty where there is none.
    std::string const& console_url() const;
    std::string const& metrics_url() const;

    /// Ends all sessions and connections. False if some statement would not end: the database must not be closed then.
    bool stop();

private:
    struct state;
    std::unique_ptr<state> state_;
};

}  // namespace phantomdb::server::http
