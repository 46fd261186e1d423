/// @file Defines how `lowering` reads views and CTEs.
///
/// The query of one that is read once takes its place. One that is read several times becomes a `common` relation.
#pragma once

#include <phantomdb/query/inherited_members.hpp>
#include <phantomdb/query/lowering.hpp>

namespace phantomdb::query {

constexpr void lowering::define_common_tables(clauses const& said) {
    // Views see nothing of the query around them, so all of them are defined once, by the outermost query.
    for (node at = 0; depth_ == 0 && at < static_cast<node>(terms_.size()); ++at) {
        if (terms_[at].kind == term_kind::with && terms_[at].ordinal == 1 &&
            find_common_table(*terms_[at].table) == none)
            common_tables_.push_back({at, common_tables_.size()});
    }
    std::size_t const first = common_tables_.size();
    for (node const at : said.common_tables) {
        if (terms_[at].ordinal == 1) continue;
        if (find_common_table(*terms_[at].table) >= static_cast<node>(first))
            fail("with defines `", terms_[at].table->name, "` twice");
        common_tables_.push_back({at, common_tables_.size() + (terms_[at].flag ? 1 : 0)});
    }
    // SQL finds a relation by its name alone.
    for (std::size_t i = depth_ == 0 ? 0 : first; i < common_tables_.size(); ++i) {
        table_shape const& defined = *terms_[common_tables_[i].definition].table;
        for (term const& other : terms_) {
            if (names_table(other) && other.table->name == defined.name && !is_same(*other.table, defined))
                fail("the query reads two tables or views that are called `", defined.name, "`");
        }
    }
}

constexpr node lowering::find_common_table(table_shape const& table) const {
    for (std::size_t i = common_tables_.size(); i-- > 0;) {
        if (is_same(*terms_[common_tables_[i].definition].table, table)) return static_cast<node>(i);
    }
    return none;
}

constexpr lowering::rows lowering::read_common_table(node ordinal) {
    out_.is_basic = false;
    node const definition = common_tables_[ordinal].definition;
    table_shape const& table = *terms_[definition].table;
    relation read;
    if (common_tables_[ordinal].recursion != none) {
        if (++common_tables_[ordinal].self_reads > 1 || depth_ != common_tables_[ordinal].depth)
            return fail("the recursive part of `", table.name, "` may read it once, and not in a subquery"), rows{};
        read.kind = relation_kind::working;
        read.detail = common_tables_[ordinal].recursion;
    } else {
        int readers = 0;
        for (node at = 0; at < static_cast<node>(terms_.size()); ++at) {
            bool const is_inside = at < definition && at >= definition - terms_[definition - 1].size;
            if (!is_inside && names_table(terms_[at]) && !terms_[at].absent && is_same(*terms_[at].table, table))
                ++readers;
        }
        if (readers < 2) return lower_definition(ordinal);
        if (common_tables_[ordinal].body == none) {
            node const body = lower_definition(ordinal).relation;
            common_tables_[ordinal].body = body;
        }
        read.kind = relation_kind::common;
        read.left = common_tables_[ordinal].body;
    }
    node const number = out_.ir.add(read);
    node const source = out_.ir.relations[number].source = add_table_source(table, table.name, number);
    return {number, source};
}

/// Lowers the query of a view or a CTE, which sees only the definitions before it.
constexpr lowering::rows lowering::lower_definition(node ordinal) {
    term const& definition = terms_[common_tables_[ordinal].definition];
    node const body = common_tables_[ordinal].definition - 1;
    std::size_t const visible = common_tables_[ordinal].visible;
    growing_array<common_table> const hidden(array_view<common_table>(common_tables_).subspan(visible));
    common_tables_.resize(visible);
    bool reads_itself = false;
    for (node at = body - terms_[body].size + 1; definition.flag && at <= body; ++at)
        reads_itself = reads_itself || (names_table(terms_[at]) && is_same(*terms_[at].table, *definition.table));
    rows const result = reads_itself ? lower_recursion(ordinal, body) : lower_query(body, nullptr);
    common_tables_.append(hidden);
    if (definition.ordinal != 1) must_have_columns(*definition.table, result.source);
    return result;
}

constexpr lowering::rows lowering::lower_recursion(node ordinal, node union_term) {
    table_shape const& table = *terms_[common_tables_[ordinal].definition].table;
    term const& operation = terms_[union_term];
    if (operation.kind != term_kind::set_operation || static_cast<set_kind>(operation.ordinal) != set_kind::union_)
        return fail("with_recursive takes a union_ or a union_all of the first rows and of the step to the next ones"),
               rows{};
    growing_array<node> const sides = children(union_term);
    relation recursion;
    recursion.kind = relation_kind::recursive;
    recursion.all = operation.flag;
    recursion.detail = common_tables_[ordinal].recursion = recursions_++;
    common_tables_[ordinal].depth = none;
    common_tables_[ordinal].self_reads = 0;
    rows const start = lower_query(sides[0], nullptr);
    common_tables_[ordinal].depth = depth_ + 1;
    rows const step = lower_query(sides[1], nullptr);
    common_tables_[ordinal].recursion = none;
    if (!must_have_columns(table, start.source) || !must_have_columns(table, step.source)) return {};
    clauses const said = clauses_of(sides[1]);
    bool is_optional = false, is_read = false;
    for (node const source : said.sources) {
        term const& verb = terms_[source];
        bool const is_self = names_table(verb) && is_same(*verb.table, table);
        is_read = is_read || is_self;
        is_optional = is_optional || (is_self && verb.join == join_kind::left_outer) ||
                      (is_read && verb.join == join_kind::full_outer) ||
                      (is_read && !is_self && verb.join == join_kind::right_outer);
    }
    if (said.grouped || is_optional)
        return fail("the recursive part of `", table.name,
                    "` cannot aggregate it, or make it the optional side of an outer join"),
               rows{};
    recursion.left = start.relation;
    recursion.right = step.relation;
    node const number = out_.ir.add(recursion);
    node const source = out_.ir.relations[number].source = add_table_source(table, table.name, number);
    return {number, source};
}

/// Whether the columns of a source are the members of a table's struct, in order.
constexpr bool lowering::must_have_columns(table_shape const& table, node source) {
    if (failed()) return false;
    array_view<column> const columns = out_.ir.view().columns_of(source);
    array_view<member_shape> const members = table.record->members;
    if (columns.size() != members.size()) {
        fail("`", table.name, "` has ", static_cast<std::int64_t>(members.size()), " members, but its query selects ",
             static_cast<std::int64_t>(columns.size()), " columns");
    }
    for (std::size_t i = 0; !failed() && i < columns.size(); ++i) {
        if (columns[i].type.id != members[i].type.id) {
            fail("member `", members[i].name, "` of `", table.name, "` is ", facts(members[i].type.id).name,
                 ", but its query selects ", facts(columns[i].type.id).name, "; use cast");
        } else if (columns[i].nullable && members[i].not_null) {
            fail("member `", members[i].name, "` of `", table.name,
                 "` is not optional, but its query can select null; use coalesce");
        }
    }
    return !failed();
}

}  // namespace phantomdb::query

// The members of `lowering` that this header uses are defined there.
#include <phantomdb/query/lower.hpp>
