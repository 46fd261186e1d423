#include <phantomdb/database/catalog/catalog_text.hpp>
#include <phantomdb/database/catalog/quoting.hpp>
#include <phantomdb/schema/materialized.hpp>
#include <phantomdb/schema/statistics_objects.hpp>
#include <phantomdb/schema/target_index.hpp>
#include <phantomdb/sql/define/ddl.hpp>
#include <phantomdb/sql/define/domain.hpp>
#include <phantomdb/sql/define/drop.hpp>
#include <phantomdb/sql/define/enumeration.hpp>
#include <phantomdb/sql/define/extensions.hpp>
#include <phantomdb/sql/define/rows.hpp>
#include <phantomdb/sql/define/statistics.hpp>
#include <phantomdb/sql/parse/ast_walk.hpp>
#include <phantomdb/sql/parse/parser.hpp>
#include <phantomdb/sql/parse/types.hpp>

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

std::string dropping::description(dropped_object const& object) const {
    schema::catalog const& now = session_.edit().now();
    name_space names = session_.names();
    auto shown = [&](schema::object_id schema, std::string const& schema_name, std::string const& name) {
        bool visible = std::find(names.search_path.begin(), names.search_path.end(), schema) != names.search_path.end();
        return (visible ? std::string() : quote_name(schema_name) + ".") + quote_name(name);
    };
    auto table_name = [&](schema::object_id id) {
        auto table = now.table(id);
        return shown(table->schema, table->schema_name, table->name);
    };
    switch (object.kind) {
        case object_kind::table:
            return (schema::is_materialized(now, object.id) ? "materialized view " : "table ") + table_name(object.id);
        case object_kind::view: {
            auto view = now.view(object.id);
            return "view " + shown(view->schema, view->schema_name, view->name);
        }
        case object_kind::sequence: {
            auto sequence = now.sequence(object.id);
            return "sequence " + shown(sequence->schema, sequence->schema_name, sequence->name);
        }
        case object_kind::check:
        case object_kind::foreign_key: return "constraint " + object.name + " on table " + table_name(object.id);
        case object_kind::column_default:
            return "default value for column " + object.name + " of table " + table_name(object.id);
        case object_kind::schema: return "schema " + now.schema(object.id)->name;
        case object_kind::type:
            return "type " + format_type(names, {type_id::enumeration, static_cast<std::int32_t>(object.id)});
        case object_kind::column: return "column " + object.name + " of table " + table_name(object.id);
        case object_kind::domain_check: return "constraint " + object.name;
        case object_kind::statistics: {
            auto const statistics = schema::find_statistics(now, object.id);
            return "statistics object " +
                   shown(statistics->schema, now.schema(statistics->schema)->name, statistics->name);
        }
    }
    return {};
}

bool dropping::contains(dropped_object const& object) const {
    auto same = [&](dropped_object const& one) {
        return one.kind == object.kind && one.id == object.id && one.name == object.name;
    };
    return std::any_of(targets_.begin(), targets_.end(), same) ||
           std::any_of(dependents_.begin(), dependents_.end(), same);
}

namespace {

/// The query of a materialized view only goes with its table.
void widen_to_materialized(schema::catalog const& now, dropped_object& object) {
    auto const view = object.kind == object_kind::view ? now.view(object.id) : nullptr;
    if (view && view->fills != 0) object = {object_kind::table, view->fills, {}};
}

}  // namespace

void dropping::target(dropped_object object) {
    widen_to_materialized(session_.edit().now(), object);
    if (!contains(object)) targets_.push_back(std::move(object));
}

void dropping::depend(dropped_object object, dropped_object const& on) {
    widen_to_materialized(session_.edit().now(), object);
    if (contains(object)) return;
    lines_.push_back(description(object) + " depends on " + description(on));
    dependents_.push_back(object);
    follow(object);
}

