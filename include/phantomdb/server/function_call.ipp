/// @file Implements the FunctionCall message, by which libpq and JDBC use large objects. It runs as a prepared SELECT.
#pragma once

#include <phantomdb/catalog/function_ids.hpp>
#include <phantomdb/catalog/quoting.hpp>
#include <phantomdb/server/conversation.hpp>
#include <phantomdb/storage/hybrid/routes.hpp>
#include <phantomdb/storage/ordered_store.hpp>
#include <phantomdb/value/binary_io.hpp>
#include <phantomdb/value/text_io.hpp>

#include <optional>
#include <string>
#include <vector>

namespace phantomdb::server {

namespace {

/// Keeps the one value that a function returns.
struct function_result final : sql::result_sink {
    value result;

    void begin_rows(std::vector<sql::result_column> const&) override {}
    bool rows(sql::row_block const& block) override {
        if (block.rows > 0 && block.nulls[0][0] == 0) result = value(result.type(), block.columns[0][0]);
        return true;
    }
};

}  // namespace

void conversation::call_function(std::string_view body) {
    constexpr std::size_t id_bytes = 4, format_bytes = 2;
    if (body.size() < id_bytes + format_bytes) throw error(errc::protocol_violation, "invalid message format");
    function_signature const* const function = sql::signature_with_id(storage::object_of(body));
    if (function == nullptr ||
        !(function->name.starts_with("lo_") || function->name == "loread" || function->name == "lowrite"))
        throw error(errc::feature_not_supported, "the function call protocol supports only the large object functions");
    // The arguments are laid out as in a Bind message, which has two names before them and counts its result formats.
    std::string as_bind = std::string(2, '\0').append(body.substr(id_bytes));
    as_bind.insert(as_bind.size() - format_bytes, {'\0', '\1'});
    read_bind(as_bind, bind_);
    if (bind_.parameters.size() != function->argument_count) {
        throw error(errc::protocol_violation,
                    "function call message contains " + std::to_string(bind_.parameters.size()) +
                        " arguments but function requires " + std::to_string(function->argument_count));
    }
    values_.reset();
    std::vector<sql_type> types;
    std::vector<value> arguments;
    query_text_ = "SELECT pg_catalog." + std::string(function->name) + "(";
    for (std::size_t i = 0; i < bind_.parameters.size(); ++i) {
        arguments.push_back(read_parameter(i, types.emplace_back(sql_type{function->arguments[i]})));
        query_text_ += (i == 0 ? "$" : ", $") + std::to_string(i + 1);
    }
    running_ = query_text_ += ")";
    function_result sink;
    sink.result = value(sql_type{function->result});
    ++counters_.statements;
    session_.execute(*session_.bind(session_.prepare(running_, types), std::move(arguments)), 0, sink);
    session_.sync(sink);
    if (sink.result.is_null()) return channel_.replies().function_result(std::nullopt);
    std::string bytes;
    if (bind_.result_formats.front() != 0) append_binary(bytes, sink.result.type(), sink.result.raw());
    else append_text(bytes, sink.result.type(), sink.result.raw(), session_.formats());
    channel_.replies().function_result(bytes);
}

}  // namespace phantomdb::server
