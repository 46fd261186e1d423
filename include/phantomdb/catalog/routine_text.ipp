/// @file Defines what catalog/routine_text.hpp declares.
#pragma once

#include <phantomdb/catalog/catalog_text.hpp>
#include <phantomdb/catalog/extension_types.hpp>
#include <phantomdb/catalog/object_rights.hpp>
#include <phantomdb/catalog/quoting.hpp>
#include <phantomdb/catalog/routine_text.hpp>
#include <phantomdb/catalog/text_search_names.hpp>
#include <phantomdb/schema/implied_types.hpp>
#include <phantomdb/schema/view_triggers.hpp>

#include <algorithm>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::sql {

namespace {

constexpr std::pair<std::string_view, schema::pseudo_type> pseudo_type_names[] = {
    {"refcursor", schema::pseudo_type::refcursor},
    {"record", schema::pseudo_type::record},
    {"trigger", schema::pseudo_type::trigger},
    {"anyelement", schema::pseudo_type::anyelement},
    {"anyarray", schema::pseudo_type::anyarray},
    {"anynonarray", schema::pseudo_type::anynonarray},
    {"anyrange", schema::pseudo_type::anyrange},
    {"anymultirange", schema::pseudo_type::anymultirange},
    {"anyenum", schema::pseudo_type::anyenum},
    {"anycompatible", schema::pseudo_type::anycompatible},
    {"anycompatiblearray", schema::pseudo_type::anycompatiblearray},
    {"anycompatiblenonarray", schema::pseudo_type::anycompatiblenonarray}};

std::string relation_in_routine_text(name_space const& names, schema::table_descriptor const& relation,
                                     bool qualified) {
    auto const visible = names.find({}, relation.name);
    return (!qualified && visible && visible->id == relation.id ? "" : quote_name(relation.schema_name) + ".") +
           quote_name(relation.name);
}

std::string routine_setting_clause(std::string const& setting) {
    std::string const name = setting.substr(0, setting.find('=')), text = setting.substr(name.size() + 1);
    std::string list;
    for (std::string const& element : name == "search_path" ? split_identifiers(text) : std::vector{text})
        list += (list.empty() ? "" : ", ") + quote_text(element);
    return " SET " + quote_name(name) + " TO " + (list.empty() ? "''" : list) + "\n";
}

}  // namespace

schema::pseudo_type pseudo_type_named(std::string_view name) {
    for (auto const& [known, type] : pseudo_type_names) {
        if (known == name) return type;
    }
    return schema::pseudo_type::plain;
}

std::string declared_type_text(name_space const& names, schema::declared_type const& declared) {
    for (auto const& [name, type] : pseudo_type_names) {
        if (type == declared.pseudo) return std::string(name);
    }
    if (auto const element = schema::element_domain(*names.catalog, declared.domain))
        return shown_name(names, *element) + "[]";
    if (auto const domain = names.catalog->type(declared.domain)) return shown_name(names, *domain);
    if (extension_of_type(names, declared.type.id))
        return extension_type_prefix(names, declared.type.id) + format_type(declared.type);
    return declared.type.modifier < 0 ? std::string(facts(declared.type.id).name) : format_type(names, declared.type);
}

std::vector<std::shared_ptr<schema::routine_descriptor const>> routines_named(name_space const& names,
                                                                              std::string_view schema_name,
                                                                              std::string_view name) {
    std::vector<std::shared_ptr<schema::routine_descriptor const>> all, visible;
    for (auto const& [id, entry] : names.catalog->all<schema::routine_descriptor>()) {
        if (entry->name == name) all.push_back(entry);
    }
    if (all.empty()) return all;
    std::vector<schema::object_id> path = names.search_path;
    std::erase(path, names.temporary);  // else anybody could take over the calls in a SECURITY DEFINER function
    if (!schema_name.empty()) {
        auto const* const home = names.find_schema(schema_name);
        if (!home) return visible;
        if (names.role != 0)
            require_any_right(*names.catalog, names.role, guarded_object_of(*names.catalog, *home),
                              schema::rights::usage);
        path.assign(1, home->id);
    }
    for (schema::object_id const home : path) {
        for (auto const& entry : all) {
            auto const hides = [&](auto const& earlier) { return earlier->identity() == entry->identity(); };
            if (entry->schema == home && std::ranges::none_of(visible, hides)) visible.push_back(entry);
        }
    }
    return visible;
}

bool is_routine_visible(name_space const& names, schema::routine_descriptor const& entry) {
    return std::ranges::any_of(routines_named(names, {}, entry.name),
                               [&](auto const& other) { return other->id == entry.id; });
}

std::string routine_name(name_space const& names, schema::routine_descriptor const& entry) {
    return (is_routine_visible(names, entry) ? "" : quote_name(names.catalog->schema(entry.schema)->name) + ".") +
           quote_name(entry.name);
}

std::string routine_signature(name_space const& names, schema::routine_descriptor const& entry) {
    std::string list;
    for (schema::routine_parameter const& parameter : entry.parameters) {
        if (parameter.is_input()) list += (list.empty() ? "" : ",") + declared_type_text(names, parameter.declared);
    }
    return routine_name(names, entry) + "(" + list + ")";
}

