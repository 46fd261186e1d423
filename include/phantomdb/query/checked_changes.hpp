/// @file Defines how the `reader` of SQL text reads INSERT, UPDATE and DELETE.
#pragma once

#include <phantomdb/query/checked_reader.hpp>

namespace phantomdb::query::checked {

constexpr query_result reader::read_change() {
    int const place = here();
    name_scope scope = inner_scope();
    scope_ = &scope;
    query_result rows;
    if (is("insert")) {
        rows.root = read_insert();
    } else if (accept("delete")) {
        expect("from");
        rows.root = add_table_verb(term_kind::from, read_target(false), place);
        if (accept("using")) rows.root = read_from(rows.root);
        rows.root = add(term_kind::erase, place, {read_change_condition(rows.root)});
    } else {
        next();
        rows.root = add_table_verb(term_kind::from, read_target(false), place);
        int const list = here(), list_end = find_clause({"from", "where", "returning"});
        seek(list_end);
        if (accept("from")) rows.root = read_from(rows.root);
        rows.root = read_change_condition(rows.root);
        int const end = here();
        seek(list);
        rows.root = read_assignments(rows.root);
        if (end != list_end && here() != list_end) fail(here(), "expected a comma, FROM or WHERE");
        if (end != list_end) seek(end);
    }
    if (int const returning = here(); accept("returning")) {
        read_select_list(rows);
        for (output_column const& column : rows.columns) refuse_aggregates(column.value, "RETURNING");
        rows.root = add_select(rows, returning);
    }
    scope_ = scope.outer;
    return rows;
}

/// Reads the table that the statement changes, and returns its source.
constexpr int reader::read_target(bool needs_as) {
    int const place = here();
    row_table_ = read_table(true);
    bool const has_alias = accept("as") || (!needs_as && !is("set") && is_name(here()));
    return add_source(row_table_, has_alias ? read_name() : token_at(place).text, place);
}

constexpr int reader::read_target_column() {
    int const place = here();
    return find_column(row_table_, read_name(), place);
}

constexpr node reader::read_assignments(node rows) {
    expect("set");
    do {
        refuse("(", "assigning a list of columns");
        int const place = here(), ordinal = read_target_column();
        expect("=");
        node const value = read_expression();
        if (failed()) return 0;
        check_label({row_table_, ordinal}, value);
        rows = add(term{.kind = term_kind::assign,
                        .ordinal = static_cast<std::int16_t>(ordinal),
                        .record = shape_of(row_table_).record},
                   place, {rows, value});
        nodes_[rows].source = scope_->sources[0];
    } while (accept(","));
    return rows;
}

constexpr node reader::read_change_condition(node rows) {
    if (!accept("where")) return rows;
    int const start = here(), open = is_at(start + 1, ".") ? start + 4 : peek().last + 2;
    seek(open + 1);
    bool const locks = is_among(open - 1, {"in", "="}) && opens_query(open) && is_at(find_clause({"for"}), "for");
    seek(start);
    return locks ? read_locked_rows(rows, open) : read_condition(term_kind::where, rows);
}

/// Reads `key in (select key from table … for update)`, which claims jobs from a queue. The subquery's clauses become
/// those of the statement, as the verbs have them. `open` is the subquery's parenthesis.
constexpr node reader::read_locked_rows(node rows, int open) {
    table_shape const& table = shape_of(row_table_);
    int const source = scope_->sources[0];
    auto const require = [&](bool condition) {
        if (!condition)
            fail(open,
                 "a subquery that locks must be the whole condition, and select the primary key of the changed table");
    };
    require(table.has_primary_key() && scope_->sources.size() == 1);
    growing_array<node> keys;
    bool const is_row = accept("(");
    do keys.push_back(read_primary());
    while (is_row && accept(","));
    if (is_row) expect(")");
    require(here() == open - 1);

    seek(open + 1);
    expect("select");
    int const list = here(), list_end = find_clause({"from"});
    seek(list_end);
    expect("from");
    require(read_table(false) == row_table_);
    std::string_view const inner_name = accept("as") || is_name(here()) ? read_name() : table.name;
    std::string_view const outer_name = std::exchange(sources_[source].name, inner_name);
    if (inner_name != outer_name) sources_[source].alias = unused_name(inner_name);
    int const from_end = here();
    seek(list);
    query_result locked;
    read_select_list(locked);
    require(!failed() && here() == list_end && keys.size() == table.keys[0].columns.size() &&
            keys.size() == locked.columns.size());
    for (std::size_t i = 0; !failed() && i < keys.size(); ++i) {
        require(kind_of(keys[i]) == term_kind::column && nodes_[keys[i]].value.ordinal == table.keys[0].columns[i] &&
                is_same_value(keys[i], locked.columns[i].value));
        locked.columns[i].label = {};
    }
    seek(from_end);
    locked.root = accept("where") ? read_condition(term_kind::where, rows) : rows;
    read_last_clauses(locked, true);
    require(accept(")") && next_precedence() == precedence::no_operator);
    sources_[source].name = outer_name;

    bool is_single = false;
    for (node verb = locked.root; !failed() && verb != rows; verb = child(verb, 0))
        is_single =
            is_single || (kind_of(verb) == term_kind::take && nodes_[child(verb, 1)].value == whole_number_term(1));
    if (is_at(open - 1, "=") && !is_single) fail(open - 1, "a subquery that locks needs IN, or LIMIT 1");
    return locked.root;
}

constexpr node reader::read_insert() {
    next();
    expect("into");
    int const place = here(), source = read_target(true);
    growing_array<int> ordinals;
    bool const are_listed = !opens_query(here()) && accept("(");
    for (bool has_more = are_listed; has_more; has_more = accept(",")) {
        int const ordinal = read_target_column();
        if (holds_for_any(ordinals, [&](int other) { return other == ordinal; }))
            fail(here() - 1, "the column is listed twice");
        ordinals.push_back(ordinal);
    }
    if (are_listed) expect(")");
    refuse("default", "DEFAULT VALUES");
    refuse("overriding", "OVERRIDING");
    if (failed()) return 0;
    while (!are_listed && ordinals.size() < scope_->columns.size())
        ordinals.push_back(static_cast<int>(ordinals.size()));

    name_scope no_names;  // The new rows cannot read the table's columns.
    name_scope* const target_scope = std::exchange(scope_, &no_names);
    node rows = 0;
    if (int const start = here(); accept("values")) {
        rows = read_values(ordinals, are_listed);
    } else {
        growing_array<std::string_view> labels;
        for (int const ordinal : ordinals) labels.push_back(member_of({row_table_, ordinal}).name);
        query_result const selected = read_query({.labels = labels});
        match_columns(selected, ordinals, are_listed, start);
        rows = selected.root;
    }
    scope_ = target_scope;
    rows = add_table_verb(term_kind::insert_into, source, place, {rows});
    return is("on") ? read_conflict(rows) : rows;
}

/// Gives the untyped values of new rows the types of their columns.
constexpr void reader::match_columns(query_result const& rows, array_view<int> ordinals, bool are_listed, int place) {
    if (rows.columns.size() > ordinals.size()) fail(place, "INSERT has more values than columns");
    if (rows.columns.size() < ordinals.size() && are_listed) fail(place, "INSERT has more columns than values");
    for (std::size_t i = 0; !failed() && !rows.is_set_operation && i < rows.columns.size(); ++i) {
        node const value = rows.columns[i].value;
        member_shape const& member = member_of({row_table_, ordinals[i]});
        if (kind_of(value) == term_kind::null && member.not_null)
            fail(nodes_[value].place, "column `", shape_of(row_table_).column_name(ordinals[i]), "` cannot be null");
        check_label({row_table_, ordinals[i]}, value);
        give_type(value, member.type.id);
        nodes_[value].stored_in = ordinals[i];
    }
}

/// Each row is a SELECT without FROM. Several rows are a UNION ALL, so their values are cast to the columns' types first.
constexpr node reader::read_values(array_view<int> ordinals, bool are_listed) {
    bool const has_several = is_at(peek().last + 1, ",");
    node rows = none;
    do {
        int const place = here();
        query_result row;
        row.root = add_table_verb(term_kind::from, none, place);
        expect("(");
        do row.columns.push_back({read_expression()});
        while (accept(","));
        expect(")");
        match_columns(row, ordinals, are_listed || rows != none, place);
        if (failed()) return 0;
        ordinals = ordinals.first(row.columns.size());
        for (std::size_t i = 0; i < ordinals.size(); ++i) {
            member_shape const& member = member_of({row_table_, ordinals[i]});
            refuse_aggregates(row.columns[i].value, "VALUES");
            row.columns[i].label = member.name;
            if (has_several) row.columns[i].value = add_cast(row.columns[i].value, {member.type.id, -1}, place);
        }
        term const both{
            .kind = term_kind::set_operation, .flag = true, .ordinal = static_cast<std::int16_t>(set_kind::union_)};
        node const selected = add_select(row, place);
        rows = rows == none ? selected : add(both, place, {rows, selected});
    } while (accept(","));
    return rows;
}

constexpr void reader::refuse_aggregates(node value, char const* clause) {
    term_kind const kind = kind_of(value);
    if (kind == term_kind::aggregate || kind == term_kind::window)
        fail(nodes_[value].place, clause, " cannot have an aggregate or a window function");
    bool const has_query = kind == term_kind::exists || kind == term_kind::subquery || kind == term_kind::in_query;
    for (int i = 0; i < nodes_[value].value.arity - (has_query ? 1 : 0); ++i)
        refuse_aggregates(child(value, i), clause);
}

constexpr node reader::read_conflict(node rows) {
    int const place = here();
    next();
    expect("conflict");
    refuse("on", "ON CONSTRAINT");
    growing_array<node> parts{rows};
    if (accept("(")) {
        do parts.push_back(add_column(scope_->columns[read_target_column()], place));
        while (accept(","));
        expect(")");
        refuse("where", "a partial index in ON CONFLICT");
    }
    rows = add(term_kind::on_conflict, place, parts);
    expect("do");
    if (accept("nothing")) return rows;
    expect("update");
    std::size_t const width = scope_->columns.size();
    int const excluded = add_source(row_table_, "excluded", place);
    sources_[excluded].alias = {};
    sources_[excluded].is_excluded = true;
    rows = read_assignments(rows);
    if (accept("where")) rows = read_condition(term_kind::where, rows);
    scope_->sources.resize(1);
    scope_->columns.resize(width);
    return rows;
}

}  // namespace phantomdb::query::checked
