/// @file Decides which values the DETAIL of a constraint violation shows, by PostgreSQL's rules.
///
/// 1. A role with SELECT on the table sees everything. The privileges of a view's owner do not count.
/// 2. Any other role sees the columns that it may select. In a failing row it also sees those that its statement assigns.
/// 3. A row that is changed through an ancestor is shown as a row of that ancestor, with the privileges on the ancestor.
/// 4. The action of a foreign key changes rows as the owner of their table. A violated foreign key is always reported to the role
///    of the statement.
/// 5. A role that row-level security restricts sees no values.
#pragma once

#include <phantomdb/catalog/object_rights.hpp>
#include <phantomdb/catalog/row_security.hpp>
#include <phantomdb/schema/partitions.hpp>
#include <phantomdb/sql/parse/parser.hpp>
#include <phantomdb/sql/routine/triggers.hpp>
#include <phantomdb/sql/session/catalog_names.hpp>
#include <phantomdb/sql/session/core.hpp>

#include <algorithm>
#include <optional>
#include <span>
#include <vector>

namespace phantomdb::sql {

namespace {

bool assigns_columns(relation_use const& use) { return !use.inserted.empty() || !use.updated.empty(); }

/// With several changes of one table it is not known which of them has failed, so all of them have to assign the column.
bool is_assigned_by(std::span<relation_use const> uses, schema::object_id table, std::int16_t column) {
    bool is_assigned = false;
    for (relation_use const& use : uses) {
        if (use.relation != table || !assigns_columns(use)) continue;
        is_assigned = std::ranges::count(use.inserted, column) + std::ranges::count(use.updated, column) > 0;
        if (!is_assigned) return false;
    }
    return is_assigned;
}

/// Returns the ancestor through which the statement updates `table`, or null.
std::shared_ptr<schema::table_descriptor const> updated_ancestor(schema::catalog const& catalog,
                                                                 std::span<relation_use const> uses,
                                                                 schema::object_id table) {
    for (auto const& ancestor : schema::partition_ancestors(catalog, *catalog.table(table))) {
        if (std::ranges::any_of(
                uses, [&](relation_use const& use) { return use.relation == ancestor->id && assigns_columns(use); }))
            return ancestor;
    }
    // The binder adds a use without privileges for each descendant, behind that of the table which the statement names.
    schema::object_id named = 0;
    for (relation_use const& use : uses) {
        if (!assigns_columns(use)) continue;
        if (use.rights != 0) named = use.relation;
        else if (use.relation == table) return catalog.table(named);
    }
    return nullptr;
}

}  // namespace

std::optional<shown_columns> catalog_names::columns_shown_in(error_subject subject, std::uint32_t id) const {
    schema::catalog const& catalog = session_.catalog();
    auto const table = catalog.table(id);
    if (auto const view = catalog.view(id);
        view && (rights_on(catalog, session_.role, guarded_object_of(catalog, *view)) & schema::rights::select) == 0)
        return shown_columns();
    if (!table) return std::nullopt;  // The running statement creates it.

    schema::object_id role = session_.role;
    std::span<relation_use const> uses;
    if (pl::running_statement const* const statement = session_.routines.running) {
        if (auto const* const action = statement->running_action())
            role = subject == error_subject::foreign_key ? action->caller : guarded_object_of(catalog, *table).owner;
        else if (subject == error_subject::row) uses = statement->uses();
    }

    auto const ancestor = updated_ancestor(catalog, uses, id);
    schema::table_descriptor const& named = ancestor ? *ancestor : *table;
    guarded_object const object = guarded_object_of(catalog, named);
    shown_columns shown;
    if (obeys_policies(catalog, role, named) || obeys_policies(catalog, session_.role, named)) return shown;
    shown.may_read_table = object.is_open || (rights_on(catalog, role, object) & schema::rights::select) != 0;
    if (shown.may_read_table && !ancestor) return std::nullopt;
    for (std::size_t i = 0; i < named.columns.size(); ++i) {
        schema::column_descriptor const& column = named.columns[i];
        if (column.dropped) continue;
        bool const may_read = shown.may_read_table || (rights_in(catalog, role, column.grants, object.database_owner) &
                                                       schema::rights::select) != 0;
        if (!may_read && !is_assigned_by(uses, named.id, static_cast<std::int16_t>(i))) continue;
        auto const own = std::ranges::find_if(table->columns, [&](schema::column_descriptor const& candidate) {
            return !candidate.dropped && candidate.name == column.name;
        });
        if (own != table->columns.end())
            shown.ordinals.push_back(static_cast<std::int16_t>(own - table->columns.begin()));
    }
    return shown;
}

}  // namespace phantomdb::sql
