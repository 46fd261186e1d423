/// @file Implements CREATE AGGREGATE, and the program that computes such an aggregate.
///
/// A call is a function over `array_agg`. An element of the array is the input itself where there is one that is no array, else a record
/// of the inputs. The function is a loop in PL/pgSQL, written here.
#pragma once

#include <phantomdb/catalog/quoting.hpp>
#include <phantomdb/catalog/routine_text.hpp>
#include <phantomdb/catalog/token_reader.hpp>
#include <phantomdb/sql/define/routine.hpp>
#include <phantomdb/sql/routine/frame.hpp>
#include <phantomdb/value/text_io.hpp>

#include <algorithm>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql::pl {

namespace {

/// The domain that a polymorphic parameter has in this call, or 0.
schema::object_id polymorphic_domain(call_site const& site, schema::routine_parameter const& parameter) {
    return parameter.declared.is_generic() ? site.resolved(parameter.declared).domain : 0;
}

/// The body. Its variables: `inputs`, the array; `state`; the arguments `a1`, `a2`, …; and `null1`, `null2`, …, which have
/// the arguments' types and are never assigned. An argument with a domain is first read into `base1`, `base2`, …, because
/// the NULL of an outer join must not be checked.
std::string aggregate_loop(session_context& session, schema::routine_descriptor const& entry, call_site const& site,
                           bool has_records) {
    schema::aggregate_definition const& aggregate = entry.aggregate;
    auto const name_of_function = [&](schema::aggregate_definition::function const& function) {
        if (function.routine == 0) return "pg_catalog." + quote_name(function.built_in);
        auto const called = routine_with_id(session, function.routine);
        return quote_name(session.catalog().schema(called->schema)->name) + "." + quote_name(called->name);
    };
    std::string list, nulls, targets, conversions;
    for (std::size_t i = 1; i <= entry.parameters.size(); ++i) {
        std::string const number = std::to_string(i), input = "a" + number, base = "base" + number;
        bool const has_domain = polymorphic_domain(site, entry.parameters[i - 1]) != 0;
        list += ", " + input;
        nulls += ", null" + number;
        targets += ", " + (has_domain ? base : input);
        if (!has_domain) continue;
        conversions += "IF pg_catalog.num_nulls(" + base + ") > 0 THEN " + input + " := null" + number + "; ELSE " +
                       input + " := " + base + "; END IF; ";
    }
    // FOREACH takes a record apart only for several variables, hence the spare ones.
    std::string const variables = (has_records ? targets + ", spare, spare" : targets).substr(2);
    bool const is_strict = aggregate.transition.routine != 0
                               ? routine_with_id(session, aggregate.transition.routine)->strict
                               : aggregate.transition.strict;
    std::string body = "DECLARE spare boolean; is_first boolean := true; BEGIN ";
    if (aggregate.has_initial) body += "state := " + quote_text(aggregate.initial) + "; ";
    body += "IF inputs IS NOT NULL THEN FOREACH " + variables + " IN ARRAY inputs LOOP " + conversions;
    if (is_strict && !list.empty()) {
        body += "CONTINUE WHEN pg_catalog.num_nulls(" + list.substr(2) + ") > 0; ";
        if (!aggregate.has_initial) body += "IF is_first THEN state := a1; is_first := false; CONTINUE; END IF; ";
    }
    body += "state := " + name_of_function(aggregate.transition) + "(state" + list + "); END LOOP; END IF; ";
    if (!aggregate.finish) return body + "RETURN state; END";
    return body + "RETURN " + name_of_function(aggregate.finish) + "(state" +
           (aggregate.finish_takes_nulls ? nulls : "") + "); END";
}

}  // namespace

std::shared_ptr<program> compile_aggregate(session_context& session, schema::routine_descriptor const& entry,
                                           call_site const& site) {
    auto const input = [&](std::size_t i) { return site.resolved(entry.parameters[i].declared).value_type(); };
    bool const has_records = entry.parameters.size() != 1 || is_array(input(0).id);
    sql_type const element = has_records ? sql_type{type_id::record} : input(0);
    auto loop = std::make_shared<schema::routine_descriptor>(entry);
    loop->body = aggregate_loop(session, entry, site, has_records);
    auto code = std::make_shared<program>();
    code->routine = loop;
    auto const declare = [&](std::string const& name, schema::declared_type const& declared) {
        return code->declare(session.catalog(), name, {}, declared);
    };
    declare({}, site.resolved(entry.result));
    declare({}, {{type_id::boolean}});
    code->inputs.push_back(declare("inputs", {{array_of(element.id), element.modifier}}));
    declare("state", site.resolved(entry.aggregate.state));
    for (std::size_t i = 0; i < entry.parameters.size(); ++i) {
        std::string const number = std::to_string(i + 1);
        schema::declared_type const argument{input(i), schema::pseudo_type::plain,
                                             polymorphic_domain(site, entry.parameters[i])};
        declare("a" + number, argument);
        declare("null" + number, argument);
        if (argument.domain != 0) declare("base" + number, {input(i)});
    }
    parse_plpgsql(*code, session.names());
    return code;
}

}  // namespace phantomdb::sql::pl

