/// @file Implements the system columns of tables: `tableoid` is a constant for each table, `ctid` is made of the row's key, `xmin` of its values.
#pragma once

#include <phantomdb/catalog/system_view.hpp>
#include <phantomdb/schema/inheritance.hpp>
#include <phantomdb/sql/bind/binding.hpp>
#include <phantomdb/sql/bind/lineage.hpp>

#include <algorithm>
#include <utility>

namespace phantomdb::sql {

/// As `find_column`, for a name that no ordinary column has.
node binding::system_column(scope& from, scope_item const* only, std::string_view name, ast reference) {
    using kind = query::expression_kind;
    constexpr std::string_view names[] = {"tableoid", "ctid", "xmin", "xmax", "cmin", "cmax"};
    if (std::ranges::count(names, name) == 0) return none;
    std::string const quoted = "\"" + std::string(name) + "\"";
    scope_item const* item = nullptr;
    for (scope_item const& each : from.items) {
        // Some system tables are computed by a view.
        bool const has_it =
            each.table || (name == "xmin" && each.stored_as != 0 && each.stored_as < schema::first_user_id);
        if (!has_it || (each.lateral_only && !(from.lateral_active && each.lateral_allowed))) continue;
        if (only != nullptr ? &each != only : !each.shown) continue;
        if (item) throw at(error(errc::ambiguous_column, "column reference " + quoted + " is ambiguous"), reference);
        item = &each;
    }
    if (item == nullptr) return none;
    schema::object_id const id = item->table ? item->table->id : item->stored_as;
    if (is_shown_as_view(id)) return none;
    if (relation_use* const use = use_of(item->source); use && item->table && item->table->row_security.is_enabled)
        use->rights |= schema::rights::select;  // This brings in the SELECT policies.
    query::source const source = item->table ? q_.sources[static_cast<std::size_t>(item->source)] : query::source();
    bool const has_key = id >= schema::first_user_id && source.relation != none &&
                         rel(source.relation).kind == query::relation_kind::table;
    std::int64_t const location = reference.location();
    auto const row_key = [&] {
        return q_.add(query::expression{.kind = kind::column,
                                        .type = {type_id::bytea},
                                        .source = item->source,
                                        .column = source.columns.count,
                                        .position = static_cast<node>(location + 1)});
    };
    auto const where_there_is = [&](node witness, node result, node otherwise) {
        node const is_there = q_.add(query::expression{
            .kind = kind::is_not_null, .type = {type_id::boolean}, .arguments = q_.add_list({witness})});
        return q_.add(query::expression{.kind = kind::case_when,
                                        .type = expr(result).type,
                                        .arguments = q_.add_list({is_there, result, otherwise})});
    };
    auto const table_of_row = [&] {
        node const column =
            column_of(item->source, static_cast<int>(item->table->columns.size()), static_cast<int>(location + 1));
        expr(column).nullable = item->completed;
        return column;
    };
    bool const is_partitioned = item->table && item->table->is_partitioned();
    if (name == "tableoid" && is_partitioned) return function_call(function_id::row_table, {row_key()}, location);
    if (name == "tableoid" && item->has_descendants) return table_of_row();
    auto const unless_absent = [&](node result) {
        if (!item->completed) return result;
        if (item->has_descendants) return where_there_is(table_of_row(), result, add_null(expr(result).type));
        return where_there_is(has_key ? row_key() : refer(item->columns.front(), reference), result,
                              add_null(expr(result).type));
    };
    if (name == "tableoid") return unless_absent(add_literal({type_id::oid}, datum{std::int64_t{id}}, location));
    if (name == "xmin") {
        // The hash covers only the columns that the statement sees, so it would miss changes of the others.
        auto const is_wider = [&](shared_table const& table) {
            return std::cmp_greater(std::ranges::count(table->columns, false, &schema::column_descriptor::dropped),
                                    item->columns.size());
        };
        if (item->has_descendants
                ? std::ranges::any_of(schema::descendants_of(*context_.names.catalog, *item->table), is_wider)
                : from.changed_ancestor && item->table && is_wider(item->table)) {
            throw at(
                error(errc::feature_not_supported, "xmin is not supported on a table whose children have more columns")
                    .with_hint("Name one table with ONLY."),
                reference);
        }
        std::vector<node> cells{add_null({id >= schema::first_user_id ? user_row_version_mark : type_id::int4})};
        for (scope_column const& column : item->columns) cells.push_back(refer(column, reference));
        return unless_absent(call("phantom_row_version", std::move(cells), location));
    }
    if (name == "xmax") {
        node const zero = add_literal({type_id::xid}, datum{std::int64_t{0}}, location);
        bool const is_upsert = source.relation != none && rel(source.relation).source == item->source &&
                               rel(source.relation).conflict == query::conflict_action::update;
        if (is_upsert && is_partitioned)
            throw error(errc::feature_not_supported, "cannot retrieve a system column in this context");
        // An insert gives a row key for the rows that it has updated, and for no others.
        return is_upsert ? where_there_is(row_key(), add_literal({type_id::xid}, datum{std::int64_t{1}}, -1), zero)
                         : unless_absent(zero);
    }
    if (name != "ctid" || !has_key)
        throw at(error(errc::feature_not_supported, "system column " + quoted + " is not supported here"), reference);
    if (relation_use* const use = use_of(item->source)) use->rights |= schema::rights::select;
    schema::table_descriptor const& table = *item->table;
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
