/// @file Implements UPDATE and DELETE of pg_description, as the query that sql/define/descriptions.hpp takes.
#pragma once

#include <phantomdb/catalog/comment_places.hpp>
#include <phantomdb/sql/bind/binding.hpp>

#include <string>
#include <utility>
#include <vector>

namespace phantomdb::sql {

bool binding::is_description_change(ast statement) const {
    return (statement.is("UpdateStmt") || statement.is("DeleteStmt")) &&
           statement["relation"].text("relname") == "pg_description" &&
           find_relation(statement["relation"]).id == pg_description_id;
}

bound_rows binding::description_change(ast statement) {
    bool const is_update = statement.is("UpdateStmt");
    scope_entry entered(*this);
    with(statement["withClause"], entered.inner);
    if (statement.identity() != statement_.identity() || !changing_tables_.empty())
        throw error(errc::feature_not_supported,
                    "pg_description cannot be changed together with WITH that changes rows");
    if (statement.has("returningList"))
        throw error(errc::feature_not_supported, "RETURNING is not supported for pg_description");
    made_.read_only = false;
    made_.changes_descriptions = true;

    ast const range = statement["relation"];
    shared_table const table = context_.names.catalog->table(pg_description_id);
    std::string const name(range.has("alias") ? range["alias"].text("aliasname") : range.text("relname"));
    scope_item item = table_item(table, name, is_update ? schema::rights::update : schema::rights::erase);
    node const source = item.source;
    node relation = item.relation;
    add_items({std::move(item)});
    if (ast_list const others = statement.list(is_update ? "fromClause" : "usingClause"); !others.empty()) {
        query::relation joined;
        joined.kind = query::relation_kind::join;
        joined.left = relation;
        joined.right = from(others);
        relation = q_.add(joined);
    }
    std::vector<node> columns, values, where;
    assignments(statement.list("targetList"), *table, columns, values);
    use_of(source)->updated.assign(columns.begin(), columns.end());
    if (statement.has("whereClause")) add_change_condition(statement["whereClause"], where);

    constexpr int key_columns = 3;
    std::vector<target> targets;
    for (int const column : {0, 1, 2, 0, 1, 2, 3}) targets.push_back({"", column_of(source, column)});
    for (std::size_t i = 0; i < columns.size(); ++i)
        targets[static_cast<std::size_t>(key_columns + columns[i])].value = values[i];
    return projected(filtered(relation, where), targets, "");
}

}  // namespace phantomdb::sql