namespace phantomdb::sql::ddl {

namespace {

/// Finds the function that `written` names for these types, and returns the type of its result. 42883.
schema::declared_type find_aggregate_part(session_context& session, ast written,
                                          std::vector<schema::declared_type> const& types,
                                          schema::aggregate_definition::function& into) {
    // Polymorphic types are tried with a type that has ranges, and is seldom a result by itself.
    pl::call_site const sample{0, {type_id::timestamp}, {type_id::timestamp}};
    written_name const name = written.has("names") ? name_of(written.list("names"))
                                                   : written_name{{}, std::string(written.text("sval")), -1, {}};
    bind_context context = session.binding();
    std::string list;
    for (schema::declared_type const& declared : types) {
        context.parameters.push_back(sample.resolved(declared).value_type());
        list.append(list.empty() ? "$" : ", $").append(std::to_string(context.parameters.size()));
    }
    parsed_script const script = parse("SELECT " + (name.schema.empty() ? "" : quote_name(name.schema) + ".") +
                                       quote_name(name.name) + "(" + list + ")");
    bound_statement bound;
    try {
        bound = sql::bind(script.statements().front().node, script.text(), context);
    } catch (error& wrong) {
        wrong.position = 0, wrong.hint.clear();
        throw;
    }
    for (query::relation const& part : bound.query.relations) {
        if (part.kind == query::relation_kind::function_scan)
            throw error(errc::datatype_mismatch, "function " + name.text() + " returns a set");
        if (part.kind == query::relation_kind::aggregate)
            throw error(errc::undefined_function, "function " + name.text() + " is an aggregate");
    }
    if (!bound.calls.empty()) {
        schema::catalog const& now = session.edit().now();
        auto const called = now.get<schema::routine_descriptor>(into.routine = bound.calls.back().routine);
        require_any_right(now, session.role, guarded_object_of(now, *called), schema::rights::execute);
        if (!called->result.is_generic()) return called->result;
    } else {
        into.built_in = name.name;
        for (query::expression const& part : bound.query.expressions) {
            if (part.kind == query::expression_kind::call) into.strict = signature_of(part.function).is_strict();
        }
    }
    sql_type const result = bound.columns[0].type;
    for (schema::declared_type const& declared : types) {
        if (sample.resolved(declared).value_type() == result) return declared;
    }
    auto const generic = std::ranges::find_if(types, &schema::declared_type::is_generic);
    using schema::pseudo_type;
    if (generic != types.end() && result == sample.element)
        return {{}, generic->is_compatible() ? pseudo_type::anycompatible : pseudo_type::anyelement};
    if (generic != types.end() && result.id == array_of(sample.element.id))
        return {{}, generic->is_compatible() ? pseudo_type::anycompatiblearray : pseudo_type::anyarray};
    return {result};
}

void add_aggregate_inputs(session_context& session, schema::routine_descriptor& entry, ast node, ast base_type,
                          std::string_view text) {
    if (node.flag("oldstyle")) {
        if (!base_type) throw error(pl::invalid_function_definition, "aggregate input type must be specified");
        std::string const word(base_type.has("names") ? base_type.names("names").back() : base_type.text("sval"));
        if (pl::in_capitals(word) == "ANY") return;
        if (!base_type.has("names")) throw error(errc::feature_not_supported, "a type in quotes is not supported here");
        entry.parameters.emplace_back().declared = type_in_signature(session, base_type, text);
        return;
    }
    for (ast written : node.list("args").front().list("items")) {
        if (written.text("mode") == "FUNC_PARAM_VARIADIC")
            throw error(errc::feature_not_supported, "VARIADIC aggregates are not supported");
        entry.parameters.push_back(
            {std::string(written.text("name")), 'i', type_in_signature(session, written["argType"], text), {}});
    }
}

/// The parse tree has lost the sign of a negative integer, so a number is read from the text.
std::string aggregate_initial_text(ast option, std::string_view text) {
    if (option["arg"].is("String")) return std::string(option["arg"].text("sval"));
    std::size_t const begin = text.find('=', static_cast<std::size_t>(option.location())) + 1;
    std::string number(text.substr(begin, text.find_first_of(",)", begin) - begin));
    std::erase_if(number, [](char c) { return c == ' ' || c == '\n' || c == '\r' || c == '\t'; });
    return number;
}

void set_aggregate_functions(session_context& session, schema::routine_descriptor& entry, ast transition, ast finish) {
    schema::aggregate_definition& aggregate = entry.aggregate;
    std::vector<schema::declared_type> types{aggregate.state};
    bool is_decided = !aggregate.state.is_generic();
    for (schema::routine_parameter const& parameter : entry.parameters) {
        types.push_back(parameter.declared);
        is_decided |=
            parameter.declared.is_generic() && parameter.declared.is_compatible() == aggregate.state.is_compatible();
    }
    if (!is_decided) throw error(pl::invalid_function_definition, "cannot determine transition data type");
    if (find_aggregate_part(session, transition, types, aggregate.transition).oid() != aggregate.state.oid())
        throw error(errc::datatype_mismatch, "return type of transition function " +
                                                 (transition.has("names") ? name_of(transition.list("names")).text()
                                                                          : std::string(transition.text("sval"))) +
                                                 " is not " + declared_type_text(session.names(), aggregate.state));
    auto const own = session.edit().now().get<schema::routine_descriptor>(aggregate.transition.routine);
    if ((own ? own->strict : aggregate.transition.strict) && !aggregate.has_initial &&
        (types.size() < 2 || types[1].type.id != types[0].type.id))
        throw error(pl::invalid_function_definition,
                    "must not omit initial value when transition function is strict and transition type is not "
                    "compatible with input type");
    if (!aggregate.finish_takes_nulls) types.resize(1);
    entry.result = finish ? find_aggregate_part(session, finish, types, aggregate.finish) : aggregate.state;
}

}  // namespace

std::string create_aggregate(session_context& session, prepared_statement const& prepared) {
    ast const node = prepared.node();
    std::string_view const text = prepared.text();
    session.edit();
    token_reader reader(prepared.script.text(*prepared.parsed));
    for (token word = reader.next(); !word.text.empty(); word = reader.next()) {
        if (word.is_word("order")) throw error(errc::feature_not_supported, "ordered-set aggregates cannot be defined");
    }
    written_name const name = name_of(node.list("defnames"));
    schema::routine_descriptor entry;
    entry.schema = schema_for(session, name, {}).id;
    refuse_system_objects(entry.schema, name.schema);
    entry.name = name.name, entry.body = "aggregate_dummy", entry.changes = 'i', entry.cost = "1";

    std::map<std::string_view, ast> options;
    for (ast option : node.list("definition")) options[option.text("defname")] = option;
    auto const take = [&](std::string_view word) {
        auto const option = options.extract(word);
        return option ? option.mapped() : ast();
    };
    auto const word_of = [](ast argument) {
        return argument.has("names") ? argument.names("names").back() : argument.text("sval");
    };
    ast const state = take("stype")["arg"], transition = take("sfunc")["arg"];
    if (!state.has("names")) throw error(pl::invalid_function_definition, "aggregate stype must be specified");
    if (!transition) throw error(pl::invalid_function_definition, "aggregate sfunc must be specified");
    add_aggregate_inputs(session, entry, node, take("basetype")["arg"], text);
    schema::aggregate_definition& aggregate = entry.aggregate;
    aggregate.state = type_in_signature(session, state, text);
    if (ast const extra = take("finalfunc_extra")) aggregate.finish_takes_nulls = word_of(extra["arg"]) != "false";
    if (ast const initial = take("initcond")) {
        if (!initial.has("arg")) throw error(errc::syntax_error, "initcond requires a parameter");
        aggregate.has_initial = true, aggregate.initial = aggregate_initial_text(initial, text);
        arena memory;
        if (aggregate.state.pseudo == schema::pseudo_type::plain)
            parse_text(aggregate.state.type, aggregate.initial, memory, session.settings.active().formats);
    }
    if (ast const parallel = take("parallel")) {
        std::string_view const word = word_of(parallel["arg"]);
        if (word != "safe" && word != "restricted" && word != "unsafe")
            throw error(errc::syntax_error, "parameter \"parallel\" must be SAFE, RESTRICTED, or UNSAFE");
        entry.parallel = word[0];
    }
    set_aggregate_functions(session, entry, transition, take("finalfunc")["arg"]);
    for (auto const& option : options)  // they offer other ways to the same result
        session.note(severity::warning, errc::warning,
                     "aggregate attribute \"" + std::string(option.first) + "\" has no effect");
    store_routine(session, entry, node.flag("replace"));
    return "CREATE AGGREGATE";
}

}  // namespace phantomdb::sql::ddl
