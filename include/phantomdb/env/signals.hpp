/// @file Defines the signals that control a server.
#pragma once

#include <csignal>

namespace phantomdb::env {

#if defined(_WIN32)
inline constexpr int server_signals[] = {SIGTERM, SIGINT, SIGBREAK};
constexpr bool is_reload_signal(int /*signal*/) { return false; }
#else
inline constexpr int server_signals[] = {SIGTERM, SIGINT, SIGHUP};
/// The other signals stop the server.
constexpr bool is_reload_signal(int signal) { return signal == SIGHUP; }
#endif

}  // namespace phantomdb::env
