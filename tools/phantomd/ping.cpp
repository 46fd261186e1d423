#include "ping.hpp"

#include <phantomdb/env/address.hpp>

#include <boost/asio/connect.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/read.hpp>
#include <boost/asio/write.hpp>

#include <chrono>
#include <cstddef>
#include <iostream>

namespace {

namespace asio = boost::asio;
using asio::ip::tcp;
using boost::system::error_code;

constexpr std::chrono::seconds patience{5};
constexpr std::size_t longest_response = 16 << 10;

/// Reads into `response` until the server closes the connection.
error_code get_ready(phantomdb::env::host_and_port const& server, std::string& response) {
    std::string const request = "GET /ready HTTP/1.1\r\nHost: " + text_of(server) + "\r\nConnection: close\r\n\r\n";
    asio::io_context loop(1);
    error_code problem;
    auto const endpoints = tcp::resolver(loop).resolve(server.host, std::to_string(server.port), problem);
    if (problem) return problem;
    tcp::socket socket(loop);
    problem = asio::error::timed_out;
    asio::async_connect(socket, endpoints, [&](error_code failed, tcp::endpoint const&) {
        if (!failed) asio::write(socket, asio::buffer(request), failed);
        if (failed) return void(problem = failed);
        asio::async_read(socket, asio::dynamic_buffer(response, longest_response),
                         [&](error_code end, std::size_t) { problem = end == asio::error::eof ? error_code() : end; });
    });
    loop.run_for(patience);
    return problem;
}

}  // namespace

int ping(std::string const& address) {
    auto const server = phantomdb::env::parse_address(address);
    if (!server) {
        std::cerr << "phantomd: \"" << address << "\" is not an address\nHINT: Write it as host:port.\n";
        return 1;
    }
    std::string response;
    error_code const problem = get_ready(*server, response);
    std::size_t const head_size = response.find("\r\n\r\n");
    if (problem || !response.starts_with("HTTP/1.") || head_size == response.npos) {
        std::cerr << "phantomd: no answer from " << address << ": "
                  << (problem ? problem.message() : "the response is not HTTP")
                  << "\nHINT: Name the address of the server's --http or --metrics: --ping HOST:PORT.\n";
        return 1;
    }
    std::string const body = response.substr(head_size + 4);
    std::cout << body << (body.ends_with('\n') ? "" : "\n");
    return response.compare(response.find(' ') + 1, 4, "200 ") == 0 ? 0 : 1;
}
