/// @file Defines `access_control`, which applies a server's authentication rules, for the wire protocol and HTTP alike.
#pragma once

#include <phantomdb/server/access/tokens.hpp>
#include <phantomdb/server/connection.hpp>

namespace phantomdb::server {

/// Asks a client for its proof, in the client's protocol.
class credentials {
public:
    virtual ~credentials() = default;
    /// Without a verifier, it must say no in the usual time. With `in_clear`, the client sends the password itself.
    virtual bool knows_password(std::optional<sql::scram_verifier> const& verifier, bool in_clear) = 0;
    /// Returns what `accepts` says about the client's token.
    virtual bool shows_token(sql::access::hba_rule const& rule, function_ref<bool(std::string_view)> accepts) = 0;
};

/// The `server_context` owns it. Any thread may call it.
class access_control {
public:
    /// Throws `config_file_error` for invalid rules. After a reload with invalid rules, the earlier ones stay.
    access_control(sql::instance& store, event_log& log, bool reads_rules);

    /// Once a server has rules, it has them until it stops.
    bool has_rules() const { return rules() != nullptr; }

    struct login {
        schema::role_descriptor role;
        std::optional<sql::access::hba_rule> rule{};
    };
    /// Adds a token's claims to `client`. Throws `invalid_authorization` or `invalid_password`.
    login authenticate(server_context const& context, sql::access::login_request& client, credentials& proof);
    /// Returns the client's rule, or nothing without rules. Throws `invalid_authorization` if the rules keep it out.
    std::optional<sql::access::hba_rule> rule_for(sql::access::login_request const& client) const;

private:
    std::shared_ptr<sql::access::rule_set const> rules() const;
    void load();
    bool maps(sql::access::hba_rule const& rule, std::string const& name, std::string const& user) const;
    bool accepts_token(sql::access::hba_rule const& rule, sql::access::login_request& client, std::string_view token);

    sql::instance& store_;
    event_log& log_;
    token_verifier tokens_;
    mutable std::mutex mutex_;
    std::shared_ptr<sql::access::rule_set const> rules_;
    std::shared_ptr<void> listening_;
};

/// Returns whether the password is that of the verifier. It takes as long without one.
bool is_password_of(std::string_view password, std::optional<sql::scram_verifier> const& verifier);
bool has_token_expired(std::int64_t expires_s);

}  // namespace phantomdb::server
