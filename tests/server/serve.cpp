/// @file The console and the probes within a program of somebody else's.
#include <phantomdb/server/serve.hpp>

#include "phantomd/wire_client.hpp"
#include "support/catch.hpp"

#include <string>

namespace {

int port_in(std::string const& url) { return std::stoi(url.substr(url.rfind(':') + 1)); }

std::string status_at(std::string const& url, std::string const& action, std::string const& body = {}) {
    phantomdb::test::wire_client client(port_in(url));
    client.send(action + " HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: " +
                std::to_string(body.size()) + "\r\n\r\n" + body);
    std::string line;
    while (line.size() < 12) line += client.next_byte();
    return line.substr(9);
}

}  // namespace

TEST_CASE("serve speaks HTTP where it is asked to, and ends with sessions open") {
    auto const data = phantomdb::sql::instance::in_memory();
    CHECK(phantomdb::serve(data).console_url().empty());
    CHECK_THROWS_AS(phantomdb::serve(data, {.http = "0.0.0.0:0"}), phantomdb::error);

    auto const running = phantomdb::serve(data, {.http = "127.0.0.1:0", .metrics = "127.0.0.1:0"});
    CHECK(status_at(running.console_url(), "GET /") == "200");
    CHECK(status_at(running.console_url(), "GET /ready?write") == "200");
    CHECK(status_at(running.console_url(), "POST /api/login", R"({"user": "postgres"})") == "200");
    CHECK(status_at(running.metrics_url(), "GET /metrics") == "200");
    CHECK(status_at(running.metrics_url(), "GET /") == "404");
}
