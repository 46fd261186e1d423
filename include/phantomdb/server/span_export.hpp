/// @file Defines `send_spans`, which tells an OpenTelemetry collector of statements: OTLP as JSON over HTTP.
#pragma once

#include <phantomdb/sql/monitor/records.hpp>

#include <deque>
#include <string_view>

namespace phantomdb::server {

/// Sends a span for each run, as a child of its trace parent. `endpoint` is `http://HOST[:PORT][/PATH]`; port 4318 and `/v1/traces`
/// unless it says otherwise. Throws 22023 for any other endpoint, and 08006 unless the collector accepts them within two seconds.
void send_spans(std::string_view endpoint, std::deque<sql::monitor::reported_run> const& runs);

}  // namespace phantomdb::server
