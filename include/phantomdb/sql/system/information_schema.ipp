/// @file Fills the tables of information_schema about privileges. catalog/information_views.hpp has the others.
#include <phantomdb/catalog/role_rights.hpp>
#include <phantomdb/sql/session/system_rows.hpp>

namespace phantomdb::sql {

namespace {

/// What one role granted to another on a relation, a right at a time, where the session's role has to do with it.
template <class Show>
void each_right(system_rows& rows, guarded_object const& object, privilege_list const& list, bool also_of_public,
                Show const& show) {
    schema::catalog const& catalog = rows.catalog;
    for (schema::privilege_grant const& one : list) {
        bool const concerns = acts_for(catalog, rows.session.role, one.grantor) ||
                              (one.grantee == 0 ? also_of_public : acts_for(catalog, rows.session.role, one.grantee));
        if (!concerns) continue;
        bool const is_owner = one.grantee != 0 && acts_for(catalog, one.grantee, object.owner);
        for (schema::right_facts const& each : schema::right_table) {
            if ((one.rights & each.right) == 0) continue;
            show(rows.role_name(one.grantor), one.grantee == 0 ? "PUBLIC" : rows.role_name(one.grantee), each,
                 is_owner || (one.grantable & each.right) != 0 ? "YES" : "NO");
        }
    }
}

void add_table_privileges(system_rows& rows, bool also_of_public) {
    auto const add = [&](auto const& relation) {
        guarded_object const object = guarded_object_of(rows.catalog, relation);
        each_right(rows, object, object.privileges, also_of_public,
                   [&](std::string const& grantor, std::string const& grantee, schema::right_facts const& right,
                       char const* grantable) {
                       rows.add(grantor, grantee, rows.session.options.database, relation.schema_name, relation.name,
                                right.word, grantable, right.right == schema::rights::select ? "YES" : "NO");
                   });
    };
    rows.each_table(add);
    rows.each_view(add);
}

void fill_table_privileges(system_rows& rows) { add_table_privileges(rows, true); }
void fill_role_table_grants(system_rows& rows) { add_table_privileges(rows, false); }

/// Rights on a table are rights on each of its columns.
void fill_column_privileges(system_rows& rows) {
    auto const add = [&](auto const& relation) {
        guarded_object const object = guarded_object_of(rows.catalog, relation);
        for (schema::column_descriptor const& column : relation.columns) {
            if (column.dropped) continue;
            privilege_list list = object.privileges;
            for (auto& one : list) one.rights &= schema::rights::of_columns;
            for (auto const& one : column.grants) grant_rights(list, one, object.owner, rows.catalog);
            each_right(rows, object, list, true,
                       [&](std::string const& grantor, std::string const& grantee, schema::right_facts const& right,
                           char const* grantable) {
                           rows.add(grantor, grantee, rows.session.options.database, relation.schema_name,
                                    relation.name, column.name, right.word, grantable);
                       });
        }
    };
    rows.each_table(add);
    rows.each_view(add);
}

void fill_enabled_roles(system_rows& rows) {
    for (auto const& [id, role] : rows.catalog.roles()) {
        if (acts_for(rows.catalog, rows.session.role, id)) rows.add(role->name);
    }
}

}  // namespace

std::vector<system_table> const& information_schema_tables() {
    static std::vector<system_table> const tables = {PHANTOMDB_INFORMATION_SCHEMA_TABLES(PHANTOMDB_FILLED_TABLE)};
    return tables;
}

}  // namespace phantomdb::sql
