/// @file Defines `system_services`: what functions like nextval and pg_get_indexdef ask of the session they run in.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/functions/index_routines.hpp>
#include <phantomdb/query/function.hpp>
#include <phantomdb/value/datum.hpp>

#include <functional>
#include <span>
#include <string>
#include <string_view>

namespace phantomdb::exec {

struct call_context;
struct kernel_arguments;

/// Implemented by the session of the SQL side. Called by the thread that runs the statement.
class system_services : public index_routines {
public:
    virtual ~system_services() = default;

    /// The result of one of PHANTOMDB_SYSTEM_FUNCTIONS. Text in it lives in `context.memory` or longer.
    virtual nullable_datum ask(function_id which, call_context& context, std::span<nullable_datum const> arguments) = 0;

    /// Calls `on_row` with each row of phantomdb_check, until it answers that no more are wanted.
    virtual void check_database(call_context& context,
                                std::function<bool(std::span<nullable_datum const>)> const& on_row) = 0;
    /// The same for the rows of a routine, with the arguments of `function_id::routine_rows`.
    virtual void routine_rows(std::span<nullable_datum const>,
                              std::function<bool(std::span<nullable_datum const>)> const&) {
        raise(errc::feature_not_supported, "the function requires a SQL session");
    }

    /// The same for phantom.changes.
    virtual void feed_rows(call_context&, std::span<nullable_datum const>,
                           std::function<bool(std::span<nullable_datum const>)> const&) {
        raise(errc::feature_not_supported, "function phantom.changes needs a SQL session to run in");
    }

    /// The same for `read_csv`, `read_json` and `read_parquet`.
    virtual void file_rows(call_context&, std::span<nullable_datum const>,
                           std::function<bool(std::span<nullable_datum const>)> const&) {
        raise(errc::feature_not_supported, "the function requires a SQL session");
    }

    /// The same for the functions of replication slots.
    virtual void slot_rows(function_id, std::span<nullable_datum const>,
                           std::function<bool(std::span<nullable_datum const>)> const&) {
        raise(errc::feature_not_supported, "the function requires a SQL session");
    }

    /// Runs a user's read-only query with the caller's privileges. Returns false unless it has exactly these columns.
    virtual bool query_rows(std::string_view, std::span<type_id const>,
                            std::function<void(std::span<nullable_datum const>)> const&) {
        raise(errc::feature_not_supported, "the function requires a SQL session");
    }

    /// Computes all rows of a call that `calls_model` or `calls_routine`, and whose first argument is constant. Returns false,
    /// and does nothing, unless that runs a model.
    virtual bool run_model(function_id, call_context&, kernel_arguments const&) { return false; }

    /// Sends the code, message and detail to the client as a NOTICE.
    virtual void send_notice(error const&) {}

    /// The channels of LISTEN.
    virtual std::span<std::string const> listening_channels() const { return {}; }

    /// The ends of the client's connection, as `env::text_of` writes them. Any other text means that there is no TCP connection.
    virtual std::string_view client_endpoint() const { return {}; }
    virtual std::string_view server_endpoint() const { return {}; }
};

}  // namespace phantomdb::exec
