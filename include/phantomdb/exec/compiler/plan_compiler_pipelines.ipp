/// @file Defines the part of `plan_compiler` for parallel pipelines (exec/parallel/parallel_pipeline.hpp).
#pragma once

#include <phantomdb/exec/parallel/parallel_pipeline.hpp>
#include <phantomdb/exec/vector/operators/presorted.hpp>
#include <phantomdb/exec/vector/plan_compiler.hpp>
#include <phantomdb/exec/vector/scan/columnar_scan.hpp>

#include <algorithm>

namespace phantomdb::exec {

void plan_compiler::parallelize(std::span<plan::pipeline const> pipelines, bool is_forced) {
    pipelines_ = pipelines;
    forces_pipelines_ = is_forced;
    trims_columns_ = true;  // Only the columns that are read above are copied to the leader.
}

plan::pipeline const* plan_compiler::pipeline_at(node number, plan::pipeline::kind form) const {
    auto const at = std::ranges::lower_bound(pipelines_, number, {}, &plan::pipeline::root);
    if (at == pipelines_.end() || at->root() != number || at->form != form || is_in_pipeline(number)) return nullptr;
    bool const may_waste_work = form == plan::pipeline::kind::rows && may_stop_early(number);
    return may_waste_work && !forces_pipelines_ ? nullptr : &*at;
}

bool plan_compiler::is_in_pipeline(node number) const {
    return pipeline_ != nullptr && std::ranges::count(pipeline_->shape.operators, number) != 0;
}

compiled plan_compiler::pipeline_root() {
    node const root = pipeline_->shape.root();
    if (pipeline_->shape.form != plan::pipeline::kind::partial_groups) {
        compiled whole = compile(root);
        if (pipeline_->shape.form == plan::pipeline::kind::first_rows) whole.run.leave_uncounted();
        return whole;
    }
    plan::plan_node const& p = plan_.nodes[root];
    query::relation const& r = q_.relations[p.relation];
    compiled child = compile(p.left);
    output_layout layout = columns_of_source(r.source);
    chunk_aggregates states = partial_calls(r, child.layout, layout);
    grouped_batch::recipe recipe(keys(q_.list(r.expressions), child.layout), std::move(states), child.layout.types,
                                 layout.types);
    return {detail::erased<whole_input<grouped_batch>>(none, std::move(child.run), std::move(recipe)), layout};
}

compiled plan_compiler::in_parallel(plan::pipeline const& shape) {
    auto state = std::make_unique<pipeline_state>(pipeline_state{shape});
    state->compile = [query = q_, plan = plan_, &tables = tables_, read_above = read_above_, above = above_](
                         pipeline_state& shared, pipeline_copy& copy) {
        auto const compiler = std::make_shared<plan_compiler>(query, plan, tables);
        compiler->trims_columns_ = true;
        compiler->read_above_ = read_above;
        compiler->above_ = above;
        compiler->pipeline_ = &shared;
        compiler->pipeline_copy_ = &copy;
        copy.compiler = compiler;
        copy.root = compiler->pipeline_root().run;
    };
    pipeline_state* const enclosing = std::exchange(pipeline_, state.get());
    compiled whole = pipeline_root();
    pipeline_ = enclosing;

    plan::source_set stored;
    plan::for_each_operator(plan_, shape.root(), [&](node number) {
        plan::plan_node const& p = plan_.nodes[number];
        if (p.kind == plan::operator_kind::table_scan) stored.add(q_.relations[p.relation].source);
    });
    for (node const step : shape.operators) {
        plan::plan_node const& p = plan_.nodes[step];
        if (step != shape.driver() && p.kind != plan::operator_kind::lookup_join) continue;
        plan::plan_node const& scan = step == shape.driver() ? p : plan_.nodes[p.right];
        schema::table_layout const& table = *tables_[q_.relations[scan.relation].table].layout;
        state->read_objects.push_back(table.table->id);
        if (scan.index != none) state->read_objects.push_back(table.indexes[scan.index].id);
    }
    // Computed columns may be read by their positions, so all of them are kept.
    output_layout layout;
    for (std::size_t i = 0; i < whole.layout.columns.size(); ++i) {
        auto const& column = whole.layout.columns[i];
        if (stored.has(column.first) && !read_above_.contains(column)) continue;
        state->positions.push_back(i);
        layout.add(column.first, column.second, whole.layout.types[i]);
    }
    state->types = layout.types;
    return {detail::erased<parallel_pipeline>(none, std::move(state), std::move(whole.run)), layout};
}

compiled plan_compiler::scan_of_morsel(node number) {
    plan::plan_node const& p = plan_.nodes[number];
    output_layout const layout = scanned_columns(p);
    std::unique_ptr<columnar_scan> scan(new columnar_scan{
        reader_of(p), {}, scanned_chunks(p, layout), false, needs_key_order(number), &pipeline_copy_->morsel});
    stored_chunks* const chunks = &scan->rows;
    bool const is_columnar = scan->reader.layout().table->method == schema::engine::columnar;
    return {any_operator(std::move(scan), number), layout, chunks, is_columnar};
}

compiled plan_compiler::as_driver(node number, compiled scan) {
    plan::plan_node const& p = plan_.nodes[number];
    std::size_t prefix_bytes = SIZE_MAX;
    if (pipeline_->shape.is_clustered) {
        type_id const first_key = tables_[q_.relations[p.relation].table].layout->row_key.front().type;
        prefix_bytes = schema::id_bytes + static_cast<std::size_t>(facts(first_key).width);
    }
    scan.run.leave_uncounted();
    scan.run = detail::erased<driver_scan>(number, pipeline_, std::move(scan.run), reader_of(p), scan_bounds_of(p),
                                           p.access == plan::access::full, morsel_cutter(prefix_bytes));
    return scan;
}

}  // namespace phantomdb::exec
