/// @file Defines `query_editor`, the base of all rewrites: it makes relations and expressions.
///
/// A rewrite gets a query that is a tree and has no unused nodes (plan/rewrite/compact.hpp), so it may change nodes in place. It may leave nodes
/// shared or unused. The rewrites that typed queries use also run in constant expressions.
#pragma once

#include <phantomdb/plan/facts.hpp>
#include <phantomdb/plan/rewrite/properties.hpp>

namespace phantomdb::plan {

using nodes = growing_array<node>;

/// Adding a node ends all references and views into the query: work with copies.
class query_editor {
public:
    constexpr query_editor(query::query_builder& query, array_view<table_facts> facts) : q(query), tables(facts) {}

protected:
    query::query_builder& q;
    array_view<table_facts> tables;

    constexpr query_view view() const { return q.view(); }
    constexpr relation& rel(node number) const { return q.relations[number]; }
    constexpr expression& expr(node number) const { return q.expressions[number]; }
    constexpr nodes list(query::slice s) const { return nodes(array_view<node>(q.lists.data() + s.first, s.count)); }
    constexpr nodes arguments(node number) const { return list(expr(number).arguments); }
    constexpr node relation_count() const { return static_cast<node>(q.relations.size()); }
    static constexpr void append(nodes& to, nodes const& more) { to.append(more); }

    /// Calls `rewrite(relation, is_positional)` for the statement, each subquery and each CTE, and puts what it returns in their place.
    template <class Rewrite>
    constexpr void rewrite_each_query(Rewrite rewrite) {
        std::size_t const expressions = q.expressions.size();
        nodes bodies(q.relations.size(), none);
        q.root = rewrite(q.root, true);
        for (std::size_t i = 0; i < expressions; ++i) {
            expression const e = q.expressions[i];
            if (e.relation != none) q.expressions[i].relation = rewrite(e.relation, e.kind != expression_kind::exists);
        }
        for (node r = 0; r < static_cast<node>(bodies.size()); ++r) {
            if (rel(r).kind != relation_kind::common) continue;
            node& body = bodies[rel(r).left];
            if (body == none) body = rewrite(rel(r).left, true);
            rel(r).left = body;
        }
    }

    constexpr node operation(expression_kind kind, nodes const& operands, sql_type type = {type_id::boolean}) {
        return q.add(expression{.kind = kind, .type = type, .arguments = q.add_list(operands)});
    }
    constexpr node compared(function_id function, node a, node b) {
        node const call = operation(expression_kind::call, {a, b});
        expr(call).function = function;
        return call;
    }
    constexpr node tested(query::truth_test test, node condition) {
        node const result = operation(expression_kind::is_truth, {condition});
        expr(result).detail = static_cast<node>(test);
        return result;
    }
    /// AND or OR of any number of conditions.
    constexpr node combined(expression_kind kind, nodes const& parts) {
        if (parts.empty()) return constant(type_id::boolean, kind == expression_kind::logical_and);
        return parts.size() == 1 ? parts[0] : operation(kind, parts);
    }
    /// The operands of nested ANDs or ORs.
    constexpr void flatten(expression_kind kind, node condition, nodes& into) const {
        if (expr(condition).kind != kind) return into.push_back(condition);
        for (node part : arguments(condition)) flatten(kind, part, into);
    }
    constexpr node constant(type_id type, std::int64_t value) {
        return q.add(expression{.type = {type}, .detail = q.add(query::literal_of({type}, datum{value}))});
    }
    constexpr node null_of(sql_type type) {
        return q.add(expression{.type = type, .detail = q.add(query::literal{.type = type})});
    }
    constexpr node column(node source, node ordinal) {
        sql_type const type = view().columns_of(source)[ordinal].type;
        return q.add(expression{.kind = expression_kind::column, .type = type, .source = source, .column = ordinal});
    }
    constexpr nodes columns(node source) {
        nodes all;
        for (node i = 0; i < q.sources[source].columns.count; ++i) all.push_back(column(source, i));
        return all;
    }

    /// A copy of an expression without subqueries. Columns of `source` become copies of their `definitions`.
    constexpr node copied(node number, node source = none, nodes const& definitions = {}) {
        expression e = expr(number);
        if (e.kind == expression_kind::column && e.source == source) return copied(definitions[e.column]);
        nodes operands = list(e.arguments);
        for (node& operand : operands) operand = copied(operand, source, definitions);
        e.arguments = q.add_list(operands);
        return q.add(e);
    }

    /// Adds a relation with a new source, whose columns have the types of `like`.
    constexpr node with_source(relation r, nodes const& like, std::string_view name = {}) {
        growing_array<query::column> described;
        for (node e : like) described.push_back({expr(e).type, true, name_of(e)});
        r.source = q.add_source(name, described, relation_count());
        return q.add(r);
    }
    constexpr node projected(node input, nodes const& values) {
        return with_source({.kind = relation_kind::project, .left = input, .expressions = q.add_list(values)}, values);
    }
    /// `input` itself where there are no conditions.
    constexpr node filtered(node input, nodes const& conditions) {
        if (conditions.empty()) return input;
        return q.add(relation{.kind = relation_kind::filter, .left = input, .expressions = q.add_list(conditions)});
    }
    constexpr node joined(join_kind kind, node left, node right, nodes const& conditions) {
        return q.add(relation{.kind = relation_kind::join,
                              .join = kind,
                              .left = left,
                              .right = right,
                              .expressions = q.add_list(conditions)});
    }

    /// What lies below a run of filters; their conjuncts are added to `conditions`.
    constexpr node below_filters(node number, nodes& conditions) const {
        for (; rel(number).kind == relation_kind::filter; number = rel(number).left) {
            append(conditions, list(rel(number).expressions));
        }
        return number;
    }

private:
    constexpr query::slice name_of(node number) {
        expression const& e = expr(number);
        bool const has_name = e.kind == expression_kind::column && !view().is_row_key(e);
        return has_name ? view().columns_of(e.source)[e.column].name : q.add_text("value");
    }
};

}  // namespace phantomdb::plan
