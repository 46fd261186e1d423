/// @file Defines the part of `plan_compiler` for joins. A join keeps and passes on only the columns that are read above it.
#pragma once

#include <phantomdb/exec/compiler/row_demand.hpp>
#include <phantomdb/exec/operators/lookup_join.hpp>
#include <phantomdb/exec/operators/loop_join.hpp>
#include <phantomdb/exec/parallel/parallel_pipeline.hpp>
#include <phantomdb/exec/vector/join/chunk_hash_join.hpp>
#include <phantomdb/exec/vector/join/external_join.hpp>
#include <phantomdb/exec/vector/listed_scan.hpp>
#include <phantomdb/exec/vector/operators/apply_join.hpp>
#include <phantomdb/exec/vector/operators/domain_join.hpp>
#include <phantomdb/exec/vector/operators/system_lookup.hpp>
#include <phantomdb/exec/vector/partition_scan.hpp>
#include <phantomdb/exec/vector/plan_compiler.hpp>
#include <phantomdb/exec/vector/read_ahead.hpp>
#include <phantomdb/plan/index_conditions.hpp>
#include <phantomdb/plan/rewrite/properties.hpp>
#include <phantomdb/table/request_meter.hpp>

#include <chrono>
#include <optional>

namespace phantomdb::exec {

namespace detail {

inline std::int64_t nanoseconds_now() {
    auto const now = std::chrono::steady_clock::now().time_since_epoch();
    return std::chrono::duration_cast<std::chrono::nanoseconds>(now).count();
}

/// The rows of an index lookup, decoded column by column into the joiner's output.
template <class Reader>
struct chunk_lookup {
    static constexpr bool is_partitioned = std::is_same_v<Reader, pruned_reader>;

    Reader reader;
    dynamic_bounds bounds;
    std::vector<std::size_t> columns;
    node plan_node;
    std::optional<value_list> listed{};  ///< of the key column behind the equal ones
    usage_slot counted{};
    read_ahead ahead{};
    std::size_t visited = 0;  ///< rows of the unit

    /// The key lies in a buffer that the next lookup fills again, the row in a page that is pinned for as long as it is visited.
    struct match {
        static constexpr bool is_borrowed = true;
        chunk_lookup const* of;
        storage::slice stored;
        nullable_datum at(std::size_t column) const {
            auto const& layout = of->reader.layout();
            std::size_t ordinal = of->columns[column];
            if (ordinal == layout.rows.size()) return datum{stored.key};
            return layout.read(stored.value, ordinal);
        }
    };

