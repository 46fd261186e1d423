#pragma once

#include <phantomdb/env/stacked_thread.hpp>
#include <phantomdb/server/acceptors.hpp>
#include <phantomdb/server/http/port.hpp>
#include <phantomdb/server/loopback.hpp>

#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>

#include <algorithm>
#include <list>
#include <thread>

namespace phantomdb::server::http {

bool names_loopback(std::string const& host) {
    error_code failed;
    auto const address = asio::ip::make_address(host, failed);
    return failed ? host == "localhost" : server::is_loopback(address);
}

/// Belongs to `thread` while that runs.
struct port::state {
    struct client {
        socket_transport wire;
        channel talk{wire};
        env::stacked_thread worker;
        bool is_cut = false;

        client(int descriptor, tls_identity const* identity) : wire(descriptor, identity) {}
        void cut() {
            is_cut = true;
            wire.cut();
        }
    };

    static constexpr std::size_t most_clients = 64;
    static constexpr std::size_t stack_bytes = std::size_t{8} << 20;  // statements run on these threads

    tls_identity const* tls = nullptr;
    std::chrono::seconds patience{};
    handler serve;
    asio::io_context loop{1};
    std::vector<tcp::endpoint> endpoints;
    std::list<tcp::acceptor> acceptors;
    asio::steady_timer sweep{loop};
    std::list<client> clients;
    std::optional<int> sweeps_left;  ///< set once it closes
    std::thread thread;

    void accept_on(tcp::acceptor& acceptor) {
        acceptor.async_accept([this, &acceptor](error_code failed, tcp::socket socket) {
            if (sweeps_left) return;
            // Out of descriptors or memory: the next attempt would fail as well.
            if (failed) std::this_thread::sleep_for(std::chrono::milliseconds(100));
            else admit(std::move(socket));
            accept_on(acceptor);
        });
    }

    /// Ends the connection that has been silent longest, so that idle ones cannot keep a probe out.
    bool make_room() {
        auto const silence = [](client const& each) {
            return each.is_cut ? std::chrono::steady_clock::duration() : each.talk.waiting_time();
        };
        auto const idlest = std::ranges::max_element(clients, {}, silence);
        if (silence(*idlest) < std::chrono::milliseconds(100)) return false;
        idlest->cut();
        return true;
    }

    void admit(tcp::socket socket) {
        error_code failed;
        if (clients.size() >= most_clients && !make_room()) {
            constexpr std::string_view busy =
                "HTTP/1.1 503 Service Unavailable\r\nRetry-After: 1\r\nConnection: close\r\nContent-Length: 0\r\n\r\n";
            socket.send(asio::buffer(busy), 0, failed);
            return;
        }
        auto const endpoint = socket.remote_endpoint(failed);
        remote_end const from{endpoint_text(endpoint), server::is_loopback(endpoint.address())};
        socket.set_option(tcp::no_delay(true), failed);
        int const descriptor = env::release_socket(socket, failed);
        if (descriptor < 0) return;
        auto const place = clients.emplace(clients.end(), descriptor, tls);
        try {
            place->worker = env::stacked_thread(stack_bytes, [this, place, from] {
                converse(*place, from);
                asio::post(loop, [this, place] { forget(place); });
            });
        } catch (std::system_error const&) {  // no thread
            clients.erase(place);
        }
    }

    /// On the client's thread.
    void converse(client& with, remote_end from) const noexcept {
        constexpr char tls_handshake = 0x16;
        env::stream_socket& socket = with.wire.socket();
        try {
            with.wire.limit_waiting(patience);
            char first = 0;
            from.is_encrypted =
                tls && socket.receive({&first, 1}, /*only_peeks=*/true).bytes == 1 && first == tls_handshake;
            if (from.is_encrypted) with.wire.encrypt();
            serve(with.talk, from);
        } catch (std::exception const&) {  // the client is gone; the handler answers all else
        }
        with.wire.finish();
        // Closing with unread bytes resets the connection, and a client that still sends would not see why it was refused.
        socket.stop_sending();
        with.wire.limit_waiting(std::chrono::seconds(1));
        auto const until = std::chrono::steady_clock::now() + std::chrono::seconds(2);
        char unread[16384];
        while (socket.receive(unread).bytes > 0 && std::chrono::steady_clock::now() < until) {
        }
    }

    void forget(std::list<client>::iterator place) {
        place->worker.join();
        clients.erase(place);
        if (sweeps_left && clients.empty()) loop.stop();
    }

    void sweep_clients() {
        sweep.expires_after(std::chrono::seconds(1));
        sweep.async_wait([this](error_code) {
            for (client& each : clients) {
                if (sweeps_left || each.talk.waiting_time() > patience) each.cut();
            }
            if (sweeps_left && --*sweeps_left == 0) return loop.stop();
            sweep_clients();
        });
    }

    void begin_closing() {
        sweeps_left = 10;
        for (auto& acceptor : acceptors) acceptor.close();
        for (client& each : clients) each.wire.stop_reading();
        if (clients.empty()) loop.stop();
    }
};

port::port(std::string const& address, tls_identity const* tls, std::chrono::seconds patience, handler serve)
    : state_(std::make_unique<state>()) {
    state_->tls = tls;
    state_->patience = patience;
    state_->serve = std::move(serve);
    state_->endpoints = endpoints_of(state_->loop, address, default_port);
}

port::~port() {
    if (!close()) static_cast<void>(state_.release());  // its threads still use it
}

bool port::is_loopback() const {
    return std::ranges::all_of(state_->endpoints, [](auto const& each) { return server::is_loopback(each.address()); });
}

bool port::is_wildcard() const { return state_->endpoints.front().address().is_unspecified(); }

std::uint16_t port::open() {
    state_->acceptors = open_acceptors(state_->loop, state_->endpoints);
    auto const number = state_->acceptors.front().local_endpoint().port();
    for (auto& acceptor : state_->acceptors) state_->accept_on(acceptor);
    state_->sweep_clients();
    state_->thread = std::thread([this] { state_->loop.run(); });
    return number;
}

bool port::close() {
    if (state_->thread.joinable()) {
        asio::post(state_->loop, [this] { state_->begin_closing(); });
        state_->thread.join();
    }
    return state_->clients.empty();
}

}  // namespace phantomdb::server::http
