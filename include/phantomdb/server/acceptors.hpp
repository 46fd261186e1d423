/// @file Defines `open_acceptors`: from an address as people write it to listening sockets, for SQL and for HTTP.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/env/address.hpp>
#include <phantomdb/env/sockets.hpp>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/ip/v6_only.hpp>

#include <list>
#include <string>
#include <vector>

namespace phantomdb::server {

namespace asio = boost::asio;
using asio::ip::tcp;
using boost::system::error_code;

inline std::string endpoint_text(tcp::endpoint const& endpoint) {
    return env::text_of({endpoint.address().to_string(), endpoint.port()});
}

[[noreturn]] inline void could_not_listen(std::string const& where, error_code const& why) {
    throw error(errc::io_error, "could not listen on " + where + ": " + why.message());
}

/// 22023 where `address` is none, 58030 where its name is unknown.
inline std::vector<tcp::endpoint> endpoints_of(asio::io_context& loop, std::string const& address,
                                               std::uint16_t default_port) {
    std::string const hint = "Write it as host:port, for instance 127.0.0.1:" + std::to_string(default_port) + ".";
    auto const parts = env::parse_address(address, default_port);
    if (!parts)
        throw error(errc::invalid_parameter_value, "\"" + address + "\" is not an address to listen on")
            .with_hint(hint);
    error_code failed;
    auto const resolved =
        tcp::resolver(loop).resolve(parts->host, std::to_string(parts->port), tcp::resolver::passive, failed);
    if (failed) throw error(errc::io_error, "could not listen on " + address + ": " + failed.message()).with_hint(hint);
    return {resolved.begin(), resolved.end()};
}

/// With port 0, the endpoints of one name (localhost) share the port that was free. Throws 58030.
inline std::list<tcp::acceptor> open_acceptors(asio::io_context& loop, std::vector<tcp::endpoint> const& endpoints) {
    std::list<tcp::acceptor> acceptors;
    for (tcp::endpoint endpoint : endpoints) {
        if (!acceptors.empty()) endpoint.port(acceptors.front().local_endpoint().port());
        auto& acceptor = acceptors.emplace_back(loop, endpoint.protocol());
        env::allow_rebinding(env::descriptor_of(acceptor));
        if (endpoint.address().is_v6()) acceptor.set_option(asio::ip::v6_only(true));
        error_code failed;
        acceptor.bind(endpoint, failed);
        if (!failed) acceptor.listen(asio::socket_base::max_listen_connections, failed);
        if (failed) could_not_listen(endpoint_text(endpoint), failed);
    }
    return acceptors;
}

}  // namespace phantomdb::server
