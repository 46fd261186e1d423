/// @file Declares the parts of phantomd that differ between operating systems.
#pragma once

#include <string_view>

/// Sets up limits and the standard streams. It comes first in `main`.
void prepare_process();

/// Acts like SIGTERM from outside. Any thread may call it.
void request_stop();

/// Sends lines such as `READY=1` to the socket that NOTIFY_SOCKET names, as sd_notify(3) does. Does nothing without that variable.
/// Never waits longer than a second; a failure is said once on standard error. Thread-safe.
void notify_supervisor(std::string_view lines);

/// Until the listener takes the signals over, SIGHUP is ignored, and SIGTERM and SIGINT end the process.
void set_startup_signals();
