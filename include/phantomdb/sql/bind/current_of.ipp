/// @file Implements WHERE CURRENT OF.
///
/// 1. The query of a cursor gets the primary keys of its tables as further columns, which its client does not see.
/// 2. CURRENT OF becomes `key = value`, with the present key of the cursor's row (session/cursor_origin.hpp). Such a
///    statement is bound again for each run.
#include <phantomdb/sql/bind/binding.hpp>

#include <algorithm>

namespace phantomdb::sql {

namespace {

/// Taken this way, the column needs no right to read it.
query::expression key_column_of(scope_item const& item, schema::index_key const& key) {
    auto const column =
        std::ranges::find_if(item.columns, [&](auto const& one) { return one.prototype.column == key.column; });
    PHANTOMDB_ASSERT(column != item.columns.end());
    return column->prototype;
}

}  // namespace

/// As in PostgreSQL, a cursor over a join has to lock its rows. Others would pay for keys that they never use.
void binding::add_row_keys(ast statement, std::vector<target>& targets) {
    if (scope_->items.size() != 1 && !statement.has("lockingClause")) return;
    auto column = static_cast<std::size_t>(std::ranges::count(targets, false, &target::hidden));
    for (scope_item const& item : scope_->items) {
        if (!item.table || item.has_descendants || item.table->is_partitioned() || item.table->primary_key() == nullptr)
            continue;
        made_.row_keys.push_back({item.table, column});
        for (schema::index_key const& key : item.table->primary_key()->keys) {
            targets.push_back({"key", q_.add(key_column_of(item, key))});
            ++column;
        }
    }
}

/// The WHERE of an UPDATE or DELETE, whose table is the first item of the scope.
void binding::add_change_condition(ast written, std::vector<node>& into) {
    if (!written.is("CurrentOfExpr") || !context_.cursor_key) {
        node const own = condition(written, clause::where, "WHERE");
        auto const is_barrier = [](changed_view const& layer) { return layer.view->security_barrier; };
        if (into.empty() || std::ranges::none_of(scope_->changed_views, is_barrier)) return add_conjuncts(own, into);
        // CASE keeps the statement's condition from rows that the views hide.
        node const visible = into.size() == 1 ? into[0] : logical(query::expression_kind::logical_and, into, 0);
        node const hidden = add_null({type_id::boolean});
        return into.assign(1, q_.add(query::expression{.kind = query::expression_kind::case_when,
                                                       .type = {type_id::boolean},
                                                       .arguments = q_.add_list({visible, own, hidden})}));
    }
    made_.cacheable = false;
    scope_item const& item = scope_->items.front();
    if (!item.table) throw error(errc::feature_not_supported, "WHERE CURRENT OF on a view is not implemented");
    std::string_view const name = written.text("cursor_name");
    std::vector<value> key;
    try {
        key = context_.cursor_key(context_.variables ? context_.variables->cursor_named(name) : name, *item.table);
    } catch (error const& wrong) {
        made_.refusal = wrong;  // a statement may be prepared before its cursor is there
    }
    bool const has_row = !key.empty() && !key.front().get().null;  // an outer join may have found none
    if (!has_row) return into.push_back(add_literal({type_id::boolean}, datum{std::int64_t{0}}, -1));
    for (std::size_t i = 0; i < key.size(); ++i) {
        node const column = q_.add(key_column_of(item, item.table->primary_key()->keys[i]));
        into.push_back(operation("=", column, add_literal(key[i].type(), key[i].get().value, -1), -1));
    }
}

}  // namespace phantomdb::sql
