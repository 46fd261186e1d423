/// @file Defines `lowering`, which turns the terms of a typed query into query IR, or into a sentence about what is wrong.
///
/// It does for typed queries what the binder does for SQL, and gives the same IR for the same meaning: it finds the tables
/// columns belong to, decides overloads and casts by PostgreSQL's rules, groups, and puts the clauses into order. It is
/// ordinary code that also runs inside the compiler; nothing throws: the first problem is kept, and what follows is moot.
///
/// Declarations are here; values are done in query/lower_expression.hpp and lower_call.hpp, tables and conditions in lower_sources.hpp,
/// the clauses above them in lower.hpp. Each of the other lower_*.hpp files has one feature.
#pragma once

#include <phantomdb/base/array_view.hpp>
#include <phantomdb/base/growing_array.hpp>
#include <phantomdb/query/function_resolution.hpp>
#include <phantomdb/query/term.hpp>
#include <phantomdb/schema/sentence.hpp>

#include <string_view>

namespace phantomdb::query {

/// A query as IR, with what else is known about it.
struct lowered_query {
    query_builder ir;
    growing_array<table_shape const*> tables;       ///< by `relation::table`
    node result = none;                             ///< the source whose columns are the rows
    node change = none;                             ///< the relation that changes rows, where the query does
    wording problem;                                ///< empty for a good query
    wording warning;                                ///< about a query that runs, but is probably a mistake
    node problem_term = none, warning_term = none;  ///< where these arose; exact only with a `lowering_trace`
    bool has_warning = false;
    node cursor_width = 0;  ///< with `after`, so many last columns of the result are its sort keys
    /// False if the query has a feature that no release could plan by rule. Otherwise programs may assert that plan.
    bool is_basic = true;
    std::string_view skipped_rewrites;
};

/// What became of each term. The reader of SQL text takes the types of its literals from this (query/checked_types.hpp).
struct lowering_trace {
    growing_array<node> expressions;   ///< by term; none if the term was not lowered as a value
    growing_array<type_id> set_types;  ///< by term: the type that a set operation gives an untyped value
    growing_array<node> twins;         ///< pairs of equal subtrees, of which only one may have been lowered
    node entered = none;               ///< the last term that `lower_traced` began
};

/// A table that columns can be taken from.
struct visible_table {
    table_shape const* table = nullptr;
    std::string_view alias;
    node source = none;
    bool nullable = false;    ///< an outer join may leave it out
    bool absent = false;      ///< its join is switched off
    bool is_derived = false;  ///< a view or a CTE, whose keys mean nothing

    constexpr std::string_view name() const { return alias.empty() ? table->name : alias; }
};

/// What `group_by` and aggregates make of a query: a source of its own, found as it is asked for.
struct grouping {
    bool active = false;  ///< expressions are now over groups
    node source = none;
    growing_array<node> keys;             ///< terms of the keys; none for a column that depends on them
    growing_array<node> key_expressions;  ///< the same, lowered
    growing_array<node> aggregates;       ///< terms of the aggregates
    growing_array<node> aggregate_expressions;
};

/// The calls over one window.
struct window_group {
    node definition = none;  ///< the term of its first call
    relation window;
    growing_array<node> calls;
};

/// A view or a CTE that the current query can read.
struct common_table {
    node definition = none;   ///< its `with` term
    std::size_t visible = 0;  ///< how many earlier ones its query can read
    node body = none;         ///< the relation, once it is lowered for several readers
    node recursion = none;    ///< while its recursive part is lowered: the number that its `working` relation gets
    node depth = 0;           ///< of that part
    int self_reads = 0;
};

/// A column of a query's result.
struct selected_value {
    node expression = none;
    node term = none;  ///< none for a column of a whole table
    std::string_view name;
};

/// The tables of one query, and the query around it.
struct query_scope {
    query_scope* outer = nullptr;
    growing_array<visible_table> tables;
    grouping* groups = nullptr;
    std::string_view clause;                         ///< where we are, for sentences
    growing_array<window_group>* windows = nullptr;  ///< null where no window function may stand
    bool is_result = false;    ///< the program reads this query's rows, so they may have nested results
    node incoming = none;      ///< in ON CONFLICT: the source of the row that was to be inserted
    bool has_partner = false;  ///< a foreign key of the outer row guarantees one row
};

/// The clauses of one query, as term numbers.
struct clauses {
    growing_array<node> sources;  ///< from, then the joins; or a set operation
    growing_array<node> where, group_by, having, select, order_by;
    growing_array<node> loose;          ///< verbs whose conditions hold where an argument of theirs is null
    growing_array<node> assigned;       ///< terms of the verbs
    growing_array<node> common_tables;  ///< terms of the verbs
    node take = none, skip = none;
    node related = none, after = none, lock = none, on_conflict = none;  ///< terms of the verbs
    bool grouped = false, selected = false, distinct = false, erases = false;

