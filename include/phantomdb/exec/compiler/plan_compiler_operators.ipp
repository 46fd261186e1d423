/// @file Defines the operator half of `plan_compiler`: everything that reads, but joins.
#pragma once

#include <phantomdb/env/stack_left.hpp>
#include <phantomdb/exec/compiler/row_demand.hpp>
#include <phantomdb/exec/compiler/wanted_values.hpp>
#include <phantomdb/exec/operators/filter.hpp>
#include <phantomdb/exec/operators/limit.hpp>
#include <phantomdb/exec/operators/project.hpp>
#include <phantomdb/exec/operators/table_scan.hpp>
#include <phantomdb/exec/spread/fragment_operators.hpp>
#include <phantomdb/exec/vector/checked_regex.hpp>
#include <phantomdb/exec/vector/listed_scan.hpp>
#include <phantomdb/exec/vector/operators/common.hpp>
#include <phantomdb/exec/vector/operators/distance_reporter.hpp>
#include <phantomdb/exec/vector/operators/presorted.hpp>
#include <phantomdb/exec/vector/operators/set_operation.hpp>
#include <phantomdb/exec/vector/operators/sources.hpp>
#include <phantomdb/exec/vector/operators/system_lookup.hpp>
#include <phantomdb/exec/vector/partition_scan.hpp>
#include <phantomdb/exec/vector/plan_compiler.hpp>
#include <phantomdb/exec/vector/scan/columnar_scan.hpp>
#include <phantomdb/exec/vector/scan/scan_filter.hpp>
#include <phantomdb/plan/expression_facts.hpp>
#include <phantomdb/plan/guided_scan.hpp>
#include <phantomdb/plan/index_conditions.hpp>
#include <phantomdb/plan/side_effects.hpp>

