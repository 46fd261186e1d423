/// @file Defines what server/span_export.hpp declares.
#pragma once

#include <phantomdb/env/address.hpp>
#include <phantomdb/net/plain_http.hpp>
#include <phantomdb/server/span_export.hpp>
#include <phantomdb/sql/scram_verifier.hpp>

#include <fmt/format.h>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>

namespace phantomdb::server {

namespace {

void add_span_attribute(boost::json::array& attributes, std::string_view key, std::string_view text,
                        char const* type = "stringValue") {
    if (text.empty()) return;
    auto& attribute = attributes.emplace_back(nullptr).emplace_object();
    attribute["key"] = key;
    attribute["value"].emplace_object()[type] = sql::monitor::valid_text(text);
}

boost::json::object otlp_span(sql::monitor::reported_run const& entry) {
    constexpr int kind_server = 2, status_error = 2;
    std::string id;
    for (unsigned char const byte : sql::random_bytes(8)) id += fmt::format("{:02x}", byte);
    std::int64_t const start_ns = (entry.run.at + sql::monitor::unix_offset_us) * 1000;
    boost::json::object span;
    span["traceId"] = entry.trace.trace_id();
    span["parentSpanId"] = entry.trace.parent_id();
    span["spanId"] = id;
    span["name"] = sql::monitor::kind_name(entry.run.identity->kind);
    span["kind"] = kind_server;
    span["startTimeUnixNano"] = std::to_string(start_ns);
    span["endTimeUnixNano"] = std::to_string(start_ns + entry.run.duration_ns);
    if (entry.run.has_failed) span["status"].emplace_object()["code"] = status_error;
    auto& attributes = span["attributes"].emplace_array();
    add_span_attribute(attributes, "db.system.name", "phantomdb");
    add_span_attribute(attributes, "db.namespace", entry.who.database);
    add_span_attribute(attributes, "db.query.text", entry.run.identity->text);
    add_span_attribute(attributes, "db.response.status_code", entry.failure);
    add_span_attribute(attributes, "db.response.returned_rows", std::to_string(entry.run.rows), "intValue");
    add_span_attribute(attributes, "user.name", entry.who.user);
    add_span_attribute(attributes, "phantomdb.queryid", std::to_string(entry.run.identity->id), "intValue");
    return span;
}

std::string otlp_request(std::deque<sql::monitor::reported_run> const& runs) {
    boost::json::object request;
    auto& resource = request["resourceSpans"].emplace_array().emplace_back(nullptr).emplace_object();
    add_span_attribute(resource["resource"].emplace_object()["attributes"].emplace_array(), "service.name",
                       "phantomdb");
    auto& spans =
        resource["scopeSpans"].emplace_array().emplace_back(nullptr).emplace_object()["spans"].emplace_array();
    for (auto const& entry : runs) spans.push_back(otlp_span(entry));
    return boost::json::serialize(request);
}

}  // namespace

void send_spans(std::string_view endpoint, std::deque<sql::monitor::reported_run> const& runs) {
    constexpr std::string_view scheme = "http://";
    std::string_view const rest = endpoint.starts_with(scheme) ? endpoint.substr(scheme.size()) : "";
    std::string_view const host = rest.substr(0, rest.find('/')), path = rest.substr(host.size());
    auto const address = env::parse_address(host, 4318);
    if (host.empty() || !address)
        throw error(errc::invalid_parameter_value, "phantomdb.otlp_endpoint is not http://HOST[:PORT][/PATH]");
    std::string const body = otlp_request(runs);

    net::plain_response const response = net::send_plain_request({.server = *address,
                                                                  .host_header = host,
                                                                  .path = path.size() > 1 ? path : "/v1/traces",
                                                                  .json_body = body,
                                                                  .timeout = std::chrono::seconds(2)});
    if (response.status / 100 == 2) return;
    throw error(errc::connection_failure,
                fmt::format("the collector at {} did not take {} spans: {}", host, runs.size(),
                            response.status != 0 ? "status " + std::to_string(response.status) : response.failure));
}

}  // namespace phantomdb::server