    constexpr bool change_rows() const { return erases || !assigned.empty(); }
};

/// Lowers the terms of one query. One object a query.
class lowering {
public:
    constexpr explicit lowering(array_view<term> said, lowering_trace* trace = nullptr) : terms_(said), trace_(trace) {}

    constexpr lowered_query run() &&;
    /// Returns the names of the columns of the query whose last verb is `root`.
    constexpr growing_array<std::string_view> column_names(node root) const;

private:
    // lower_expression.hpp, lower_call.hpp
    constexpr node lower(node at, query_scope& scope);
    constexpr node lower_traced(node at, query_scope& scope);
    constexpr node lower_column(node at, query_scope& scope);
    constexpr node column_of(query_scope& scope, visible_table const& table, int ordinal);
    constexpr node add_column(node source, node ordinal, sql_type type, bool nullable);
    constexpr node lower_literal(term const& said);
    constexpr node lower_parameter(term const& said);
    constexpr node lower_call(node at, query_scope& scope);
    constexpr node lower_aggregate(node at, query_scope& scope);
    constexpr node lower_variadic(node at, query_scope& scope);
    constexpr node lower_in_list(node at, query_scope& scope);
    constexpr bool is_list(node parameter_term) const;
    constexpr node lower_in_argument(node at, query_scope& scope);
    constexpr bool join_list(node condition, query_scope& scope, node& below);
    constexpr node lower_case(node at, query_scope& scope);
    constexpr node lower_path(node at, query_scope& scope);
    constexpr node lower_subquery(node at, query_scope& scope);
    constexpr node call(std::string_view name, bool is_operator, growing_array<node> arguments);
    constexpr node coerce(node e, sql_type wanted, bool explicitly = false);
    constexpr type_id common_type(array_view<node> among, std::string_view what);
    constexpr bool must_be_condition(node e, std::string_view clause);
    constexpr bool must_not_have_null(node root, array_view<node> compared);
    constexpr node aggregate_call(node at, query_scope& scope, bool has_rows);
    constexpr node group_column(query_scope& scope, node ordinal, expression const& of);
    constexpr node null_of(sql_type type);
    constexpr bool says_same(node left, node right) const;
    constexpr bool has_aggregate(node at) const;
    constexpr wording describe(node e) const;

    // lower.hpp, lower_sources.hpp
    struct rows {
        node relation = none, source = none;
    };
    constexpr rows lower_query(node at, query_scope* outer, bool is_result = false);
    constexpr rows lower_clauses(clauses const& said, query_scope& scope);
    constexpr rows lower_set_operation(node at, clauses const& said, query_scope* outer);
    constexpr void unify_sides(node at, rows& left, rows& right);
    constexpr node untyped_value(node query_term, rows side, node ordinal) const;
    constexpr clauses clauses_of(node at);
    constexpr node lower_sources(clauses const& said, query_scope& scope);
    constexpr void lower_join_keys(query_scope& scope, growing_array<node>& conditions);
    constexpr node lower_loose(node verb, query_scope& scope);
    constexpr growing_array<node> parameters_of(node verb) const;
    constexpr node lower_conditions(clauses const& said, node below, query_scope& scope);
    constexpr void add_conjuncts(node at, query_scope& scope, growing_array<node>& into);
    constexpr void begin_groups(clauses const& said, query_scope& scope);
    constexpr node end_groups(node below, grouping const& groups);
    constexpr rows lower_select(node below, array_view<selected_value> values);
    constexpr growing_array<selected_value> lower_values(clauses const& said, query_scope& scope);
    constexpr node lower_order(clauses const& said, node below, query_scope& scope, array_view<selected_value> values,
                               node over);
    constexpr bool is_volatile(node e) const;
    constexpr sort_key direction_of(node& key_term) const;
    constexpr void add_whole(query_scope& scope, visible_table const& table, growing_array<selected_value>& into);
    constexpr node filtered(node below, array_view<node> conjuncts);
    constexpr node table_ordinal(table_shape const& table);
    constexpr node add_table_source(table_shape const& table, std::string_view name, node relation);
    constexpr node lower_limits(clauses const& said, node below, query_scope& scope);
    constexpr std::string_view name_of_value(node at) const;
    constexpr void settle_types();

