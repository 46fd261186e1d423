/// @file Defines how the `reader` of SQL text reads SELECT, its select list and set operations.
#pragma once

#include <phantomdb/query/checked_reader.hpp>

namespace phantomdb::query::checked {

/// Whether the token is a parenthesis around a query, as the first one of `((select 1) + 2)` is not.
constexpr bool reader::opens_query(int place) const {
    if (!is_at(place, "(")) return false;
    for (++place; is_at(place, "("); ++place) {
        if (!is_among(token_at(place).last + 1,
                      {")", "union", "intersect", "except", "order", "limit", "offset", "fetch"}))
            return false;
    }
    return is_among(place, {"select", "with"}) || (is_at(place, "values") && is_at(place + 1, "("));
}

/// Returns the next of these reserved words in the current query, outside of parentheses; else the query's end.
constexpr int reader::find_clause(array_view<keyword> words) const {
    int place = here();
    for (;; place = token_at(place).last + 1) {
        token const& candidate = token_at(place);
        if (candidate.kind == token_kind::end || candidate.key == keyword(")").key) return place;
        if (candidate.kind != token_kind::word || !is_among(place, words)) continue;
        // A label can be any word, and IS DISTINCT FROM begins no clause.
        if (place < 2 ||
            !(is_at(place - 1, "as") || (is_at(place - 1, "distinct") && is_among(place - 2, {"is", "not"}))))
            return place;
    }
}

constexpr query_result reader::read_subquery(query_context context) {
    expect("(");
    query_result rows = read_query(context);
    expect(")");
    return rows;
}

constexpr query_result reader::read_query(query_context context) {
    enter_nesting();
    std::size_t const outer_tables = visible_tables_.size();
    read_with();
    query_result rows;
    if (is_among(here(), {"insert", "update", "delete"})) {
        if (!context.is_statement) fail(here(), "changing rows within another statement is not supported");
        else rows = read_change();
    } else if (token_at(find_clause({"union", "intersect", "except"})).kind != token_kind::word) {
        rows = read_select(context, false);
    } else {
        context.is_statement = false;
        rows = read_set_operations(context, false);
        name_scope scope = inner_scope();
        scope_ = &scope;
        read_last_clauses(rows, false);
        scope_ = scope.outer;
    }
    visible_tables_.resize(outer_tables);
    --nesting_;
    return rows;
}

constexpr origin reader::common_origin(output_column const& left, output_column const& right) const {
    if (left.member.table == none || right.member.table == none) return {};
    member_shape const &first = member_of(left.member), &second = member_of(right.member);
    bool const is_one_type = first.type == second.type && first.cpp_type == second.cpp_type &&
                             (!first.cpp_type.empty() || first.type.modifier != -1);
    return left.member == right.member || (is_one_type && !right.member.needs_strict) ? left.member : origin{};
}

/// Reads a chain of INTERSECT, or of UNION and EXCEPT, which bind less tightly.
constexpr query_result reader::read_set_operations(query_context context, bool is_intersection) {
    auto const read_side = [&](query_context side) {
        if (is_intersection) return read_select(side, true);
        return read_set_operations(side, true);
    };
    query_result rows = read_side({.labels = context.labels});
    while (is_intersection ? is("intersect") : is("union") || is("except")) {
        int const place = here();
        set_kind const kind = is_intersection ? set_kind::intersect : is("union") ? set_kind::union_ : set_kind::except;
        next();
        if (kind != set_kind::union_) refuse("all", "ALL with INTERSECT or EXCEPT");
        bool const keeps_duplicates = !accept("distinct") && accept("all");
        if (context.recursive != none && token_at(find_clause({"union", "except"})).kind != token_kind::word) {
            declare_columns(context.recursive, rows);
            visible_tables_.push_back(context.recursive);
        }
        query_result const right = read_side({});
        for (std::size_t i = 0; i < rows.columns.size() && i < right.columns.size(); ++i)
            rows.columns[i].member = common_origin(rows.columns[i], right.columns[i]);
        term const operation{.kind = term_kind::set_operation,
                             .flag = keeps_duplicates,
                             .ordinal = static_cast<std::int16_t>(kind),
                             .low = 1};
        rows.root = add(operation, place, {rows.root, right.root});
        rows.is_set_operation = true;
    }
    return rows;
}

/// An operand of a set operation leaves ORDER BY and LIMIT to that operation.
constexpr query_result reader::read_select(query_context context, bool is_operand) {
    query_result rows;
    if (is("(")) {
        context.is_statement = false;
        rows = read_subquery(context);
        if (!is_operand && is_among(here(), {"order", "limit", "offset", "fetch", "for"}))
            fail(here(), "this clause must stand inside the parentheses");
        return rows;
    }
    int const place = here();
    refuse("values", "VALUES outside of INSERT");
    if (!accept("select"))
        fail(place, context.is_statement ? "expected SELECT, INSERT, UPDATE or DELETE" : "expected SELECT");
    bool const is_distinct = !accept("all") && accept("distinct");
    if (is_distinct) refuse("on", "DISTINCT ON");
    name_scope scope = inner_scope();
    scope_ = &scope;

    int const list = here(), list_end = find_clause({"from", "union", "intersect", "except"});
    bool const has_from = is_at(list_end, "from");
    if (has_from) seek(list_end + 1);
    rows.root = has_from ? read_from(none) : add_table_verb(term_kind::from, none, place);
    int const from_end = here();
    seek(find_clause({"window", "union", "intersect", "except"}));
    for (bool has_more = accept("window"); has_more; has_more = accept(",")) {
        std::string_view const name = read_name();
        if (holds_for_any(scope.windows, [&](named_window const& other) { return other.name == name; }))
            fail(here() - 1, "window `", name, "` is defined twice");
        expect("as");
        scope.windows.push_back(read_window());
        scope.windows.back().name = name;
    }
    int const windows_end = here();

    seek(list);
    read_select_list(rows);
    for (std::size_t i = 0; i < rows.columns.size() && i < context.labels.size(); ++i)
        rows.columns[i].label = context.labels[i];
    if (has_from && here() != list_end) fail(here(), "expected a comma or FROM");
    if (has_from) seek(from_end);
    if (accept("where")) rows.root = read_condition(term_kind::where, rows.root);
    bool const has_structs = context.is_statement && !failed() && is_at(list, "*") && list_end == list + 1 &&
                             scope.sources.size() == 1 && !is_derived(sources_[scope.sources[0]].table) &&
                             !is("group") && !is("having");
    if (is("group")) rows.root = read_group_by(rows);
    if (accept("having")) rows.root = read_condition(term_kind::having, rows.root);
    if (is("window") && !scope.windows.empty()) seek(windows_end);
    if (has_structs) {
        row_table_ = sources_[scope.sources[0]].table;
        for (output_column& column : rows.columns) column.label = {};
    } else {
        rows.root = add_select(rows, place);
    }
    if (is_distinct) rows.root = add(term_kind::distinct, place, {rows.root});
    if (!is_operand) read_last_clauses(rows, context.is_statement);
    if (has_structs) rows.columns.clear();
    scope_ = scope.outer;
    return rows;
}

constexpr void reader::read_select_list(query_result& rows) {
    // A value gets a label unless lowering and the printed SQL are sure to give it PostgreSQL's name.
    auto const append = [&](node value, std::string_view label) {
        tree_node const& entry = nodes_[value];
        term const& root = entry.value;
        std::string_view implied;
        if (root.kind == term_kind::column) implied = root.record->members[root.ordinal].name;
        else if (root.kind == term_kind::aggregate || (root.kind == term_kind::call && !root.flag)) implied = root.text;
        else if (root.kind == term_kind::window || root.kind == term_kind::filtered) implied = entry.name;
        std::string_view const name = !label.empty() ? label : entry.name.empty() ? "?column?" : entry.name;
        bool const may_get_cast = root.kind == term_kind::literal && root.type.id != type_id::int4;
        rows.columns.push_back({value, name, implied != entry.name || may_get_cast ? name : label, entry.member});
    };
    do {
        int const place = here();
        if (accept("*")) {
            if (scope_->sources.empty()) fail(place, "* needs FROM");
            for (visible_column const& column : scope_->columns) append(add_column(column, place), {});
        } else if (is_at(place + 1, ".") && is_at(place + 2, "*")) {
            int const source = read_qualifier(), table = sources_[source].table;
            next();
            for (std::size_t i = 0; !failed() && i < shape_of(table).record->members.size(); ++i) {
                std::string_view const name =
                    is_derived(table) ? derived(table).column_names[i] : shape_of(table).column_name(i);
                append(add_column({name, source, static_cast<int>(i)}, place), {});
            }
        } else {
            node const value = read_expression();
            if (accept("as")) {
                append(value, peek().kind == token_kind::word ? next().text : read_name());
                continue;
            }
            if (is_among(here(), {"char", "character", "day", "filter", "hour", "minute", "month", "over", "precision",
                                  "second", "varying", "within", "without", "year"}))
                fail(here(), "this word needs AS to be a column name");
            append(value, is_name(here()) ? next().text : std::string_view());
        }
    } while (accept(","));
}

constexpr node reader::add_select(query_result const& rows, int place) {
    growing_array<node> parts{rows.root};
    for (output_column const& column : rows.columns) {
        if (column.label.empty()) parts.push_back(column.value);
        else parts.push_back(add(term_of(term_kind::named, column.label), nodes_[column.value].place, {column.value}));
    }
    return add(term_kind::select, place, parts);
}

}  // namespace phantomdb::query::checked
