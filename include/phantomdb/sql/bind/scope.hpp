/// @file Defines the scopes in which the binder looks names up.
///
/// Every SELECT, and every statement that changes rows, opens a `scope`; a subquery's scope has the scope it stands in as
/// `outer`. A scope holds the items of FROM in order. Which of them a name may reach follows PostgreSQL: the sides of a
/// join without an alias still answer to `table.column`, while their bare column names are taken over by the join;
/// items to the left can be reached from a LATERAL item only.
#pragma once

#include <phantomdb/database/result_column.hpp>
#include <phantomdb/query/ir.hpp>
#include <phantomdb/schema/descriptor.hpp>
#include <phantomdb/sql/parse/ast.hpp>

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql {

using query::node;
using query::none;

/// Where in a statement an expression stands; decides what it may contain and how errors speak of it.
enum class clause : std::uint8_t {
    other,
    select_list,
    from_function,
    where,
    join_on,
    group_by,
    having,
    order_by,
    distinct_on,
    limit,
    offset,
    filter,
    window_partition,
    window_order,
    window_frame,
    values,
    insert_list,
    update_source,
    returning,
    stored_check,
    stored_default,
    stored_generated,
};

/// As error messages name it: "WHERE", "JOIN conditions".
std::string_view name_of(clause where);

/// The column of a table that a result column shows, for RowDescription.
struct origin {
    std::uint32_t table = 0;
    std::int16_t column = 0;
};

/// A column a name can reach: a prototype of the reference, or, for a column merged by USING, an expression.
struct scope_column {
    std::string name;
    query::expression prototype{};
    node merged = none;
    node view_use = none;  ///< of a view that is changed: the entry of the uses that notes reads of `view_column`
    std::int16_t view_column = 0;
    bool is_search_column = false;  ///< SEARCH or CYCLE has added it, so `*` omits it within the recursive term.
};

/// One item of FROM, or the columns of a join.
struct scope_item {
    std::string name;    ///< alias or table name; empty for a join without an alias
    std::string schema;  ///< of a table without an alias
    std::vector<scope_column> columns;
    std::shared_ptr<schema::table_descriptor const> table;
    schema::object_id stored_as = 0;  ///< the table or view whose columns these are, under their own names; 0: none
    node source = none;               ///< the one source of the item, none for joins
    node relation = none;
    bool named = true;               ///< `name.column` reaches it
    bool shown = true;               ///< bare column names and `*` reach it
    bool lateral_only = false;       ///< stands to the left of the FROM item being bound
    bool lateral_allowed = true;     ///< false on the wrong side of an outer join
    bool completed = false;          ///< an outer join may give a row of nulls in its place
    std::int64_t location = -1;      ///< of a table's name in the text
    std::vector<node> parts;         ///< of a flattened view or subquery: the sources of its tables
    schema::object_id row_type = 0;  ///< of a view's or function's rows; 0: the table's, or anonymous
    bool is_scalar = false;          ///< a function whose name stands for its only column
    bool has_descendants = false;    ///< `source` is the union of `table` and its descendants: inheritance.ipp
};

/// FOR UPDATE or one of its kin.
struct lock_clause {
    ast said;
    bool all = true;  ///< whatever it names: said of a view or subquery, it holds for all tables below
    bool of_view = false;
};

/// A column of what a query gives.
struct output_column {
    std::string name;
    sql_type type{};
    bool nullable = true;
    origin from{};
    int position = 0;  ///< byte offset + 1 of its expression, 0 unknown
};

/// A bound query: a relation whose rows are the columns of `source`.
struct bound_rows {
    node relation = none;
    node source = none;
    std::vector<output_column> columns;
};

/// A WITH item.
struct common_table {
    std::string name;
    bound_rows rows;
    std::vector<node> uses;  ///< the `common` relations that read it
    bool materialized = false;
    bool changes_rows = false;  ///< INSERT, UPDATE or DELETE
    bool has_rows = true;       ///< false for a change without RETURNING
    node recursion = none;      ///< while its recursive part is bound: the `detail` of its `working`
    int self_references = 0;
    std::int64_t location = -1;
    bool being_bound = false;
    int scope_number = 0;  ///< of the recursive query itself
    std::int64_t self_location = -1;
    bool in_first_term = false;     ///< of a recursive query, where it must not name itself
    std::size_t added_columns = 0;  ///< by SEARCH and CYCLE
};

/// A window: the calls over it become the columns of one window relation.
struct window {
    std::string name;  ///< from the WINDOW clause
    ast definition;
    std::vector<node> partition;
    std::vector<query::sort_key> order;
    query::frame frame{};
    std::optional<type_id> range_type;  ///< of the ORDER BY column as written, under a RANGE frame with an offset
    std::vector<node> calls;
    node source = none;
};

/// A call of a set-returning function among the expressions of a SELECT. Expressions hold a column of `scan` in its place.
struct set_call {
    node scan = none;     ///< a function_scan; after `placed`, perhaps one that calls others in lockstep
    bool placed = false;  ///< the scan is part of the query
};

/// A view through which a statement changes a table.
struct changed_view {
    std::shared_ptr<schema::view_descriptor const> view;
    ast query;
    std::string_view verb;       ///< "insert into", for messages
    node use = none;             ///< its entry among the statement's uses
    schema::object_id role = 0;  ///< whose rights count below it
    std::vector<int> ordinals;   ///< of its columns in the table; -1: computed
    node condition = none;       ///< WHERE, as `through_views` has bound it last
};

/// A scan or change of a table with row-level security.
struct secured_access {
    node source = none;  ///< It identifies the relation, which may move while the statement is bound.
    std::shared_ptr<schema::table_descriptor const> table;  ///< Its policies also apply to the rows of its descendants.
    node use = none;                                        ///< This entry of the uses has the role.
    node named_use = none;                                  ///< This one has the privileges that the statement needs.
    schema::right_set rights = schema::rights::select;      ///< The command that a scan serves; 0 for MERGE.
};

struct scope {
    scope* outer = nullptr;
    int number = 0;  ///< grows with nesting, never used twice in a statement
    clause where = clause::other;
    bool lateral_active = false;  ///< a LATERAL item of this scope is being bound
    std::vector<scope_item> items;
    std::vector<std::shared_ptr<common_table>> tables;  ///< of this WITH
    ast_list table_definitions;                         ///< of the whole WITH, for errors
    std::vector<node> aggregates;                       ///< the aggregate calls of this level
    std::vector<window> windows;
    std::vector<set_call> set_calls;
    ast_list window_definitions;
    std::vector<lock_clause> locking;
    std::vector<node> groupings;              ///< the GROUPING(…) of this level
    std::vector<node> partial_keys;           ///< keys that some grouping sets lack
    std::vector<changed_view> changed_views;  ///< from the table upwards
    /// While an UPDATE or DELETE is bound for a descendant: the table that it names.
    std::shared_ptr<schema::table_descriptor const> changed_ancestor;
    node named_use = none;  ///< A change has this entry among the uses for the table or view that it names.
};

}  // namespace phantomdb::sql
