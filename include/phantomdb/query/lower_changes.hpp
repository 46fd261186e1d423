/// @file Defines how `lowering` treats the queries that insert, update, delete and lock rows.
#pragma once

#include <phantomdb/query/lowering.hpp>
#include <phantomdb/value/castable.hpp>

namespace phantomdb::query {

/// Whether a value can be null because it reads a column that can. Arguments and subqueries are the caller's business.
constexpr bool lowering::reads_null(node e) const {
    if (!at(e).nullable || at(e).kind == expression_kind::column) return at(e).nullable;
    array_view<node> const operands = out_.ir.view().list(at(e).arguments);
    auto const test = [&](node operand) { return reads_null(operand); };
    switch (at(e).kind) {
        case expression_kind::case_when: return false;  // Its conditions may test the column.
        case expression_kind::coalesce:
        case expression_kind::greatest:
        case expression_kind::least: return holds_for_all(operands, test);
        default: return holds_for_any(operands, test);
    }
}

/// Returns `value` in the type of a member that it is stored in.
constexpr node lowering::stored_value(member_shape const& member, node value) {
    if (failed()) return 0;
    bool const null = at(value).kind == expression_kind::literal && out_.ir.literals[at(value).detail].null;
    if (null && member.not_null) return fail("column `", member.name, "` cannot be null");
    if (type_at(value) != type_id::unknown && type_at(value) != member.type.id &&
        castable(type_at(value), member.type.id) < cast_context::assignment) {
        return fail("column `", member.name, "` (", facts(member.type.id).name, ") cannot be assigned ",
                    describe(value));
    }
    if (member.not_null && reads_null(value))
        warn("`", member.name, "` is not optional, but its new value can be null; use coalesce");
    return coerce(value, {member.type.id, -1});
}

/// What an update assigns: columns and values, over the rows as they were.
constexpr lowering::assignments lowering::lower_assignments(clauses const& said, query_scope& scope) {
    growing_array<node> columns, values;
    scope.clause = "assign";
    for (node at_verb : said.assigned) {
        position_ = at_verb;
        term const& verb = terms_[at_verb];
        auto const& target = *scope.tables.front().table;
        if (!is_same(*target.record, *verb.record) || verb.ordinal < 0)
            return fail("assign changes members of the first table, `", target.name, "`"), assignments{};
        auto const& member = target.record->members[verb.ordinal];
        for (node column : columns) {
            if (column == verb.ordinal) fail("`", member.name, "` is assigned twice");
        }
        columns.push_back(verb.ordinal);
        values.push_back(stored_value(member, lower(at_verb - 1, scope)));
    }
    return {out_.ir.add_list(columns), out_.ir.add_list(values)};
}

/// Adds the relation that changes rows. What is selected sees the first table's rows as they are after the change.
constexpr lowering::rows lowering::returning(clauses const& said, query_scope& scope, relation const& change) {
    if (failed()) return {};
    visible_table& target = scope.tables.front();
    out_.change = out_.ir.add(change);
    target.source = out_.ir.relations[out_.change].source = add_table_source(*target.table, target.name(), out_.change);
    if (!said.selected) return {out_.change, none};
    return lower_select(out_.change, lower_values(said, scope));
}

/// An update or a removal of what is `below`.
constexpr lowering::rows lowering::lower_change(clauses const& said, node below, query_scope& scope) {
    if (depth_ > 1) fail("assign and erase change rows, so they cannot stand in a query within a query");
    if (said.erases && !said.assigned.empty()) fail("a query assigns or erases, not both");
    bool const chooses = !said.order_by.empty() || said.take != none || said.skip != none;
    if (said.grouped || said.distinct || said.after != none || (chooses && said.lock == none))
        fail("only join, where and select go with assign and erase");
    for (node source : said.sources) {
        if (terms_[source].join != join_kind::inner || terms_[source].absent)
            fail("only inner joins go with assign and erase");
    }
    visible_table const& target = scope.tables.front();
    if (target.is_derived) fail("`", target.name(), "` is no stored table, so its rows cannot be changed");
    if (said.lock != none && (scope.tables.size() > 1 || !target.table->has_primary_key()))
        fail(
            "a query that locks and changes rows reads one table, which has a primary key; use exists in place of "
            "join");
    if (failed()) return {};
    if (said.lock != none)
        below = lower_limits(said, lower_lock(said, lower_order(said, below, scope, {}, none), scope), scope);
    relation change;
    change.kind = said.erases ? relation_kind::erase : relation_kind::update;
    change.left = below;
    change.target = target.source;
    change.table = table_ordinal(*target.table);
    assignments const assigned = lower_assignments(said, scope);
    change.assigned = assigned.columns;
    change.expressions = assigned.values;
    return returning(said, scope, change);
}

constexpr node lowering::lower_lock(clauses const& said, node below, query_scope& scope) {
    if (said.lock == none || failed()) return below;
    visible_table const& target = scope.tables.front();
    if (depth_ > 1) return fail("for_update and for_share stand in the outermost query only");
    if (target.is_derived || target.nullable)
        return fail("the first table is locked, so it cannot be a view or the optional side of an outer join");
    relation lock;
    lock.kind = relation_kind::lock_rows;
    lock.left = below;
    lock.lock = static_cast<lock_strength>(terms_[said.lock].ordinal);
    lock.wait = static_cast<lock_wait>(terms_[said.lock].low);
    lock.target = target.source;
    lock.table = table_ordinal(*target.table);
    out_.is_basic = false;
    return out_.change = out_.ir.add(lock);
}

/// The `assigned` members of an insert get its `expressions`, and the others get their defaults.
constexpr void lowering::lower_inserted_rows(node root, relation& insert) {
    table_shape const& table = *terms_[root].table;
    array_view<member_shape> const members = table.record->members;
    rows input;
    position_ = root;
    if (terms_[root].arity == 0) {
        relation objects;
        objects.kind = relation_kind::values;
        input.relation = out_.ir.add(objects);
        input.source = out_.ir.relations[input.relation].source = add_table_source(table, "objects", input.relation);
    } else {
        input = lower_query(root - 1, nullptr);
    }
    if (failed()) return;
    growing_array<column> const columns(out_.ir.view().columns_of(input.source));
    growing_array<node> ordinals, values;
    auto const is_given = [&](int ordinal) {
        return holds_for_any(ordinals, [&](node given) { return given == ordinal; });
    };
    for (std::size_t i = 0; !failed() && i < columns.size(); ++i) {
        std::string_view const name = out_.ir.view().name(columns[i].name);
        int const ordinal = table.record->find(name);
        if (ordinal < 0)
            return void(fail("table `", table.name, "` has no member `", name, "`; name the selected value with as"));
        if (is_given(ordinal)) return void(fail("`", name, "` is inserted twice"));
        ordinals.push_back(ordinal);
        // A selected argument counts as nullable, so a warning about nulls would often be wrong.
        values.push_back(
            stored_value(members[ordinal], add_column(input.source, static_cast<node>(i), columns[i].type, false)));
    }
    for (int ordinal = 0; ordinal < static_cast<int>(members.size()); ++ordinal) {
        auto const is_of_it = [&](auto const& option) { return option.column == ordinal; };
        if (members[ordinal].not_null && !is_given(ordinal) && !holds_for_any(table.defaults, is_of_it) &&
            !holds_for_any(table.generated, is_of_it))
            fail("the query selects nothing for `", members[ordinal].name, "` of table `", table.name, "`");
    }
    insert.left = input.relation;
    insert.assigned = out_.ir.add_list(ordinals);
    insert.expressions = out_.ir.add_list(values);
}

constexpr void lowering::lower_conflict(clauses const& said, query_scope& scope, relation& insert) {
    visible_table& target = scope.tables.front();
    table_shape const& table = *target.table;
    position_ = said.on_conflict;
    growing_array<node> const parts = children(said.on_conflict);
    array_view<node> const named = array_view(parts).subspan(1);
    for (std::size_t i = table.keys.size(); i-- > 0;) {
        key_shape const& key = table.keys[i];
        auto const is_named = [&](std::int16_t column) {
            return holds_for_any(named, [&](node at) {
                return is_same(*terms_[at].record, *table.record) && terms_[at].ordinal == column;
            });
        };
        if (key.unique && !key.is_partial() && key.path.empty() && key.columns.size() == named.size() &&
            holds_for_all(key.columns, is_named))
            insert.conflict_index = static_cast<node>(i);
    }
    if (insert.conflict_index == none && (!named.empty() || !said.assigned.empty()))
        return void(fail("on_conflict must name the members of a unique key of table `", table.name, "`"));
    insert.conflict = said.assigned.empty() ? conflict_action::nothing : conflict_action::update;
    if (said.assigned.empty()) return;
    insert.target = target.source = add_table_source(table, target.name(), none);
    insert.excluded = scope.incoming = add_table_source(table, "excluded", none);
    assignments const assigned = lower_assignments(said, scope);
    insert.conflict_assigned = assigned.columns;
    insert.conflict_expressions = assigned.values;
    growing_array<node> conjuncts;
    scope.clause = "where";
    for (node const condition : said.where) add_conjuncts(condition, scope, conjuncts);
    for (node const verb : said.loose) conjuncts.push_back(lower_loose(verb, scope));
    if (conjuncts.size() == 1) insert.conflict_filter = conjuncts[0];
    if (conjuncts.size() > 1)
        insert.conflict_filter = add(expression_kind::logical_and, {type_id::boolean, -1}, conjuncts, true);
    scope.incoming = none;
}

constexpr lowering::rows lowering::lower_insert(clauses const& said, query_scope& scope) {
    bool const has_conditions = !said.where.empty() || !said.loose.empty();
    if (depth_ > 1) fail("insert_into changes rows, so it cannot stand in a query within a query");
    if (said.sources.size() > 1 || said.grouped || said.distinct || said.erases || !said.order_by.empty() ||
        said.take != none || said.skip != none || said.after != none || said.lock != none ||
        (said.on_conflict == none && !said.assigned.empty()) || (has_conditions && said.assigned.empty())) {
        fail("only select, and on_conflict with its assign and where, may follow insert_into");
    }
    term const& verb = terms_[said.sources.front()];
    if (find_common_table(*verb.table) != none)
        fail("`", verb.table->name, "` is no stored table, so its rows cannot be changed");
    if (failed()) return {};
    relation insert;
    insert.kind = relation_kind::insert;
    insert.table = table_ordinal(*verb.table);
    lower_inserted_rows(said.sources.front(), insert);
    scope.tables.push_back({verb.table, verb.text});
    if (said.on_conflict != none) lower_conflict(said, scope, insert);
    return returning(said, scope, insert);
}

}  // namespace phantomdb::query

// The members of `lowering` that this header uses are defined there.
#include <phantomdb/query/lower.hpp>
