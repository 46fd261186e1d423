#pragma once

#include <phantomdb/base/config.hpp>
#include <phantomdb/cluster/replica.hpp>
#include <phantomdb/env/address.hpp>
#include <phantomdb/env/memory_gauge.hpp>
#include <phantomdb/server/admission.hpp>
#include <phantomdb/server/http/api.hpp>
#include <phantomdb/server/http/console_files.hpp>
#include <phantomdb/server/http/json.hpp>
#include <phantomdb/server/http/node_queries.hpp>
#include <phantomdb/server/http/port.hpp>
#include <phantomdb/server/http/probes.hpp>
#include <phantomdb/server/http/service.hpp>

#include <algorithm>
#include <cctype>

namespace phantomdb::server::http {

namespace {

struct api_route {
    std::string_view path;
    void (*serve)(api_call const&);
    /// Never a type that a form can send: for any other, browsers ask first, and get no permission.
    std::string_view media_type = "application/json";
};

constexpr api_route api_routes[] = {
    {"/api/login", serve_login},       {"/api/logout", serve_logout},
    {"/api/query", serve_query},       {"/api/cancel", serve_cancel},
    {"/api/complete", serve_complete}, {"/api/import", serve_import, "application/octet-stream"},
    {"/api/nodes", serve_nodes},
};

status status_of(error const& failure) {
    if (auto const* const refused = dynamic_cast<refusal const*>(&failure)) return refused->answer;
    if (failure.code == errc::insufficient_privilege) return status::forbidden;
    auto const kind = failure.code.view().substr(0, 2);
    if (kind == "28") return status::unauthorized;
    if (kind == "53" || kind == "57") return status::unavailable;
    return kind == "58" || kind == "XX" ? status::internal_error : status::bad_request;
}

void respond_error(channel& talk, error const& failure, name_values headers = {}) {
    status const code = status_of(failure);
    if (code == status::unauthorized) headers.emplace_back("WWW-Authenticate", "Bearer");
    respond_json(talk, error_json(failure), code, headers);
}

/// Without the port and in lower case; empty where `address` is none.
std::string host_part(std::string_view address) {
    std::string host = env::parse_address(address, default_port).value_or(env::host_and_port{}).host;
    for (char& c : host) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
    return host;
}

}  // namespace

struct service::state {
    service_options options;
    event_log& log;
    std::chrono::steady_clock::time_point const began = std::chrono::steady_clock::now();
    std::string console_host, console_url, metrics_url;
    std::mutex obstacle_mutex;
    std::string obstacle = "starting";
    std::optional<logins> sessions;     ///< made before `context` is set
    std::optional<node_queries> nodes;  ///< made before `context` is set
    std::atomic<server_context*> context{nullptr};
    std::optional<port> console, metrics;

    state(service_options wanted, event_log& events) : options(std::move(wanted)), log(events) {}

    void prepare_console(std::string const& address) {
        console_host = host_part(address);
        console.emplace(address, options.tls, options.patience, [this](channel& talk, remote_end const& from) {
            converse(talk, [&](request const& head) { serve_console(talk, head, from); });
        });
        if (console->is_wildcard()) console_host = options.names.empty() ? "localhost" : options.names.front();
        if (console->is_loopback()) return open_console();
        if (options.tls != nullptr) return;
        throw error(errc::invalid_authorization,
                    "refusing to serve the console on " + address +
                        ": it can be reached from other machines, and there is no certificate")
            .with_detail("A browser sends the password itself, so the connection has to be encrypted.")
            .with_hint("Start with --tls-cert and --tls-key. For probes and Prometheus, --metrics needs neither.");
    }

    void open_console() {
        console_url = (options.tls ? "https://" : "http://") + env::text_of({console_host, console->open()}) + '/';
    }

    void choose_console() {
        for (auto const& address : options.addresses) {
            try {
                return prepare_console(address);
            } catch (error const& failure) {
                console.reset();
                if (!options.is_optional) throw;
                if (&address != &options.addresses.front()) continue;
                log.write(log_level::warning, "console port taken",
                          {{"message", failure.message}, {"next", "the next ports are tried; --http names one"}});
            }
        }
    }

    void open_metrics() {
        metrics.emplace(
            options.metrics_address, options.tls, options.patience, [this](channel& talk, remote_end const&) {
                converse(talk, [&](request const& head) {
                    if (!serve_probe(talk, head))
                        throw refusal(status::not_found, "this address serves /health, /ready, /can-stop and /metrics");
                });
            });
        metrics_url = "http://" + env::text_of({host_part(options.metrics_address), metrics->open()}) + "/metrics";
    }

    // ---- on the threads of connections ----

    void converse(channel& talk, function_ref<void(request const&)> answer) const {
        for (;;) {
            try {
                auto const head = talk.next();
                if (!head) return;
                env::memory_gauge::begin_statement();
                bool const is_api = head->path.starts_with("/api/");
                std::string const allowed = is_api ? "POST" : "GET, HEAD";
                if (is_api ? head->method == "POST" : head->method == "GET" || head->method == "HEAD") answer(*head);
                else
                    respond_error(talk, refusal(status::method_not_allowed, "this address takes " + allowed),
                                  {{"Allow", allowed}});
            } catch (error const& failure) {
                if (talk.has_responded()) return;
                respond_error(talk, failure);
            } catch (std::exception const& failure) {
                log.write(log_level::error, "request failed", {{"message", failure.what()}});
                if (talk.has_responded()) return;
                respond_error(talk, error(errc::internal_error, failure.what()));
            }
        }
    }

