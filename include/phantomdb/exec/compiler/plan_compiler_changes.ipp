/// @file Defines the part of `plan_compiler` for operators that change or lock rows.
#pragma once

#include <phantomdb/exec/vector/operators/changes.hpp>
#include <phantomdb/exec/vector/operators/instead_rows.hpp>
#include <phantomdb/exec/vector/operators/lock_rows.hpp>
#include <phantomdb/exec/vector/plan_compiler.hpp>

#include <tuple>

namespace phantomdb::exec {

namespace {

bool runs_model(query::query_view const& q, node number) {
    query::expression const& e = q.expressions[number];
    if (e.kind == query::expression_kind::call && e.function == function_id::call_immutable_routine && e.flag)
        return true;
    return std::ranges::any_of(q.list(e.arguments), [&](node argument) { return runs_model(q, argument); });
}

}  // namespace

claimed_table plan_compiler::claimed_by(query::relation const& r, output_layout const& in) const {
    constexpr mvcc::lock_mode modes[] = {mvcc::lock_mode::key_share, mvcc::lock_mode::share,
                                         mvcc::lock_mode::no_key_update, mvcc::lock_mode::update};
    constexpr mvcc::lock_wait waits[] = {mvcc::lock_wait::block, mvcc::lock_wait::skip, mvcc::lock_wait::nowait};
    claimed_table table;
    table.has_descendants = r.kind == query::relation_kind::lock_rows && r.inherited;
    auto const columns = q_.columns_of(r.target);
    std::size_t width = columns.size() - table.has_descendants;
    if (r.all) width = tables_[static_cast<std::size_t>(r.table)].layout->rows.size();  // MERGE has more columns
    int const key_position = in.position(r.target, static_cast<node>(width));
    require_compilable(key_position >= 0, "the rows to lock have no keys");
    table.key_position = static_cast<std::size_t>(key_position);
    for (std::size_t i = 0; i < width; ++i) {
        if (int const position = in.position(r.target, static_cast<node>(i)); position >= 0)
            table.columns.push_back({static_cast<std::size_t>(position), i, q_.name(columns[i].name)});
    }
    if (r.kind == query::relation_kind::update) table.mode = mvcc::lock_mode::no_key_update;
    if (r.kind != query::relation_kind::lock_rows) return table;
    table.mode = modes[static_cast<std::size_t>(r.lock)];
    table.wait = waits[static_cast<std::size_t>(r.wait)];
    // Reservations hold `share` locks, and change the row all the same.
    auto const is_reservable = [&](query::relation const& scan) {
        return scan.kind == query::relation_kind::table && (scan.source == r.target || r.inherited) &&
               !tables_[static_cast<std::size_t>(scan.table)].layout->table->reservable.empty();
    };
    if (table.mode == mvcc::lock_mode::share && std::ranges::any_of(q_.relations, is_reservable))
        table.mode = mvcc::lock_mode::no_key_update;
    return table;
}

row_recheck plan_compiler::recheck_of(query::relation const& r, output_layout const& in) {
    row_recheck recheck;
    recheck.bindings = &tables_;
    recheck.has_partitions =
        std::ranges::any_of(tables_, [](table_binding const& table) { return table.partitions != nullptr; });
    query::relation const* member = &r;
    for (node count = r.kind == query::relation_kind::lock_rows ? r.width : 1; count > 0; --count) {
        require_compilable(query::has_recheck(*member), "a stack of row locks is interrupted");
        recheck.tables.insert(recheck.tables.begin(), claimed_by(*member, in));
        member = &q_.relations[static_cast<std::size_t>(member->left)];
    }
    if (r.all) return recheck;  // MERGE has chosen its action by the old row
    recheck.fixed_positions = positions_read(q_.list(query::recheck_fixed_columns(r)), in);
    auto const predicates = q_.list(query::recheck_predicates(r));
    recheck.compile_predicates = [this, predicates, in] {
        if (std::ranges::none_of(q_.relations, query::is_secured_scan)) return condition(predicates, in);
        return conjunction(expressions(predicates, in));  // The policies have to stay in front.
    };
    // The outer slots of subqueries have to be known before a run starts.
    if (std::ranges::any_of(predicates, [&](node e) { return plan::has_subquery(q_, e); })) recheck.compile();
    return recheck;
}

compiled plan_compiler::changing(node number) {
    using plan::operator_kind;
    plan::plan_node const& p = plan_.nodes[static_cast<std::size_t>(number)];
    query::relation const& r = q_.relations[static_cast<std::size_t>(p.relation)];
    surroundings const above = above_;
    compiled child =
        compile(p.left, {above.limited && p.kind == operator_kind::lock_rows, above.repeated, above.reruns});
    if (p.kind != operator_kind::lock_rows && (above.observed || needs_pacing(r))) pace(child);
    auto erase_type = []<class Operator>(Operator made, node at) {
        return any_operator(std::make_unique<Operator>(std::move(made)), at);
    };
    auto const guards_after = [&](std::size_t constraints) {
        auto const list = q_.list(r.checks);
        auto const constant = [&](node e) { return query::datum_of(q_, q_.literals[q_.expressions[e].detail]); };
        row_guards guards;
        for (std::size_t i = constraints; i < list.size(); i += query::expressions_per_guard) {
            guards.add(static_cast<guard_phase>(constant(list[i]).i), constant(list[i + 1]).t,
                       expression(list[i + 2], columns_of_source(r.source)));
        }
        return guards;
    };
    auto rules_over = [&](node source) {
        row_rules rules;
        output_layout columns = columns_of_source(source);
        rules.types = columns.types;
        auto generated = q_.list(r.generated);
        for (std::size_t i = 0; i + 1 < generated.size(); i += 2) {
            rules.generated.push_back({static_cast<std::size_t>(generated[i]), expression(generated[i + 1], columns)});
            if (runs_model(q_, generated[i + 1]))
                rules.generated.back().inputs = positions_read({&generated[i + 1], 1}, columns);
        }
        std::size_t const constraints = tables_[static_cast<std::size_t>(r.table)].layout->table->checks.size();
        std::span<node const> const checks = q_.list(r.checks);
        rules.checks = expressions(checks.first(std::min(constraints, checks.size())), columns);
        rules.guards = guards_after(rules.checks.size());
        return rules;
    };
    auto layout_of_table = [&] { return tables_[static_cast<std::size_t>(r.table)].layout; };
    // Above a change its row is known by the change's own source.
    auto changed_layout = [&] {
        output_layout layout = child.layout;
        if (r.source == none) return layout;
        for (auto& column : layout.columns) {
            if (column.first == r.target) column.first = r.source;
        }
        return layout;
    };
    auto const repeats = [&] {
        if (r.all) return repeated_row::refused;
        auto const is_change = [](plan::plan_node const& other) {
            return other.kind == operator_kind::insert || other.kind == operator_kind::update ||
                   other.kind == operator_kind::erase;
        };
        plan::plan_node const& input = plan_.nodes[static_cast<std::size_t>(p.left)];
        bool const is_single_pass = input.kind == operator_kind::table_scan && input.access == plan::access::full &&
                                    std::ranges::count_if(plan_.nodes, is_change) == 1;
        return is_single_pass ? repeated_row::impossible : repeated_row::skipped;
    };
    auto target_offset = [&] { return static_cast<std::size_t>(child.layout.position(r.target, 0)); };

    switch (p.kind) {
        case operator_kind::insert: {
            if (layout_of_table()->table->is_view) {
                output_layout const columns = columns_of_source(r.source);
                return {detail::erased<instead_rows>(
                            number, std::move(child.run), layout_of_table(), query::kind_of_change(r),
                            row_of(q_.list(r.expressions), child.layout), guards_after(0), columns.types),
                        columns};
            }
            insert_rows made;
            made.layout = layout_of_table();
            made.values = row_of(q_.list(r.expressions), child.layout);
            made.rules = rules_over(r.source);
            made.conflict.action = r.conflict;
            if (r.conflict_index != none) made.conflict.index = static_cast<std::size_t>(r.conflict_index);
            if (r.conflict == query::conflict_action::update) {
                output_layout both = columns_of_source(r.target) + columns_of_source(r.excluded);
                std::tie(made.conflict.assigned, made.conflict.values) =
                    assignments(r.conflict_assigned, r.conflict_expressions, both);
                if (r.conflict_filter != none) {
                    made.conflict.filter = condition(std::span<node const>(&r.conflict_filter, 1), both);
                }
            }
            made.child = std::move(child.run);
            output_layout written = columns_of_source(r.source);
            auto const key_column = static_cast<node>(written.types.size());
            made.marks_updates = needed_[static_cast<std::size_t>(r.source)].contains(key_column);
            if (made.marks_updates) written.add(r.source, key_column, {type_id::bytea});
            made.types = made.rules.types;
            if (made.marks_updates) made.types.push_back({type_id::bytea});
            return {erase_type(std::move(made), number), std::move(written)};
        }
        case operator_kind::update: {
            update_rows made;
            made.layout = layout_of_table();
            made.offset = target_offset();
            std::tie(made.assigned, made.values) = assignments(r.assigned, r.expressions, child.layout);
            made.rules = rules_over(r.source != none ? r.source : r.target);
            made.types = child.layout.types;
            made.recheck = recheck_of(r, child.layout);
            made.moves_rows = std::ranges::any_of(made.layout->row_key, [&](schema::key_part const& part) {
                return std::ranges::count(made.assigned, static_cast<std::size_t>(part.column)) != 0 ||
                       !made.rules.generated.empty();
            });
            made.repeats = repeats();
            made.moves_rows |= made.layout->table->is_partitioned();
            if (r.reserves && made.rules.guards.empty()) made.reservable = reservation_rules(made.layout);
            made.child = std::move(child.run);
            return {erase_type(std::move(made), number), changed_layout()};
        }
        case operator_kind::erase: {
            std::size_t offset = target_offset();
            return {erase_type(erase_rows{std::move(child.run), layout_of_table(), offset, recheck_of(r, child.layout),
                                          repeats(), guards_after(0)},
                               number),
                    changed_layout()};
        }
        default: {
            if (cursor_transaction_) return locked_by_cursor(number, std::move(child));
            lock_rows made{std::move(child.run), claimed_by(r, child.layout), recheck_of(r, child.layout),
                           !above.limited && !above.repeated, above.limited};
            return {erase_type(std::move(made), number), child.layout};
        }
    }
}

}  // namespace phantomdb::exec
