/// @file Declares what the server needs of sockets beyond Asio. The SQL library has the definitions.
///
/// A descriptor is an `int` on all systems: Windows uses only 32 bits of its handles.
#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace phantomdb::env {

/// Owns a connected socket. One thread reads and writes, and any thread may call the functions that stop it.
class stream_socket {
public:
    /// A transfer without bytes means that the stream has ended or failed, unless `would_block` is set.
    struct transfer {
        std::size_t bytes = 0;
        bool would_block = false;
    };

    explicit stream_socket(int descriptor);
    ~stream_socket();
    stream_socket(stream_socket const&) = delete;
    stream_socket& operator=(stream_socket const&) = delete;

    transfer receive(std::span<char> into, bool only_peeks = false) const;
    transfer send(std::string_view bytes) const;
    /// Returns true once `receive` would not block, and false after `limit` or once `other` (or -1) is readable.
    bool wait_to_receive(std::chrono::milliseconds limit, int other) const;

    /// Limits how long `receive` and `send` block. Zero means no limit.
    void set_timeout(std::chrono::milliseconds limit);
    void set_nonblocking();

    /// Ends the stream for `receive`, also for a call that is blocked.
    void stop_receiving();
    void stop_sending();
    bool has_stopped_receiving() const { return has_stopped_receiving_; }
    /// Some systems cannot tell a half-closed connection from an open one.
    bool is_closed_by_peer() const;

    /// Returns the address and port of this end, or an empty string unless the socket uses TCP.
    std::string local_address() const;
    int descriptor() const { return descriptor_; }

private:
    int descriptor_;
    std::atomic<bool> has_stopped_receiving_{false};
#if defined(_WIN32)
    template <class Call>
    transfer transfer_when_ready(bool is_sending, Call call) const;

    std::optional<std::chrono::milliseconds> timeout_;
    std::atomic<bool> has_stopped_sending_{false};
#endif
};

/// `wait_for_sockets` ignores a socket that neither reads nor writes.
struct socket_interest {
    int descriptor = -1;
    bool reads = false, writes = false;
};
/// Returns whether one of the sockets became ready within `limit`. A signal may end the wait early.
bool wait_for_sockets(std::chrono::milliseconds limit, socket_interest first, socket_interest second = {});

/// Lets a listener bind a port whose earlier connections are still closing, but not one that has another listener.
void allow_rebinding(int descriptor);
void hide_from_child_processes(int descriptor);

#if defined(_WIN32)
namespace detail {
/// Both return -1 if they fail.
int duplicate_socket(int descriptor);
int open_socket_to_itself();
}  // namespace detail
#endif

/// Returns the descriptor of a socket or an acceptor of Asio.
template <class Socket>
int descriptor_of(Socket& socket) {
    return static_cast<int>(socket.native_handle());
}

/// Takes a socket from Asio, for a `stream_socket`. Returns -1 if that fails.
template <class Socket, class ErrorCode>
int release_socket(Socket& socket, ErrorCode& failure) {
#if defined(_WIN32)  // Asio's `release` needs an undocumented call.
    int const descriptor = detail::duplicate_socket(descriptor_of(socket));
    socket.close(failure);
    return descriptor;
#else
    return socket.native_non_blocking(false, failure) ? -1 : socket.release(failure);
#endif
}

}  // namespace phantomdb::env
