/// @file Reads `phantom.changes` in batches.
#pragma once

#include <phantomdb/client/change_stream.hpp>
#include <phantomdb/client/feed_cursor.hpp>

namespace phantomdb::client {

change_stream::change_stream(pool servers, std::string tables, std::string_view since)
    : servers_(std::move(servers)), tables_(std::move(tables)) {
    feed_cursor cursor{servers_.connections(), tables_, {}};
    cursor.move_to(since);
    position_ = cursor.position;
}

std::optional<json_change> change_stream::next(time_limit patience) {
    constexpr std::string_view sql =
        "select position, relation::text, operation, committed_at, old_row, new_row, "
        "case when latest ? '_id' and jsonb_typeof(latest -> 'doc') = 'object' "
        "then (latest -> 'doc') || jsonb_build_object('_id', latest -> '_id') end "
        "from (select *, coalesce(new_row, old_row) as latest from phantom.changes($1, $2, 500)) c";
    if (waiting_.empty() && feed_cursor{servers_.connections(), tables_, position_}.await(patience)) {
        servers_.connections()->run([&](server_connection& connection) {
            using json = std::optional<std::string>;
            for (sql_row const row : query_rows(connection, sql, {tables_, position_}))
                waiting_.push_back({row[0].text(), row[1].text(), row[2].text(), row[3].as<timestamptz>(),
                                    row[4].as<json>(), row[5].as<json>(), row[6].as<json>()});
        });
    }
    if (waiting_.empty()) return std::nullopt;
    json_change change = std::move(waiting_.front());
    waiting_.pop_front();
    position_ = change.position;
    return change;
}

}  // namespace phantomdb::client
