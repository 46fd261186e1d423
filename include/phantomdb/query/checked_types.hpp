/// @file Defines how the `reader` of SQL text reads casts, and finds the types of strings, NULLs and arguments.
#pragma once

#include <phantomdb/query/checked_reader.hpp>

namespace phantomdb::query::checked {

constexpr type_id type_named(std::uint64_t key) {
    switch (key) {
        case key_of("bool"):
        case key_of("boolean"): return type_id::boolean;
        case key_of("int2"):
        case key_of("smallint"): return type_id::int2;
        case key_of("int4"):
        case key_of("int"):
        case key_of("integer"): return type_id::int4;
        case key_of("int8"):
        case key_of("bigint"): return type_id::int8;
        case key_of("numeric"):
        case key_of("decimal"): return type_id::numeric;
        case key_of("float4"):
        case key_of("real"): return type_id::float4;
        case key_of("float8"):
        case key_of("float"):
        case key_of("double"): return type_id::float8;
        case key_of("text"): return type_id::text;
        case key_of("varchar"): return type_id::varchar;
        case key_of("bytea"): return type_id::bytea;
        case key_of("date"): return type_id::date;
        case key_of("time"): return type_id::time;
        case key_of("timestamp"): return type_id::timestamp;
        case key_of("timestamptz"): return type_id::timestamptz;
        case key_of("interval"): return type_id::interval;
        case key_of("uuid"): return type_id::uuid;
        case key_of("jsonb"): return type_id::jsonb;
        default: return type_id::unknown;
    }
}

constexpr int reader::read_type_modifier(int least, int most) {
    std::optional<term> const number = literal_parser(peek().text).parse(type_id::int4);
    int const value = peek().kind == token_kind::number && number ? static_cast<int>(number->low) : -1;
    if (value < least || value > most) return fail(here(), "expected a number from ", least, " to ", most);
    return next(), value;
}

constexpr sql_type reader::read_type() {
    int const place = here();
    sql_type type{type_named(next().key), -1};
    if (is_at(place, "character") && accept("varying")) type.id = type_id::varchar;
    if (type.id == type_id::unknown) fail(place, "expected a type that constant queries support");
    if (is_at(place, "double")) expect("precision");
    if (type.id == type_id::timestamp && is("with")) type.id = type_id::timestamptz;
    if (is_at(place, "timestamp") ? accept("with") || accept("without") : is_at(place, "time") && accept("without"))
        expect("time"), expect("zone");
    if ((type.id == type_id::numeric || type.id == type_id::varchar) && accept("(")) {
        type.modifier = read_type_modifier(1, type.id == type_id::numeric ? numeric::max_scale : 10'485'760);
        if (type.id == type_id::numeric)
            type = numeric_type(type.modifier, accept(",") ? read_type_modifier(0, type.modifier) : 0);
        expect(")");
    }
    refuse("(", "a modifier of this type");
    refuse("[", "a cast to an array");
    return type;
}

constexpr node reader::read_cast(node value, int place) { return explicit_cast(value, read_type(), place); }

/// Reads `date '2024-01-31'` or `interval '3' month`.
constexpr node reader::read_typed_string() {
    int const place = here();
    sql_type const type = read_type();
    if (peek().kind != token_kind::string) return fail(here(), "expected a string");
    node const value = read_constant();
    if (type.id == type_id::interval && is_among(here(), {"year", "month", "day", "hour", "minute", "second"})) {
        std::string_view const count = nodes_[value].value.text;
        if (!literal_parser(count).parse(type_id::int4)) return fail(place + 1, "expected a whole number");
        nodes_[value].value.text = keep(wording(count, " ", next().text));
    }
    return explicit_cast(value, type, place);
}

constexpr node reader::explicit_cast(node value, sql_type type, int place) {
    if (failed()) return 0;
    bool const keeps_name = !nodes_[value].name.empty() && !nodes_[value].is_weak_name;
    std::string_view const name = keeps_name ? nodes_[value].name : facts(type.id).pg_name;
    // The modifier has its own cast, because lowering drops it when it changes the type of a constant or an argument.
    // A text keeps its cast, so that it is not printed as an untyped string.
    if (kind_of(value) == term_kind::literal && is_untyped(value) && type.id != type_id::text)
        give_type(value, type.id);
    else if (type.modifier == -1 || kind_of(value) != term_kind::column) value = add_cast(value, {type.id, -1}, place);
    if (type.modifier != -1) value = add_cast(value, type, place);
    nodes_[value].is_weak_name = !keeps_name;
    return with_name(value, name);
}

constexpr type_id reader::argument_type(std::string_view name) const {
    for (term const& argument : arguments_) {
        if (argument.text == name) return argument.type.id;
    }
    return type_id::unknown;
}

/// Does nothing unless the value `is_untyped`.
constexpr void reader::give_type(node value, type_id type) {
    if (failed() || !is_untyped(value)) return;
    term const leaf = nodes_[value].value;
    int const place = nodes_[value].place;
    if (leaf.kind == term_kind::parameter) {
        arguments_.push_back({.type = {type, -1}, .text = leaf.text});
    } else if (leaf.kind == term_kind::null || type == type_id::text) {
        nodes_[value].value.type.id = type;
    } else if (spelling_of(type).empty()) {
        node const cast = add_cast(add(term{.type = detail::text_type, .text = leaf.text}, place), {type, -1}, place);
        nodes_[value].value = nodes_[cast].value;
        nodes_[value].first_child = nodes_[cast].first_child;
    } else if (std::optional<term> const constant = literal_parser(leaf.text).parse(type)) {
        nodes_[value].value = *constant;
    } else {
        fail(place, "the string is not a valid ", facts(type).name, "; write ", spelling_of(type));
    }
}

/// Returns, by term, the type that lowering converted it to, or `unknown`.
constexpr growing_array<type_id> target_types(array_view<term> terms, query_builder const& ir,
                                              lowering_trace const& trace) {
    growing_array<type_id> casts(ir.expressions.size()), targets = trace.set_types;
    for (expression const& cast : ir.expressions) {
        if (cast.kind == expression_kind::cast) casts[ir.lists[cast.arguments.first]] = cast.type.id;
    }
    for (std::size_t at = 0; at < terms.size(); ++at) {
        if (terms[at].kind == term_kind::literal && targets[at] == type_id::unknown && trace.expressions[at] != none)
            targets[at] = casts[trace.expressions[at]];
    }
    for (std::size_t pair = 0; pair < trace.twins.size(); pair += 2) {
        node const copy = trace.twins[pair], original = trace.twins[pair + 1];
        for (node i = 1; i < terms[copy].size; ++i) targets[copy - i] = targets[original - i];
    }
    return targets;
}

/// Lowers a query on trial, gives its untyped values their types, and returns its columns. The derived tables that it
/// reads count as stored ones, so their queries are not lowered again.
constexpr growing_array<column> reader::infer_types(node root) {
    if (failed()) return {};
    write_terms(root);
    auto const count = static_cast<node>(terms_.size());
    lowering_trace trace;
    trace.expressions.resize(terms_.size(), none);
    trace.set_types.resize(terms_.size());
    lowered_query const lowered = lowering(terms_, &trace).run();
    for (node at = 0; at < count && !failed(); ++at) check_value(at, lowered, trace);
    if (!lowered.problem.empty()) report(lowered.problem_term, lowered.problem.view());
    if (is_strict_ && lowered.has_warning) report_warning(lowered);
    if (failed()) return {};

    growing_array<type_id> const targets = target_types(terms_, lowered.ir, trace);
    for (node at = 0; at < count; ++at) {
        term const& leaf = terms_[at];
        node const value = term_nodes_[at];
        if (leaf.kind == term_kind::parameter) {
            for (parameter const& argument : lowered.ir.parameters) {
                if (lowered.ir.view().name(argument.name) == leaf.text) give_type(value, argument.type.id);
            }
        } else if (leaf.type.id == type_id::numeric && targets[at] == type_id::float8) {
            // This spares the query a conversion for each row.
            if (std::optional<double> const number = exact_quotient(number_of(leaf)))
                nodes_[value].value = constant_term(type_id::float8, *number);
        } else if (targets[at] != type_id::unknown || leaf.kind == term_kind::literal) {
            give_type(value, targets[at] == type_id::unknown ? type_id::text : targets[at]);
        }
    }
    if (lowered.result == none || failed()) return {};
    growing_array<column> columns(lowered.ir.view().columns_of(lowered.result));
    // An argument was selected before a later use gave it a type.
    if (holds_for_any(columns, [](column const& result) { return result.type.id == type_id::unknown; }))
        fail(nodes_[root].place, "a selected argument needs a cast, such as :name::integer");
    return columns;
}

}  // namespace phantomdb::query::checked
