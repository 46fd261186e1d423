#pragma once

#include <phantomdb/env/memory_gauge.hpp>
#include <phantomdb/server/http/api.hpp>
#include <phantomdb/server/http/json.hpp>
#include <phantomdb/server/http/node_queries.hpp>
#include <phantomdb/server/http/result_lines.hpp>
#include <phantomdb/server/statement_log.hpp>
#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/session/prepared_statement.hpp>
#include <phantomdb/sql/shards/node_questions.hpp>

#include <chrono>
#include <future>

namespace phantomdb::server::http {

namespace {

/// An answer is held in memory on both nodes.
constexpr std::size_t node_answer_limit_mb = 16;
constexpr std::chrono::seconds node_query_limit{10};

std::string error_line(error const& failure) { return boost::json::serialize(error_json(failure)) + '\n'; }

sql::session_options node_session_options(sql::instance const& store, boost::json::object const& request) {
    auto const role = store.shared().catalog.current()->role(request.at("role").to_number<schema::object_id>());
    if (!role) throw error(errc::invalid_authorization, "the role no longer exists");
    sql::session_options options;
    options.user = role->name;
    options.database = request.at("database").as_string();
    options.application_name = "node query";
    if (auto const* const claims = request.if_contains("claims"); claims != nullptr && !claims->as_string().empty()) {
        auto const identity = std::make_shared<sql::client_identity>();
        identity->claims = claims->get_string();
        options.identity = identity;
    }
    // The sender's session already counts against the limits on connections, and it sends one query at a time.
    options.is_worker = true;
    options.settings = {{"phantomdb.read_consistency", "local"},
                        {"default_transaction_read_only", "on"},
                        {"default_transaction_isolation", "read committed"},
                        {"search_path", "pg_catalog"},
                        {"datestyle", "iso"}};
    if (role->superuser) options.settings.emplace_back("phantomdb.track_statements", "off");
    return options;
}

std::string run_node_statement(sql::session& session, boost::json::object const& request) {
    env::memory_gauge::begin_statement();
    std::string_view const text = request.at("sql").as_string();
    auto const statement = session.prepare(text, {});
    if (!session.describe(*statement).returns_rows)
        throw error(errc::feature_not_supported, "only a statement that returns rows can run on other nodes");
    // A procedure can commit, and then begin a transaction that writes.
    if (statement->node().is("CallStmt"))
        throw error(errc::feature_not_supported, "a procedure cannot run on other nodes");
    std::string lines;
    json_lines_sink sink(session, 0, [&](std::string_view piece, bool) {
        if (lines.append(piece).size() <= node_answer_limit_mb << 20) return;
        throw error(errc::program_limit_exceeded,
                    "the result of a node exceeds " + std::to_string(node_answer_limit_mb) + " MB")
            .with_hint("Select fewer rows, or connect to that node.");
    });
    run_with_parameters(session, text, request.at("parameters").as_array(), sink);
    sink.finish();
    return lines;
}

/// Logs the first error in the answers. A node that is unavailable has an alert of its own.
void log_node_failure(event_log& log, sql::monitor::log_subject const& sender, std::string_view text,
                      std::string_view lines) {
    constexpr std::string_view mark = "\n{\"error\":";
    for (std::size_t at = lines.find(mark); at != std::string_view::npos; at = lines.find(mark, at + 1)) {
        std::string_view const rest = lines.substr(at + 1);
        boost::json::object const fields = boost::json::parse(rest.substr(0, rest.find('\n'))).at("error").as_object();
        std::string_view const code = fields.at("sqlstate").as_string(), message = fields.at("message").as_string();
        if (code == errc::cannot_connect_now.view()) continue;
        log.write(log_level::info, "node query failed", sender,
                  {{"sqlstate", code},
                   {"message",
                    sql::monitor::may_hold_password(text) ? "<of a statement that mentions a password>" : message}});
        return;
    }
}

}  // namespace

node_queries::node_queries(sql::instance& store) : store_(store) {
    sql::answer_node_questions(store_, [this](std::string_view question, mvcc::interrupt const& cancel) {
        return run_here(question, cancel);
    });
}

node_queries::~node_queries() {
    stop();
    sql::answer_node_questions(store_, nullptr);
}

std::string node_queries::run(node_query const& query, std::optional<std::uint64_t> only) {
    std::string const question = boost::json::serialize(boost::json::object{{"role", query.role},
                                                                            {"database", query.database},
                                                                            {"sql", query.sql},
                                                                            {"parameters", query.parameters},
                                                                            {"claims", query.claims}});
    if (store_.replica() == nullptr) {
        if (only) throw error(errc::undefined_object, "this server is not part of a cluster");
        return "{\"node\":null}\n" + run_here(question, stopping_);
    }
    std::string lines;
    for (sql::node_answer const& answer : sql::ask_nodes(store_, question, only, stopping_)) {
        lines += "{\"node\":" + std::to_string(answer.node) + "}\n";
        lines += answer.failure ? error_line(*answer.failure) : answer.body;
    }
    return lines;
}

std::string node_queries::run_here(std::string_view question, mvcc::interrupt const& cancel) {
    try {
        stopping_.check();
        boost::json::object const request = boost::json::parse(question).as_object();
        sql::session session(store_, node_session_options(store_, request));
        // The statement has its own thread, so that this one can end it when the sender gives up or the server stops.
        auto lines = std::async(std::launch::async, [&] { return run_node_statement(session, request); });
        auto const deadline = std::chrono::steady_clock::now() + node_query_limit;
        while (lines.wait_for(std::chrono::milliseconds(20)) != std::future_status::ready) {
            if (cancel.is_raised() || stopping_.is_raised()) session.terminate();
            if (std::chrono::steady_clock::now() < deadline) continue;
            session.terminate();
            throw error(errc::query_canceled,
                        "the query took more than " + std::to_string(node_query_limit.count()) + " seconds");
        }
        return lines.get();
    } catch (error const& failure) {
        return error_line(failure);
    }
}

void serve_nodes(api_call const& call) {
    logins::lease lease(call.sessions, call.head.token, call.talk.wire());
    json_body const body(call.talk, {"sql", "parameters", "node"});
    node_query query{call.sessions.credential_of(call.head.token).role.id,
                     std::string(lease.session().log_subject().database),
                     body.text("sql"),
                     {}};
    if (auto const* const parameters = body.find("parameters")) {
        if (!parameters->is_array()) json_body::reject("parameters", "must be an array");
        query.parameters = parameters->get_array();
    }
    query.claims = call.sessions.credential_of(call.head.token).identity.claims;
    std::optional<std::uint64_t> only;
    if (body.find("node")) only = body.count("node", 0);
    // The sender logs the query, because only its log can name the client's session.
    sql::monitor::log_subject sender = lease.session().log_subject();
    sender.statement_id = 0;  // These are of the session's own last statement.
    sender.trace_id = {};
    if (lease.session().setting("log_statement") == "all")
        call.context.log.write(log_level::info, "statement", sender, {{"statement", loggable(query.sql)}});
    std::string const lines = call.nodes.run(query, only);
    log_node_failure(call.context.log, sender, query.sql, lines);
    lease.release();
    call.talk.respond(status::ok, json_lines_type, lines);
}

}  // namespace phantomdb::server::http
