#include <phantomdb/schema/temporary_schema.hpp>
#include <phantomdb/sql/define/temporary.hpp>

#include <algorithm>
#include <type_traits>

namespace phantomdb::sql::ddl {

namespace {

bool is_temporary_place(schema::catalog const& catalog, schema::object_id id) {
    auto const place = catalog.schema(id);
    return place && schema::is_temporary_schema(id, place->name);
}

/// Whether pg_temp, which need not exist yet, stands before all schemas of the search path that do.
bool path_begins_temporary(session_context const& session, schema::catalog const& now) {
    for (std::string const& name : session.settings.active().search_path) {
        if (name == schema::temporary_alias) return true;
        auto const* const place = now.find_schema(session.database, name == "$user" ? session.facts.user : name);
        if (place && session.may_use(now, *place)) return false;
    }
    return false;
}

bool goes_to_temporary_schema(session_context& session, written_name const& name) {
    schema::catalog const& now = session.edit().now();
    if (name.schema == schema::temporary_alias) return true;
    if (name.schema.empty() && (name.is_temporary || path_begins_temporary(session, now))) return true;
    schema::object_id const place = session.creation_schema(name.schema).id;
    if (place == session.temporary.schema_id()) return true;
    if (is_temporary_place(now, place))
        throw error(errc::invalid_table_definition, "cannot create relations in temporary schemas of other sessions");
    if (name.is_temporary)
        throw error(errc::invalid_table_definition, "cannot create temporary relation in non-temporary schema");
    return false;
}

void check_persistence_of_references(schema::catalog const& now, schema::table_descriptor const& table) {
    for (auto const& key : table.foreign_keys) {
        auto const target = now.table(key.referenced_table);
        if (!target || target->schema == table.schema) continue;
        bool const from_temporary = schema::is_temporary(table), to_temporary = schema::is_temporary(*target);
        if (!from_temporary && !to_temporary) continue;
        throw error(errc::invalid_table_definition,
                    !from_temporary ? "constraints on permanent tables may reference only permanent tables"
                    : !to_temporary ? "constraints on temporary tables may reference only temporary tables"
                                    : "constraints on temporary tables must involve temporary tables of this session");
    }
}

template <class Descriptor>
void check_persistence(schema::catalog const& before, schema::catalog const& now, schema::object_id id) {
    auto const old = before.get<Descriptor>(id), next = now.get<Descriptor>(id);
    if (!next) return;
    if constexpr (std::is_same_v<Descriptor, schema::schema_descriptor>) {
        if (old && is_temporary_place(before, id) && old->name != next->name)
            throw error(errc::feature_not_supported, "cannot rename a temporary schema");
        if (old && old->name != next->name && next->name.starts_with("pg_")) {
            throw error(errc::reserved_name, "unacceptable schema name \"" + next->name + "\"")
                .with_detail("The prefix \"pg_\" is reserved for system schemas.");
        }
    } else if constexpr (requires { next->schema; }) {
        bool const moves = old && old->schema != next->schema;
        if (moves && (is_temporary_place(before, old->schema) || is_temporary_place(now, next->schema)))
            throw error(errc::feature_not_supported, "cannot move objects into or out of temporary schemas");
    }
    if constexpr (std::is_same_v<Descriptor, schema::table_descriptor>) check_persistence_of_references(now, *next);
}

}  // namespace

schema::schema_descriptor const* temporary_place(session_context& session, written_name const& name) {
    if (!goes_to_temporary_schema(session, name)) return nullptr;
    if (name.is_unlogged)
        throw error(errc::invalid_table_definition, "only temporary relations may be created in temporary schemas");
    schema::catalog const& now = session.edit().now();
    guarded_object const database = guarded_object_of(now, *now.database(session.database));
    if ((rights_on(now, session.role, database) & schema::rights::temporary) == 0) {
        throw error(errc::insufficient_privilege,
                    "permission denied to create temporary tables in database \"" + session.options.database + "\"");
    }
    return &session.temporary.ensure_schema();
}

void follow_temporary_relations(session_context& session, written_name& view, ast query) {
    if (view.is_temporary) return;
    view.is_temporary = std::ranges::any_of(referenced_relations(session, query), [&](schema::object_id id) {
        auto const relation = guarded_relation(session.catalog(), id);
        return relation && is_temporary_place(session.catalog(), relation->schema);
    });
    if (view.is_temporary)
        session.note(severity::notice, sqlstate{"00000"}, "view \"" + view.name + "\" will be a temporary view");
}

void set_commit_action(session_context& session, schema::table_descriptor const& table, std::string_view action) {
    using commit_action = temporary_objects::commit_action;
    if (action.empty() || action == "ONCOMMIT_NOOP") return;
    if (!schema::is_temporary(table))
        throw error(errc::invalid_table_definition, "ON COMMIT can only be used on temporary tables");
    if (action == "ONCOMMIT_DROP") session.temporary.on_commit(table.id, commit_action::drop);
    if (action == "ONCOMMIT_DELETE_ROWS") session.temporary.on_commit(table.id, commit_action::delete_rows);
}

void check_temporary_objects(schema::catalog const& before, schema::catalog_edit const& edit) {
    for (auto const& change : edit.changes()) {
        schema::with_descriptor(change.first, [&]<class Descriptor>(std::type_identity<Descriptor>) {
            check_persistence<Descriptor>(before, edit.now(), change.second);
        });
    }
}

void refuse_other_sessions_table(session_context const& session, schema::table_descriptor const& table) {
    if (schema::is_temporary(table) && table.schema != session.temporary.schema_id())
        throw error(errc::feature_not_supported, "cannot access temporary tables of other sessions");
}

}  // namespace phantomdb::sql::ddl
