#pragma once

#include <phantomdb/cluster/replica.hpp>
#include <phantomdb/env/signals.hpp>
#include <phantomdb/env/stacked_thread.hpp>
#include <phantomdb/instance/configuration.hpp>
#include <phantomdb/server/acceptors.hpp>
#include <phantomdb/server/admission.hpp>
#include <phantomdb/server/hand_over.hpp>
#include <phantomdb/server/listener.hpp>
#include <phantomdb/server/loopback.hpp>
#include <phantomdb/sql/follower_sessions.hpp>
#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/reload_listeners.hpp>
#include <phantomdb/sql/tls_settings.hpp>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/local/stream_protocol.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/signal_set.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/write.hpp>

#include <cstdio>
#include <list>
#include <system_error>
#include <unordered_map>
#include <utility>

namespace phantomdb::server {

using local = asio::local::stream_protocol;

struct listener::state {
    struct client {
        connection talk;
        env::stacked_thread thread;

        bool shown_out = false;

        client(server_context& context, std::unique_ptr<transport> wire, peer_address peer)
            : talk(context, std::move(wire), std::move(peer)) {}
    };

    /// Connections that have not got so far as to count as sessions: cancel requests, handshakes, surplus ones.
    static constexpr std::size_t handshakes_beyond_sessions = 64;
    /// A client that has said nothing for so long makes room where all of these are taken.
    static constexpr std::chrono::seconds handshake_grace{1};
    /// What statements may recurse into; those that need more are refused (env/stack_left.hpp).
    static constexpr std::size_t stack_bytes = std::size_t{8} << 20;
    /// Clients that are being told why they are not served.
    static constexpr std::size_t most_turned_away = 64;

    server_context& context;
    listener_options options;
    asio::io_context loop{1};
    std::list<tcp::acceptor> tcp_acceptors;
    std::list<local::acceptor> local_acceptors;
    std::filesystem::path socket_path;
    std::vector<std::string> addresses;
    int port = 5432;
    asio::signal_set handled_signals{loop};
    asio::steady_timer sweep{loop}, stop_deadline{loop};
    bool was_leaderless = false;  ///< at the last sweep
    std::chrono::seconds leaderless_for{0};
    std::size_t turned_away = 0;
    std::unordered_map<std::uint64_t, std::unique_ptr<client>> clients;
    std::uint64_t next_client = 0;
    bool is_draining = false;
    int stops = 0;
    bool abandoned = false;
    std::shared_ptr<void> reloading;

    state(server_context& context_, listener_options options_) : context(context_), options(std::move(options_)) {}

    ~state() {
        if (!socket_path.empty()) std::remove(socket_path.string().c_str());
    }

    void load_certificates() const {
        options.tls->reload(sql::client_tls_policy(context.store.shared().configuration));
        context.store.shared().tickets->note_certificate(options.tls->fingerprint());
    }

    void follow_certificates() {
        load_certificates();
        reloading = context.store.shared().reloads->add([this] {
            try {
                load_certificates();
            } catch (error const& failure) {
                context.log.write(log_level::error, "TLS configuration was not reloaded",
                                  {{"message", failure.message}});
            }
        });
    }

    void listen(std::string const& address) {
        auto const endpoints = endpoints_of(loop, address, 5432);
        for (auto const& endpoint : endpoints) {
            if (!is_loopback(endpoint.address())) require_some_password(context, address);
        }
        for (auto& acceptor : open_acceptors(loop, endpoints)) {
            if (addresses.empty()) port = acceptor.local_endpoint().port();
            addresses.push_back(endpoint_text(acceptor.local_endpoint()));
            tcp_acceptors.push_back(std::move(acceptor));
        }
    }

    void listen_locally() {
        auto const path = options.socket_folder / (".s.PGSQL." + std::to_string(port));
        local::endpoint endpoint;
        try {
            endpoint = local::endpoint(path.string());
        } catch (std::system_error const& too_long) {
            could_not_listen(path.string(), too_long.code());
        }
        error_code failed;
        local::socket probe(loop);
        if (!probe.connect(endpoint, failed)) {
            could_not_listen(path.string(), boost::system::errc::make_error_code(boost::system::errc::address_in_use));
        }
        std::error_code ignored;
        if (failed == boost::system::errc::connection_refused)
            std::remove(path.string().c_str());  // left behind by a killed server
        failed.clear();
        auto& acceptor = local_acceptors.emplace_back(loop);
        acceptor.open(endpoint.protocol(), failed);
        if (!failed) acceptor.bind(endpoint, failed);
        if (!failed) acceptor.listen(asio::socket_base::max_listen_connections, failed);
        if (failed) could_not_listen(path.string(), failed);
        // Authentication decides who may connect, as in PostgreSQL.
        std::filesystem::permissions(path, std::filesystem::perms::all, ignored);
        socket_path = path;
        addresses.push_back(path.string());
    }

