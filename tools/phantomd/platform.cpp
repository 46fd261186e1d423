#include "platform.hpp"

#if defined(_WIN32)

#include <phantomdb/env/windows/standard_streams.hpp>

#include <csignal>

void prepare_process() { phantomdb::env::prepare_standard_streams(); }
void request_stop() { std::raise(SIGTERM); }
void notify_supervisor(std::string_view /*lines*/) {}

void set_startup_signals() {
    // Windows ends the process as soon as the handler for a closed console returns, and otherwise after five seconds.
    auto const stop_when_closed = [](DWORD event) -> BOOL {
        if (event != CTRL_CLOSE_EVENT) return FALSE;
        request_stop();
        ::Sleep(INFINITE);
        return TRUE;
    };
    std::signal(SIGBREAK, SIG_DFL);  // This installs the C library's handler, so that the newer one precedes it.
    ::SetConsoleCtrlHandler(stop_when_closed, TRUE);
}

#else

#include <phantomdb/env/descriptors.hpp>

#include <sys/socket.h>
#include <sys/time.h>
#include <sys/un.h>
#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <csignal>
#include <cstddef>
#include <cstdlib>
#include <iostream>
#include <string>
#include <system_error>

namespace {

/// Returns 0, or the number of the error.
int send_datagram(std::string_view path, std::string_view bytes) {
    sockaddr_un address{};
    address.sun_family = AF_UNIX;
    if (path.size() >= sizeof address.sun_path) return ENAMETOOLONG;
    path.copy(address.sun_path, path.size());
    if (path.front() == '@') address.sun_path[0] = '\0';  // the abstract namespace
    int const descriptor = ::socket(AF_UNIX, SOCK_DGRAM, 0);
    if (descriptor < 0) return errno;
    timeval const limit{1, 0};
    ::setsockopt(descriptor, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof limit);
    auto const length = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + path.size());
    auto const sent =
        ::sendto(descriptor, bytes.data(), bytes.size(), 0, reinterpret_cast<sockaddr*>(&address), length);
    int const problem = sent < 0 ? errno : 0;
    ::close(descriptor);
    return problem;
}

}  // namespace

void notify_supervisor(std::string_view lines) {
    char const* const path = std::getenv("NOTIFY_SOCKET");
    if (path == nullptr || *path == '\0') return;
    static std::atomic<bool> has_warned{false};
    int const problem = send_datagram(path, lines);
    if (problem == 0 || has_warned.exchange(true)) return;
    std::cerr << "phantomd: could not notify NOTIFY_SOCKET=" + std::string(path) + ": " +
                     std::generic_category().message(problem) + ". Unset it where no service manager listens.\n";
}

void prepare_process() {
    std::signal(SIGPIPE, SIG_IGN);
    phantomdb::env::raise_open_file_limit();  // LSM tables and clients can need more than the usual 1024.
}

void request_stop() { ::kill(::getpid(), SIGTERM); }

void set_startup_signals() {
    std::signal(SIGHUP, SIG_IGN);
    // The kernel drops signals for which process 1 has no handler: a node that waits for its cluster could not be stopped.
    if (::getpid() != 1) return;
    for (int const signal : {SIGTERM, SIGINT}) std::signal(signal, [](int number) { std::_Exit(128 + number); });
}

#endif
