/// @file Defines the TCP options that detect a dead peer early. They take effect only on Linux.
#pragma once

#if defined(__linux__)
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#endif

#include <utility>

namespace phantomdb::env {

/// Makes keepalive give up after about 25 seconds of silence.
inline void shorten_keepalive([[maybe_unused]] int socket) {
#if defined(__linux__)
    for (auto const& [name, value] : {std::pair(TCP_KEEPIDLE, 10), {TCP_KEEPINTVL, 5}, {TCP_KEEPCNT, 3}})
        ::setsockopt(socket, IPPROTO_TCP, name, &value, sizeof value);
#endif
}

/// Limits how long sent bytes may stay unacknowledged. Zero restores the system's default.
inline void limit_acknowledgement([[maybe_unused]] int socket, [[maybe_unused]] int limit_ms) {
#if defined(__linux__)
    ::setsockopt(socket, IPPROTO_TCP, TCP_USER_TIMEOUT, &limit_ms, sizeof limit_ms);
#endif
}

}  // namespace phantomdb::env
