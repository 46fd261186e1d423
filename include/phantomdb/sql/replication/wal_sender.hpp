/// @file Runs the commands of a connection with `replication=database`. Private to the library.
#pragma once

#include <phantomdb/sql/session.hpp>

#include <optional>
#include <string>
#include <string_view>

namespace phantomdb::sql {

class session_core;

/// The COPY stream in both directions that START_REPLICATION opens. The session's thread uses it.
class replication_link {
public:
    virtual void open() = 0;
    virtual void send(std::string_view message) = 0;
    virtual void flush() = 0;
    /// Returns a message that has arrived, without waiting for one. Throws `connection_failure` if the client has left.
    virtual std::optional<std::string> receive() = 0;
    /// Returns whether the client has ended its direction.
    virtual bool is_done() const = 0;
    virtual void close() = 0;

protected:
    ~replication_link() = default;
};

namespace replication {

/// Runs a text for which `is_replication_command` holds.
void run_replication_command(session_core& session, std::string_view text, result_sink& sink, replication_link& link);

}  // namespace replication

}  // namespace phantomdb::sql
