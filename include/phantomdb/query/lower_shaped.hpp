/// @file Defines how `lowering` treats nested results and the pages of `after`.
#pragma once

#include <phantomdb/query/lowering.hpp>

namespace phantomdb::query {

constexpr node lowering::lower_nested(node root, query_scope& scope) {
    if (failed()) return 0;
    out_.is_basic = false;
    expression nested;
    nested.kind = expression_kind::scalar_subquery;
    nested.column = terms_[root].flag ? nested_rows : nested_row;
    nested.relation = lower_query(root - 1, &scope, true).relation;
    nested.nullable = !terms_[root].flag && !had_partner_;
    return out_.ir.add(nested);
}

/// Adds the conditions of the only foreign key between the first table of `scope` and the query around it.
constexpr void lowering::lower_related(term const& verb, query_scope& scope, growing_array<node>& conditions) {
    if (failed()) return;
    visible_table const& inner = scope.tables.front();
    int count = 0;
    auto const follow = [&](visible_table const& outer, foreign_key_shape const& key, bool is_outer_key) {
        ++count;
        scope.has_partner = is_outer_key && !inner.is_derived;
        for (std::size_t i = 0; !failed() && i < key.columns.size(); ++i) {
            node const own = column_of(scope, inner, (is_outer_key ? key.referenced_columns : key.columns)[i]);
            node const other = column_of(*scope.outer, outer, (is_outer_key ? key.columns : key.referenced_columns)[i]);
            scope.has_partner = scope.has_partner && !at(other).nullable;
            conditions.push_back(call("=", true, {own, other}));
        }
    };
    for (visible_table const& outer : scope.outer->tables) {
        for (auto const& key : outer.table->foreign_keys) {
            if (!verb.flag && is_same(*key.referenced, *inner.table->record)) follow(outer, key, true);
        }
    }
    for (bool const is_needed = count == 0; visible_table const& outer : scope.outer->tables) {
        for (auto const& key : inner.table->foreign_keys) {
            if (is_needed && is_same(*key.referenced, *outer.table->record)) follow(outer, key, false);
        }
    }
    if (count != 1) {
        fail(count == 0 ? "no foreign key connects table `" : "several foreign keys connect table `", inner.name(),
             "` with this query; pass ", verb.flag ? "many" : "one", " a query with a condition");
    }
}

/// Whether no two rows have the same keys. Columns that the keys determine are followed along equalities and unique keys.
constexpr bool lowering::is_unique_order(array_view<sort_key> keys, node below, query_scope const& scope) const {
    query_view const q = out_.ir.view();
    growing_array<expression> known;
    growing_array<node> whole_sources, equalities;
    for (sort_key const& key : keys) known.push_back(at(key.expression));
    auto const has = [&](node source, node column) {
        return holds_for_any(whole_sources, [&](node whole) { return whole == source; }) ||
               holds_for_any(known, [&](expression const& e) {
                   return e.kind == expression_kind::column && e.source == source && e.column == column;
               });
    };
    auto const has_keys_of = [&](relation const& groups) {
        for (node i = 0; i < groups.expressions.count; ++i) {
            bool const is_dependent =
                scope.groups != nullptr && scope.groups->source == groups.source && scope.groups->keys[i] == none;
            if (!is_dependent && !has(groups.source, i)) return false;
        }
        return true;
    };
    for (; q.relations[below].kind == relation_kind::filter || q.relations[below].kind == relation_kind::join;
         below = q.relations[below].left)
        equalities.push_back(below);
    if (scope.groups != nullptr) return has_keys_of(q.relations[below]);

    auto const is_known = [&](node e) {
        return at(e).kind == expression_kind::literal || at(e).kind == expression_kind::parameter ||
               (at(e).kind == expression_kind::column && has(at(e).source, at(e).column));
    };
    auto const is_determined = [&](visible_table const& table) {
        if (table.absent) return true;
        if (!table.is_derived) {
            return holds_for_any(table.table->keys, [&](key_shape const& key) {
                return key.unique && !key.is_partial() && key.path.empty() &&
                       holds_for_all(key.columns, [&](std::int16_t column) { return has(table.source, column); });
            });
        }
        // The rows of a grouped view differ in the columns that show its group keys.
        relation const& project = q.relations[q.sources[table.source].relation];
        if (project.kind != relation_kind::project) return false;
        node input = project.left;
        while (q.relations[input].kind == relation_kind::filter || q.relations[input].kind == relation_kind::sort)
            input = q.relations[input].left;
        for (node i = 0; i < project.expressions.count; ++i) {
            if (has(table.source, i)) known.push_back(at(q.lists[project.expressions.first + i]));
        }
        return q.relations[input].kind == relation_kind::aggregate && has_keys_of(q.relations[input]);
    };
    for (std::size_t round = 0; round < scope.tables.size(); ++round) {
        for (node const number : equalities) {
            relation const& r = q.relations[number];
            for (node const condition : q.list(r.expressions)) {
                if (at(condition).kind != expression_kind::call || signature_of(at(condition).function).name != "=")
                    continue;
                array_view<node> const sides = q.list(at(condition).arguments);
                for (std::size_t const side : {0, 1}) {
                    bool const follows =
                        r.join == join_kind::inner ||
                        (r.join == join_kind::left_outer && at(sides[side]).source == result_source(q, r.right));
                    if (follows && is_known(sides[1 - side]) && !is_known(sides[side]))
                        known.push_back(at(sides[side]));
                }
            }
        }
        for (visible_table const& table : scope.tables) {
            if (is_determined(table)) whole_sources.push_back(table.source);
        }
    }
    return holds_for_all(scope.tables, is_determined);
}

/// Adds the sort keys to the selected values, and returns the rows of `below` that follow the cursor.
constexpr node lowering::lower_after(clauses const& said, node below, node sort, query_scope& scope,
                                     growing_array<selected_value>& values) {
    if (depth_ > 1) return fail("after stands in the outermost query only");
    if (sort == none) return fail("after needs order_by");
    growing_array<sort_key> const keys(out_.ir.view().keys(out_.ir.relations[sort].sort));
    for (sort_key const& key : keys) {
        if (at(key.expression).nullable)
            return fail("after cannot follow ", describe(key.expression), ", which can be null; use coalesce");
        values.push_back({key.expression, none, {}});
    }
    if (!is_unique_order(keys, below, scope))
        return fail("after needs an order_by that holds a unique key, or pages would lose rows");
    out_.is_basic = false;
    out_.cursor_width = static_cast<node>(keys.size());
    std::string_view const name = terms_[said.after - 1].text;
    if (std::size_t uses = 0; holds_for_any(
            terms_, [&](term const& t) { return t.kind == term_kind::parameter && t.text == name && ++uses > 1; }))
        return fail("argument `", name, "` is a cursor, and can stand nowhere else");
    if (terms_[said.after].absent) return below;

    // The parts of the cursor are the last parameters, so those of the limits get their numbers first.
    for (node const limit : {said.take, said.skip}) {
        for (node i = limit; limit != none && i > limit - terms_[limit].size; --i) {
            if (terms_[i].kind == term_kind::parameter) lower_parameter(terms_[i]);
        }
    }
    auto const first = static_cast<node>(out_.ir.parameters.size());
    for (node part = 0; part < out_.cursor_width; ++part)
        out_.ir.parameters.push_back({{type_at(keys[part].expression), -1}, out_.ir.add_text(name), false, part});
    auto const compare = [&](node part, bool or_equal) {
        node const value = add(expression_kind::parameter, out_.ir.parameters[first + part].type, {}, false);
        out_.ir.expressions[value].detail = first + part;
        return call(keys[part].descending ? (or_equal ? "<=" : "<") : (or_equal ? ">=" : ">"), true,
                    {keys[part].expression, value});
    };
    growing_array<node> conjuncts{compare(out_.cursor_width - 1, false)};
    for (node part = out_.cursor_width - 1; part-- > 0;) {
        node const rest = conjuncts.size() == 1
                              ? conjuncts[0]
                              : add(expression_kind::logical_and, {type_id::boolean, -1}, conjuncts, false);
        conjuncts.clear();
        conjuncts.push_back(compare(part, true));
        conjuncts.push_back(
            add(expression_kind::logical_or, {type_id::boolean, -1}, {compare(part, false), rest}, false));
    }
    return filtered(below, conjuncts);
}

}  // namespace phantomdb::query

// The members of `lowering` that this header uses are defined there.
#include <phantomdb/query/lower.hpp>
