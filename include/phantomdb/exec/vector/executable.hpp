/// @file Defines `executable`: a run-time plan made ready to run.
#pragma once

#include <phantomdb/exec/vector/any_operator.hpp>
#include <phantomdb/exec/vector/dynamic_context.hpp>
#include <phantomdb/plan/facts.hpp>
#include <phantomdb/plan/plan.hpp>
#include <phantomdb/query/ir.hpp>
#include <phantomdb/schema/table_layout.hpp>

#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace phantomdb::exec {

/// `x IN (…)` with more arguments than this, x included, is hashed if all others are constants of the type of x. (Whoever
/// turns literals into parameters leaves those alone.)
inline constexpr int longest_list_not_hashed = 8;

/// A value of a column by which a system table is read.
struct system_key {
    std::size_t column = 0;
    datum value;
};

/// Appends the rows that have the key, or without a key all rows, with every column of the descriptor.
using row_producer = std::function<void(tuple_store&, system_key const*)>;

class partition_tree;

/// Where the rows of one of a statement's tables come from.
struct table_binding {
    std::shared_ptr<schema::table_layout const> layout;
    row_producer produce;                    ///< Only system tables have one.
    std::vector<std::size_t> key_columns{};  ///< A system table has one for each index that the planner sees.
    std::shared_ptr<partition_tree const>
        partitions{};  ///< Only a partitioned table has one, and `layout` is that of the tree.
    std::shared_ptr<plan::index_expressions const>
        partition_keys{};  ///< It recognizes `partition_tree::key_expressions`.
};

/// Returns the transaction of a cursor. A transaction that a program lends to its session may move between two fetches.
using transaction_source = std::function<sql_transaction&()>;

/// Operators of a run-time plan. Made once per plan, run as often as wanted, by one statement at a time.
/// Keeps references into `query`, `plan` and `tables`: whoever owns it keeps those alive.
class executable {
public:
    executable(query::query_view query, plan::plan_view plan, std::vector<table_binding> tables);
    /// Operators for a cursor: they lock no row and cause no side effect before the sink has asked for the row that needs it.
    executable(query::query_view query, plan::plan_view plan, std::vector<table_binding> tables,
               transaction_source of_cursor);
    ~executable();
    executable(executable&&) noexcept;
    executable& operator=(executable&&) noexcept;

    /// Runs the statement; `sink` gets the rows of the root (if it has any), a chunk at a time, and may stop it.
    /// Returns the number of rows that insert, update or erase changed.
    std::uint64_t run(statement_state& statement, call_context const& call, chunk_sink sink);

    /// The types of the rows `sink` gets.
    std::vector<sql_type> const& types() const;

private:
    struct content;
    std::unique_ptr<content> content_;
};

}  // namespace phantomdb::exec
