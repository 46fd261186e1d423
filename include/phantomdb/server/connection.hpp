/// @file Defines `connection`, one client from its first byte to its last, and `server_context`, what connections share.
///
///     first message ─ SSLRequest ──► 'S' and TLS, or 'N' ─┐
///           ▲      ─ GSSENCRequest ► 'N' ─────────────────┤
///           └──────────────────────────────────────────────┘
///                   ─ CancelRequest ► cancel, close
///                   ─ start-up ──────► authentication ► session ► conversation ► close
#pragma once

#include <phantomdb/server/conversation.hpp>
#include <phantomdb/server/event_log.hpp>
#include <phantomdb/server/forwarding.hpp>
#include <phantomdb/server/session_registry.hpp>
#include <phantomdb/server/transport.hpp>
#include <phantomdb/sql/instance.hpp>
#include <phantomdb/sql/scram_verifier.hpp>

#include <atomic>
#include <chrono>
#include <memory>
#include <mutex>
#include <optional>
#include <string>

namespace phantomdb::server {

/// Who must show a password. Clients from beyond this machine must, whatever is chosen.
enum class authentication : std::uint8_t {
    automatic,  ///< local clients (loopback, Unix socket) once any role has a password
    trust,      ///< nobody local
    scram,      ///< everybody
};

/// Where browsers find the console.
struct console_place {
    std::string url;  ///< empty: there is none
    bool is_loopback = true;
};

class access_control;  // server/access/access_control.hpp
std::shared_ptr<access_control> make_access_control(sql::instance& store, event_log& log, bool reads_rules = true);

/// What all connections of a server share. Outlives them.
struct server_context {
    sql::instance& store;
    event_log& log;
    authentication who_must_authenticate = authentication::automatic;
    conversation_options options{};
    session_registry sessions;
    server_counters counters;
    std::string mock_secret;  ///< makes the salts of roles that don't exist
    forwarded_connections forwarded{};
    console_place console{};
    fault_source* faults = nullptr;  ///< of `phantomd --faults`
    std::shared_ptr<access_control> access = make_access_control(store, log);
};

/// Where a client comes from.
struct peer_address {
    std::string text;    ///< for logs: "127.0.0.1:40000" or "unix"
    bool local = false;  ///< loopback or Unix socket
    bool on_socket_file = false;
};

/// One client. `serve` runs on a thread of its own and blocks there; the rest comes from any thread.
class connection {
public:
    connection(server_context& context, std::unique_ptr<transport> wire, peer_address peer);
    ~connection();

    /// The whole life of the connection. Throws nothing.
    void serve() noexcept;

    /// Ends the connection politely: a running statement stops, the client is told 57P01.
    void stop();
    /// Breaks the connection: what waits on the client returns at once.
    void cut();
    /// Ends the connection with 57P01, once nothing runs, if it was made to a node that led its cluster and `leads` no more: its
    /// client looks for the new leader then.
    void end_where_deposed(bool leads);
    /// Does the same for a connection that was made to the leader and has `serve` only by default. The node has been
    /// without a leader for long, and the client's pool may find one elsewhere.
    void end_as_cut_off();
    /// Ends the connection with 57P01 if the node drains and the session is between transactions.
    void end_if_shed();
    /// Ends the session once the token that it logged in with has expired.
    void end_if_token_expired();
    /// Ends the session if the client has been gone since the call before, so that nothing runs on for nobody. From one thread.
    void end_if_abandoned();
    /// How long the client has been at it without having authenticated; nothing once it has.
    std::optional<std::chrono::steady_clock::duration> handshake_time() const;

private:
    /// All up to ReadyForQuery. Nothing if the connection is over by then.
    std::optional<sql::session_options> start();
    std::optional<startup_message> read_first_messages();
    /// 28000 for a connection in clear where the server wants TLS.
    void require_tls() const;
    /// Sets `client_` from the connection, or from the ticket of a node that forwards it.
    void identify_client(startup_message const& message);
    void authenticate(bool is_forwarded);
    /// If what could not be read as a start-up is a browser's request, tells the browser where the console is.
    bool answer_browser();
    template <class Condition>
    void wait_while(Condition unsettled) const;
    void end_if_deposed(cluster::replica const& replica);
    void converse(sql::session_options options);
    void refuse(error const& what);
    /// Once the connection must end.
    error reason_to_end() const;
    /// Whether the client's start-up, or else the server's settings, want it to be with the node that leads.
    bool wants_leader(startup_message const& message) const;
    /// Passes the connection on if it belongs to another node; false if it belongs here.
    bool forward(startup_message const& message);
    void require_safe_hop(reached_server const& there, std::uint64_t node, std::string const& address,
                          sql::access::ticket_reply const& reply) const;

    server_context& context_;
    std::unique_ptr<transport> wire_;
    peer_address peer_;
    sql::access::login_request client_;
    std::atomic<std::int64_t> token_expires_s_{0};
    message_channel channel_;
    sql::session_options asked_;  ///< for the audit log; has a client's address once the start-up was read
    std::chrono::steady_clock::time_point const opened_ = std::chrono::steady_clock::now();
    std::atomic<bool> started_{false}, stopping_{false}, needs_leadership_{false}, needs_some_leader_{false},
        deposed_{false};
    bool was_closed_ = false;  ///< at the last `end_if_abandoned`
    std::mutex session_mutex_;
    sql::session* session_ = nullptr;  ///< guarded by `session_mutex_`
    std::atomic<bool> is_at_rest_{false}, is_shed_{false};
};

}  // namespace phantomdb::server
