#include <phantomdb/catalog/catalog_text.hpp>
#include <phantomdb/catalog/operator_text.hpp>
#include <phantomdb/catalog/quoting.hpp>
#include <phantomdb/catalog/routine_text.hpp>
#include <phantomdb/catalog/row_security.hpp>
#include <phantomdb/catalog/yielding_types.hpp>
#include <phantomdb/functions/text_search/objects.hpp>
#include <phantomdb/schema/access_methods.hpp>
#include <phantomdb/schema/materialized.hpp>
#include <phantomdb/schema/object_head.hpp>
#include <phantomdb/schema/statistics_objects.hpp>
#include <phantomdb/schema/target_index.hpp>
#include <phantomdb/schema/view_triggers.hpp>
#include <phantomdb/sql/bind/types.hpp>
#include <phantomdb/sql/define/composite.hpp>
#include <phantomdb/sql/define/ddl.hpp>
#include <phantomdb/sql/define/domain.hpp>
#include <phantomdb/sql/define/drop.hpp>
#include <phantomdb/sql/define/enumeration.hpp>
#include <phantomdb/sql/define/expression_uses.hpp>
#include <phantomdb/sql/define/extensions.hpp>
#include <phantomdb/sql/define/inheritance.hpp>
#include <phantomdb/sql/define/partitions.hpp>
#include <phantomdb/sql/define/policy.hpp>
#include <phantomdb/sql/define/routine.hpp>
#include <phantomdb/sql/define/rows.hpp>
#include <phantomdb/sql/define/statistics.hpp>
#include <phantomdb/sql/define/table_alteration.hpp>
#include <phantomdb/sql/parse/ast_walk.hpp>
#include <phantomdb/sql/parse/parser.hpp>

#include <algorithm>

