/// @file Implements CREATE FUNCTION and CREATE PROCEDURE.
#pragma once

#include <phantomdb/catalog/model_tables.hpp>
#include <phantomdb/catalog/quoting.hpp>
#include <phantomdb/catalog/routine_text.hpp>
#include <phantomdb/catalog/value_functions.hpp>
#include <phantomdb/instance/setting_groups.hpp>
#include <phantomdb/query/function_resolution.hpp>
#include <phantomdb/schema/object_uses.hpp>
#include <phantomdb/sql/define/routine.hpp>
#include <phantomdb/sql/define/stored_meaning.hpp>
#include <phantomdb/sql/models/functions.hpp>
#include <phantomdb/sql/parse/source_text.hpp>
#include <phantomdb/sql/routine/extra_checks.hpp>
#include <phantomdb/sql/routine/frame.hpp>
#include <phantomdb/sql/session/core.hpp>

#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::sql::ddl {

namespace {

[[noreturn]] void refuse_routine(std::string message) {
    throw error(pl::invalid_function_definition, std::move(message));
}

std::string parameter_default(session_context& session, ast written, schema::declared_type const& declared,
                              std::string_view text) {
    refuse_subqueries(written["defexpr"], text, "DEFAULT expression", false);
    token_reader reader(text, place_of(written["argType"]));
    token word = reader.next();
    while (!word.text.empty() && !word.is('=') && !word.is_word("default")) word = reader.next();
    std::size_t const begin = (word = reader.next()).begin;
    std::size_t end = begin;
    for (int depth = 0; !word.text.empty() && (depth > 0 || !(word.is(',') || word.is(')'))); word = reader.next()) {
        depth += (word.is('(') || word.is('[')) - (word.is(')') || word.is(']'));
        end = word.end();
    }
    std::string expression(text.substr(begin, end - begin));
    bind_context context = session.binding();
    if (!declared.is_generic()) context.assigned_to = {declared.value_type()};
    parsed_script const script = parse("SELECT " + expression);
    try {
        sql::bind(script.statements().front().node, script.text(), context);
    } catch (error& wrong) {
        wrong.position = character_position(text, static_cast<std::int64_t>(begin));
        throw;
    }
    ast const root = written["defexpr"];
    if (root.flag("isnull")) expression = "NULL";
    if (declared.pseudo == schema::pseudo_type::plain &&
        (root.has("sval") || root.flag("isnull"))) {  // as PostgreSQL shows it
        expression +=
            "::" + (declared.type.id == type_id::bpchar ? "bpchar" : declared_type_text(context.names, declared));
    }
    return settled_expression(session, "SELECT (", expression, ")");
}

void add_routine_parameter(session_context& session, schema::routine_descriptor& entry, ast written,
                           std::string_view text) {
    std::string_view const mode = written.text("mode");
    schema::routine_parameter added;
    added.name = written.text("name");
    added.mode = mode == "FUNC_PARAM_OUT"        ? 'o'
                 : mode == "FUNC_PARAM_INOUT"    ? 'b'
                 : mode == "FUNC_PARAM_VARIADIC" ? 'v'
                 : mode == "FUNC_PARAM_TABLE"    ? 't'
                                                 : 'i';
    added.declared = type_in_signature(session, written["argType"], text);
    if (written["argType"].flag("setof")) refuse_routine(entry.word() + "s cannot accept set arguments");
    if (added.declared.pseudo == schema::pseudo_type::trigger || added.declared.type.id == type_id::void_)
        refuse_routine("routines cannot have arguments of type " + declared_type_text(session.names(), added.declared));
    if (entry.language == "sql" && added.is_input() && added.declared.pseudo == schema::pseudo_type::record)
        refuse_routine("SQL functions cannot have arguments of type record");
    if (added.mode == 'v' && !is_array(added.declared.type.id) && !added.declared.is_generic_array())
        refuse_routine("VARIADIC parameter must be an array");
    if (written.has("defexpr")) {
        if (!added.is_input()) refuse_routine("only input parameters can have default values");
        added.default_expression = parameter_default(session, written, added.declared, text);
    }
    for (schema::routine_parameter const& earlier : entry.parameters) {
        bool const go_same_way = (earlier.is_input() && added.is_input()) || (earlier.is_output() && added.is_output());
        if (!added.name.empty() && earlier.name == added.name && (go_same_way || entry.language == "plpgsql"))
            refuse_routine("parameter name \"" + added.name + "\" used more than once");
        if (!added.is_input() && !entry.is_procedure) continue;
        if (earlier.mode == 'v')
            refuse_routine(added.is_input() ? "VARIADIC parameter must be the last input parameter"
                                            : "VARIADIC parameter must be the last parameter");
        if (!earlier.default_expression.empty() && added.default_expression.empty())
            refuse_routine(added.is_input() ? "input parameters after one with a default value must also have defaults"
                                            : "procedure OUT parameters cannot appear after one with a default value");
    }
    entry.parameters.push_back(std::move(added));
}

void set_routine_result(session_context& session, schema::routine_descriptor& entry, ast written,
                        std::string_view text) {
    std::vector<schema::declared_type> outputs;
    for (schema::routine_parameter const& parameter : entry.parameters) {
        if (parameter.is_output()) outputs.push_back(parameter.declared);
    }
    if (outputs.empty()) entry.result.type = {type_id::void_};
    else if (outputs.size() == 1 && !entry.is_procedure) entry.result = outputs[0];
    else entry.result.pseudo = schema::pseudo_type::record;
    if (written) {
        schema::declared_type const declared = type_in_signature(session, written, text);
        if (!outputs.empty() && declared != entry.result)
            refuse_routine("function result type must be " + declared_type_text(session.names(), entry.result) +
                           " because of OUT parameters");
        outputs.push_back(entry.result = declared);
    } else if (outputs.empty() && !entry.is_procedure) {
        refuse_routine("function result type must be specified");
    }
    for (schema::declared_type const& output : outputs) {
        auto const decides = [&](schema::routine_parameter const& parameter) {
            return parameter.is_input() && parameter.declared.is_generic() &&
                   parameter.declared.is_compatible() == output.is_compatible() &&
                   (parameter.declared.is_generic_range() || !output.is_generic_range());
        };
        if (output.is_generic() && std::ranges::none_of(entry.parameters, decides))
            refuse_routine("cannot determine result data type");
    }
    if (entry.result.pseudo != schema::pseudo_type::trigger) return;
    if (entry.language == "sql") refuse_routine("SQL functions cannot return type trigger");
    if (entry.returns_set) refuse_routine("trigger functions cannot return a set");
    if (!entry.parameters.empty()) refuse_routine("trigger functions cannot have declared arguments");
}

void set_routine_body(session_context& session, schema::routine_descriptor& entry, prepared_statement const& prepared) {
    ast const node = prepared.node();
    bool const is_quoted =
        std::ranges::any_of(node.list("options"), [](ast option) { return option.text("defname") == "as"; });
    if (entry.language.empty() && !node.has("sql_body")) refuse_routine("no language specified");
    if (entry.language.empty()) entry.language = "sql";
    if (entry.language == "c") throw error(errc::feature_not_supported, "language \"c\" is not supported");
    bool const is_untrusted = entry.language == "internal" || is_model_language(entry.language);
    if (is_untrusted && !session.is_superuser())
        throw error(errc::insufficient_privilege, "permission denied for language " + entry.language);
    if (entry.language != "sql" && entry.language != "plpgsql" && !is_untrusted)
        throw error(errc::undefined_object, "language \"" + entry.language + "\" does not exist");
    if (is_quoted == node.has("sql_body"))
        refuse_routine(is_quoted ? "duplicate function body specified" : "no function body specified");
    if (is_quoted) return;
    if (entry.language != "sql") refuse_routine("inline SQL function body only valid for language SQL");
    std::string_view const text = prepared.script.text(*prepared.parsed), signature = parenthesized(text, 0);
    token_reader reader(text, static_cast<std::size_t>(signature.data() - text.data()) + signature.size());
    std::size_t begin = 0, end = 0;
    for (token word = reader.next(); !word.text.empty(); word = reader.next()) {
        bool const starts = node["sql_body"].is("ReturnStmt")
                                ? word.is_word("return")
                                : word.is_word("begin") && token_reader(reader).next().is_word("atomic");
        if (begin == 0 && starts) begin = word.begin;
        end = word.end();
    }
    entry.body = text.substr(begin, end - begin);
    name_space const names = session.names();
    for (schema::object_id const home : names.search_path) {
        if (home != names.temporary) entry.body_path += quote_name(session.edit().now().schema(home)->name) + ", ";
    }
    entry.body_path += "pg_temp";  // unnamed, the caller's temporary views would come first
}

/// Callers that are stored rely on all of this.
void require_same_signature(session_context& session, schema::routine_descriptor const& before,
                            schema::routine_descriptor const& next) {
    if (before.is_procedure != next.is_procedure || before.is_aggregate() != next.is_aggregate())
        throw error(errc::wrong_object_type, "cannot change routine kind")
            .with_detail("\"" + before.name + (before.is_aggregate() ? "\" is an aggregate " : "\" is a ") +
                         before.word() + ".");
    auto const refuse = [&](std::string message, std::string detail = {}) {
        throw error(pl::invalid_function_definition, std::move(message))
            .with_detail(std::move(detail))
            .with_hint("Use DROP " + pl::in_capitals(before.word()) + " " + routine_signature(session.names(), before) +
                       " first.");
    };
    auto const those = [](schema::routine_descriptor const& entry, bool inputs) {
        auto parameters = entry.parameters;
        std::erase_if(parameters,
                      [&](auto const& parameter) { return inputs ? !parameter.is_input() : !parameter.is_output(); });
        return parameters;
    };
    if (before.result != next.result || before.returns_set != next.returns_set)
        refuse(before.is_procedure ? "cannot change whether a procedure has output parameters"
                                   : "cannot change return type of existing function");
    auto const same = [](auto const& a, auto const& b) { return a.name == b.name && a.declared == b.declared; };
    if (before.result.pseudo == schema::pseudo_type::record &&
        !std::ranges::equal(those(before, false), those(next, false), same))
        refuse("cannot change return type of existing function", "Row type defined by OUT parameters is different.");
    auto const old_inputs = those(before, true), new_inputs = those(next, true);
    for (std::size_t i = 0; i < old_inputs.size(); ++i) {
        if (!old_inputs[i].name.empty() && old_inputs[i].name != new_inputs[i].name)
            refuse("cannot change name of input parameter \"" + old_inputs[i].name + "\"");
        if (!old_inputs[i].default_expression.empty() && new_inputs[i].default_expression.empty())
            refuse("cannot remove parameter defaults from existing function");
    }
}

/// LANGUAGE internal gives a built-in function another name. Returns false for one that is listed but cannot be called.
bool check_internal_function(session_context& session, schema::routine_descriptor const& entry) {
    std::string const& name = entry.body;
    if (entry.result.pseudo == schema::pseudo_type::trigger)
        throw error(errc::feature_not_supported, "trigger functions in language \"internal\" are not supported");
    if (!query::detail::functions_named(name).empty() || !packed_functions_named(name).empty()) return true;
    if (find_value_function(name) == 0) {
        throw error(errc::undefined_function, "there is no built-in function named \"" + name + "\"")
            .with_hint("Name it as SQL does, not by PostgreSQL's name in C.");
    }
    session.note(severity::warning, errc::warning,
                 "built-in function \"" + name + "\" cannot be called, nor can \"" + entry.name + "\"");
    return false;
}

void check_routine_body(session_context& session, shared_routine const& entry) {
    if (entry->language == "internal" && !check_internal_function(session, *entry)) return;
    bool const is_generic =
        std::ranges::any_of(entry->parameters, [](auto const& parameter) { return parameter.declared.is_generic(); });
    if (is_generic && !entry->body_path.empty())
        refuse_routine("SQL function with unquoted function body cannot have polymorphic arguments");
    if (session.settings.raw("check_function_bodies") != "on" && entry->body_path.empty()) return;
    session_core& core = session.core();
    pl::routine_surroundings const inside(core, *entry);
    auto const code = pl::compile_routine(core, entry, {entry->id, {type_id::int4}, {type_id::int4}}, 0);
    if (!code->is_sql) pl::report_shadowed_variables(core, *code);
    if (code->is_sql && !is_generic) pl::frame(core, *code).check_sql_body();
}

void apply_routine_setting(session_context& session, schema::routine_descriptor& entry, ast set,
                           std::string_view text) {
    std::string_view const kind = set.text("kind");
    if (kind == "VAR_RESET_ALL") return entry.settings.clear();
    auto const* const definition = find_setting(set.text("name"));
    std::string const name(definition ? definition->name : set.text("name"));
    if (name == "role" || name == "session_authorization" || is_transaction_mode(name))
        throw error(errc::feature_not_supported, "SET " + name + " is not supported as a clause of a routine");
    std::erase_if(entry.settings, [&](std::string const& setting) { return setting.starts_with(name + "="); });
    if (kind != "VAR_SET_VALUE" && kind != "VAR_SET_CURRENT") return;
    std::string const wanted = kind == "VAR_SET_VALUE" ? setting_value(set, text) : shown_setting(session, name);
    std::size_t const mark = session.settings.mark();
    session.settings.set(name, wanted, session_settings::scope::transaction);  // to hear what is wrong with it
    session.settings.rollback_to(mark);
    entry.settings.push_back(name + "=" + wanted);
}

std::string routine_estimate(ast option) {
    ast const number = option["arg"];
    std::string const text =
        number.has("fval") ? std::string(number.text("fval")) : std::to_string(number.number("ival"));
    if (double const size = std::strtod(text.c_str(), nullptr); size < 1e-30 || size > 1e30)
        throw error(errc::invalid_parameter_value,
                    pl::in_capitals(std::string(option.text("defname"))) + " must be positive");
    return text;
}

}  // namespace

