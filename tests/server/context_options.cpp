/// @file A program that sets up a listener itself, as programs written against 03d838e do.
#include <phantomdb/server/listener.hpp>

#include "phantomd/wire_client.hpp"
#include "support/catch.hpp"

#include <algorithm>
#include <chrono>
#include <string>
#include <thread>

namespace {

namespace server = phantomdb::server;

/// Serves one query, and returns how many statements were logged as slow.
auto slow_statements(server::conversation_options options, std::string const& query) {
    auto store = phantomdb::sql::instance::in_memory();
    server::event_log log(server::log_format::text, server::log_level::warning);
    server::server_context context{.store = store,
                                   .log = log,
                                   .who_must_authenticate = server::authentication::trust,
                                   .options = options,
                                   .sessions = server::session_registry(10),
                                   .counters = {},
                                   .mock_secret = std::string(32, 'x')};
    server::listener listener(context, {.addresses = {"127.0.0.1:0"}, .socket_folder = {}, .heeds_signals = false});
    std::thread serving([&] { listener.run(); });
    {
        phantomdb::test::wire_client client(listener.port());
        client.start();
        client.send(phantomdb::test::message('Q', phantomdb::test::zero_ended(query)));
        client.until('Z');
    }
    listener.stop();
    serving.join();
    log.flush();
    return std::ranges::count_if(
        log.last_events(), [](auto const& event) { return event.fields.find("slow statement") != std::string::npos; });
}

}  // namespace

TEST_CASE("the options of a server's context say which statements are logged as slow") {
    CHECK(slow_statements({}, "select 1") == 0);
    CHECK(slow_statements({.slow_statement = std::chrono::milliseconds(0)}, "select 1") == 1);
    CHECK(slow_statements({std::chrono::hours(1)}, "select 1") == 0);
    CHECK(slow_statements({std::chrono::hours(1)}, "set log_min_duration_statement = 0") == 1);
}
