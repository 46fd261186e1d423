/// @file Defines `read_in_batches`, which streams a result with bounded memory. Private to the client.
#pragma once

#include <phantomdb/client/server_transaction.hpp>

#include <algorithm>
#include <exception>
#include <string>

namespace phantomdb::client {

/// Runs a round trip. All calls use the same connection.
using round_trip_runner = function_ref<void(round_trip)>;

/// Calls `use` with each row until it returns false. Each batch is read whole first, so `use` may run other statements
/// on the connection. An error of the statement is thrown after the rows that came before it.
inline void read_in_batches(round_trip_runner run, statement const& sql, bound_values const& values,
                            function_ref<bool(description const&, std::string_view fields)> use) {
    constexpr std::size_t first_batch = 64, largest_batch = 1024;
    server_connection::portal portal;
    bool has_begun = false, has_more = true;  // A portal needs a transaction block.
    std::exception_ptr failure;
    auto const attempt = [&](function_ref<void()> step) {
        try {
            step();
        } catch (...) {
            if (!failure) failure = std::current_exception();
        }
    };
    std::string batch;
    for (std::size_t size = first_batch; has_more && !failure; size = std::min(4 * size, largest_batch)) {
        batch.clear();
        auto const fetch = [&](server_connection& connection) {
            if (!portal.source) {
                has_begun = connection.is_idle();
                if (has_begun) connection.queue(statement("begin"));
                portal = connection.queue_portal(sql, values);
            }
            connection.queue_fetch(portal, size);
            connection.sync([&](description const&, std::string_view fields) { append_field(batch, fields); });
            has_more = connection.tag().empty();
        };
        attempt([&] { run(fetch); });
        attempt([&] {
            for (message_reader rows(batch); rows.left() > 0;) {
                if (!use(*portal.source, *take_field(rows))) return void(has_more = false);
            }
        });
    }
    auto const end = [&](server_connection& connection) {
        if (has_begun) connection.run_script(failure ? "rollback" : "commit");
        else if (portal.source) connection.queue_close(portal);  // It goes with the next statement.
    };
    try {
        run(end);
    } catch (error const&) {  // Without a transaction of its own, `use` has ended the caller's, and so the portal.
        if (has_begun && !failure) throw;
    }
    if (failure) std::rethrow_exception(failure);
}

}  // namespace phantomdb::client
