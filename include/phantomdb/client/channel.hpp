/// @file Defines `channel`, a socket to a server with or without TLS. Private to the client.
#pragma once

#include <phantomdb/client/address.hpp>
#include <phantomdb/client/deadline.hpp>

#include <cstddef>
#include <memory>
#include <string>
#include <string_view>

namespace phantomdb::client {

/// One thread uses it at a time. It keeps sending while it waits for input, so a long pipeline cannot deadlock.
class channel {
public:
    /// Connects and negotiates TLS. Throws `unable_to_connect`, or `config_file_error` for an unreadable PEM file.
    channel(address const& settings, host const& target, instant until);
    ~channel();

    /// Takes the bytes, and leaves `bytes` empty. Sending continues during `receive`.
    void send(std::string& bytes);
    /// Adds to `input`, and ends earlier views of it. Returns false if nothing came in time. Throws `connection_failure`.
    bool receive(instant until);
    std::string_view input() const;
    void consume(std::size_t size);

    /// Returns the numeric address that the host's name led to.
    host const& peer() const;
    /// Returns the data for SCRAM's `tls-server-end-point` binding, or nothing without TLS.
    std::string certificate_hash() const;

private:
    struct state;
    std::unique_ptr<state> state_;
};

}  // namespace phantomdb::client
