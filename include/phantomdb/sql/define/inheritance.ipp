/// @file Defines what sql/define/inheritance.hpp declares.
#pragma once

#include <phantomdb/env/stack_left.hpp>
#include <phantomdb/schema/temporary_schema.hpp>
#include <phantomdb/sql/define/definition_text.hpp>
#include <phantomdb/sql/define/inheritance.hpp>
#include <phantomdb/sql/define/partition_rules.hpp>
#include <phantomdb/sql/define/rows.hpp>
#include <phantomdb/sql/define/temporary.hpp>

#include <algorithm>

namespace phantomdb::sql::ddl {

namespace {

void require_same_persistence(session_context& session, schema::table_descriptor const& parent,
                              schema::table_descriptor const& child) {
    if (schema::is_temporary(parent) && !schema::is_temporary(child))
        throw error(errc::wrong_object_type, "cannot inherit from temporary relation \"" + parent.name + "\"");
    if (schema::is_temporary(child) && !schema::is_temporary(parent)) {
        throw error(errc::feature_not_supported,
                    "a temporary table cannot inherit from permanent table \"" + parent.name + "\"")
            .with_hint("Use LIKE to copy its columns.");
    }
    refuse_other_sessions_table(session, parent);
}

void require_columns_of_parent(session_context const& session, schema::table_descriptor const& child,
                               schema::table_descriptor const& parent) {
    for (schema::column_descriptor const& wanted : parent.columns) {
        if (wanted.dropped) continue;
        std::string const column = "column \"" + wanted.name + "\"";
        int const ordinal = child.find_column(wanted.name);
        if (ordinal < 0) throw error(errc::datatype_mismatch, "child table is missing " + column);
        schema::column_descriptor const& own = child.columns[static_cast<std::size_t>(ordinal)];
        require_matching_column(child, own, wanted);
        if (wanted.not_null && !own.not_null)
            throw error(errc::datatype_mismatch, column + " in child table must be marked NOT NULL");
        if (wanted.generated != schema::generation::always_stored) continue;
        if (own.generated != schema::generation::always_stored)
            throw error(errc::datatype_mismatch, column + " in child table must be a generated column");
        if (!is_same_stored_text(session, &child, own.default_expression, wanted.default_expression))
            throw error(errc::datatype_mismatch, column + " in child table has a conflicting generation expression");
    }
}

/// 42P17 where the child's own check promises less than that of its parent. `kind` is PostgreSQL's word for the child.
void require_as_strict(schema::table_descriptor const& child, schema::check_descriptor const& own,
                       schema::check_descriptor const& of_parent, std::string const& kind) {
    if (!own.no_inherit && (own.validated || !of_parent.validated)) return;
    throw error(errc::invalid_object_definition, "constraint \"" + own.name + "\" conflicts with " +
                                                     (own.no_inherit ? "non-inherited" : "NOT VALID") +
                                                     " constraint on " + kind + " \"" + child.name + "\"");
}

void require_checks_of_parent(session_context const& session, schema::table_descriptor const& child,
                              schema::table_descriptor const& parent) {
    for (schema::check_descriptor const& wanted : parent.checks) {
        if (!schema::is_inheritable(wanted)) continue;
        auto const* const own = schema::find_check(child, wanted.name);
        if (own == nullptr)
            throw error(errc::datatype_mismatch, "child table is missing constraint \"" + wanted.name + "\"");
        if (!is_same_stored_text(session, &child, own->expression, wanted.expression)) {
            throw error(errc::datatype_mismatch, "child table \"" + child.name +
                                                     "\" has different definition for check constraint \"" +
                                                     wanted.name + "\"");
        }
        require_as_strict(child, *own, wanted, "child table");
    }
}

std::vector<schema::object_id> locked_for_owner(session_context& session, std::vector<schema::object_id> tables) {
    for (schema::object_id const id : tables) {
        session.cancel.check();
        require_relation_owner(session, {schema::relation_type::table, id, 0});
        session.lock_for_definition(id);
    }
    return tables;
}

/// Returns false where the child has had the check, and so its own children have it.
bool give_check(session_context& session, schema::object_id id, schema::check_descriptor const& of_parent) {
    schema::table_descriptor child = *session.edit().now().table(id);
    std::string const& name = of_parent.name;
    auto const* const own = schema::find_check(child, name);
    if (own != nullptr && is_same_stored_text(session, &child, own->expression, of_parent.expression)) {
        require_as_strict(child, *own, of_parent, "relation");
        if (child.is_partition()) {
            std::ranges::find(child.checks, name, &schema::check_descriptor::name)->is_local = false;
            session.edit().put(child);
        }
        session.note(severity::notice, sqlstate{"00000"},
                     "merging constraint \"" + name + "\" with inherited definition");
        return false;
    }
    auto const is_key = [&](schema::index_descriptor const& index) { return index.constraint && index.name == name; };
    if (own != nullptr || std::ranges::any_of(child.indexes, is_key) ||
        std::ranges::count(child.foreign_keys, name, &schema::foreign_key_descriptor::name) > 0) {
        throw error(errc::duplicate_object,
                    "constraint \"" + name + "\" for relation \"" + child.name + "\" already exists");
    }
    child.checks.push_back(inherited_check(of_parent));
    session.edit().put(child);
    session.finish_edit();
    if (of_parent.validated) verify_check(session, child, child.checks.back());
    return true;
}

}  // namespace

std::shared_ptr<schema::table_descriptor const> parent_named(session_context& session, ast range,
                                                             schema::table_descriptor const& child) {
    written_name const name = name_of(range);
    schema::catalog const& now = session.edit().now();
    auto const found = find(session, name);
    if (!found) throw error(errc::undefined_table, "relation \"" + name.text() + "\" does not exist");
    auto const parent = found->type == schema::relation_type::table ? now.table(found->id) : nullptr;
    if (!parent || parent->filled_by != 0)
        throw error(errc::wrong_object_type,
                    "inherited relation \"" + name.name + "\" is not a table or foreign table");
    if (parent->is_partitioned() || parent->is_partition()) {
        throw error(errc::wrong_object_type, std::string("cannot inherit from ") +
                                                 (parent->is_partitioned() ? "partitioned table \"" : "partition \"") +
                                                 parent->name + "\"");
    }
    if (std::ranges::count(child.parents, parent->id) > 0)
        throw error(errc::duplicate_table, "relation \"" + parent->name + "\" would be inherited from more than once");
    refuse_system_objects(parent->schema, parent->name);
    require_same_persistence(session, *parent, child);
    require_relation_owner(session, *found);
    session.lock_for_definition(parent->id);
    return parent;
}

void add_child(session_context& session, schema::object_id parent, schema::object_id child) {
    schema::table_descriptor next = *session.edit().now().table(parent);
    next.children.insert(std::ranges::lower_bound(next.children, child), child);
    session.edit().put(std::move(next));
}

void remove_child(session_context& session, schema::object_id parent, schema::object_id child) {
    if (!session.edit().now().table(parent)) return;  // dropped by the same statement
    session.lock_for_definition(parent);
    schema::table_descriptor next = *session.edit().now().table(parent);
    std::erase(next.children, child);
    session.edit().put(std::move(next));
}

void require_definition_of_parent(session_context const& session, schema::table_descriptor const& child,
                                  schema::table_descriptor const& parent) {
    require_columns_of_parent(session, child, parent);
    require_checks_of_parent(session, child, parent);
}

void attach_to_parent(session_context& session, schema::object_id id, ast range) {
    schema::table_descriptor child = *session.edit().now().table(id);
    auto const parent = parent_named(session, range, child);
    auto const descendants = schema::descendants_of(session.edit().now(), child);
    if (parent->id == id || std::ranges::count(descendants, parent) > 0) {
        throw error(errc::duplicate_table, "circular inheritance not allowed")
            .with_detail("\"" + parent->name + "\" is already a child of \"" + child.name + "\".");
    }
    // Else two transactions could each close one half of a circle.
    for (auto const& descendant : descendants) session.lock_for_definition(descendant->id);
    require_definition_of_parent(session, child, *parent);
    child.parents.push_back(parent->id);
    session.edit().put(std::move(child));
    add_child(session, parent->id, id);
}

void detach_from_parent(session_context& session, schema::object_id id, ast range) {
    schema::table_descriptor child = *session.edit().now().table(id);
    auto const parent = table_named(session, name_of(range), {});
    if (std::erase(child.parents, parent->id) == 0) {
        throw error(errc::undefined_table,
                    "relation \"" + parent->name + "\" is not a parent of relation \"" + child.name + "\"");
    }
    session.edit().put(std::move(child));
    remove_child(session, parent->id, id);
    adopt_orphans(session, id);
}

void adopt_orphans(session_context& session, schema::object_id id) {
    schema::catalog const& now = session.edit().now();
    schema::table_descriptor table = *now.table(id);
    for (auto& column : table.columns) column.is_local |= schema::parents_with_column(now, table, column.name) == 0;
    for (auto& check : table.checks) check.is_local |= schema::parents_with_check(now, table, check.name) == 0;
    session.edit().put(std::move(table));
}

std::vector<schema::object_id> lock_children(session_context& session, schema::object_id table) {
    if (!session.edit().now().table(table)->children.empty()) require_stack_for_children();
    return locked_for_owner(session, session.edit().now().table(table)->children);
}

std::vector<schema::object_id> lock_descendants(session_context& session, schema::object_id table) {
    schema::catalog const& now = session.edit().now();
    std::vector<schema::object_id> ids;
    for (auto const& descendant : schema::descendants_of(now, *now.table(table))) ids.push_back(descendant->id);
    return locked_for_owner(session, std::move(ids));
}

std::shared_ptr<schema::table_descriptor const> heir_of_others(schema::catalog const& catalog, schema::object_id table,
                                                               std::vector<schema::object_id> const& descendants,
                                                               std::string_view name, bool is_check) {
    for (schema::object_id const id : descendants) {
        schema::table_descriptor outsiders;
        outsiders.parents = catalog.table(id)->parents;
        std::erase_if(outsiders.parents, [&](schema::object_id parent) {
            return parent == table || std::ranges::count(descendants, parent) > 0;
        });
        if ((is_check ? schema::parents_with_check : schema::parents_with_column)(catalog, outsiders, name) > 0)
            return catalog.table(id);
    }
    return nullptr;
}

void require_stack_for_children() {
    constexpr std::size_t reserve = 128 * 1024;
    if (stack_left() < reserve) {
        throw error(errc::statement_too_complex, "stack depth limit exceeded")
            .with_hint("Tables inherit through too many generations. Begin with the youngest.");
    }
}

void refuse_breaking_inheritance(session_context& session, schema::object_id id, ast command, bool only) {
    schema::catalog const& now = session.edit().now();
    auto const table = now.table(id);
    refuse_breaking_partitions(now, *table, command, only);
    if (table->parents.empty() && table->children.empty()) return;
    std::string_view const what = command.text("subtype");
    std::string const name(command.text("name")), quoted = "\"" + name + "\"";
    ast const definition = command["def"];
    bool const skips_children = only && !table->children.empty();
    bool const is_inherited = schema::parents_with_column(now, *table, name) > 0;
    auto const refuse_if = [](bool holds, std::string const& message) {
        if (holds) throw error(errc::invalid_table_definition, message);
    };
    if (what == "AT_AddColumn" && table->find_column(definition.text("colname")) < 0) {
        auto const is_identity = [](ast constraint) { return constraint.text("contype") == "CONSTR_IDENTITY"; };
        refuse_if(!only && !table->children.empty() && std::ranges::any_of(definition.list("constraints"), is_identity),
                  "cannot recursively add identity column to table that has child tables");
        refuse_if(skips_children, "column must be added to child tables too");
    } else if (what == "AT_DropColumn") {
        refuse_if(is_inherited, "cannot drop inherited column " + quoted);
    } else if (what == "AT_AlterColumnType" && table->find_column(name) >= 0) {
        refuse_if(is_inherited, "cannot alter inherited column " + quoted);
        refuse_if(skips_children, "type of inherited column " + quoted + " must be changed in child tables too");
        if (auto const heir = heir_of_others(now, id, lock_descendants(session, id), name, false))
            refuse_if(true, "cannot alter inherited column " + quoted + " of relation \"" + heir->name + "\"");
    } else if (what == "AT_DropExpression") {
        if (skips_children)
            throw error(errc::feature_not_supported,
                        "ALTER TABLE / DROP EXPRESSION must be applied to child tables too");
        refuse_if(is_inherited, "cannot drop generation expression from inherited column");
    } else if (what == "AT_AddConstraint") {
        refuse_if(skips_children && definition.text("contype") == "CONSTR_CHECK" && !definition.flag("is_no_inherit"),
                  "constraint must be added to child tables too");
    } else if (what == "AT_DropConstraint") {
        refuse_if(schema::parents_with_check(now, *table, name) > 0,
                  "cannot drop inherited constraint " + quoted + " of relation \"" + table->name + "\"");
    } else if (what == "AT_ValidateConstraint") {
        auto const* const check = schema::find_check(*table, name);
        refuse_if(skips_children && check != nullptr && !check->validated && !check->no_inherit,
                  "constraint must be validated on child tables too");
    }
}

bool is_repeated_for_descendants(schema::table_descriptor const& table, ast command) {
    std::string_view const what = command.text("subtype");
    if (what == "AT_ValidateConstraint") {
        auto const* const check = schema::find_check(table, command.text("name"));
        return check != nullptr && schema::is_inheritable(*check);
    }
    return what == "AT_ColumnDefault" || what == "AT_SetNotNull" || what == "AT_DropNotNull" ||
           what == "AT_AlterColumnType" || what == "AT_DropExpression";
}

bool has_same_type(schema::column_descriptor const& a, schema::column_descriptor const& b) {
    return a.type == b.type && a.domain == b.domain;
}

void require_matching_column(schema::table_descriptor const& child, schema::column_descriptor const& own,
                             schema::column_descriptor const& of_parent) {
    bool const same_type = has_same_type(own, of_parent);
    if (same_type && own.collation.id == of_parent.collation.id) return;
    throw error(same_type ? sqlstate{"42P21"} : errc::datatype_mismatch,
                "child table \"" + child.name + "\" has different " + (same_type ? "collation" : "type") +
                    " for column \"" + own.name + "\"");
}

bool is_same_stored_text(session_context const& session, schema::table_descriptor const* table, std::string const& a,
                         std::string const& b) {
    if (a == b) return true;
    auto const spelled = spelled_expressions(session, a, {table, nullptr}, false);
    return spelled && spelled == spelled_expressions(session, b, {table, nullptr}, false);
}

schema::check_descriptor inherited_check(schema::check_descriptor check) {
    check.is_local = false;
    check.comment.clear();
    return check;
}

void pass_check_down(session_context& session, schema::object_id table, std::string const& name) {
    schema::check_descriptor const check = *schema::find_check(*session.edit().now().table(table), name);
    std::vector<schema::object_id> givers{table};
    for (std::size_t i = 0; i < givers.size(); ++i) {
        for (schema::object_id const child : lock_children(session, givers[i])) {
            if (give_check(session, child, check)) givers.push_back(child);
        }
    }
}

}  // namespace phantomdb::sql::ddl
