/// @file Defines `plan_compiler`: makes operators and expressions of a run-time plan. Internal to `executable`.
#pragma once

#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/exec/vector/chunk_aggregates.hpp>
#include <phantomdb/exec/vector/chunk_flow.hpp>
#include <phantomdb/exec/vector/constant_parts.hpp>
#include <phantomdb/exec/vector/dynamic_bounds.hpp>
#include <phantomdb/exec/vector/dynamic_expressions.hpp>
#include <phantomdb/exec/vector/executable.hpp>
#include <phantomdb/exec/vector/output_layout.hpp>
#include <phantomdb/exec/vector/row_pacing.hpp>
#include <phantomdb/exec/vector/stored_chunks.hpp>
#include <phantomdb/plan/expression_facts.hpp>
#include <phantomdb/plan/fragments.hpp>
#include <phantomdb/plan/pipeline.hpp>
#include <phantomdb/table/table_access.hpp>

#include <map>
#include <set>
#include <utility>
#include <vector>

namespace phantomdb::exec {

struct partition_scan;
struct pruned_reader;
struct pruning_predicates;
struct system_lookup;

using query::node;
using query::none;
using query::slice;

/// For what must hold while a statement is compiled: it has done nothing yet, and ends alone. XX000.
inline void require_compilable(bool holds, char const* what) {
    if (!holds) throw error(errc::internal_error, std::string("the plan of this statement is broken: ") + what);
}

struct compiled {
    any_operator run;
    output_layout layout;
    stored_chunks* scan = nullptr;    ///< inside `run`, if that passes on this scan's chunks: see `late_columns`
    bool has_stored_vectors = false;  ///< That scan reads a columnar table.
};

namespace detail {

/// Puts an operator template's fields in place and erases its type.
template <class Operator, class... Fields>
any_operator erased(node plan_node, Fields&&... fields) {
    return any_operator(std::unique_ptr<Operator>(new Operator{std::forward<Fields>(fields)...}), plan_node);
}

}  // namespace detail

struct claimed_table;
struct fragment_operators;
struct pipeline_copy;
struct pipeline_state;
class row_recheck;

/// Walks a plan once and builds what runs it.
class plan_compiler {
public:
    plan_compiler(query::query_view query, plan::plan_view plan, std::vector<table_binding> const& tables);

    compiled compile(node plan_node);
    /// An expression over chunks with the columns `in`. Needs no plan unless it holds a subquery.
    any_expression expression(node number, output_layout const& in);
    /// What is to be computed at the start of each run, for the errors in it.
    std::vector<constant_part> constant_parts();
    std::size_t outer_slots() const { return slots_.size(); }
    /// From now on `compile` writes down there what it makes.
    void note_layouts(operator_layouts& into) { noted_ = &into; }
    /// From now on `compile` has these run where their rows are. They rise by their roots, and are borrowed.
    void spread(array_view<plan::fragment> fragments);
    /// From now on `compile` lets these run on several threads. They ascend by their roots, and are borrowed.
    void parallelize(std::span<plan::pipeline const> pipelines, bool is_forced);
    /// From now on `compile` makes operators for a cursor, whose reader may stop after any row.
    void read_by_cursor(transaction_source transaction);
    /// What runs on a piece, and gives `columns` (source, column); null: those that the operators being compiled read.
    fragment_operators operators_of(plan::fragment const& fragment, std::vector<std::pair<node, node>> const* columns);
    /// Returns the leaves that remain for a scan after pruning by constants and parameters, for EXPLAIN.
    std::set<std::uint32_t> planned_partitions(plan::plan_node p, dynamic_context& context);

private:
    friend struct expression_builder;

    // expressions (plan_compiler_expressions.ipp)
    any_expression expression_of_its_kind(node number, output_layout const& in);
    any_expression subquery(query::expression const& e, output_layout const& in);
    std::vector<any_expression> expressions(std::span<node const> numbers, output_layout const& in);
    expression_row row_of(std::span<node const> numbers, output_layout const& in);
    conjunction condition(std::span<node const> conjuncts, output_layout const& in);
    std::vector<sql_type> types_of(std::span<node const> numbers) const;
    chunk_flow::key_reader keys(std::span<node const> numbers, output_layout const& in);
    chunk_flow::order_reader order(std::span<query::sort_key const> sort_keys, output_layout const& in);
    chunk_aggregate aggregate_call(node number, output_layout const& in);
    chunk_aggregates aggregate_calls(query::relation const& aggregation, output_layout const& in);
    /// The positions in `in` of the columns that the expressions may read.
    std::vector<std::size_t> positions_read(std::span<node const> numbers, output_layout const& in) const;
    std::size_t slot_of(node source, node column);
    /// CTEs used below `relation` (their definitions) that read columns of `sources`, or round `recursion`.
    std::vector<node> tables_reading(node relation, plan::source_set const& sources, node recursion) const;
    /// Whether `relation` reads the rounds of a recursive query that it is part of.
    bool reads_round_outside(node relation) const;
    value constant(query::literal const& l) const;
    /// Whether an expression must not be computed twice for a row.
    bool is_volatile(node number) const {
        return plan::is_volatile(q_, number) ||
               (pacing_.has_side_effects() && plan::expression_has_side_effects(q_, number));
    }

