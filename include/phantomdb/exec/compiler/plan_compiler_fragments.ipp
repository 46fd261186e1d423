/// @file Defines the part of `plan_compiler` for fragments (plan/fragments.hpp): what runs on a piece, and what puts the pieces together.
#pragma once

#include <phantomdb/exec/operators/aggregate.hpp>
#include <phantomdb/exec/spread/gather.hpp>
#include <phantomdb/exec/spread/partial_aggregates.hpp>
#include <phantomdb/exec/vector/operators/presorted.hpp>
#include <phantomdb/exec/vector/plan_compiler.hpp>
#include <phantomdb/plan/index_conditions.hpp>

namespace phantomdb::exec {

void plan_compiler::spread(array_view<plan::fragment> fragments) {
    fragments_ = fragments;
    trims_columns_ = true;  // only what is read above is to travel
}

plan::fragment const* plan_compiler::fragment_at(node number) const {
    if (inside_ != nullptr) return nullptr;
    auto const at = std::ranges::lower_bound(fragments_, number, {}, &plan::fragment::root);
    return at != fragments_.end() && at->root == number ? at : nullptr;
}

compiled plan_compiler::scan_of_piece(node number, dynamic_bounds bounds) {
    plan::plan_node const& p = plan_.nodes[number];
    query::relation const& r = q_.relations[p.relation];
    std::optional<value_list> values;
    if (p.any_of != none) {
        auto const [list, column] = plan::listed_values(q_, p.any_of, r.source);
        values.emplace(row_of(list.values, {}), list.in_array, column);
    }
    output_layout layout = table_columns(r.source);
    // The key comes first, because `stored_chunks` takes a scan that ends with it for the input of a change.
    if (number == inside_->fragment.driver && inside_->key_column && inside_->key_in(layout) < 0)
        layout = output_layout{{*inside_->key_column}, {{type_id::bytea}}} + layout;
    std::unique_ptr<piece_scan> scan(new piece_scan{{*tables_[r.table].layout, p, std::move(bounds), std::move(values)},
                                                    chunks_of(layout, r.source),
                                                    inside_->piece.get(),
                                                    p.reverse});
    if (number == inside_->fragment.driver) inside_->driver = &scan->spans;
    stored_chunks* const chunks = &scan->rows;
    return {any_operator(std::move(scan), number), layout, chunks};
}

bool plan_compiler::is_cut(node scan) const { return std::ranges::count(inside_->fragment.cut_scans, scan) != 0; }

chunk_aggregates plan_compiler::partial_calls(query::relation const& aggregation, output_layout const& in,
                                              output_layout& out) {
    chunk_aggregates states = aggregate_calls(aggregation, in);
    auto const calls = q_.list(aggregation.aggregates);
    for (std::size_t i = 0; i < calls.size(); ++i) {
        if (auto const* const halves = halves_of(q_.expressions[calls[i]].aggregate)) {
            states.calls[i].kernel = &halves->partial;
            out.types[states.key_types.size() + i] = {type_id::bytea};
        }
    }
    return states;
}

compiled plan_compiler::partly_aggregated(node number) {
    plan::plan_node const& p = plan_.nodes[number];
    query::relation const& r = q_.relations[p.relation];
    reading const own(*this, p);
    compiled child = compile(p.left);
    output_layout layout = columns_of_source(r.source);
    counted_aggregates states{partial_calls(r, child.layout, layout), inside_->piece.get(),
                              inside_->key_in(child.layout)};
    auto group_keys = keys(q_.list(r.expressions), child.layout);
    using operation = hash_aggregate<any_operator, chunk_flow::key_reader, counted_aggregates, chunk_flow::emitters>;
    return {detail::erased<operation>(none, std::move(child.run), std::move(group_keys), std::move(states),
                                      chunk_flow::emitters{layout.types}),
            layout};
}

compiled plan_compiler::merged(node number, compiled parts) {
    query::relation const& r = q_.relations[plan_.nodes[number].relation];
    std::size_t column = 0;
    auto const next_columns = [&](std::size_t count) {
        std::vector<any_expression> columns;
        for (; count > 0; --count, ++column)
            columns.push_back(std::make_unique<column_expression>(column, parts.layout.types[column]));
        return expression_row(std::move(columns));
    };
    chunk_aggregates states{{}, types_of(q_.list(r.expressions))};
    chunk_flow::key_reader group_keys(next_columns(states.key_types.size()), states.key_types);
    for (node const call : q_.list(r.aggregates)) {
        query::expression const& e = q_.expressions[call];
        auto const* const halves = halves_of(e.aggregate);
        chunk_aggregate& merging = states.calls.emplace_back();
        merging.kernel = halves != nullptr ? &halves->merging : &aggregate_kernel_of(e.aggregate);
        merging.argument_types = {parts.layout.types[column]};
        merging.arguments = next_columns(1);
        merging.result = e.type;
    }
    output_layout const layout = columns_of_source(r.source);
    grouped_batch::recipe recipe(std::move(group_keys), std::move(states), parts.layout.types, layout.types);
    return {detail::erased<whole_input<grouped_batch>>(number, std::move(parts.run), std::move(recipe)), layout};
}

fragment_operators plan_compiler::operators_of(plan::fragment const& fragment,
                                               std::vector<std::pair<node, node>> const* columns) {
    plan::plan_node const &top = plan_.nodes[fragment.root], &driver = plan_.nodes[fragment.driver];
    bool const is_aggregate = fragment.form == plan::fragment::kind::aggregate;
    fragment_operators operators{fragment, !is_aggregate && top.kind != plan::operator_kind::sort, driver.reverse};
    if (columns != nullptr) {
        trims_columns_ = true;
        read_above_.insert(columns->begin(), columns->end());
    }
    if (fragment.interleaves && (!is_aggregate || q_.relations[top.relation].expressions.count != 0)) {
        node const source = q_.relations[driver.relation].source;
        operators.key_column.emplace(source, static_cast<node>(q_.columns_of(source).size()));
    }
    bool const adds_key = operators.key_column && read_above_.insert(*operators.key_column).second;
    inside_ = &operators;
    compiled whole = is_aggregate ? partly_aggregated(fragment.root) : compile(fragment.root);
    inside_ = nullptr;
    if (adds_key) read_above_.erase(*operators.key_column);
    operators.key_position = operators.key_in(whole.layout);
    require_compilable(is_aggregate || !fragment.interleaves || operators.key_position >= 0,
                       "a fragment lacks its key");
    if (fragment.form == plan::fragment::kind::repeated) whole.run.leave_uncounted();
    auto const add = [&](int position) {
        require_compilable(position >= 0, "a fragment lacks a column");
        auto const [source, column] = whole.layout.columns[position];
        operators.positions.push_back(static_cast<std::size_t>(position));
        operators.layout.add(source, column, whole.layout.types[position]);
    };
    // Computed columns may be read by their positions, so all of them are kept.
    plan::source_set stored;
    for (node const scan : scans_of(fragment)) stored.add(q_.relations[plan_.nodes[scan].relation].source);
    for (auto const& column : columns != nullptr ? *columns : whole.layout.columns) {
        if (!stored.has(column.first) || read_above_.contains(column))
            add(whole.layout.position(column.first, column.second));
    }
    operators.root = std::move(whole.run);
    return operators;
}

std::vector<node> plan_compiler::scans_of(plan::fragment const& fragment) const {
    std::vector<node> scans;
    plan::for_each_operator(plan_, fragment.root, [&](node number) {
        if (plan_.nodes[number].kind == plan::operator_kind::table_scan) scans.push_back(number);
    });
    return scans;
}

compiled plan_compiler::gathered(plan::fragment const& fragment) {
    fragment_operators here = operators_of(fragment, nullptr);
    output_layout const layout = here.layout;
    fragment_code code{{}, fragment, layout.columns, {}, {}};
    std::set<std::uint32_t> objects;
    for (node const scan : scans_of(fragment)) {
        node const table = q_.relations[plan_.nodes[scan].relation].table;
        schema::table_layout const& read = *tables_[table].layout;
        code.tables.emplace(table, *read.table);
        if (scan != fragment.driver) objects.insert(read.table->id);
        if (node const index = plan_.nodes[scan].index; index != none && !read.indexes[index].primary)
            objects.insert(read.indexes[index].id);
    }
    auto const add_parameters = [&](auto const& self, node number) -> void {
        query::expression const& e = q_.expressions[number];
        if (e.kind == query::expression_kind::parameter) code.parameters.emplace(e.detail, e.type.id);
        plan::for_each_operand(q_, e, [&](node operand) { self(self, operand); });
    };
    plan::for_each_operator(plan_, fragment.root, [&](node number) {
        for (node const e : plan::expressions_of_operator(q_, plan_, number)) add_parameters(add_parameters, e);
    });
    auto image = [query = q_, plan = plan_] { return plan_image(query, plan); };
    fragment_caller caller(std::move(code), std::move(image), {objects.begin(), objects.end()});
    return {detail::erased<gather>(none, std::move(here), std::move(caller), above_.limited || above_.repeated),
            layout};
}

}  // namespace phantomdb::exec
