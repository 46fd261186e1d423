/// @file Defines how the `reader` of SQL text reads conditions, GROUP BY, ORDER BY, limits and locks.
#pragma once

#include <phantomdb/query/checked_reader.hpp>

namespace phantomdb::query::checked {

constexpr void reader::add_conjuncts(node condition, growing_array<node>& into) const {
    if (kind_of(condition) != term_kind::logical_and) return into.push_back(condition);
    add_conjuncts(child(condition, 0), into);
    add_conjuncts(child(condition, 1), into);
}

constexpr node reader::read_condition(term_kind verb, node rows) {
    int const place = here();
    growing_array<node> parts{rows};
    add_conjuncts(read_expression(), parts);
    return add(verb, place, parts);
}

/// Reads a key that is only the position or the name of a selected value, and returns its ordinal. For any other key it
/// reads nothing and returns none. Parentheses do not count. GROUP BY `prefers_input`, the columns of its own FROM.
constexpr int reader::read_output_reference(query_result const& rows, bool prefers_input) {
    int const start = here(), end = peek().last + 1;
    int place = start;
    while (is_at(place, "(")) ++place;
    seek(end);
    bool const is_alone = end - place == place - start + 1 && next_precedence() == precedence::no_operator &&
                          !is_among(end, {"(", ".", "::"}) && peek().kind != token_kind::string;
    token const& key = token_at(place);
    int match = none;
    if (is_alone && key.kind == token_kind::number) {
        std::optional<term> const number = literal_parser(key.text).parse(type_id::int4);
        if (number && number->low >= 1 && number->low <= rows.columns.size()) match = static_cast<int>(number->low - 1);
        else fail(place, "position ", key.text, " is not in the select list");
    } else if (is_alone && is_name(place) &&
               !(prefers_input && find_visible(*scope_, 0, scope_->columns.size(), key.text, place) != none)) {
        for (std::size_t i = 0; i < rows.columns.size(); ++i) {
            if (rows.columns[i].name != key.text) continue;
            if (match == none) match = static_cast<int>(i);
            else if (rows.is_set_operation || !is_same_value(rows.columns[match].value, rows.columns[i].value))
                fail(place, "several selected values are called `", key.text, "`");
        }
    }
    if (match == none) seek(start);
    return match;
}

constexpr node reader::read_key_expression() {
    int const place = here();
    node const key = read_expression();
    if (kind_of(key) == term_kind::literal || kind_of(key) == term_kind::null)
        fail(place, "a constant cannot be a key");
    return key;
}

/// Returns a copy of a selected value. A constant gets a cast, so that it is not printed as a position.
constexpr node reader::as_key(node value) {
    if (kind_of(value) != term_kind::literal && kind_of(value) != term_kind::null) return copy_of(value);
    give_type(value, type_id::text);
    node const copy = copy_of(value);
    return add_cast(copy, nodes_[value].value.type, nodes_[value].place);
}

constexpr node reader::read_group_by(query_result const& rows) {
    int const place = here();
    next();
    expect("by");
    growing_array<node> parts{rows.root};
    do {
        if (is_at(here() + 1, "sets")) refuse("grouping", "GROUPING SETS");
        int const ordinal = read_output_reference(rows, true);
        parts.push_back(ordinal == none ? read_key_expression() : as_key(rows.columns[ordinal].value));
    } while (accept(","));
    return add(term_kind::group_by, place, parts);
}

constexpr node reader::read_sort_key(query_result const& rows) {
    int const place = here();
    int ordinal = read_output_reference(rows, false);
    if (ordinal == none && rows.is_set_operation)
        return fail(place, "a set operation is sorted by the names or positions of its columns");
    node const key = ordinal == none ? read_key_expression() : rows.columns[ordinal].value;
    for (std::size_t i = 0; ordinal == none && i < rows.columns.size(); ++i) {
        if (is_same_value(key, rows.columns[i].value)) ordinal = static_cast<int>(i);
    }
    auto const printed_name = [](output_column const& column) {
        return column.label.empty() ? column.name : column.label;
    };
    // A column may be printed without its table, and would then mean a selected value of its name.
    bool const is_hidden =
        kind_of(key) == term_kind::column && holds_for_any(rows.columns, [&](output_column const& column) {
            return printed_name(column) == nodes_[key].name && !is_same_value(key, column.value);
        });
    if (ordinal == none) {
        if (!is_hidden || scope_->sources.size() > 1) return key;
        return add_cast(key, {nodes_[key].value.record->members[nodes_[key].value.ordinal].type.id, -1}, place);
    }
    // The sort and the select list would each call the function.
    if (!rows.is_set_operation && is_volatile(key))
        return fail(place, "sorting by a selected volatile value is not supported; select it in a subquery in FROM");
    output_column const& selected = rows.columns[ordinal];
    if (kind_of(key) == term_kind::column && !is_hidden && selected.label.empty() && !rows.is_set_operation) return key;
    int uses = 0;
    for (output_column const& column : rows.columns) uses += printed_name(column) == selected.label ? 1 : 0;
    auto const is_label = [label = key_of(selected.label)](keyword word) { return word.key == label; };
    if (uses == 1 && !holds_for_any(reserved_words, is_label))
        return add(term_of(term_kind::output, selected.label), place);
    term position = whole_number_term(ordinal + 1);
    position.flag = true;
    return add(position, place);
}

constexpr node reader::read_direction(node key) {
    int const place = here();
    refuse("using", "ORDER BY with USING");
    if (!accept("asc") && accept("desc")) key = add(term_kind::descending, place, {key});
    if (!accept("nulls")) return key;
    if (accept("first")) return add(term_kind::nulls_first, place, {key});
    if (accept("last")) return add(term_kind::nulls_last, place, {key});
    return fail(here(), "expected FIRST or LAST");
}

/// Reads ORDER BY, and then the limits and the lock in either order.
constexpr void reader::read_last_clauses(query_result& rows, bool may_lock) {
    if (int const place = here(); accept("order")) {
        expect("by");
        growing_array<node> parts{rows.root};
        do parts.push_back(read_direction(read_sort_key(rows)));
        while (accept(","));
        rows.root = add(term_kind::order_by, place, parts);
    }
    bool const locks_first = is("for");
    rows.root = read_limits(rows.root);
    if (!may_lock) refuse("for", "a lock in this subquery or set operation");
    if (is("for")) rows.root = read_lock(rows.root);
    if (locks_first) rows.root = read_limits(rows.root);
}

constexpr node reader::read_limits(node rows) {
    for (bool has_limit = false, has_offset = false;;) {
        int const place = here();
        node count = none;
        if (!has_offset && accept("offset")) {
            has_offset = true;
            count = read_expression();
            if (!accept("row")) accept("rows");
        } else if (!has_limit && accept("limit")) {
            has_limit = true;
            if (accept("all")) continue;
            count = read_expression();
        } else if (!has_limit && accept("fetch")) {
            has_limit = true;
            if (!accept("next")) expect("first");
            count = is("row") || is("rows") ? add(whole_number_term(1), place) : read_primary();
            if (!accept("row")) expect("rows");
            refuse("with", "WITH TIES");
            expect("only");
        } else {
            return rows;
        }
        if (contains(count, [&](tree_node const& part) {
                return part.value.kind == term_kind::column && sources_[part.source].depth == scope_->depth;
            }))
            fail(place + 1, "LIMIT and OFFSET cannot read the columns of their query");
        if (kind_of(count) == term_kind::literal) give_type(count, type_id::int8);
        rows = add(is_at(place, "offset") ? term_kind::skip : term_kind::take, place, {rows, count});
    }
}

constexpr node reader::read_lock(node rows) {
    int const place = here();
    next();
    lock_strength const strength = is("share") ? lock_strength::share : lock_strength::update;
    if (!accept("share") && !accept("update")) return fail(here(), "only FOR UPDATE and FOR SHARE are supported");
    if (scope_->sources.empty() || is_derived(sources_[scope_->sources[0]].table))
        return fail(place, "a lock needs a stored table at the start of FROM");
    std::string_view const first = sources_[scope_->sources[0]].name;
    if (accept("of") ? read_name() != first || is(",") : scope_->sources.size() > 1)
        return fail(place, "only the first table can be locked; write OF ", first);
    lock_wait const wait = accept("nowait") ? lock_wait::fail : accept("skip") ? lock_wait::skip : lock_wait::wait;
    if (wait == lock_wait::skip) expect("locked");
    return add(term{.kind = term_kind::lock,
                    .ordinal = static_cast<std::int16_t>(strength),
                    .low = static_cast<std::uint64_t>(wait)},
               place, {rows});
}

}  // namespace phantomdb::query::checked
