/// @file Defines how `lowering` finds the rows of a typed query: its tables, how they are joined, and conditions.
#pragma once

#include <phantomdb/base/array_view.hpp>
#include <phantomdb/base/growing_array.hpp>
#include <phantomdb/query/lower_expression.hpp>

#include <array>

namespace phantomdb::query {

constexpr node lowering::table_ordinal(table_shape const& table) {
    for (std::size_t i = 0; i < out_.tables.size(); ++i) {
        if (is_same(*out_.tables[i], table)) return static_cast<node>(i);
    }
    for (key_shape const& key : table.keys)
        out_.is_basic = out_.is_basic && !key.is_partial() && !key.is_search() && !key.is_columnar();
    out_.is_basic = out_.is_basic && table.method != schema::engine::columnar;
    out_.tables.push_back(&table);
    return static_cast<node>(out_.tables.size() - 1);
}

constexpr node lowering::add_table_source(table_shape const& table, std::string_view name, node relation) {
    growing_array<column> columns;
    for (auto const& member : table.record->members)
        columns.push_back({member.type, !member.not_null, out_.ir.add_text(member.name)});
    return out_.ir.add_source(name, columns, relation);
}

constexpr node lowering::filtered(node below, array_view<node> conjuncts) {
    if (conjuncts.empty()) return below;
    relation filter;
    filter.kind = relation_kind::filter;
    filter.left = below;
    filter.expressions = out_.ir.add_list(conjuncts);
    return out_.ir.add(filter);
}

/// The tables of a query, joined from left to right.
constexpr node lowering::lower_sources(clauses const& said, query_scope& scope) {
    node joined = none;
    for (node at : said.sources) {
        term const& verb = terms_[at];
        if (verb.kind == term_kind::from && verb.absent) {  // SQL text has no FROM, or `text` says why it is wrong.
            if (!verb.text.empty()) return fail(verb.text);
            relation one_row;
            one_row.kind = relation_kind::nothing;
            joined = out_.ir.add(one_row);
            out_.is_basic = false;
            scope.tables.push_back({verb.table, {}, none, false, true, true});
            continue;
        }
        visible_table made;
        made.table = verb.table;
        made.alias = verb.text;
        made.absent = verb.absent;
        for (auto const& other : scope.tables) {
            if (other.name() == made.name()) {
                return fail("table `", made.name(), "` is used twice; give one of them an alias");
            }
        }
        if (made.absent) {
            scope.tables.push_back(made);
            continue;
        }
        node number = none;
        if (node const derived = find_common_table(*verb.table); derived != none) {
            rows const read = read_common_table(derived);
            if (failed()) return 0;
            number = read.relation;
            made.source = read.source;
            made.is_derived = true;
            out_.ir.sources[read.source].name = out_.ir.add_text(made.name());
        } else {
            relation table;
            table.kind = relation_kind::table;
            table.table = table_ordinal(*verb.table);
            number = out_.ir.add(table);
            made.source = out_.ir.relations[number].source = add_table_source(*verb.table, made.name(), number);
        }
        scope.tables.push_back(made);
        if (joined == none) {
            joined = number;
            continue;
        }
        relation join;
        join.kind = relation_kind::join;
        join.join = verb.join;
        join.left = joined;
        join.right = number;
        scope.clause = "join";
        growing_array<node> conditions;
        auto parts = children(at);
        // `flag` marks a cross join, whose condition is `true`.
        for (std::size_t i = 1; !verb.flag && i < parts.size(); ++i) add_conjuncts(parts[i], scope, conditions);
        if (parts.size() == 1) lower_join_keys(scope, conditions);
        if (failed()) return 0;
        join.expressions = out_.ir.add_list(conditions);
        joined = out_.ir.add(join);
        bool left_null = verb.join == join_kind::right_outer || verb.join == join_kind::full_outer;
        bool right_null = verb.join == join_kind::left_outer || verb.join == join_kind::full_outer;
        for (auto& table_of_scope : scope.tables) {
            bool newest = &table_of_scope == &scope.tables.back();
            table_of_scope.nullable = table_of_scope.nullable || (newest ? right_null : left_null);
        }
    }
    return joined;
}

/// The condition of a join without one: the only foreign key between the newest table and the others.
constexpr void lowering::lower_join_keys(query_scope& scope, growing_array<node>& conditions) {
    struct candidate {
        visible_table const* from = nullptr;
        visible_table const* to = nullptr;
        foreign_key_shape const* key = nullptr;
    } only;
    int count = 0;
    visible_table const& newest = scope.tables.back();
    for (auto const& other : scope.tables) {
        if (&other == &newest || other.absent) continue;
        for (auto const& key : newest.table->foreign_keys) {
            if (is_same(*key.referenced, *other.table->record)) only = {&newest, &other, &key}, ++count;
        }
        for (auto const& key : other.table->foreign_keys) {
            if (is_same(*key.referenced, *newest.table->record)) only = {&other, &newest, &key}, ++count;
        }
    }
    if (count != 1) {
        fail(count == 0 ? "no foreign key connects table `" : "several foreign keys connect table `", newest.name(),
             "` with this query; specify the condition of the join");
        return;
    }
    auto column = [&](visible_table const& of, std::int16_t ordinal) { return column_of(scope, of, ordinal); };
    for (std::size_t i = 0; i < only.key->columns.size(); ++i) {
        conditions.push_back(call(
            "=", true, {column(*only.from, only.key->columns[i]), column(*only.to, only.key->referenced_columns[i])}));
    }
}

constexpr void lowering::add_conjuncts(node at, query_scope& scope, growing_array<node>& into) {
    if (failed()) return;
    if (terms_[at].kind == term_kind::logical_and) {
        for (node part : children(at)) add_conjuncts(part, scope, into);
        return;
    }
    position_ = at;
    node made = lower(at, scope);
    if (must_be_condition(made, scope.clause)) into.push_back(made);
}

/// The parameters in the conditions of a verb.
constexpr growing_array<node> lowering::parameters_of(node verb) const {
    growing_array<node> made;
    auto const parts = children(verb);
    for (node condition : array_view(parts).subspan(1)) {
        for (node i = condition - terms_[condition].size + 1; i <= condition; ++i) {
            if (terms_[i].kind == term_kind::parameter) made.push_back(i);
        }
    }
    return made;
}

/// Conditions that hold where one of their arguments is null.
constexpr node lowering::lower_loose(node verb, query_scope& scope) {
    growing_array<node> conjuncts, either;
    auto const parts = children(verb);
    for (node condition : array_view(parts).subspan(1)) add_conjuncts(condition, scope, conjuncts);
    for (node parameter : parameters_of(verb)) {
        std::array<node, 1> const argument{lower_parameter(terms_[parameter])};
        either.push_back(add(expression_kind::is_null, detail::boolean_type, argument, false));
    }
    if (failed()) return 0;
    either.push_back(conjuncts.size() == 1
                         ? conjuncts[0]
                         : add(expression_kind::logical_and, detail::boolean_type, conjuncts, any_nullable(conjuncts)));
    return add(expression_kind::logical_or, detail::boolean_type, either, any_nullable(either));
}

/// A condition `column in list` as a join of the column's table with the values of the list, each once: so indexes and hash
/// tables are used as for every other join. False where the condition is another one.
constexpr bool lowering::join_list(node condition, query_scope& scope, node& below) {
    expression const in = at(condition);
    if (in.kind != expression_kind::in_list || in.flag) return false;
    node const tested = out_.ir.lists[in.arguments.first], list = out_.ir.lists[in.arguments.first + 1];
    if (at(list).kind != expression_kind::parameter || !out_.ir.parameters[at(list).detail].list) return false;
    if (at(tested).kind != expression_kind::column) return false;
    for (auto const& table : scope.tables) {
        if (table.source != at(tested).source || table.nullable || table.is_derived) continue;
        node const read = out_.ir.sources[table.source].relation;
        column const value{at(list).type, false, out_.ir.add_text("value")};
        std::array<column, 1> const columns{value};
        std::array<node, 1> const listed{list};
        relation values;
        values.kind = relation_kind::values;
        values.width = 1;
        values.expressions = out_.ir.add_list(listed);
        node const number = out_.ir.add(values);
        expression from_list;
        from_list.kind = expression_kind::column;
        from_list.type = value.type;
        from_list.nullable = false;
        from_list.source = out_.ir.add_source("list", columns, number);
        from_list.column = 0;
        out_.ir.relations[number].source = from_list.source;
        std::array<node, 1> const equal{call("=", true, {tested, out_.ir.add(from_list)})};
        relation join;
        join.kind = relation_kind::join;
        join.left = number;
        join.right = read;
        join.expressions = out_.ir.add_list(equal);
        node const joined = out_.ir.add(join);
        for (node i = 0; i < joined; ++i) {  // stands where the table stood
            auto& above = out_.ir.relations[i];
            if (above.left == read) above.left = joined;
            if (above.right == read) above.right = joined;
        }
        if (below == read) below = joined;
        return true;
    }
    return false;
}

constexpr node lowering::lower_conditions(clauses const& said, node below, query_scope& scope) {
    if (said.where.empty() && said.loose.empty() && said.related == none) return below;
    growing_array<node> all, conjuncts;
    if (said.related != none) lower_related(terms_[said.related], scope, conjuncts);
    for (node at : said.where) add_conjuncts(at, scope, all);
    for (node at : said.loose) conjuncts.push_back(lower_loose(at, scope));
    if (failed()) return 0;
    for (node condition : all) {
        if (!join_list(condition, scope, below)) conjuncts.push_back(condition);
    }
    if (failed()) return 0;
    return filtered(below, conjuncts);
}

}  // namespace phantomdb::query

// What this header declares and uses is defined there.
#include <phantomdb/query/lower.hpp>
