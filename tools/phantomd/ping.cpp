#include "ping.hpp"

#include <phantomdb/env/address.hpp>
#include <phantomdb/net/plain_http.hpp>

#include <chrono>
#include <iostream>

int ping(std::string const& address, std::string const& path) {
    auto const server = phantomdb::env::parse_address(address);
    if (!server) {
        std::cerr << "phantomd: \"" << address << "\" is not an address\nHINT: Write it as host:port.\n";
        return 1;
    }
    std::string const host = text_of(*server);
    auto const [status, body, failure] = phantomdb::net::send_plain_request(
        {.server = *server, .host_header = host, .path = path, .timeout = std::chrono::seconds(5), .reads_body = true});
    if (status == 0) {
        std::cerr << "phantomd: no answer from " << address << ": " << failure
                  << "\nHINT: Name the address of the server's --http or --metrics as HOST:PORT.\n";
        return 1;
    }
    std::cout << body << (body.ends_with('\n') ? "" : "\n");
    return status == 200 ? 0 : 1;
}