schema::declared_type type_in_signature(session_context& session, ast type_name, std::string_view text) {
    schema::declared_type declared = pl::declared_type_of(type_name, text, session.names());
    if (declared.domain == 0 && oid_of(declared.type) < schema::first_user_id) declared.type.modifier = -1;
    require_type_usage(session, declared.type, declared.domain);
    return declared;
}

void apply_routine_options(session_context& session, schema::routine_descriptor& entry, ast_list options,
                           std::string_view text) {
    std::set<std::string> said;
    for (ast option : options) {
        std::string const name(option.text("defname"));
        ast const argument = option["arg"];
        std::string_view const word = argument.text("sval");
        int const position = character_position(text, option.location());
        if (name != "set" && !said.insert(name).second)
            throw error(errc::syntax_error, "conflicting or redundant options").at(position);
        if (name == "set") apply_routine_setting(session, entry, argument, text);
        else if (name == "as") entry.body = argument.list("items").front().text("sval");
        else if (name == "language") entry.language = word;
        else if (name == "security") entry.security_definer = argument.flag("boolval");
        else if (entry.is_procedure)
            throw error(pl::invalid_function_definition, "invalid attribute in procedure definition").at(position);
        else if (name == "volatility") entry.changes = word[0];
        else if (name == "strict") entry.strict = argument.flag("boolval");
        else if (name == "leakproof") entry.leakproof = argument.flag("boolval");
        else if (name == "cost") entry.cost = routine_estimate(option);
        else if (name == "rows") entry.rows = routine_estimate(option);
        else if (name != "parallel")
            throw error(errc::feature_not_supported, pl::in_capitals(name) + " is not supported for routines")
                .at(position);
        else if (word == "safe" || word == "restricted" || word == "unsafe") entry.parallel = word[0];
        else throw error(errc::syntax_error, "parameter \"parallel\" must be SAFE, RESTRICTED, or UNSAFE");
    }
    if (said.contains("language") && entry.language == "internal" && !said.contains("cost")) entry.cost = "1";
    if (said.contains("rows") && !entry.returns_set)
        throw error(errc::invalid_parameter_value, "ROWS is not applicable when function does not return a set");
    if (said.contains("leakproof") && entry.leakproof && !session.is_superuser())
        throw error(errc::insufficient_privilege, "only superuser can define a leakproof function");
}

