/// @file Defines the interfaces through which the typed API reaches a server. The folder `client/` implements them.
///
/// Their calls have the contracts of those of `untyped_database`, `untyped_work` and `connection`.
#pragma once

#include <phantomdb/base/array_view.hpp>
#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/database/open_options.hpp>
#include <phantomdb/database/untyped_work.hpp>
#include <phantomdb/mvcc/options.hpp>

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>

namespace phantomdb {

class feed_source;    // database/untyped_feed.hpp
class sql_argument;   // database/sql_rows.hpp
class sql_row;        // database/sql_rows.hpp
class sql_rows;       // database/sql_rows.hpp
struct remote_query;  // database/remote_query.hpp

/// Runs SQL text for one `connection`. One thread uses it at a time, but any thread may call `cancel`.
class remote_session {
public:
    virtual ~remote_session() = default;

    virtual sql_rows query(std::string_view text, std::span<sql_argument const> arguments) = 0;
    virtual void each(std::string_view text, std::span<sql_argument const> arguments,
                      function_ref<bool(sql_row const&)> use) = 0;
    virtual void run(std::string_view script) = 0;
    virtual void transact(function_ref<void()> work) = 0;
    virtual void cancel() = 0;
};

/// The calls that work both within a transaction and outside of one.
class remote_reader {
public:
    virtual ~remote_reader() = default;

    virtual void find(table_shape const& table, array_view<nullable_datum> key, stored_row_sink use) = 0;
    virtual void run(remote_query const& query) = 0;
    virtual std::unique_ptr<remote_session> open_session() = 0;
};

/// A transaction on a server. Its `untyped_work` owns it, and one thread uses it at a time.
class remote_work : public remote_reader {
public:
    virtual void change_objects(table_shape const& table, function_ref<void(object_changes&)> make) = 0;

    virtual void commit() = 0;
    virtual void rollback() = 0;
    virtual bool is_active() const = 0;

    virtual std::uint64_t savepoint() = 0;
    virtual void rollback_to(std::uint64_t savepoint) = 0;
    virtual void release(std::uint64_t savepoint) = 0;
};

/// The tables of one program on a server or a cluster. It is thread-safe.
class remote_database : public remote_reader {
public:
    virtual untyped_work begin(mvcc::isolation level) = 0;
    virtual void transact(mvcc::isolation level, function_ref<void(untyped_work&&)> attempt) = 0;

    virtual std::unique_ptr<feed_source> open_feed(array_view<table_shape const*> tables, std::string_view since) = 0;
    virtual void keep_changes(table_shape const& table, std::int64_t seconds) = 0;
    virtual void checkpoint() = 0;

    /// Connects and compares the schema. It sets `options.database` to the database that the URL names.
    using factory = std::shared_ptr<remote_database> (*)(std::string const& url, open_options& options,
                                                         array_view<table_shape const*> tables);
    /// Null in programs without <phantomdb/client.hpp>.
    static inline constinit factory connect = nullptr;
};

namespace detail {

/// Throws `feature_not_supported` for a call that needs the files of the database.
[[noreturn]] void refuse_on_server();
/// Throws `feature_not_supported` for a query that was compiled without its remote form.
[[noreturn]] void refuse_embedded_plan();

}  // namespace detail

}  // namespace phantomdb