std::string routine_arguments(name_space const& names, schema::routine_descriptor const& entry, bool with_defaults) {
    auto const is_visible = [&](schema::object_id home) { return std::ranges::count(names.search_path, home) > 0; };
    std::string list;
    for (schema::routine_parameter const& parameter : entry.parameters) {
        if (parameter.mode == 't') continue;
        if (!list.empty()) list += ", ";
        list += parameter.mode == 'o'   ? "OUT "
                : parameter.mode == 'b' ? "INOUT "
                : parameter.mode == 'v' ? "VARIADIC "
                : entry.is_procedure    ? "IN "
                                        : "";
        if (!parameter.name.empty()) list += quote_name(parameter.name) + " ";
        list += declared_type_text(names, parameter.declared);
        if (with_defaults && !parameter.default_expression.empty())
            list += " DEFAULT " + rule_text(*names.catalog, parameter.default_expression, is_visible);
    }
    return list;
}

std::string routine_result(name_space const& names, schema::routine_descriptor const& entry) {
    if (entry.is_procedure) return {};
    std::string columns;
    for (schema::routine_parameter const& parameter : entry.parameters) {
        if (parameter.mode == 't')
            columns += (columns.empty() ? "" : ", ") + quote_name(parameter.name) + " " +
                       declared_type_text(names, parameter.declared);
    }
    if (!columns.empty()) return "TABLE(" + columns + ")";
    return (entry.returns_set ? "SETOF " : "") + declared_type_text(names, entry.result);
}

std::string routine_definition(name_space const& names, schema::routine_descriptor const& entry) {
    if (entry.is_aggregate()) throw error(errc::wrong_object_type, "\"" + entry.name + "\" is an aggregate function");
    std::string text = std::string("CREATE OR REPLACE ") + (entry.is_procedure ? "PROCEDURE " : "FUNCTION ") +
                       quote_name(names.catalog->schema(entry.schema)->name) + "." + quote_name(entry.name) + "(" +
                       routine_arguments(names, entry, true) + ")\n";
    if (!entry.is_procedure) text += " RETURNS " + routine_result(names, entry) + "\n";
    text += " LANGUAGE " + entry.language + "\n";
    if (entry.changes != 'v') text += entry.changes == 'i' ? " IMMUTABLE" : " STABLE";
    if (entry.parallel != 'u') text += entry.parallel == 's' ? " PARALLEL SAFE" : " PARALLEL RESTRICTED";
    if (entry.strict) text += " STRICT";
    if (entry.security_definer) text += " SECURITY DEFINER";
    if (entry.leakproof) text += " LEAKPROOF";
    if (entry.cost != (entry.language == "internal" ? "1" : "100")) text += " COST " + entry.cost;
    if (entry.rows != "1000") text += " ROWS " + entry.rows;
    if (text.back() != '\n') text += '\n';
    for (std::string const& setting : entry.settings) text += routine_setting_clause(setting);
    if (!entry.body_path.empty()) return text + entry.body + "\n";
    std::string mark = "$" + entry.word();
    while (entry.body.find(mark) != std::string::npos) mark += 'x';
    return text + "AS " + mark + "$" + entry.body + mark + "$\n";
}

std::string trigger_definition(name_space const& names, schema::table_descriptor const& table,
                               schema::trigger_descriptor const& trigger, bool pretty) {
    std::string events, arguments;
    auto const add = [&](schema::trigger_event event, char const* word) {
        if (trigger.is_for(event)) events.append(events.empty() ? "" : " OR ").append(word);
    };
    add(schema::trigger_event::insert, "INSERT");
    add(schema::trigger_event::erase, "DELETE");
    add(schema::trigger_event::update, "UPDATE");
    for (std::size_t i = 0; i < trigger.columns.size(); ++i)
        events +=
            (i == 0 ? " OF " : ", ") + quote_name(table.columns[static_cast<std::size_t>(trigger.columns[i])].name);
    add(schema::trigger_event::truncate, "TRUNCATE");
    std::string text = (trigger.constraint ? "CREATE CONSTRAINT TRIGGER " : "CREATE TRIGGER ") +
                       quote_name(trigger.name) + " " + schema::timing_of(table, trigger) + " " + events + " ON " +
                       relation_in_routine_text(names, table, !pretty);
    if (trigger.constraint)
        text.append(trigger.deferrable ? "" : " NOT")
            .append(" DEFERRABLE INITIALLY ")
            .append(trigger.initially_deferred ? "DEFERRED" : "IMMEDIATE");
    if (!trigger.old_table.empty() || !trigger.new_table.empty()) text += " REFERENCING";
    if (!trigger.old_table.empty()) text += " OLD TABLE AS " + quote_name(trigger.old_table);
    if (!trigger.new_table.empty()) text += " NEW TABLE AS " + quote_name(trigger.new_table);
    text += trigger.each_row ? " FOR EACH ROW" : " FOR EACH STATEMENT";
    if (!trigger.condition.empty())
        text += pretty ? " WHEN (" + trigger.condition + ")" : " WHEN ((" + trigger.condition + "))";
    for (std::string const& argument : trigger.arguments)
        arguments += (arguments.empty() ? "" : ", ") + quote_text(argument);
    return text + " EXECUTE FUNCTION " +
           (built_in_trigger_name(trigger.routine).empty()
                ? routine_name(names, *names.catalog->get<schema::routine_descriptor>(trigger.routine))
                : std::string(built_in_trigger_name(trigger.routine))) +
           "(" + arguments + ")";
}

}  // namespace phantomdb::sql