    // lower_common_tables.hpp
    constexpr void define_common_tables(clauses const& said);
    constexpr node find_common_table(table_shape const& table) const;
    constexpr rows read_common_table(node ordinal);
    constexpr rows lower_definition(node ordinal);
    constexpr rows lower_recursion(node ordinal, node union_term);
    constexpr bool must_have_columns(table_shape const& table, node source);

    // lower_search.hpp
    constexpr node lower_array(node at, query_scope& scope);
    constexpr node lower_text_match(node at, query_scope& scope);
    constexpr node lower_bm25(node at, query_scope& scope);
    constexpr node lower_indexed_distance(node at, query_scope& scope);
    constexpr void require_dimensions(node value, std::int32_t dimensions);
    constexpr node lower_text(node at, query_scope& scope, std::string_view function);
    constexpr node stored_table_of(node at, node value) const;
    constexpr void refuse_point_keys();
    constexpr node add_call(function_id function, array_view<node> arguments);

    // lower_window.hpp
    constexpr node lower_window(node at, query_scope& scope);
    constexpr node window_call(node at, query_scope& scope);
    constexpr std::size_t find_window(node at, query_scope& scope, growing_array<window_group>& windows);
    constexpr void lower_frame(node at, growing_array<sort_key>& keys, frame& into);
    constexpr node end_windows(node below, growing_array<window_group> const& windows);

    // lower_changes.hpp
    struct assignments {
        slice columns, values;
    };
    constexpr rows lower_change(clauses const& said, node below, query_scope& scope);
    constexpr rows lower_insert(clauses const& said, query_scope& scope);
    constexpr void lower_inserted_rows(node at, relation& insert);
    constexpr void lower_conflict(clauses const& said, query_scope& scope, relation& insert);
    constexpr assignments lower_assignments(clauses const& said, query_scope& scope);
    constexpr node stored_value(member_shape const& member, node value);
    constexpr bool reads_null(node e) const;
    constexpr rows returning(clauses const& said, query_scope& scope, relation const& change);
    constexpr node lower_lock(clauses const& said, node below, query_scope& scope);

    // lower_shaped.hpp
    constexpr node lower_nested(node at, query_scope& scope);
    constexpr void lower_related(term const& verb, query_scope& scope, growing_array<node>& conditions);
    constexpr node lower_after(clauses const& said, node below, node sort, query_scope& scope,
                               growing_array<selected_value>& values);
    constexpr bool is_unique_order(array_view<sort_key> keys, node below, query_scope const& scope) const;

    /// The children of a term, in order.
    constexpr growing_array<node> children(node at) const { return children_of(terms_, at); }
    template <class... Parts>
    constexpr node fail(Parts const&... parts) {
        if (out_.problem.empty()) out_.problem = wording("phantomdb: ", parts...), out_.problem_term = position_;
        return 0;
    }
    template <class... Parts>
    constexpr void warn(Parts const&... parts) {
        if (out_.warning.empty()) out_.warning = wording("phantomdb: ", parts...), out_.warning_term = position_;
    }
    constexpr bool failed() const { return !out_.problem.empty(); }
    constexpr expression const& at(node e) const { return out_.ir.expressions[e]; }
    constexpr type_id type_at(node e) const { return at(e).type.id; }
    constexpr node add(expression_kind kind, sql_type type, array_view<node> arguments, bool nullable) {
        expression made;
        made.kind = kind;
        made.type = type;
        made.arguments = out_.ir.add_list(arguments);
        made.nullable = nullable;
        return out_.ir.add(made);
    }
    constexpr bool any_nullable(array_view<node> among) const {
        for (node e : among) {
            if (at(e).nullable) return true;
        }
        return false;
    }

    array_view<term> terms_;
    lowering_trace* trace_;
    node position_ = none;                ///< the term that a diagnostic would be about
    growing_array<term> resolved_terms_;  ///< `terms_`, where a table inherits members
    lowered_query out_;
    growing_array<common_table> common_tables_;  ///< the innermost last
    node depth_ = 0;                             ///< 1 in the outermost query
    node recursions_ = 0;
    bool had_partner_ = false;  ///< `has_partner` of the query that was lowered last
};

}  // namespace phantomdb::query