// Finds the columns that count with a sequence, which goes with `object`.
void dropping::follow_sequence(schema::object_id sequence, dropped_object const& object) {
    for (auto const& [id, table] : session_.edit().now().tables()) {
        if (contains({object_kind::table, id, {}})) continue;
        for (auto const& column : table->columns) {
            if (column.dropped || column.sequence != sequence || column.default_of_domain) continue;
            if (column.generated != schema::generation::none) {
                throw error(errc::dependent_objects_still_exist, "cannot drop " + description(object) +
                                                                     " because column " + column.name + " of table " +
                                                                     table->name + " requires it")
                    .with_hint("You can drop column " + column.name + " of table " + table->name + " instead.");
            }
            depend({object_kind::column_default, id, column.name}, object);
        }
    }
    for (auto const& [id, type] : session_.edit().now().types()) {
        if (type->domain && type->domain->value.sequence == sequence) depend({object_kind::type, id, {}}, object);
    }
    follow_text(sequence, object);
}

/// Finds the domains whose defaults and conditions are among the texts that name something.
void dropping::follow_domains(dropped_object const& object, std::function<bool(std::string const&)> const& names_it) {
    schema::catalog const& now = session_.edit().now();
    for (auto const& [id, type] : now.types()) {
        if (!type->domain || contains({object_kind::type, id, {}})) continue;
        if (now.schema(type->schema)->database != session_.database) continue;
        if (names_it(type->domain->value.default_expression)) depend({object_kind::type, id, {}}, object);
        for (auto const& check : type->domain->checks) {
            if (names_it(check.expression)) depend({object_kind::domain_check, id, check.name}, object);
        }
    }
}

/// Finds the rules and views with constants that mean an object: see settled_text.hpp.
void dropping::follow_text(schema::object_id id_in_text, dropped_object const& object) {
    std::string const number = quote_text(std::to_string(id_in_text));
    auto const names_it = [&](std::string const& text) {
        return text.find(number + "::oid") != text.npos || text.find(number + "::reg") != text.npos;
    };
    for (auto const& [id, table] : session_.edit().now().tables()) {
        if (contains({object_kind::table, id, {}})) continue;
        for (auto const& column : table->columns) {
            if (column.dropped || column.default_of_domain || !names_it(column.default_expression)) continue;
            bool const is_computed = column.generated == schema::generation::always_stored;
            depend({is_computed ? object_kind::column : object_kind::column_default, id, column.name}, object);
        }
        for (auto const& check : table->checks) {
            if (!check.origin && names_it(check.expression)) depend({object_kind::check, id, check.name}, object);
        }
    }
    for (auto const& [id, view] : session_.edit().now().views()) {
        if (names_it(view->query)) depend({object_kind::view, id, {}}, object);
    }
    follow_domains(object, names_it);
}

