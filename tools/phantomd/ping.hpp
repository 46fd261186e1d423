/// @file Defines `ping`: a health check for places that have phantomd and no HTTP client.
#pragma once

#include <string>

/// Requests `path` at `host:port`, for five seconds at most, and prints the answer. Returns 0 for status 200, else 1.
int ping(std::string const& address, std::string const& path);
