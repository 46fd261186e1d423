/// @file Defines what sql/define/policy.hpp declares.
#pragma once

#include <phantomdb/sql/define/policy.hpp>
#include <phantomdb/sql/parse/source_text.hpp>

#include <algorithm>
#include <utility>

namespace phantomdb::sql::ddl {

namespace {

using schema::policy_command;
using schema::policy_descriptor;

policy_descriptor* find_policy(schema::table_descriptor& table, std::string_view name) {
    auto& policies = table.row_security.policies;
    auto const found = std::ranges::find(policies, name, &policy_descriptor::name);
    return found == policies.end() ? nullptr : &*found;
}

policy_descriptor& named_policy(schema::table_descriptor& table, std::string const& name) {
    if (auto* const policy = find_policy(table, name)) return *policy;
    throw error(errc::undefined_object, "policy \"" + name + "\" for table \"" + table.name + "\" does not exist");
}

void require_free_policy_name(schema::table_descriptor& table, std::string const& name) {
    if (find_policy(table, name) == nullptr) return;
    throw error(errc::duplicate_object, "policy \"" + name + "\" for table \"" + table.name + "\" already exists");
}

void put_policies(session_context& session, schema::table_descriptor table) {
    session.lock_for_definition(table.id);
    std::ranges::sort(table.row_security.policies, {}, &policy_descriptor::name);
    session.edit().put(std::move(table));
}

schema::table_descriptor table_for_policies(session_context& session, ast range) {
    written_name const name = name_of(range);
    if (auto const found = find(session, name)) require_relation_owner(session, *found);
    schema::table_descriptor table = *table_named(session, name, {});
    refuse_system_objects(table.schema, table.name);
    if (table.filled_by != 0) throw error(errc::wrong_object_type, "\"" + table.name + "\" is not a table");
    return table;
}

std::vector<schema::object_id> policy_roles(session_context& session, ast_list roles) {
    std::vector<schema::object_id> ids;
    for (ast const role : roles) {
        if (role.text("roletype") != "ROLESPEC_PUBLIC") {
            ids.push_back(role_of(session, role)->id);
            continue;
        }
        if (roles.size() > 1) {
            session.note(severity::warning, errc::invalid_parameter_value, "ignoring specified roles other than PUBLIC",
                         {}, "All roles are members of the PUBLIC role.");
        }
        return {};
    }
    return ids;
}

/// The binder has seen the condition as a WHERE clause, in a text that the user did not write.
void report_as_policy_error(error& failure) {
    constexpr std::string_view clause = "WHERE", wrong_type = "argument of WHERE";
    failure.position = 0;
    if (failure.message.starts_with(wrong_type)) failure.message.replace(0, wrong_type.size(), "argument of POLICY");
    else if (failure.message.ends_with("not allowed in WHERE"))
        failure.message.replace(failure.message.size() - clause.size(), clause.size(), "policy expressions");
}

/// Stores a condition as a view, and returns the ID of that view.
schema::object_id add_policy_condition(session_context& session, schema::table_descriptor const& table,
                                       std::string_view condition) try {
    parsed_script const script = parse("SELECT FROM ONLY " + quote_name(table.schema_name) + "." +
                                       quote_name(table.name) + " WHERE (" + std::string(condition) + "\n)");
    ast const query = script.statements().front().node;
    bind_context context = session.binding();
    context.notes_names = true;
    bound_statement const bound = sql::bind(query, script.text(), context);
    schema::view_descriptor view;
    view.id = session.new_id();
    view.schema = table.schema;
    view.schema_name = table.schema_name;
    view.name = table.name;
    view.fills = table.id;
    view.uses = referenced_relations(session, query);
    view.query = without_natural_joins(
        session, settling_edits(session, bound, query, script.text()).apply(script.text(), 0, script.text().size()));
    session.edit().put(view);
    return view.id;
} catch (error& failure) {
    report_as_policy_error(failure);
    throw;
}

/// Applies the clauses that CREATE POLICY and ALTER POLICY share.
void set_policy_clauses(session_context& session, schema::table_descriptor const& table, policy_descriptor& policy,
                        ast node, std::string_view text) {
    if (node.has("with_check") &&
        (policy.command == policy_command::select || policy.command == policy_command::erase)) {
        throw error(errc::syntax_error, node.is("CreatePolicyStmt")
                                            ? "WITH CHECK cannot be applied to SELECT or DELETE"
                                            : "only USING expression allowed for SELECT, DELETE");
    }
    if (node.has("qual") && policy.command == policy_command::insert)
        throw error(errc::syntax_error, "only WITH CHECK expression allowed for INSERT");
    if (node.has("roles")) policy.roles = policy_roles(session, node.list("roles"));
    // The conditions are the only parentheses of the statement.
    std::size_t position = place_of(node["table"]);
    for (auto const& [field, view] :
         {std::pair{"qual", &policy.using_view}, std::pair{"with_check", &policy.check_view}}) {
        if (!node.has(field)) continue;
        std::string_view const condition = parenthesized(text, position);
        position = after_word(text, position, "with");
        if (*view != 0) session.edit().erase(schema::record_kind::view, *view);
        *view = add_policy_condition(session, table, condition);
    }
}

void create_policy(session_context& session, ast node, std::string_view text) {
    constexpr std::pair<std::string_view, policy_command> commands[] = {{"select", policy_command::select},
                                                                        {"insert", policy_command::insert},
                                                                        {"update", policy_command::update},
                                                                        {"delete", policy_command::erase}};
    schema::table_descriptor table = table_for_policies(session, node["table"]);
    policy_descriptor policy;
    policy.id = session.new_id();
    policy.name = node.text("policy_name");
    policy.is_permissive = node.flag("permissive");
    for (auto const& [word, command] : commands) {
        if (word == node.text("cmd_name")) policy.command = command;
    }
    set_policy_clauses(session, table, policy, node, text);
    require_free_policy_name(table, policy.name);
    table.row_security.policies.push_back(std::move(policy));
    put_policies(session, std::move(table));
}

void alter_policy(session_context& session, ast node, std::string_view text) {
    bool const renames = node.is("RenameStmt");
    schema::table_descriptor table = table_for_policies(session, node[renames ? "relation" : "table"]);
    if (renames) require_free_policy_name(table, std::string(node.text("newname")));
    policy_descriptor& policy = named_policy(table, std::string(node.text(renames ? "subname" : "policy_name")));
    if (renames) policy.name = node.text("newname");
    else set_policy_clauses(session, table, policy, node, text);
    put_policies(session, std::move(table));
}

void drop_or_describe_policy(session_context& session, ast node) {
    ast_list const parts = (node.is("DropStmt") ? node.list("objects").front() : node["object"]).list("items");
    written_name const relation = name_of(parts.first(parts.size() - 1));
    std::string const name(parts.back().text("sval"));
    if (node.flag("missing_ok")) {
        auto const found = find(session, relation);
        auto const home = found ? session.edit().now().table(found->id) : nullptr;
        if (!home || std::ranges::count(home->row_security.policies, name, &policy_descriptor::name) == 0) {
            session.note(severity::notice, {},
                         (found ? "policy \"" + name + "\" for " : "") + "relation \"" + relation.text() +
                             "\" does not exist, skipping");
            return;
        }
    }
    schema::table_descriptor table = *table_named(session, relation, {});
    named_policy(table, name).comment = node.text("comment");
    require_relation_owner(session, {schema::relation_type::table, table.id, 0}, "relation");
    if (node.is("DropStmt")) remove_policy(session, table.id, name);
    else put_policies(session, std::move(table));
}

}  // namespace

std::string define_policy(session_context& session, ast node, std::string_view text) {
    session.edit();
    if (node.is("CreatePolicyStmt")) {
        create_policy(session, node, text);
        return "CREATE POLICY";
    }
    if (node.is("AlterPolicyStmt") || node.is("RenameStmt")) {
        alter_policy(session, node, text);
        return "ALTER POLICY";
    }
    drop_or_describe_policy(session, node);
    return node.is("DropStmt") ? "DROP POLICY" : "COMMENT";
}

void switch_row_security(session_context& session, schema::object_id table, ast command) {
    std::string_view const what = command.text("subtype");
    schema::table_descriptor next = *session.edit().now().table(table);
    refuse_system_objects(next.schema, next.name);
    if (next.filled_by != 0) throw error(errc::wrong_object_type, "\"" + next.name + "\" is not a table");
    if (what.ends_with("ForceRowSecurity")) next.row_security.is_forced = what == "AT_ForceRowSecurity";
    else next.row_security.is_enabled = what == "AT_EnableRowSecurity";
    put_policies(session, std::move(next));
}

void remove_policy_conditions(session_context& session, policy_descriptor const& policy) {
    for (schema::object_id const view : {policy.using_view, policy.check_view}) {
        if (view != 0) session.edit().erase(schema::record_kind::view, view);
    }
}

void remove_policy(session_context& session, schema::object_id table, std::string const& name) {
    auto const stored = session.edit().now().table(table);
    if (!stored) return;
    schema::table_descriptor next = *stored;
    if (auto const* const policy = find_policy(next, name)) remove_policy_conditions(session, *policy);
    std::erase_if(next.row_security.policies, [&](policy_descriptor const& policy) { return policy.name == name; });
    put_policies(session, std::move(next));
}

void remove_role_from_policies(session_context& session, schema::object_id role) {
    schema::catalog const before = session.edit().now();
    for (auto const& [id, table] : before.tables()) {
        for (policy_descriptor const& policy : table->row_security.policies) {
            auto const mentions = std::ranges::count(policy.roles, role);
            if (mentions == 0 || before.schema(table->schema)->database != session.database) continue;
            if (mentions == std::ssize(policy.roles)) {
                remove_policy(session, id, policy.name);
                continue;
            }
            schema::table_descriptor next = *session.edit().now().table(id);
            std::erase(named_policy(next, policy.name).roles, role);
            put_policies(session, std::move(next));
        }
    }
}

}  // namespace phantomdb::sql::ddl
