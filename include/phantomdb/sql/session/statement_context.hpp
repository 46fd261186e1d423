/// @file Defines `statement_context`, the state of the statement that a session is running. Private to the library.
#pragma once

#include <phantomdb/base/arena.hpp>
#include <phantomdb/sql/parse/literal_scan.hpp>
#include <phantomdb/sql/session.hpp>
#include <phantomdb/table/relation_usage.hpp>

#include <cstdint>
#include <set>

namespace phantomdb::sql {

class lazy_query;

/// The session's thread uses it. Nested statements share it with the statement that the client sent.
struct statement_context {
    std::int64_t time = 0;          ///< The result of statement_timestamp().
    bool in_script = false;         ///< The statement is one of several in one message, which form a transaction block.
    bool is_before_commit = false;  ///< The client has already asked for the implicit transaction to end after it.
    literal_scan text;              ///< The simple query; empty if it is not to be cached.
    arena literal_memory;
    row_block spare_block;  ///< The next sender of rows reuses its memory.
    exec::usage_counters usage;
    std::set<lazy_query*> lazy_queries;  ///< The open ones, which enter and leave the set themselves.
};

}  // namespace phantomdb::sql
