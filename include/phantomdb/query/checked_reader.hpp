/// @file Defines `reader`, which turns the text of one SQL statement into the terms that the verbs would write.
///
/// 1. Recursive descent builds a tree of terms, and resolves names by PostgreSQL's rules. FROM is read before the
///    select list.
/// 2. Each CTE and derived table gets a shape and a unique name, and becomes a `with` of the outermost query.
/// 3. Each of these queries, and then the statement, is lowered on trial. That finds the types of strings and of derived
///    columns, and the term that a type error is about.
/// 4. The tree is written in postfix order.
///
/// This file has the declarations; the comments in the class name the files with the definitions.
#pragma once

#include <phantomdb/query/checked_literals.hpp>
#include <phantomdb/query/checked_tokens.hpp>
#include <phantomdb/query/lower.hpp>

#include <cstddef>
#include <string_view>

namespace phantomdb::query::checked {

/// The member whose C++ type a value keeps. Tables are numbered as in the schema, and derived tables follow them.
struct origin {
    int table = none, ordinal = none;
    bool needs_strict = false;  ///< The value keeps the type only in a strict schema.

    friend constexpr bool operator==(origin const&, origin const&) = default;
};

/// A node of the tree. Node 0 is a NULL, which every function of the grammar may return after a failure.
struct tree_node {
    term value{};
    int place = 0;              ///< the token that diagnostics point at
    int first_child = 0;        ///< in the reader's list of children
    int source = none;          ///< the table of a column or a verb
    std::string_view name{};    ///< what PostgreSQL calls the value, if that differs from `?column?`
    bool is_weak_name = false;  ///< A cast replaces the name.
    bool is_number = false, is_whole_number = false;  ///< The text has a number here, which takes up a minus sign.
    origin member{};
    int stored_in = none;  ///< the column that the value is inserted into
};

/// One use of a table.
struct table_use {
    int table = none;
    std::string_view name{};   ///< in the text
    std::string_view alias{};  ///< in the terms
    int depth = 0;             ///< of its query
    bool is_excluded = false;
};

/// A column that an unqualified name or `*` finds.
struct visible_column {
    std::string_view name{};
    int source = none, ordinal = none;
    node merged = none;  ///< the value of a USING column of a full join
};

struct named_window {
    std::string_view name{};
    node partition = none, order = none, frame = none;
};

/// The names of one query.
struct name_scope {
    name_scope* outer = nullptr;
    int depth = 0;
    growing_array<int> sources{};
    growing_array<visible_column> columns{};
    growing_array<named_window> windows{};
    std::size_t first_source = 0, first_column = 0;  ///< An ON condition sees nothing before the last comma.
};

struct output_column {
    node value = 0;
    std::string_view name{};   ///< in the text
    std::string_view label{};  ///< of its `named` term; empty if it has none
    origin member{};
};

/// A query and its columns. The values of a set operation are those of its first SELECT.
struct query_result {
    node root = 0;
    growing_array<output_column> columns{};
    bool is_set_operation = false;
};

/// What the place of a query requires of it.
struct query_context {
    bool is_statement = false;
    array_view<std::string_view> labels{};  ///< An INSERT finds its columns by these names.
    int recursive = none;                   ///< the table that the query defines under WITH RECURSIVE
};

/// A CTE or a subquery in FROM.
struct derived_table {
    std::string_view name{};  ///< in the text
    int place = 0;
    growing_array<std::string_view> column_names{};
    growing_array<member_shape> members{};
    growing_array<origin> origins{};
    record_shape record{};
    table_shape shape{"", nullptr, {}, {}, {}, {}, {}};
    node body = none;  ///< none while its query is being read
    bool reads_itself = false;
};

/// From the weakest to the strongest, as in PostgreSQL.
enum class precedence {
    no_operator,
    disjunction,
    conjunction,
    negation,
    test,
    comparison,
    pattern,
    symbol,
    sum,
    product,
    power,
    zone,
    sign
};

/// Reads one statement in its constructor, in the compiler or at run time. It owns what its terms point at, except for
/// the schema's tables. Mistakes in the text are reported by `problem`, and never thrown. Not for concurrent use.
class reader : public token_stream {
public:
    constexpr reader(array_view<table_shape const*> schema, std::string_view text, bool is_strict = false);

