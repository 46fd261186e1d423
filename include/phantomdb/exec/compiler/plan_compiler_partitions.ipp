/// @file Defines the part of `plan_compiler` for scans of partitioned tables.
#pragma once

#include <phantomdb/exec/compiler/wanted_values.hpp>
#include <phantomdb/exec/vector/partition_scan.hpp>
#include <phantomdb/plan/index_conditions.hpp>
#include <phantomdb/plan/side_effects.hpp>

#include <algorithm>
#include <set>

namespace phantomdb::exec {

partition_filter pruning_predicates::evaluate(dynamic_context& context) {
    partition_filter filter;
    chunk row;
    row.count = 1;
    for (test& next : tests) {
        if (!next.operands) {
            filter.tests.push_back({next.column, next.op, {next.constant}});
            continue;
        }
        try {
            next.operands->prepare(context, row);
        } catch (error const& failure) {
            // Another predicate may guard this operand. If none does, the scan's filter reports the error.
            if (!failure.code.view().starts_with("22") && failure.code != errc::cardinality_violation) throw;
            continue;
        }
        std::vector<datum> const& values = next.operands->at(0);
        filter.tests.push_back(
            {next.column, values.empty() ? plan::comparison::equal : next.op, {values.begin(), values.end()}});
    }
    for (auto& alternatives : disjunctions) {
        auto& evaluated = filter.disjunctions.emplace_back();
        for (pruning_predicates& alternative : alternatives) evaluated.push_back(alternative.evaluate(context));
    }
    return filter;
}

flow_signal partition_scan::each_span(dynamic_context& context, function_ref<flow_signal(scan_bounds const&)> visit) {
    if (!bounds.may_read(context)) return flow_signal::more;
    reader.prepare(context);
    arena memory;
    dynamic_context lasting = context.with_memory(memory);
    chunk row;
    row.count = 1;
    bounds.prepare(lasting, row);
    bounds.search.context = &context.call;
    if (!listed) return visit(bounds.at(0));
    listed->prepare(lasting, row);
    for (datum const& next : listed->at(0)) {
        bounds.one_of = nullable_datum{next};
        if (visit(bounds.at(0)) == flow_signal::stop) return flow_signal::stop;
    }
    return flow_signal::more;
}

flow_signal partition_scan::run(dynamic_context& context, chunk_sink sink) {
    return each_span(context, [&](scan_bounds const& span) {
        return reader.read(context.shared.view, span, [&](std::span<storage::slice const> stored) {
            context.call.check_cancelled();
            context.call.memory.reset();
            return rows.pass(context, reader.layout(), stored, sink);
        });
    });
}

void plan_compiler::add_pruning(query::relation const& scan, node predicate, bool uses_outer_rows,
                                pruning_predicates& into) {
    using kind = query::expression_kind;
    constexpr auto equal = plan::comparison::equal;
    table_binding const& table = tables_[static_cast<std::size_t>(scan.table)];
    plan::index_expressions const* const computed = table.partition_keys.get();
    query::expression const& e = q_.expressions[predicate];
    auto const is_key = [&](node column) {
        return column != none && table.partitions->is_key_column(static_cast<std::size_t>(column));
    };
    auto const add_constant = [&](node operand, nullable_datum cell) {
        if (node const column = plan::key_column(q_, operand, scan.source, computed); is_key(column))
            into.tests.push_back({static_cast<std::size_t>(column), equal, std::nullopt, cell});
    };
    auto const add_operands = [&](node column, plan::comparison op, array_view<node> operands, bool in_array) {
        auto const is_known = [&](node operand) {
            if (is_volatile(operand) || plan::calls_volatile_function(q_, operand)) return false;
            return uses_outer_rows || (plan::uses(q_, operand).empty() && !plan::has_subquery(q_, operand));
        };
        if (!is_key(column) || !std::ranges::all_of(operands, is_known)) return;
        type_id const type = q_.expressions[operands[0]].type.id;
        into.tests.push_back({static_cast<std::size_t>(column), op,
                              value_list(row_of(operands, {}), in_array, in_array ? element_of(type) : type)});
    };
    plan::source_set const own(scan.source);
    if (e.kind == kind::logical_and) {
        for (node const part : q_.list(e.arguments)) add_pruning(scan, part, uses_outer_rows, into);
    } else if (auto const list = plan::as_alternatives(q_, predicate, scan.source, own, computed)) {
        add_operands(list->column, equal, list->values, list->in_array);
    } else if (auto const compared = plan::as_comparison(q_, predicate, scan.source, own, true, computed)) {
        add_operands(compared->column, compared->op, {&compared->bound, 1}, false);
    } else if (e.kind == kind::logical_or) {
        std::vector<pruning_predicates> alternatives;
        for (node const part : q_.list(e.arguments))
            add_pruning(scan, part, uses_outer_rows, alternatives.emplace_back());
        if (std::ranges::none_of(alternatives, &pruning_predicates::empty))
            into.disjunctions.push_back(std::move(alternatives));
    } else if (e.kind == kind::is_null) {
        add_constant(q_.list(e.arguments)[0], {});
    } else if (e.kind == kind::logical_not) {
        add_constant(q_.list(e.arguments)[0], datum{std::int64_t{0}});
    } else {
        add_constant(predicate, datum{std::int64_t{1}});
    }
}

pruned_reader plan_compiler::reader_of_partitions(plan::plan_node const& p, bool is_standalone) {
    query::relation const& scan = q_.relations[p.relation];
    auto const uses_order = [](plan::plan_node const& other) {
        return other.right == none && other.left_keys.count != 0;
    };
    bool const keeps_order =
        is_standalone && p.any_of == none && (!q_.sort_keys.empty() || std::ranges::any_of(plan_.nodes, uses_order));
    pruned_reader reader(*tables_[static_cast<std::size_t>(scan.table)].partitions, p, keeps_order);
    reader.large_values = values_wanted_from(q_, scan.source, reader.layout());
    for (node const predicate : plan_.list(p.filter)) add_pruning(scan, predicate, is_standalone, reader.predicates);
    if (scan.all) reader.predicates.disjunctions.emplace_back();  // No row passes an empty disjunction.
    return reader;
}

std::unique_ptr<partition_scan> plan_compiler::scan_of_partitions(plan::plan_node const& p, dynamic_bounds bounds,
                                                                  bool is_standalone) {
    node const source = q_.relations[p.relation].source;
    auto scan = std::make_unique<partition_scan>(partition_scan{
        reader_of_partitions(p, is_standalone), std::move(bounds), chunks_of(scanned_columns(p), source)});
    if (p.any_of == none) return scan;
    auto const [list, column] = plan::listed_values(q_, p.any_of, source);
    scan->listed.emplace(row_of(list.values, {}), list.in_array, column);
    return scan;
}

std::set<std::uint32_t> plan_compiler::planned_partitions(plan::plan_node p, dynamic_context& context) {
    plan::source_set const own(q_.relations[p.relation].source);
    auto const varies = [&](node e) {
        return e != none && (!plan::uses(q_, e).within(own) || plan::has_subquery(q_, e));
    };
    if (std::ranges::any_of(plan_.list(p.equal), varies) || varies(p.lower.expression) || varies(p.upper.expression) ||
        varies(p.any_of))
        p = {.kind = p.kind, .access = plan::access::full, .relation = p.relation, .filter = p.filter};
    auto const scan = scan_of_partitions(p, bounds_of(p, {}), false);
    std::set<std::uint32_t> leaves;
    scan->each_span(context, [&](scan_bounds const& bounds) {
        for (std::uint32_t const leaf : scan->reader.leaves_for(bounds)) leaves.insert(leaf);
        return flow_signal::more;
    });
    return leaves;
}

}  // namespace phantomdb::exec
