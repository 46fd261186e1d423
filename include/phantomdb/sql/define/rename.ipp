#include <phantomdb/sql/define/composite.hpp>
#include <phantomdb/sql/define/ddl.hpp>
#include <phantomdb/sql/define/domain.hpp>
#include <phantomdb/sql/define/enumeration.hpp>
#include <phantomdb/sql/define/index_definition.hpp>
#include <phantomdb/sql/define/inheritance.hpp>
#include <phantomdb/sql/define/partitions.hpp>
#include <phantomdb/sql/define/routine.hpp>
#include <phantomdb/sql/parse/source_text.hpp>

#include <algorithm>
#include <optional>

namespace phantomdb::sql::ddl {

namespace {

void refuse_taken(session_context& session, schema::object_id schema, std::string const& name) {
    if (session.edit().now().find_relation(schema, name)) {
        throw error(errc::duplicate_table, "relation \"" + name + "\" already exists");
    }
}

void rename_column(session_context& session, schema::relation_reference found, std::string const& from,
                   std::string const& to) {
    if (found.type == schema::relation_type::view) {
        schema::view_descriptor view = *session.edit().now().view(found.id);
        auto const named = [&](std::string const& name) {
            return std::ranges::find(view.columns, name, &schema::column_descriptor::name);
        };
        if (named(from) == view.columns.end())
            throw error(errc::undefined_column, "column \"" + from + "\" does not exist");
        if (named(to) != view.columns.end()) {
            throw error(errc::duplicate_column,
                        "column \"" + to + "\" of relation \"" + view.name + "\" already exists");
        }
        auto const otherwise = rename_in_views(session, {{found.id, from, quote_name(to)}});
        view = *session.edit().now().view(found.id);
        named(from)->name = to;
        session.edit().put(std::move(view));
        rename_field_in_texts(session, schema::row_type_id(found.id), from, to);
        return check_views_over(session, found.id, "rename column \"" + from + "\"", otherwise);
    }
    session.lock_for_definition(found.id);
    schema::table_descriptor table = *session.edit().now().table(found.id);
    int ordinal = table.find_column(from);
    if (ordinal < 0) throw error(errc::undefined_column, "column \"" + from + "\" does not exist");
    if (table.find_column(to) >= 0) {
        throw error(errc::duplicate_column, "column \"" + to + "\" of relation \"" + table.name + "\" already exists");
    }
    auto const otherwise = rename_in_views(session, {{found.id, from, quote_name(to)}});
    // Stored expressions are text, which names the column.
    for (auto& check : table.checks) check.expression = with_column_renamed(check.expression, from, to);
    for (std::string* stored : index_texts(table)) *stored = with_column_renamed(*stored, from, to);
    for (auto& trigger : table.triggers) {
        if (!trigger.condition.empty()) trigger.condition = with_column_renamed(trigger.condition, from, to);
    }
    for (auto& column : table.columns) {
        if (column.dropped || column.generated != schema::generation::always_stored) continue;
        column.default_expression = with_column_renamed(column.default_expression, from, to);
    }
    table.columns[static_cast<std::size_t>(ordinal)].name = to;
    session.edit().put(std::move(table));
    rename_field_in_texts(session, schema::row_type_id(found.id), from, to);
    check_views_over(session, found.id, "rename column \"" + from + "\"", otherwise);
}

/// Gives a view or sequence its new schema.
template <class Descriptor>
void move_to(session_context& session, Descriptor object, schema::schema_descriptor const& place) {
    refuse_system_objects(object.schema, object.name);
    refuse_taken(session, place.id, object.name);
    object.schema = place.id;
    object.schema_name = place.name;
    session.edit().put(std::move(object));
}

/// The table and the descendants whose column or check gets the new name with it. `range` names the table.
std::vector<schema::object_id> renamed_together(session_context& session, ast range, schema::object_id id,
                                                std::string const& name, bool is_check) {
    auto const table = session.edit().now().table(id);
    if (!table) return {id};
    auto const* const check = schema::find_check(*table, name);
    if (is_check ? check == nullptr || !schema::is_inheritable(*check) : table->find_column(name) < 0) return {id};
    std::string const what = std::string("inherited ") + (is_check ? "constraint" : "column") + " \"" + name + "\"";
    if (!table->children.empty() && !range.flag("inh"))
        throw error(errc::invalid_table_definition, what + " must be renamed in child tables too");
    std::vector<schema::object_id> tables = lock_descendants(session, id);
    schema::catalog const& now = session.edit().now();
    if ((is_check ? schema::parents_with_check : schema::parents_with_column)(now, *table, name) > 0 ||
        heir_of_others(now, id, tables, name, is_check))
        throw error(errc::invalid_table_definition, "cannot rename " + what);
    tables.push_back(id);
    return tables;
}

void rename_constraint(session_context& session, schema::object_id id, std::string const& from, std::string const& to) {
    session.lock_for_definition(id);
    schema::table_descriptor table = *session.edit().now().table(id);
    if (schema::find_check(table, to) != nullptr ||
        std::ranges::count(table.foreign_keys, to, &schema::foreign_key_descriptor::name) > 0) {
        throw error(errc::duplicate_object,
                    "constraint \"" + to + "\" for relation \"" + table.name + "\" already exists");
    }
    bool renamed = false;
    for (auto& check : table.checks) {
        if (check.name == from) check.name = to, renamed = true;
    }
    for (auto& key : table.foreign_keys) {
        if (key.name == from) key.name = to, renamed = true;
    }
    for (auto& index : table.indexes) {
        if (!index.constraint || index.name != from) continue;
        refuse_taken(session, table.schema, to);
        index.name = to;
        renamed = true;
    }
    if (!renamed) {
        throw error(errc::undefined_object,
                    "constraint \"" + from + "\" for table \"" + table.name + "\" does not exist");
    }
    each_attached_key(session, id, from, [&](schema::object_id partition, schema::foreign_key_descriptor const&) {
        change_table(session, partition, [&](schema::table_descriptor& next) {
            std::ranges::find(next.foreign_keys, from, &schema::foreign_key_descriptor::parent_key)->parent_key = to;
        });
    });
    session.context().checks->rename_constraint(id, from, to);
    session.edit().put(std::move(table));
}

}  // namespace

std::string rename(session_context& session, ast node, std::string_view text) {
    std::string_view type = node.text("renameType");
    std::string to(node.text("newname")), from(node.text("subname"));
    session.edit();
    if (type == "OBJECT_DATABASE") {
        auto const* found = session.edit().now().find_database(from);
        if (!found) throw error(errc::invalid_catalog_name, "database \"" + from + "\" does not exist");
        require_database_owner(session, *found);
        require_creating_databases(session, "permission denied to rename database");
        if (found->id == session.database)
            throw error(errc::feature_not_supported, "current database cannot be renamed");
        if (session.edit().now().find_database(to))
            throw error(errc::duplicate_database, "database \"" + to + "\" already exists");
        schema::database_descriptor next = *found;
        next.name = to;
        session.edit().put(std::move(next));
        return "ALTER DATABASE";
    }
    if (type == "OBJECT_ROLE") return rename_role(session, from, to);
    if (type == "OBJECT_TYPE") return rename_type(session, node["object"].list("items"), to);
    if (type == "OBJECT_DOMAIN") {
        domain_named(session, node["object"].list("items"));
        rename_type(session, node["object"].list("items"), to);
        return "ALTER DOMAIN";
    }
    if (type == "OBJECT_DOMCONSTRAINT") return rename_domain_constraint(session, node);
    if (type == "OBJECT_SCHEMA") {
        auto const* found = session.edit().now().find_schema(session.database, from);
        if (!found) throw error(errc::invalid_schema_name, "schema \"" + from + "\" does not exist");
        if (session.edit().now().find_schema(session.database, to)) {
            throw error(errc::duplicate_schema, "schema \"" + to + "\" already exists");
        }
        schema::schema_descriptor next = *found;
        refuse_system_objects(next.id, from);
        require_schema_owner(session, next);
        schema::catalog const& now = session.edit().now();
        require_any_right(now, session.role, guarded_object_of(now, *now.database(session.database)),
                          schema::rights::create);
        next.name = to;
        schema::object_id id = next.id;
        std::vector<new_name> names;
        for (auto const& [table_id, table] : session.edit().now().tables()) {
            if (table->schema == id) names.push_back({table_id, {}, quote_name(to) + "." + quote_name(table->name)});
        }
        for (auto const& [view_id, view] : session.edit().now().views()) {
            if (view->schema == id) names.push_back({view_id, {}, quote_name(to) + "." + quote_name(view->name)});
        }
        auto const otherwise = rename_in_views(session, names);
        rename_schema_in_callers(session, from, to);
        session.edit().put(std::move(next));
        schema::catalog const before = session.edit().now();
        for (auto const& [table_id, table] : before.tables()) {
            if (table->schema != id) continue;
            schema::table_descriptor moved = *table;
            moved.schema_name = to;
            session.edit().put(std::move(moved));
            check_views_over(session, table_id, "rename schema \"" + from + "\"", otherwise);
        }
        for (auto const& [enum_id, type_entry] : before.types()) {
            if (type_entry->schema != id) continue;
            schema::type_descriptor moved = *type_entry;
            moved.schema_name = to;
            rename_type_in_texts(session, *type_entry, moved);
            session.edit().put(std::move(moved));
        }
        for (auto const& [view_id, view] : before.views()) {
            if (view->schema != id) continue;
            schema::view_descriptor moved = *session.edit().now().view(view_id);  // its text may have changed by now
            moved.schema_name = to;
            session.edit().put(std::move(moved));
        }
        for (auto const& [sequence_id, sequence] : before.sequences()) {
            if (sequence->schema != id) continue;
            schema::sequence_descriptor moved = *sequence;
            moved.schema_name = to;
            session.edit().put(std::move(moved));
        }
        return "ALTER SCHEMA";
    }
    written_name name = name_of(node["relation"]);
    std::string tag = "ALTER " + std::string(object_word(type));
    auto found = find(session, name);
    if (!found) {
        if (!node.flag("missing_ok"))
            throw error(errc::undefined_table, "relation \"" + name.text() + "\" does not exist");
        session.note(severity::notice, sqlstate{"00000"}, "relation \"" + name.text() + "\" does not exist, skipping");
        return tag;
    }
    require_relation_owner(session, *found);
    if (type == "OBJECT_COLUMN") {
        for (schema::object_id const id : renamed_together(session, node["relation"], found->id, from, false)) {
            rename_column(session, {found->type, id, found->table}, from, to);
            check_uses_of_fields(session, schema::row_type_id(id));
        }
        return "ALTER " + std::string(object_word(node.text("relationType")));
    }
    if (type == "OBJECT_TABCONSTRAINT") {
        schema::object_id const named = table_named(session, name, text)->id;
        for (schema::object_id const id : renamed_together(session, node["relation"], named, from, true))
            rename_constraint(session, id, from, to);
        return "ALTER TABLE";
    }
    schema::catalog_edit& edit = session.edit();
    if (auto const object = guarded_relation(edit.now(), *found);
        object && object->schema != session.temporary.schema_id()) {
        require_any_right(edit.now(), session.role, guarded_object_of(edit.now(), *edit.now().schema(object->schema)),
                          schema::rights::create);
    }
    if (type != "OBJECT_INDEX") require_said_type(name, *found, type);  // as ALTER TABLE, that renames any relation
    switch (found->type) {
        case schema::relation_type::table: {
            session.lock_for_definition(found->id);
            schema::table_descriptor next = *edit.now().table(found->id);
            refuse_system_objects(next.schema, next.name);
            refuse_taken(session, next.schema, to);
            auto const otherwise =
                rename_in_views(session, {{found->id, {}, quote_name(next.schema_name) + "." + quote_name(to)}});
            next.name = to;
            edit.put(std::move(next));
            check_views_over(session, found->id, "rename table \"" + name.name + "\"", otherwise);
            break;
        }
        case schema::relation_type::view: {
            schema::view_descriptor next = *edit.now().view(found->id);
            refuse_taken(session, next.schema, to);
            auto const otherwise =
                rename_in_views(session, {{found->id, {}, quote_name(next.schema_name) + "." + quote_name(to)}});
            next.name = to;
            edit.put(std::move(next));
            check_views_over(session, found->id, "rename view \"" + name.name + "\"", otherwise);
            break;
        }
        case schema::relation_type::sequence: {
            adopt_older_defaults(session);
            schema::sequence_descriptor next = *edit.now().sequence(found->id);
            refuse_taken(session, next.schema, to);
            next.name = to;
            edit.put(std::move(next));
            break;
        }
        case schema::relation_type::index: {
            session.lock_for_definition(found->table);
            schema::table_descriptor next = *edit.now().table(found->table);
            refuse_taken(session, next.schema, to);
            for (auto& index : next.indexes) {
                if (index.id == found->id) index.name = to;
            }
            edit.put(std::move(next));
            break;
        }
    }
    return tag;
}

std::string change_schema(session_context& session, ast node, std::string_view text) {
    std::string tag = "ALTER " + std::string(object_word(node.text("objectType")));
    if (tag == "ALTER DOMAIN") domain_named(session, node["object"].list("items"));
    if (tag == "ALTER TYPE" || tag == "ALTER DOMAIN") {
        move_type(session, node["object"].list("items"), node.text("newschema"));
        return tag;
    }
    written_name name = name_of(node["relation"]);
    session.edit();
    auto const* target_schema = session.names().find_schema(node.text("newschema"));
    if (!target_schema) {
        throw error(errc::invalid_schema_name, "schema \"" + std::string(node.text("newschema")) + "\" does not exist");
    }
    std::optional<schema::schema_descriptor> const place(*target_schema);  // edits may move the original
    auto const found = find(session, name);
    if (!found && node.flag("missing_ok")) {
        session.note(severity::notice, errc::undefined_table,
                     "relation \"" + name.text() + "\" does not exist, skipping");
        return tag;
    }
    if (found) {
        require_said_type(name, *found, node.text("objectType"));
        require_relation_owner(session, *found);
        schema::catalog const& now = session.edit().now();
        require_any_right(now, session.role, guarded_object_of(now, *place), schema::rights::create);
    }
    if (found && found->type == schema::relation_type::view) {
        schema::view_descriptor view = *session.edit().now().view(found->id);
        auto const otherwise =
            rename_in_views(session, {{found->id, {}, quote_name(place->name) + "." + quote_name(view.name)}});
        move_to(session, std::move(view), *place);
        check_views_over(session, found->id, "move view \"" + name.name + "\"", otherwise);
        return tag;
    }
    if (found && found->type == schema::relation_type::sequence) {
        schema::sequence_descriptor sequence = *session.edit().now().sequence(found->id);
        if (sequence.owner_table != 0) {
            throw error(errc::feature_not_supported, "cannot move an owned sequence into another schema")
                .with_detail("Sequence \"" + sequence.name + "\" is linked to table \"" +
                             session.edit().now().table(sequence.owner_table)->name + "\".");
        }
        adopt_older_defaults(session);
        move_to(session, std::move(sequence), *place);
        return tag;
    }
    schema::table_descriptor table = *table_named(session, name, text);
    session.lock_for_definition(table.id);
    refuse_taken(session, place->id, table.name);
    schema::object_id id = table.id, target = place->id;
    std::string target_name = place->name;
    auto const otherwise = rename_in_views(session, {{id, {}, quote_name(target_name) + "." + quote_name(table.name)}});
    table.schema = target;
    table.schema_name = target_name;
    session.edit().put(std::move(table));
    schema::catalog const before = session.edit().now();
    for (auto const& [sequence_id, sequence] : before.sequences()) {
        if (sequence->owner_table != id) continue;
        schema::sequence_descriptor moved = *sequence;
        moved.schema = target;
        moved.schema_name = target_name;
        session.edit().put(std::move(moved));
    }
    check_views_over(session, id, "move table \"" + name.name + "\"", otherwise);
    return tag;
}

}  // namespace phantomdb::sql::ddl