    /// Returns the terms. After a failure, lowering them reports the diagnostic.
    constexpr array_view<term> terms() const { return terms_; }
    /// Returns the number of the table that a term names, or none.
    constexpr int table_of_term(std::size_t at) const {
        return failed() || nodes_[term_nodes_[at]].source == none ? none
                                                                  : sources_[nodes_[term_nodes_[at]].source].table;
    }
    constexpr array_view<derived_table> derived_tables() const {
        return {derived_.data(), failed() ? 0 : derived_count_};
    }
    /// Returns the selected values; nothing if the rows are the structs of `row_table`, or if there are no rows.
    constexpr array_view<output_column> columns() const { return columns_; }
    constexpr int row_table() const { return row_table_; }

private:
    // checked_tree.hpp
    constexpr node add(term const& value, int place, array_view<node> children = {});
    constexpr node add(term_kind kind, int place, array_view<node> children = {});
    constexpr node add_operator(std::string_view symbol, int place, array_view<node> operands);
    constexpr node add_function(std::string_view name, int place, array_view<node> arguments);
    constexpr node add_boolean(bool value, int place);
    constexpr node add_cast(node value, sql_type type, int place);
    constexpr node with_name(node value, std::string_view name);
    constexpr node copy_of(node root);
    constexpr bool is_same_value(node left, node right) const;
    constexpr bool is_untyped(node value) const;
    constexpr bool is_volatile(node root) const;
    constexpr void write_terms(node root);
    constexpr void write_subtree(node root, node parent);
    constexpr void wrap_last_term(term wrapper);
    constexpr node child(node parent, int ordinal) const { return children_[nodes_[parent].first_child + ordinal]; }
    constexpr term_kind kind_of(node at) const { return nodes_[at].value.kind; }
    template <class Test>
    constexpr bool contains(node root, Test const& test) const {
        for (int i = 0; i < nodes_[root].value.arity; ++i) {
            if (contains(child(root, i), test)) return true;
        }
        return test(nodes_[root]);
    }

    // checked_expressions.hpp
    constexpr node read_expression(precedence above = precedence::no_operator);
    constexpr void read_expressions(growing_array<node>& into);
    constexpr precedence next_precedence() const;
    constexpr node read_operation(node left, precedence level);
    constexpr node read_test(node left);
    constexpr node read_pattern(node left);
    constexpr node read_in(node left, int place, bool is_negated);
    constexpr node read_operand();
    constexpr node read_primary();
    constexpr node read_constant();
    constexpr node read_case();
    constexpr void enter_nesting();

    // checked_calls.hpp
    constexpr node read_call();
    constexpr node read_special_call();
    constexpr node read_ordinary_call();
    constexpr node read_over(node function);
    constexpr named_window read_window();
    constexpr named_window read_window_name();
    constexpr node read_frame_bound();

    // checked_types.hpp
    constexpr sql_type read_type();
    constexpr int read_type_modifier(int least, int most);
    constexpr node read_cast(node value, int place);
    constexpr node read_typed_string();
    constexpr node explicit_cast(node value, sql_type type, int place);
    constexpr void give_type(node value, type_id type);
    constexpr type_id argument_type(std::string_view name) const;
    constexpr growing_array<column> infer_types(node root);

    // checked_diagnostics.hpp
    constexpr void report(node at, std::string_view diagnostic);
    constexpr void report_warning(lowered_query const& lowered);
    constexpr void check_value(node at, lowered_query const& lowered, lowering_trace const& trace);
    constexpr void check_result(query_result const& rows, array_view<column> columns);
    constexpr void check_label(origin member, node value);

    // checked_names.hpp
    constexpr table_shape const& shape_of(int table) const;
    constexpr member_shape const& member_of(origin member) const;
    constexpr int find_table(std::string_view name, bool is_stored) const;
    constexpr int find_column(int table, std::string_view name, int place);
    constexpr int find_visible(name_scope const& scope, std::size_t first, std::size_t end, std::string_view name,
                               int place);
    constexpr int add_source(int table, std::string_view name, int place);
    constexpr node add_column(visible_column const& column, int place);
    constexpr int read_qualifier();
    constexpr node read_column();
    constexpr void read_names(growing_array<std::string_view>& into);
    constexpr std::string_view unused_name(std::string_view stem);
    constexpr std::string_view keep(wording const& text);
    constexpr bool is_derived(int table) const { return table >= static_cast<int>(schema_.size()); }
    constexpr derived_table& derived(int table) { return derived_[table - schema_.size()]; }
    constexpr name_scope inner_scope() const { return {scope_, scope_ == nullptr ? 1 : scope_->depth + 1}; }

    // checked_sources.hpp
    constexpr node read_from(node target);
    constexpr node read_join(node left, bool follows_comma);
    constexpr node add_cross_join(node left, int source, int place);
    constexpr node add_table_verb(term_kind kind, int source, int place, array_view<node> children = {});
    constexpr void merge_columns(std::size_t first_right, join_kind kind, bool is_natural,
                                 growing_array<node>& conditions);
    constexpr int read_source();
    constexpr int read_table(bool is_stored);
    constexpr void read_with();
    constexpr int read_derived_name();
    constexpr void read_definition(int table, bool is_recursive);
    constexpr void declare_columns(int table, query_result const& rows);
    constexpr void check_recursion(int table, query_result const& rows);
    constexpr node add_definition(node root, int table);
    constexpr node add_definitions(node root);

