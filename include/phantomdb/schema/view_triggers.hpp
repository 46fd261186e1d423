/// @file Presents a view as a table, so that one implementation defines and fires the triggers of both.
#pragma once

#include <phantomdb/schema/catalog.hpp>

#include <algorithm>
#include <memory>

namespace phantomdb::schema {

inline std::shared_ptr<table_descriptor const> as_table(view_descriptor const& view) {
    auto table = std::make_shared<table_descriptor>();
    table->id = view.id;
    table->schema = view.schema;
    table->schema_name = view.schema_name;
    table->name = view.name;
    table->columns = view.columns;
    table->access = view.access;
    table->triggers = view.triggers;
    table->is_view = true;
    return table;
}

/// Returns null if there is no table or view with this ID.
inline std::shared_ptr<table_descriptor const> table_or_view(catalog const& in, object_id id) {
    auto const view = in.view(id);
    return view ? as_table(*view) : in.table(id);
}

inline bool has_instead_trigger(view_descriptor const& view, trigger_event event) {
    return std::ranges::any_of(
        view.triggers, [&](trigger_descriptor const& trigger) { return trigger.each_row && trigger.is_for(event); });
}

/// Returns BEFORE, AFTER or INSTEAD OF.
inline char const* timing_of(table_descriptor const& table, trigger_descriptor const& trigger) {
    if (table.is_view && trigger.each_row) return "INSTEAD OF";
    return trigger.before ? "BEFORE" : "AFTER";
}

}  // namespace phantomdb::schema