    template <class Acceptor>
    void accept_on(Acceptor& acceptor) {
        // A program that embeds the server may start others.
        env::hide_from_child_processes(env::descriptor_of(acceptor));
        acceptor.async_accept([this, &acceptor](error_code failed, auto socket) {
            if (failed == asio::error::operation_aborted || stops > 0) return;
            if (!failed) {
                env::hide_from_child_processes(env::descriptor_of(socket));
                admit(std::move(socket));
                return accept_on(acceptor);
            }
            // Out of descriptors or memory: the next attempt would fail as well.
            context.log.write(log_level::error, "accept failed", {{"message", failed.message()}});
            auto pause = std::make_shared<asio::steady_timer>(loop, std::chrono::milliseconds(100));
            pause->async_wait([this, &acceptor, pause](error_code cancelled) {
                if (!cancelled && stops == 0) accept_on(acceptor);
            });
        });
    }

    peer_address prepare(tcp::socket& socket) {
        error_code failed;
        auto const endpoint = socket.remote_endpoint(failed);
        socket.set_option(tcp::no_delay(true), failed);
        socket.set_option(asio::socket_base::keep_alive(true), failed);
        return {endpoint_text(endpoint), is_loopback(endpoint.address())};
    }
    peer_address prepare(local::socket&) { return {"unix", true, true}; }

    /// Ends the connection that has gone longest without logging in, if that is `handshake_grace` or more.
    bool make_room() {
        client* idlest = nullptr;
        std::chrono::steady_clock::duration longest = handshake_grace;
        for (auto& [id, each] : clients) {
            auto const waiting = each->talk.handshake_time();
            if (!waiting || *waiting < longest || each->shown_out) continue;
            longest = *waiting;
            idlest = each.get();
        }
        if (idlest == nullptr) return false;
        idlest->shown_out = true;
        idlest->talk.cut();
        return true;
    }

    /// Says why before it closes. The client may not have said anything yet, and is given a second to read.
    template <class Socket>
    void turn_away(Socket socket) {
        ++context.counters.refused;
        context.log.write(log_level::warning, "connection refused", {{"clients", clients.size()}});
        if (turned_away >= most_turned_away) return;
        struct farewell {
            Socket to;
            reply_buffer words{};
            asio::steady_timer patience;
        };
        asio::steady_timer patience(loop, std::chrono::seconds(1));
        auto last = std::make_shared<farewell>(farewell{std::move(socket), {}, std::move(patience)});
        last->words.failure(error(errc::too_many_connections, "sorry, too many clients already"),
                            error_severity::fatal);
        ++turned_away;
        asio::async_write(last->to, asio::buffer(last->words.bytes()), [last](error_code, std::size_t) {
            error_code ignored;
            last->to.shutdown(Socket::shutdown_send, ignored);
        });
        last->patience.async_wait([this, last](error_code) { --turned_away; });
    }

    template <class Socket>
    void admit(Socket socket) {
        if (clients.size() >= options.max_connections + handshakes_beyond_sessions && !make_room()) {
            return turn_away(std::move(socket));
        }
        peer_address peer = prepare(socket);
        error_code failed;
        // Taken from Asio, whose poll would otherwise wake this thread for each byte a client sends.
        int const descriptor = env::release_socket(socket, failed);
        if (descriptor < 0) return;
        auto wire = std::make_unique<socket_transport>(descriptor, options.tls);
        std::uint64_t const id = next_client++;
        auto& place = clients[id] = std::make_unique<client>(context, std::move(wire), std::move(peer));
        try {
            place->thread = env::stacked_thread(stack_bytes, [this, id, &talk = place->talk] {
                talk.serve();
                asio::post(loop, [this, id] { forget(id); });
            });
        } catch (std::system_error const& no_thread) {
            context.log.write(log_level::error, "no thread for a connection", {{"message", no_thread.what()}});
            clients.erase(id);
        }
    }

    void forget(std::uint64_t id) {
        auto const found = clients.find(id);
        found->second->thread.join();
        clients.erase(found);
        if (stops > 0 && clients.empty()) loop.stop();
    }

