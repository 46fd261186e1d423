/// @file Defines what a connection proves about its client, and how a forwarding node passes that on to the leader.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <string_view>

namespace phantomdb::sql {

struct client_identity {
    std::string tls_version, cipher, group;  ///< They are empty without TLS.
    std::int64_t cipher_bits = 0;
    /// They are empty without a verified certificate. `subject` follows RFC 2253, and `pg_stat_ssl` has the shown forms.
    std::string serial, common_name, subject, shown_subject, shown_issuer;
    std::string system_user;     ///< This user owns the other end of a Unix socket.
    std::string claims;          ///< This is the JSON of a verified token.
    std::int64_t expires_s = 0;  ///< The session ends at this Unix time, unless it is 0.

    bool is_encrypted() const { return !tls_version.empty(); }

    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & tls_version & cipher & group & cipher_bits & serial & common_name & subject & shown_subject &
            shown_issuer;
        archive & system_user & claims & expires_s;
    }
};

namespace access {

/// Describes a client that wants to log in.
struct login_request {
    std::string user, database;
    std::string address;  ///< It is "host:port" or "unix".
    bool is_local = false, is_on_socket_file = false;
    client_identity identity{};
    bool is_authenticated = false;  ///< The forwarding node has applied its own rules.

    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & user & database & address & is_local & is_on_socket_file & identity & is_authenticated;
    }
};

struct ticket_reply {
    std::string ticket;
    bool has_rules = false;
    std::set<std::string> certificates;  ///< The leader's client port shows a certificate with one of these hashes.

    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & ticket & has_rules & certificates;
    }
};

/// Holds the clients that other nodes are about to forward. A node describes its client over the authenticated link of the
/// cluster, and puts the ticket that it gets into the start-up message. Any thread may call it.
class login_tickets {
public:
    /// Takes a packed `login_request`, and returns a packed `ticket_reply`.
    std::string issue(std::string_view request);
    /// A ticket is valid once, and for half a minute.
    std::optional<login_request> redeem(std::string_view ticket);

    void note_rules();
    void note_certificate(std::string hash);

private:
    void expire();

    std::mutex mutex_;
    ticket_reply server_;
    std::map<std::string, std::pair<std::chrono::steady_clock::time_point, login_request>>
        waiting_;  // Its keys are hashes.
};

}  // namespace access

}  // namespace phantomdb::sql
