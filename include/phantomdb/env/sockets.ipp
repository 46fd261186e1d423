/// @file Implements sockets for POSIX systems and Windows.
///
/// Windows does not promise that `shutdown` ends a blocked call, and a call that times out leaves its socket unusable.
/// So sockets never block there, and a thread waits in short polls.
#pragma once

#include <phantomdb/env/address.hpp>
#include <phantomdb/env/sockets.hpp>

#if defined(_WIN32)
#include <winsock2.h>
#include <ws2tcpip.h>
#else
#include <fcntl.h>
#include <netdb.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <unistd.h>
#endif

#include <algorithm>
#include <bit>
#include <cerrno>
#include <climits>
#include <cstdint>

namespace phantomdb::env {

#if defined(_WIN32)

namespace {

constexpr std::chrono::milliseconds longest_poll{200};
constexpr short peer_closed_event = POLLIN;

/// WSAPoll fails unless it gets a socket.
int poll_sockets(std::span<pollfd> sockets, int limit_ms) {
    if (!sockets.empty()) return ::WSAPoll(sockets.data(), static_cast<ULONG>(sockets.size()), limit_ms);
    ::Sleep(static_cast<DWORD>(limit_ms));
    return 0;
}

/// Windows buffers all that one call sends, so a slow peer would not hold back a large one.
int transfer_size(std::size_t bytes) { return static_cast<int>(std::min(bytes, std::size_t{256} << 10)); }

}  // namespace

stream_socket::stream_socket(int descriptor) : descriptor_(descriptor) {
    u_long is_on = 1;
    ::ioctlsocket(descriptor_, FIONBIO, &is_on);
}

stream_socket::~stream_socket() { ::closesocket(descriptor_); }

template <class Call>
stream_socket::transfer stream_socket::transfer_when_ready(bool is_sending, Call call) const {
    using clock = std::chrono::steady_clock;
    auto const deadline = timeout_ ? clock::now() + *timeout_ : clock::time_point::max();
    for (;;) {
        if (has_stopped_sending_ && (is_sending || has_stopped_receiving_)) return {};
        if (int const bytes = call(); bytes >= 0) return {static_cast<std::size_t>(bytes)};
        if (::WSAGetLastError() != WSAEWOULDBLOCK || (!is_sending && has_stopped_receiving_)) return {};
        auto const left = std::chrono::floor<std::chrono::milliseconds>(deadline - clock::now());
        if (left.count() <= 0) return {.would_block = true};
        wait_for_sockets(std::min(left, longest_poll), {descriptor_, !is_sending, is_sending});
    }
}

stream_socket::transfer stream_socket::receive(std::span<char> into, bool only_peeks) const {
    return transfer_when_ready(
        false, [&] { return ::recv(descriptor_, into.data(), transfer_size(into.size()), only_peeks ? MSG_PEEK : 0); });
}

stream_socket::transfer stream_socket::send(std::string_view bytes) const {
    std::span const data(bytes);
    return transfer_when_ready(true, [&] { return ::send(descriptor_, data.data(), transfer_size(data.size()), 0); });
}

void stream_socket::set_timeout(std::chrono::milliseconds limit) {
    timeout_ = limit.count() > 0 ? std::optional(limit) : std::nullopt;
}

void stream_socket::set_nonblocking() { timeout_ = std::chrono::milliseconds(0); }

/// After a `shutdown`, the next byte from the peer would reset the connection and discard our last message.
void stream_socket::stop_receiving() { has_stopped_receiving_ = true; }

void stream_socket::stop_sending() {
    has_stopped_sending_ = true;
    ::shutdown(descriptor_, SD_SEND);
}

/// Windows does that by default, and its SO_REUSEADDR would let two servers share a port.
void allow_rebinding(int /*descriptor*/) {}

void hide_from_child_processes(int descriptor) {
    ::SetHandleInformation(std::bit_cast<HANDLE>(std::intptr_t{descriptor}), HANDLE_FLAG_INHERIT, 0);
}

int detail::duplicate_socket(int descriptor) {
    WSAPROTOCOL_INFOW protocol{};
    if (::WSADuplicateSocketW(descriptor, ::GetCurrentProcessId(), &protocol) != 0) return -1;
    return static_cast<int>(::WSASocketW(FROM_PROTOCOL_INFO, FROM_PROTOCOL_INFO, FROM_PROTOCOL_INFO, &protocol, 0,
                                         WSA_FLAG_OVERLAPPED | WSA_FLAG_NO_HANDLE_INHERIT));
}

int detail::open_socket_to_itself() {
    SOCKET const socket =
        ::WSASocketW(AF_INET, SOCK_DGRAM, 0, nullptr, 0, WSA_FLAG_OVERLAPPED | WSA_FLAG_NO_HANDLE_INHERIT);
    sockaddr_in loopback{};
    loopback.sin_family = AF_INET;
    loopback.sin_addr.s_addr = ::htonl(INADDR_LOOPBACK);
    auto* const address = reinterpret_cast<sockaddr*>(&loopback);
    int size = sizeof loopback;
    if (::bind(socket, address, size) == 0 && ::getsockname(socket, address, &size) == 0 &&
        ::connect(socket, address, size) == 0)
        return static_cast<int>(socket);
    ::closesocket(socket);
    return -1;
}

#else

namespace {

constexpr std::chrono::milliseconds longest_poll{INT_MAX};
#if defined(POLLRDHUP)
constexpr short peer_closed_event = POLLRDHUP;
#else
constexpr short peer_closed_event = POLLIN;
#endif

int poll_sockets(std::span<pollfd> sockets, int limit_ms) {
    int const count = ::poll(sockets.data(), static_cast<nfds_t>(sockets.size()), limit_ms);
    return count < 0 && errno == EINTR ? 0 : count;
}

template <class Call>
stream_socket::transfer transfer_despite_signals(Call call) {
    for (;;) {
        if (ssize_t const bytes = call(); bytes >= 0) return {static_cast<std::size_t>(bytes)};
        if (errno != EINTR) return {.would_block = errno == EAGAIN};
    }
}

}  // namespace

stream_socket::stream_socket(int descriptor) : descriptor_(descriptor) {}
stream_socket::~stream_socket() { ::close(descriptor_); }

stream_socket::transfer stream_socket::receive(std::span<char> into, bool only_peeks) const {
    return transfer_despite_signals(
        [&] { return ::recv(descriptor_, into.data(), into.size(), only_peeks ? MSG_PEEK : 0); });
}

stream_socket::transfer stream_socket::send(std::string_view bytes) const {
    return transfer_despite_signals([&] { return ::send(descriptor_, bytes.data(), bytes.size(), MSG_NOSIGNAL); });
}

void stream_socket::set_timeout(std::chrono::milliseconds limit) {
    timeval const time{limit.count() / 1000, static_cast<suseconds_t>(limit.count() % 1000 * 1000)};
    ::setsockopt(descriptor_, SOL_SOCKET, SO_RCVTIMEO, &time, sizeof time);
    ::setsockopt(descriptor_, SOL_SOCKET, SO_SNDTIMEO, &time, sizeof time);
}

void stream_socket::set_nonblocking() { ::fcntl(descriptor_, F_SETFL, ::fcntl(descriptor_, F_GETFL) | O_NONBLOCK); }

void stream_socket::stop_receiving() {
    has_stopped_receiving_ = true;
    ::shutdown(descriptor_, SHUT_RD);
}

void stream_socket::stop_sending() { ::shutdown(descriptor_, SHUT_WR); }

void allow_rebinding(int descriptor) {
    int const is_on = 1;
    ::setsockopt(descriptor, SOL_SOCKET, SO_REUSEADDR, &is_on, sizeof is_on);
}

void hide_from_child_processes(int descriptor) { ::fcntl(descriptor, F_SETFD, FD_CLOEXEC); }

#endif

namespace {

pollfd poll_entry(int descriptor, int events) {
    return {static_cast<decltype(pollfd::fd)>(descriptor), static_cast<short>(events), 0};
}

}  // namespace

bool wait_for_sockets(std::chrono::milliseconds limit, socket_interest first, socket_interest second) {
    pollfd entries[2]{};
    std::size_t count = 0;
    for (socket_interest const& socket : {first, second}) {
        // A socket without events would still report a hang-up, again and again.
        if (int const events = (socket.reads ? POLLIN : 0) | (socket.writes ? POLLOUT : 0))
            entries[count++] = poll_entry(socket.descriptor, events);
    }
    return poll_sockets({entries, count}, static_cast<int>(limit.count())) > 0;
}

bool stream_socket::wait_to_receive(std::chrono::milliseconds limit, int other) const {
    auto const deadline = std::chrono::steady_clock::now() + limit;
    while (!has_stopped_receiving_) {
        auto const left = std::chrono::ceil<std::chrono::milliseconds>(deadline - std::chrono::steady_clock::now());
        pollfd entries[] = {poll_entry(descriptor_, POLLIN), poll_entry(other, POLLIN)};
        auto const limit_ms = static_cast<int>(std::clamp<std::int64_t>(left.count(), 0, longest_poll.count()));
        if (int const count = poll_sockets({entries, other < 0 ? 1U : 2U}, limit_ms))
            return count < 0 || entries[0].revents != 0;
        if (left.count() <= 0) return false;
    }
    return true;
}

bool stream_socket::is_closed_by_peer() const {
    pollfd entry = poll_entry(descriptor_, peer_closed_event);
    return poll_sockets({&entry, 1}, 0) == 1 && (entry.revents & ~POLLIN) != 0;
}

std::string stream_socket::local_address() const {
    sockaddr_storage storage{};
    auto* const address = reinterpret_cast<sockaddr*>(&storage);
    socklen_t size = sizeof storage;
    if (::getsockname(descriptor_, address, &size) != 0) return {};
    if (storage.ss_family != AF_INET && storage.ss_family != AF_INET6) return {};
    char host[NI_MAXHOST], port[NI_MAXSERV];
    if (::getnameinfo(address, size, host, sizeof host, port, sizeof port, NI_NUMERICHOST | NI_NUMERICSERV) != 0)
        return {};
    return text_of({host, static_cast<std::uint16_t>(std::stoi(port))});
}

}  // namespace phantomdb::env
