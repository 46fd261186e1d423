/// @file Defines `serve`: psql and every driver of PostgreSQL look into the running program.
///
///     auto data = pdb::instance::open("store.phantom");
///     auto psql = pdb::serve(data, {.addresses = {"127.0.0.1:5433"}});
///     // psql -h 127.0.0.1 -p 5433 -U postgres, until `psql` is destroyed
///     auto console = pdb::serve(data, {.http = "127.0.0.1:8432"});
#pragma once

#include <phantomdb/database/database.hpp>
#include <phantomdb/sql/instance.hpp>

#include <cstddef>
#include <filesystem>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace phantomdb {

struct serve_options {
    std::vector<std::string> addresses{"127.0.0.1:0"};  ///< `host:port`, `[v6]:port`; port 0: any free one
    std::filesystem::path socket_folder{};              ///< where `.s.PGSQL.<port>` goes; empty: no Unix socket
    std::size_t max_connections = 100;
    std::filesystem::path certificate{}, key{};  ///< PEM files for TLS; empty: none
    bool logs = false;                           ///< what happens to connections, on standard error
    std::string http{};  ///< `host:port` for the console, probes and metrics (docs/operations/console.md); empty: none
    std::vector<std::string> http_names{};  ///< names by which browsers may call it, beside localhost
    std::string metrics{};                  ///< `host:port` for /health, /ready and /metrics alone; empty: none
};

/// A server on threads of its own, from its making to its end; the end tells its clients (57P01) and waits for them. Clients from this
/// machine need no password until a role has one, those from elsewhere always.
class running_server {
public:
    running_server(sql::instance data, serve_options const& options);
    running_server(running_server&&) noexcept;
    running_server& operator=(running_server&&) noexcept;
    ~running_server();

    /// The port of the first address, and all addresses, for people.
    int port() const;
    std::vector<std::string> const& addresses() const;
    /// As `http://127.0.0.1:8432/`; empty where the options name no such address.
    std::string const& console_url() const;
    std::string const& metrics_url() const;

private:
    struct state;
    std::unique_ptr<state> state_;
};

/// 58030 where an address can't be listened on; 28000 for one beyond this machine while no role has a password, and for
/// a console there without a certificate.
inline running_server serve(sql::instance data, serve_options const& options = {}) {
    return running_server(std::move(data), options);
}
/// The same of what a typed database has open.
template <class Schema>
running_server serve(database<Schema> const& db, serve_options const& options = {}) {
    return running_server(sql::instance::join(db.shared_directory()), options);
}

}  // namespace phantomdb
