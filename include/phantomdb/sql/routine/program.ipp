/// @file Defines how a routine becomes a `program`, but for the statements of PL/pgSQL.
#pragma once

#include <phantomdb/catalog/model_tables.hpp>
#include <phantomdb/catalog/quoting.hpp>
#include <phantomdb/catalog/routine_text.hpp>
#include <phantomdb/catalog/token_reader.hpp>
#include <phantomdb/sql/bind/collations.hpp>
#include <phantomdb/sql/bind/type_lookup.hpp>
#include <phantomdb/sql/bind/types.hpp>
#include <phantomdb/sql/parse/escaped_strings.hpp>
#include <phantomdb/sql/routine/program.hpp>

#include <algorithm>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::sql::pl {

schema::declared_type declared_type_of(ast type_name, std::string_view text, name_space const& names) {
    auto parts = type_name.names("names");
    auto const relation = [&] { return names.find(parts.size() > 1 ? parts[parts.size() - 2] : "", parts.back()); };
    schema::declared_type declared;
    if (type_name.flag("pct_type")) {
        std::string const name(parts.back());
        parts.pop_back();
        auto const home = relation();
        if (!home) throw error(errc::undefined_table, "relation \"" + std::string(parts.back()) + "\" does not exist");
        if (auto const row = schema::describe_record(*names.catalog, schema::row_type_id(home->id))) {
            for (record_type::field const& field : row->fields) {
                if (field.name == name) return {field.type, schema::pseudo_type::plain, field.domain};
            }
        }
        throw error(errc::undefined_column,
                    "column \"" + name + "\" of relation \"" + std::string(parts.back()) + "\" does not exist");
    }
    if (type_name.list("arrayBounds").empty()) {
        bool const may_be_built_in = parts.size() == 1 || parts[0] == "pg_catalog";
        if (may_be_built_in && parts.back() == "void") return {{type_id::void_}};
        if (may_be_built_in) declared.pseudo = pseudo_type_named(parts.back());
        if (declared.pseudo == schema::pseudo_type::refcursor) declared.type = {type_id::text};
        if (declared.pseudo != schema::pseudo_type::plain) return declared;
    }
    declared.type = type_of(type_name, text, &names);
    if (declared.type.id == type_id::unknown)
        throw error(errc::feature_not_supported, "routines cannot declare type unknown");
    if (auto const domain = domain_of(type_name, names)) declared.domain = domain->id;
    return declared;
}

std::size_t program::declare(schema::catalog const& catalog, std::string const& name, std::string const& label,
                             schema::declared_type const& declared) {
    variable& added = variables.emplace_back();
    added.name = name;
    added.declared = declared;
    if (auto const type = schema::describe_record(catalog, declared.row_type())) {
        added.shape = std::make_shared<std::vector<result_column> const>(columns_of_record(*type));
        for (std::size_t i = 0; i < type->fields.size(); ++i) {
            if (type->fields[i].domain == 0) continue;
            added.field_domains.resize(type->fields.size());
            added.field_domains[i] = type->fields[i].domain;
        }
    }
    if (!name.empty()) add_name(name, label, variables.size() - 1);
    return variables.size() - 1;
}

std::optional<destination> program::find(visible_name const* from, std::span<std::string_view const> parts) const {
    for (; from != nullptr; from = from->previous) {
        for (std::size_t at = 0; at < 2 && at < parts.size(); ++at) {
            if (parts[at] != from->name || (at == 1 && parts[0] != from->label)) continue;
            if (parts.size() == at + 1) return destination{from->variable};
            if (parts.size() == at + 2 && variables[from->variable].declared.is_row())
                return destination{from->variable, std::string(parts.back())};
        }
    }
    return std::nullopt;
}

sql_text* program::add_text(std::string const& text, std::string context) {
    sql_text& added = texts.emplace_back();
    added.script = parse(text);
    if (added.script.statements().size() != 1) throw error(errc::syntax_error, "syntax error at or near \";\"");
    added.parsed = added.script.statements().front();
    added.context = std::move(context);
    added.names = scope;
    return &added;
}

