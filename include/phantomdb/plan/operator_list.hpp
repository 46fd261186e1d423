/// @file Defines `list_operators` and `name_columns`: what the debugger and the profiler call the operators of a plan and their columns.
#pragma once

#include <phantomdb/plan/explain.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

namespace phantomdb::plan {

/// Operators are numbered from 1 in the order of EXPLAIN's lines, so the one at index i has the number i + 1.
struct listed_operator {
    node plan_node = none;
    int parent = 0;  ///< its number; 0 for the root
    int depth = 0;
    std::string name;    ///< "Index Scan using tracks_pkey on t"
    std::string detail;  ///< "Index Cond: (id = p.track_id); Filter: …"
    std::int64_t expected_rows = 0;
};

namespace detail {

inline void append_operators(std::vector<listed_operator>& list, explained_node const& line, int parent, int depth) {
    listed_operator entry{line.plan_node, parent, depth, line.label, {}, line.rows};
    if (!line.index.empty()) entry.name += " using " + line.index;
    if (!line.on.empty()) entry.name += " on " + line.on;
    auto const begin_part = [&](std::string const& what) {
        entry.detail += (entry.detail.empty() ? "" : "; ") + what + ": ";
    };
    for (auto const& [what, texts] : line.lists) {
        begin_part(what);
        for (std::size_t i = 0; i < texts.size(); ++i) entry.detail += (i == 0 ? "" : ", ") + texts[i];
    }
    for (auto const& [what, text] : line.details) {
        begin_part(what);
        entry.detail += text;
    }
    list.push_back(std::move(entry));
    int const number = static_cast<int>(list.size());
    for (explained_node const& child : line.children) append_operators(list, child, number, depth + 1);
}

}  // namespace detail

inline std::vector<listed_operator> list_operators(explained_node const& root) {
    std::vector<listed_operator> list;
    detail::append_operators(list, root, 0, 0);
    return list;
}

struct column_name {
    std::string table;  ///< or its alias; empty for a computed column
    std::string name;

    std::string whole() const { return table.empty() ? name : table + "." + name; }
    friend bool operator==(column_name const&, column_name const&) = default;
};

/// A key of a group has the name of the column that it is, and an aggregate that of its function. The name may be empty.
inline column_name name_of_column(query::query_view const& q, node source, node column) {
    for (;;) {
        query::source const& from = q.sources[source];
        column_name const own{std::string(q.name(from.name)), std::string(q.name(q.columns_of(source)[column].name))};
        if (from.relation == none) return own;
        query::relation const& r = q.relations[from.relation];
        bool const is_nameless = own.name.empty() || own.name == "?column?";
        if (r.kind != relation_kind::aggregate && (r.kind != relation_kind::project || !is_nameless)) return own;
        expression const& origin =
            q.expressions[column < r.expressions.count ? q.list(r.expressions)[column]
                                                       : q.list(r.aggregates)[column - r.expressions.count]];
        if (origin.kind == expression_kind::aggregate) return {{}, std::string(signature_of(origin.aggregate).name)};
        if (origin.kind != expression_kind::column || q.is_row_key(origin)) return {};
        source = origin.source;
        column = origin.column;
    }
}

/// Names for the columns, each a (source, column), of one operator. No two are alike: the second `sum` is `sum_2`.
inline std::vector<column_name> name_columns(query::query_view const& q,
                                             std::vector<std::pair<node, node>> const& columns) {
    std::vector<column_name> names;
    for (auto const& [source, column] : columns) {
        column_name next = name_of_column(q, source, column);
        if (next.name.empty()) next.name = "column" + std::to_string(names.size() + 1);
        std::string const stem = next.name;
        for (int copy = 2; std::find(names.begin(), names.end(), next) != names.end(); ++copy)
            next.name = stem + "_" + std::to_string(copy);
        names.push_back(std::move(next));
    }
    return names;
}

}  // namespace phantomdb::plan
