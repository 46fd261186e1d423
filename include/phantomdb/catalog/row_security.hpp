/// @file Decides whether row-level security restricts a role, and which policies apply to it.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/catalog/object_rights.hpp>
#include <phantomdb/catalog/role_rights.hpp>

#include <algorithm>

namespace phantomdb::sql {

/// Returns whether policies decide which rows of the table the role can read and write.
inline bool obeys_policies(schema::catalog const& catalog, schema::object_id role,
                           schema::table_descriptor const& table) {
    if (!table.row_security.is_enabled) return false;
    if (auto const found = catalog.role(role); found && (found->superuser || found->bypasses_row_security))
        return false;
    return table.row_security.is_forced || !owns(catalog, role, guarded_object_of(catalog, table));
}

inline bool policy_applies(schema::catalog const& catalog, schema::object_id database,
                           schema::policy_descriptor const& policy, schema::object_id role) {
    return policy.roles.empty() || std::ranges::any_of(policy.roles, [&](schema::object_id target) {
               if (target == schema::database_owner_role) target = owner_of_database(catalog, database);
               return acts_for(catalog, role, target);
           });
}

/// Returns the error of a statement that runs with `row_security = off`.
inline error affected_by_policies(schema::catalog const& catalog, schema::object_id role,
                                  schema::table_descriptor const& table) {
    error refusal(errc::insufficient_privilege,
                  "query would be affected by row-level security policy for table \"" + table.name + "\"");
    if (owns(catalog, role, guarded_object_of(catalog, table)))
        refusal.hint = "To disable the policy for the table's owner, use ALTER TABLE NO FORCE ROW LEVEL SECURITY.";
    return refusal;
}

/// Guards the functions that show a table's data without a query. Throws `insufficient_privilege`.
inline void require_all_rows(schema::catalog const& catalog, schema::object_id role,
                             schema::table_descriptor const& table) {
    require_any_right(catalog, role, guarded_object_of(catalog, table), schema::rights::select);
    if (!obeys_policies(catalog, role, table)) return;
    throw error(errc::insufficient_privilege, "permission denied for table " + table.name)
        .with_detail("The table has row-level security, and this operation cannot apply policies.")
        .with_hint("Use a role with BYPASSRLS.");
}

/// Returns the policy whose condition a view holds, or null. The catalog owns the result.
inline schema::policy_descriptor const* policy_of_view(schema::catalog const& catalog,
                                                       schema::view_descriptor const& view) {
    auto const table = catalog.table(view.fills);
    if (!table) return nullptr;
    for (schema::policy_descriptor const& policy : table->row_security.policies) {
        if (policy.using_view == view.id || policy.check_view == view.id) return &policy;
    }
    return nullptr;
}

}  // namespace phantomdb::sql