    std::string current_obstacle() {
        std::lock_guard const lock(obstacle_mutex);
        return obstacle;
    }

    server_context& open_database() {
        if (auto* const attached = context.load()) return *attached;
        throw error(errc::cannot_connect_now, "the database system is starting up").with_detail(current_obstacle());
    }

    bool serve_probe(channel& talk, request const& head) {
        if (head.path == "/health") {
            auto const uptime =
                std::chrono::duration_cast<std::chrono::seconds>(std::chrono::steady_clock::now() - began);
            boost::json::object health{
                {"version", version_text}, {"uptime_seconds", uptime.count()}, {"node", nullptr}};
            if (auto* const attached = context.load(); attached && attached->store.replica())
                health["node"] = attached->store.replica()->status().self;
            respond_json(talk, health);
        } else if (head.path == "/ready") {
            std::string reason = current_obstacle();
            if (reason.empty()) reason = why_not_ready(open_database().store, head.parameter("write").has_value());
            if (reason.empty()) respond_json(talk, {{"ready", true}});
            else respond_json(talk, {{"ready", false}, {"reason", reason}}, status::unavailable);
        } else if (head.path == "/can-stop") {
            std::string const reason = why_not_stoppable(open_database().store);
            if (reason.empty()) respond_json(talk, {{"can_stop", true}});
            else respond_json(talk, {{"can_stop", false}, {"reason", reason}}, status::unavailable);
        } else if (head.path == "/metrics") {
            talk.respond(status::ok, "text/plain; version=0.0.4; charset=utf-8", metrics_text(open_database().store));
        }
        return talk.has_responded();
    }

    /// Keeps other web pages out, also those whose name was made to resolve to this machine.
    void require_own_page(request const& head, remote_end const& from) const {
        std::string const host = host_part(head.host);
        if (!names_loopback(host) && host != console_host && std::ranges::count(options.names, host) == 0) {
            throw refusal(status::misdirected,
                          error(errc::protocol_violation, "the server does not recognize the requested host name")
                              .with_hint("Start it with --http-name NAME."));
        }
        // A proxy in front may have ended TLS.
        bool const is_same =
            head.origin == "https://" + head.host || (!from.is_encrypted && head.origin == "http://" + head.host);
        if (!head.origin.empty() && !is_same)
            throw refusal(status::forbidden, "requests of other web pages are not served");
    }

    void serve_console(channel& talk, request const& head, remote_end const& from) {
        require_own_page(head, from);
        if (serve_probe(talk, head)) return;
        // What a proxy on this machine passes on comes from anywhere, and must show a password.
        peer_address const peer{from.address,
                                from.is_local && names_loopback(host_part(head.host)) && !head.is_forwarded};
        auto const* const route = std::ranges::find(api_routes, head.path, &api_route::path);
        bool const is_api = route != std::end(api_routes);
        if (!from.is_encrypted && (!from.is_local || (is_api && needs_tls(open_database(), peer)))) {
            throw refusal(status::forbidden,
                          error(errc::invalid_authorization, "this server takes connections over TLS only")
                              .with_hint("Use https://."));
        }
        if (!is_api) return serve_console_file(talk, head);
        require_key_exchange(open_database(), talk.wire());
        if (head.media_type != route->media_type)
            throw refusal(status::unsupported_media_type, "send Content-Type: " + std::string(route->media_type));
        route->serve({open_database(), *sessions, *nodes, talk, head, peer});
    }
};

service::service(service_options options, event_log& log) : state_(std::make_unique<state>(std::move(options), log)) {
    for (std::string& name : state_->options.names) {
        if (name.find('/') != name.npos || host_part(name).empty())
            throw error(errc::invalid_parameter_value, "\"" + name + "\" is not the name of a host")
                .with_hint("Write it as db.example.com.");
        name = host_part(name);
    }
    if (!state_->options.metrics_address.empty()) state_->open_metrics();
    state_->choose_console();
}

service::~service() {
    if (!stop()) static_cast<void>(state_.release());  // its threads still use it
}

service::attachment::attachment(service& web, server_context& context) : web_(web) {
    state& self = *web.state_;
    if (self.console && !self.console->is_loopback()) {
        require_some_password(context, self.options.addresses.front());
        self.open_console();
    }
    context.console = {self.console_url, names_loopback(self.console_host)};
    self.sessions.emplace(context);
    self.nodes.emplace(context.store);
    self.context = &context;
}

void service::set_obstacle(std::string reason) {
    std::lock_guard const lock(state_->obstacle_mutex);
    state_->obstacle = std::move(reason);
}

std::string const& service::console_url() const { return state_->console_url; }
std::string const& service::metrics_url() const { return state_->metrics_url; }

bool service::stop() {
    if (state_->sessions) state_->sessions->terminate_all();
    if (state_->nodes) state_->nodes->stop();
    bool const console_closed = !state_->console || state_->console->close();
    bool const metrics_closed = !state_->metrics || state_->metrics->close();
    if (console_closed) {
        state_->sessions.reset();
        state_->nodes.reset();
    }
    return console_closed && metrics_closed;
}

}  // namespace phantomdb::server::http
