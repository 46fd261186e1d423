/// @file Feeds damaged requests to the reader of HTTP, in pieces of any size: it may refuse with an error, not crash or hang.
#include <phantomdb/server/http/channel.hpp>

#include "fuzz/damage.hpp"
#include "support/catch.hpp"

#include <algorithm>

namespace {

namespace server = phantomdb::server;

struct scripted_client final : server::transport {
    std::string_view unsent;
    std::size_t piece_bytes = 1;

    std::size_t read(char* into, std::size_t capacity) override {
        auto const size = unsent.copy(into, std::min(capacity, piece_bytes));
        unsent.remove_prefix(size);
        return size;
    }
    void write(std::string_view) override {}
    void stop_reading() override {}
    void cut() override {}
};

/// Paths, parameters `a` and bodies of the requests in `input`, up to the first that is refused.
std::string requests_in(std::string_view input, std::size_t piece_bytes) {
    scripted_client client;
    client.unsent = input;
    client.piece_bytes = piece_bytes;
    server::http::channel talk(client);
    std::string seen;
    try {
        while (auto const head = talk.next()) {
            seen += head->path + head->parameter("a").value_or("") + talk.body(100);
            talk.respond(server::http::status::ok, "text/plain", "");
        }
    } catch (phantomdb::error const& failure) {
        talk.respond(server::http::status::bad_request, "text/plain", failure.message);
    }
    return seen;
}

}  // namespace

TEST_CASE("damaged HTTP requests are read or refused") {
    std::string const sound =
        "GET /1?a=%41+b&c HTTP/1.1\r\nHost: localhost\r\n\r\n"
        "POST /2 HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer x\r\nContent-Length: 2\r\nExpect: 100-continue\r\n\r\n{}"
        "POST /3 HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n1\r\n[\r\n1;x=y\r\n]\r\n0\r\n\r\n";
    for (std::size_t piece = 1; piece <= sound.size(); ++piece) REQUIRE(requests_in(sound, piece) == "/1A b/2{}/3[]");
    std::mt19937 random(8432);
    for (int round = 0; round < 20000; ++round) {
        std::string const input = phantomdb::test::damaged(sound, random);
        requests_in(input, 1 + random() % 200);
    }
}