sql_text* program::add_expression(std::string const& text) {
    sql_text* const added = add_text("SELECT " + text, "SQL expression \"" + text + "\"");
    added->is_expression = true;
    ast const select = added->parsed.node;
    if (!is_query(select)) throw error(errc::syntax_error, "syntax error at or near \"into\"");
    if (select.list("targetList").size() != 1 || select.has("fromClause") || select.has("whereClause")) return added;
    ast const root = select.list("targetList").front()["val"];
    std::vector<ast> choices{root};
    if (root.is("CoalesceExpr")) choices.assign(root.list("args").begin(), root.list("args").end());
    for (ast choice : choices) {
        auto const named = choice.is("ColumnRef") ? find(scope, choice.names("fields")) : std::nullopt;
        if (named && named->field.empty() && variables[named->variable].declared.is_row())
            added->records.push_back(named->variable);
    }
    if (added->records.size() != choices.size()) added->records.clear();
    return added;
}

namespace {

void declare_trigger_rows(program& into, schema::catalog const& catalog, std::string const& label,
                          schema::object_id table) {
    schema::declared_type const row = table == 0 ? schema::declared_type{.pseudo = schema::pseudo_type::record}
                                                 : declared_row(schema::row_type_id(table));
    into.declare(catalog, "new", label, row);
    into.declare(catalog, "old", label, row);
    into.variables[program::old_row].shape = into.variables[program::new_row].shape;
}

void declare_trigger_facts(program& into, schema::catalog const& catalog) {
    static constexpr std::pair<char const*, type_id> all[] = {
        {"tg_name", type_id::name},       {"tg_when", type_id::text},
        {"tg_level", type_id::text},      {"tg_op", type_id::text},
        {"tg_relid", type_id::oid},       {"tg_relname", type_id::name},
        {"tg_table_name", type_id::name}, {"tg_table_schema", type_id::name},
        {"tg_nargs", type_id::int4},      {"tg_argv", array_of(type_id::text)}};
    std::string body = into.routine->body;
    for (char& c : body) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c;
    for (auto const& [name, type] : all) {
        if (body.find(name) != body.npos)
            into.trigger_facts.push_back(into.declare(catalog, name, into.routine->name, {{type}}));
    }
}

void declare_parameters(program& into, schema::catalog const& catalog, call_site const& site) {
    schema::routine_descriptor const& entry = *into.routine;
    std::vector<result_column> columns;
    int count = 0;
    for (schema::routine_parameter const& parameter : entry.parameters) {
        schema::declared_type const declared = site.resolved(parameter.declared);
        if (parameter.is_output())
            columns.push_back({parameter.name.empty() ? "column" + std::to_string(columns.size() + 1) : parameter.name,
                               declared.value_type(), 0, 0});
        if (into.is_sql && !parameter.is_input()) continue;
        std::size_t const number = into.declare(catalog, parameter.name, entry.name, declared);
        into.add_name("$" + std::to_string(++count), entry.name, number);
        if (parameter.is_input()) into.inputs.push_back(number);
        if (parameter.is_output() && !into.is_sql) into.outputs.push_back(number);
    }
    if (columns.size() == 1 && !entry.is_procedure) columns.clear();
    if (site.resolved(entry.result).row_type() == 0) {
        for (sql_type const type : site.columns) columns.push_back({"", type, 0, 0});
    }
    if (!columns.empty())
        into.variables[program::result].shape = std::make_shared<std::vector<result_column> const>(std::move(columns));
    if (entry.result.is_generic() && !into.is_sql) into.declare(catalog, "$0", entry.name, site.resolved(entry.result));
}

/// A body of RETURN or BEGIN ATOMIC has its collations from the day it was defined, and takes none from a call.
std::uint32_t input_collation_of(schema::routine_descriptor const& entry, call_site const& site) {
    if (!entry.body_path.empty()) return 0;
    if (site.collation != 0) return site.collation;
    bool const takes_text = std::ranges::any_of(entry.parameters, [&](schema::routine_parameter const& parameter) {
        return parameter.is_input() && is_collatable(site.resolved(parameter.declared).type.id);
    });
    return takes_text ? schema::default_collation_id : 0;
}

/// LANGUAGE internal: a call of the built-in function with the routine's arguments.
std::string call_of_built_in(schema::routine_descriptor const& entry) {
    std::string arguments;
    auto const inputs = std::ranges::count_if(entry.parameters, &schema::routine_parameter::is_input);
    for (std::ptrdiff_t i = 1; i <= inputs; ++i) arguments += (i == 1 ? "$" : ", $") + std::to_string(i);
    return "SELECT pg_catalog." + quote_name(entry.body) + "(" + arguments + ")";
}

/// The statements of a body in SQL, without RETURN or BEGIN ATOMIC and END.
std::string statements_of_body(schema::routine_descriptor const& entry) {
    if (entry.language == "internal") return call_of_built_in(entry);
    if (entry.body_path.empty()) return entry.body;
    token_reader reader(entry.body);
    if (token const first = reader.next(); first.is_word("return")) return "SELECT " + entry.body.substr(first.end());
    std::string text;
    std::size_t at = reader.next().end();
    bool is_first = true;
    for (token word = reader.next(); word.end() < entry.body.size(); word = reader.next()) {
        text += is_first && word.is_word("return") ? " SELECT " : entry.body.substr(at, word.end() - at);
        at = word.end();
        is_first = word.is(';');
    }
    return text;
}

void parse_sql_body(program& into) {
    into.on_conflict = name_conflict::use_column;
    parsed_script const script = parse(statements_of_body(*into.routine));
    for (statement const& part : script.statements()) {
        if (!into.routine->body_path.empty() && !is_query(part.node))
            throw error(errc::feature_not_supported, "only queries are supported in unquoted SQL function body");
        step& added = into.body.emplace_back();
        added.what = step::kind::perform;
        added.line = static_cast<int>(into.body.size());
        added.subject = into.add_text(std::string(script.text(part)), {});
    }
    if (into.returns_void()) return;
    if (into.body.empty()) into.body.emplace_back();
    into.body.back().what = step::kind::return_rows;
}

}  // namespace

