#include <phantomdb/server/http/service.hpp>
#include <phantomdb/server/listener.hpp>
#include <phantomdb/server/monitoring.hpp>
#include <phantomdb/server/serve.hpp>
#include <phantomdb/sql/scram_verifier.hpp>

#include <optional>
#include <thread>
#include <utility>

namespace phantomdb {

namespace {

server::listener_options listening_of(serve_options const& options, server::tls_identity const* identity) {
    server::listener_options made;
    made.addresses = options.addresses;
    made.socket_folder = options.socket_folder;
    made.max_connections = options.max_connections;
    made.heeds_signals = false;  // they are the program's
    made.tls = identity;
    return made;
}

server::http::service_options http_options_of(serve_options const& options, server::tls_identity const* identity) {
    server::http::service_options result{
        .names = options.http_names, .metrics_address = options.metrics, .tls = identity};
    if (!options.http.empty()) result.addresses.push_back(options.http);
    return result;
}

}  // namespace

struct running_server::state {
    sql::instance data;
    server::event_log log;
    std::optional<server::tls_identity> identity;
    server::server_context context;
    server::monitoring monitored{context, identity ? &*identity : nullptr};
    server::listener listener;
    server::http::service web;
    server::http::service::attachment attachment{web, context};
    bool is_over = false;  ///< written by `thread`
    std::thread thread;

    state(sql::instance opened, serve_options const& options)
        : data(std::move(opened)),
          log(server::log_format::text, options.logs ? server::log_level::info : server::log_level::error),
          identity(options.certificate.empty()
                       ? std::nullopt
                       : std::optional<server::tls_identity>(std::in_place, options.certificate, options.key)),
          context{.store = data,
                  .log = log,
                  .sessions = server::session_registry(options.max_connections),
                  .counters = {},
                  .mock_secret = sql::random_bytes(32)},
          listener(context, listening_of(options, identity ? &*identity : nullptr)),
          web(http_options_of(options, identity ? &*identity : nullptr), log),
          thread([this] { is_over = listener.run(); }) {
        web.set_obstacle({});
    }

    /// False if some statement would not end: its thread still uses all of this.
    bool stop() {
        web.set_obstacle("stopping");
        listener.stop();
        thread.join();
        return web.stop() && is_over;
    }
};

running_server::running_server(sql::instance data, serve_options const& options)
    : state_(std::make_unique<state>(std::move(data), options)) {}
running_server::running_server(running_server&&) noexcept = default;
running_server& running_server::operator=(running_server&& other) noexcept {
    std::swap(state_, other.state_);
    return *this;
}
running_server::~running_server() {
    if (state_ && !state_->stop()) static_cast<void>(state_.release());
}

int running_server::port() const { return state_->listener.port(); }
std::vector<std::string> const& running_server::addresses() const { return state_->listener.addresses(); }
std::string const& running_server::console_url() const { return state_->web.console_url(); }
std::string const& running_server::metrics_url() const { return state_->web.metrics_url(); }

}  // namespace phantomdb
