/// @file Defines `tunnel`, by which a node relays a connection between two peers that cannot reach each other.
///
/// 1. A caller whose direct attempt has failed greets a peer that reports a direct connection to the target.
/// 2. The caller sends a `tunnel_request`, and the relay returns it. Both then discard their TLS session.
/// 3. The relay connects to the target, and copies bytes in both directions.
/// 4. The caller starts again with TLS and `hello`, so the target checks it like any other caller.
/// 5. The caller keeps testing the direct link, and leaves the tunnel once that link works.
#pragma once

#include <phantomdb/cluster/wire.ipp>

#include <boost/asio/write.hpp>

#include <array>
#include <memory>

namespace phantomdb::cluster::links {

/// The transport owns a tunnel, and only its thread uses one. A direction reads again only after it has written, so a
/// slow receiver holds the sender back.
class tunnel : public std::enable_shared_from_this<tunnel> {
public:
    explicit tunnel(tcp::socket source) : source_(std::move(source)), target_(source_.get_executor()) {}

    void connect(tcp::endpoint const& target) {
        target_.async_connect(target, [self = shared_from_this()](error_code failure) {
            // NOLINTNEXTLINE(bugprone-unused-return-value): The result repeats `failure`.
            if (!failure) self->target_.set_option(tcp::no_delay(true), failure);
            if (failure) return self->close();
            self->copy(self->source_, self->target_, self->outbound_);
            self->copy(self->target_, self->source_, self->inbound_);
        });
    }

    /// Both ends send pings, so a tunnel is silent only if one of its links has failed.
    void close_if_silent_since(steady::time_point time) {
        if (last_read_ < time) close();
    }
    void close() {
        error_code ignored;
        // NOLINTNEXTLINE(bugprone-unused-return-value): The socket is closed even after an error.
        for (tcp::socket* const socket : {&source_, &target_}) socket->close(ignored);
    }
    bool is_closed() const { return !source_.is_open(); }

private:
    using buffer = std::array<char, std::size_t{64} << 10>;

    void copy(tcp::socket& from, tcp::socket& to, buffer& bytes) {
        auto const self = shared_from_this();
        auto const on_written = [self, &from, &to, &bytes](error_code failure, std::size_t) {
            failure ? self->close() : self->copy(from, to, bytes);
        };
        from.async_read_some(asio::buffer(bytes),
                             [self, &to, &bytes, on_written](error_code failure, std::size_t size) {
                                 if (failure) return self->close();
                                 self->last_read_ = steady::now();
                                 asio::async_write(to, asio::buffer(bytes, size), on_written);
                             });
    }

    tcp::socket source_, target_;
    buffer outbound_{}, inbound_{};
    steady::time_point last_read_ = steady::now();
};

}  // namespace phantomdb::cluster::links
