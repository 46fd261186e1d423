/// @file Implements the operators of the catalog: which one a symbol means, and the call of its function that takes its place.
///
/// The IR's lists, quantifiers and IS DISTINCT FROM take built-in comparisons only. With another operator they are written out.
#pragma once

#include <phantomdb/catalog/operator_text.hpp>
#include <phantomdb/catalog/quoting.hpp>
#include <phantomdb/plan/expression_facts.hpp>
#include <phantomdb/query/packed_resolution.hpp>
#include <phantomdb/sql/bind/binding.hpp>
#include <phantomdb/sql/bind/overloads.hpp>

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql {

namespace {

/// Nothing where the operands do not fit. The operator's id stands in the place of a routine's.
std::optional<pl::overload> fit_operands(schema::operator_descriptor const& entry, std::vector<sql_type> const& given) {
    if (entry.operands.size() != given.size()) return std::nullopt;
    pl::overload match;
    match.site.routine = entry.id;
    match.wanted = entry.operands;
    for (std::size_t i = 0; i < given.size(); ++i) {
        match.wanted[i].type = match.wanted[i].value_type();
        if (!pl::fit_argument(given[i], match.wanted[i], match.site)) return std::nullopt;
    }
    return match;
}

/// The built-in operator as one more overload, with the id 0.
pl::overload built_in_operator_overload(function_signature const& signature, std::vector<sql_type> const& given) {
    // PostgreSQL has an operator for each pair of integer types, where one that takes the wider type serves here.
    bool const is_exact = given.size() == 2 && is_integer(given[0].id) && is_integer(given[1].id) &&
                          signature.name.find_first_of("%&|#^") == std::string_view::npos;
    pl::overload match;
    for (std::size_t i = 0; i < given.size(); ++i) {
        type_id const wanted = is_exact ? given[i].id : signature.argument(i);
        match.wanted.push_back(is_polymorphic(wanted) || is_catalog_type(wanted)
                                   ? schema::declared_type{{}, schema::pseudo_type::anyelement}
                                   : schema::declared_type{{wanted}});
    }
    return match;
}

/// PostgreSQL's first step: the types as they are, with an untyped operand taken to be of the other's type.
bool takes_exactly(pl::overload const& match, std::vector<sql_type> const& given) {
    for (std::size_t i = 0; i < given.size(); ++i) {
        sql_type const meant = given[i].id == type_id::unknown ? given[given.size() - 1 - i] : given[i];
        if (match.wanted[i].oid() != oid_of(meant)) return false;
    }
    return true;
}

/// Whether it would beat several built-in operators that are equally good.
bool takes_untyped_as_text(pl::overload const& match, std::vector<sql_type> const& given) {
    for (std::size_t i = 0; i < given.size(); ++i) {
        if (given[i].id == type_id::unknown ? !is_string(match.wanted[i].type.id)
                                            : match.wanted[i].oid() != oid_of(given[i]))
            return false;
    }
    return true;
}

/// The best overloads, built-in ones among them; none where the symbol is left to those.
std::vector<pl::overload> best_operators(name_space const& space, operator_name const& name,
                                         std::vector<sql_type> const& given) {
    std::vector<pl::overload> overloads;
    for (shared_operator const& entry : operators_named(space, name.schema, name.symbol)) {
        if (auto match = fit_operands(*entry, given)) overloads.push_back(*std::move(match));
    }
    if (overloads.empty()) return overloads;
    std::vector<type_id> types;
    for (sql_type const type : given) types.push_back(type.id);
    auto const built_in = query::resolve_in_sql<function_id>(name.symbol, types, true);
    // The operators of extensions are built in, and answer to any schema's name.
    if (built_in && (name.schema.empty() || std::ranges::any_of(types, is_extension_type)))
        overloads.push_back(built_in_operator_overload(signature_of(built_in.id), given));
    auto const exact = std::ranges::find_if(overloads, [&](auto const& match) { return takes_exactly(match, given); });
    if (exact != overloads.end()) return {*exact};
    if (name.schema.empty() && built_in.status == query::resolution_status::ambiguous)
        std::erase_if(overloads, [&](pl::overload const& match) { return !takes_untyped_as_text(match, given); });
    pl::keep_best_overloads(overloads, given);
    // Two for the same types: one of the catalog, which the search path puts before the built-in one.
    if (overloads.size() == 2 && overloads[0].wanted == overloads[1].wanted) overloads.pop_back();
    return overloads;
}

}  // namespace

operator_name binding::written_operator(ast e, std::string_view field) {
    auto const parts = e.names(field);
    return {parts.back(), parts.size() > 1 ? parts[parts.size() - 2] : std::string_view(), true};
}

/// Whether the text being bound comes from the catalog, where its names and constants were resolved when it was stored.
bool binding::is_stored_text() const {
    if (inlined_arguments_ != nullptr) return false;
    return !positions_ || context_.is_definition || (context_.variables && context_.variables->is_definition());
}

/// Null where the name means no operator of the catalog for these operands. 42725, and 42883 for a shell.
shared_operator binding::find_operator(operator_name const& name, node left, node right, std::int64_t location) {
    auto const& all = context_.names.catalog->all<schema::operator_descriptor>();
    if (all.begin() == all.end()) return nullptr;
    // Stored text names these with their schemas. Else a reader's own operator would see what a view hides.
    bool const is_stored = is_stored_text();
    if (is_stored && name.schema.empty()) return nullptr;
    name_space space = context_.names;
    if (is_stored) space.role = 0;
    std::vector<sql_type> given;
    if (left != none) given.push_back(unmodified(expr(left).type));
    given.push_back(unmodified(expr(right).type));
    auto const overloads = best_operators(space, name, given);
    if (overloads.empty()) return nullptr;
    auto const text = [&] {
        return (left == none ? "" : shown_type(left) + " ") + name.text() + " " + shown_type(right);
    };
    if (overloads.size() > 1) {
        throw at(
            error(errc::ambiguous_function, "operator is not unique: " + text())
                .with_hint("Could not choose a best candidate operator. You might need to add explicit type casts."),
            location);
    }
    auto entry = space.catalog->get<schema::operator_descriptor>(overloads[0].site.routine);
    if (entry && entry->is_shell())
        throw at(error(errc::undefined_function, "operator is only a shell: " + text()), location);
    return entry;
}

void binding::note_operator(schema::operator_descriptor const& entry, operator_name const& name,
                            std::int64_t location) {
    made_.operators.push_back(
        {entry.id, positions_ ? location : -1, entry.name,
         name.schema.empty() ? quote_name(context_.names.catalog->schema(entry.schema)->name) + "." : std::string(),
         positions_ && !name.is_written});
}

/// The call of the operator's function. `left` and `right` become what it is passed.
node binding::operator_call(schema::operator_descriptor const& entry, node& left, node& right, std::int64_t location) {
    std::vector<node> operands;
    if (left != none) operands.push_back(left);
    operands.push_back(right);
    pl::call_arguments given;
    for (std::size_t i = 0; i < operands.size(); ++i) {
        if (!entry.operands[i].is_generic())
            operands[i] = must_coerce(operands[i], entry.operands[i].value_type(), coercion::implicit);
        given.types.push_back(unmodified(expr(operands[i]).type));
    }
    if (left != none) left = operands.front();
    right = operands.back();
    auto const function = context_.names.catalog->get<schema::routine_descriptor>(entry.function.id);
    if (!function) return call(entry.function.built_in, operands, location, false);
    given.names.resize(operands.size());
    given.is_variadic = true;  // an array is passed as it is
    pl::overload match = pl::place_arguments(function, given, false).value();
    for (std::size_t i = 0; i < operands.size(); ++i) pl::fit_argument(given.types[i], entry.operands[i], match.site);
    return overload_call(match, {}, operands, location);
}

/// As `operation`, for a name that the statement chose: it may be that of an operator of the catalog.
node binding::named_operation(operator_name const& name, node left, node right, std::int64_t location) {
    if (auto const entry = find_operator(name, left, right, location)) {
        note_operator(*entry, name, location);
        return operator_call(*entry, left, right, location);
    }
    return operation(built_in_symbol(name, left, right, location), left, right, location);
}

/// 42883 where the name's schema has no built-in operators.
std::string_view binding::built_in_symbol(operator_name const& name, node left, node right, std::int64_t location) {
    if (name.schema.empty() || name.schema == "pg_catalog" || query::is_of_packed_extension(name.symbol))
        return name.symbol;
    if (!context_.names.find_schema(name.schema))
        throw at(error(errc::invalid_schema_name, "schema \"" + std::string(name.schema) + "\" does not exist"),
                 location);
    no_such_operator(name.text(), left, right, location);
}

/// What is written out computes its operands more than once.
void binding::refuse_volatile_operands(node left, node right, std::string_view construct, std::int64_t location) {
    if (!plan::is_volatile(q_.view(), left) && !plan::is_volatile(q_.view(), right)) return;
    throw at(error(errc::feature_not_supported, "volatile operands of " + std::string(construct) +
                                                    " are not supported with a user-defined operator"),
             location);
}

/// IS DISTINCT FROM or NULLIF: `body` over the operands `arg1` and `arg2` and their equality `arg3`. None where that is built in.
node binding::with_defined_equality(std::string_view construct, std::string_view body, node left, node right,
                                    std::int64_t location) {
    operator_name const name{"="};
    auto const entry = find_operator(name, left, right, location);
    if (!entry) return none;
    refuse_volatile_operands(left, right, construct, location);
    note_operator(*entry, name, location);
    node const equality = operator_call(*entry, left, right, location);
    if (type(equality) != type_id::boolean)
        throw at(error(errc::datatype_mismatch, std::string(construct) + " requires = operator to yield boolean"),
                 location);
    return inline_expression(body, {left, right, equality});
}

/// `value operator ANY (array)` or ALL, as a subquery over the elements. None where the operator is built in.
node binding::defined_array_test(operator_name const& name, node value, node array, bool all, std::int64_t location) {
    auto const& defined = context_.names.catalog->all<schema::operator_descriptor>();
    if (defined.begin() == defined.end()) return none;
    node sample = add_null(unmodified(element_of(expr(array).type)), location);
    auto const entry = find_operator(name, value, sample, location);
    if (!entry) return none;
    if (entry->result.type.id != type_id::boolean)
        throw at(error(errc::wrong_object_type, "op ANY/ALL (array) requires operator to yield boolean"), location);
    refuse_volatile_operands(value, array, "ANY and ALL", location);
    note_operator(*entry, name, location);
    operator_call(*entry, value, sample, location);  // gives both their types
    sql_type of_array = unmodified(expr(type(sample) == type_id::unknown ? value : sample).type);
    if (is_array(of_array.id))
        throw at(error(errc::undefined_object, "could not find array type for data type " + shown(of_array)), location);
    of_array.id = array_of(of_array.id);
    std::string const test = "arg1 OPERATOR(" + quote_name(context_.names.catalog->schema(entry->schema)->name) + "." +
                             entry->name + ") element";
    return inline_expression(std::string("case when arg2 is not null then true = ") + (all ? "all" : "any") +
                                 " (select " + test + " from (select pg_catalog.unnest(arg2) as element) u) end",
                             {value, must_coerce(array, of_array, coercion::implicit)});
}

}  // namespace phantomdb::sql
