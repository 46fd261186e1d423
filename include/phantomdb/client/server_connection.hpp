/// @file Defines `server_connection`, one session over PostgreSQL's protocol. Private to the client.
///
/// `queue` adds statements to a pipeline, and `sync` runs them all in one round trip. A statement is prepared when the
/// connection first sees it, within that same round trip.
#pragma once

#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/client/channel.hpp>
#include <phantomdb/client/messages.hpp>

#include <atomic>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

namespace phantomdb::client {

/// Takes the fields of one row, which are borrowed during the call. There is one for each described column.
using field_sink = function_ref<void(description const&, std::string_view fields)>;

/// One thread uses it at a time. After any call it is either ready for the next one, or closed.
class server_connection {
public:
    struct prepared : description {
        std::string name;
        bool is_described = false;
    };
    /// A statement that returns its rows in several steps. It lasts until the end of its transaction at most.
    struct portal {
        std::string name;
        std::shared_ptr<prepared> source;
    };

    /// Connects and logs in.
    server_connection(address const& settings, host const& target, instant until);
    ~server_connection();

    void queue(statement const& sql, bound_values const& values = {});
    portal queue_portal(statement const& sql, bound_values const& values);
    void queue_fetch(portal const& open, std::size_t most_rows);
    void queue_close(portal const& open);
    /// Sends the pipeline and reads all replies. Then it throws the first error of the server or of `sink`.
    void sync(field_sink sink);
    void sync();

    /// These two first run what is queued. `describe` needs no round trip for a statement that is prepared.
    std::shared_ptr<description const> describe(statement const& sql);
    /// Runs statements without preparing them. Returns the first value of the last row, as text.
    std::string run_script(std::string_view text);

    void close() noexcept { channel_.reset(); }
    bool is_open() const { return channel_.has_value(); }
    bool is_reusable() const { return is_open() && is_idle() && output_.empty(); }
    bool is_idle() const { return status_ == 'I'; }
    bool has_failed_transaction() const { return status_ == 'E'; }
    /// Returns the command tag of the last statement. It is empty if a portal has further rows.
    std::string const& tag() const { return tag_; }
    std::size_t changed_rows() const;
    /// Counts the statements that have committed or prepared a transaction.
    std::uint64_t commits() const { return commits_; }
    /// Returns a setting that the server reports by itself, or an empty text.
    std::string_view setting(std::string_view name) const;

    /// A wait beyond it closes the connection, and throws `query_canceled`.
    instant deadline = never;
    /// Like the thread's `cancellable` flag, it makes a wait send a cancel request.
    std::atomic<bool> const* cancel_flag = nullptr;

private:
    struct message {
        char type;
        std::string_view body;
    };

    template <class Write>
    void append_message(char type, Write const& write);
    std::shared_ptr<prepared> const& prepare(statement const& sql);
    void bind(portal const& open, bound_values const& values);
    void forget_statements();
    void log_in(address const& settings);
    message next_message();
    void await_input();
    bool is_cancelled() const;
    void request_cancel() const;
    void exchange(field_sink sink);
    std::exception_ptr read_replies(field_sink sink);

    std::optional<channel> channel_;
    std::string output_, tag_, cancel_key_;
    char status_ = 0;
    std::uint64_t names_ = 0, commits_ = 0;
    int cancel_requests_ = 0;
    instant next_cancel_request_{};
    bool has_stale_statements_ = false;
    std::map<std::string, std::string, std::less<>> settings_;
    std::unordered_map<std::string, std::shared_ptr<prepared>> statements_;
    std::vector<std::shared_ptr<prepared>> describing_, executing_;  // They are in the order of the pipeline.
};

/// Whether DDL has changed the columns of a prepared statement. Its next use prepares it again.
inline bool is_stale_statement(error const& failure) {
    return failure.code == errc::feature_not_supported && failure.message.starts_with("cached plan must not");
}

}  // namespace phantomdb::client
