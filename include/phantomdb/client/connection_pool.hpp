/// @file Defines `connection_pool`, which keeps connections to a node that takes writes. Private to the client.
#pragma once

#include <phantomdb/client/errors.hpp>
#include <phantomdb/client/server_connection.hpp>
#include <phantomdb/database/open_options.hpp>

#include <condition_variable>
#include <deque>
#include <memory>
#include <mutex>
#include <vector>

namespace phantomdb::client {

/// Each session starts with these settings, and the server reports their changes.
inline constexpr std::pair<char const*, char const*> default_formats[] = {
    {"TimeZone", "UTC"}, {"DateStyle", "ISO, MDY"}, {"IntervalStyle", "postgres"}};

/// Spaces the attempts of one call, and ends them.
class retry_timer {
public:
    /// A `deadline` of zero stands for that of the options.
    explicit retry_timer(client_options const& options, time_limit deadline = {})
        : deadline_(deadline_after(deadline.count != 0 ? deadline : options.deadline)),
          patience_(options.failover_timeout) {}

    instant deadline() const { return deadline_; }
    /// Returns when waiting for a server or a connection ends. The time counts from the first call since `restart`.
    instant end_of_waiting();
    void restart() { end_of_waiting_ = never; }
    /// Sleeps for a random time that grows from call to call. Throws `query_canceled` at the deadline, and names `cause`.
    void pause(error const& cause);

private:
    instant deadline_, end_of_waiting_ = never;
    time_limit patience_;
    int pauses_ = 0;
};

/// It is thread-safe, and outlives its leases. Waiting callers get connections in the order of their arrival.
class connection_pool {
public:
    struct returner {
        connection_pool* pool;
        std::uint64_t generation;
        void operator()(server_connection* connection) const noexcept;
    };
    using lease = std::unique_ptr<server_connection, returner>;

    /// Connects once. It waits only for an election: it throws at once if no host can be reached or the login fails.
    connection_pool(address settings, client_options options);
    /// Makes a pool of one connection to the same servers, without connecting.
    connection_pool(connection_pool const& other, std::size_t size);

    /// Calls `use` with a connection, and with another one while the server is unavailable and `*may_repeat` holds.
    /// Returns the connection of the call that succeeded.
    lease run(retry_timer& timer, function_ref<void(server_connection&)> use, bool const* may_repeat = nullptr);
    /// The same within the limits of the options.
    void run(function_ref<void(server_connection&)> use, bool const* may_repeat = nullptr);
    /// Closes the idle connections, and the others when they return.
    void drain();

    /// Whether another connection could succeed after this error.
    bool is_transient(error const& failure) const;
    bool is_phantomdb() const { return is_phantomdb_; }
    client_options const& options() const { return options_; }
    /// Returns the numbers of all connections and of the idle ones.
    std::pair<std::size_t, std::size_t> usage() const;

private:
    lease acquire(retry_timer& timer);
    void await_turn(std::unique_lock<std::mutex>& hold, retry_timer& timer);
    std::unique_ptr<server_connection> connect(instant until);

    address settings_;
    client_options options_;
    bool is_phantomdb_ = false;
    std::atomic<std::size_t> first_host_{0};

    mutable std::mutex mutex_;
    std::deque<std::condition_variable*> waiters_;
    std::vector<std::unique_ptr<server_connection>> idle_;
    std::size_t leased_ = 0;
    std::uint64_t generation_ = 0;
};

}  // namespace phantomdb::client
