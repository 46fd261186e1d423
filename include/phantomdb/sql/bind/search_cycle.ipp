/// @file Implements SEARCH and CYCLE, which add columns to both terms of a recursive query.
///
/// The recursive term passes on the added columns of the row that it has read. A projection above it computes their next
/// values, and a filter drops the successors of a row that has closed a cycle.
#pragma once

#include <phantomdb/sql/bind/binding.hpp>

#include <algorithm>

namespace phantomdb::sql {

namespace {

void require_new_column(std::vector<target> const& present, std::string const& name, std::string_view what) {
    if (std::ranges::count(present, name, &target::name) == 0) return;
    throw error(errc::syntax_error,
                std::string(what) + " column name \"" + name + "\" already used in WITH query column list");
}

/// `word` is "search" or "cycle".
std::vector<target> listed_columns(ast written, std::string const& word, std::span<target const> columns) {
    std::vector<target> listed;
    for (std::string_view const name : written.names(word + "_col_list")) {
        std::string const shown = word + " column \"" + std::string(name) + "\" ";
        auto const found = std::ranges::find(columns, name, &target::name);
        if (found == columns.end()) throw error(errc::syntax_error, shown + "not in WITH query column list");
        if (std::ranges::count(listed, name, &target::name) != 0)
            throw error(errc::duplicate_column, shown + "specified more than once");
        listed.push_back(*found);
    }
    return listed;
}

}  // namespace

/// Extends the first term, or, if the table has its added columns already, the recursive one.
bound_rows binding::with_search_columns(ast item, bound_rows const& rows, common_table const& table) {
    bool const is_first = table.added_columns == 0;
    if (item["ctequery"][is_first ? "larg" : "rarg"].text("op") != "SETOP_NONE") {
        throw error(is_first ? errc::feature_not_supported : errc::syntax_error,
                    std::string("with a SEARCH or CYCLE clause, the ") + (is_first ? "left" : "right") +
                        " side of the UNION must be a SELECT");
    }
    std::size_t const width = rows.columns.size() - table.added_columns;
    std::vector<target> targets;
    auto const previous = [&](std::size_t ahead = 0) {
        return column_of(rows.source, static_cast<int>(targets.size() + ahead));
    };
    for (std::size_t i = 0; i < width; ++i)
        targets.push_back({(is_first ? rows : table.rows).columns[i].name, previous()});
    auto const key_of = [&](ast written, std::string const& word, node depth = none) {
        std::vector<target> parts = listed_columns(written, word, std::span(targets).first(width));
        if (depth != none) parts.insert(parts.begin(), {"*DEPTH*", depth});
        record_type shape;
        std::vector<node> fields;
        for (target const& part : parts) {
            shape.fields.push_back({part.name, expr(part.value).type});
            fields.push_back(part.value);
        }
        return record_of(shape, std::move(fields), -1);
    };
    auto const path_to = [&](node key) {
        return is_first ? inline_expression("ARRAY[arg1]", {key})
                        : inline_expression("array_append(arg2, arg1)", {key, previous()});
    };
    auto const add = [&](ast written, std::string_view field, std::string_view what, node value) {
        std::string name(written.text(field));
        require_new_column(targets, name, what);
        targets.push_back({std::move(name), value});
    };
    if (ast const search = item["search_clause"]) {
        node depth = none;
        if (search.flag("search_breadth_first"))
            depth = is_first ? inline_expression("0::int8", {})
                             : inline_expression("arg1 + 1", {field_named(previous(), "*DEPTH*")});
        node const key = key_of(search, "search", depth);
        add(search, "search_seq_column", "search sequence", depth != none ? key : path_to(key));
    }
    std::vector<node> open_paths;
    if (ast const cycle = item["cycle_clause"]) {
        std::vector<node> marks{expression(cycle["cycle_mark_value"]), expression(cycle["cycle_mark_default"])};
        sql_type const mark_type = common_type(marks, "CYCLE");
        for (node& mark : marks) mark = must_coerce(mark, mark_type, coercion::implicit);
        check_groupable(marks[0], -1);
        node const key = key_of(cycle, "cycle");
        if (!is_first) open_paths.push_back(operation("<>", previous(), marks[0], -1));
        add(cycle, "cycle_mark_column", "cycle mark",
            is_first ? marks[1]
                     : inline_expression("CASE WHEN arg1 = ANY (arg2) THEN arg3 ELSE arg4 END",
                                         {key, previous(1), marks[0], marks[1]}));
        add(cycle, "cycle_path_column", "cycle path", path_to(key));
    }
    return projected(filtered(rows.relation, open_paths), targets, "");
}

/// Appends the added columns of the previous round to the select list of a recursive term.
void binding::carry_search_columns(std::vector<target>& targets) {
    if (recursions_ == 0) return;
    for (scope_item const& item : scope_->items) {
        if (item.source == none) continue;  // A join repeats the columns of its sides.
        for (scope_column const& column : item.columns) {
            if (column.is_search_column) targets.push_back({"", q_.add(column.prototype)});
        }
    }
}

}  // namespace phantomdb::sql
