/// @file Defines `collation_finder`: the collation of each expression of a bound statement, by the rules of the SQL standard.
///
/// A COLLATE beats a column's collation, which beats the default. Two different COLLATEs are an error at once, two different columns
/// only where their text is compared. A record has no collation of its own, but one for each field.
#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/base/error.hpp>
#include <phantomdb/sql/bind/collations.hpp>
#include <phantomdb/sql/bind/declared_collations.hpp>

#include <algorithm>
#include <charconv>
#include <map>
#include <optional>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::sql {

inline constexpr sqlstate collation_mismatch{"42P21"}, indeterminate_collation{"42P22"};

/// The collation that the type `name` has where nothing else gives it one.
inline schema::collation_descriptor const& collation_of_names() {
    static schema::collation_descriptor const collation{schema::c_collation_id, "C", "C"};
    return collation;
}

struct derived_collation {
    enum class strength : std::uint8_t { by_default, implicit, conflict, written };
    strength how = strength::by_default;
    schema::collation_descriptor const* collation = nullptr;  ///< null by default
    std::vector<derived_collation> fields{};  ///< A record, or an array of records, has these if its shape is known.
    type_id field_type = type_id::unknown;    ///< Only an entry of `fields` has a type.

    void merge(derived_collation const& other) {
        if (fields.empty()) {
            fields = other.fields;
        } else {
            for (std::size_t i = 0; i < std::min(fields.size(), other.fields.size()); ++i)
                fields[i].merge(other.fields[i]);
        }
        if (other.how > how) how = other.how, collation = other.collation;
        if (other.how != how || collation == nullptr || collation->id == other.collation->id) return;
        if (how == strength::written) {
            throw error(collation_mismatch, "collation mismatch between explicit collations \"" + collation->name +
                                                "\" and \"" + other.collation->name + "\"");
        }
        how = strength::conflict;
    }
};

/// Returns the payload of an argument that the binder has written as a literal.
inline datum literal_argument(query::query_view const& q, query::expression const& call, std::size_t ordinal) {
    return query::datum_of(q, q.literals[q.expressions[q.list(call.arguments)[ordinal]].detail]);
}

inline bool is_call_of(query::expression const& e, function_id function) {
    return e.kind == query::expression_kind::call && e.function == function;
}
inline bool is_routine_call(query::expression const& e) {
    return e.kind == query::expression_kind::call && calls_routine(e.function);
}

/// Returns the routine that a call runs.
inline auto called_routine(schema::catalog const& catalog, query::query_view const& q, query::expression const& call) {
    std::string_view const site = literal_argument(q, call, 0).t;
    schema::object_id id = 0;
    std::from_chars(site.data(), site.data() + site.size(), id);
    return catalog.get<schema::routine_descriptor>(id);
}

/// Returns the collation that an expression has from its declared type, whatever its operands have. These are variables
/// of routines, casts to domains, and calls of routines that return a domain.
inline schema::collation_descriptor declared_collation(bind_context const& context, query::query_view const& q,
                                                       query::expression const& e) {
    schema::catalog const& catalog = *context.names.catalog;
    if (e.kind == query::expression_kind::parameter && context.variables != nullptr)
        return context.variables->parameter_collation(catalog, static_cast<std::size_t>(e.detail));
    if (is_call_of(e, function_id::in_domain) &&
        q.expressions[q.list(e.arguments)[1]].kind == query::expression_kind::literal)
        return domain_collation(catalog, static_cast<schema::object_id>(literal_argument(q, e, 1).i));
    auto const routine = is_routine_call(e) ? called_routine(catalog, q, e) : nullptr;
    return domain_collation(catalog, routine ? routine->result.domain : 0);
}

/// The source whose columns a query gives.
inline query::node result_source(query::query_builder const& q, query::node relation) {
    while (q.relations[relation].source == query::none) relation = q.relations[relation].left;
    return q.relations[relation].source;
}

/// Borrows its arguments. The statement must not change while it is asked. The results point into the finder.
class collation_finder {
public:
    using node = query::node;

    collation_finder(bound_statement const& statement, bind_context const& context,
                     std::span<schema::collation_descriptor const> written)
        : statement_(statement),
          context_(context),
          q_(statement.query.view()),
          written_(written),
          by_expression_(q_.expressions.size()),
          by_column_(q_.columns.size()) {}

