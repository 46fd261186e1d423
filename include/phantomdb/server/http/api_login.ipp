#pragma once

#include <phantomdb/server/access/access_control.hpp>
#include <phantomdb/server/admission.hpp>
#include <phantomdb/server/http/api.hpp>
#include <phantomdb/server/http/json.hpp>
#include <phantomdb/server/socket_transport.hpp>
#include <phantomdb/sql/session/session_audit.hpp>

#include <thread>

namespace phantomdb::server::http {

namespace {

struct request_credentials final : credentials {
    std::string_view password, bearer;
    bool showed_password = false;

    bool knows_password(std::optional<sql::scram_verifier> const& verifier, bool) override {
        return showed_password = is_password_of(password, verifier);
    }
    bool shows_token(sql::access::hba_rule const&, function_ref<bool(std::string_view)> accepts) override {
        return accepts(bearer.empty() ? password : bearer);
    }
};

credential check_login(api_call const& call, sql::access::login_request client, std::string const& password) {
    request_credentials shown;
    shown.password = password;
    shown.bearer = call.head.token;
    auto login = call.context.access->authenticate(call.context, client, shown);
    return {.role = std::move(login.role),
            .showed_password = shown.showed_password,
            .rule = std::move(login.rule),
            .identity = std::move(client.identity)};
}

/// A session can open another one only where the rules ask for the proof that it has already given.
void require_same_rule(api_call const& call, sql::access::login_request const& client, credential const& proof) {
    auto const rule = call.context.access->rule_for(client);
    if (!rule || (proof.rule && rule->method == proof.rule->method && rule->options == proof.rule->options &&
                  client.identity.subject == proof.identity.subject))
        return;
    throw error(errc::invalid_authorization, "database \"" + client.database + "\" requires a new login");
}

}  // namespace

void serve_login(api_call const& call) {
    json_body const body(call.talk, {"user", "password", "database", "application_name"});
    std::optional<credential> proof;
    if (!body.find("user") && !call.head.token.empty()) proof = call.sessions.credential_of(call.head.token);
    sql::session_options options;
    options.user = proof ? proof->role.name : body.text("user");
    options.database = body.text("database", "postgres");
    options.application_name = body.text("application_name", "http");
    options.client_address = call.peer.text;
    std::string const password = body.text("password", "");
    // They go into logs before anybody has shown a password.
    if (options.user.size() + options.database.size() + options.application_name.size() > 1000)
        throw refusal(status::bad_request, "the names of user, database and application are too long");
    std::string token;
    try {
        sql::access::login_request const client{
            options.user, options.database, call.peer.text, call.peer.local, false, identity_of(call.talk.wire())};
        if (proof) require_same_rule(call, client, *proof);
        else proof = check_login(call, client, password);
        options.identity = std::make_shared<sql::client_identity const>(proof->identity);
        token = call.sessions.open(*proof, call.peer, local_address_of(call.talk.wire()), options);
    } catch (error const& failure) {
        ++call.context.counters.refused;
        sql::monitor::audit_refused_login(call.context.store, options, failure);
        call.context.log.write(
            log_level::warning, "connection failed",
            {{"client", call.peer.text}, {"sqlstate", failure.code.view()}, {"message", failure.message}});
        if (!proof) std::this_thread::sleep_for(std::chrono::seconds(1));  // slows guessing down
        throw;
    }
    respond_json(call.talk, {{"token", token},
                             {"user", options.user},
                             {"database", options.database},
                             {"superuser", proof->role.superuser}});
}

void serve_logout(api_call const& call) {
    json_body const body(call.talk, {"grace_seconds"});
    call.sessions.close(call.head.token,
                        std::chrono::seconds(std::min<std::size_t>(body.count("grace_seconds", 0), 3600)));
    respond_json(call.talk, {});
}

void serve_cancel(api_call const& call) {
    json_body const body(call.talk, {});
    call.sessions.cancel(call.head.token);
    respond_json(call.talk, {});
}

}  // namespace phantomdb::server::http