namespace phantomdb::exec {

plan_compiler::plan_compiler(query::query_view query, plan::plan_view plan, std::vector<table_binding> const& tables)
    : q_(query), plan_(plan), tables_(tables), needed_(query.sources.size()) {
    find_needed_columns();
    trims_columns_ = std::ranges::count(q_.relations, query::relation_kind::join, &query::relation::kind) != 0;
    expects_dictionaries_ = trims_columns_ || std::ranges::any_of(tables_, [](table_binding const& table) {
                                return table.layout != nullptr && table.layout->table->has_column_groups();
                            });
}

void plan_compiler::find_needed_columns() {
    for (auto const& e : q_.expressions) {
        if (e.kind == query::expression_kind::column) needed_[static_cast<std::size_t>(e.source)].insert(e.column);
    }
    // A row to be changed or locked is needed whole, with its key.
    for (auto const& r : q_.relations) {
        if (r.target == none) continue;
        auto& all = needed_[static_cast<std::size_t>(r.target)];
        for (node c = 0; c <= q_.sources[static_cast<std::size_t>(r.target)].columns.count; ++c) all.insert(c);
    }
}

output_layout plan_compiler::columns_of_source(node source) const {
    output_layout layout;
    auto columns = q_.columns_of(source);
    for (std::size_t i = 0; i < columns.size(); ++i) layout.add(source, static_cast<node>(i), columns[i].type);
    return layout;
}

/// The columns of a table that the statement uses.
output_layout plan_compiler::table_columns(node source) const {
    output_layout layout;
    auto columns = q_.columns_of(source);
    for (node c : needed_[static_cast<std::size_t>(source)]) {
        bool key = c == static_cast<node>(columns.size());
        layout.add(source, c, key ? sql_type{type_id::bytea, -1} : columns[static_cast<std::size_t>(c)].type);
    }
    return layout;
}

output_layout plan_compiler::scanned_columns(plan::plan_node const& p) const {
    node const source = q_.relations[p.relation].source;
    if (!p.is_index_only) return table_columns(source);
    output_layout layout;
    for (node const c : plan_.list(p.read_columns)) layout.add(source, c, q_.columns_of(source)[c].type);
    return layout;
}

stored_chunks plan_compiler::chunks_of(output_layout const& layout, node) const {
    std::vector<std::size_t> ordinals;
    for (auto const& c : layout.columns) ordinals.push_back(static_cast<std::size_t>(c.second));
    return stored_chunks(std::move(ordinals), layout.types);
}

stored_chunks plan_compiler::scanned_chunks(plan::plan_node const& p, output_layout const& layout) const {
    query::relation const& r = q_.relations[p.relation];
    if (!p.reads_columns()) return chunks_of(layout, r.source);
    std::vector<std::size_t> ordinals;
    for (auto const& c : layout.columns)
        ordinals.push_back(tables_[r.table].layout->indexes[p.index].position_of(static_cast<std::size_t>(c.second)));
    return {std::move(ordinals), layout.types};
}

bool plan_compiler::needs_key_order(node scan) const { return demand_on(q_, plan_, scan) != row_demand::any_order; }

table_reader plan_compiler::reader_of(plan::plan_node const& p) const {
    auto const& r = q_.relations[static_cast<std::size_t>(p.relation)];
    schema::table_layout const& table = *tables_[static_cast<std::size_t>(r.table)].layout;
    if (p.reads_columns()) return {*table.indexes[p.index].columnar_copy, plan::access::full, none, false};
    table_reader reader(table, p.access, p.index, p.reverse, p.skips_nulls);
    reader.read_only(values_wanted_from(q_, r.source, reader.layout()));
    if (p.is_index_only && !plan::is_search(p.access)) reader.read_from_entries(plan_.list(p.read_columns));
    return reader;
}

dynamic_bounds plan_compiler::bounds_of(plan::plan_node const& p, output_layout const& in) {
    dynamic_bounds made;
    std::vector<any_expression> equal = expressions(plan_.list(p.equal), in);
    for (node i = 0; i < p.fixed_keys(); ++i) {
        if (p.is_null_key(i)) equal.insert(equal.begin() + i, std::make_unique<constant_expression>(value()));
    }
    made.equal = expression_row(std::move(equal));
    made.null_keys = p.null_keys;
    made.pattern = p.pattern;
    made.search.needs_rows = !p.is_index_only;
    made.search.rechecks = !query::is_secured_scan(q_.relations[p.relation]);
    if (p.lower.expression != none) made.lower = expression(p.lower.expression, in);
    if (p.pattern == pattern_kind::regex) made.lower = std::make_unique<checked_regex>(std::move(made.lower));
    if (p.upper.expression != none) made.upper = expression(p.upper.expression, in);
    made.search.steps = plan_.list(p.search);
    made.lower_inclusive = p.lower.inclusive;
    made.upper_inclusive = p.upper.inclusive;
    return made;
}

system_lookup plan_compiler::lookup_of_system_table(plan::plan_node const& p, output_layout const& in,
                                                    output_layout const& out) {
    query::relation const& r = q_.relations[p.relation];
    table_binding const& table = tables_[r.table];
    std::size_t const key = table.key_columns[p.index];
    type_id const type = table.layout->table->columns[key].type.id;
    std::vector<std::size_t> ordinals;
    for (auto const& c : out.columns) ordinals.push_back(static_cast<std::size_t>(c.second));
    if (p.any_of == none) return {&table, key, value_list(row_of(plan_.list(p.equal), in), false, type), ordinals};
    auto const [list, column] = plan::listed_values(q_, p.any_of, r.source);
    return {&table, key, value_list(row_of(list.values, in), list.in_array, column), ordinals};
}

/// Conditions without side effects keep their chunks, and come first.
compiled plan_compiler::filtered(compiled child, slice conjuncts, node number) {
    if (conjuncts.count == 0) return child;
    child.run.feed_filter(number);
    if (!needs_pacing(plan_.list(conjuncts))) return filtered_by(std::move(child), plan_.list(conjuncts), number);
    std::vector<node> ordered(plan_.list(conjuncts).begin(), plan_.list(conjuncts).end());
    std::size_t const plain = move_side_effects_last(ordered);
    if (plain != 0) child = filtered_by(std::move(child), std::span(ordered).first(plain), none);
    pace(child);
    return filtered_by(std::move(child), std::span(ordered).subspan(plain), number);
}

compiled plan_compiler::filtered_by(compiled child, std::span<node const> conjuncts, node number) {
    using made = filter<any_operator, conjunction>;
    conjunction predicate = condition(conjuncts, child.layout);
    if (child.scan != nullptr && !predicate.is_volatile) {
        std::vector<scan_filter::condition> conditions;
        for (node c : constants_first(conjuncts)) {
            scan_filter::condition& next =
                conditions.emplace_back(scan_filter::condition{positions_read({&c, 1}, child.layout)});
            query::expression const& e = q_.expressions[c];
            if (!child.has_stored_vectors || e.kind != query::expression_kind::call ||
                !is_comparison(vector_operation_of(e.function)))
                continue;
            auto const operands = q_.list(e.arguments);
            for (std::size_t side = 0; side < 2 && next.positions.size() == 1; ++side) {
                node const other = operands[1 - side];
                if (q_.expressions[operands[side]].kind != query::expression_kind::column ||
                    plan::has_subquery(q_, other) || !positions_read({&other, 1}, child.layout).empty())
                    continue;
                next.comparison =
                    side == 0 ? vector_operation_of(e.function) : commuted(vector_operation_of(e.function));
                next.constant = expression(other, child.layout);
            }
        }
        return {detail::erased<scan_filter>(number, std::move(child.run), std::move(predicate), std::move(conditions),
                                            late_columns(child.scan)),
                child.layout, child.scan, child.has_stored_vectors};
    }
    return {detail::erased<made>(number, std::move(child.run), std::move(predicate)), child.layout};
}

dynamic_bounds plan_compiler::scan_bounds_of(plan::plan_node const& p) {
    table_binding const& binding = tables_[q_.relations[p.relation].table];
    dynamic_bounds bounds = binding.produce ? dynamic_bounds() : bounds_of(p, {});
    bool const bounded = binding.produce || binding.partitions || p.any_of != none || bounds.equal.size() != 0 ||
                         bounds.lower || bounds.upper;
    for (node c : plan_.list(p.filter)) {
        bool const is_guard = plan::uses(q_, c).within({}) && !plan::is_volatile(q_, c) && !plan::has_subquery(q_, c);
        if (bounded && is_guard) bounds.guards.push_back(row_of(std::span<node const>(&c, 1), {}));
    }
    return bounds;
}

compiled plan_compiler::scan(node number) {
    plan::plan_node const& p = plan_.nodes[static_cast<std::size_t>(number)];
    auto const& r = q_.relations[static_cast<std::size_t>(p.relation)];
    output_layout layout = scanned_columns(p);
    auto const& binding = tables_[static_cast<std::size_t>(r.table)];
    compiled made{{}, layout};
    if (binding.produce && p.index == none) {
        std::vector<std::size_t> ordinals;
        for (auto const& c : layout.columns) ordinals.push_back(static_cast<std::size_t>(c.second));
        std::vector<sql_type> all;
        for (auto const& c : binding.layout->table->columns) all.push_back(c.type);
        made.run = detail::erased<produced_rows>(number, &binding, std::move(ordinals), layout.types, std::move(all));
    } else {
        using operation = table_scan<table_reader, dynamic_bounds, stored_chunks>;
        dynamic_bounds bounds = scan_bounds_of(p);
        if (p.access == plan::access::candidates) bounds.search.feedback = std::exchange(feedback_[number], nullptr);
        bool const drives = is_in_pipeline(number);
        if (binding.produce) {
            made.run = detail::erased<keyed_system_scan>(number, lookup_of_system_table(p, {}, layout),
                                                         std::move(bounds), layout.types);
        } else if (binding.partitions) {
            auto partitions = scan_of_partitions(p, std::move(bounds), true);
            made.scan = &partitions->rows;
            made.run = any_operator(std::move(partitions), number);
        } else if (inside_ != nullptr && is_cut(number)) {
            made = scan_of_piece(number, std::move(bounds));
        } else if (drives && pipeline_copy_ != nullptr) {
            made = scan_of_morsel(number);
        } else if (p.reads_columns() ||
                   (p.any_of == none && binding.layout->table->method == schema::engine::columnar && !p.reverse &&
                    !plan::uses_method(p.access) && (p.index == none || binding.layout->indexes[p.index].primary))) {
            std::unique_ptr<columnar_scan> columns(
                new columnar_scan{reader_of(p), std::move(bounds), scanned_chunks(p, layout),
                                  p.access == plan::access::full, needs_key_order(number)});
            made.scan = &columns->rows;
            made.has_stored_vectors = true;
            made.run = any_operator(std::move(columns), number);
        } else if (p.any_of == none) {
            std::unique_ptr<operation> one(new operation{reader_of(p), std::move(bounds), chunks_of(layout, r.source)});
            made.scan = &one->rows;
            made.run = any_operator(std::move(one), number);
        } else {
            auto const [list, column] = plan::listed_values(q_, p.any_of, r.source);
            operation one{reader_of(p), std::move(bounds), chunks_of(layout, r.source)};
            made.run = detail::erased<listed_scan>(number, std::move(one),
                                                   value_list(row_of(list.values, {}), list.in_array, column));
        }
        if (drives && pipeline_copy_ == nullptr) made = as_driver(number, std::move(made));
    }
    return filtered(std::move(made), p.filter, number);
}

bool plan_compiler::may_stop_early(node number) const {
    return above_.limited && demand_on(q_, plan_, number) == row_demand::streamed;
}

compiled plan_compiler::input_of(node number) {
    if (auto const* const parallel = pipeline_at(number, plan::pipeline::kind::first_rows))
        return in_parallel(*parallel);
    plan::fragment const* const fragment = fragment_at(number);
    return fragment != nullptr ? gathered(*fragment) : compile(plan_.nodes[static_cast<std::size_t>(number)].left);
}

compiled plan_compiler::guided_input(plan::plan_node const& sort, node scan) {
    auto feedback = std::make_unique<top_k_feedback>();
    feedback_[scan] = feedback.get();
    compiled child = compile(sort.left, {.limited = true, .repeated = above_.repeated, .reruns = above_.reruns});
    any_expression distance = expression(q_.keys(q_.relations[sort.relation].sort)[0].expression, child.layout);
    chunk_flow::row_bound bound{{expression(sort.bound, {}), false},
                                {sort.bound_offset == none ? nullptr : expression(sort.bound_offset, {}), true}};
    plan::plan_node const& p = plan_.nodes[scan];
    table_binding const& table = tables_[q_.relations[p.relation].table];
    std::optional<stored_row_filter> early;
    if (std::uint64_t const columns = plan::early_filter_columns(q_, plan_, p);
        columns != 0 && !table.partitions && !needs_pacing(plan_.list(p.filter))) {
        output_layout const all = scanned_columns(p);
        output_layout tested;
        for (std::size_t const i : positions_read(plan_.list(p.filter), all))
            tested.add(all.columns[i].first, all.columns[i].second, all.types[i]);
        early.emplace(stored_row_filter{*table.layout, scanned_chunks(p, tested),
                                        condition(plan_.list(p.filter), tested), columns});
    }
    return {detail::erased<distance_reporter>(none, std::move(child.run), std::move(distance), std::move(bound),
                                              std::move(feedback), std::move(early)),
            child.layout};
}

/// These keys are only tested for equality, so their directions do not matter.
chunk_flow::order_reader plan_compiler::presorted_keys(plan::plan_node const& p, output_layout const& in) {
    std::vector<query::sort_key> sort_keys;
    for (node const key : plan_.list(p.left_keys)) sort_keys.push_back({key});
    return order(sort_keys, in);
}

compiled plan_compiler::aggregated(node number) {
    if (plan::fragment const* const fragment = fragment_at(number)) return merged(number, gathered(*fragment));
    if (auto const* const parallel = pipeline_at(number, plan::pipeline::kind::partial_groups))
        return merged(number, in_parallel(*parallel));
    plan::plan_node const& p = plan_.nodes[static_cast<std::size_t>(number)];
    auto const& r = q_.relations[static_cast<std::size_t>(p.relation)];
    compiled child = compile(p.left);
    if (needs_pacing(r)) pace(child);
    auto key_numbers = q_.list(r.expressions);
    chunk_aggregates states = aggregate_calls(r, child.layout);
    bool keeps_row_order = needs_pacing(r);
    for (std::size_t i = 0; node a : q_.list(r.aggregates)) {
        chunk_aggregate& call = states.calls[i++];
        call.collects = call.kernel->destroy != nullptr && !merges_exactly(q_.expressions[a].aggregate);
        keeps_row_order |= pacing_.has_side_effects() && plan::expression_has_side_effects(q_, a);
    }
    output_layout layout = columns_of_source(r.source);
    grouped_batch::recipe recipe(keys(key_numbers, child.layout), std::move(states), child.layout.types, layout.types,
                                 keeps_row_order);
    if (p.left_keys.count == 0)
        return {detail::erased<whole_input<grouped_batch>>(number, std::move(child.run), std::move(recipe)), layout};
    recipe.is_clustered = std::ranges::all_of(key_numbers, [&](node key) {
        return std::ranges::any_of(plan_.list(p.left_keys),
                                   [&](node sorted_key) { return plan::same_expression(q_, key, sorted_key); });
    });
    return {detail::erased<presorted<grouped_batch>>(number, std::move(child.run), presorted_keys(p, child.layout),
                                                     std::move(recipe), chunk_builder(layout.types)),
            layout};
}

compiled plan_compiler::sorted(compiled child, std::span<query::sort_key const> sort_keys, chunk_flow::row_bound bound,
                               node number) {
    sorted_batch::recipe recipe{order(sort_keys, child.layout), child.layout.types};
    return {
        detail::erased<whole_input<sorted_batch>>(number, std::move(child.run), std::move(recipe), std::move(bound)),
        child.layout};
}

compiled plan_compiler::simple(node number) {
    using plan::operator_kind;
    plan::plan_node const& p = plan_.nodes[static_cast<std::size_t>(number)];
    static constexpr query::relation no_relation;
    query::relation const& r = p.relation == none ? no_relation : q_.relations[static_cast<std::size_t>(p.relation)];
    auto optional = [&](node e) { return e == none ? any_expression() : expression(e, {}); };
    switch (p.kind) {
        case operator_kind::project: {
            bool const is_paced = needs_pacing(r);
            surroundings below = above_;
            below.observed |= is_paced;
            compiled child = compile(p.left, below);
            if (is_paced) pace(child);
            std::vector<any_expression> parts;
            auto round = with_sharing(q_.list(r.expressions),
                                      [&] { parts = expressions(q_.list(r.expressions), child.layout); });
            output_layout layout = columns_of_source(r.source);
            if (int const key = inside_ != nullptr ? inside_->key_in(child.layout) : -1; key >= 0) {
                parts.push_back(std::make_unique<column_expression>(key, child.layout.types[key]));
                layout.add(child.layout.columns[key].first, child.layout.columns[key].second, child.layout.types[key]);
            }
            chunk_flow::projection columns(std::move(parts));
            columns.round = std::move(round);
            for (node e : q_.list(r.expressions)) columns.is_volatile |= is_volatile(e);
            using operation = project<any_operator, chunk_flow::projection>;
            return {detail::erased<operation>(number, std::move(child.run), std::move(columns)), std::move(layout)};
        }
        case operator_kind::sort: {
            // The LIMIT above computes its counts as well, so the sort can use only those that give the same value twice.
            auto const varies = [&](node e) { return e != none && plan::calls_volatile_function(q_, e); };
            bool const is_bounded = !varies(p.bound) && !varies(p.bound_offset);
            node const guided = is_bounded ? plan::guided_scan(q_, plan_, p) : none;
            compiled child = guided != none ? guided_input(p, guided) : input_of(number);
            if (needs_pacing(r)) pace(child);
            chunk_flow::row_bound bound;
            if (is_bounded) bound = {{optional(p.bound), false}, {optional(p.bound_offset), true}};
            // The first rows of several shards need not come in order.
            if (p.left_keys.count == 0 || fragment_at(number) != nullptr)
                return sorted(std::move(child), q_.keys(r.sort), std::move(bound), number);
            sorted_batch::recipe recipe{order(q_.keys(r.sort), child.layout), child.layout.types};
            return {detail::erased<presorted<sorted_batch>>(number, std::move(child.run),
                                                            presorted_keys(p, child.layout), std::move(recipe),
                                                            chunk_builder(child.layout.types), std::move(bound)),
                    child.layout};
        }
        case operator_kind::limit: {
            compiled child = compile(p.left, {.limited = true, .repeated = above_.repeated, .reruns = above_.reruns});
            chunk_flow::row_count skip{optional(r.offset), true}, take{optional(r.limit), false};
            if (r.with_ties) {
                // Ties are told by the keys of the sort below.
                node below = r.left;
                while (q_.relations[static_cast<std::size_t>(below)].kind != query::relation_kind::sort) {
                    below = q_.relations[static_cast<std::size_t>(below)].left;
                    require_compilable(below != none, "ties without an order");
                }
                auto keys_in_order = order(q_.keys(q_.relations[static_cast<std::size_t>(below)].sort), child.layout);
                return {detail::erased<limit_with_ties>(number, std::move(child.run), std::move(skip), std::move(take),
                                                        std::move(keys_in_order)),
                        child.layout};
            }
            using operation = limit<any_operator, chunk_flow::row_count, chunk_flow::row_count>;
            return {detail::erased<operation>(number, std::move(child.run), std::move(skip), std::move(take)),
                    child.layout};
        }
        case operator_kind::distinct: {
            compiled child = input_of(number);
            chunk_flow::key_reader reader;
            if (p.left_keys.count != 0) {
                reader = keys(plan_.list(p.left_keys), child.layout);
            } else if (r.expressions.count != 0) {
                reader = keys(q_.list(r.expressions), child.layout);
            } else if (inside_ != nullptr && inside_->key_in(child.layout) >= 0) {
                reader = inside_->columns_but_key(child.layout);
            }
            bool const is_whole_row = reader.size() == 0;
            keyed_layout layout{child.layout.types, is_whole_row ? child.layout.types : reader.types(), is_whole_row,
                                may_stop_early(number)};
            return {detail::erased<distinct_rows>(number, std::move(child.run), std::move(reader), std::move(layout)),
                    child.layout};
        }
        case operator_kind::values: {
            auto items = q_.list(r.expressions);
            std::vector<std::vector<any_expression>> rows;
            for (std::size_t i = 0; r.width != 0 && i < items.size(); i += static_cast<std::size_t>(r.width)) {
                rows.push_back(expressions(items.subspan(i, static_cast<std::size_t>(r.width)), {}));
            }
            output_layout layout = columns_of_source(r.source);
            return {detail::erased<value_rows>(number, std::move(rows), layout.types, needs_pacing(items)), layout};
        }
        case operator_kind::function_scan: {
            output_layout layout = columns_of_source(r.source);
            std::vector<function_rows> functions;
            for (node e : q_.list(r.expressions)) {
                query::expression const& call = q_.expressions[static_cast<std::size_t>(e)];
                functions.push_back({call.function, row_of(q_.list(call.arguments), {}),
                                     types_of(q_.list(call.arguments)), layout.types});
            }
            if (functions.size() == 1) return {detail::erased<function_rows>(number, std::move(functions[0])), layout};
            for (std::size_t i = 0; i < functions.size(); ++i) functions[i].types = {layout.types[i]};
            std::vector<lockstep_rows::later_function> others;
            for (std::size_t i = 1; i < functions.size(); ++i) {
                others.push_back(
                    {std::make_shared<any_operator>(detail::erased<function_rows>(none, std::move(functions[i]))),
                     q_.expressions[static_cast<std::size_t>(q_.list(r.expressions)[i])].flag});
            }
            return {detail::erased<lockstep_rows>(number, std::move(functions[0]), std::move(others), layout.types),
                    layout};
        }
        case operator_kind::set_operation: {
            compiled left = compile(p.left), right = compile(p.right);
            output_layout layout = columns_of_source(r.source);
            return {
                detail::erased<set_operation>(number, std::move(left.run), std::move(right.run), r.set, r.all,
                                              keyed_layout{layout.types, layout.types, true, may_stop_early(number)}),
                layout};
        }
        case operator_kind::common: return common_use(number);
        case operator_kind::recursive: {
            bool const streams = pacing_.is_needed_below(p.relation, above_.limited);
            compiled left = compile(p.left),
                     right = compile(p.right, {.limited = streams && above_.limited, .repeated = true, .reruns = true});
            output_layout layout = columns_of_source(r.source);
            return {detail::erased<recursive_union>(number, std::move(left.run), std::move(right.run), r.detail, r.all,
                                                    layout.types, tables_reading(r.right, {}, r.detail), streams),
                    layout};
        }
        case operator_kind::working: {
            output_layout layout = columns_of_source(r.source);
            return {detail::erased<working_rows>(number, r.detail, layout.types), layout};
        }
        default: return {detail::erased<one_row>(number), {}};
    }
}

compiled plan_compiler::compile(node number, surroundings above) {
    surroundings const outside = std::exchange(above_, above);
    compiled made = compile(number);
    above_ = outside;
    return made;
}

compiled plan_compiler::compile(node number) {
    compiled made = of_its_kind(number);
    if (noted_ != nullptr) (*noted_)[static_cast<std::size_t>(number)] = made.layout;
    return made;
}

operator_layouts layouts_of_operators(query::query_view query, plan::plan_view plan,
                                      std::vector<table_binding> const& tables) {
    operator_layouts layouts(plan.nodes.size());
    plan_compiler compiler(query, plan, tables);
    compiler.note_layouts(layouts);
    compiler.compile(plan.root);
    return layouts;
}

compiled plan_compiler::of_its_kind(node number) {
    // A chain of CTEs is flat to the parser and the binder, and deep here.
    if (stack_left() < std::size_t{64} << 10) throw error(errc::statement_too_complex, "stack depth limit exceeded");
    using plan::operator_kind;
    require_compilable(number != none, "a part is missing");
    plan::plan_node const& p = plan_.nodes[static_cast<std::size_t>(number)];
    if (auto const* const fragment = fragment_at(number); fragment && fragment->form == plan::fragment::kind::rows)
        return gathered(*fragment);
    if (auto const* const parallel = pipeline_at(number, plan::pipeline::kind::rows)) return in_parallel(*parallel);
    reading const own(*this, p);
    switch (p.kind) {
        case operator_kind::table_scan: return scan(number);
        case operator_kind::filter: return filtered(compile(p.left), p.filter, number);
        case operator_kind::hash_join:
        case operator_kind::loop_join:
        case operator_kind::lookup_join:
        case operator_kind::apply_join: return joined(number);
        case operator_kind::aggregate: return aggregated(number);
        case operator_kind::window: return windowed(number);
        case operator_kind::lock_rows:
        case operator_kind::insert:
        case operator_kind::update:
        case operator_kind::erase: return changing(number);
        default: return simple(number);
    }
}

}  // namespace phantomdb::exec
