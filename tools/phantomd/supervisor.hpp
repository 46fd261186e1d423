/// @file Defines what phantomd owes to whoever has started it: systemd, or the runtime of a container.
#pragma once

#include <string_view>

/// Sends lines such as `READY=1` to the socket that NOTIFY_SOCKET names, as sd_notify(3) does. Does nothing without that variable.
/// Never waits longer than a second; a failure is said once on standard error. Thread-safe.
void notify_supervisor(std::string_view lines);

/// Lets SIGTERM and SIGINT end process 1 of a container as they end any other process, until the listener takes them over.
void heed_signals_as_first_process();
