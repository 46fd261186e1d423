/// @file Defines `ping`: a health check for places that have phantomd and no HTTP client.
#pragma once

#include <string>

/// Asks `/ready` at `host:port`, for five seconds at most, and prints the answer. Exit statuses: 0 ready, 1 not ready or not there.
int ping(std::string const& address);
