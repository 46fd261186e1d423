/// @file Defines `node_queries`, which runs a query on each node of the cluster for /api/nodes.
#pragma once

#include <phantomdb/mvcc/interrupt.hpp>
#include <phantomdb/server/connection.hpp>

#include <boost/json/array.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace phantomdb::server::http {

struct node_query {
    schema::object_id role = 0;
    std::string database, sql;
    boost::json::array parameters;
    std::string claims{};
};

/// While this object lives, the node runs the queries of other nodes. The service owns it, and any thread may call it.
///
/// Each query gets a read-only session of the role that sent it, so each node checks that role's privileges itself.
class node_queries {
public:
    explicit node_queries(sql::instance& store);
    /// Waits for the queries that are running on this node.
    ~node_queries();
    node_queries(node_queries const&) = delete;
    node_queries& operator=(node_queries const&) = delete;

    /// Returns lines of JSON: for each node a `node` line, and then its result or its error.
    std::string run(node_query const& query, std::optional<std::uint64_t> only);
    /// Ends the running queries and all later ones.
    void stop() { stopping_.raise(mvcc::interrupt_reason::shutdown); }

private:
    std::string run_here(std::string_view question, mvcc::interrupt const& cancel);

    sql::instance& store_;
    mvcc::interrupt stopping_;
};

}  // namespace phantomdb::server::http
