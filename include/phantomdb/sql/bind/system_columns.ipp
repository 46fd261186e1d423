/// @file Implements the system columns of tables: `tableoid` is a constant, `ctid` is made of the row's key.
#pragma once

#include <phantomdb/database/catalog/system_view.hpp>
#include <phantomdb/sql/bind/binding.hpp>

#include <algorithm>

namespace phantomdb::sql {

/// As `find_column`, for a name that no ordinary column has.
node binding::system_column(scope& from, scope_item const* only, std::string_view name, ast reference) {
    using kind = query::expression_kind;
    constexpr std::string_view names[] = {"tableoid", "ctid", "xmin", "xmax", "cmin", "cmax"};
    if (std::ranges::count(names, name) == 0) return none;
    std::string const quoted = "\"" + std::string(name) + "\"";
    scope_item const* item = nullptr;
    for (scope_item const& each : from.items) {
        if (!each.table || (each.lateral_only && !(from.lateral_active && each.lateral_allowed))) continue;
        if (only != nullptr ? &each != only : !each.shown) continue;
        if (item) throw at(error(errc::ambiguous_column, "column reference " + quoted + " is ambiguous"), reference);
        item = &each;
    }
    if (item == nullptr || is_shown_as_view(item->table->id)) return none;
    schema::table_descriptor const& table = *item->table;
    query::source const source = q_.sources[static_cast<std::size_t>(item->source)];
    bool const has_key = table.id >= schema::first_user_id && source.relation != none &&
                         rel(source.relation).kind == query::relation_kind::table;
    std::int64_t const location = reference.location();
    auto const row_key = [&] {
        return q_.add(query::expression{.kind = kind::column,
                                        .type = {type_id::bytea},
                                        .source = item->source,
                                        .column = source.columns.count,
                                        .position = static_cast<node>(location + 1)});
    };
    if (name == "tableoid") {
        node const id = add_literal({type_id::oid}, datum{std::int64_t{table.id}}, location);
        if (!item->completed) return id;
        node const witness = has_key ? row_key() : refer(item->columns.front(), reference);
        node const is_there = q_.add(query::expression{
            .kind = kind::is_not_null, .type = {type_id::boolean}, .arguments = q_.add_list({witness})});
        return q_.add(query::expression{.kind = kind::case_when,
                                        .type = {type_id::oid},
                                        .arguments = q_.add_list({is_there, id, add_null({type_id::oid})})});
    }
    // Rows do not record who wrote them, and a made-up xmin would defeat the optimistic locks that read it.
    if (name != "ctid" || !has_key)
        throw at(error(errc::feature_not_supported, "system column " + quoted + " is not supported here"), reference);
    if (relation_use* const use = use_of(item->source)) use->rights |= schema::rights::select;
    auto const* const primary = table.primary_key();
    bool is_signed = false;
    if (primary != nullptr) {
        for (auto const& key : primary->keys) note_read({.source = item->source, .column = key.column});
        is_signed = primary->keys.size() == 1 &&
                    is_integer(table.columns[static_cast<std::size_t>(primary->keys[0].column)].type.id);
    }
    auto const truth = [&](bool holds) { return add_literal({type_id::boolean}, datum{std::int64_t{holds}}, -1); };
    return function_call(function_id::row_place, {row_key(), truth(primary == nullptr || is_signed), truth(is_signed)},
                         location);
}

}  // namespace phantomdb::sql
