/// @file Implements calls of the functions and procedures of the catalog.
#pragma once

#include <phantomdb/catalog/extension_types.hpp>
#include <phantomdb/catalog/model_tables.hpp>
#include <phantomdb/catalog/quoting.hpp>
#include <phantomdb/catalog/routine_text.hpp>
#include <phantomdb/catalog/yielding_types.hpp>
#include <phantomdb/query/packed_resolution.hpp>
#include <phantomdb/sql/bind/binding.hpp>
#include <phantomdb/sql/bind/lineage.hpp>
#include <phantomdb/sql/bind/overloads.hpp>
#include <phantomdb/sql/bind/types.hpp>
#include <phantomdb/sql/bind/whole_record.hpp>

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::sql {

namespace {

/// Adds the built-in function or aggregate that the call would mean if there were no routines. Returns whether it
/// added one that yields to routines that fit equally well.
template <class Id>
bool add_built_in_overload(name_space const& space, std::string_view name, pl::call_arguments const& given,
                           std::vector<pl::overload>& overloads) {
    std::vector<type_id> types;
    for (sql_type const type : given.types) types.push_back(type.id);
    auto const resolved = query::resolve_in_sql<Id>(name, types);
    if (!resolved || is_hidden_type(space, signature_of(resolved.id).result)) return false;
    pl::overload& match = overloads.emplace_back();
    for (std::size_t i = 0; i < types.size(); ++i) {
        type_id const wanted = signature_of(resolved.id).argument(i);
        match.wanted.push_back(is_polymorphic(wanted) ? schema::declared_type{{}, schema::pseudo_type::anyelement}
                                                      : schema::declared_type{{wanted}});
    }
    return is_yielding_function(signature_of(resolved.id));
}

/// Keeps only the overloads that take exactly the domains of the arguments, if there are any.
template <class DomainOf>
void prefer_exact_domains(std::vector<pl::overload>& overloads, std::vector<sql_type> const& types,
                          DomainOf const& domain_of_argument) {
    auto const is_exact = [&](pl::overload const& match) {
        if (std::ranges::all_of(match.wanted, [](auto const& wanted) { return wanted.domain == 0; })) return false;
        for (std::size_t i = 0; i < types.size(); ++i) {
            if (oid_of(match.wanted[i].type) != oid_of(types[i]) || match.wanted[i].domain != domain_of_argument(i))
                return false;
        }
        return true;
    };
    if (overloads.size() > 1 && std::ranges::any_of(overloads, is_exact))
        std::erase_if(overloads, [&](pl::overload const& match) { return !is_exact(match); });
}

/// The routine that a call means; nothing where it is for the built-in functions. 42883, 42725, 42809.
template <class DomainOf>
std::optional<pl::overload> choose_overload(name_space const& space, ast call, pl::call_arguments given,
                                            bool is_call_statement, DomainOf const& domain_of_argument) {
    auto const parts = call.names("funcname");
    std::string const home(parts.size() > 1 ? parts[parts.size() - 2] : ""), name(parts.back());
    auto const entries = routines_named(space, home, name);
    if (entries.empty() && !is_call_statement) return std::nullopt;
    given.names = pl::names_of_arguments(call, given.types.size());
    bool const is_plain = !given.is_variadic && (given.names.empty() || given.names.back().empty());
    std::vector<pl::overload> overloads;
    bool built_in_yields = false;
    if (home.empty() && is_plain) {
        built_in_yields = add_built_in_overload<function_id>(space, name, given, overloads);
        add_built_in_overload<aggregate_id>(space, name, given, overloads);
    }
    for (auto const& entry : entries) {
        auto match = pl::place_arguments(entry, given, is_call_statement);
        for (std::size_t i = 0; match && i < given.types.size(); ++i) {
            match->wanted[i].type = match->wanted[i].value_type();
            if (!pl::fit_argument(given.types[i], match->wanted[i], match->site)) match.reset();
        }
        if (match) overloads.push_back(*std::move(match));
    }
    // Without pgvector, a user's `hamming_distance` wins even if it fits less well.
    if (built_in_yields && overloads.size() > 1 && extension_with(name) == "vector" &&
        !extension_of_type(space, type_id::vector))
        overloads.erase(overloads.begin());
    prefer_exact_domains(overloads, given.types, domain_of_argument);
    pl::keep_best_overloads(overloads, given.types);
    if (built_in_yields && overloads.size() > 1 && !overloads[0].routine) {
        overloads.erase(overloads.begin());
        pl::keep_best_overloads(overloads, given.types);
    }
    bool const is_built_in = overloads.size() == 1 && !overloads[0].routine;
    if (!is_call_statement && (is_built_in || (overloads.empty() && is_plain))) return std::nullopt;
    if (overloads.size() == 1 && !is_built_in && overloads[0].routine->is_procedure == is_call_statement)
        return overloads[0];

    std::string const word = is_call_statement ? "procedure" : "function";
    std::string text = (home.empty() ? "" : home + ".") + name + "(";
    for (std::size_t i = 0; i < given.types.size(); ++i)
        text.append(i > 0 ? ", " : "")
            .append(given.names[i])
            .append(given.names[i].empty() ? "" : " => ")
            .append(declared_type_text(space, {given.types[i]}));
    text += ")";
    std::string const advice = ". You might need to add explicit type casts.";
    if (overloads.empty())
        throw error(errc::undefined_function, word + " " + text + " does not exist")
            .with_hint("No " + word + " matches the given name and argument types" + advice);
    if (overloads.size() > 1)
        throw error(errc::ambiguous_function, word + " " + text + " is not unique")
            .with_hint("Could not choose a best candidate " + word + advice);
    if (is_call_statement)
        throw error(errc::wrong_object_type, text + " is not a procedure").with_hint("To call a function, use SELECT.");
    throw error(errc::wrong_object_type, text + " is a procedure").with_hint("To call a procedure, use CALL.");
}

void refuse_aggregate_clauses(ast call, std::string const& name) {
    if (call.has("over"))
        throw error(errc::wrong_object_type,
                    "OVER specified, but " + name + " is not a window function nor an aggregate function");
    std::string const said = call.has("agg_star")       ? name + "(*)"
                             : call.has("agg_distinct") ? "DISTINCT"
                             : call.has("agg_order")    ? "ORDER BY"
                             : call.has("agg_filter")   ? "FILTER"
                                                        : "";
    if (!said.empty())
        throw error(errc::wrong_object_type, said + " specified, but " + name + " is not an aggregate function");
}

schema::declared_type type_in_call(pl::call_site& site, schema::declared_type const& declared) {
    if (!declared.is_generic()) return declared;
    if (declared.is_compatible() && site.compatible.id == type_id::unknown) site.compatible = {type_id::text};
    type_id const element = (declared.is_compatible() ? site.compatible : site.element).id;
    if (element == type_id::unknown)
        throw error(errc::datatype_mismatch, "could not determine polymorphic type because input has type unknown");
    if (declared.is_generic_array() && (is_array(element) || !is_known_type(array_of(element))))
        throw error(errc::undefined_object,
                    "could not find array type for data type " + std::string(facts(element).name));
    if (site.resolved(declared).type.id == type_id::unknown)
        throw error(errc::datatype_mismatch,
                    "could not determine polymorphic type anyrange because input has type unknown");
    return site.resolved(declared);
}

/// Notes in the call site that a polymorphic type is a domain, where all of its typed arguments have that domain.
/// `domain_of_argument` returns nothing for an argument without a type.
template <class DomainOf>
void resolve_polymorphic_domains(schema::catalog const& catalog, pl::overload& match,
                                 DomainOf const& domain_of_argument) {
    for (bool const is_compatible : {false, true}) {
        std::set<schema::object_id> domains;
        for (std::size_t i = 0; i < match.wanted.size(); ++i) {
            schema::declared_type const& wanted = match.wanted[i];
            if (!wanted.is_generic() || wanted.is_compatible() != is_compatible) continue;
            std::optional<schema::object_id> const given = domain_of_argument(i);
            if (!given) continue;
            auto const element = wanted.is_generic_array() ? schema::element_domain(catalog, *given) : nullptr;
            domains.insert(element ? element->id : wanted.is_generic_array() || wanted.is_generic_range() ? 0 : *given);
        }
        auto const domain = domains.size() == 1 ? schema::describe_type(catalog, *domains.begin()) : nullptr;
        if (!domain || !domain->domain) continue;
        (is_compatible ? match.site.compatible : match.site.element) = domain->domain->value.type;
        (is_compatible ? match.site.compatible_domain : match.site.element_domain) = domain->id;
    }
}

/// Completes `columns`, which has the output parameters, for a function in FROM.
void add_columns_in_from(name_space const& space, std::string_view text, ast_list definitions, pl::overload& match,
                         std::vector<result_column>& columns) {
    schema::declared_type const result = type_in_call(match.site, match.routine->result);
    bool const is_open = result.is_row() && result.row_type() == 0 && columns.size() < 2;
    if (is_open == definitions.empty()) {
        throw error(errc::syntax_error,
                    std::string("a column definition list is ") +
                        (is_open              ? "required for functions returning \"record\""
                         : columns.size() > 1 ? "redundant for a function with OUT parameters"
                         : result.is_row()    ? "redundant for a function returning a named composite type"
                                              : "only allowed for functions returning \"record\""));
    }
    if (result.row_type() != 0 || is_open) columns = pl::fields_of_type(*space.catalog, result.row_type());
    for (ast definition : definitions) {
        columns.push_back(
            {std::string(definition.text("colname")), type_of(definition["typeName"], text, &space), 0, 0});
    }
    if (result.row_type() != 0 || is_open) {
        for (result_column const& column : columns) match.site.columns.push_back(column.type);
    }
    if (!columns.empty()) return;
    if (result.is_row())
        throw error(errc::feature_not_supported, "functions that return rows without columns are not supported");
    columns.push_back({"", result.type, 0, 0});
}

}  // namespace

/// None where the call means no routine of the catalog.
node binding::routine_call(ast e, std::vector<node> const& operands, bool is_call_statement) {
    schema::catalog const& catalog = *context_.names.catalog;
    auto const& all = catalog.all<schema::routine_descriptor>();
    if (all.begin() == all.end() && !is_call_statement) return none;
    // In stored text a built-in function's name means that function. Else a reader's own overload would see what a view hides.
    if (auto const name = e.names("funcname"); name.size() == 1 && is_stored_text()) {
        if (!query::detail::functions_named(name[0]).empty() || !packed_functions_named(name[0]).empty() ||
            !query::detail::aggregates_named(name[0]).empty() || !packed_aggregates_named(name[0]).empty() ||
            find_type(name[0]))
            return none;
    }
    pl::call_arguments given;
    given.is_variadic = e.flag("func_variadic");
    for (node const operand : operands) given.types.push_back(unmodified(expr(operand).type));
    name_space space = context_.names;
    if (!is_callers_text()) space.role = 0;  // whoever defined the stored text could use the schema
    std::optional<pl::overload> match;
    try {
        match = choose_overload(space, e, std::move(given), is_call_statement,
                                [&](std::size_t i) { return exact_domain_of_value(made_, context_, operands[i]); });
        if (!match) return none;
        if (!match->routine->is_aggregate()) refuse_aggregate_clauses(e, match->routine->name);
    } catch (error& failed) {
        throw at(std::move(failed), e);
    }
    return overload_call(*match, e, operands, e.location());
}

/// `e` is the call as it is written; there is none for the function of an operator.
node binding::overload_call(pl::overload& match, ast e, std::vector<node> const& operands, std::int64_t location) {
    schema::catalog const& catalog = *context_.names.catalog;
    schema::routine_descriptor const& entry = *match.routine;
    if (entry.result.pseudo == schema::pseudo_type::trigger)
        throw error(errc::feature_not_supported, "trigger functions can only be called as triggers");

    std::vector<std::vector<node>> passed(entry.parameters.size());
    for (std::size_t i = 0; i < operands.size(); ++i) passed[match.parameters[i]].push_back(operands[i]);
    for (std::size_t p = 0; p < passed.size(); ++p) {
        schema::routine_parameter const& parameter = entry.parameters[p];
        if (!passed[p].empty() || !parameter.is_input()) continue;
        passed[p].push_back(stored_expression(parameter.default_expression, clause::stored_default, nullptr));
        if (parameter.declared.is_generic() &&
            !pl::fit_argument(unmodified(expr(passed[p][0]).type), parameter.declared, match.site))
            throw error(errc::datatype_mismatch, "polymorphic arguments are not all alike");
    }

    // An array of a domain would be checked again at each step of an aggregate, even the NULLs of an outer join in it.
    if (!entry.is_aggregate() || !entry.aggregate.state.is_generic_array()) {
        resolve_polymorphic_domains(catalog, match, [&](std::size_t i) -> std::optional<schema::object_id> {
            if (type(operands[i]) == type_id::unknown) return std::nullopt;
            return exact_domain_of_value(made_, context_, operands[i]);
        });
    }

    bound_call noted{entry.id, positions_ && e ? location : -1};
    if (e.list("funcname").size() == 1) noted.missing_prefix = quote_name(catalog.schema(entry.schema)->name) + ".";
    std::vector<node> inputs{none};
    for (std::size_t p = 0; p < passed.size(); ++p) {
        schema::routine_parameter const& parameter = entry.parameters[p];
        schema::declared_type const declared = type_in_call(match.site, parameter.declared);
        sql_type const wanted = declared.value_type();
        bool const is_spread = parameter.mode == 'v' && match.spreads;
        auto const domain = is_spread ? schema::element_domain(catalog, declared.domain)
                                      : schema::describe_type(catalog, declared.domain);
        for (node& given_value : passed[p]) {
            // A value of the domain is not checked again: an outer join may have made it NULL.
            bool const is_checked = domain && (type(given_value) == type_id::unknown ||
                                               exact_domain_of_value(made_, context_, given_value) != domain->id);
            given_value = must_coerce(given_value, is_spread ? element_of(wanted) : wanted, coercion::assignment);
            if (is_checked) given_value = in_domain(given_value, *domain, -1);
        }
        if (is_spread) {
            inputs.push_back(function_call(function_id::array_of_elements, passed[p], -1));
            expr(inputs.back()).type = wanted;
        } else if (parameter.is_input()) {
            inputs.push_back(passed[p][0]);
        }
        if (!parameter.is_output()) continue;
        bool const is_numbered = parameter.name.empty() && entry.result.is_row();
        noted.columns.push_back(
            {is_numbered ? "column" + std::to_string(noted.columns.size() + 1) : parameter.name, wanted, 0, 0});
        auto const place = std::ranges::find(match.parameters, p);
        noted.outputs.push_back(place == match.parameters.end() ? -1
                                                                : static_cast<int>(place - match.parameters.begin()));
    }

    if (entry.is_aggregate()) inputs = {none, collected_inputs(e, {inputs.begin() + 1, inputs.end()})};
    schema::declared_type const result = type_in_call(match.site, entry.result);
    noted.returns_row = result.is_row(), noted.row_type = result.row_type();
    record_type outputs;
    for (result_column const& column : noted.columns) outputs.fields.push_back({column.name, column.type});

    bool const is_in_from = e && function_item_ &&
                            function_item_.list("functions").front().list("items").front().identity() == e.identity();
    if (is_in_from) {
        name_space space = context_.names;
        if (!is_callers_text()) space.role = 0;
        ast_list const definitions = function_item_.has("coldeflist")
                                         ? function_item_.list("coldeflist")
                                         : function_item_.list("functions").front().list("items").back().list("items");
        add_columns_in_from(space, text_, definitions, match, noted.columns);
    }
    query::expression called;
    called.kind = query::expression_kind::call;
    called.position = static_cast<node>(location + 1);
    called.function = is_in_from || entry.returns_set ? function_id::routine_rows
                      : entry.changes == 'v'          ? function_id::call_volatile_routine
                      : entry.changes == 's'          ? function_id::call_stable_routine
                                                      : function_id::call_immutable_routine;
    called.type = entry.is_procedure          ? sql_type{type_id::void_}
                  : is_in_from                ? noted.columns[0].type
                  : outputs.fields.size() > 1 ? type_of_shape(outputs)
                                              : result.value_type();
    // The mark asks for one column of whole rows in place of their fields.
    bool const wants_whole_rows = entry.returns_set && result.is_row() && !is_in_from;
    std::string site = match.site.text();
    bool const is_from_item = is_in_from || (scope_ && scope_->where == clause::from_function);  // as in ROWS FROM
    bool const is_row_by_row = entry.returns_set && !is_from_item && entry.language == "sql";
    if (is_row_by_row) site += pl::call_site::row_by_row_mark;
    // The flag of a scalar call marks a model.
    called.flag = called.function == function_id::routine_rows ? is_row_by_row && entry.changes == 'v'
                                                               : is_model_language(entry.language);
    inputs[0] = add_text_literal({type_id::text}, site + (wants_whole_rows ? "*" : ""), -1);
    called.arguments = q_.add_list(inputs);
    made_.calls.push_back(noted);
    if (is_in_from) return routine_scan(q_.add(called), noted.columns);
    return entry.returns_set ? set_function(q_.add(called)) : inlined_value(q_.add(called));
}

/// The inputs of a user's aggregate for all rows of a group or frame, as the array that aggregate.ipp describes.
node binding::collected_inputs(ast e, std::vector<node> inputs) {
    std::string const name(e.names("funcname").back());
    if (e.flag("agg_within_group"))
        throw at(
            error(errc::wrong_object_type, name + " is not an ordered-set aggregate, so it cannot have WITHIN GROUP"),
            e);
    if (inputs.empty() && !e.flag("agg_star"))
        throw at(error(errc::wrong_object_type, name + "(*) must be used to call a parameterless aggregate function"),
                 e);
    if (scope_ == nullptr) throw error(errc::grouping_error, "aggregate functions are not allowed in this place");
    if (!pending_set_calls(inputs).empty())
        refuse_set_calls(0, "aggregate function calls cannot contain set-returning function calls");
    if (inputs.size() != 1 || is_array(type(inputs[0]))) {
        if (e.flag("agg_distinct") && e.has("agg_order"))
            throw at(
                error(errc::feature_not_supported, "DISTINCT with ORDER BY is not supported for aggregate " + name), e);
        record_type shape;
        for (node const input : inputs) shape.fields.push_back({"", expr(input).type});
        inputs = {record_of(shape, inputs, -1)};
    }
    return e.has("over") ? window_call(e, "array_agg", inputs) : aggregate_call(e, "array_agg", inputs);
}

/// As `set_function`, for the function of a FROM item.
node binding::routine_scan(node called, std::vector<result_column> const& columns) {
    std::vector<output_column> outputs;
    for (result_column const& column : columns) outputs.push_back({column.name, column.type, true, {}, 0});
    node const scan = unary(query::relation_kind::function_scan, none), calls[] = {called};
    rel(scan).expressions = q_.add_list(calls);
    node const source = add_source("", outputs, scan);
    rel(scan).source = source;
    scope_->set_calls.push_back({scan});
    return column_of(source, 0, expr(called).position);
}

/// One row: the call site and the inputs. The procedure runs after this query, as it may end the transaction.
bound_rows binding::call_statement(ast statement) {
    scope_entry entered(*this);
    std::vector<node> operands;
    for (ast item : statement["funccall"].list("args")) {
        operands.push_back(expression(item.is("NamedArgExpr") ? item["arg"] : item));
        if (contains(operands.back(), [&](node part) { return expr(part).relation != none; }))
            throw at(error(errc::feature_not_supported, "cannot use subquery in CALL argument"), item);
    }
    std::vector<target> targets;
    for (node const input : arguments(routine_call(statement["funccall"], operands, true)))
        targets.push_back({"", input});
    return projected(unary(query::relation_kind::nothing, none), targets, "");
}

}  // namespace phantomdb::sql
