/// @file Defines `open_options`, the second argument of `open`.
#pragma once

#include <phantomdb/base/chrono_shape.hpp>

#include <cstddef>
#include <memory>
#include <string>

namespace phantomdb {

class key_source;  // <phantomdb/crypto.hpp>

/// Behaves as a `bool` that starts as true, and remembers whether the program has set it.
class migrate_option {
public:
    constexpr migrate_option() = default;
    constexpr migrate_option(bool is_on) : is_on_(is_on), is_set_(true) {}

    constexpr operator bool() const { return is_on_; }
    constexpr operator bool&() { return is_on_; }
    constexpr migrate_option& operator&=(bool other) { return is_on_ &= other, *this; }
    constexpr migrate_option& operator|=(bool other) { return other ? *this = true : *this; }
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

/// The options that make a program a node of a cluster. They need <phantomdb/sql.hpp>. Those up to `tls_key` mean what
/// phantomd's flags mean, and `phantomdb.conf` supplies the empty ones. See docs/guides/cluster-programs.md.
struct node_options {
    std::int64_t node = 0;    ///< This node's id, from 1.
    std::string peers{};      ///< The initial members, including this node: "1=host:port,2=host:port,3=host:port".
    std::string join{};       ///< For a later node, instead of `peers`: the addresses of members, with commas between.
    std::string listen{};     ///< Where to listen for other nodes. The default is this node's address in `peers`.
    std::string advertise{};  ///< Where other nodes reach this one, if that is another address.
    std::string clients{};    ///< Where SQL clients reach this node, if the program calls `serve`.
    std::string name{};       ///< The cluster's name. The default is "phantomdb".
    std::string place{};      ///< This node's locality, as "region/zone".
    std::string tls_ca{}, tls_cert{}, tls_key{};  ///< These PEM files are required unless all addresses are loopback.
    int shard_copies = 0;    ///< Enables shards with this many replicas each, unless the cluster has shards already.
    std::string settings{};  ///< These lines have the syntax of `phantomdb.conf`, and override that file.
    /// The longest wait of `open` for the cluster, and then for the tables. Zero means no limit.
    time_limit timeout{60'000};
    bool logs = false;  ///< Logs elections and other events on standard error. Errors are always logged.

    /// Returns true if any option other than `timeout` and `logs` is set.
    bool is_requested() const;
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
    node_options cluster{};
    /// The master key of an encrypted directory, such as `pdb::key_file(path)`. With it, a new directory is encrypted.
    std::shared_ptr<key_source const> key{};
};

namespace detail {
/// With this default argument, a program that sets no option compiles no code for all those strings.
open_options const& default_open_options();
}  // namespace detail

}  // namespace phantomdb