    void prepare(dynamic_context& context, chunk const& unit) {
        if constexpr (is_partitioned) reader.prepare(context);
        bounds.prepare(context, unit);
        if (listed) listed->prepare(context, unit);
        visited = 0;
    }
    template <class F>
    void visit(dynamic_context& context, chunk_row const& row, F&& f) {
        if (!listed) {
            if constexpr (!is_partitioned)
                ahead.before(visited++, row.rows->count, context.shared.view, reader,
                             [&](std::size_t i) { return bounds.at(row.rows->row(i)); });
            return void(visit_span(context, row, f));
        }
        std::vector<datum> const& values = listed->at(row.number);
        [[maybe_unused]] auto const bounds_of = [&](std::size_t i) {
            return bounds.one_of = nullable_datum{values[i]}, bounds.at(row.number);
        };
        for (std::size_t i = 0; i < values.size(); ++i) {
            context.call.check_cancelled();
            if constexpr (!is_partitioned) ahead.before(i, values.size(), context.shared.view, reader, bounds_of);
            bounds.one_of = nullable_datum{values[i]};
            if (visit_span(context, row, f) == flow_signal::stop) return;
        }
    }
    template <class F>
    flow_signal visit_span(dynamic_context& context, chunk_row const& row, F& f) {
        operator_counters* const explained = context.shared.counters == nullptr
                                                 ? nullptr
                                                 : &(*context.shared.counters)[static_cast<std::size_t>(plan_node)];
        // Unless exact times are asked for and no observer takes them, one lookup in 61 is timed, and stands for the others.
        std::int64_t weight = explained != nullptr;
        if (weight != 0 && (context.shared.timing != operator_clock::exact || context.shared.observer != nullptr))
            weight = explained->loops % 61 == 30 ? 61 : 0;
        auto const clock = [&] { return weight == 0 ? 0 : nanoseconds_now(); };
        std::uint64_t met = 0;
        std::int64_t spent = -clock(), startup = 0;
        flow_signal signal = flow_signal::more;
        request_meter meter;
        observed_turn const turn(context.shared.observer, plan_node);
        reader.read(context.shared.view, bounds.at(row.number), [&](std::span<storage::slice const> found) {
            meter.pause();
            turn.pause();
            spent += clock();
            if (met == 0) startup = spent;
            met += found.size();
            for (auto const& stored : found) {
                signal = f(match{this, stored});
                if (signal == flow_signal::stop) break;
            }
            spent -= clock();
            turn.resume();
            meter.resume();
            return signal;
        });
        spent += clock();
        if (explained != nullptr) {
            operator_counters::publish(explained->loops, explained->loops + 1);
            operator_counters::publish(explained->rows, explained->rows + met);
            explained->nanoseconds += weight * spent;
            explained->startup_nanoseconds += weight * (met == 0 ? spent : startup);
        }
        if (is_partitioned || context.shared.usage == nullptr) return signal;
        relation_usage& here = counted.of(*context.shared.usage, reader.counted_as());
        ++here.scans;
        here.rows_read += met;
        meter.add_to(here);
        return signal;
    }
};

inline bool passes_left_units(plan::plan_node const& join) {
    return !join.mirrored && (join.join == query::join_kind::semi || join.join == query::join_kind::anti);
}

}  // namespace detail

plan_compiler::reading::reading(plan_compiler& compiler, plan::plan_node const& operation) : reading(compiler) {
    using plan::operator_kind;
    if (!compiler.trims_columns_ || operation.left == none) return;
    add(compiler.plan_.list(operation.filter));
    if (operation.kind == operator_kind::lookup_join)
        add(compiler.plan_.list(compiler.plan_.nodes[operation.right].filter));
    if (operation.kind == operator_kind::distinct) add(compiler.plan_.list(operation.left_keys));
    if (operation.right != none || operation.relation == none) return;
    query::query_view const& q = compiler.q_;
    query::relation const* r = &q.relations[operation.relation];
    if (r->with_ties) {  // the keys of its sort, which an index may have made needless
        while (r->kind != query::relation_kind::sort && r->left != none) r = &q.relations[r->left];
    }
    plan::for_each_expression(q, *r, [&](node e) { add({&e, 1}); });
    for (node c = 0; r->target != none && c <= q.sources[r->target].columns.count; ++c) add_column(r->target, c);
}

plan_compiler::reading::~reading() {
    for (auto const& column : added_) compiler_.read_above_.erase(column);
}

void plan_compiler::reading::add_column(node source, node column) {
    if (compiler_.read_above_.emplace(source, column).second) added_.emplace_back(source, column);
}

void plan_compiler::reading::add(std::span<node const> expressions, node relation) {
    query::query_view const& q = compiler_.q_;
    plan::source_set outer;  // a subquery's own columns are not read above its joins
    auto walk = plan::column_walk(q, [&](node e) {
        if (outer.has(q.expressions[e].source)) add_column(q.expressions[e].source, q.expressions[e].column);
    });
    for (node e : expressions) {
        if (e == none) continue;
        outer.add(plan::uses(q, e));
        walk.from_expression(e);
    }
    if (relation == none) return;
    outer.add(plan::uses_of_relation(q, relation));
    walk.from_relation(relation);
}

std::vector<std::size_t> plan_compiler::keep_read_columns(output_layout& layout) const {
    std::vector<std::size_t> positions;
    output_layout const all = std::exchange(layout, {});
    for (std::size_t i = 0; i < all.columns.size(); ++i) {
        if (!read_above_.contains(all.columns[i])) continue;
        positions.push_back(i);
        layout.add(all.columns[i].first, all.columns[i].second, all.types[i]);
    }
    return positions;
}

/// Whether each pair of rows has to be tested and passed on before the next one is made.
bool plan_compiler::pairs_one_by_one(plan::plan_node const& join) {
    if (!pacing_.has_side_effects()) return false;
    bool const may_stop = above_.limited || join.join == query::join_kind::semi || join.join == query::join_kind::anti;
    if (pacing_.is_needed(plan_.list(join.filter), may_stop)) return true;
    if (join.kind == plan::operator_kind::apply_join) return pacing_.is_needed_below(join.relation, may_stop);
    return join.kind == plan::operator_kind::lookup_join &&
           pacing_.is_needed(plan_.list(plan_.nodes[join.right].filter), may_stop);
}

compiled plan_compiler::joined(node number) {
    check_cancelled();
    plan::plan_node const &p = plan_.nodes[number], &inner = plan_.nodes[p.right];
    bool const is_lookup = p.kind == plan::operator_kind::lookup_join,
               is_apply = p.kind == plan::operator_kind::apply_join;
    bool const has_domain = !is_apply && p.relation != none && q_.relations[p.relation].detail != none;
    compiled left, right;
    {
        reading inputs(*this);
        inputs.add(plan_.list(p.left_keys), is_apply ? p.relation : none);
        inputs.add(plan_.list(p.right_keys));
        if (has_domain) inputs.add(q_.list(q_.relations[p.relation].partition));
        if (is_lookup) {
            inputs.add(plan_.list(inner.equal));
            inputs.add(std::array{inner.lower.expression, inner.upper.expression, inner.any_of});
        }
        left = compile(p.left);
        bool const may_stop_right = is_apply && (above_.limited || detail::passes_left_units(p));
        if (!is_lookup && pipeline_copy_ != nullptr) {
            right.layout = pipeline_->joins.at(number).right;
        } else if (!is_lookup) {
            right = compile(p.right, {.limited = may_stop_right,
                                      .repeated = above_.repeated || is_apply,
                                      .reruns = above_.reruns || (is_apply && plan_.nodes[p.left].kind !=
                                                                                  plan::operator_kind::one_row)});
        }
    }
    if (pacing_.has_side_effects()) {
        if (pairs_one_by_one(p) || needs_pacing(plan_.list(p.left_keys))) pace(left);
        if (needs_pacing(plan_.list(p.right_keys))) pace(right);
    }
    if (is_lookup) return looked_up(number, std::move(left));
    if (has_domain) return over_domain(number, std::move(left), std::move(right));
    return paired(number, std::move(left), std::move(right));
}

compiled plan_compiler::looked_up(node number, compiled left) {
    plan::plan_node const &p = plan_.nodes[number], &inner = plan_.nodes[p.right];
    query::relation const& table = q_.relations[inner.relation];
    output_layout both = left.layout, right = scanned_columns(inner);
    std::vector<std::size_t> left_columns = keep_read_columns(both), ordinals;
    keep_read_columns(right);
    both = both + right;
    for (auto const& c : right.columns) ordinals.push_back(static_cast<std::size_t>(c.second));
    std::vector<node> conjuncts(plan_.list(inner.filter).begin(), plan_.list(inner.filter).end());
    for (node c : plan_.list(p.filter)) conjuncts.push_back(c);
    auto const join_with = [&]<class Lookup>(Lookup rows) -> compiled {
        chunk_flow::joiners pairs{
            {p.join, false, std::move(left_columns), both.types, condition(conjuncts, both), pairs_one_by_one(p)}};
        using operation = lookup_join<any_operator, Lookup, chunk_flow::joiners>;
        return {detail::erased<operation>(number, std::move(left.run), std::move(rows), std::move(pairs)),
                detail::passes_left_units(p) ? left.layout : both};
    };
    if (tables_[table.table].produce) {
        system_lookup rows = lookup_of_system_table(inner, left.layout, right);
        rows.counted_node = p.right;
        return join_with(std::move(rows));
    }
    auto const look_up_with = [&]<class Reader>(Reader reader) {
        detail::chunk_lookup<Reader> lookup{std::move(reader), bounds_of(inner, left.layout), std::move(ordinals),
                                            p.right};
        if (inner.any_of != none) {
            auto const [list, column] = plan::listed_values(q_, inner.any_of, table.source);
            lookup.listed.emplace(row_of(list.values, left.layout), list.in_array, column);
        }
        return join_with(std::move(lookup));
    };
    if (tables_[table.table].partitions) return look_up_with(reader_of_partitions(inner, false));
    return look_up_with(reader_of(inner));
}

compiled plan_compiler::paired(node number, compiled left, compiled right) {
    using plan::operator_kind;
    plan::plan_node const& p = plan_.nodes[number];
    output_layout both = left.layout, kept = right.layout;
    std::vector<std::size_t> left_columns = keep_read_columns(both), right_columns;
    if (p.kind != operator_kind::apply_join) right_columns = keep_read_columns(kept);
    both = both + kept;
    output_layout const out = detail::passes_left_units(p) ? left.layout : both;
    chunk_flow::joiners pairs{{p.join, p.mirrored, std::move(left_columns), both.types,
                               condition(plan_.list(p.filter), both), pairs_one_by_one(p)}};
    chunk_flow::row_stores rows{kept.types, std::move(right_columns)};
    bool const full = p.mirrored || p.join == query::join_kind::full_outer;
    external_join::recipe overflow{{left.layout.types, {}}, {kept.types, {}}, rows.positions, full, pairs.one_by_one};
    if (pacing_.has_side_effects()) overflow.is_paced |= may_stop_early(number);
    else overflow.keeps_order = demand_on(q_, plan_, number) != row_demand::any_order;
    if (p.kind == operator_kind::hash_join) {
        // The planner took only pairs of keys whose types hash alike.
        auto right_keys = keys(plan_.list(p.right_keys), right.layout);
        probe_keys left_keys{keys(plan_.list(p.left_keys), left.layout),
                             late_columns(left.scan),
                             positions_read(plan_.list(p.left_keys), left.layout),
                             {}};
        for (node const key : plan_.list(p.left_keys)) {
            query::expression const& e = q_.expressions[key];
            bool const is_column = e.kind == query::expression_kind::column;
            left_keys.positions.push_back(is_column ? left.layout.position(e.source, e.column) : -1);
        }
        overflow.left.keys = left_keys.reader.types();
        overflow.right.keys = right_keys.types();
        shared_join_side* shared = nullptr;
        if (pipeline_copy_ != nullptr) shared = &pipeline_->joins.at(number).side;
        else if (is_in_pipeline(number)) shared = &(pipeline_->joins[number] = {right.layout}).side;
        return {detail::erased<chunk_hash_join>(number, std::move(left.run), std::move(right.run), std::move(left_keys),
                                                std::move(right_keys), std::move(pairs), std::move(overflow), shared,
                                                pipeline_copy_ != nullptr),
                out};
    }
    if (p.kind == operator_kind::apply_join) {
        // The right side reads the left row's columns through outer slots.
        outer_bindings bindings;
        plan::source_set bound;
        for (std::size_t i = 0; i < left.layout.columns.size(); ++i) {
            auto slot = slots_.find(left.layout.columns[i]);
            if (slot == slots_.end()) continue;
            bindings.columns.push_back({slot->second, i});
            bound.add(left.layout.columns[i].first);
        }
        bindings.renewed = tables_reading(p.relation, bound, none);
        return {detail::erased<apply_join>(number, std::move(left.run), std::move(right.run), std::move(bindings),
                                           std::move(pairs)),
                out};
    }
    using operation =
        loop_join<any_operator, any_operator, chunk_flow::row_stores, chunk_flow::joiners, external_join::recipe>;
    return {detail::erased<operation>(number, std::move(left.run), std::move(right.run), std::move(rows),
                                      std::move(pairs), full, std::move(overflow)),
            out};
}

compiled plan_compiler::over_domain(node number, compiled left, compiled right) {
    query::relation const& r = q_.relations[plan_.nodes[number].relation];
    output_layout const numbered = left.layout + columns_of_source(r.source);
    std::vector<sql_type> domain = types_of(q_.list(r.partition).subspan(1));
    domain.push_back(numbered.types.back());
    right.run = detail::erased<asked_rows>(none, std::move(right.run), r.detail);
    compiled join =
        paired(number, {detail::erased<working_rows>(none, r.detail + 1, numbered.types), numbered}, std::move(right));
    join.run.leave_uncounted();
    return {detail::erased<domain_join>(number, std::move(left.run), std::move(join.run),
                                        row_of(q_.list(r.partition), left.layout), r.detail, numbered.types,
                                        std::move(domain)),
            join.layout};
}

}  // namespace phantomdb::exec
