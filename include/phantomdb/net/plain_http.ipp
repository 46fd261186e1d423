/// @file Sends a plain HTTP request with Asio, and parses the response.
#pragma once

#include <phantomdb/net/plain_http.hpp>

#include <boost/asio/connect.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/read.hpp>
#include <boost/asio/read_until.hpp>
#include <boost/asio/write.hpp>

#include <charconv>
#include <cstddef>

namespace phantomdb::net {

namespace {

std::string request_bytes(plain_request const& request) {
    std::string bytes = request.json_body.empty() ? "GET " : "POST ";
    bytes.append(request.path).append(" HTTP/1.1\r\nHost: ").append(request.host_header);
    if (!request.json_body.empty()) {
        bytes.append("\r\nContent-Type: application/json\r\nContent-Length: ");
        bytes.append(std::to_string(request.json_body.size()));
    }
    bytes.append("\r\nConnection: close\r\n\r\n").append(request.json_body);
    return bytes;
}

boost::system::error_code exchange_bytes(plain_request const& request, std::string& response) {
    namespace asio = boost::asio;
    using asio::ip::tcp;
    using boost::system::error_code;
    constexpr std::size_t most_response_bytes = 16 << 10;

    std::string const bytes = request_bytes(request);
    asio::io_context loop(1);
    error_code result;
    auto const endpoints =
        tcp::resolver(loop).resolve(request.server.host, std::to_string(request.server.port), result);
    if (result) return result;
    tcp::socket socket(loop);
    result = asio::error::timed_out;
    auto const on_read = [&](error_code failure, std::size_t) {
        result = failure == asio::error::eof && request.reads_body ? error_code() : failure;
    };
    auto const on_written = [&](error_code failure, std::size_t) {
        if (failure) result = failure;
        else if (request.reads_body)
            asio::async_read(socket, asio::dynamic_buffer(response, most_response_bytes), on_read);
        else asio::async_read_until(socket, asio::dynamic_buffer(response, most_response_bytes), '\n', on_read);
    };
    asio::async_connect(socket, endpoints, [&](error_code failure, tcp::endpoint const&) {
        if (failure) result = failure;
        else asio::async_write(socket, asio::buffer(bytes), on_written);
    });
    loop.run_for(request.timeout);
    return result;
}

/// Returns 0 unless `response` begins with a status line.
int status_in(std::string_view response) {
    std::size_t const space = response.find(' ');
    if (!response.starts_with("HTTP/1.") || space == response.npos) return 0;
    int status = 0;
    std::from_chars(response.data() + space + 1, response.data() + response.size(), status);
    return status;
}

}  // namespace

plain_response send_plain_request(plain_request const& request) {
    constexpr std::string_view end_of_head = "\r\n\r\n";
    std::string response;
    if (auto const failure = exchange_bytes(request, response)) return {.failure = failure.message()};
    int const status = status_in(response);
    std::size_t const head_bytes = response.find(end_of_head);
    if (status == 0 || (request.reads_body && head_bytes == response.npos))
        return {.failure = "the response is not HTTP"};
    return {.status = status, .body = request.reads_body ? response.substr(head_bytes + end_of_head.size()) : ""};
}

}  // namespace phantomdb::net