    // checked_select.hpp
    constexpr bool opens_query(int place) const;
    constexpr int find_clause(array_view<keyword> words) const;
    constexpr query_result read_subquery(query_context context = {});
    constexpr query_result read_query(query_context context);
    constexpr query_result read_set_operations(query_context context, bool is_intersection);
    constexpr query_result read_select(query_context context, bool is_operand);
    constexpr void read_select_list(query_result& rows);
    constexpr node add_select(query_result const& rows, int place);
    constexpr origin common_origin(output_column const& left, output_column const& right) const;

    // checked_clauses.hpp
    constexpr node read_condition(term_kind verb, node rows);
    constexpr void add_conjuncts(node condition, growing_array<node>& into) const;
    constexpr int read_output_reference(query_result const& rows, bool prefers_input);
    constexpr node read_key_expression();
    constexpr node as_key(node value);
    constexpr node read_group_by(query_result const& rows);
    constexpr node read_sort_key(query_result const& rows);
    constexpr node read_direction(node key);
    constexpr void read_last_clauses(query_result& rows, bool may_lock);
    constexpr node read_limits(node rows);
    constexpr node read_lock(node rows);

    // checked_changes.hpp
    constexpr query_result read_change();
    constexpr int read_target(bool needs_as);
    constexpr int read_target_column();
    constexpr node read_assignments(node rows);
    constexpr node read_change_condition(node rows);
    constexpr node read_locked_rows(node rows, int open);
    constexpr node read_insert();
    constexpr node read_values(array_view<int> ordinals, bool are_listed);
    constexpr void match_columns(query_result const& rows, array_view<int> ordinals, bool are_listed, int place);
    constexpr void refuse_aggregates(node value, char const* clause);
    constexpr node read_conflict(node rows);

    array_view<table_shape const*> schema_;
    bool is_strict_;
    growing_array<tree_node> nodes_;
    growing_array<node> children_;
    growing_array<table_use> sources_;
    growing_array<derived_table> derived_;  ///< It never grows, because terms point into it.
    std::size_t derived_count_ = 0;
    growing_array<int> visible_tables_;  ///< the CTEs in scope, the innermost last
    growing_array<int> definitions_;     ///< Each derived table follows those that it reads.
    growing_array<term> arguments_;      ///< those whose types are known
    growing_array<wording> texts_;       ///< names that are not in the text
    name_scope* scope_ = nullptr;
    int defining_ = none;  ///< the derived table whose query is being read
    int nesting_ = 0;
    int row_table_ = none;
    growing_array<output_column> columns_;
    growing_array<term> terms_;       ///< of the subtree that was written last
    growing_array<node> term_nodes_;  ///< by term
};

constexpr reader::reader(array_view<table_shape const*> schema, std::string_view text, bool is_strict)
    : token_stream(text), schema_(schema), is_strict_(is_strict) {
    nodes_.push_back({term_of(term_kind::null)});
    sources_.emplace_back();      // Source 0 stands in after a failure, as node 0 does.
    std::size_t most_tables = 1;  // The query of the last one may be missing.
    for (int place = 0; token_at(place).kind != token_kind::end; ++place)
        most_tables += is_at(place, "(") && (opens_query(place) || (place > 0 && is_at(place - 1, "as"))) ? 1 : 0;
    derived_.resize(most_tables);

    query_result const rows = read_query({.is_statement = true});
    accept(";");
    if (peek().kind != token_kind::end) fail(here(), "expected the end of the statement");
    check_result(rows, infer_types(rows.root));
    node const root = failed() ? 0 : add_definitions(rows.root);
    if (failed()) {
        row_table_ = none;
        terms_.clear();
        terms_.push_back({.kind = term_kind::from, .absent = true, .text = problem(), .table = &no_table});
        return;
    }
    write_terms(root);
    columns_ = rows.columns;
}

}  // namespace phantomdb::query::checked

#include <phantomdb/query/checked_calls.hpp>
#include <phantomdb/query/checked_changes.hpp>
#include <phantomdb/query/checked_clauses.hpp>
#include <phantomdb/query/checked_diagnostics.hpp>
#include <phantomdb/query/checked_expressions.hpp>
#include <phantomdb/query/checked_names.hpp>
#include <phantomdb/query/checked_select.hpp>
#include <phantomdb/query/checked_sources.hpp>
#include <phantomdb/query/checked_tree.hpp>
#include <phantomdb/query/checked_types.hpp>
