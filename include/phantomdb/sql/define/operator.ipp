/// @file Implements CREATE, ALTER, DROP and COMMENT of operators.
#pragma once

#include <phantomdb/catalog/estimator_functions.hpp>
#include <phantomdb/catalog/function_ids.hpp>
#include <phantomdb/catalog/operator_text.hpp>
#include <phantomdb/catalog/routine_text.hpp>
#include <phantomdb/query/packed_resolution.hpp>
#include <phantomdb/schema/object_uses.hpp>
#include <phantomdb/sql/define/routine.hpp>
#include <phantomdb/sql/parse/statement_option.hpp>
#include <phantomdb/sql/routine/conditions.hpp>
#include <phantomdb/sql/routine/program.hpp>

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::sql::ddl {

namespace {

using schema::operator_descriptor;

[[noreturn]] void refuse_operator(std::string message) {
    throw error(pl::invalid_function_definition, std::move(message));
}

/// The grammar gives a function's name as a type's, a symbol as a list, and either in quotes as a string.
written_name name_in_option(ast option) {
    ast const argument = option["arg"];
    if (argument.has("sval")) return {{}, std::string(argument.text("sval")), -1, {}};
    if (!argument.has("names") && !argument.has("items"))
        throw error(errc::syntax_error, std::string(option.text("defname")) + " requires a parameter");
    return name_of(argument.list(argument.has("names") ? "names" : "items"));
}

bool may_be_built_in(written_name const& name) { return name.schema.empty() || name.schema == "pg_catalog"; }

void require_operator_owner(session_context& session, operator_descriptor const& entry) {
    require_owner(session.edit().now(), session.role, guarded_object_of(session.edit().now(), entry));
}

/// With the operators that this statement has made.
name_space names_in_edit(session_context& session) {
    name_space names = session.names();
    names.catalog = &session.edit().now();
    return names;
}

/// The operator of the catalog with the operands of `model`; null where there is none.
shared_operator operator_like(session_context& session, written_name const& name, operator_descriptor const& model) {
    for (shared_operator const& entry : operators_named(names_in_edit(session), name.schema, name.name)) {
        if (entry->operand_ids() == model.operand_ids()) return entry;
    }
    return nullptr;
}

/// The one that has the schema, symbol and operands of `model`; null where there is none.
shared_operator operator_in_place_of(session_context& session, operator_descriptor const& model) {
    schema::catalog const& now = session.edit().now();
    return now.get<operator_descriptor>(schema::holder_of(now, *schema::names_of(model).begin()));
}

void place_operator(session_context& session, operator_descriptor& entry, written_name const& name) {
    auto const& home = schema_for(session, name, {});
    refuse_system_objects(home.id, home.name);
    entry.schema = home.id;
    entry.name = name.name;
}

// ---- CREATE ----

schema::declared_type operand_type(session_context& session, ast option, std::string_view text) {
    if (!option["arg"].has("names"))
        throw error(errc::feature_not_supported, "the type of an operand must be written as a name");
    if (option["arg"].flag("setof")) refuse_operator("SETOF type not allowed for operator argument");
    return type_in_signature(session, option["arg"], text);
}

void set_operator_function(session_context& session, operator_descriptor& entry, written_name const& name) {
    auto const built_in = may_be_built_in(name) ? find_built_in(name.name, entry.operand_ids()) : std::nullopt;
    if (built_in && !signature_of(*built_in).is_operator()) {
        type_id const result = signature_of(*built_in).result;
        entry.function.built_in = name.name;
        if (is_polymorphic(result)) entry.result.pseudo = static_cast<schema::pseudo_type>(oid_of_declared(result));
        else entry.result.type = {result};
        return;
    }
    schema::routine_descriptor wanted;
    wanted.name = name.name;
    std::string list;
    for (schema::declared_type const& operand : entry.operands) {
        wanted.parameters.emplace_back().declared = operand;
        list += (list.empty() ? "" : ", ") + declared_type_text(session.names(), operand);
    }
    schema::catalog const& now = session.edit().now();
    for (shared_routine const& routine : routines_named(session.names(), name.schema, name.name)) {
        if (routine->identity() != wanted.identity() || routine->is_procedure) continue;
        if (routine->is_aggregate())
            throw error(errc::wrong_object_type, "function " + name.text() + "(" + list + ") is an aggregate");
        require_any_right(now, session.role, guarded_object_of(now, *routine), schema::rights::execute);
        entry.function.id = routine->id;
        entry.result = routine->result;
        return;
    }
    throw error(errc::undefined_function, "function " + name.text() + "(" + list + ") does not exist");
}

/// RESTRICT or JOIN. Without an argument there is none any more.
void set_estimator(operator_descriptor& entry, ast option) {
    bool const is_of_joins = option.text("defname") == "join";
    schema::object_id& estimator = is_of_joins ? entry.join_estimator : entry.restriction_estimator;
    estimator = 0;
    if (!option.has("arg")) return;
    written_name const name = name_in_option(option);
    auto const found = std::ranges::find(estimator_functions, name.name, &value_function::name);
    if (found == std::end(estimator_functions) || !may_be_built_in(name) ||
        name.name.ends_with("joinsel") != is_of_joins) {
        throw error(errc::undefined_function, "function " + name.text() + "(internal, oid, internal, " +
                                                  (is_of_joins ? "smallint, internal" : "integer") +
                                                  ") does not exist");
    }
    estimator = found->id;
}

void check_operator_clauses(operator_descriptor const& entry, bool has_commutator, bool has_negator) {
    auto const refuse_if = [](bool holds, std::string const& kind, std::string const& what) {
        if (holds) refuse_operator("only " + kind + " operators can " + what);
    };
    if (entry.is_prefix()) {
        refuse_if(has_commutator, "binary", "have commutators");
        refuse_if(entry.join_estimator != 0, "binary", "have join selectivity");
        refuse_if(entry.merges, "binary", "merge join");
        refuse_if(entry.hashes, "binary", "hash");
    }
    if (entry.result.oid() == facts(type_id::boolean).oid) return;
    refuse_if(has_negator, "boolean", "have negators");
    refuse_if(entry.restriction_estimator != 0, "boolean", "have restriction selectivity");
    refuse_if(entry.join_estimator != 0, "boolean", "have join selectivity");
    refuse_if(entry.merges, "boolean", "merge join");
    refuse_if(entry.hashes, "boolean", "hash");
}

/// Expressions have the base types of their domains, so a built-in operator for those would always win.
void refuse_hidden_domain_operator(operator_descriptor const& entry) {
    if (std::ranges::all_of(entry.operands, [](auto const& operand) { return operand.domain == 0; })) return;
    std::vector<type_id> types;
    for (schema::declared_type const& operand : entry.operands) types.push_back(operand.type.id);
    if (!query::resolve_in_sql<function_id>(entry.name, types, true)) return;
    throw error(errc::feature_not_supported,
                "operators for a domain are not supported where its base type has the operator " + entry.name)
        .with_hint("Choose another symbol.");
}

/// Finds the commutator or negator, makes a shell of it where it is not there yet, and has it point back unless it has one of its own.
schema::callable_reference link_operator(session_context& session, operator_descriptor const& entry,
                                         written_name const& name,
                                         schema::callable_reference operator_descriptor::* link) {
    bool const is_commutator = link == &operator_descriptor::commutator;
    operator_descriptor other;
    other.operands = entry.operands;
    if (is_commutator) std::ranges::reverse(other.operands);
    if (auto const found = operator_like(session, name, other)) {
        require_operator_owner(session, *found);
        other = *found;
    } else if (may_be_built_in(name) && find_built_in(name.name, other.operand_ids())) {
        if (!session.is_superuser())
            throw error(errc::insufficient_privilege, "must be owner of operator " + name.text());
        return {0, name.name};
    } else {
        place_operator(session, other, name);
        bool const is_itself = schema::names_of(other) == schema::names_of(entry);
        other.id = is_itself ? entry.id : session.new_id();
        other.access.owner = session.role;
    }
    if (other.id == entry.id) {
        if (!is_commutator) refuse_operator("operator cannot be its own negator or sort operator");
        return {entry.id};
    }
    if ((other.*link).built_in.empty() && !session.edit().now().get<operator_descriptor>((other.*link).id)) {
        other.*link = {entry.id};
        session.edit().put(other);
    }
    return {other.id};
}

void create_operator(session_context& session, ast node, std::string_view text) {
    operator_descriptor entry;
    place_operator(session, entry, name_of(node.list("defnames")));
    std::map<std::string_view, ast> options;
    for (ast option : node.list("definition")) {
        std::string_view const word = option.text("defname");
        if (word == "hashes") entry.hashes = option_flag(option);
        else if (word == "merges") entry.merges = option_flag(option);
        else if (word == "sort1" || word == "sort2" || word == "ltcmp" || word == "gtcmp") entry.merges = true;
        else if (word == "procedure" || word == "function") options["function"] = option;
        else if (word == "leftarg" || word == "rightarg" || word == "commutator" || word == "negator" ||
                 word == "restrict" || word == "join")
            options[word] = option;
        else
            session.note(severity::warning, errc::syntax_error,
                         "operator attribute \"" + std::string(word) + "\" not recognized");
    }
    for (char const* const side : {"leftarg", "rightarg"}) {
        if (options.contains(side)) entry.operands.push_back(operand_type(session, options[side], text));
    }
    if (!options.contains("function")) refuse_operator("operator function must be specified");
    if (entry.operands.empty()) refuse_operator("operator argument types must be specified");
    if (!options.contains("rightarg")) {
        throw error(pl::invalid_function_definition, "operator right argument type must be specified")
            .with_detail("Postfix operators are not supported.");
    }
    set_operator_function(session, entry, name_in_option(options["function"]));
    for (char const* const word : {"restrict", "join"}) {
        if (options.contains(word)) set_estimator(entry, options[word]);
    }
    check_operator_clauses(entry, options.contains("commutator"), options.contains("negator"));
    refuse_hidden_domain_operator(entry);
    // Those of extensions answer to any schema's name, so this one would take their place in stored text.
    if (std::ranges::any_of(entry.operands, [](auto const& operand) { return is_extension_type(operand.type.id); }) &&
        find_built_in(entry.name, entry.operand_ids()))
        throw error(pl::duplicate_function, "operator " + entry.name + " already exists");

    if (auto const before = operator_in_place_of(session, entry)) {
        if (!before->is_shell()) throw error(pl::duplicate_function, "operator " + entry.name + " already exists");
        require_operator_owner(session, *before);
        entry.id = before->id, entry.comment = before->comment;
    } else {
        entry.id = session.new_id();
    }
    entry.access.owner = session.role;
    if (options.contains("commutator"))
        entry.commutator =
            link_operator(session, entry, name_in_option(options["commutator"]), &operator_descriptor::commutator);
    if (options.contains("negator"))
        entry.negator =
            link_operator(session, entry, name_in_option(options["negator"]), &operator_descriptor::negator);
    session.edit().put(std::move(entry));
}

// ---- ALTER, DROP, COMMENT ----

/// The operator that an `ObjectWithArgs` names. 42883; 0A000 or, for who drops it, 2BP01 where it is built in.
shared_operator named_operator(session_context& session, ast object, bool is_dropped = false) {
    name_space const names = session.names();
    written_name const name = name_of(object.list("objname"));
    if (!name.schema.empty() && !names.find_schema(name.schema))
        throw error(errc::invalid_schema_name, "schema \"" + name.schema + "\" does not exist");
    if (!object.list("objargs").back().has("names"))
        throw error(errc::syntax_error, "postfix operators are not supported");
    operator_descriptor model;
    for (ast argument : object.list("objargs")) {
        if (argument.has("names")) model.operands.push_back(pl::declared_type_of(argument, {}, names));
    }
    if (auto entry = operator_like(session, name, model)) return entry;
    std::string const left = model.is_prefix() ? "" : declared_type_text(names, model.operands.front()),
                      right = declared_type_text(names, model.operands.back());
    if (!may_be_built_in(name) || !find_built_in(name.name, model.operand_ids()))
        throw error(errc::undefined_function,
                    "operator does not exist: " + left + (left.empty() ? "" : " ") + name.text() + " " + right);
    if (!is_dropped) throw error(errc::feature_not_supported, "built-in operators cannot be changed");
    throw error(errc::dependent_objects_still_exist, "cannot drop operator " + name.name + "(" +
                                                         (left.empty() ? "NONE" : left) + "," + right +
                                                         ") because it is required by the database system");
}

void drop_operators(session_context& session, ast node) {
    dropping plan(session);
    schema::catalog const& now = session.edit().now();
    for (ast object : node.list("objects")) {
        try {
            auto const entry = named_operator(session, object, true);
            if (!owns(now, session.role, guarded_object_of(now, *now.schema(entry->schema))))
                require_operator_owner(session, *entry);
            plan.target({object_kind::operator_, entry->id, {}});
        } catch (error const& wrong) {
            bool const is_missing = wrong.code == errc::undefined_function;
            if (!node.flag("missing_ok") ||
                (!is_missing && wrong.code != errc::undefined_object && wrong.code != errc::invalid_schema_name))
                throw;
            session.note(severity::notice, {},
                         (is_missing ? "operator " + name_of(object.list("objname")).text() + " does not exist"
                                     : wrong.message) +
                             ", skipping");
        }
    }
    plan.execute(node.text("behavior") == "DROP_CASCADE");
}

void set_operator_options(operator_descriptor& entry, ast_list options) {
    constexpr std::string_view fixed[] = {"leftarg",    "rightarg", "function", "procedure",
                                          "commutator", "negator",  "hashes",   "merges"};
    for (ast option : options) {
        std::string const word(option.text("defname"));
        if (word != "restrict" && word != "join")
            throw error(errc::syntax_error,
                        "operator attribute \"" + word + "\" " +
                            (std::ranges::count(fixed, word) > 0 ? "cannot be changed" : "not recognized"));
        set_estimator(entry, option);
    }
    check_operator_clauses(entry, false, false);
}

void move_operator(session_context& session, operator_descriptor& entry, std::string const& home) {
    schema::object_id const before = entry.schema;
    place_operator(session, entry, {home, entry.name, -1, {}});
    if (entry.schema == before) return;
    if (operator_in_place_of(session, entry))
        throw error(pl::duplicate_function, "operator " + entry.name + " already exists in schema \"" + home + "\"");
    move_in_operator_users(session, entry.id, home);
}

void alter_operator(session_context& session, ast node) {
    operator_descriptor entry = *named_operator(session, node[node.is("AlterOperatorStmt") ? "opername" : "object"]);
    require_operator_owner(session, entry);
    if (node.is("AlterOwnerStmt"))
        return give_if_allowed(session, guarded_object_of(session.edit().now(), entry),
                               role_of(session, node["newowner"])->id);
    if (node.is("AlterOperatorStmt")) set_operator_options(entry, node.list("options"));
    else if (node.is("CommentStmt")) entry.comment = node.text("comment");
    else move_operator(session, entry, std::string(node.text("newschema")));
    session.edit().put(std::move(entry));
}

}  // namespace

std::string define_operator(session_context& session, ast node, std::string_view text) {
    session.edit();
    if (node.is("DefineStmt")) return create_operator(session, node, text), "CREATE OPERATOR";
    if (node.is("DropStmt")) return drop_operators(session, node), "DROP OPERATOR";
    alter_operator(session, node);
    return node.is("CommentStmt") ? "COMMENT" : "ALTER OPERATOR";
}

}  // namespace phantomdb::sql::ddl