    // repeated expressions (plan_compiler_reuse.ipp)
    struct repeated_expressions;
    /// While `compile_roots` runs, the expressions that `roots` repeat share their results. Returns the counter that the
    /// operator has to advance for each chunk, or null. No root may be evaluated for rows that an earlier one lacked.
    std::shared_ptr<evaluation_round> with_sharing(std::span<node const> roots, function_ref<void()> compile_roots);

    // constants (plan_compiler_constants.ipp)
    enum class known : std::uint8_t { no_answer, no, yes };
    bool is_constant(node number);  ///< the same for all rows and under all settings
    bool is_null(node number);      ///< null whatever the rows hold
    bool computes_constant(node number);
    bool computes_null(node number);
    /// The expressions with those in front that are constant or null: they may settle the matter before others fail.
    std::vector<node> constants_first(std::span<node const> numbers);
    /// Of a call: the arguments that make it null, if they are, before the others are computed.
    std::vector<std::size_t> deciding_arguments(query::expression const& e);
    std::optional<constant_part> constant_part_of(node number, bool guards);
    std::optional<constant_part> constant_part_of(std::span<node const> numbers, constant_part::form what);

    // operators (plan_compiler_operators.ipp, plan_compiler_changes.ipp)
    compiled of_its_kind(node number);
    compiled scan(node number);
    compiled simple(node number);
    compiled input_of(node number);  ///< of an operator that may be the root of a fragment
    /// Returns the input of a sort that guides the scan of a vector index.
    compiled guided_input(plan::plan_node const& sort, node scan);
    compiled aggregated(node number);
    compiled changing(node number);
    claimed_table claimed_by(query::relation const& change, output_layout const& in) const;
    row_recheck recheck_of(query::relation const& change, output_layout const& in);
    compiled windowed(node number);
    compiled filtered(compiled child, slice conjuncts, node number);
    compiled filtered_by(compiled child, std::span<node const> conjuncts, node number);
    compiled sorted(compiled child, std::span<query::sort_key const> sort_keys, chunk_flow::row_bound bound,
                    node number);
    output_layout columns_of_source(node source) const;
    output_layout table_columns(node source) const;
    output_layout scanned_columns(plan::plan_node const& p) const;
    chunk_flow::order_reader presorted_keys(plan::plan_node const& p, output_layout const& in);
    void add_policy_operands(node policy, std::vector<constant_part>& parts);
    system_lookup lookup_of_system_table(plan::plan_node const& p, output_layout const& in, output_layout const& out);
    dynamic_bounds bounds_of(plan::plan_node const& p, output_layout const& in);
    dynamic_bounds scan_bounds_of(plan::plan_node const& p);  ///< It adds the guards of a standalone scan.
    table_reader reader_of(plan::plan_node const& p) const;
    stored_chunks scanned_chunks(plan::plan_node const& p, output_layout const& layout) const;
    bool needs_key_order(node scan) const;
    stored_chunks chunks_of(output_layout const& layout, node source) const;
    void find_needed_columns();

    // partitions (plan_compiler_partitions.ipp)
    void add_pruning(query::relation const& scan, node predicate, bool uses_outer_rows, pruning_predicates& into);
    /// Only a scan that `is_standalone` keeps an order, and prunes by outer rows and subqueries. That of a lookup join does not.
    pruned_reader reader_of_partitions(plan::plan_node const& p, bool is_standalone);
    std::unique_ptr<partition_scan> scan_of_partitions(plan::plan_node const& p, dynamic_bounds bounds,
                                                       bool is_standalone);