std::shared_ptr<program> compile_routine(session_context& session,
                                         std::shared_ptr<schema::routine_descriptor const> entry, call_site const& site,
                                         schema::object_id table, schema::trigger_descriptor const* trigger) {
    if (entry->is_aggregate()) {
        auto loop = compile_aggregate(session, *entry, site);
        loop->input_collation = site.collation;
        return loop;
    }
    // A body in quotes is stored as it was written. Any other was translated with the statement that created it.
    if (!session.settings.active().standard_strings && entry->body_path.empty()) {
        auto translated = std::make_shared<schema::routine_descriptor>(*entry);
        translated->body = with_escaped_strings(entry->body);
        entry = std::move(translated);
    }
    name_space const names = session.names();
    schema::catalog const& catalog = *names.catalog;
    auto code = std::make_shared<program>();
    code->routine = entry;
    code->input_collation = input_collation_of(*entry, site);
    code->is_sql = entry->language == "sql" || entry->language == "internal";
    code->title = code->is_sql
                      ? "SQL function \"" + entry->name + "\""
                      : "PL/pgSQL function " + (entry->id == 0 ? entry->name : routine_signature(names, *entry));
    code->declare(catalog, {}, {}, site.resolved(entry->result));
    code->declare(catalog, code->is_sql ? "" : "found", entry->name, {{type_id::boolean}});
    if (code->is_trigger()) {
        declare_trigger_rows(*code, catalog, entry->name, table);
        declare_trigger_facts(*code, catalog);
    }
    if (trigger) {
        schema::declared_type const rows{
            {array_of(type_id::record), code->variables[program::new_row].declared.type.modifier}};
        if (!trigger->old_table.empty())
            code->old_table = code->declare(catalog, transition_variable(trigger->old_table), {}, rows);
        if (!trigger->new_table.empty())
            code->new_table = code->declare(catalog, transition_variable(trigger->new_table), {}, rows);
    }
    declare_parameters(*code, catalog, site);
    try {
        code->is_model = is_model_language(entry->language);
        if (code->is_sql) parse_sql_body(*code);
        else if (!code->is_model) parse_plpgsql(*code, names);
    } catch (error& wrong) {
        wrong.position = 0;  // it is not one in the client's text
        throw;
    }
    return code;
}

std::shared_ptr<program> compile_condition(name_context& session, std::string const& condition,
                                           schema::object_id table) {
    schema::catalog const& catalog = *session.names().catalog;
    auto code = std::make_shared<program>();
    code->routine = std::make_shared<schema::routine_descriptor const>();
    code->declare(catalog, {}, {}, {{type_id::boolean}});
    code->declare(catalog, {}, {}, {{type_id::boolean}});
    declare_trigger_rows(*code, catalog, {}, table);
    step& only = code->body.emplace_back();
    only.what = step::kind::return_value;
    only.subject = code->add_expression(condition);
    code->is_definition = true;
    return code;
}

}  // namespace phantomdb::sql::pl
