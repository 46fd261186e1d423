/// @file Implements calls of functions and aggregates.
#pragma once

#include <phantomdb/catalog/extension_list.hpp>
#include <phantomdb/query/packed_resolution.hpp>
#include <phantomdb/sql/bind/binding.hpp>
#include <phantomdb/sql/bind/lineage.hpp>
#include <phantomdb/sql/bind/text_search_calls.hpp>
#include <phantomdb/sql/bind/types.hpp>

#include <algorithm>
#include <tuple>

namespace phantomdb::sql {

using query::expression_kind;
using query::relation_kind;

namespace {

bool is_aggregate_name(std::string_view name) {
    return !query::detail::aggregates_named(name).empty() || !packed_aggregates_named(name).empty();
}

}  // namespace

node binding::call_node(ast e) {
    auto names = e.names("funcname");
    std::string_view name = names.back();
    if (context_.variables && names.size() == 2 && names[0] == "phantom" && name == "assigned")
        return variable_assignment(e);
    std::string own;  // of the schema phantom, in which names are kept whole
    std::int64_t location = e.location();
    std::vector<node> operands;
    std::size_t const set_calls = set_call_count();
    ast_list given = e.list("args");
    for (ast item : given) {
        node const operand = expression(item.is("NamedArgExpr") ? item["arg"] : item);
        // So JDBC passes what a function gives back.
        bool const is_result = type(operand) == type_id::void_ && expr(operand).kind == expression_kind::parameter;
        if (!is_result) operands.push_back(operand);
    }
    if (node const called = routine_call(e, operands); called != none) return called;
    if (node const called = built_in_notation(e, operands); called != none) return called;
    if (node const inlined = inline_call(e, names, operands); inlined != none) return inlined;
    if (node const range = range_constructor(e, names, operands); range != none) return range;
    if (names.size() > 1 && names[names.size() - 2] == "phantom") {
        own = "phantom." + std::string(name);
        if (name == "find" || name == "aggregate" || name == "insert" || name == "update" || name == "delete") {
            throw at(error(errc::wrong_object_type, own + " returns rows, and must be called in FROM")
                         .with_hint("Write SELECT * FROM " + own + "(...)."),
                     location);
        }
        name = own;
    } else if (names.size() > 1 && names[names.size() - 2] != "pg_catalog" && !is_of_extension(name) &&
               !query::is_of_packed_extension(name) &&
               !(names[names.size() - 2] == "information_schema" && name == "_pg_expandarray")) {
        no_such_function(std::string(names[names.size() - 2]) + "." + std::string(name), operands, location, false);
    }
    if (e.flag("agg_within_group")) return ordered_set_call(e, std::string(name), operands);
    bool aggregate = is_aggregate_name(name);
    bool window_only = is_window_function(name);
    if (e.has("over")) {
        if (!aggregate && !window_only) {
            throw at(error(errc::wrong_object_type, "OVER specified, but " + std::string(name) +
                                                        " is not a window function nor an aggregate function"),
                     location);
        }
        constexpr std::string_view no_sets = "window function calls cannot contain set-returning function calls";
        refuse_set_calls(set_calls, no_sets);
        return window_call(e, name, std::move(operands));
    }
    if (window_only) {
        throw at(error(errc::wrong_object_type, "window function " + std::string(name) + " requires an OVER clause"),
                 location);
    }
    if (aggregate) {
        constexpr std::string_view no_sets = "aggregate function calls cannot contain set-returning function calls";
        refuse_set_calls(set_calls, no_sets);
        node made = aggregate_call(e, name, std::move(operands));
        refuse_set_calls(set_calls, no_sets);
        return made;
    }
    for (auto [field, words] :
         {std::pair{"agg_star", "(*) specified, but "}, std::pair{"agg_distinct", "DISTINCT specified, but "},
          std::pair{"agg_order", "ORDER BY specified, but "}, std::pair{"agg_filter", "FILTER specified, but "}}) {
        if (!e.has(field)) continue;
        std::string message = std::string_view(field) == "agg_star" ? std::string(name) + words + std::string(name)
                                                                    : words + std::string(name);
        if (std::string_view(field) == "agg_star" && !query::resolve_in_sql<function_id>(name, {}))
            no_such_function(name, {}, location, false);
        throw at(error(errc::wrong_object_type, message + " is not an aggregate function"), location);
    }
    // A function call over one argument may be a cast in disguise: int4(x), text(x).
    return call(name, std::move(operands), location);
}

/// A plain function by its name.
node binding::call(std::string_view name, std::vector<node> operands, std::int64_t location, bool explicit_call) {
    std::vector<type_id> types;
    for (node operand : operands) types.push_back(type(operand));
    auto found = query::resolve_in_sql<function_id>(name, types);
    if (found && (found.id == function_id::in_domain || found.id == function_id::file_rows || calls_routine(found.id)))
        no_such_function(name, operands, location, false);  // casts call it
    if (!found && operands.size() == 1 && explicit_call) {
        if (auto to = find_type(name); to && *to != type_id::void_) {
            if (types[0] != type_id::record || !is_string(*to)) {
                if (node made = coerce(operands[0], {*to}, coercion::explicit_); made != none) return made;
            }
        }
    }
    if (!found) no_such_function(name, operands, location, found.status == query::resolution_status::ambiguous);
    auto const& signature = signature_of(found.id);
    if (found.id == function_id::pg_typeof && types[0] == type_id::unknown) {
        return add_literal({type_id::regtype}, datum{std::int64_t{facts(type_id::unknown).oid}}, location);
    }
    if (name == "pg_collation_for" && types[0] == type_id::unknown &&
        expr(operands[0]).kind == expression_kind::literal)
        return inline_expression("null::text", {});
    bool const returns_its_model =
        signature.name.ends_with("_populate_record") || signature.name.ends_with("_populate_recordset");
    schema::object_id const domain = found.id == function_id::pg_typeof || returns_its_model
                                         ? exact_domain_of_value(made_, context_, operands[0])
                                         : 0;
    if (domain != 0 && !returns_its_model)
        return add_literal({type_id::regtype}, datum{std::int64_t{domain}}, location);
    node made = function_call(found.id, std::move(operands), location);
    if (signature.is_set_returning()) {
        made = set_function(made);
        if (function_item_ && scope_->where == clause::from_function) return made;  // `from_function` checks the rows.
    }
    return domain != 0 ? in_domain(made, *schema::describe_type(*context_.names.catalog, domain), -1) : made;
}

std::string binding::shown(sql_type of) const {
    return is_catalog_type(of.id) ? format_type(context_.names, of) : std::string(facts(of.id).name);
}

/// `wanted` as a type: where it is an enumeration, the one that is among `values`.
sql_type binding::meant_by(type_id wanted, std::span<node const> values) const {
    if (!is_catalog_type(wanted)) return {wanted, -1};
    if (holds_records(wanted)) return common_record_type(wanted, values);
    for (node value : values) {
        if (is_catalog_type(type(value))) return relative_of(expr(value).type, wanted);
    }
    return {wanted, -1};
}

/// Casts the arguments to the types that the signature takes, and answers the type of the result.
sql_type binding::coerce_arguments(function_signature const& signature, std::vector<node>& operands) {
    std::vector<type_id> given;
    for (node operand : operands) given.push_back(type(operand));
    query::generic_types generics = query::match_generics(signature, given).types;
    if (generics.compatible == type_id::unknown) generics.compatible = type_id::text;
    if (type_id const subtype = subtype_in_call(signature, operands); subtype != type_id::unknown)
        generics.element = subtype;
    auto meant = [&](type_id declared) {
        if (declared == type_id::record) return sql_type{declared};
        type_id const found = generics(declared);
        if (found != type_id::unknown) return meant_by(found, operands);
        throw error(errc::datatype_mismatch, "could not determine polymorphic type because input has type unknown");
    };
    if (operands.size() == 2 && signature.argument(1) == type_id::record)
        require_similar_records(expr(operands[0]).type, expr(operands[1]).type);
    sql_type const result = meant(signature.result);
    std::vector<sql_type> wanted;
    for (std::size_t i = 0; i < operands.size(); ++i) {
        type_id const declared = signature.argument(i);
        if (declared != any_type) wanted.push_back(meant(declared));
        else
            wanted.push_back(given[i] == type_id::unknown ? sql_type{type_id::text}
                                                          : unmodified(expr(operands[i]).type));
    }
    for (std::size_t i = 0; i < operands.size(); ++i) {
        operands[i] = must_coerce(operands[i], wanted[i], coercion::implicit);
    }
    return result;
}

node binding::function_call(function_id id, std::vector<node> operands, std::int64_t location) {
    auto const& signature = signature_of(id);
    query::expression made;
    made.kind = expression_kind::call;
    made.function = id;
    made.position = static_cast<node>(location + 1);
    made.type = coerce_arguments(signature, operands);
    // Stored expressions run without a catalog, so a user's text search object is replaced by its definition. Queries get
    // the same replacement, and therefore match an index only if it was built with the current definition.
    if ((signature.arguments[0] == type_id::regconfig || signature.arguments[0] == type_id::regdictionary) &&
        expr(operands[0]).kind == expression_kind::literal) {
        auto const& constant = q_.literals[static_cast<std::size_t>(expr(operands[0]).detail)];
        auto const object = static_cast<schema::object_id>(constant.null ? 0 : query::datum_of(q_.view(), constant).i);
        source_of(operands[0]).decides = true;
        if (auto const twin = portable_twin(signature, *context_.names.catalog, object)) {
            made.function = *twin;
            operands[0] =
                add_text_literal({type_id::text}, text_search::portable_form(context_.names.catalog, object), -1);
        }
    }
    bool const any_nullable =
        std::any_of(operands.begin(), operands.end(), [&](node operand) { return expr(operand).nullable; });
    // Operators on plain values give a value for values; documents and functions may not.
    char category = facts(made.type.id).category;
    made.nullable = any_nullable || !signature.is_operator() || !signature.is_strict() || category == 'U';
    for (node operand : operands) {
        if (type(operand) == type_id::jsonb || type(operand) == type_id::json || type(operand) == type_id::hstore)
            made.nullable = true;
    }
    made.arguments = q_.add_list(operands);
    return q_.add(made);
}

void binding::no_such_function(std::string_view name, std::vector<node> const& operands, std::int64_t location,
                               bool ambiguous) {
    std::string shown(name);
    shown += "(";
    for (std::size_t i = 0; i < operands.size(); ++i) {
        if (i) shown += ", ";
        shown += shown_type(operands[i]);
    }
    shown += ")";
    if (ambiguous) {
        throw at(
            error(errc::ambiguous_function, "function " + shown + " is not unique")
                .with_hint("Could not choose a best candidate function. You might need to add explicit type casts."),
            location);
    }
    throw at(
        error(errc::undefined_function, "function " + shown + " does not exist")
            .with_hint(
                "No function matches the given name and argument types. You might need to add explicit type casts."),
        location);
}

/// The scope an aggregate belongs to: that of the innermost column or aggregate in it (arguments, ORDER BY and FILTER), or
/// this one where it has none.
scope* binding::aggregate_owner(query::expression const& call) const {
    int innermost = -1;
    auto look = [&](node part) {
        int number = -1;
        if (expr(part).kind == expression_kind::column) {
            number = source_scopes_[static_cast<std::size_t>(expr(part).source)];
        } else if (expr(part).kind == expression_kind::aggregate) {
            for (scope* from = scope_; from; from = from->outer) {
                if (std::ranges::find(from->aggregates, part) != from->aggregates.end()) number = from->number;
            }
        }
        if (number <= scope_->number) innermost = std::max(innermost, number);
        return false;
    };
    for (node i = 0; i < call.arguments.count; ++i)
        contains(q_.lists[static_cast<std::size_t>(call.arguments.first + i)], look);
    for (node i = 0; i < call.order.count; ++i)
        contains(q_.sort_keys[static_cast<std::size_t>(call.order.first + i)].expression, look);
    if (call.filter != none) contains(call.filter, look);
    for (scope* from = scope_; from; from = from->outer) {
        if (innermost >= 0 && from->number == innermost) return from;
    }
    return scope_;
}

void binding::check_aggregate_place(scope const& owner, std::int64_t location) const {
    std::string where(name_of(owner.where));
    switch (owner.where) {
        case clause::select_list:
        case clause::having:
        case clause::order_by:
        case clause::distinct_on:
        case clause::window_partition:
        case clause::window_order: return;
        case clause::other: where = "this place"; break;
        default: break;
    }
    throw at(error(errc::grouping_error, "aggregate functions are not allowed in " + where), location);
}

std::vector<query::sort_key> binding::call_order(ast_list items) {
    std::vector<query::sort_key> keys;
    for (ast item : items) {
        node value = resolve_unknown(expression(item["node"]));
        check_sortable(value, location_of(value));
        query::sort_key key;
        key.expression = value;
        std::tie(key.descending, key.nulls_first) = direction_of(item, key.expression);
        keys.push_back(key);
    }
    return keys;
}

namespace {

bool depends_on_order(aggregate_id id) {
    std::string_view const name = signature_of(id).name;
    return name == "string_agg" || name == "array_agg" || name.starts_with("json");
}

}  // namespace

node binding::aggregate_call(ast e, std::string_view name, std::vector<node> operands) {
    std::int64_t location = e.location();
    std::vector<type_id> types;
    for (node operand : operands) types.push_back(type(operand));
    if (operands.empty() && !e.flag("agg_star")) {
        if (name == "count") {
            throw at(error(errc::wrong_object_type, "count(*) must be used to call a parameterless aggregate function"),
                     location);
        }
        no_such_function(name, operands, location, false);
    }
    auto found = query::resolve_in_sql<aggregate_id>(name, types);
    if (!found) no_such_function(name, operands, location, found.status == query::resolution_status::ambiguous);
    auto const& signature = signature_of(found.id);
    query::expression made;
    made.kind = e.has("over") ? expression_kind::window_call : expression_kind::aggregate;
    made.aggregate = found.id;
    made.position = static_cast<node>(location + 1);
    made.flag = e.flag("agg_distinct");
    made.type = coerce_arguments(signature, operands);
    made.nullable = name != "count";
    made.arguments = q_.add_list(operands);

    auto keys = call_order(e.list("agg_order"));
    for (auto& key : keys) {  // what sorts by an argument sorts by it as the aggregate takes it
        for (node operand : operands) {
            if (equal(without_coercions(operand), key.expression)) key.expression = operand;
        }
    }
    if (made.flag) {
        if (operands.empty())
            throw at(error(errc::syntax_error, "DISTINCT specified, but the aggregate has no argument"), location);
        for (node operand : operands) check_groupable(operand, location_of(operand));
        for (auto const& key : keys) {
            bool argument = std::any_of(operands.begin(), operands.end(),
                                        [&](node operand) { return equal(operand, key.expression); });
            if (!argument) {
                throw at(error(errc::invalid_column_reference,
                               "in an aggregate with DISTINCT, ORDER BY expressions must appear in argument list"),
                         location_of(key.expression));
            }
        }
        // PostgreSQL finds what is distinct by sorting, and that is the order in which a list shows it.
        if (depends_on_order(made.aggregate)) {
            for (node operand : operands) {
                bool sorted =
                    std::any_of(keys.begin(), keys.end(), [&](auto const& key) { return key.expression == operand; });
                if (!sorted && expr(operand).kind != expression_kind::literal) keys.push_back({operand, false, false});
            }
        }
    }
    made.order = q_.add_keys(keys);
    if (e.has("agg_filter")) made.filter = condition(e["agg_filter"], clause::filter, "FILTER");
    if (e.has("over")) return q_.add(made);

    scope* owner = aggregate_owner(made);
    check_aggregate_place(*owner, location);
    auto nested = [&](node part) {
        return (expr(part).kind == expression_kind::aggregate &&
                std::find(owner->aggregates.begin(), owner->aggregates.end(), part) != owner->aggregates.end());
    };
    auto check_nested = [&](node operand) {
        contains(operand, [&](node part) {
            if (nested(part)) {
                throw at(error(errc::grouping_error, "aggregate function calls cannot be nested"),
                         expr(part).position - 1);
            }
            bool window = expr(part).kind == expression_kind::column &&
                          std::any_of(scope_->windows.begin(), scope_->windows.end(),
                                      [&](auto const& each) { return each.source == expr(part).source; });
            if (window) {
                throw at(error(errc::grouping_error, "aggregate function calls cannot contain window function calls"),
                         expr(part).position - 1);
            }
            return false;
        });
    };
    for (node operand : operands) check_nested(operand);
    for (auto const& key : keys) check_nested(key.expression);
    if (made.filter != none) check_nested(made.filter);
    node call = q_.add(made);
    owner->aggregates.push_back(call);
    return call;
}

}  // namespace phantomdb::sql
