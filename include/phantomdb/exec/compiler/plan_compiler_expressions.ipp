/// @file Defines the expression half of `plan_compiler`.
#pragma once

#include <phantomdb/exec/vector/array_expression.hpp>
#include <phantomdb/exec/vector/bm25_expression.hpp>
#include <phantomdb/exec/vector/case_subject.hpp>
#include <phantomdb/exec/vector/plan_compiler.hpp>
#include <phantomdb/exec/vector/subquery_expression.hpp>
#include <phantomdb/plan/expression_facts.hpp>

namespace phantomdb::exec {

namespace {

/// Returns the BM25 index whose ID is the literal `id`.
schema::index_descriptor const& scoring_index(std::span<table_binding const> tables, query::query_view const& q,
                                              node id) {
    std::int64_t const wanted = query::datum_of(q, q.literals[q.expressions[id].detail]).i;
    for (table_binding const& table : tables) {
        if (!table.layout) continue;
        for (schema::index_descriptor const& index : table.layout->table->indexes) {
            if (index.id == wanted) return index;
        }
    }
    throw error(errc::feature_not_supported, "the operator <@> is not supported here");
}

/// Calls `visit` once for each relation at and below `root`, those of subqueries in expressions included.
template <class Visit>
void visit_relations(query::query_view const& q, node root, Visit const& visit) {
    std::set<node> seen;
    auto relation = [&](auto const& self, node number) -> void {
        if (number == none || !seen.insert(number).second) return;
        query::relation const& r = q.relations[static_cast<std::size_t>(number)];
        visit(r);
        auto expression = [&](auto const& inner, node e) -> void {
            query::expression const& part = q.expressions[static_cast<std::size_t>(e)];
            plan::for_each_operand(q, part, [&](node operand) { inner(inner, operand); });
            self(self, part.relation);
        };
        plan::for_each_expression(q, r, [&](node e) { expression(expression, e); });
        self(self, r.left);
        self(self, r.right);
    };
    relation(relation, root);
}

}  // namespace

std::vector<node> plan_compiler::tables_reading(node relation, plan::source_set const& sources, node recursion) const {
    std::set<node> tables;
    visit_relations(q_, relation, [&](query::relation const& r) {
        if (r.kind == query::relation_kind::common) tables.insert(r.left);
    });
    std::vector<node> found;
    for (node table : tables) {
        bool reads = plan::uses_of_relation(q_, table).touches(sources);
        if (!reads && recursion != none) {
            visit_relations(q_, table, [&](query::relation const& r) {
                reads = reads || (r.kind == query::relation_kind::working && r.detail == recursion);
            });
        }
        if (reads) found.push_back(table);
    }
    return found;
}

bool plan_compiler::reads_round_outside(node relation) const {
    std::set<node> read, inside;
    visit_relations(q_, relation, [&](query::relation const& r) {
        if (r.kind == query::relation_kind::working) read.insert(r.detail);
        if (r.kind != query::relation_kind::working) inside.insert(r.detail);
    });
    return !std::includes(inside.begin(), inside.end(), read.begin(), read.end());
}

value plan_compiler::constant(query::literal const& l) const {
    return l.null ? value(l.type) : value(l.type, query::datum_of(q_, l));
}

std::size_t plan_compiler::slot_of(node source, node column) {
    return slots_.try_emplace({source, column}, slots_.size()).first->second;
}

std::vector<any_expression> plan_compiler::expressions(std::span<node const> numbers, output_layout const& in) {
    std::vector<any_expression> made;
    for (node n : numbers) made.push_back(expression(n, in));
    return made;
}

expression_row plan_compiler::row_of(std::span<node const> numbers, output_layout const& in) {
    return expression_row(expressions(numbers, in));
}

conjunction plan_compiler::condition(std::span<node const> conjuncts, output_layout const& in) {
    std::vector<node> ordered = constants_first(conjuncts);
    move_side_effects_last(ordered);
    std::vector<any_expression> conditions;
    auto round = with_sharing(ordered, [&] { conditions = expressions(ordered, in); });
    conjunction made(std::move(conditions));
    made.round = std::move(round);
    for (node n : conjuncts) made.is_volatile |= is_volatile(n);
    return made;
}

std::vector<std::size_t> plan_compiler::positions_read(std::span<node const> numbers, output_layout const& in) const {
    std::vector<bool> is_read(in.columns.size());
    auto const walk = [&](auto const& self, node number) -> void {
        query::expression const& e = q_.expressions[static_cast<std::size_t>(number)];
        if (e.relation != none) is_read.assign(is_read.size(), true);  // a subquery
        int const position = e.kind == query::expression_kind::column ? in.position(e.source, e.column) : -1;
        if (position >= 0) is_read[static_cast<std::size_t>(position)] = true;
        plan::for_each_operand(q_, e, [&](node operand) { self(self, operand); });
    };
    for (node number : numbers) walk(walk, number);
    std::vector<std::size_t> positions;
    for (std::size_t i = 0; i < is_read.size(); ++i) {
        if (is_read[i]) positions.push_back(i);
    }
    return positions;
}

std::vector<sql_type> plan_compiler::types_of(std::span<node const> numbers) const {
    std::vector<sql_type> types;
    for (node n : numbers) types.push_back(q_.expressions[static_cast<std::size_t>(n)].type);
    return types;
}

chunk_flow::key_reader plan_compiler::keys(std::span<node const> numbers, output_layout const& in) {
    return chunk_flow::key_reader(row_of(numbers, in), types_of(numbers));
}

chunk_flow::order_reader plan_compiler::order(std::span<query::sort_key const> sort_keys, output_layout const& in) {
    std::vector<node> numbers;
    std::vector<std::pair<type_id, codec::key_order>> parts;
    for (auto const& key : sort_keys) {
        numbers.push_back(key.expression);
        parts.emplace_back(q_.expressions[static_cast<std::size_t>(key.expression)].type.id,
                           codec::key_order{key.descending, key.nulls_first, false});
    }
    return chunk_flow::order_reader(row_of(numbers, in), std::move(parts));
}

any_expression plan_compiler::expression_of_its_kind(node number, output_layout const& in) {
    check_cancelled();
    using kind = query::expression_kind;
    query::expression const& e = q_.expressions[static_cast<std::size_t>(number)];
    auto arguments = q_.list(e.arguments);
    auto argument_type = [&](std::size_t i) { return q_.expressions[static_cast<std::size_t>(arguments[i])].type; };
    switch (e.kind) {
        case kind::column: {
            int position = in.position(e.source, e.column);
            if (position >= 0) return std::make_unique<column_expression>(static_cast<std::size_t>(position), e.type);
            return std::make_unique<slot_expression>(slot_expression::where::outer, slot_of(e.source, e.column),
                                                     e.type);
        }
        case kind::literal:
            return std::make_unique<constant_expression>(constant(q_.literals[static_cast<std::size_t>(e.detail)]));
        case kind::parameter:
            return std::make_unique<slot_expression>(slot_expression::where::parameters,
                                                     static_cast<std::size_t>(e.detail), e.type);
        case kind::call:
            if (e.function == function_id::bm25_score) {
                return std::make_unique<bm25_expression>(scoring_index(tables_, q_, arguments[2]),
                                                         row_of(arguments.first(2), in));
            }
            return std::make_unique<call_expression>(e.function, expressions(arguments, in), e.type,
                                                     deciding_arguments(e),
                                                     signature_of(e.function).changes() != volatility::volatile_);
        case kind::cast:
            return std::make_unique<cast_expression>(expression(arguments[0], in), argument_type(0), e.type, e.flag);
        case kind::logical_and:
        case kind::logical_or:
            return std::make_unique<logical_expression>(expressions(constants_first(arguments), in),
                                                        e.kind == kind::logical_or, !pacing_.has_side_effects());
        case kind::logical_not:
            return std::make_unique<test_expression>(expression(arguments[0], in), test_expression::test::negate);
        case kind::is_null:
            return std::make_unique<test_expression>(expression(arguments[0], in), test_expression::test::null);
        case kind::is_not_null:
            return std::make_unique<test_expression>(expression(arguments[0], in), test_expression::test::not_null);
        case kind::is_truth:
            return std::make_unique<test_expression>(expression(arguments[0], in), test_expression::test::truth,
                                                     static_cast<query::truth_test>(e.detail));
        case kind::is_distinct:
        case kind::nullif: {
            using form = equality_expression::form;
            form which = e.kind == kind::nullif ? form::nullif : e.flag ? form::not_distinct : form::distinct;
            return std::make_unique<equality_expression>(expression(arguments[0], in), expression(arguments[1], in),
                                                         kernel_of(e.function), which, e.type);
        }
        case kind::case_when: {
            if (!e.flag) return std::make_unique<case_expression>(expressions(arguments, in), e.type);
            auto const subject = std::make_shared<column_vector>();
            std::vector<any_expression> parts;
            for (std::size_t i = 0; i + 1 < arguments.size(); i += 2) {
                query::expression const& test = q_.expressions[arguments[i]];
                require_compilable(test.kind == kind::call && test.arguments.count == 2, "a CASE has lost its subject");
                std::vector<any_expression> operands;
                operands.push_back(std::make_unique<computed_subject>(subject));
                operands.push_back(expression(q_.list(test.arguments)[1], in));
                parts.push_back(std::make_unique<call_expression>(test.function, std::move(operands), test.type,
                                                                  std::vector<std::size_t>{}, false));
                parts.push_back(expression(arguments[i + 1], in));
            }
            parts.push_back(expression(arguments.back(), in));
            return std::make_unique<case_with_subject>(
                expression(q_.list(q_.expressions[arguments[0]].arguments)[0], in), subject,
                std::make_unique<case_expression>(std::move(parts), e.type));
        }
        case kind::coalesce: return std::make_unique<coalesce_expression>(expressions(arguments, in), e.type);
        case kind::greatest:
        case kind::least:
            return std::make_unique<extreme_expression>(expressions(arguments, in), e.type, e.kind == kind::greatest);
        case kind::in_list: {
            // Long lists of constants are hashed, if "=" means equality of values of one type.
            std::optional<sql_type> hashed;
            if (arguments.size() > longest_list_not_hashed) {
                hashed = argument_type(0);
                for (std::size_t i = 1; i < arguments.size(); ++i) {
                    auto const& item = q_.expressions[static_cast<std::size_t>(arguments[i])];
                    if (!is_constant(arguments[i]) || !plan::seekable(item.type.id, argument_type(0).id))
                        hashed.reset();
                    if (!hashed) break;
                }
            }
            return std::make_unique<in_list_expression>(expression(arguments[0], in),
                                                        expressions(arguments.subspan(1), in), kernel_of(e.function),
                                                        e.flag, hashed);
        }
        case kind::array_test: {
            type_id const left = argument_type(0).id, element = element_of(argument_type(1).id);
            bool const equality = signature_of(e.function).name == (e.flag ? "<>" : "=");
            bool const hashed = equality && (left == element || (is_integer(left) && is_integer(element)));
            return std::make_unique<array_test_expression>(expression(arguments[0], in), expression(arguments[1], in),
                                                           kernel_of(e.function), e.flag, hashed);
        }
        case kind::scalar_subquery:
        case kind::exists:
        case kind::quantified: return subquery(e, in);
        case kind::aggregate:
        case kind::window_call: break;
    }
    require_compilable(false, "an aggregate or a window call stands where none can");
    return {};
}

any_expression plan_compiler::subquery(query::expression const& e, output_layout const& in) {
    // Columns the subquery takes from outside: those of the row at hand are bound here, others further out.
    std::set<std::pair<node, node>> outside;
    plan::source_set inside = plan::defined_in(q_, e.relation);
    plan::common_tables_seen seen;
    auto collect = [&](auto&& self, node number) -> void {
        query::expression const& inner = q_.expressions[static_cast<std::size_t>(number)];
        if (inner.kind == query::expression_kind::column && !inside.has(inner.source)) {
            outside.insert({inner.source, inner.column});
        }
        plan::for_each_operand(q_, inner, [&](node operand) { self(self, operand); });
        if (inner.relation == none) return;
        inside.add(plan::defined_in(q_, inner.relation));
        plan::for_each_relation(
            q_, inner.relation,
            [&](query::relation const& r) { plan::for_each_expression(q_, r, [&](node x) { self(self, x); }); }, seen);
    };
    plan::for_each_relation(
        q_, e.relation,
        [&](query::relation const& r) { plan::for_each_expression(q_, r, [&](node x) { collect(collect, x); }); },
        seen);

    outer_bindings bindings;
    plan::source_set bound;
    for (auto const& [source, column] : outside) {
        int position = in.position(source, column);
        if (position < 0) {
            bindings.inherited.push_back(slot_of(source, column));
            continue;
        }
        bindings.columns.push_back({slot_of(source, column), static_cast<std::size_t>(position)});
        bound.add(source);
    }
    bindings.renewed = tables_reading(e.relation, bound, none);
    bool independent = bindings.columns.empty() && !reads_round_outside(e.relation);
    if (e.kind == query::expression_kind::scalar_subquery && e.flag) {
        // Of the columns of `SET (a, b) = (SELECT …)`, only the first one has the subquery computed again.
        node const shared = q_.relations[q_.relations[e.relation].left].left;
        if (!shared_subqueries_.insert(shared).second) bindings.renewed.clear();
    }
    compiled inner = compile(plan_.subplan_of(e.relation), {.limited = e.kind == query::expression_kind::exists,
                                                            .repeated = true,
                                                            .reruns = !independent || !outside.empty()});
    switch (e.kind) {
        case query::expression_kind::exists:
            return std::make_unique<exists_subquery>(std::move(inner.run), std::move(bindings), independent, e.flag);
        case query::expression_kind::quantified: {
            node operand = q_.list(e.arguments)[0];
            sql_type left = q_.expressions[static_cast<std::size_t>(operand)].type;
            sql_type element = inner.layout.types.at(0);
            bool hashed = !e.flag && signature_of(e.function).name == "=" &&
                          (left.id == element.id || (is_integer(left.id) && is_integer(element.id)));
            return std::make_unique<quantified_subquery>(expression(operand, in), std::move(inner.run),
                                                         std::move(bindings), independent, kernel_of(e.function),
                                                         e.flag, element, hashed);
        }
        default:
            return std::make_unique<scalar_subquery>(std::move(inner.run), std::move(bindings), independent, e.type);
    }
}

chunk_aggregate plan_compiler::aggregate_call(node number, output_layout const& in) {
    query::expression const& e = q_.expressions[static_cast<std::size_t>(number)];
    chunk_aggregate made;
    made.kernel = &aggregate_kernel_of(e.aggregate);
    std::span<node const> arguments = q_.list(e.arguments);
    made.argument_types = types_of(arguments);
    if (e.filter != none) made.filter = condition(std::span<node const>(&e.filter, 1), in);
    // A strict aggregate of `CASE WHEN test THEN value END` is that of the value, with the test as its FILTER.
    if (e.filter == none && arguments.size() == 1 && plan::is_mergeable(e) && signature_of(e.aggregate).is_strict() &&
        !pacing_.has_side_effects()) {
        query::expression const& choice = q_.expressions[arguments[0]];
        std::span<node const> const parts = q_.list(choice.arguments);
        if (choice.kind == query::expression_kind::case_when && !choice.flag && parts.size() == 3 &&
            q_.expressions[parts[2]].kind == query::expression_kind::literal && is_null(parts[2])) {
            made.filter = condition(parts.first(1), in);
            arguments = parts.subspan(1, 1);
        }
    }
    // What is computed for some rows only cannot be shared with other calls.
    repeated_expressions* const repeated = std::exchange(repeated_, made.filter.empty() ? repeated_ : nullptr);
    made.arguments = row_of(arguments, in);
    repeated_ = repeated;
    made.distinct = e.flag;
    if (e.order.count != 0) made.order = order(q_.keys(e.order), in);
    made.result = e.type;
    if (!made.distinct && !made.order) made.total = total_kind_of(e.aggregate);
    return made;
}

chunk_aggregates plan_compiler::aggregate_calls(query::relation const& aggregation, output_layout const& in) {
    auto const calls = q_.list(aggregation.aggregates);
    chunk_aggregates states{std::vector<chunk_aggregate>(calls.size()), types_of(q_.list(aggregation.expressions))};
    auto const compile_calls = [&](bool have_filter) {
        for (std::size_t i = 0; i < calls.size(); ++i) {
            if ((q_.expressions[calls[i]].filter != none) == have_filter)
                states.calls[i] = aggregate_call(calls[i], in);
        }
    };
    std::vector<node> arguments;
    for (node const call : calls) {
        auto const own = q_.list(q_.expressions[call].arguments);
        if (q_.expressions[call].filter == none) arguments.insert(arguments.end(), own.begin(), own.end());
    }
    states.round = with_sharing(arguments, [&] { compile_calls(false); });
    compile_calls(true);
    return states;
}

}  // namespace phantomdb::exec
