/// @file Defines `conversation`, the protocol between start-up and goodbye: queries in, replies out.
///
/// A state machine over two things: the session (which knows transactions, prepared statements and portals), and whether messages
/// are being skipped.
///
///     Query                                  run the script, ReadyForQuery
///     Parse Bind Describe Execute Close      one step each; an error makes everything up to Sync skipped
///     Sync                                   end of the implicit transaction, ReadyForQuery
///     Flush                                  send what there is
///     CopyData CopyDone CopyFail             belong to a COPY that already failed: dropped
#pragma once

#include <phantomdb/base/arena.hpp>
#include <phantomdb/env/doorbell.hpp>
#include <phantomdb/server/event_log.hpp>
#include <phantomdb/server/faults.hpp>
#include <phantomdb/server/transport.hpp>
#include <phantomdb/server/wire_sink.hpp>
#include <phantomdb/sql/session.hpp>

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace phantomdb::server {

/// A statement as it may stand in the log: cut where it is long, and without its text if that may hold a password.
std::string_view loggable(std::string_view statement);

/// What the server counts, for the log at its stop.
struct server_counters {
    std::atomic<std::uint64_t> connections{0}, refused{0}, statements{0}, errors{0};
};

struct conversation_options {
    /// Statements that take at least this long are logged, whatever `log_min_duration_statement` says. Negative: only that
    /// setting decides.
    std::chrono::milliseconds slow_statement{-1};
    bool is_replication = false;  ///< Query messages may hold replication commands.
};

/// Talks to one client over a started session. One thread.
class conversation {
public:
    /// `faults`: null but on a server that makes them.
    conversation(sql::session& session, message_channel& channel, event_log& log, server_counters& counters,
                 client_faults* faults = nullptr, conversation_options options = {})
        : session_(session), channel_(channel), log_(log), counters_(counters), faults_(faults), options_(options) {}

    /// Ends the start-up: settings, the key to cancel by, ReadyForQuery.
    void greet(std::int32_t cancel_key);
    /// Until the client says goodbye or is gone, `must_end` (the client is told the reason), it has been silent for too long
    /// (57P05, 25P03), or the connection can't go on. Raises 08P01 where the stream of messages is broken and 08006 where the client is gone.
    /// `begins`: the message that is about to be handled is the first since ReadyForQuery.
    /// `is_at_rest` tells other threads whether it waits for the client outside of a transaction.
    void run(std::function<bool(bool begins)> const& must_end, std::function<error()> const& reason,
             std::atomic<bool>* is_at_rest = nullptr);

private:
    void handle(frame const& message);
    /// Whether the client has been silent for as long as the session allows; it is told so.
    bool was_idle_for_too_long();
    /// Sends notifications as they come, until the client speaks (true) or `limit` has passed; 0: no limit.
    bool wait_listening(std::chrono::milliseconds limit);
    void send_notifications();
    void shrink_buffers();
    /// Reports what `step` throws to the client; whether it threw nothing.
    template <class Step>
    bool attempt(Step step);
    /// One message of the extended protocol.
    void check_deadline();
    void call_function(std::string_view body);
    void step(void (conversation::*action)(std::string_view), std::string_view body);
    void query(std::string_view body);
    void run_replication(std::string_view text, wire_sink& sink);
    void parse(std::string_view body);
    void bind(std::string_view body);
    /// Before a Bind: has the rows of other nodes fetched for it and for those that have arrived behind it.
    void read_ahead(std::string_view body);
    void describe(std::string_view body);
    void execute(std::string_view body);
    void close(std::string_view body);
    void sync();
    void ready();
    void report_settings();
    /// Lets the fault happen that is due before the statement `running_`. False if the connection is dropped; throws 40001.
    bool survives_fault();
    /// Ends the connection without another word.
    void drop();

    std::shared_ptr<sql::prepared_statement const> const& find_statement(std::string_view name) const;
    std::string_view heard(std::string_view written);
    value read_parameter(std::size_t index, sql_type type);
    void report(error const& what);
    void log_if_slow(std::chrono::steady_clock::time_point started);

    sql::session& session_;
    message_channel& channel_;
    event_log& log_;
    server_counters& counters_;
    client_faults* faults_;
    conversation_options options_;
    std::shared_ptr<sql::prepared_statement const> unnamed_;  ///< the session knows those with names
    setting_values reported_, changed_;  ///< what the client was told, and what it has not been told yet
    std::shared_ptr<env::doorbell const>
        bell_;  ///< from the first LISTEN on; shared with the session, which lives longer
    bind_message bind_;
    std::size_t binds_read_ahead_ = 0;  ///< that are still to come
    arena values_;
    std::string heard_;                      ///< what came in another encoding, as UTF-8
    std::string query_text_;                 ///< of a simple query: a COPY reads on, over the message it came in
    std::string_view running_;               ///< text of the statement that the current message is about; for the log
    std::shared_ptr<sql::portal> executed_;  ///< by the current message: `running_` may be its text
    std::optional<std::chrono::steady_clock::time_point> deadline_;  ///< of the statement whose messages are arriving
    bool skipping_ = false, over_ = false;
    bool is_idle_ = false;  ///< the client was told that the next query is its to send
};

}  // namespace phantomdb::server
