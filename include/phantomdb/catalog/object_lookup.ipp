/// @file Defines what catalog/object_lookup.hpp declares.
#pragma once

#include <phantomdb/catalog/catalog_text.hpp>
#include <phantomdb/catalog/estimator_functions.hpp>
#include <phantomdb/catalog/extension_types.hpp>
#include <phantomdb/catalog/function_ids.hpp>
#include <phantomdb/catalog/object_lookup.hpp>
#include <phantomdb/catalog/operator_text.hpp>
#include <phantomdb/catalog/quoting.hpp>
#include <phantomdb/catalog/routine_text.hpp>
#include <phantomdb/catalog/text_search_names.hpp>
#include <phantomdb/catalog/text_search_templates.hpp>
#include <phantomdb/catalog/value_functions.hpp>
#include <phantomdb/catalog/valueless_types.hpp>
#include <phantomdb/catalog/yielding_types.hpp>
#include <phantomdb/query/function_resolution.hpp>
#include <phantomdb/schema/name_parts.hpp>

#include <algorithm>
#include <utility>

namespace phantomdb::sql {

namespace {

std::string dotted_name(std::vector<std::string> const& parts) {
    std::string text;
    for (auto const& part : parts) text += (text.empty() ? "" : ".") + part;
    return text;
}

// ---- types ----

/// The type of pg_catalog with this name; 0 where there is none.
std::uint32_t type_called(std::string_view name, bool array) {
    for (auto const& type : type_table) {
        if (type.pg_name == name) return array ? type.array_oid : type.oid;
    }
    if (!array && name.starts_with('_')) return type_called(name.substr(1), true);
    for (auto const& type : types_without_values) {
        if (type.pg_name == name && !array) return type.oid;
    }
    return 0;
}

std::string text_of_type(std::uint32_t oid) {
    for (auto const& type : type_table) {
        if (type.oid == oid) return std::string(type.name);
        if (type.array_oid == oid && oid != 0) return std::string(type.name) + "[]";
    }
    for (auto const& type : types_without_values) {
        if (type.oid == oid) return std::string(type.name);
    }
    return std::to_string(oid);
}

/// The enumeration or domain with this name; 0 where there is none.
std::uint32_t made_type_called(name_space const& names, std::string_view schema, std::string_view name, bool array) {
    if (auto const made = find_made_type(names, schema, name); made && made->domain)
        return !array ? made->id : schema::element_domain(*names.catalog, made->id + 1) ? made->id + 1 : 0;
    auto known = find_enumeration(names, schema, name);
    if (known && array) known->id = array_of(known->id);
    if (known) return oid_of(*known);
    auto const built_in = find_extension_type(name);
    return built_in && extension_of_type(names, *built_in) ? type_called(name, array) : 0;
}

/// The type that SQL means by `written`; 0 where there is none. `shown` is its name for messages.
std::uint32_t find_written_type(std::string_view written, object_lookup const& scope, std::string& shown) {
    name_space const& names = scope.names;
    if (schema::trimmed_name(written).empty()) throw invalid_type_name(written);
    auto const [parts, array] = scope.read_type(written);
    for (auto const& part : parts) shown += (shown.empty() ? "" : ".") + part;
    if (array) shown += "[]";
    if (parts.size() > 1 && parts[parts.size() - 2] != "pg_catalog") {
        std::string const schema(parts[parts.size() - 2]);
        if (!names.find_schema(schema))
            throw error(errc::invalid_schema_name, "schema \"" + schema + "\" does not exist");
        return made_type_called(names, schema, parts.back(), array);
    }
    std::uint32_t const found = type_called(parts.back(), array);
    bool const is_hidden = parts.size() == 1 && is_hidden_type(names, type_by_oid(found).id);
    if (found != 0 && !is_hidden && !find_extension_type(parts.back())) return found;
    return made_type_called(names, {}, parts.back(), array);
}

// ---- functions and operators ----

/// A function, operator or aggregate, with its object id.
struct routine {
    std::uint32_t id;
    function_signature const* signature;
};

std::string_view bare_name(function_signature const& of) {
    std::string_view name = of.name;
    if (name.starts_with("phantom.")) name.remove_prefix(std::string_view("phantom.").size());
    return name;
}

/// Everything of this name in the schemas that `parts` can mean.
std::vector<routine> routines_called(std::vector<std::string> const& parts, bool operators) {
    std::vector<routine> found;
    std::string name = parts.back();
    if (parts.size() > 2) return found;
    if (parts.size() == 2 && parts[0] == "phantom") name = "phantom." + name;
    else if (parts.size() == 2 && parts[0] != "pg_catalog") return found;
    for (function_id id : query::detail::functions_named(name)) {
        if (signature_of(id).is_operator() == operators) found.push_back({object_id_of(id), &signature_of(id)});
    }
    for (function_id id : packed_functions_named(name)) {
        if (signature_of(id).is_operator() == operators) found.push_back({object_id_of(id), &signature_of(id)});
    }
    if (operators) return found;
    for (schema::object_id id = first_binder_function_id; binder_function const& function : binder_functions()) {
        if (function.signature.name == name) found.push_back({id, &function.signature});
        ++id;
    }
    for (aggregate_id id : packed_aggregates_named(name)) found.push_back({object_id_of(id), &signature_of(id)});
    for (aggregate_id id : query::detail::aggregates_named(name)) {
        found.push_back({object_id_of(id), &signature_of(id)});
    }
    return found;
}

/// Returns the name of an aggregate's built-in function that has no row in pg_proc, or the number if the id is not of that kind.
std::string aggregate_part_name(schema::catalog const& catalog, schema::object_id id) {
    for (auto const& stored : catalog.all<schema::routine_descriptor>()) {
        for (auto const* part : {&stored.second->aggregate.transition, &stored.second->aggregate.finish}) {
            if (!part->built_in.empty() && derived_id(schema::pg_proc_id, part->built_in) == id)
                return "pg_catalog." + quote_name(part->built_in);
        }
    }
    return std::to_string(id);
}

/// "abs(integer)", "+(integer,integer)", "-(NONE,integer)".
std::string arguments_text(function_signature const& of) {
    std::string list = of.is_operator() && of.argument_count == 1 ? "NONE," : "";
    for (std::size_t i = 0; i < of.argument_count; ++i)
        list += (i ? "," : "") + text_of_type(oid_of_declared(of.arguments[i]));
    return "(" + list + ")";
}

struct written_call {
    std::string name;
    std::vector<std::string> arguments;
};

/// "name(type, type)".
written_call split_call(std::string_view written) {
    written_call made;
    bool quoted = false;
    std::size_t open = 0;
    for (; open < written.size() && (quoted || written[open] != '('); ++open) quoted ^= written[open] == '"';
    if (open == written.size()) throw error(errc::invalid_text_representation, "expected a left parenthesis");
    made.name = written.substr(0, open);
    std::string_view inside = schema::trimmed_name(written.substr(open + 1));
    if (!inside.ends_with(')')) throw error(errc::invalid_text_representation, "expected a right parenthesis");
    inside.remove_suffix(1);
    if (schema::trimmed_name(inside).empty()) return made;
    int depth = 0;
    std::string one;
    for (char c : inside) {
        quoted ^= c == '"';
        if (!quoted && (c == '(' || c == '[')) ++depth;
        if (!quoted && (c == ')' || c == ']')) --depth;
        if (c == ',' && !quoted && depth == 0) made.arguments.push_back(std::exchange(one, {}));
        else one += c;
    }
    made.arguments.push_back(std::move(one));
    return made;
}

/// `pg_catalog.+` stands without quotes.
std::vector<std::string> split_operator(std::string_view written) {
    written = schema::trimmed_name(written);
    std::size_t const dot = written.find('.');
    if (dot == written.npos) return {std::string(written)};
    return {std::string(written.substr(0, dot)), std::string(written.substr(dot + 1))};
}

auto stored_routines(name_space const& names, std::vector<std::string> const& parts) {
    return routines_named(names, parts.size() > 1 ? parts[parts.size() - 2] : "", parts.back());
}

auto stored_operators(name_space const& names, std::vector<std::string> const& parts) {
    return operators_named(names, parts.size() > 1 ? schema::split_name(parts[0]).back() : "", parts.back());
}

std::vector<std::uint32_t> value_function_types(std::string_view name, object_lookup const& scope) {
    std::vector<std::uint32_t> types;
    std::string shown;
    for (auto const& argument : value_function_arguments(name))
        types.push_back(find_written_type(argument, scope, shown));
    return types;
}

/// The one with exactly these arguments.
std::optional<std::uint32_t> find_call(std::string_view written, bool operators, object_lookup const& scope) {
    written_call const call = split_call(written);
    std::vector<std::uint32_t> types;
    for (auto const& argument : call.arguments) {
        std::string shown;
        std::string_view const name = schema::trimmed_name(argument);
        if (operators && types.empty() && (name == "NONE" || name == "none") && call.arguments.size() == 2) continue;
        types.push_back(find_written_type(name, scope, shown));
        if (types.back() == 0) throw error(errc::undefined_object, "type \"" + shown + "\" does not exist");
    }
    auto const parts = operators ? split_operator(call.name) : schema::split_name(call.name);
    for (auto const& entry : operators ? stored_operators(scope.names, parts) : std::vector<shared_operator>()) {
        if (entry->operand_ids() == types) return entry->id;
    }
    for (routine const& one : routines_called(parts, operators)) {
        bool same = one.signature->argument_count == types.size();
        for (std::size_t i = 0; same && i < types.size(); ++i)
            same = oid_of_declared(one.signature->arguments[i]) == types[i];
        if (same) return one.id;
    }
    if (operators) return std::nullopt;
    for (auto const& entry : stored_routines(scope.names, parts)) {
        std::vector<std::uint32_t> inputs;
        for (auto const& parameter : entry->parameters) {
            if (parameter.is_input()) inputs.push_back(parameter.declared.oid());
        }
        if (inputs == types) return entry->id;
    }
    std::uint32_t const id =
        parts.size() == 1 || parts[parts.size() - 2] == "pg_catalog" ? find_value_function(parts.back()) : 0;
    if (id != 0 && value_function_types(parts.back(), scope) == types) return id;
    return std::nullopt;
}

// ---- relations ----

void append_relation(std::string& out, object_lookup const& scope, schema::object_id id) {
    schema::catalog const& catalog = *scope.names.catalog;
    auto const write = [&](std::string_view schema, std::string_view name) {
        out += scope.relation_name(id, schema, name);
    };
    if (auto const table = catalog.table(id)) return write(table->schema_name, table->name);
    if (auto const view = catalog.view(id)) return write(view->schema_name, view->name);
    if (auto const sequence = catalog.sequence(id)) return write(sequence->schema_name, sequence->name);
    for (auto const& [table_id, table] : catalog.tables_with_part(id)) {
        auto const index = std::ranges::find(table->indexes, id, &schema::index_descriptor::id);
        if (index != table->indexes.end()) return write(table->schema_name, index->name);
    }
    out += std::to_string(id);
}

// ---- what is not there ----

error not_found(type_id type, std::string_view written, bool several) {
    std::string const name(written), quoted = "\"" + name + "\"";
    switch (type) {
        case type_id::regclass: return {errc::undefined_table, "relation " + quoted + " does not exist"};
        case type_id::regtype: return {errc::undefined_object, "type " + quoted + " does not exist"};
        case type_id::regnamespace: return {errc::invalid_schema_name, "schema " + quoted + " does not exist"};
        case type_id::regrole: return {errc::undefined_object, "role " + quoted + " does not exist"};
        case type_id::regoper:
        case type_id::regoperator:
            if (several) return {errc::ambiguous_function, "more than one operator named " + name};
            return {errc::undefined_function, "operator does not exist: " + name};
        default:
            if (several) return {errc::ambiguous_function, "more than one function named " + quoted};
            return {errc::undefined_function, "function " + quoted + " does not exist"};
    }
}

}  // namespace

std::optional<std::uint32_t> object_lookup::look_up(type_id type, std::string_view written) const {
    auto const only = [](std::vector<routine> const& found) {
        return found.size() == 1 ? std::optional(found.front().id) : std::nullopt;
    };
    switch (type) {
        case type_id::regclass: {
            auto const parts = schema::split_name(written);
            if (parts.size() > 3) {
                throw error(errc::syntax_error,
                            "improper relation name (too many dotted names): " + dotted_name(parts));
            }
            if (parts.size() == 3 && parts[0] != database_name) {
                throw error(errc::feature_not_supported,
                            "cross-database references are not implemented: \"" + dotted_name(parts) + "\"");
            }
            std::string const schema = parts.size() > 1 ? parts[parts.size() - 2] : std::string();
            auto const found = names.find(schema, parts.back());
            return found ? std::optional<std::uint32_t>(found->id) : std::nullopt;
        }
        case type_id::regtype: {
            std::string shown;
            std::uint32_t const found = find_written_type(written, *this, shown);
            return found != 0 ? std::optional(found) : std::nullopt;
        }
        case type_id::regnamespace:
        case type_id::regrole: {
            auto const parts = schema::split_name(written);
            if (parts.size() != 1) throw error(errc::invalid_name, "invalid name syntax");
            if (type == type_id::regrole) {
                auto const* role = names.catalog->find_role(parts[0]);
                return role ? std::optional<std::uint32_t>(role->id) : std::nullopt;
            }
            auto const* schema = names.find_schema(parts[0]);
            return schema ? std::optional<std::uint32_t>(schema->id) : std::nullopt;
        }
        case type_id::regproc: {
            auto const parts = schema::split_name(written);
            if (auto const stored = stored_routines(names, parts); stored.size() == 1) return stored[0]->id;
            auto const found = only(routines_called(parts, false));
            std::uint32_t const of_values =
                parts.size() == 1 || parts[parts.size() - 2] == "pg_catalog" ? find_value_function(parts.back()) : 0;
            return !found && of_values != 0 ? std::optional(of_values) : found;
        }
        case type_id::regoper: {
            auto const built_in = routines_called(split_operator(written), true);
            auto const stored = stored_operators(names, split_operator(written));
            if (stored.empty()) return only(built_in);
            return stored.size() == 1 && built_in.empty() ? std::optional(stored[0]->id) : std::nullopt;
        }
        case type_id::regprocedure: return find_call(written, false, *this);
        case type_id::regoperator: return find_call(written, true, *this);
        default: return std::nullopt;
    }
}

std::uint32_t object_lookup::find(type_id type, std::string_view written) const {
    if (type == type_id::regconfig || type == type_id::regdictionary) return text_search_object(names, type, written);
    if (auto const found = look_up(type, written)) return *found;
    bool const several =
        (type == type_id::regproc && routines_called(schema::split_name(written), false).size() +
                                             stored_routines(names, schema::split_name(written)).size() >
                                         1) ||
        (type == type_id::regoper && routines_called(split_operator(written), true).size() +
                                             stored_operators(names, split_operator(written)).size() >
                                         1);
    if (type == type_id::regclass || type == type_id::regproc) {
        auto const parts = schema::split_name(written);
        if (parts.size() > 1 && !names.find_schema(parts[parts.size() - 2])) {
            throw not_found(type_id::regnamespace, parts[parts.size() - 2], false);
        }
        if (type == type_id::regclass) throw not_found(type, dotted_name(parts), several);
    }
    throw not_found(type, written, several);
}

std::string object_lookup::relation_name(schema::object_id id, std::string_view schema, std::string_view name) const {
    auto const found = names.find({}, name);
    return (found && found->id == id ? "" : quote_name(schema) + ".") + quote_name(name);
}

void object_lookup::append(std::string& out, type_id type, std::uint32_t id) const {
    auto const write_routine = [&] {
        if (auto const entry = names.catalog->get<schema::routine_descriptor>(id))
            return void(out +=
                        type == type_id::regproc ? routine_name(names, *entry) : routine_signature(names, *entry));
        if (auto const entry = names.catalog->get<schema::operator_descriptor>(id)) {
            if (type == type_id::regoperator) return void(out += operator_signature(names, *entry));
            if (look_up(type_id::regoper, entry->name) != id)
                out += quote_name(names.catalog->schema(entry->schema)->name) + ".";
            return void(out += entry->name);
        }
        auto const* const estimator = std::ranges::find(estimator_functions, id, &value_function::id);
        if (estimator != std::end(estimator_functions)) return void(out += estimator->name);
        auto const* const of_values = std::ranges::find(value_functions, id, &value_function::id);
        if (of_values != std::end(value_functions)) {
            out += of_values->name;
            if (type != type_id::regprocedure) return;
            char separator = '(';
            for (std::string const& argument : value_function_arguments(of_values->name)) {
                std::uint32_t const known = type_called(argument, false);
                out += std::exchange(separator, ',') + (known != 0 ? text_of_type(known) : argument);
            }
            return void(out += ')');
        }
        if (auto const name = text_search_function_name(id); !name.empty()) return void(out += name);
        function_signature const* found = signature_with_id(id);
        bool const operators = type == type_id::regoper || type == type_id::regoperator;
        if (!found && type == type_id::regproc) return void(out += aggregate_part_name(*names.catalog, id));
        if (!found || found->is_operator() != operators) return void(out += std::to_string(id));
        std::string const name(bare_name(*found)), shown = operators ? name : quote_name(name);
        if (type == type_id::regprocedure || type == type_id::regoperator) {
            return void(out += shown + arguments_text(*found));
        }
        if (found->name != name) out += "phantom.";
        else if (routines_called({name}, operators).size() != 1) out += "pg_catalog.";
        out += shown;
    };
    switch (type) {
        case type_id::regclass: return append_relation(out, *this, id);
        case type_id::regtype:
            if (auto const made = schema::describe_type(*names.catalog, id); made && made->domain) {
                out += shown_name(names, *made);
                return;
            }
            if (auto const known = type_with_oid(*names.catalog, id); known && is_catalog_type(known->id)) {
                out += format_type(names, *known);
                return;
            }
            out += yielding_type_prefix(names, type_by_oid(id).id);
            out += extension_type_prefix(names, type_by_oid(id).id) + text_of_type(id);
            return;
        case type_id::regnamespace: {
            auto const schema = names.catalog->schema(id);
            out += schema ? quote_name(schema->name) : std::to_string(id);
            return;
        }
        case type_id::regrole: {
            auto const role = names.catalog->role(id);
            out += role ? quote_name(role->name) : std::to_string(id);
            return;
        }
        case type_id::regproc:
        case type_id::regprocedure:
        case type_id::regoper:
        case type_id::regoperator: return write_routine();
        case type_id::regconfig:
        case type_id::regdictionary: out += text_search_name(names, type, id); return;
        default: out += std::to_string(id);
    }
}

}  // namespace phantomdb::sql
