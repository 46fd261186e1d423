#pragma once

#include <phantomdb/sql/parse/ast_walk.hpp>
#include <phantomdb/sql/parse/column_references.hpp>
#include <phantomdb/sql/parse/parser.hpp>

#include <algorithm>
#include <set>

namespace phantomdb::sql {

std::vector<std::string> referenced_columns(ast tree) {
    std::vector<std::string> names;
    walk(tree, [&](std::string_view kind, boost::json::value const& fields) {
        if (kind != "ColumnRef") return;
        auto parts = ast(&fields).names("fields");
        if (parts.empty() || parts.back().empty()) return;
        if (std::find(names.begin(), names.end(), parts.back()) == names.end()) names.emplace_back(parts.back());
    });
    return names;
}

std::vector<std::int16_t> columns_used(schema::table_descriptor const& table, schema::index_descriptor const& index) {
    std::set<std::int16_t> columns(index.included.begin(), index.included.end());
    auto const add = [&](std::string const& text) {
        if (text.empty()) return;
        for (std::string const& name : referenced_columns(parse_expression(text).root))
            columns.insert(static_cast<std::int16_t>(table.find_column(name)));
    };
    add(index.predicate);
    for (auto const& key : index.keys) {
        columns.insert(key.column);
        add(key.expression);
    }
    return {columns.lower_bound(0), columns.end()};
}

}  // namespace phantomdb::sql