    void sweep_connections() {
        sweep.expires_after(std::chrono::seconds(1));
        sweep.async_wait([this](error_code cancelled) {
            if (cancelled) return;
            auto const* const replica = context.store.replica();
            // Where nobody leads, clients would find nobody: an election gets the time of one sweep.
            bool const nobody = replica != nullptr && replica->leader().node == 0;
            bool const is_electing = !std::exchange(was_leaderless, nobody) && nobody;
            bool const leads = is_electing || replica == nullptr || replica->takes_writes();
            leaderless_for = nobody ? leaderless_for + std::chrono::seconds(1) : std::chrono::seconds(0);
            bool const is_cut_off = nobody && !is_electing && leaderless_for > sql::cluster_timeout(context.store);
            for (auto& [id, each] : clients) {
                auto const waiting = each->talk.handshake_time();
                if (waiting && *waiting > options.login_timeout) each->talk.cut();
                each->talk.end_where_deposed(leads);
                if (is_cut_off) each->talk.end_as_cut_off();
                each->talk.end_if_shed();
                each->talk.end_if_token_expired();
                each->talk.end_if_abandoned();
            }
            sweep_connections();
        });
    }

    void await_signal() {
        handled_signals.async_wait([this](error_code cancelled, int signal) {
            if (cancelled) return;
            env::is_reload_signal(signal) ? reload() : drain();
            await_signal();
        });
    }

    void reload() {
        try {
            auto const wrong = context.store.reload();
            for (sql::configuration_line const& line : wrong) {
                context.log.write(log_level::warning, "configuration line not in force",
                                  {{"file", line.file}, {"line", line.line}, {"problem", line.problem}});
            }
            context.log.write(log_level::info, "configuration read again", {{"not_in_force", wrong.size()}});
        } catch (error const& failure) {
            context.log.write(log_level::error, "configuration could not be read",
                              {{"sqlstate", failure.code.view()}, {"message", failure.message}});
        }
    }

    void drain() {
        if (std::exchange(is_draining, true) || !options.on_drain) return stop();
        auto const time = options.on_drain();
        if (time.count() == 0) return stop();
        context.log.write(log_level::info, "draining", {{"seconds", time.count()}, {"clients", clients.size()}});
        stop_deadline.expires_after(time);
        stop_deadline.async_wait([this](error_code cancelled) {
            if (!cancelled && stops == 0) stop();
        });
    }

    void stop() {
        if (stops == 0 && options.hands_over && context.store.replica() != nullptr)
            hand_over(*context.store.replica(), context.log);
        ++stops;
        context.log.write(log_level::info, stops == 1 ? "stopping" : "stopping at once", {{"clients", clients.size()}});
        for (auto& acceptor : tcp_acceptors) acceptor.close();
        for (auto& acceptor : local_acceptors) acceptor.close();
        for (auto& [id, each] : clients) stops == 1 ? each->talk.stop() : each->talk.cut();
        if (clients.empty()) return loop.stop();
        stop_deadline.expires_after(stops == 1 ? options.stop_patience : std::chrono::seconds(5));
        stop_deadline.async_wait([this](error_code cancelled) {
            if (cancelled) return;
            if (stops == 1) return stop();
            abandoned = true;
            loop.stop();
        });
    }
};

listener::listener(server_context& context, listener_options options) : state_(new state(context, std::move(options))) {
    if (state_->options.tls != nullptr) state_->follow_certificates();
    for (auto const& address : state_->options.addresses) state_->listen(address);
    if (!state_->options.socket_folder.empty()) state_->listen_locally();
    if (state_->addresses.empty()) throw error(errc::invalid_parameter_value, "there is no address to listen on");
    if (!state_->options.heeds_signals) return;
    // Now, not in `run`: whoever is told that the server is ready may stop it at once.
    for (int const signal : env::server_signals) state_->handled_signals.add(signal);
}

listener::~listener() {
    if (state_->abandoned) static_cast<void>(state_.release());  // its threads still use it
}

std::vector<std::string> const& listener::addresses() const { return state_->addresses; }
int listener::port() const { return state_->port; }

bool listener::run() {
    for (auto& acceptor : state_->tcp_acceptors) state_->accept_on(acceptor);
    for (auto& acceptor : state_->local_acceptors) state_->accept_on(acceptor);
    if (state_->options.heeds_signals) state_->await_signal();
    state_->sweep_connections();
    state_->loop.run();
    return !state_->abandoned;
}

void listener::stop() {
    asio::post(state_->loop, [state = state_.get()] { state->drain(); });
}

}  // namespace phantomdb::server
