/// @file Defines what /ready, /can-stop and /metrics say of an open database. Thread-safe.
#pragma once

#include <phantomdb/sql/instance.hpp>

#include <string>

namespace phantomdb::server::http {

/// Empty where reads, and with `for_writes` also writes, are served. In a cluster it takes half a second at most.
std::string why_not_ready(sql::instance& store, bool for_writes);

/// Returns the reason of phantom.stop_checks for this node. A single server may always be stopped.
std::string why_not_stoppable(sql::instance& store);

/// The rows of phantom.metrics in Prometheus's text format, version 0.0.4.
std::string metrics_text(sql::instance& store);

}  // namespace phantomdb::server::http
