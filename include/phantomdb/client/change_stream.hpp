/// @file Defines `client::change_stream`, the changes of tables as JSON, for programs that have no structs for them.
#pragma once

#include <phantomdb/client/pool.hpp>

#include <deque>
#include <optional>
#include <string>
#include <string_view>

namespace phantomdb::client {

struct json_change {
    std::string position, table;
    std::string operation;  ///< It is "insert", "update", "delete" or "truncate".
    timestamptz committed_at;
    std::optional<std::string> before, after;
    std::optional<std::string> document;  ///< For a collection, it is the new document or the deleted one.
};

/// Returns each change once and in commit order, also across a failover. One thread uses it at a time.
class change_stream {
public:
    /// `tables` are names as SQL writes them, with commas between them. `since` and the errors are those of `watch`.
    change_stream(pool servers, std::string tables, std::string_view since = {});

    /// Returns nothing if no change is committed within `patience`.
    std::optional<json_change> next(time_limit patience = {});
    /// Returns the position after the last change that `next` has returned.
    std::string const& position() const { return position_; }

private:
    pool servers_;
    std::string tables_, position_;
    std::deque<json_change> waiting_;
};

}  // namespace phantomdb::client
