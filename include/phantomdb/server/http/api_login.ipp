#pragma once

#include <phantomdb/server/admission.hpp>
#include <phantomdb/server/http/api.hpp>
#include <phantomdb/server/http/json.hpp>
#include <phantomdb/server/socket_transport.hpp>
#include <phantomdb/sql/session/session_audit.hpp>

#include <thread>

namespace phantomdb::server::http {

namespace {

credential check_login(api_call const& call, std::string const& user, std::string const& password) {
    credential proof;
    proof.role =
        authenticate_role(call.context, call.peer, user, [&](std::optional<sql::scram_verifier> const& stored) {
            auto const shown = stored ? sql::scram_verifier::of(password, stored->salt, stored->iterations)
                                      : sql::scram_verifier::of(password);
            proof.showed_password = stored && sql::equal_in_constant_time(sql::bytes_of(shown.stored_key),
                                                                          sql::bytes_of(stored->stored_key));
            return proof.showed_password;
        });
    return proof;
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
        if (!proof) proof = check_login(call, options.user, password);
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