namespace phantomdb::sql::ddl {

std::vector<schema::object_id> views_over(schema::catalog const& catalog, schema::object_id relation) {
    std::vector<schema::object_id> found;
    for (auto const& [id, view] : catalog.views()) {
        if (std::find(view->uses.begin(), view->uses.end(), relation) != view->uses.end()) found.push_back(id);
    }
    return found;
}

// ---- what goes ----

namespace {

schema::object_head head_of_whole(schema::catalog const& catalog, dropped_object const& object) {
    schema::object_head head;
    schema::with_descriptor(static_cast<schema::record_kind>(object.kind),
                            [&]<class Descriptor>(std::type_identity<Descriptor>) {
                                head = schema::head_of(*catalog.get<Descriptor>(object.id));
                            });
    return head;
}

schema::object_id id_of_part(dropped_object const& object) {
    return static_cast<schema::object_id>(std::stoul(object.name));
}

/// A view that is part of a materialized view or of a policy stands for that object.
dropped_object shown_object(schema::catalog const& now, dropped_object const& object) {
    auto const view = object.kind == object_kind::view ? now.view(object.id) : nullptr;
    if (!view) return object;
    if (auto const* const policy = policy_of_view(now, *view)) return {object_kind::policy, view->fills, policy->name};
    return schema::is_materialized(now, view->fills) ? dropped_object{object_kind::table, view->fills, {}} : object;
}

void drop_index(session_context& session, schema::relation_reference found);

}  // namespace

std::string dropping::description(dropped_object const& object) const {
    schema::catalog const& now = session_.edit().now();
    if (auto const whole = shown_object(now, object); whole != object) return description(whole);
    name_space names = session_.names();
    auto shown = [&](schema::object_id schema, std::string_view name) {
        bool visible = std::find(names.search_path.begin(), names.search_path.end(), schema) != names.search_path.end();
        return (visible ? std::string() : quote_name(now.schema(schema)->name) + ".") + quote_name(name);
    };
    auto table_name = [&](schema::object_id id) {
        auto table = schema::table_or_view(now, id);
        return shown(table->schema, table->name);
    };
    switch (object.kind) {
        case object_kind::index:
            for (auto const& index : now.table(object.id)->indexes) {
                if (index.name == object.name && index.is_exclusion())
                    return "constraint " + object.name + " on table " + table_name(object.id);
            }
            return "index " + shown(now.table(object.id)->schema, object.name);
        case object_kind::collation: return "collation " + shown(object.id, object.name);
        case object_kind::routine: return routine_description(session_, object.id);
        case object_kind::operator_:
            return "operator " + operator_signature(names, *now.get<schema::operator_descriptor>(object.id));
        case object_kind::policy: return "policy " + object.name + " on table " + table_name(object.id);
        case object_kind::trigger:
            return "trigger " + object.name + (now.view(object.id) ? " on view " : " on table ") +
                   table_name(object.id);
        case object_kind::check:
        case object_kind::foreign_key: return "constraint " + object.name + " on table " + table_name(object.id);
        case object_kind::column_default:
            return "default value for column " + object.name + " of table " + table_name(object.id);
        case object_kind::schema: return "schema " + now.schema(object.id)->name;
        case object_kind::type:
            return "type " + format_type(names, {type_id::enumeration, static_cast<std::int32_t>(object.id)});
        case object_kind::column: return "column " + object.name + " of table " + table_name(object.id);
        case object_kind::attribute:
            return "column " + object.name + " of composite " + description({object_kind::type, object.id, {}});
        case object_kind::cast: {
            auto const cast =
                std::ranges::find(now.database(object.id)->casts, id_of_part(object), &schema::cast_descriptor::id);
            return "cast from " + declared_type_text(names, {.type = cast->source, .domain = cast->source_domain}) +
                   " to " + declared_type_text(names, {.type = cast->target, .domain = cast->target_domain});
        }
        case object_kind::extension: return "extension " + object.name;
        case object_kind::domain_check: return "constraint " + object.name;
        case object_kind::statistics: {
            auto const statistics = schema::find_statistics(now, id_of_part(object));
            return "statistics object " + shown(statistics->schema, statistics->name);
        }
        default: {
            if (schema::is_materialized(now, object.id)) return "materialized view " + table_name(object.id);
            schema::object_head const head = head_of_whole(now, object);
            return std::string(head.terms.word) + " " + shown(head.schema, head.name);
        }
    }
}

void dropping::refuse_attached(dropped_object const& part, dropped_object const& of_parent) const {
    throw error(errc::dependent_objects_still_exist,
                "cannot drop " + description(part) + " because " + description(of_parent) + " requires it")
        .with_hint("You can drop " + description(of_parent) + " instead.");
}

void dropping::target(dropped_object object) {
    object = shown_object(session_.edit().now(), object);
    if (going_.insert(object).second) targets_.push_back(std::move(object));
}

/// Most objects are used by their ids alone. Stored SQL knows some by name.
std::vector<dropped_object> dropping::users_of(object_parts const& parts, dropped_object const& object) const {
    schema::catalog const& now = session_.edit().now();
    switch (object.kind) {
        case object_kind::table:
        case object_kind::view:
        case object_kind::type: {
            schema::object_id const id = object.kind == object_kind::type ? object.id : schema::row_type_id(object.id);
            auto const type = schema::describe_type(now, id);
            return parts.users({object.id, id, id + 1}, [&](object_part const& part) {
                return !going_whole_.contains(part.self.id) && names_type(part, *type);
            });
        }
        case object_kind::collation: {
            auto const collation =
                std::ranges::find(now.schema(object.id)->collations, object.name, &schema::collation_descriptor::name);
            return parts.users({collation->id}, [&](object_part const& part) {
                return names_collation(part, now.schema(object.id)->name, object.name);
            });
        }
        case object_kind::extension: {
            name_space const names{&now, object.id, {}};
            std::vector<schema::object_id> types;
            for (type_facts const& type : type_table) {
                if (extension_with(type.pg_name) == object.name) types.insert(types.end(), {type.oid, type.array_oid});
            }
            if (auto const* const method = find_index_method(object.name)) types = {method->id};
            if (object.name == "unaccent")
                types = {text_search::unaccent_dictionary_id,
                         static_cast<schema::object_id>(schema::dictionary_template::unaccent)};
            return parts.users(types, [&](object_part const& part) {
                return (part.is_query ? uses_of_query(names, part.text) : uses_of_expression(names, part.text))
                    .extensions.contains(object.name);
            });
        }
        case object_kind::index: {
            auto const table = now.table(object.id);
            auto const index = std::ranges::find(table->indexes, object.name, &schema::index_descriptor::name);
            std::vector<dropped_object> keys = parts.users({object.id});
            std::erase_if(keys, [&](dropped_object const& user) {
                return user.kind != object_kind::foreign_key ||
                       !is_behind(*index, *table,
                                  *std::ranges::find(now.table(user.id)->foreign_keys, user.name,
                                                     &schema::foreign_key_descriptor::name));
            });
            return keys;
        }
        case object_kind::cast: {
            auto const users = users_of_cast(session_, id_of_part(object));
            return parts.users({}, [&](object_part const& part) { return users.contains(part.self); });
        }
        case object_kind::routine:
        case object_kind::operator_: {
            auto const callers = callers_of(session_, object.id);
            return parts.users({object.id}, [&](object_part const& part) { return callers.contains(part.self); });
        }
        default: return object.is_whole() ? parts.users({object.id}) : std::vector<dropped_object>();
    }
}

void dropping::follow(object_parts const& parts, dropped_object const& object) {
    check_cancelled();
    if (object.kind == object_kind::table && !session_.edit().now().table(object.id)->children.empty())
        require_stack_for_children();
    if (object.is_whole()) going_whole_.insert(object.id);
    for (dropped_object& user : users_of(parts, object)) {
        user = shown_object(session_.edit().now(), user);
        if (!going_.insert(user).second) continue;
        dependents_.push_back({user, object});
        follow(parts, user);
    }
}

/// What belongs to something that goes needs no CASCADE, and is removed with that.
bool dropping::goes_unasked(dropped_object const& object) const {
    switch (object.kind) {
        case object_kind::sequence:
            return going_whole_.contains(session_.edit().now().sequence(object.id)->owner_table);
        case object_kind::type: {
            auto const& range = session_.edit().now().type(object.id)->range;
            return range && range->is_multirange;
        }
        case object_kind::table: {
            auto const table = session_.edit().now().table(object.id);
            return table->is_partition() && going_whole_.contains(table->parents.front());
        }
        case object_kind::collation: return false;  // kept with its schema, but in it as a table is
        case object_kind::column_default:
            if (going_.contains({object_kind::column, object.id, object.name})) return true;
            [[fallthrough]];
        default: return !object.is_whole() && going_whole_.contains(object.id);
    }
}

/// An identity column cannot do without its sequence.
void dropping::refuse_identity(dependent const& one) const {
    if (one.object.kind != object_kind::column_default || one.on.kind != object_kind::sequence) return;
    auto const table = session_.edit().now().table(one.object.id);
    if (table->columns[static_cast<std::size_t>(table->find_column(one.object.name))].generated ==
        schema::generation::none)
        return;
    std::string const column = "column " + one.object.name + " of table " + table->name;
    throw error(errc::dependent_objects_still_exist,
                "cannot drop " + description(one.on) + " because " + column + " requires it")
        .with_hint("You can drop " + column + " instead.");
}

// ---- how it goes ----

void dropping::execute(bool cascade) {
    adopt_older_defaults(session_);
    if (targets_.empty()) return;
    dropped_object const& first = targets_.front();  // DROP DATABASE drops the schemas of another one
    schema::catalog const& now = session_.edit().now();
    object_parts const parts(
        now, first.is_whole() ? schema::database_of(now, head_of_whole(now, first)) : session_.database);
    for (auto const& object : targets_) follow(parts, object);
    std::erase_if(dependents_, [&](dependent const& one) { return goes_unasked(one.object); });
    for (dependent const& one : dependents_) refuse_identity(one);
    if (!dependents_.empty() && !cascade) {
        std::string detail;
        for (auto const& [object, on] : dependents_)
            detail += (detail.empty() ? "" : "\n") + description(object) + " depends on " + description(on);
        std::string what = targets_.size() == 1 ? description(targets_.front()) : "desired object(s)";
        throw error(errc::dependent_objects_still_exist, "cannot drop " + what + " because other objects depend on " +
                                                             (targets_.size() == 1 ? "it" : "them"))
            .with_detail(std::move(detail))
            .with_hint("Use DROP ... CASCADE to drop the dependent objects too.");
    }
    if (!quiet_ && dependents_.size() == 1) {
        session_.note(severity::notice, sqlstate{"00000"},
                      "drop cascades to " + description(dependents_.front().object));
    } else if (!quiet_ && !dependents_.empty()) {
        std::string detail;
        for (auto const& [object, on] : dependents_)
            detail += (detail.empty() ? "" : "\n") + ("drop cascades to " + description(object));
        session_.note(severity::notice, sqlstate{"00000"},
                      "drop cascades to " + std::to_string(dependents_.size()) + " other objects", std::move(detail));
    }
    for (auto const& [object, on] : dependents_) {  // types belong to nobody, tables do
        if (object.kind == object_kind::column)
            require_relation_owner(session_, {schema::relation_type::table, object.id, 0});
    }
    for (bool const relations : {true, false}) {  // a column does not go while a view reads it
        for (auto one = dependents_.rbegin(); one != dependents_.rend(); ++one) {
            object_kind const kind = one->object.kind;
            if ((kind == object_kind::view || kind == object_kind::table || kind == object_kind::policy) == relations)
                remove(one->object);
        }
    }
    for (auto const& object : targets_) remove(object);
}

void dropping::remove(dropped_object const& object) {
    schema::catalog_edit& edit = session_.edit();
    switch (object.kind) {
        case object_kind::table: return remove_table(object.id);
        case object_kind::type:
            if (auto const type = edit.now().type(object.id)) {  // unless it went with its range or multirange
                if (type->range) edit.erase(schema::record_kind::type, type->range->partner_of(object.id));
                edit.erase(schema::record_kind::type, object.id);
            }
            return;
        case object_kind::sequence:
            if (!edit.now().sequence(object.id)) return;  // went with its table
            return edit.erase(schema::record_kind::sequence, object.id);
        case object_kind::schema:
            forget_default_privileges(session_, object.id);
            return edit.erase(schema::record_kind::schema, object.id);
        case object_kind::collation: {
            if (!edit.now().schema(object.id)) return;  // its schema was an earlier target
            schema::schema_descriptor home = *edit.now().schema(object.id);
            std::erase_if(home.collations, [&](auto const& one) { return one.name == object.name; });
            return edit.put(std::move(home));
        }
        case object_kind::index:  // unless it went with a column
            if (auto const found = edit.now().find_relation(edit.now().table(object.id)->schema, object.name))
                drop_index(session_, *found);
            return;
        case object_kind::policy: return remove_policy(session_, object.id, object.name);
        case object_kind::trigger: return remove_trigger(session_, object.id, object.name);
        case object_kind::cast: {
            schema::database_descriptor database = *edit.now().database(object.id);
            std::erase_if(database.casts, [&](auto const& cast) { return cast.id == id_of_part(object); });
            return edit.put(std::move(database));
        }
        case object_kind::extension: return remove_extension(session_, object);
        case object_kind::statistics: return remove_statistics(session_, id_of_part(object));
        case object_kind::attribute: return remove_attribute(session_, object.id, object.name);
        case object_kind::column: return remove_column(session_, object.id, object.name);
        case object_kind::foreign_key: return remove_foreign_key(session_, object.id, object.name);
        case object_kind::check: {
            session_.lock_for_definition(object.id);
            schema::table_descriptor table = *edit.now().table(object.id);
            std::erase_if(table.checks, [&](auto const& check) { return check.name == object.name; });
            return edit.put(std::move(table));
        }
        case object_kind::column_default: {
            schema::table_descriptor table = *edit.now().table(object.id);
            int const found = table.find_column(object.name);
            if (found < 0) return;  // the column went, too
            auto& column = table.columns[static_cast<std::size_t>(found)];
            column.default_expression.clear();
            column.sequence = 0;
            copy_domain(edit.now(), table, static_cast<std::size_t>(found));
            return edit.put(std::move(table));
        }
        case object_kind::domain_check: {
            auto const domain = edit.now().type(object.id);
            if (!domain) return;  // the domain went, too
            schema::type_descriptor next = *domain;
            std::erase_if(next.domain->checks, [&](auto const& check) { return check.name == object.name; });
            edit.put(std::move(next));
            return copy_domain_to_tables(session_, object.id);
        }
        default: return edit.erase(static_cast<schema::record_kind>(object.kind), object.id);
    }
}

void dropping::remove_table(schema::object_id id) {
    schema::catalog_edit& edit = session_.edit();
    auto table = edit.now().table(id);
    if (!table) return;
    session_.lock_for_definition(id);
    if (table->is_partitioned()) {
        for (schema::object_id const partition : table->children) remove_table(partition);
    }
    erase_all(session_, id);
    for (auto const& index : table->indexes) {
        if (!index.primary) erase_all(session_, index.id);
    }
    for (auto const& key : table->foreign_keys) {
        if (key.referenced_table != id) forget_reference(session_, key.referenced_table, id);
    }
    for (schema::object_id const parent : table->parents) remove_child(session_, parent, id);
    std::vector<schema::object_id> owned;
    for (auto const& [sequence_id, sequence] : edit.now().sequences()) {
        if (sequence->owner_table == id) owned.push_back(sequence_id);
    }
    for (schema::object_id sequence : owned) edit.erase(schema::record_kind::sequence, sequence);
    if (table->filled_by != 0) edit.erase(schema::record_kind::view, table->filled_by);
    for (auto const& policy : table->row_security.policies) remove_policy_conditions(session_, policy);
    edit.erase(schema::record_kind::table, id);
}

void remove_foreign_key(session_context& session, schema::object_id table_id, std::string_view name) {
    schema::catalog_edit& edit = session.edit();
    if (!edit.now().table(table_id)) return;
    session.lock_for_definition(table_id);
    each_attached_key(session, table_id, std::string(name),
                      [&](schema::object_id id, schema::foreign_key_descriptor const& own) {
                          remove_foreign_key(session, id, own.name);
                      });
    session.context().checks->drop_constraint(table_id, std::string(name));
    schema::table_descriptor table = *edit.now().table(table_id);
    std::vector<schema::object_id> targets;
    std::erase_if(table.foreign_keys, [&](schema::foreign_key_descriptor const& key) {
        if (key.name != name) return false;
        targets.push_back(key.referenced_table);
        return true;
    });
    std::erase_if(targets, [&](schema::object_id target) {
        return std::ranges::any_of(table.foreign_keys, [&](auto const& key) { return key.referenced_table == target; });
    });
    edit.put(std::move(table));
    for (schema::object_id target : targets) forget_reference(session, target, table_id);
}

void forget_reference(session_context& session, schema::object_id target, schema::object_id from) {
    schema::catalog_edit& edit = session.edit();
    auto table = edit.now().table(target);
    if (!table) return;
    schema::table_descriptor next = *table;
    std::erase(next.referenced_by, from);
    edit.put(std::move(next));
}

// ---- DROP ----

namespace {

struct kind_words {
    std::string_view removed_type, word, article;
    sqlstate missing;
};
constexpr kind_words kinds[] = {{"OBJECT_TABLE", "table", "a table", errc::undefined_table},
                                {"OBJECT_VIEW", "view", "a view", errc::undefined_table},
                                {"OBJECT_MATVIEW", "materialized view", "a materialized view", errc::undefined_table},
                                {"OBJECT_SEQUENCE", "sequence", "a sequence", errc::undefined_table},
                                {"OBJECT_INDEX", "index", "an index", errc::undefined_object}};

std::string_view word_of(schema::catalog const& now, schema::relation_reference found) {
    if (schema::is_materialized(now, found.id)) return "materialized view";
    switch (found.type) {
        case schema::relation_type::table: return "table";
        case schema::relation_type::view: return "view";
        case schema::relation_type::sequence: return "sequence";
        case schema::relation_type::index: return "index";
    }
    return {};
}

/// Who owns a schema may drop what is in it.
void require_right_to_drop(session_context& session, schema::relation_reference found) {
    schema::catalog const& now = session.edit().now();
    auto const object = guarded_relation(now, found);
    bool const is_in_own_schema =
        object && owns(now, session.role, guarded_object_of(now, *now.schema(object->schema)));
    if (!is_in_own_schema) require_relation_owner(session, found);
}

[[noreturn]] void refuse_constraint_index(schema::table_descriptor const& table,
                                          schema::index_descriptor const& index) {
    std::string constraint = "constraint " + index.name + " on table " + table.name;
    throw error(errc::dependent_objects_still_exist,
                "cannot drop index " + index.name + " because " + constraint + " requires it")
        .with_hint("You can drop " + constraint + " instead.");
}

void drop_index(session_context& session, schema::relation_reference found) {
    session.lock_for_definition(found.table);
    table_alteration(session, {}, found.table).remove_attached_indexes(found.id);
    schema::table_descriptor table = *session.edit().now().table(found.table);
    auto index =
        std::find_if(table.indexes.begin(), table.indexes.end(), [&](auto const& one) { return one.id == found.id; });
    // An exclusion constraint goes with the functions that it calls.
    if (index->constraint && !index->is_exclusion()) refuse_constraint_index(table, *index);
    require_no_reference(session, table, *index, "index " + index->name);
    erase_all(session, index->id);
    table.indexes.erase(index);
    session.edit().put(std::move(table));
}

}  // namespace

bool is_behind(schema::index_descriptor const& index, schema::table_descriptor const& table,
               schema::foreign_key_descriptor const& key) {
    if (key.referenced_table != table.id || !key.parent_key.empty()) return false;
    auto const* const behind = schema::target_index(table, key);
    return behind != nullptr && behind->id == index.id;
}

void require_no_reference(session_context& session, schema::table_descriptor const& table,
                          schema::index_descriptor const& index, std::string const& what) {
    for (schema::object_id id : table.referenced_by) {
        auto child = session.edit().now().table(id);
        if (!child) continue;
        for (auto const& key : child->foreign_keys) {
            if (!is_behind(index, table, key)) continue;
            throw error(errc::dependent_objects_still_exist,
                        "cannot drop " + what + " because other objects depend on it")
                .with_detail("constraint " + key.name + " on table " + child->name + " depends on " + what)
                .with_hint("Use DROP ... CASCADE to drop the dependent objects too.");
        }
    }
}

std::string drop(session_context& session, ast node, std::string_view) {
    std::string_view type = node.text("removeType");
    bool missing_ok = node.flag("missing_ok"), cascade = node.text("behavior") == "DROP_CASCADE";
    if (node.flag("concurrent") && session.current.block == block_state::block)
        throw error(errc::active_sql_transaction, "DROP INDEX CONCURRENTLY cannot run inside a transaction block");
    session.edit();
    dropping plan(session);
    if (type == "OBJECT_SCHEMA") {
        for (ast object : node.list("objects")) {
            std::string name(object.text("sval"));
            auto const* found = session.edit().now().find_schema(session.database, name);
            if (!found) {
                if (!missing_ok) throw error(errc::invalid_schema_name, "schema \"" + name + "\" does not exist");
                session.note(severity::notice, sqlstate{"00000"}, "schema \"" + name + "\" does not exist, skipping");
                continue;
            }
            if (found->database == 0) {
                throw error(errc::dependent_objects_still_exist,
                            "cannot drop schema " + name + " because it is required by the database system");
            }
            require_schema_owner(session, *found);
            plan.target({object_kind::schema, found->id, {}});
        }
        plan.execute(cascade);
        return "DROP SCHEMA";
    }
    if (type == "OBJECT_TYPE" || type == "OBJECT_DOMAIN") {
        bool const only_domains = type == "OBJECT_DOMAIN";
        for (ast object : node.list("objects")) {
            written_name const name = name_of(object.list("names"));
            if (auto const known = find_built_in_type(session.names(), name.schema, name.name)) {
                throw error(errc::dependent_objects_still_exist, "cannot drop type " + std::string(facts(*known).name) +
                                                                     " because it is required by the database system");
            }
            try {
                auto const found = type_named(session, object.list("names"), true);
                if (only_domains && !found->domain)
                    throw error(errc::wrong_object_type, "\"" + found->labels.name + "\" is not a domain");
                if (found->range && found->range->is_multirange) {
                    name_space const names = session.names();
                    throw error(errc::dependent_objects_still_exist,
                                "cannot drop type " + shown_name(names, *found) + " because type " +
                                    shown_name(names, *names.catalog->type(found->range->partner_of(found->id))) +
                                    " requires it");
                }
                plan.target({object_kind::type, found->id, {}});
            } catch (error const& missing) {
                if (!missing_ok ||
                    (missing.code != errc::undefined_object && missing.code != errc::invalid_schema_name))
                    throw;
                session.note(severity::notice, sqlstate{"00000"}, missing.message + ", skipping");
            }
        }
        plan.execute(cascade);
        return only_domains ? "DROP DOMAIN" : "DROP TYPE";
    }
    auto kind = std::find_if(std::begin(kinds), std::end(kinds),
                             [&](kind_words const& one) { return one.removed_type == type; });
    if (kind == std::end(kinds)) {
        if (missing_ok) {
            // There are no objects of the kinds that are not supported.
            session.note(severity::notice, sqlstate{"00000"}, "the object does not exist, skipping");
            return "DROP " + std::string(type.substr(std::min<std::size_t>(type.size(), 7)));
        }
        throw error(errc::feature_not_supported, "this kind of object is not supported").with_detail(std::string(type));
    }
    std::string word(kind->word);
    for (ast object : node.list("objects")) {
        written_name name = name_of(object.list("items"));
        auto found = find(session, name);
        if (!found || word_of(session.catalog(), *found) != kind->word) {
            if (found) {
                std::string actual(word_of(session.catalog(), *found));
                std::string upper = actual;
                for (char& c : upper) c = c == ' ' ? c : static_cast<char>(c - 32);
                throw error(errc::wrong_object_type, "\"" + name.name + "\" is not " + std::string(kind->article))
                    .with_hint("Use DROP " + upper + " to remove " + (actual == "index" ? "an " : "a ") + actual + ".");
            }
            bool no_schema = !name.schema.empty() && !session.names().find_schema(name.schema);
            std::string what = no_schema ? "schema \"" + name.schema + "\"" : word + " \"" + name.text() + "\"";
            if (!missing_ok)
                throw error(no_schema ? errc::invalid_schema_name : kind->missing, what + " does not exist");
            session.note(severity::notice, sqlstate{"00000"}, what + " does not exist, skipping");
            continue;
        }
        require_right_to_drop(session, *found);
        switch (found->type) {
            case schema::relation_type::table: {
                auto table = session.edit().now().table(found->id);
                refuse_system_objects(table->schema, table->name);
                session.lock_for_definition(found->id);
                plan.target({object_kind::table, found->id, {}});
                break;
            }
            case schema::relation_type::view:
                refuse_system_objects(session.edit().now().view(found->id)->schema, name.name);
                plan.target({object_kind::view, found->id, {}});
                break;
            case schema::relation_type::sequence: plan.target({object_kind::sequence, found->id, {}}); break;
            case schema::relation_type::index:
                for (auto const& index : session.edit().now().table(found->table)->indexes) {
                    if (index.id == found->id && index.parent_index != 0) {
                        auto const parent =
                            schema::partition_parent(session.edit().now(), *session.edit().now().table(found->table));
                        auto const above =
                            std::ranges::find(parent->indexes, index.parent_index, &schema::index_descriptor::id);
                        plan.refuse_attached({object_kind::index, found->table, index.name},
                                             {object_kind::index, parent->id, above->name});
                    }
                    if (index.id == found->id && index.is_exclusion())
                        refuse_constraint_index(*session.edit().now().table(found->table), index);
                }
                if (cascade) plan.target({object_kind::index, found->table, name.name});
                else drop_index(session, *found);
                break;
        }
    }
    plan.execute(cascade);
    std::string upper = word;
    for (char& c : upper) c = c == ' ' ? c : static_cast<char>(c - 32);
    return "DROP " + upper;
}

}  // namespace phantomdb::sql::ddl
