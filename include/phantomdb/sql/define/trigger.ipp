/// @file Implements CREATE, ALTER, DROP and COMMENT of triggers, and ENABLE and DISABLE TRIGGER.
#pragma once

#include <phantomdb/catalog/routine_text.hpp>
#include <phantomdb/catalog/text_search_names.hpp>
#include <phantomdb/schema/view_triggers.hpp>
#include <phantomdb/sql/bind/settled_text.hpp>
#include <phantomdb/sql/define/partitions.hpp>
#include <phantomdb/sql/define/routine.hpp>
#include <phantomdb/sql/parse/ast_walk.hpp>
#include <phantomdb/sql/parse/source_text.hpp>
#include <phantomdb/sql/routine/bound_text.hpp>
#include <phantomdb/sql/session/core.hpp>

#include <algorithm>
#include <bit>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::sql::ddl {

namespace {

schema::trigger_descriptor* find_trigger(schema::table_descriptor& table, std::string_view name) {
    auto const place = std::ranges::find(table.triggers, name, &schema::trigger_descriptor::name);
    return place == table.triggers.end() ? nullptr : &*place;
}

schema::trigger_descriptor& named_trigger(schema::table_descriptor& table, std::string const& name) {
    if (auto* const trigger = find_trigger(table, name)) return *trigger;
    throw error(errc::undefined_object, "trigger \"" + name + "\" for table \"" + table.name + "\" does not exist");
}

error trigger_exists(schema::table_descriptor const& table, std::string const& name) {
    return {errc::duplicate_object, "trigger \"" + name + "\" for relation \"" + table.name + "\" already exists"};
}

void put_triggers(session_context& session, schema::table_descriptor table) {
    session.lock_for_definition(table.id);
    std::ranges::sort(table.triggers, {}, &schema::trigger_descriptor::name);
    if (!table.is_view) return session.edit().put(std::move(table));
    schema::view_descriptor view = *session.edit().now().view(table.id);
    view.triggers = std::move(table.triggers);
    session.edit().put(std::move(view));
}

schema::table_descriptor relation_with_triggers(session_context& session, written_name const& name) {
    auto const relation = find(session, name);
    auto const view = relation ? session.edit().now().view(relation->id) : nullptr;
    return view ? *schema::as_table(*view) : *table_named(session, name, {});
}

void check_view_trigger(std::string const& view, schema::trigger_descriptor const& trigger, ast node, bool is_instead) {
    auto const refuse_if = [&](bool is_wrong, char const* detail) {
        if (is_wrong) throw error(errc::wrong_object_type, "\"" + view + "\" is a view").with_detail(detail);
    };
    refuse_if(trigger.each_row && !is_instead, "Views cannot have row-level BEFORE or AFTER triggers.");
    refuse_if(trigger.is_for(schema::trigger_event::truncate), "Views cannot have TRUNCATE triggers.");
    if (is_instead && !trigger.each_row)
        throw error(errc::feature_not_supported, "INSTEAD OF triggers must be FOR EACH ROW");
    if (node.has("whenClause"))
        throw error(errc::feature_not_supported, std::string(is_instead ? "INSTEAD OF triggers" : "triggers on views") +
                                                     " cannot have WHEN conditions");
    if (is_instead && node.has("columns"))
        throw error(errc::feature_not_supported, "INSTEAD OF triggers cannot have column lists");
    refuse_if(node.has("transitionRels"), "Triggers on views cannot have transition tables.");
}

/// Applies a change to the copies of a trigger in all partitions.
void change_attached_triggers(session_context& session, schema::object_id id, schema::object_id trigger,
                              function_ref<void(schema::table_descriptor&, schema::trigger_descriptor&)> change) {
    each_attached_trigger(session, id, trigger,
                          [&](schema::object_id partition, schema::trigger_descriptor const& own) {
                              schema::table_descriptor table = *session.edit().now().table(partition);
                              change(table, named_trigger(table, own.name));
                              put_triggers(session, std::move(table));
                              change_attached_triggers(session, partition, own.id, change);
                          });
}

void remove_attached_triggers(session_context& session, schema::object_id id, schema::object_id trigger) {
    each_attached_trigger(session, id, trigger,
                          [&](schema::object_id partition, schema::trigger_descriptor const& own) {
                              remove_trigger(session, partition, own.name);
                          });
}

/// The text of WHEN, as the catalog keeps it.
std::string trigger_condition(session_context& session, schema::table_descriptor const& table,
                              schema::trigger_descriptor const& trigger, ast node, std::string_view text) {
    refuse_subqueries(node["whenClause"], text, "trigger WHEN condition");
    walk(node["whenClause"], [&](std::string_view kind, boost::json::value const& fields) {
        if (kind != "ColumnRef") return;
        auto const refuse = [&](char const* message) {
            throw error(errc::invalid_object_definition, message).at(character_position(text, ast(&fields).location()));
        };
        auto const parts = ast(&fields).names("fields");
        if (!trigger.each_row) refuse("statement trigger's WHEN condition cannot reference column values");
        if (parts[0] == "old" && trigger.is_for(schema::trigger_event::insert))
            refuse("INSERT trigger's WHEN condition cannot reference OLD values");
        if (parts[0] == "new" && trigger.is_for(schema::trigger_event::erase))
            refuse("DELETE trigger's WHEN condition cannot reference NEW values");
        for (schema::column_descriptor const& column : table.columns) {
            bool const is_meant = parts.size() == 1 || parts[1].empty() || parts[1] == column.name;
            if (parts[0] == "new" && trigger.before && is_meant && !column.dropped &&
                column.generated == schema::generation::always_stored)
                refuse("BEFORE trigger's WHEN condition cannot reference NEW generated columns");
        }
    });
    std::string const condition(
        without_parentheses(parenthesized(text, after_word(text, place_of(node["relation"]), "when"))));
    std::string const before = "SELECT WHERE (", query = before + condition + "\n)";
    parsed_script const script = parse(query);
    text_edits edits;
    bound_statement const bound = bind_over_trigger_rows(session, script, table.id, false);
    settle_constants(bound, query, edits);
    settle_operators(bound, query, edits);
    settle_types(session, script.statements().front().node, query, edits);
    return edits.apply(query, before.size(), before.size() + condition.size());
}

schema::object_id trigger_function(session_context& session, written_name const& name) {
    schema::catalog const& now = session.edit().now();
    for (shared_routine const& entry : routines_named(session.names(), name.schema, name.name)) {
        if (std::ranges::any_of(entry->parameters, &schema::routine_parameter::is_input)) continue;
        require_any_right(now, session.role, guarded_object_of(now, *entry), schema::rights::execute);
        if (entry->result.pseudo != schema::pseudo_type::trigger)
            throw error(errc::invalid_object_definition, "function " + name.text() + " must return type trigger");
        return entry->id;
    }
    for (schema::object_id const id : built_in_trigger_ids) {
        if (name.name == built_in_trigger_name(id) && (name.schema.empty() || name.schema == "pg_catalog")) return id;
    }
    throw error(errc::undefined_function, "function " + name.text() + "() does not exist");
}

void add_transition_table(schema::trigger_descriptor& trigger, ast written, bool has_columns) {
    auto const invalid = [](std::string message) { return error(errc::invalid_object_definition, std::move(message)); };
    auto const unsupported = [](char const* message) { return error(errc::feature_not_supported, message); };
    if (!written.flag("isTable"))
        throw unsupported("ROW variable naming in the REFERENCING clause is not supported")
            .with_hint("Use OLD TABLE or NEW TABLE for naming transition tables.");
    if (trigger.before) throw invalid("transition table name can only be specified for an AFTER trigger");
    if (trigger.is_for(schema::trigger_event::truncate))
        throw unsupported("TRUNCATE triggers with transition tables are not supported");
    if (!std::has_single_bit(trigger.events))
        throw unsupported("transition tables cannot be specified for triggers with more than one event");
    if (has_columns) throw unsupported("transition tables cannot be specified for triggers with column lists");
    bool const is_new = written.flag("isNew");
    if (trigger.is_for(is_new ? schema::trigger_event::erase : schema::trigger_event::insert))
        throw invalid(is_new ? "NEW TABLE can only be specified for an INSERT or UPDATE trigger"
                             : "OLD TABLE can only be specified for a DELETE or UPDATE trigger");
    std::string& name = is_new ? trigger.new_table : trigger.old_table;
    if (!name.empty()) throw invalid(std::string(is_new ? "NEW" : "OLD") + " TABLE cannot be specified multiple times");
    name = written.text("name");
    if (trigger.old_table == trigger.new_table) throw invalid("OLD TABLE name and NEW TABLE name cannot be the same");
}

void create_trigger(session_context& session, ast node, std::string_view text) {
    constexpr std::int64_t before = 2, instead = 64;
    schema::catalog const& now = session.edit().now();
    written_name const name = name_of(node["relation"]);
    schema::table_descriptor table = relation_with_triggers(session, name);
    refuse_system_objects(table.schema, table.name);
    require_any_right(now, session.role,
                      table.is_view ? guarded_object_of(now, *now.view(table.id)) : guarded_object_of(now, table),
                      schema::rights::trigger);
    if (node.number("timing") == instead && !table.is_view)
        throw error(errc::wrong_object_type, "\"" + table.name + "\" is a table")
            .with_detail("Tables cannot have INSTEAD OF triggers.");
    if (node.has("constrrel"))
        throw error(errc::feature_not_supported, "FROM of a constraint trigger is not supported");

    schema::trigger_descriptor trigger;
    trigger.name = node.text("trigname");
    trigger.events = static_cast<std::uint8_t>(node.number("events"));
    trigger.before = (node.number("timing") & (before | instead)) != 0;
    trigger.each_row = node.flag("row");
    trigger.constraint = node.flag("isconstraint");
    trigger.deferrable = node.flag("deferrable");
    trigger.initially_deferred = node.flag("initdeferred");
    if (table.is_view) check_view_trigger(table.name, trigger, node, node.number("timing") == instead);
    if (trigger.each_row && trigger.is_for(schema::trigger_event::truncate))
        throw error(errc::feature_not_supported, "TRUNCATE FOR EACH ROW triggers are not supported");
    for (ast transition : node.list("transitionRels")) add_transition_table(trigger, transition, node.has("columns"));
    if (node.has("whenClause")) trigger.condition = trigger_condition(session, table, trigger, node, text);
    trigger.routine = trigger_function(session, name_of(node.list("funcname")));
    for (std::string_view const argument : node.names("args")) trigger.arguments.emplace_back(argument);
    for (std::string_view const column : node.names("columns")) {
        trigger.columns.push_back(column_named(table, column));
        if (std::ranges::count(trigger.columns, trigger.columns.back()) > 1)
            throw error(errc::duplicate_column, "column \"" + std::string(column) + "\" specified more than once");
    }
    if (auto* const known = find_trigger(table, trigger.name)) {
        if (!node.flag("replace") || known->constraint || known->parent_trigger != 0)
            throw trigger_exists(table, trigger.name);
        if (!trigger.each_row) remove_attached_triggers(session, table.id, known->id);
        trigger.id = known->id, trigger.comment = known->comment;
        *known = trigger;
    } else {
        trigger.id = session.new_id();
        table.triggers.push_back(trigger);
    }
    session.lock_for_definition(table.id);
    if (table.is_partitioned()) pass_trigger_down(session, table.id, trigger, node.flag("replace"));
    put_triggers(session, std::move(table));
}

/// DROP, COMMENT and RENAME.
void change_trigger(session_context& session, ast node) {
    session.edit();
    written_name relation;
    std::string name(node.text("subname"));
    if (node.is("RenameStmt")) {
        relation = name_of(node["relation"]);
    } else {
        auto const parts = (node.is("DropStmt") ? node.list("objects").front() : node["object"]).names("items");
        name = parts.back();
        relation.name = parts[parts.size() - 2];
        if (parts.size() > 2) relation.schema = parts[parts.size() - 3];
    }
    if (node.flag("missing_ok")) {
        auto const there = find(session, relation);
        auto const home = there ? schema::table_or_view(session.edit().now(), there->id) : nullptr;
        if (!home || std::ranges::count(home->triggers, name, &schema::trigger_descriptor::name) == 0)
            return session.note(severity::notice, {},
                                (there ? "trigger \"" + name + "\" for " : "") + "relation \"" + relation.text() +
                                    "\" does not exist, skipping");
    }
    schema::table_descriptor table = relation_with_triggers(session, relation);
    schema::trigger_descriptor& trigger = named_trigger(table, name);
    require_relation_owner(session,
                           {table.is_view ? schema::relation_type::view : schema::relation_type::table, table.id, 0},
                           node.is("RenameStmt") ? "table" : "relation");
    if (trigger.parent_trigger != 0 && node.is("RenameStmt"))
        throw error(errc::feature_not_supported,
                    "cannot rename trigger \"" + name + "\" on table \"" + table.name + "\"");
    if (trigger.parent_trigger != 0 && node.is("DropStmt")) {
        dropping(session).refuse_attached({object_kind::trigger, table.id, name},
                                          {object_kind::trigger, table.parents.front(), name});
    }
    if (node.is("DropStmt")) return remove_trigger(session, table.id, name);
    std::string const new_name(node.text("newname"));
    auto const set_name = [&](schema::table_descriptor& owner, schema::trigger_descriptor& own) {
        if (new_name != name && find_trigger(owner, new_name)) throw trigger_exists(owner, new_name);
        own.name = new_name;
    };
    if (node.is("CommentStmt")) {
        trigger.comment = node.text("comment");
    } else {
        set_name(table, trigger);
        change_attached_triggers(session, table.id, trigger.id, set_name);
    }
    put_triggers(session, std::move(table));
}

bool trigger_names_column(schema::table_descriptor const& table, schema::trigger_descriptor const& trigger,
                          std::string const& column) {
    if (std::ranges::count(trigger.columns, table.find_column(column)) > 0) return true;
    return !trigger.condition.empty() &&
           std::ranges::count(referenced_columns(parse_expression(trigger.condition).root), column) > 0;
}

}  // namespace