    // side effects (plan_compiler_effects.ipp)
    /// Makes `child` give its rows one by one.
    static void pace(compiled& child);
    bool needs_pacing(std::span<node const> computed) { return pacing_.is_needed(computed, above_.limited); }
    bool needs_pacing(query::relation const& r);  ///< for the expressions of `r` itself
    bool shares_subqueries(query::relation const& r) const;
    /// Returns the number of conjuncts without side effects, which are then in front.
    std::size_t move_side_effects_last(std::vector<node>& conjuncts) const;
    /// Returns the ordinals of the assigned columns, and their values.
    std::pair<std::vector<std::size_t>, expression_row> assignments(slice columns, slice values,
                                                                    output_layout const& in);
    compiled common_use(node number);
    compiled locked_by_cursor(node number, compiled child);

    // joins (plan_compiler_joins.ipp)
    bool may_stop_early(node number) const;
    bool pairs_one_by_one(plan::plan_node const& join);
    compiled joined(node number);
    compiled looked_up(node number, compiled left);
    compiled paired(node number, compiled left, compiled right);
    compiled over_domain(node number, compiled left, compiled right);
    /// Takes the columns out of `layout` that no operator above reads; gives the positions that the others had.
    std::vector<std::size_t> keep_read_columns(output_layout& layout) const;

    // fragments (plan_compiler_fragments.ipp)
    plan::fragment const* fragment_at(node number) const;  ///< null inside a fragment
    std::vector<node> scans_of(plan::fragment const& fragment) const;
    compiled gathered(plan::fragment const& fragment);
    compiled merged(node number, compiled parts);
    compiled partly_aggregated(node number);
    /// Returns calls whose results can be merged, and gives `out` their types.
    chunk_aggregates partial_calls(query::relation const& aggregation, output_layout const& in, output_layout& out);
    bool is_cut(node scan) const;
    compiled scan_of_piece(node number, dynamic_bounds bounds);

    // parallel pipelines (plan_compiler_pipelines.ipp)
    plan::pipeline const* pipeline_at(node number,
                                      plan::pipeline::kind form) const;  ///< It is null inside that pipeline.
    bool is_in_pipeline(node number) const;
    compiled in_parallel(plan::pipeline const& shape);
    compiled pipeline_root();
    compiled as_driver(node number, compiled scan);
    compiled scan_of_morsel(node number);

    /// While it lives, the columns that it was told of count as read above.
    class reading {
    public:
        explicit reading(plan_compiler& compiler) : compiler_(compiler) {}
        /// What an operator reads of its input; of a join, its condition.
        reading(plan_compiler& compiler, plan::plan_node const& operation);
        reading(reading const&) = delete;
        reading& operator=(reading const&) = delete;
        ~reading();
        void add(std::span<node const> expressions, node relation = none);

    private:
        void add_column(node source, node column);

        plan_compiler& compiler_;
        std::vector<std::pair<node, node>> added_;
    };

    query::query_view q_;
    plan::plan_view plan_;
    std::vector<table_binding> const& tables_;
    std::vector<std::set<node>> needed_;                  // columns used anywhere, by source
    std::map<std::pair<node, node>, std::size_t> slots_;  // outer columns
    std::map<node, std::shared_ptr<any_operator>> common_tables_;
    std::map<node, top_k_feedback*> feedback_;  // by the scans of vector indexes
    std::vector<known> constants_, nulls_;      // by expression
    operator_layouts* noted_ = nullptr;
    array_view<plan::fragment> fragments_;
    fragment_operators* inside_ = nullptr;  // the fragment that is being compiled
    std::span<plan::pipeline const> pipelines_;
    bool forces_pipelines_ = false;
    pipeline_state* pipeline_ = nullptr;      // This pipeline is being compiled.
    pipeline_copy* pipeline_copy_ = nullptr;  // It is null for the pipeline's ordinary operators.

    // What the operator being compiled has to know of those above it.
    struct surroundings {
        bool limited = false;   ///< its rows may not all be wanted: there is a LIMIT, an EXISTS or a cursor above
        bool repeated = false;  ///< it may run any number of times
        bool reruns = false;    ///< the same, where a subquery without outer columns counts as run once
        bool observed = false;  ///< side effects are computed for its rows, and may see what it has changed so far
    };
    surroundings above_;
    std::set<std::pair<node, node>> read_above_;  // kept where `trims_columns_`
    bool trims_columns_ = false;
    bool expects_dictionaries_ = false;  // Columnar tables and hash joins make them.
    repeated_expressions* repeated_ = nullptr;
    row_pacing pacing_{q_, tables_};
    transaction_source cursor_transaction_;  // null unless a cursor reads the plan
    std::set<node> shared_subqueries_;       // CTEs of `SET (a, b) = (SELECT …)` whose first column has been compiled
    compiled compile(node plan_node, surroundings above);
};

}  // namespace phantomdb::exec
