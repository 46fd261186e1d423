/// @file Defines how the `reader` of SQL text reads FROM and WITH: joins, derived tables and CTEs.
#pragma once

#include <phantomdb/query/checked_reader.hpp>

namespace phantomdb::query::checked {

constexpr node reader::add_table_verb(term_kind kind, int source, int place, array_view<node> children) {
    term const verb{
        .kind = kind, .absent = source == none, .table = &shape_of(source == none ? none : sources_[source].table)};
    node const root = add(verb, place, children);
    nodes_[root].source = source;
    return root;
}

/// A join without a condition would follow a foreign key.
constexpr node reader::add_cross_join(node left, int source, int place) {
    node const join = add_table_verb(term_kind::join, source, place, {left, add_boolean(true, place)});
    nodes_[join].value.flag = true;
    return join;
}

/// Reads the list after FROM or USING. `target` is the table that the statement changes, or none.
constexpr node reader::read_from(node target) {
    node rows = target;
    do {
        scope_->first_source = scope_->sources.size();
        scope_->first_column = scope_->columns.size();
        bool const follows_comma = rows != none;
        int const place = here(), source = read_source();
        rows = follows_comma ? add_cross_join(rows, source, place) : add_table_verb(term_kind::from, source, place);
        while (is_among(here(), {"join", "inner", "left", "right", "full", "cross", "natural"})) {
            rows = read_join(rows, follows_comma);
            if (target != none && nodes_[rows].value.join != join_kind::inner)
                fail(nodes_[rows].place, "an outer join in UPDATE or DELETE is not supported");
        }
    } while (accept(","));
    scope_->first_source = scope_->first_column = 0;
    return rows;
}

constexpr node reader::read_join(node left, bool follows_comma) {
    int const place = here();
    if (accept("cross")) return expect("join"), add_cross_join(left, read_source(), place);
    bool const is_natural = accept("natural");
    join_kind const kind = accept("left")    ? join_kind::left_outer
                           : accept("right") ? join_kind::right_outer
                           : accept("full")  ? join_kind::full_outer
                                             : join_kind::inner;
    if (kind == join_kind::inner) accept("inner");
    else accept("outer");
    expect("join");
    // Terms join from left to right, but JOIN binds more tightly than a comma.
    if (follows_comma && (kind == join_kind::right_outer || kind == join_kind::full_outer))
        return fail(place, "a right or full join after a comma is not supported; put it first");
    std::size_t const first_right = scope_->columns.size();
    int const source = read_source();
    growing_array<node> parts{left};
    if (is_natural || accept("using")) merge_columns(first_right, kind, is_natural, parts);
    else expect("on"), add_conjuncts(read_expression(), parts);
    if (parts.size() == 1) parts.push_back(add_boolean(true, place));
    node const join = add_table_verb(term_kind::join, source, place, parts);
    nodes_[join].value.join = kind;
    return join;
}

/// Reads the list of USING. Each pair of columns becomes one, which comes before the other columns of the join.
constexpr void reader::merge_columns(std::size_t first_right, join_kind kind, bool is_natural,
                                     growing_array<node>& conditions) {
    growing_array<visible_column>& columns = scope_->columns;
    std::size_t const first = scope_->first_column;
    int place = here() - 1;
    growing_array<std::string_view> names;
    if (!is_natural) read_names(names);
    for (std::size_t i = first; is_natural && i < first_right; ++i) {
        if (find_visible(*scope_, first_right, columns.size(), columns[i].name, place) != none)
            names.push_back(columns[i].name);
    }
    growing_array<visible_column> joined(array_view<visible_column>(columns).first(first));
    for (std::string_view const name : names) {
        if (!is_natural) place += 2;
        int const left = find_visible(*scope_, first, first_right, name, place);
        int const right = find_visible(*scope_, first_right, columns.size(), name, place);
        if (left == none || right == none) fail(place, "each side of the join needs a column `", name, "`");
        if (failed()) return;
        auto const type_of_column = [&](int at) {
            return member_of({sources_[columns[at].source].table, columns[at].ordinal}).type.id;
        };
        if (type_of_column(left) != type_of_column(right))
            fail(place, "the columns `", name, "` have different types; use ON");
        node const sides[] = {add_column(columns[left], place), add_column(columns[right], place)};
        conditions.push_back(add_operator("=", place, sides));
        joined.push_back(columns[kind == join_kind::right_outer ? right : left]);
        if (kind == join_kind::full_outer) joined.back().merged = add(term_kind::coalesce, place, sides);
        columns[left].name = columns[right].name = {};
    }
    for (std::size_t i = first; i < columns.size(); ++i) {
        if (!columns[i].name.empty()) joined.push_back(columns[i]);
    }
    columns = joined;
}

constexpr int reader::read_table(bool is_stored) {
    int const place = here();
    std::string_view const name = read_name();
    refuse(".", "a schema name");
    if (!is_stored) refuse("(", "a function in FROM");
    int const table = find_table(name, is_stored);
    if (table == none) fail(place, "table `", name, "` does not exist");
    if (is_derived(table) && derived(table).body == none) {
        if (table != defining_)
            fail(place, "the recursive part of `", name, "` may read it once, and not in a subquery");
        derived(table).reads_itself = true;
    }
    return table;
}

constexpr int reader::read_source() {
    int const place = here();
    refuse("lateral", "LATERAL");
    if (opens_query(place) && !failed()) {
        seek(peek().last + 1);
        if (!accept("as") && !is_name(here())) fail(here(), "a subquery in FROM needs an alias");
        int const table = read_derived_name(), end = here();
        seek(place);
        read_definition(table, false);
        seek(end);
        return failed() ? 0 : add_source(table, derived(table).name, derived(table).place);
    }
    refuse("(", "a join in parentheses");
    int const table = read_table(false);
    std::string_view const name = accept("as") || is_name(here()) ? read_name() : token_at(place).text;
    refuse("(", "renaming the columns of a table");
    return add_source(table, name, place);
}

/// Reads WITH, if it is there, and makes its tables visible.
constexpr void reader::read_with() {
    if (!accept("with")) return;
    bool const is_recursive = accept("recursive");
    std::size_t const first = visible_tables_.size();
    do {
        int const place = here(), hidden = find_table(peek().text, false);
        for (std::size_t i = first; i < visible_tables_.size(); ++i) {
            if (visible_tables_[i] == hidden) fail(place, "WITH defines `", token_at(place).text, "` twice");
        }
        // Under RECURSIVE, the name would also hide that table from the definitions before it.
        if (is_recursive && hidden != none)
            fail(place, "a CTE under WITH RECURSIVE cannot have the name of another table");
        int const table = read_derived_name();
        expect("as");
        if (is("not") || is("materialized")) fail(here(), "MATERIALIZED is not supported");
        read_definition(table, is_recursive);
        if (!failed()) visible_tables_.push_back(table);
    } while (accept(","));
}

/// Reads the name and the column names of a new derived table, and returns its number.
constexpr int reader::read_derived_name() {
    int const place = here();
    std::string_view const name = read_name();
    if (failed()) return none;
    bool is_taken = find_table(name, true) != none;
    for (derived_table const& other : derived_tables()) is_taken = is_taken || other.name == name;
    derived_table& table = derived_[derived_count_];
    table.name = name;
    table.place = place;
    table.shape.name = is_taken ? unused_name(name) : name;
    table.shape.record = &table.record;
    table.record.name = keep(wording("(", table.shape.name, ")"));  // No struct has such a name.
    if (is("(")) read_names(table.column_names);
    return static_cast<int>(schema_.size() + derived_count_++);
}

constexpr void reader::read_definition(int table, bool is_recursive) {
    name_scope* const outer_scope = std::exchange(scope_, nullptr);
    int const outer_table = std::exchange(defining_, table);
    query_result const rows = read_subquery({.recursive = is_recursive ? table : none});
    scope_ = outer_scope;
    defining_ = outer_table;
    if (failed()) return;
    derived(table).body = rows.root;
    if (derived(table).reads_itself) check_recursion(table, rows);
    else declare_columns(table, rows);
    definitions_.push_back(table);
}

/// Gives a derived table the columns of a query.
constexpr void reader::declare_columns(int table, query_result const& rows) {
    growing_array<column> const columns = infer_types(rows.root);
    derived_table& target = derived(table);
    if (target.column_names.size() > columns.size())
        fail(target.place, "`", target.name, "` names more columns than its query selects");
    target.members.clear();
    target.origins.clear();
    for (std::size_t i = 0; i < columns.size(); ++i) {
        if (i == target.column_names.size()) target.column_names.push_back(rows.columns[i].name);
        origin const source = rows.columns[i].member;
        member_shape member;
        if (source.table != none) member = member_of(source);
        member.name = target.column_names[i];
        if (holds_for_any(target.members, [&](member_shape const& other) { return other.name == member.name; }))
            member.name = unused_name("column");
        // The step of a recursion need not keep the modifier.
        member.type = {columns[i].type.id, target.body == none ? -1 : columns[i].type.modifier};
        member.not_null = !columns[i].nullable;
        member.base = {};
        target.members.push_back(member);
        target.origins.push_back(source);
    }
    target.record.members = target.members;
}

/// The columns are those of the first rows so far. Each that the step can make null may make others null in turn.
constexpr void reader::check_recursion(int table, query_result const& rows) {
    derived_table& target = derived(table);
    for (bool has_changed = true; std::exchange(has_changed, false);) {
        growing_array<column> const columns = infer_types(rows.root);
        for (std::size_t i = 0; i < columns.size(); ++i) {
            if (columns[i].nullable && std::exchange(target.members[i].not_null, false)) has_changed = true;
            origin const start = target.origins[i];
            for (origin& member : target.origins) {
                if (rows.columns[i].member != start && member == start) member = {};
            }
        }
    }
    sources_.push_back({table});
    infer_types(
        add_definition(add_table_verb(term_kind::from, static_cast<int>(sources_.size() - 1), target.place), table));
}

constexpr node reader::add_definition(node root, int table) {
    sources_.push_back({table});
    node const verb = add_table_verb(term_kind::with, static_cast<int>(sources_.size() - 1), derived(table).place,
                                     {root, derived(table).body});
    nodes_[verb].value.flag = derived(table).reads_itself;
    return verb;
}

/// Adds the definitions that the statement reads, directly or through others.
constexpr node reader::add_definitions(node root) {
    growing_array<node> readers{root};
    growing_array<int> tables;
    for (std::size_t i = definitions_.size(); i-- > 0;) {
        int const table = definitions_[i];
        auto const names_it = [&](tree_node const& part) {
            return part.source != none && sources_[part.source].table == table;
        };
        if (!holds_for_any(readers, [&](node rows) { return contains(rows, names_it); })) continue;
        readers.push_back(derived(table).body);
        tables.push_back(table);
    }
    for (std::size_t i = tables.size(); i-- > 0;) root = add_definition(root, tables[i]);
    return root;
}

}  // namespace phantomdb::query::checked