bound_statement bind_over_trigger_rows(session_context& session, parsed_script const& query, schema::object_id table,
                                       bool is_stored) {
    auto const code = pl::compile_condition(session, "true", table);
    code->is_definition = is_stored;
    pl::bound_text rows(*code, code->texts.front(),
                        std::vector(code->variables.size(), code->variables[pl::program::new_row].shape));
    bind_context context = session.binding();
    context.variables = &rows;
    try {
        return sql::bind(query.statements().front().node, query.text(), context);
    } catch (error& wrong) {
        wrong.position = 0;
        throw;
    }
}

std::string define_trigger(session_context& session, ast node, std::string_view text) {
    if (node.is("CreateTrigStmt")) return create_trigger(session, node, text), "CREATE TRIGGER";
    change_trigger(session, node);
    return node.is("DropStmt") ? "DROP TRIGGER" : node.is("CommentStmt") ? "COMMENT" : "ALTER TRIGGER";
}

bool switch_triggers(session_context& session, schema::object_id id, ast command, bool only) {
    std::string_view const what = command.text("subtype");
    if (what.find("Trig") == what.npos) return false;
    char const state = what.starts_with("AT_Disable")   ? 'D'
                       : what == "AT_EnableAlwaysTrig"  ? 'A'
                       : what == "AT_EnableReplicaTrig" ? 'R'
                                                        : 'O';
    schema::table_descriptor table = *session.edit().now().table(id);
    auto const set_state = [&](schema::trigger_descriptor& trigger) {
        trigger.enabled = state;
        if (!only) change_attached_triggers(session, id, trigger.id, [&](auto&, auto& own) { own.enabled = state; });
    };
    if (command.has("name")) set_state(named_trigger(table, std::string(command.text("name"))));
    else std::ranges::for_each(table.triggers, set_state);
    if (!table.triggers.empty()) put_triggers(session, std::move(table));
    return true;
}