    derived_collation of(node number) {
        auto& known = by_expression_[static_cast<std::size_t>(number)];
        if (!known) known = derive(q_.expressions[number]);
        return *known;
    }

    /// The collation that an operator or function works with.
    derived_collation of_operands(query::expression const& e) {
        derived_collation all;
        if (is_call_of(e, function_id::record_of_fields)) return all;
        for (node operand : q_.list(e.arguments)) all.merge(of(operand));
        if (e.relation != query::none && e.kind != query::expression_kind::exists)
            all.merge(as_column(of_result(e.relation, 0)));
        return all;
    }

    /// As `of_operands`, but it looks into the records in which a user's aggregate collects several inputs.
    derived_collation of_inputs(query::expression const& e) {
        derived_collation all = of_operands(e);
        if (all.fields.empty() || !is_routine_call(e)) return all;
        auto const routine = called_routine(*context_.names.catalog, q_, e);
        if (!routine->is_aggregate() || (routine->parameters.size() == 1 && routine->parameters[0].declared.is_row()))
            return all;
        for (derived_collation const& field : std::exchange(all.fields, {})) all.merge(field);
        return all;
    }

    derived_collation of_column(node source, node column) {
        query::source const& from = q_.sources[source];
        if (from.relation == query::none || column >= from.columns.count) return {};
        sql_type const type = q_.columns_of(source)[column].type;
        if (is_named_record(type)) return of_named_record(type);
        if (!is_collatable(type.id) && !holds_records(type.id)) return {};
        auto& known = by_column_[static_cast<std::size_t>(from.columns.first + column)];
        if (!known) known = derive(q_.relations[from.relation], column);
        return *known;
    }

private:
    using strength = derived_collation::strength;

    /// A COLLATE counts as written only in its own query.
    static derived_collation as_column(derived_collation inner) {
        if (inner.how != strength::written) return inner;
        return inner.collation->is_default() ? derived_collation()
                                             : derived_collation{strength::implicit, inner.collation};
    }

    static bool is_named_record(sql_type type) { return holds_records(type.id) && type.modifier > 0; }

    derived_collation implicit(schema::collation_descriptor const& collation) {
        if (collation.is_default()) return {};
        return {strength::implicit, &declared_.try_emplace(collation.id, collation).first->second};
    }

    derived_collation const& of_named_record(sql_type type) {
        auto const [entry, is_new] = by_record_type_.try_emplace(type.modifier);
        if (!is_new) return entry->second;
        for (declared_field const& field : declared_fields(*context_.names.catalog, type)) {
            derived_collation derived =
                is_named_record(field.type) ? of_named_record(field.type) : implicit(field.collation);
            derived.field_type = field.type.id;
            entry->second.fields.push_back(std::move(derived));
        }
        return entry->second;
    }

    derived_collation of_constructor(query::expression const& e) {
        derived_collation record;
        for (node const field : q_.list({e.arguments.first + 1, e.arguments.count - 1})) {
            record.fields.push_back(as_column(of(field)));
            type_id const type = q_.expressions[field].type.id;
            record.fields.back().field_type = type == type_id::unknown ? type_id::text : type;
        }
        return record;
    }

    derived_collation of_field(query::expression const& e) {
        derived_collation const record = of(q_.list(e.arguments)[0]);
        auto const ordinal = static_cast<std::size_t>(literal_argument(q_, e, 1).i);
        return ordinal < record.fields.size() ? record.fields[ordinal] : derived_collation();
    }

    derived_collation of_anonymous_record(query::expression const& e) {
        if (e.kind == query::expression_kind::column) return of_column(e.source, e.column);
        if (is_call_of(e, function_id::record_of_fields)) return of_constructor(e);
        if (is_routine_call(e)) return {};
        return {.fields = of_operands(e).fields};
    }

    derived_collation of_result_of_operands(query::expression const& e) {
        derived_collation all = of_inputs(e);
        all.fields.clear();
        if (all.how == strength::written && !is_routine_call(e)) return all;
        derived_collation const declared = implicit(declared_collation(context_, q_, e));
        return declared.collation != nullptr ? declared : all;
    }

