/// @file Defines `logins`: the sessions of HTTP clients, each found by its token.
///
/// A token is 256 random bits, of which only the hash is kept. Its session ends, and its transaction is rolled back:
/// 1. at a logout, and by pg_terminate_backend;
/// 2. 8 hours after the password was shown;
/// 3. after 30 minutes without a request, or sooner where the idle timeouts of the session say so;
/// 4. when the role is dropped or may log in no more, and when its password changes or expires;
/// 5. if it was let in without a password, as soon as the server asks for passwords or gets rules;
/// 6. when the OAuth token that it logged in with expires.
#pragma once

#include <phantomdb/env/repeating_task.hpp>
#include <phantomdb/server/connection.hpp>
#include <phantomdb/sql/access/rules.hpp>
#include <phantomdb/sql/scram_verifier.hpp>

#include <chrono>
#include <map>
#include <memory>
#include <mutex>

namespace phantomdb::server::http {

/// What a client has proved. Sessions that are opened with a token inherit it.
struct credential {
    schema::role_descriptor role;
    bool showed_password = false;
    std::chrono::steady_clock::time_point since = std::chrono::steady_clock::now();
    std::optional<sql::access::hba_rule> rule{};
    sql::client_identity identity{};
};

/// Thread-safe. Whatever takes a token throws 401 where that is not valid.
class logins {
    struct entry;

public:
    explicit logins(server_context& context) : context_(context) {}
    /// No lease may be left.
    ~logins();

    /// The use of a session for one request; 409 while another request has it. The statement is cancelled if `client` goes away.
    class lease {
    public:
        lease(logins& all, std::string_view token, transport& client);
        ~lease();
        lease(lease const&) = delete;
        lease& operator=(lease const&) = delete;

        sql::session& session() const;
        /// Before the last bytes of the response, after which the client may ask again at once.
        void release();

    private:
        logins& all_;
        std::shared_ptr<entry> entry_;
    };

    /// Starts a session and returns its token. Throws what the session's constructor throws, and 53300.
    std::string open(credential proof, peer_address const& peer, std::string server_address,
                     sql::session_options options);
    credential credential_of(std::string_view token);
    void cancel(std::string_view token);
    /// With a `grace`, the session goes on if it is used within that time: a page cannot tell being closed from being reloaded.
    void close(std::string_view token, std::chrono::seconds grace);
    /// Stops all statements for good, and opens no more sessions.
    void terminate_all();

private:
    // These two with the mutex held.
    std::shared_ptr<entry> const& find(std::string_view token) const;
    bool is_valid(entry const& login) const;
    void sweep();

    server_context& context_;
    std::mutex mutex_;
    std::map<sql::sha256_digest, std::shared_ptr<entry>> entries_;
    bool is_stopping_ = false;
    env::repeating_task sweeper_;  ///< from the first login on
};

}  // namespace phantomdb::server::http
