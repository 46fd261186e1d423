/// @file Defines `doorbell`, by which any thread wakes one that waits in `poll`.
#pragma once

#include <phantomdb/base/error.hpp>

#if defined(_WIN32)
#include <phantomdb/env/sockets.hpp>
#elif defined(__linux__)
#include <sys/eventfd.h>
#endif
#include <fcntl.h>
#include <unistd.h>

#include <cstdint>

namespace phantomdb::env {

#if defined(_WIN32)

/// Windows can poll only sockets, so this one sends datagrams to itself. The interface is described below.
class doorbell {
public:
    doorbell() {
        constexpr sqlstate insufficient_resources{"53000"};
        if (descriptor() < 0) throw error(insufficient_resources, "no socket is left to wait for notifications");
        socket_.set_nonblocking();
    }

    void ring() const noexcept { socket_.send("!"); }
    bool clear() const noexcept {
        bool has_rung = false;
        for (char datagram[1]; socket_.receive(datagram).bytes > 0;) has_rung = true;
        return has_rung;
    }
    int descriptor() const { return socket_.descriptor(); }

private:
    stream_socket socket_{detail::open_socket_to_itself()};
};

#else

/// A descriptor that is readable from `ring` until `clear`. Thread-safe; nothing blocks.
class doorbell {
public:
    /// 53000 where the system gives no descriptor.
    doorbell() {
#if defined(__linux__)
        ends_[0] = ends_[1] = ::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
#else
        if (::pipe(ends_) == 0) {
            for (int const end : ends_) ::fcntl(end, F_SETFD, FD_CLOEXEC), ::fcntl(end, F_SETFL, O_NONBLOCK);
        }
#endif
        constexpr sqlstate insufficient_resources{"53000"};
        if (ends_[0] < 0) throw error(insufficient_resources, "no file descriptor is left to wait for notifications");
    }
    ~doorbell() {
        ::close(ends_[0]);
        if (ends_[1] != ends_[0]) ::close(ends_[1]);
    }
    doorbell(doorbell const&) = delete;
    doorbell& operator=(doorbell const&) = delete;

    /// A signal handler may call it.
    void ring() const noexcept {
        std::uint64_t const once = 1;
        [[maybe_unused]] auto const written = ::write(ends_[1], &once, sizeof once);  // a full pipe is readable already
    }
    /// Returns whether it has rung.
    bool clear() const noexcept {
        std::uint64_t rings[64];  // an eventfd gives their sum in the first
        auto count = ::read(ends_[0], rings, sizeof rings);
        bool const has_rung = count > 0;
        while (count == sizeof rings) count = ::read(ends_[0], rings, sizeof rings);
        return has_rung;
    }
    int descriptor() const { return ends_[0]; }

private:
    int ends_[2] = {-1, -1};  // to read and to write
};

#endif

}  // namespace phantomdb::env
