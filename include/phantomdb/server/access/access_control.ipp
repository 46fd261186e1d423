/// @file Loads the rules, and runs the method of a client's rule.
#pragma once

#include <phantomdb/server/access/access_control.hpp>
#include <phantomdb/server/admission.hpp>
#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/reload_listeners.hpp>
#include <phantomdb/sql/tls_settings.hpp>

namespace phantomdb::server {

std::shared_ptr<access_control> make_access_control(sql::instance& store, event_log& log, bool reads_rules) {
    return std::make_shared<access_control>(store, log, reads_rules);
}

access_control::access_control(sql::instance& store, event_log& log, bool reads_rules) : store_(store), log_(log) {
    if (!reads_rules) return;
    load();
    listening_ = store.shared().reloads->add([this] {
        try {
            load();
        } catch (error const& failure) {
            log_.write(log_level::error, "authentication rules were not reloaded", {{"message", failure.message}});
        }
    });
}

void access_control::load() {
    auto loaded = sql::access::read_rules(store_.shared().configuration);
    if (!loaded && has_rules()) throw error(errc::config_file_error, "pg_hba.conf is missing");
    if (!loaded) return;
    loaded->require_valid();
    if (std::ranges::count(loaded->rules, "oauth", &sql::access::hba_rule::method) != 0)
        token_verifier::require_libraries();
    store_.shared().tickets->note_rules();
    std::lock_guard const hold(mutex_);
    rules_ = std::make_shared<sql::access::rule_set const>(std::move(*loaded));
}

std::shared_ptr<sql::access::rule_set const> access_control::rules() const {
    std::lock_guard const hold(mutex_);
    return rules_;
}

std::optional<sql::access::hba_rule> access_control::rule_for(sql::access::login_request const& client) const {
    auto const current = rules();
    if (!current) return std::nullopt;
    auto const* const rule = current->match(client, *store_.shared().catalog.current());
    if (rule == nullptr || rule->method == "reject") {
        throw error(errc::invalid_authorization,
                    std::string(rule == nullptr ? "no pg_hba.conf entry" : "pg_hba.conf rejects connection") +
                        " for host \"" + host_of(client) + "\", user \"" + client.user + "\", database \"" +
                        client.database + "\", " + (client.identity.is_encrypted() ? "SSL" : "no") + " encryption");
    }
    if (rule->options.contains("clientcert") && client.identity.serial.empty()) {
        throw error(errc::invalid_authorization,
                    store_.setting("ssl_ca_file").empty()
                        ? "client certificates can only be checked if a root certificate store is available"
                        : "connection requires a valid client certificate");
    }
    return *rule;
}

bool access_control::maps(sql::access::hba_rule const& rule, std::string const& name, std::string const& user) const {
    if (rules()->maps(rule.option("map"), name, user, *store_.shared().catalog.current())) return true;
    log_.write(log_level::warning, "authenticated name does not map to the role",
               {{"name", name}, {"user", user}, {"line", rule.place.line}});
    return false;
}

bool access_control::accepts_token(sql::access::hba_rule const& rule, sql::access::login_request& client,
                                   std::string_view token) {
    if (token.empty()) return false;  // The client asks where it gets one.
    try {
        verified_token verified = tokens_.verify(token, rule, sql::tls_policy_of(store_.shared().configuration));
        client.identity.claims = std::move(verified.claims);
        client.identity.expires_s = rule.option("outlive_token") == "1" ? 0 : verified.expires_s;
        return maps(rule, verified.name, client.user);
    } catch (error const& failure) {
        log_.write(log_level::warning, "token refused", {{"user", client.user}, {"message", failure.message}});
        return false;
    }
}

access_control::login access_control::authenticate(server_context const& context, sql::access::login_request& client,
                                                   credentials& proof) {
    auto rule = rule_for(client);
    if (client.is_authenticated) return {require_login_role(context, client.user), std::move(rule)};
    if (!rule) {
        return {authenticate_role(context, {client.address, client.is_local, client.is_on_socket_file}, client.user,
                                  [&](auto const& verifier) { return proof.knows_password(verifier, false); })};
    }
    bool is_proven = true;
    std::string kind = rule->method == "cert" ? "certificate" : "\"trust\"";
    if (rule->method == "peer") {
        kind = "Peer";
        is_proven = maps(*rule, client.identity.system_user, client.user);
    } else if (rule->method == "oauth") {
        kind = "OAuth bearer";
        if (!client.is_local && !client.identity.is_encrypted())
            throw error(errc::invalid_authorization, "OAuth bearer authentication requires TLS");
        is_proven =
            proof.shows_token(*rule, [&](std::string_view token) { return accepts_token(*rule, client, token); });
    } else if (rule->method != "cert" && rule->method != "trust") {
        kind = "password";
        require_password(context, client.user, [&](auto const& verifier) {
            return proof.knows_password(verifier, rule->method == "password");
        });
    }
    if (is_proven && rule->option("clientcert") == "verify-full")
        is_proven =
            maps(*rule, rule->option("clientname") == "DN" ? client.identity.subject : client.identity.common_name,
                 client.user);
    if (!is_proven) {
        throw error(kind == "password" ? errc::invalid_password : errc::invalid_authorization,
                    kind + " authentication failed for user \"" + client.user + '"');
    }
    return {require_login_role(context, client.user), std::move(rule)};
}

bool is_password_of(std::string_view password, std::optional<sql::scram_verifier> const& verifier) {
    auto const shown = verifier ? sql::scram_verifier::of(password, verifier->salt, verifier->iterations)
                                : sql::scram_verifier::of(password);
    return verifier &&
           sql::equal_in_constant_time(sql::bytes_of(shown.stored_key), sql::bytes_of(verifier->stored_key));
}

bool has_token_expired(std::int64_t expires_s) {
    return expires_s != 0 &&
           std::chrono::floor<std::chrono::seconds>(std::chrono::system_clock::now()).time_since_epoch().count() >=
               expires_s;
}

}  // namespace phantomdb::server
