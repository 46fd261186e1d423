/// @file Defines `binding`, one statement while it is bound. Internal to the binder; `bind` in binder.hpp is the door.
///
/// The parts, each in a file of its own:
///
///     statement.ipp         statements, parameters, what comes out
///     select.ipp            SELECT: its clauses, LIMIT
///     postponed_targets.ipp entries of a select list that are computed after ORDER BY and DISTINCT ON
///     locking.ipp           FOR UPDATE and its kin, also of views and subqueries
///     target.ipp            select lists, and what ORDER BY, GROUP BY and DISTINCT ON mean by them
///     grouping.ipp          what may stand above an aggregate, and its rewriting to the aggregate's source
///     set.ipp               set operations, VALUES
///     with.ipp              WITH, recursion
///     search_cycle.ipp      SEARCH and CYCLE
///     from.ipp              FROM: tables, views, subqueries
///     function_scan.ipp       functions in FROM, set-returning ones anywhere
///     join.ipp              FROM: joins
///     names.ipp             column references
///     expression.ipp        expressions
///     compare.ipp           operators, IN, BETWEEN, rows, subqueries as operands
///     array.ipp             ARRAY, subscripts of arrays, ANY and ALL over them
///     record.ipp            ROW, whole rows, fields
///     record_function.ipp   functions that return records
///     column_part.ipp       assignments to fields and elements
///     grouping_sets.ipp     GROUP BY with GROUPING SETS, ROLLUP, CUBE
///     ordered_set.ipp       WITHIN GROUP
///     changed_view.ipp      changes through views
///     inheritance.ipp       tables with children
///     row_security.ipp      policies
///     call.ipp              function and aggregate calls
///     routine_call.ipp      calls of functions and procedures of the catalog
///     operator_call.ipp     operators of the catalog
///     call_notation.ipp     named and VARIADIC arguments of built-in functions
///     volatile_case.ipp     CASE over a subject that must be computed once
///     variables.ipp         variables of the routine that a statement stands in
///     window.ipp            window calls
///     coerce.ipp            literals, types, casts
///     insert.ipp            INSERT
///     change.ipp            UPDATE, DELETE
///     description_change.ipp  UPDATE and DELETE of pg_description
///     merge.ipp             MERGE
///     sample.ipp            TABLESAMPLE
///
/// Expressions are bound in the order PostgreSQL binds them, so that of several errors the same one is reported.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/query/function_resolution.hpp>
#include <phantomdb/query/row_guard.hpp>
#include <phantomdb/sql/bind/binder.hpp>
#include <phantomdb/sql/bind/scope.hpp>
#include <phantomdb/sql/parse/parser.hpp>
#include <phantomdb/value/record.hpp>

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::sql {

struct inline_function;
namespace pl {
struct overload;
}

/// An operator as a statement names it.
struct operator_name {
    std::string_view symbol;
    std::string_view schema{};
    bool is_written = false;  ///< else IN, BETWEEN or their kin imply it

    std::string text() const { return (schema.empty() ? "" : std::string(schema) + ".") + std::string(symbol); }
};

/// How willingly a value changes its type.
enum class coercion : std::uint8_t { implicit, assignment, explicit_ };

/// An entry of a select list, or an expression that only sorting or grouping needs (`hidden`).
struct target {
    std::string name;
    node value = none;
    bool hidden = false;
};

/// Each holds numbers of targets.
using grouping_sets = std::vector<std::set<std::size_t>>;

/// ORDER BY on a target.
struct target_order {
    std::size_t target = 0;
    bool descending = false;
    bool nulls_first = false;
    int position = 0;
};

/// The type without its modifier, but for an enumeration, which is another type without it.
constexpr sql_type unmodified(sql_type type) { return is_catalog_type(type.id) ? type : sql_type{type.id, -1}; }

class binding {
public:
    binding(bind_context const& context, std::string_view text);
    bound_statement take(ast statement);

private:
    // Shared by all parts.
    bind_context const& context_;
    std::string_view text_;  ///< the script the nodes come from
    bool positions_ = true;  ///< false while stored text is bound: its places mean nothing to the user
    std::vector<node> const* inlined_arguments_ = nullptr;  ///< They stand for $1, $2, … within the body of a function.
    int inlined_calls_ = 0;
    bool binds_policies_ = false;
    bound_statement made_;
    query::query_builder& q_;
    std::vector<origin> origins_;     ///< parallel to `q_.columns`
    std::vector<int> source_scopes_;  ///< by source: the number of the scope that reads it
    std::vector<node> source_uses_;   ///< by source: the entry of `made_.uses` that it is of, or none
    schema::object_id used_as_ = 0;   ///< whose rights count: 0, or the owner of the view that is being bound
    int query_depth_ = 0;
    bool notes_reads_ = true;  ///< false while stored expressions are bound: they read what nobody has asked for
    bool inlines_parameters_ = false;  ///< true in the target of ON CONFLICT
    scope* scope_ = nullptr;
    std::vector<std::shared_ptr<common_table>> changing_tables_;
    std::vector<std::shared_ptr<common_table>> common_tables_;
    std::vector<parsed_script> stored_scripts_;
    std::vector<std::string> views_in_progress_;
    std::vector<lock_clause> locks_below_;  ///< what the clauses around the next SELECT ask of its tables
    std::vector<schema::collation_descriptor> collations_;  ///< that COLLATE has named
    int recursions_ = 0;
    int next_scope_ = 0;
    char const* stack_base_ = nullptr;
    std::ptrdiff_t stack_allowance_ = 0;
    std::vector<std::shared_ptr<record_type const>> record_shapes_;  ///< of anonymous records
    std::map<node, node> row_markers_;  ///< by source: the source that tells whether an outer join found a row of it

    class scope_entry;   // opens a scope for a C++ block
    class clause_entry;  // says for a C++ block where expressions stand
    class stored_text;   // switches to a stored piece of SQL for a C++ block
    void check_stack() const;
    void check_size() const;
    error at(error failed, std::int64_t location) const;
    error at(error failed, ast node_with_location) const {
        return at(std::move(failed), node_with_location.location());
    }

    query::expression const& expr(node e) const { return q_.expressions[static_cast<std::size_t>(e)]; }
    query::expression& expr(node e) { return q_.expressions[static_cast<std::size_t>(e)]; }
    query::relation const& rel(node r) const { return q_.relations[static_cast<std::size_t>(r)]; }
    query::relation& rel(node r) { return q_.relations[static_cast<std::size_t>(r)]; }
    node argument(node e, int i) const { return q_.lists[static_cast<std::size_t>(expr(e).arguments.first + i)]; }
    std::span<node const> arguments(node e) const;
    type_id type(node e) const { return expr(e).type.id; }
    std::string shown(sql_type of) const;  ///< a type, for messages
    std::string shown_type(node e) const { return shown(expr(e).type); }
    sql_type meant_by(type_id wanted, std::span<node const> values) const;
    type_id subtype_in_call(function_signature const& signature, std::span<node const> operands) const;
    node range_constructor(ast e, std::vector<std::string_view> const& parts, std::vector<node> const& operands);
    std::int64_t location_of(node e) const;      ///< leftmost byte of an expression, -1 unknown
    static std::int64_t location_of_ast(ast e);  ///< the same of one that is not bound

    // bind_statement
    void finish_parameters();
    void note_columns(bound_rows const& rows);
    void assign_columns(bound_rows& rows);
    bound_rows query_of(ast statement, bool keep_unknown = false);  ///< SELECT, or INSERT … RETURNING and alike
    node unary(query::relation_kind kind, node left);
    node filtered(node relation, std::vector<node> const& conjuncts);
    bound_rows projected(node relation, std::vector<target> const& targets, std::string_view name);
    node add_source(std::string_view name, std::vector<output_column> const& columns, node relation);
    node column_of(node source, int column, int position = 0);

    // current_of.ipp
    void add_row_keys(ast statement, std::vector<target>& targets);
    void add_change_condition(ast written, std::vector<node>& into);

    // bind_select
    bound_rows select(ast statement, bool keep_unknown = false);
    bound_rows simple_select(ast statement, bool keep_unknown);
    std::vector<target> target_list(ast_list items, clause where);
    void expand_star(ast reference, std::vector<target>& into);
    std::size_t output_target(ast item, std::vector<target>& targets, clause where, bool output_names_first);
    void refuse_aggregates(node value) const;
    std::size_t expression_target(ast item, std::vector<target>& targets, clause where);
    std::pair<bool, bool> direction_of(ast item, node& value);
    std::vector<target_order> order_by(ast_list items, std::vector<target>& targets);
    void check_sortable(node value, std::int64_t location);
    void check_groupable(node value, std::int64_t location);
    node limited(node relation, node count, node offset, bool with_ties);
    node limit_expression(ast value, clause where);
    static std::string figure_name(ast value);

    // postponed_targets.ipp
    void carry_inputs(node relation, std::vector<target>& targets, std::vector<std::size_t> const& postponed);
    node over_carried(bound_rows const& rows, std::vector<target> const& carried, std::vector<target>& targets,
                      std::vector<std::size_t> const& postponed);
    bound_rows limited_output(node relation, std::vector<target> const& targets, node count, node offset,
                              bool with_ties);

    // bind_locking
    std::vector<lock_clause> locks_of(ast select);
    std::vector<lock_clause> locks_on(std::string_view item) const;
    void refuse_locks_of_set(ast select);
    void refuse_locks_of_groups(ast select) const;
    bool is_flat(ast select) const;
    node locked(node relation);

    // bind_grouping
    using replacement = std::function<node(node)>;
    node rewritten(node e, replacement const& replace);
    void rewrite_relation(node r, replacement const& replace);
    void rewrite_list(query::slice items, replacement const& replace);
    bool equal(node a, node b);
    bool contains(node e, std::function<bool(node)> const& wanted) const;
    bool relation_contains(node r, std::function<bool(node)> const& wanted) const;
    node grouped(node relation, std::vector<target>& targets, std::vector<std::size_t> const& groups, node& having);
    std::string column_label(node column) const;
    node windowed(node relation);

    // bind_set
    bound_rows set_operation(ast statement, bool outermost);
    bound_rows set_side(ast statement);
    bound_rows values(ast statement);
    std::vector<sql_type> unify_columns(bound_rows& left, bound_rows& right, std::string_view what);
    void coerce_columns(bound_rows& rows, std::vector<sql_type> const& types);
    void retype_column(bound_rows& rows, std::size_t column, sql_type type);
    bound_rows ordered_output(bound_rows rows, ast statement, std::string_view what);

    // bind_with
    void with(ast clause_node, scope& into);
    void common_query(ast item, common_table& table, bool recursive);
    void recursive_query(ast item, common_table& table);
    void refuse_recursion(node relation, std::string_view place) const;
    void rename_columns(bound_rows& rows, ast_list names, std::string_view table, std::int64_t location);
    scope_item common_use(std::shared_ptr<common_table> const& table, std::string_view alias, ast reference);
    std::shared_ptr<common_table> find_common_table(std::string_view name) const;
    void settle_common_tables();
    void run_changing_tables(bound_rows& rows);

    // search_cycle.ipp
    bound_rows with_search_columns(ast item, bound_rows const& rows, common_table const& table);
    void carry_search_columns(std::vector<target>& targets);

    // bind_function_scan
    node set_function(node called);
    node set_call_of(query::expression const& column) const;
    std::vector<std::size_t> pending_set_calls(std::vector<node> const& values) const;
    node with_set_calls(node relation, std::vector<node> const& values);
    void refuse_set_calls(std::size_t known, std::string_view message) const;
    std::size_t set_call_count() const { return scope_ ? scope_->set_calls.size() : 0; }

    // bind_from
    struct from_item {
        node relation = none;
        std::vector<scope_item> items;
        bool lateral = false;
    };
    node from(ast_list items);
    from_item from_element(ast item);
    from_item from_table(ast item);
    from_item from_sample(ast item);
    node row_key_of(node source);
    from_item from_view(std::shared_ptr<schema::view_descriptor const> const& view, ast item);
    from_item from_subquery(ast item);
    from_item flattened(ast select, std::vector<lock_clause> locks);
    from_item from_function(ast item);
    bound_rows functions_together(ast_list functions);
    from_item from_join(ast item);
    from_item from_rows(bound_rows const& rows, std::string name);
    scope_item table_item(std::shared_ptr<schema::table_descriptor const> const& table, std::string name,
                          schema::right_set rights = schema::rights::select);
    scope_item row_item(std::shared_ptr<schema::table_descriptor const> const& table, std::string name, node relation);
    scope_item item_of_source(node source, std::string name, node relation);
    void apply_alias(scope_item& item, ast alias, std::string_view shown);
    void check_names(std::vector<scope_item> const& present, std::vector<scope_item> const& added,
                     std::int64_t location);
    void add_items(std::vector<scope_item> items);
    void make_nullable(std::vector<scope_item>& items);
    bool uses_scope(node relation, int number) const;
    node add_use(schema::object_id relation, schema::right_set rights);
    relation_use* use_of(node source);
    void note_read(query::expression const& column);
    node table_ordinal(std::shared_ptr<schema::table_descriptor const> const& table);
    schema::relation_reference find_relation(ast range) const;
    void note_schema(schema::relation_reference found, ast range);
    void note_new_name(schema::relation_reference found, ast range);

    // bind_system_relations
    std::shared_ptr<schema::view_descriptor const> view_in_place_of(schema::relation_reference found, ast item) const;
    node system_table_oid(scope& within, scope_item const* only, ast reference);
    node inline_expression(std::string_view body, std::vector<node> const& operands);
    std::vector<node> inline_arguments(inline_function const& function, std::vector<node> const& operands, ast e);
    node inline_call(ast e, std::span<std::string_view const> names, std::vector<node> const& operands);
    std::optional<from_item> from_inline_function(ast item);

    // sql/documents/bind.ipp
    ast statement_;  ///< the outermost one
    std::optional<from_item> from_collection(ast item);
    std::optional<from_item> from_files(ast item);
    bound_rows collection_rows(document_request request, std::vector<node> const& operands, bool runs_apart);

    // bind_names
    node column_reference(ast reference);
    node find_column(scope& from, scope_item const* only, std::string_view name, ast reference, bool notes = false);
    scope_item* find_item(std::string_view schema, std::string_view name, scope*& found_in, ast reference);
    node system_column(scope& from, scope_item const* only, std::string_view name, ast reference);
    node refer(scope_column const& column, ast reference);
    std::string prefix_of(scope_item const& item, scope_column const& column) const;
    [[noreturn]] void no_such_column(std::string_view table, std::string_view column, ast reference);
    [[noreturn]] void no_such_item(std::string_view name, ast reference);

    // bind_expression
    node expression(ast e);
    node expression(ast e, clause where);
    node condition(ast e, clause where, std::string_view what);
    void add_conjuncts(node e, std::vector<node>& into) const;
    node constant_node(ast e);
    node parameter_reference(ast e);
    void note_parameter_domain(node e, schema::object_id domain);
    node cast_node(ast e);
    node pseudo_cast(ast e);
    node in_domain(node value, schema::type_descriptor const& domain, std::int64_t location);
    node boolean_node(ast e);
    node case_node(ast e);
    node coalesce_node(ast e);
    node extreme_node(ast e);
    node null_test(ast e);
    node truth_test_node(ast e);
    node value_function(ast e);
    node collate_node(ast e);
    node xml_node(ast e);
    node indirection_node(ast e);
    node subscript(ast e) { return subscript(expression(e)); }
    node subscript(node value);
    node subscripted(node value, ast_list steps);
    node logical(query::expression_kind kind, std::vector<node> operands, int position);
    node negated(node e, int position);

    // bind_compare
    node operator_node(ast e);
    node row_operator(ast e);
    node in_node(ast e);
    node between_node(ast e);
    node distinct_node(ast e);
    node nullif_node(ast e);
    node operation(std::string_view symbol, node left, node right, std::int64_t location);
    node row_comparison(std::string_view symbol, std::vector<node> left, std::vector<node> right,
                        std::int64_t location);
    node sublink(ast e);
    node quantified(ast e, std::vector<node> tests, operator_name const& name, bool all);
    std::vector<node> row_of(ast e);
    bool is_row(ast e) const;
    query::resolution<function_id> comparison(std::string_view symbol, node& left, node& right, std::int64_t location);
    [[noreturn]] void no_such_operator(std::string_view symbol, node left, node right, std::int64_t location);

    // bind_array
    node array_node(ast e);
    node array_of_items(ast e, sql_type wanted);
    node array_subquery(ast e);
    bool add_subscripts(ast_list steps, type_id of, std::vector<node>& operands, std::int64_t location);
    node subscripts(node array, ast_list steps, std::int64_t location);
    node with_part(node before, ast_list steps, node value, ast assignment);
    node any_node(ast e);

    // bind_call
    node call_node(ast e);
    node call(std::string_view name, std::vector<node> arguments, std::int64_t location, bool explicit_call = true);
    node function_call(function_id id, std::vector<node> arguments, std::int64_t location);
    sql_type coerce_arguments(function_signature const& signature, std::vector<node>& arguments);
    node aggregate_call(ast e, std::string_view name, std::vector<node> arguments);
    scope* aggregate_owner(query::expression const& call) const;
    void check_aggregate_place(scope const& owner, std::int64_t location) const;
    std::vector<query::sort_key> call_order(ast_list items);
    [[noreturn]] void no_such_function(std::string_view name, std::vector<node> const& arguments, std::int64_t location,
                                       bool ambiguous);

    // bind_routine_call
    ast function_item_;  ///< the function of FROM that is being bound
    node routine_call(ast e, std::vector<node> const& operands, bool is_call_statement = false);
    node overload_call(pl::overload& match, ast e, std::vector<node> const& operands, std::int64_t location);
    node routine_scan(node called, std::vector<result_column> const& columns);
    std::optional<node> user_cast(node e, sql_type to, coercion how);
    class routine_inliner;
    node inlined_value(node call);
    void inline_rows(bound_rows& scan, node call);
    void discard_call(node call);
    /// Whether names are looked up with the privileges of the session's role, unlike those of stored text.
    bool is_callers_text() const { return positions_ || inlined_arguments_ != nullptr; }
    bound_rows call_statement(ast statement);
    node collected_inputs(ast e, std::vector<node> inputs);

    // operator_call.ipp
    bool is_stored_text() const;
    static operator_name written_operator(ast e, std::string_view field = "name");
    std::shared_ptr<schema::operator_descriptor const> find_operator(operator_name const& name, node left, node right,
                                                                     std::int64_t location);
    void note_operator(schema::operator_descriptor const& entry, operator_name const& name, std::int64_t location);
    node operator_call(schema::operator_descriptor const& entry, node& left, node& right, std::int64_t location);
    node named_operation(operator_name const& name, node left, node right, std::int64_t location);
    std::string_view built_in_symbol(operator_name const& name, node left, node right, std::int64_t location);
    void refuse_volatile_operands(node left, node right, std::string_view construct, std::int64_t location);
    node with_defined_equality(std::string_view construct, std::string_view body, node left, node right,
                               std::int64_t location);
    node defined_array_test(operator_name const& name, node value, node array, bool all, std::int64_t location);

    // bind_call_notation
    node built_in_notation(ast e, std::vector<node>& operands);

    // bind_volatile_case
    bool share_subject(node subject, std::vector<node> const& values, std::vector<node>& conditions);

    // bind_variables
    std::optional<bound_variable> find_variable(ast reference) const;
    node variable_reference(ast reference);
    node variable_part(bound_variable::part const& part);
    node whole_variable(bound_variable const& record, ast reference);
    static bool is_star(ast e) { return e.is("ColumnRef") && e.list("fields").back().is("A_Star"); }
    std::optional<from_item> from_transition_table(ast item);
    bool expand_variable(ast e, std::vector<target>& into);
    node variable_assignment(ast e);

    // bind_window
    static bool is_window_function(std::string_view name);
    node window_call(ast e, std::string_view name, std::vector<node> arguments);
    std::size_t find_window(ast definition);
    void define_window(window& made, ast definition);
    node range_boundary(window& of, node distance, query::frame_bound bound, bool is_start, ast definition);

    // bind_coerce
    node add_literal(sql_type type, datum raw, std::int64_t location);
    literal_source& source_of(node literal) {
        return made_.literal_sources[static_cast<std::size_t>(expr(literal).detail)];
    }
    node noted_token(node e, std::int64_t location);
    node noted_step(node e, node from, literal_source::step how, bool explicit_cast);
    node add_null(sql_type type, std::int64_t location = -1);
    node add_text_literal(sql_type type, std::string_view text, std::int64_t location);
    node coerce(node e, sql_type to, coercion how);  ///< none where there is no such cast
    node coerce_literal(node e, sql_type to, coercion how);
    node must_coerce(node e, sql_type to, coercion how, std::int64_t location = -1);
    node without_coercions(node e) const;  ///< below the casts that nobody wrote
    node to_boolean(node e, std::string_view what);
    node resolve_unknown(node e);
    sql_type common_type(std::span<node const> values, std::string_view what);  ///< throws 42804
    std::optional<type_id> try_common_type(std::span<node const> values, node* offender = nullptr) const;
    node folded_cast(node e, sql_type to, bool explicit_cast);
    node unfolded_cast(node e, sql_type to, bool explicit_cast);
    node written_number(node e);
    node float_literal(node written, type_id to);
    bool takes_type(bound_rows const& rows, std::size_t column, sql_type to);
    node make_cast(node e, sql_type to, bool explicit_cast);

    // bind_change
    using shared_table = std::shared_ptr<schema::table_descriptor const>;
    bound_rows insert(ast statement);
    bound_rows update(ast statement);
    bound_rows erase(ast statement);
    bound_rows update_of(ast statement, shared_table const& table);
    bound_rows erase_of(ast statement, shared_table const& table);
    bound_rows merge(ast statement);
    node merge_action(ast statement, ast when);
    bool merges_row_by_row(schema::table_descriptor const& table, node joined, node chooser,
                           std::vector<node> const& actions) const;
    bound_rows merge_changes(node joined, std::vector<target> carried, std::vector<node> const& actions,
                             std::string const& name, bool row_by_row);
    bound_rows changed(node change, shared_table const& table, std::string name, std::vector<scope_item> others,
                       ast_list returning);
    shared_table changed_table(ast range, std::string_view verb);
    std::vector<std::size_t> insert_columns(ast statement, schema::table_descriptor const& table) const;
    node insert_rows(ast statement, shared_table const& table, std::vector<std::size_t> const& columns,
                     std::vector<node>& values);
    void check_row_width(std::size_t values, std::size_t columns, ast_list given, ast_list column_items) const;
    node default_of(schema::table_descriptor const& table, std::size_t column);
    node assigned(schema::table_descriptor const& table, std::size_t column, node value);
    void add_constraints(node change, shared_table const& table);
    void add_guard(node change, query::guard_phase phase, std::string const& message, node condition);
    void on_conflict(ast clause_node, node change, shared_table const& table, std::string const& name);
    node conflict_index(ast infer, node change, shared_table const& table, std::string const& alias);
    void assignments(ast_list items, schema::table_descriptor const& table, std::vector<node>& columns,
                     std::vector<node>& values);
    bound_rows assigned_subquery(ast subquery, std::size_t column);
    node assignment_value(ast value, schema::table_descriptor const& table, std::size_t column);
    std::size_t assigned_column(ast item, schema::table_descriptor const& table) const;
    node stored_expression(std::string_view sql, clause where, scope_item const* row);

    // inheritance.ipp
    bound_rows union_of(std::span<bound_rows const> branches);
    bound_rows rows_as_ancestor(shared_table const& member, schema::table_descriptor const& ancestor,
                                std::string const& name);
    scope_item hierarchy_item(shared_table const& table, std::string name);
    bool changes_descendants(ast range, schema::table_descriptor const& table) const;
    static scope_item as_row_of(scope_item row, schema::table_descriptor const& ancestor);
    scope_item as_named_table(scope_item row) const;
    bound_rows change_with_descendants(ast statement, shared_table const& table,
                                       bound_rows (binding::*change_of)(ast, shared_table const&));

    // row_security.ipp
    class policy_binder;
    std::vector<secured_access> secured_;  ///< They still lack their policies.
    void note_secured_access(secured_access access);
    void note_secured_target(node relation, shared_table const& table, schema::right_set rights);
    void apply_policies(std::vector<schema::object_id>& enclosing);

    // description_change.ipp
    bool is_description_change(ast statement) const;
    bound_rows description_change(ast statement);

    // bind_record
    sql_type type_of_shape(record_type const& shape);
    std::shared_ptr<record_type const> shape_of(sql_type of) const;
    sql_type common_record_type(type_id wanted, std::span<node const> values) const;
    node typed_call(function_id id, sql_type result, std::vector<node> const& operands, std::int64_t location);
    node record_of_nulls(record_type const& shape);
    node record_of(record_type const& shape, std::vector<node> fields, std::int64_t location);
    bool is_constructor(node e) const;
    node row_node(ast e);
    node whole_row(ast reference);
    node value_if(node test, node value);
    node has_value(node source, int column);
    bound_rows with_marker(node relation);
    node is_present(scope_item const& item);
    node field_at(node record, record_type const& shape, std::size_t ordinal);
    node field_named(node record, std::string const& name);
    static ast_list leading_subscripts(ast_list steps);
    node part_of(node value, ast_list steps);
    bool expand_fields(ast e, std::vector<target>& into);
    node in_domain_of(record_type::field const& field, node value);
    node coerce_record(node e, sql_type to, coercion how);
    void require_similar_records(sql_type left, sql_type right) const;

    // bind_record_function
    node call_as_records(node called, std::vector<output_column> const& columns);
    record_type defined_columns(ast_list definitions) const;
    node defined_call(ast e, ast_list definitions);
    [[noreturn]] void refuse_undefined_columns(std::int64_t location) const;
    bool spread_records(bound_rows& rows, std::int64_t location);

    // bind_column_part
    sql_type type_of_part(sql_type whole, ast item) const;
    node replace_part(node before, ast_list steps, node value, ast item);
    node assigned_element(node value, sql_type wanted, ast item);
    node with_document_part(node before, ast_list steps, node value, ast item);
    void refuse_default_part(ast item, ast value) const;
    node updated_part(node before, ast item);
    node insert_parts(ast statement, shared_table const& table, std::vector<std::size_t> const& columns,
                      std::vector<node>& given);

    // bind_grouping_sets
    node grouping_node(ast e);
    grouping_sets sets_of(ast item, std::function<std::size_t(ast)> const& key_of);
    grouping_sets group_clause(ast statement, std::vector<target>& targets, std::vector<std::size_t>& groups);
    bound_rows rows_of_sets(grouping_sets const& sets, std::vector<target> const& targets,
                            std::vector<std::size_t> const& groups);
    node joined_to_sets(node relation, bound_rows const& sets, bool has_empty_set);
    node grouped_by_sets(node relation, std::vector<target>& targets, std::vector<std::size_t> const& groups,
                         grouping_sets const& sets, node& having);

    // bind_changed_view
    schema::relation_reference below_views(schema::relation_reference relation, std::string_view verb);
    scope_item changed_item(shared_table const& table, ast range, std::string const& name, schema::right_set rights);
    void pass_rows_to_triggers(node change, std::size_t width);
    scope_item through_views(scope_item row, std::vector<node>* where);
    int changed_column(schema::table_descriptor const& table, std::string_view name) const;
    std::vector<std::size_t> insertable_columns() const;
    void note_changed_views(node change);
    void add_check_options(node change, scope_item row);
    void keep_barriers_first(node scan, std::vector<node>& where);

    // bind_ordered_set
    static bool is_ordered_set(std::string_view name);
    bool calls_volatile_function(node e) const;
    node hypothetical_set_call(ast e, std::string_view name, std::vector<node> operands);
    node ordered_set_call(ast e, std::string const& name, std::vector<node> const& direct);
};

/// Opens a scope; the previous one is its outer one.
class binding::scope_entry {
public:
    explicit scope_entry(binding& owner) : owner_(owner) {
        inner.outer = owner.scope_;
        inner.number = owner.next_scope_++;
        owner.scope_ = &inner;
    }
    ~scope_entry() { owner_.scope_ = inner.outer; }
    scope_entry(scope_entry const&) = delete;
    scope_entry& operator=(scope_entry const&) = delete;

    scope inner;

private:
    binding& owner_;
};

class binding::clause_entry {
public:
    clause_entry(binding& owner, clause where) : scope_(*owner.scope_), before_(std::exchange(scope_.where, where)) {}
    ~clause_entry() { scope_.where = before_; }
    clause_entry(clause_entry const&) = delete;
    clause_entry& operator=(clause_entry const&) = delete;

private:
    scope& scope_;
    clause before_;
};

/// Binds stored text as if it stood alone: no outer scope, no positions.
class binding::stored_text {
public:
    stored_text(binding& owner, std::string_view text)
        : owner_(owner),
          text_(std::exchange(owner.text_, text)),
          positions_(std::exchange(owner.positions_, false)),
          inlined_arguments_(std::exchange(owner.inlined_arguments_, nullptr)),
          scope_(std::exchange(owner.scope_, nullptr)),
          first_(owner.q_.expressions.size()) {}
    ~stored_text() {
        owner_.text_ = text_, owner_.positions_ = positions_, owner_.scope_ = scope_;
        owner_.inlined_arguments_ = inlined_arguments_;
        for (std::size_t i = first_; i < owner_.q_.expressions.size(); ++i) owner_.q_.expressions[i].position = 0;
    }
    stored_text(stored_text const&) = delete;
    stored_text& operator=(stored_text const&) = delete;

private:
    binding& owner_;
    std::string_view text_;
    bool positions_;
    std::vector<node> const* inlined_arguments_;
    scope* scope_;
    std::size_t first_;
};

}  // namespace phantomdb::sql