std::string create_routine(session_context& session, prepared_statement const& prepared) {
    constexpr std::size_t inputs_max = 100;
    ast const node = prepared.node();
    std::string_view const text = prepared.text();
    session.edit();
    written_name const name = name_of(node.list("funcname"));
    schema::routine_descriptor entry;
    entry.schema = schema_for(session, name, {}).id;
    refuse_system_objects(entry.schema, name.schema);
    entry.name = name.name;
    entry.is_procedure = node.flag("is_procedure");
    entry.returns_set = node["returnType"].flag("setof");
    apply_routine_options(session, entry, node.list("options"), text);
    set_routine_body(session, entry, prepared);
    for (ast parameter : node.list("parameters")) add_routine_parameter(session, entry, parameter, text);
    if (std::ranges::count_if(entry.parameters, &schema::routine_parameter::is_input) > std::ptrdiff_t{inputs_max})
        throw error(sqlstate{"54023"}, "functions cannot have more than 100 arguments");
    set_routine_result(session, entry, node["returnType"], text);
    if (is_model_language(entry.language)) {
        sql_type const written =
            node["returnType"] ? pl::declared_type_of(node["returnType"], text, session.names()).type : sql_type();
        check_model_routine(session, entry, written);
    }

    store_routine(session, entry, node.flag("replace"));
    check_routine_body(session, session.edit().now().get<schema::routine_descriptor>(entry.id));
    if (!entry.body_path.empty()) {
        entry.body = body_with_settled_times(session, entry);
        session.edit().put(entry);
    }
    return entry.is_procedure ? "CREATE PROCEDURE" : "CREATE FUNCTION";
}

void store_routine(session_context& session, schema::routine_descriptor& entry, bool may_replace) {
    schema::catalog const& now = session.edit().now();
    if (auto const before =
            now.get<schema::routine_descriptor>(schema::holder_of(now, *schema::names_of(entry).begin()))) {
        if (!may_replace)
            throw error(pl::duplicate_function,
                        "function \"" + entry.name + "\" already exists with same argument types");
        require_routine_owner(session, *before);
        require_same_signature(session, *before, entry);
        entry.id = before->id, entry.access = before->access, entry.comment = before->comment;
    } else {
        entry.id = session.new_id();
        entry.access = new_access(session, 'f', entry.schema);
    }
    session.edit().put(entry);
}

}  // namespace phantomdb::sql::ddl