void remove_trigger(session_context& session, schema::object_id id, std::string const& name) {
    auto const before = schema::table_or_view(session.edit().now(), id);
    if (!before) return;  // the table went, too
    schema::table_descriptor table = *before;
    if (auto const* const trigger = find_trigger(table, name)) remove_attached_triggers(session, id, trigger->id);
    std::erase_if(table.triggers, [&](auto const& trigger) { return trigger.name == name; });
    put_triggers(session, std::move(table));
}

void drop_triggers_on_column(session_context& session, schema::object_id id, std::string const& column, bool cascade) {
    auto const table = session.edit().now().table(id);
    dropping const plan(session);
    for (schema::trigger_descriptor const& trigger : table->triggers) {
        if (!trigger_names_column(*table, trigger, column)) continue;
        std::string const what = plan.description({object_kind::column, id, column}),
                          dependent = plan.description({object_kind::trigger, id, trigger.name});
        if (!cascade)
            throw error(errc::dependent_objects_still_exist,
                        "cannot drop " + what + " because other objects depend on it")
                .with_detail(dependent + " depends on " + what)
                .with_hint("Use DROP ... CASCADE to drop the dependent objects too.");
        session.note(severity::notice, {}, "drop cascades to " + dependent);
        remove_trigger(session, id, trigger.name);
    }
}

void refuse_triggers_on_column(schema::table_descriptor const& table, std::string const& column) {
    for (schema::trigger_descriptor const& trigger : table.triggers) {
        if (trigger_names_column(table, trigger, column))
            throw error(errc::feature_not_supported, "cannot alter type of a column used in a trigger definition")
                .with_detail("trigger " + trigger.name + " on table " + table.name + " depends on column \"" + column +
                             "\"");
    }
}

}  // namespace phantomdb::sql::ddl
