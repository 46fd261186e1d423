/// @file Binds the system views of catalog/system_view.hpp, and sequences as tables.
#pragma once

#include <phantomdb/catalog/system_view.hpp>
#include <phantomdb/sql/bind/binding.hpp>

#include <algorithm>

namespace phantomdb::sql {

/// The view that stands for a sequence, or for a system table that SQL computes; null for any other relation.
std::shared_ptr<schema::view_descriptor const> binding::view_in_place_of(schema::relation_reference found,
                                                                         ast item) const {
    bool const is_sequence = found.type == schema::relation_type::sequence;
    if (!is_sequence && found.id >= schema::first_user_id) return nullptr;
    schema::view_descriptor view;
    view.id = found.id;
    view.name = item.text("relname");
    view.security_invoker = true;
    if (is_sequence) {
        if (context_.notes_names)
            throw at(error(errc::feature_not_supported, "views over sequences are not supported"), item);
        std::string const id = "(" + std::to_string(found.id) + "::oid)";
        view.schema_name = context_.names.catalog->sequence(found.id)->schema_name;
        view.query = "SELECT phantom.sequence_value" + id + " AS last_value, 0::int8 AS log_cnt, " +
                     "pg_catalog.pg_sequence_last_value" + id + " IS NOT NULL AS is_called";
    } else if (auto const table = context_.names.catalog->table(found.id)) {
        view.schema_name = table->schema_name;
        // Computed columns read the rest of their own row.
        if (!views_in_progress_.empty() && views_in_progress_.back() == view.schema_name + "." + view.name)
            return nullptr;
        view.query = query_of_system_table(*table);
    }
    return view.query.empty() ? nullptr : std::make_shared<schema::view_descriptor const>(std::move(view));
}

/// `tableoid` of the system table in a scope, or of that one item; none where there is no system table.
node binding::system_table_oid(scope& within, scope_item const* only, ast reference) {
    scope_item const* found = nullptr;
    for (scope_item const& item : only ? std::span(only, 1) : std::span<scope_item const>(within.items)) {
        bool const is_reached = only || (item.shown && (!item.lateral_only || within.lateral_active));
        if (!is_reached || item.stored_as == 0 || item.stored_as >= schema::first_user_id) continue;
        if (is_shown_as_view(item.stored_as)) continue;
        if (found) throw at(error(errc::ambiguous_column, "column reference \"tableoid\" is ambiguous"), reference);
        found = &item;
    }
    if (!found) return none;
    // The first column is null only where an outer join has made up the row.
    return inline_expression("case when arg1 is not null then " + std::to_string(found->stored_as) + "::oid end",
                             {refer(found->columns.front(), reference)});
}

}  // namespace phantomdb::sql
