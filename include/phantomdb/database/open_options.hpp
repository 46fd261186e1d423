/// @file Defines `open_options`, the second argument of `open`.
#pragma once

#include <phantomdb/base/chrono_shape.hpp>

#include <cstddef>
#include <string>

namespace phantomdb {

/// Behaves as a `bool` that starts as true, and remembers whether the program has set it.
class migrate_option {
public:
    constexpr migrate_option() = default;
    constexpr migrate_option(bool is_on) : is_on_(is_on), is_set_(true) {}

    constexpr operator bool() const { return is_on_; }
    constexpr bool is_requested() const { return is_on_ && is_set_; }

private:
    bool is_on_ = true, is_set_ = false;
};

/// The options that apply if the location is a URL.
struct client_options {
    std::size_t pool_size = 10;  ///< The largest number of pooled connections.
    /// The longest wait for a free connection, for a leader, or for the outcome of an interrupted commit.
    time_limit failover_timeout{30'000};
    /// The longest time for one call or transaction, with its retries. Zero means no limit.
    time_limit deadline{};
};

/// What can be chosen when a database is opened.
struct open_options {
    std::string database = "postgres";  ///< The database that has the tables, unless a URL names it.
    std::string schema = "public";
    /// Adds what the stored database lacks; otherwise that is an error. For a URL it is off unless the program sets it.
    migrate_option migrate{};
    bool change_engines = false;     ///< Rewrites tables and indexes whose stored engine is not the declared one.
    bool synchronous_commit = true;  ///< With false, a crash may lose the last commits, but never part of one.
    time_limit lock_timeout{};       ///< Zero means no limit.
    std::size_t async_threads = 10;  ///< The largest number of asynchronous calls that run at once.
    client_options client{};
};

}  // namespace phantomdb