// Finds the columns of a type, and the views that name it.
void dropping::follow_type(dropped_object const& object) {
    schema::catalog const& now = session_.edit().now();
    auto const is_of_type = [&](schema::column_descriptor const& column) {
        bool const is_label =
            is_enumerated(column.type.id) && static_cast<schema::object_id>(column.type.modifier) == object.id;
        return !column.dropped && (column.domain == object.id || (is_label && column.domain == 0));
    };
    for (auto const& [id, other] : now.types()) {
        if (!other->domain) continue;
        bool const is_over = other->domain->over == object.id;
        if (is_over || (other->domain->over == 0 && is_of_type(other->domain->value)))
            depend({object_kind::type, id, {}}, object);
    }
    schema::type_descriptor const& type = *now.type(object.id);
    std::string const full_name = quote_name(type.schema_name) + "." + quote_name(type.labels.name);
    auto const names_type = [&](std::string const& text) {  // definitions name types with their schemas
        auto const goes_on = [&](std::size_t place) {
            char const c = place < text.size() ? text[place] : ' ';
            return c == '_' || c == '$' || c == '.' || c == '"' || c == '\'' || (c & 0x80) != 0 ||
                   (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
        };
        for (std::size_t at = text.find(full_name); at != text.npos; at = text.find(full_name, at + 1)) {
            if (!goes_on(at - 1) && !goes_on(at + full_name.size())) return true;
        }
        return false;
    };
    schema::object_id const database = now.schema(type.schema)->database;
    auto const is_here = [&](schema::object_id place) {
        auto const home = now.schema(place);
        return home && home->database == database;
    };
    follow_domains(object, names_type);
    for (auto const& [id, table] : now.tables()) {
        if (!is_here(table->schema) || contains({object_kind::table, id, {}})) continue;
        for (auto const& column : table->columns) {
            bool const is_computed = column.generated == schema::generation::always_stored;
            if (is_of_type(column)) depend({object_kind::column, id, column.name}, object);
            else if (!column.dropped && !column.default_of_domain && names_type(column.default_expression))
                depend({is_computed ? object_kind::column : object_kind::column_default, id, column.name}, object);
        }
        for (auto const& check : table->checks) {
            if (!check.origin && names_type(check.expression)) depend({object_kind::check, id, check.name}, object);
        }
    }
    std::string const& name = type.labels.name;
    for (auto const& [id, view] : now.views()) {
        if (!is_here(view->schema)) continue;
        bool names_it = std::ranges::any_of(view->columns, is_of_type);
        if (!names_it && view->query.find(name) != std::string::npos) {
            parsed_script const query = parse(view->query);
            walk(query.statements().front().node, [&](std::string_view kind, boost::json::value const& part) {
                if (kind != "typeName") return;
                auto const parts = ast(&part).names("names");
                bool const is_elsewhere = parts.size() > 1 && parts[parts.size() - 2] != type.schema_name;
                names_it = names_it || (!parts.empty() && parts.back() == name && !is_elsewhere);
            });
        }
        if (names_it) depend({object_kind::view, id, {}}, object);
    }
}

// Finds what depends on an object.
void dropping::follow(dropped_object const& object) {
    schema::catalog const& now = session_.edit().now();
    switch (object.kind) {
        case object_kind::table: {
            auto table = now.table(object.id);
            for (schema::object_id id : table->referenced_by) {
                auto child = now.table(id);
                if (!child || id == object.id || contains({object_kind::table, id, {}})) continue;
                for (auto const& key : child->foreign_keys) {
                    if (key.referenced_table == object.id) depend({object_kind::foreign_key, id, key.name}, object);
                }
            }
            for (schema::object_id id : views_over(now, object.id)) depend({object_kind::view, id, {}}, object);
            for (auto const& [id, sequence] : now.sequences()) {
                if (sequence->owner_table == object.id) follow_sequence(id, object);
            }
            follow_text(object.id, object);
            break;
        }
        case object_kind::view:
            for (schema::object_id id : views_over(now, object.id)) depend({object_kind::view, id, {}}, object);
            follow_text(object.id, object);
            break;
        case object_kind::sequence: follow_sequence(object.id, object); break;
        case object_kind::schema:
            for (auto const& [id, table] : now.tables()) {
                if (table->schema == object.id) depend({object_kind::table, id, {}}, object);
                for (auto const& statistics : table->statistics) {
                    if (statistics.schema == object.id && !contains({object_kind::table, id, {}}))
                        depend({object_kind::statistics, statistics.id, {}}, object);
                }
            }
            for (auto const& [id, view] : now.views()) {
                if (view->schema == object.id) depend({object_kind::view, id, {}}, object);
            }
            for (auto const& [id, sequence] : now.sequences()) {
                bool goes_with_table =
                    sequence->owner_table != 0 && contains({object_kind::table, sequence->owner_table, {}});
                if (sequence->schema == object.id && !goes_with_table) depend({object_kind::sequence, id, {}}, object);
            }
            for (auto const& [id, type] : now.types()) {
                if (type->schema == object.id) depend({object_kind::type, id, {}}, object);
            }
            follow_text(object.id, object);
            break;
        case object_kind::type:
            follow_type(object);
            follow_text(object.id, object);
            follow_text(object.id + 1, object);  // its array
            break;
        case object_kind::column:
        case object_kind::check:
        case object_kind::foreign_key:
        case object_kind::column_default:
        case object_kind::statistics:
        case object_kind::domain_check: break;
    }
}

// ---- how it goes ----

void dropping::execute(bool cascade) {
    adopt_older_defaults(session_);
    auto const targets = targets_;
    for (auto const& object : targets) follow(object);
    if (!dependents_.empty() && !cascade) {
        std::string detail;
        for (auto const& line : lines_) detail += (detail.empty() ? "" : "\n") + line;
        std::string what = targets_.size() == 1 ? description(targets_.front()) : "desired object(s)";
        throw error(errc::dependent_objects_still_exist, "cannot drop " + what + " because other objects depend on " +
                                                             (targets_.size() == 1 ? "it" : "them"))
            .with_detail(std::move(detail))
            .with_hint("Use DROP ... CASCADE to drop the dependent objects too.");
    }
    if (!quiet_ && dependents_.size() == 1) {
        session_.note(severity::notice, sqlstate{"00000"}, "drop cascades to " + description(dependents_.front()));
    } else if (!quiet_ && !dependents_.empty()) {
        std::string detail;
        for (auto const& object : dependents_)
            detail += (detail.empty() ? "" : "\n") + ("drop cascades to " + description(object));
        session_.note(severity::notice, sqlstate{"00000"},
                      "drop cascades to " + std::to_string(dependents_.size()) + " other objects", std::move(detail));
    }
    for (auto const& object : dependents_) {  // types belong to nobody, tables do
        if (object.kind == object_kind::column)
            require_relation_owner(session_, {schema::relation_type::table, object.id, 0});
    }
    for (auto object = dependents_.rbegin(); object != dependents_.rend(); ++object) remove(*object);
    for (auto const& object : targets) remove(object);
}

void dropping::remove(dropped_object const& object) {
    schema::catalog_edit& edit = session_.edit();
    switch (object.kind) {
        case object_kind::table: return remove_table(object.id);
        case object_kind::view: return edit.erase(schema::record_kind::view, object.id);
        case object_kind::sequence:
            if (!edit.now().sequence(object.id)) return;  // went with its table
            return edit.erase(schema::record_kind::sequence, object.id);
        case object_kind::schema:
            forget_default_privileges(session_, object.id);
            return edit.erase(schema::record_kind::schema, object.id);
        case object_kind::type: return edit.erase(schema::record_kind::type, object.id);
        case object_kind::statistics: return remove_statistics(session_, object.id);
        case object_kind::column: return remove_column(session_, object.id, object.name);
        case object_kind::foreign_key: return remove_foreign_key(session_, object.id, object.name);
        case object_kind::check: {
            if (!edit.now().table(object.id)) return;  // the table went, too
            session_.lock_for_definition(object.id);
            schema::table_descriptor table = *edit.now().table(object.id);
            std::erase_if(table.checks, [&](auto const& check) { return check.name == object.name; });
            return edit.put(std::move(table));
        }
        case object_kind::column_default: {
            if (!edit.now().table(object.id)) return;  // the table went, too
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
    }
}

void dropping::remove_table(schema::object_id id) {
    schema::catalog_edit& edit = session_.edit();
    auto table = edit.now().table(id);
    if (!table) return;
    session_.lock_for_definition(id);
    erase_all(session_, id);
    for (auto const& index : table->indexes) {
        if (!index.primary) erase_all(session_, index.id);
    }
    for (auto const& key : table->foreign_keys) {
        if (key.referenced_table != id) forget_reference(session_, key.referenced_table, id);
    }
    std::vector<schema::object_id> owned;
    for (auto const& [sequence_id, sequence] : edit.now().sequences()) {
        if (sequence->owner_table == id) owned.push_back(sequence_id);
    }
    for (schema::object_id sequence : owned) edit.erase(schema::record_kind::sequence, sequence);
    if (table->filled_by != 0) edit.erase(schema::record_kind::view, table->filled_by);
    edit.erase(schema::record_kind::table, id);
}

void remove_foreign_key(session_core& session, schema::object_id table_id, std::string_view name) {
    schema::catalog_edit& edit = session.edit();
    if (!edit.now().table(table_id)) return;
    session.lock_for_definition(table_id);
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

void forget_reference(session_core& session, schema::object_id target, schema::object_id from) {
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
void require_right_to_drop(session_core& session, schema::relation_reference found) {
    schema::catalog const& now = session.edit().now();
    auto const object = guarded_relation(now, found);
    bool const is_in_own_schema =
        object && owns(now, session.role, guarded_object_of(now, *now.schema(object->schema)));
    if (!is_in_own_schema) require_relation_owner(session, found);
}

void drop_index(session_core& session, schema::relation_reference found) {
    session.lock_for_definition(found.table);
    schema::table_descriptor table = *session.edit().now().table(found.table);
    auto index =
        std::find_if(table.indexes.begin(), table.indexes.end(), [&](auto const& one) { return one.id == found.id; });
    if (index->constraint) {
        std::string constraint = "constraint " + index->name + " on table " + table.name;
        throw error(errc::dependent_objects_still_exist,
                    "cannot drop index " + index->name + " because " + constraint + " requires it")
            .with_hint("You can drop " + constraint + " instead.");
    }
    require_no_reference(session, table, *index, "index " + index->name);
    erase_all(session, index->id);
    table.indexes.erase(index);
    session.edit().put(std::move(table));
}

}  // namespace

bool is_behind(schema::index_descriptor const& index, schema::table_descriptor const& table,
               schema::foreign_key_descriptor const& key) {
    if (key.referenced_table != table.id) return false;
    auto const* const behind = schema::target_index(table, key);
    return behind != nullptr && behind->id == index.id;
}

void require_no_reference(session_core& session, schema::table_descriptor const& table,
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

std::string drop(session_core& session, ast node, std::string_view) {
    std::string_view type = node.text("removeType");
    bool missing_ok = node.flag("missing_ok"), cascade = node.text("behavior") == "DROP_CASCADE";
    if (node.flag("concurrent") && session.block == block_state::block)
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
            if (auto const known = find_type(name.name);
                known && (name.schema.empty() || name.schema == "pg_catalog")) {
                throw error(errc::dependent_objects_still_exist, "cannot drop type " + std::string(facts(*known).name) +
                                                                     " because it is required by the database system");
            }
            try {
                auto const found = type_named(session, object.list("names"), true);
                if (only_domains && !found->domain)
                    throw error(errc::wrong_object_type, "\"" + found->labels.name + "\" is not a domain");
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
    if (type == "OBJECT_EXTENSION") {
        for (ast object : node.list("objects")) {
            std::string const name(object.text("sval"));
            if (is_built_in_extension(name)) {
                session.note(severity::warning, errc::warning, "extension \"" + name + "\" is built in, and stays");
                continue;
            }
            if (!missing_ok) throw error(errc::undefined_object, "extension \"" + name + "\" does not exist");
            session.note(severity::notice, sqlstate{"00000"}, "extension \"" + name + "\" does not exist, skipping");
        }
        return "DROP EXTENSION";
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
            bool no_schema = !name.schema.empty() && !session.edit().now().find_schema(session.database, name.schema);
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
            case schema::relation_type::index: drop_index(session, *found); break;
        }
    }
    plan.execute(cascade);
    std::string upper = word;
    for (char& c : upper) c = c == ' ' ? c : static_cast<char>(c - 32);
    return "DROP " + upper;
}

}  // namespace phantomdb::sql::ddl
