/// @file Defines `remote_schema`, the tables and queries of a program as statements, and `query_call`. Private to the client.
#pragma once

#include <phantomdb/client/remote_table.hpp>
#include <phantomdb/database/remote_query.hpp>

#include <map>
#include <mutex>
#include <string>
#include <vector>

namespace phantomdb::client {

/// It is thread-safe. The database and its transactions share it.
class remote_schema {
public:
    struct query_statement {
        statement sql;
        /// A column holds more than an unsigned member does. So a write returns these too, and the client checks them.
        std::vector<member_shape const*> unsigned_members;
    };

    remote_schema(stored_schema const& stored, array_view<table_shape const*> shapes);

    remote_table const& of(table_shape const& shape) const { return tables_.at(&shape); }
    /// Writes each statement once. `objects` is null unless the query inserts some.
    query_statement const& statement_of(query_shape const& query, object_columns const* objects) const;

private:
    query_statement write(query_shape const& query, object_columns const* objects, std::string_view inserted) const;

    std::string name_;
    std::map<table_shape const*, remote_table> tables_;
    mutable std::mutex mutex_;
    mutable std::map<std::pair<query_shape const*, std::string>, query_statement> statements_;
};

/// One run of a constant query: its statement, its arguments, and the conversion of its rows.
class query_call {
public:
    query_call(remote_schema const& schema, remote_query const& query);

    statement const& sql() const { return statement_->sql; }
    bound_values const& values() const { return values_; }
    /// Passes a row to the query's sink. Returns false if that wants no more.
    bool deliver(description const& described, std::string_view fields);
    /// Runs the statement in one round trip, and delivers all rows.
    void collect(server_connection& connection);

private:
    remote_cell decode(query::node source, std::size_t column, type_id sent, std::optional<std::string_view> field);
    void decode_record(query::node source, std::string_view record, std::vector<remote_cell>& cells);

    remote_query const& query_;
    remote_schema::query_statement const* statement_ = nullptr;
    bound_values values_;
    std::size_t width_;
    // These hold the current row.
    std::vector<remote_cell> cells_;
    std::vector<std::vector<remote_cell>> nested_;
    arena memory_;
};

}  // namespace phantomdb::client