    /// A routine in FROM with several columns gives each the collation of its declaration.
    derived_collation of_function_column(query::relation const& scan, node column) {
        query::expression const& call = q_.expressions[q_.list(scan.expressions)[0]];
        schema::catalog const& catalog = *context_.names.catalog;
        auto const routine = called_routine(catalog, q_, call);
        auto const fields = declared_fields(catalog, routine->result.type);
        if (column < std::ssize(fields)) return implicit(fields[static_cast<std::size_t>(column)].collation);
        if (q_.sources[scan.source].columns.count == 1) return of(q_.list(scan.expressions)[0]);
        for (schema::routine_parameter const& parameter : routine->parameters) {
            if (parameter.is_output() && column-- == 0)
                return implicit(domain_collation(catalog, parameter.declared.domain));
        }
        return {};
    }

    derived_collation of_result(node relation, node column) {
        return of_column(result_source(statement_.query, relation), column);
    }

    /// Whether an expression has the collation of its input even if that is the default, rather than that of its type.
    bool keeps_default_collation(query::expression const& e) const {
        using kind = query::relation_kind;
        switch (e.kind) {
            case query::expression_kind::cast: return is_collatable(q_.expressions[q_.list(e.arguments)[0]].type.id);
            case query::expression_kind::parameter:
                return context_.variables != nullptr &&
                       context_.variables->overrides_type_collation(static_cast<std::size_t>(e.detail));
            case query::expression_kind::column: {
                node const relation = q_.sources[e.source].relation;
                if (relation == query::none) return false;
                kind const origin = q_.relations[relation].kind;
                return origin == kind::project || origin == kind::common || origin == kind::values ||
                       origin == kind::set_operation;
            }
            default: return false;
        }
    }

    derived_collation derive(query::expression const& e) {
        check_cancelled();
        if (is_collate_mark(e)) return {strength::written, &written_[static_cast<std::size_t>(e.detail)]};
        if (!is_collatable(e.type.id) && !holds_records(e.type.id)) return {};
        if (is_named_record(e.type)) return of_named_record(e.type);
        if (is_call_of(e, function_id::record_field_at)) return of_field(e);
        if (holds_records(e.type.id)) return of_anonymous_record(e);
        bool const is_column = e.kind == query::expression_kind::column;
        derived_collation const inner = is_column ? of_column(e.source, e.column) : of_result_of_operands(e);
        if (inner.collation == nullptr) {
            if (e.type.id != type_id::name || keeps_default_collation(e)) return inner;
            return {strength::implicit, &collation_of_names()};
        }
        if (!is_column) return inner;
        auto const kind = q_.relations[q_.sources[e.source].relation].kind;
        return kind == query::relation_kind::aggregate || kind == query::relation_kind::window ? inner
                                                                                               : as_column(inner);
    }

    derived_collation derive(query::relation const& r, node column) {
        using kind = query::relation_kind;
        if (r.table != query::none) {
            auto const& table = *statement_.tables[static_cast<std::size_t>(r.table)];
            return as_column({strength::written, &table.columns[static_cast<std::size_t>(column)].collation});
        }
        if (r.kind == kind::function_scan && r.expressions.count == 1 &&
            is_routine_call(q_.expressions[q_.list(r.expressions)[0]]))
            return of_function_column(r, column);
        derived_collation all;
        switch (r.kind) {
            case kind::values:
                for (node i = column; i < r.expressions.count; i += r.width) all.merge(of(q_.list(r.expressions)[i]));
                return all;
            case kind::set_operation:
                all = of_result(r.left, column);
                all.merge(of_result(r.right, column));
                return all;
            case kind::common:
            case kind::recursive: return of_result(r.left, column);
            case kind::working:
                for (query::relation const& whole : q_.relations) {
                    if (whole.kind == kind::recursive && whole.detail == r.detail) return of_result(whole.left, column);
                }
                return all;
            default:
                if (column < r.expressions.count) return of(q_.list(r.expressions)[column]);
                return r.kind == kind::aggregate ? of(q_.list(r.aggregates)[column - r.expressions.count]) : all;
        }
    }

    bound_statement const& statement_;
    bind_context const& context_;
    query::query_view q_;
    std::span<schema::collation_descriptor const> written_;
    std::vector<std::optional<derived_collation>> by_expression_, by_column_;
    std::map<std::uint32_t, schema::collation_descriptor> declared_;  ///< by id
    std::map<std::int32_t, derived_collation> by_record_type_;
};

}  // namespace phantomdb::sql
