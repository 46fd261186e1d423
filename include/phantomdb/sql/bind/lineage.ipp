/// @file Implements the tracing of domains and of row versions through a bound statement.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/query/function.hpp>
#include <phantomdb/query/packed_resolution.hpp>
#include <phantomdb/schema/implied_types.hpp>
#include <phantomdb/sql/bind/call_site.hpp>
#include <phantomdb/sql/bind/lineage.hpp>
#include <phantomdb/value/record.hpp>

#include <algorithm>
#include <cstddef>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::sql {

namespace {

/// Finds the expressions and table columns whose values an expression passes on. It borrows the statement.
class lineage {
public:
    struct origins {
        std::vector<query::node> expressions;
        std::vector<schema::column_descriptor const*> columns;
        std::vector<std::pair<query::node, query::node>>
            scans;  ///< Each is a set-returning call and one of its columns.
    };

    explicit lineage(bound_statement const& bound) : bound_(bound), query_(bound.query.view()) {}

    /// Follows `start` back to what defines it. `inputs_of` returns the operands that an expression passes on, if any.
    template <class Inputs>
    origins trace(query::expression const& start, Inputs const& inputs_of) const {
        search state;
        follow(start, query::none, inputs_of, state);
        while (!state.expressions.empty() || !state.columns.empty()) {
            if (state.expressions.empty()) {
                auto const column = state.columns.back();
                state.columns.pop_back();
                if (state.seen.insert(column).second) follow_column(column.first, column.second, state);
                continue;
            }
            query::node const value = state.expressions.back();
            state.expressions.pop_back();
            if (state.seen.emplace(query::none, value).second)
                follow(query_.expressions[value], value, inputs_of, state);
        }
        return std::move(state.result);
    }

private:
    struct search {
        std::vector<query::node> expressions;
        std::vector<std::pair<query::node, query::node>> columns;  ///< Each is a relation and a position in its rows.
        std::set<std::pair<query::node, query::node>> seen;
        origins result;
    };

    template <class Inputs>
    void follow(query::expression const& value, query::node number, Inputs const& inputs_of, search& state) const {
        if (value.kind == query::expression_kind::column) {
            state.columns.emplace_back(query_.sources[value.source].relation, value.column);
        } else if (value.kind == query::expression_kind::scalar_subquery) {
            state.columns.emplace_back(value.relation, 0);
        } else if (std::vector<query::node> const inputs = inputs_of(value); !inputs.empty()) {
            state.expressions.insert(state.expressions.end(), inputs.begin(), inputs.end());
        } else if (number != query::none) {
            state.result.expressions.push_back(number);
        }
    }

    void follow_column(query::node number, query::node column, search& state) const {
        using enum query::relation_kind;
        if (number == query::none) return;
        query::relation const& relation = query_.relations[number];
        auto const expressions = query_.list(relation.expressions);
        query::node const count = relation.expressions.count;
        switch (relation.kind) {
            case table:
            case insert:
            case update:
            case erase: {
                auto const& columns = bound_.tables[static_cast<std::size_t>(relation.table)]->columns;
                if (static_cast<std::size_t>(column) < columns.size())
                    state.result.columns.push_back(&columns[static_cast<std::size_t>(column)]);
                return;
            }
            case values:
                for (query::node at = column; at < count && relation.width > 0; at += relation.width)
                    state.expressions.push_back(expressions[at]);
                return;
            case project:
            case window:
            case aggregate:
                if (column < count) state.expressions.push_back(expressions[column]);
                else if (column - count < relation.aggregates.count)
                    state.expressions.push_back(query_.list(relation.aggregates)[column - count]);
                return;
            case function_scan:
                if (count == 1) state.result.scans.emplace_back(expressions[0], column);
                else if (count > 0) state.result.scans.emplace_back(expressions[std::min(column, count - 1)], 0);
                return;
            case set_operation:
            case recursive: state.columns.emplace_back(relation.right, column); [[fallthrough]];
            default: state.columns.emplace_back(relation.left, column);
        }
    }

    bound_statement const& bound_;
    query::query_view query_;
};

/// Returns the results of CASE, COALESCE and the other expressions that return one of their operands.
std::vector<query::node> chosen_operands(query::query_view const& query, query::expression const& value) {
    using enum query::expression_kind;
    auto const operands = query.list(value.arguments);
    std::vector<query::node> results;
    for (query::node i = 0; i < value.arguments.count; ++i) {
        bool const is_result = value.kind == coalesce || value.kind == greatest || value.kind == least ||
                               (value.kind == case_when && (i % 2 == 1 || i + 1 == value.arguments.count)) ||
                               (value.kind == window_call && value.window >= query::window_function::lag && i != 1);
        if (is_result) results.push_back(operands[i]);
    }
    return results;
}

schema::object_id domain_of_parameter(bound_statement const& bound, query::expression const& value) {
    if (value.kind != query::expression_kind::parameter) return 0;
    for (auto const& [place, domain] : bound.parameter_domains) {
        if (place == static_cast<std::size_t>(value.detail)) return domain;
    }
    return 0;
}

/// A row variable is bound as `CASE WHEN is_present THEN ROW(…) END`, and that boolean parameter has the row's domain.
schema::object_id domain_of_row_variable(bound_statement const& bound, schema::catalog const& catalog,
                                         query::expression const& value) {
    if (value.kind != query::expression_kind::case_when || value.type.id != type_id::record) return 0;
    query::query_view const query = bound.query.view();
    auto const type = catalog.type(domain_of_parameter(bound, query.expressions[query.list(value.arguments)[0]]));
    return type && type->domain->value.type.id == type_id::record ? type->id : 0;
}

/// Returns the domain of an expression that computes its value, or 0.
schema::object_id domain_of_computation(bound_statement const& bound, schema::catalog const& catalog,
                                        query::expression const& value) {
    query::query_view const query = bound.query.view();
    auto const operands = query.list(value.arguments);
    auto const literal_at = [&](query::node i) {
        return query::datum_of(query, query.literals[query.expressions[operands[i]].detail]);
    };
    if (value.kind == query::expression_kind::parameter) return domain_of_parameter(bound, value);
    if (value.kind == query::expression_kind::case_when) return domain_of_row_variable(bound, catalog, value);
    bool const is_call = value.kind == query::expression_kind::call;
    if (is_call && value.function == function_id::in_domain) return static_cast<schema::object_id>(literal_at(1).i);
    if (is_call && (calls_routine(value.function) || value.function == function_id::routine_rows)) {
        pl::call_site const site = pl::call_site::read(literal_at(0).t);
        auto const routine = catalog.get<schema::routine_descriptor>(site.routine);
        return routine ? site.resolved(routine->result).domain : 0;
    }
    if (is_call && value.function == function_id::record_field_at) {
        auto const shape = schema::describe_record(catalog, oid_of(query.expressions[operands[0]].type));
        return shape ? shape->fields[static_cast<std::size_t>(literal_at(1).i)].domain : 0;
    }
    if (is_call && (value.function == function_id::array_element || value.function == function_id::unnest ||
                    value.function == function_id::array_slice)) {
        auto const element = schema::element_domain(catalog, domain_of_value(bound, catalog, operands[0]));
        return !element ? 0 : value.function == function_id::array_slice ? element->id + 1 : element->id;
    }
    bool const builds_array =
        is_call ? value.function == function_id::array_of_elements
                : value.kind == query::expression_kind::aggregate && signature_of(value.aggregate).name == "array_agg";
    if (!builds_array || operands.empty()) return 0;
    schema::object_id const element = domain_of_value(bound, catalog, operands[0]);
    for (query::node const operand : operands) {
        if (is_array(query.expressions[operand].type.id)) return 0;
        if (operand != operands[0] && domain_of_value(bound, catalog, operand) != element) return 0;
    }
    return element == 0 ? 0 : element + 1;  // The array of a type has the next id.
}

/// Returns the domain of a column of a set-returning call. A routine in FROM has a column for each field of its rows.
schema::object_id domain_of_scan(bound_statement const& bound, schema::catalog const& catalog,
                                 query::expression const& call, std::size_t column) {
    if (call.function != function_id::routine_rows) return domain_of_computation(bound, catalog, call);
    query::query_view const query = bound.query.view();
    std::string_view const site_text =
        query::datum_of(query, query.literals[query.expressions[query.list(call.arguments)[0]].detail]).t;
    pl::call_site const site = pl::call_site::read(site_text);
    auto const routine = catalog.get<schema::routine_descriptor>(site.routine);
    if (!routine) return 0;
    schema::declared_type const result = site.resolved(routine->result);
    if (!result.is_row() || site_text.ends_with('*')) return result.domain;
    if (auto const row = schema::describe_record(catalog, result.row_type()))
        return column < row->fields.size() ? row->fields[column].domain : 0;
    for (schema::routine_parameter const& parameter : routine->parameters) {
        if (parameter.is_output() && column-- == 0) return site.resolved(parameter.declared).domain;
    }
    return 0;
}

schema::object_id common_domain(bound_statement const& bound, schema::catalog const& catalog,
                                query::expression const& value) {
    query::query_view const query = bound.query.view();
    bool const is_traced = value.kind == query::expression_kind::column ||
                           value.kind == query::expression_kind::scalar_subquery ||
                           !chosen_operands(query, value).empty();
    if (!is_traced) return domain_of_computation(bound, catalog, value);
    if (schema::object_id const domain = domain_of_row_variable(bound, catalog, value)) return domain;
    auto const origins = lineage(bound).trace(value, [&](query::expression const& part) {
        return domain_of_row_variable(bound, catalog, part) != 0 ? std::vector<query::node>()
                                                                 : chosen_operands(query, part);
    });
    std::set<schema::object_id> domains;
    for (auto const& [call, column] : origins.scans)
        domains.insert(domain_of_scan(bound, catalog, query.expressions[call], static_cast<std::size_t>(column)));
    for (auto const* const column : origins.columns) domains.insert(column->domain);
    for (query::node const origin : origins.expressions)
        domains.insert(domain_of_computation(bound, catalog, query.expressions[origin]));
    return domains.size() == 1 ? *domains.begin() : 0;
}

std::string_view name_of_operation(query::expression const& value) {
    using enum query::expression_kind;
    if (value.kind == aggregate || (value.kind == window_call && value.window == query::window_function::no_function))
        return signature_of(value.aggregate).name;
    if (value.kind == greatest || value.kind == least) return "<";
    bool const has_function = value.kind == call || value.kind == is_distinct || value.kind == in_list ||
                              value.kind == array_test || value.kind == quantified;
    return has_function ? signature_of(value.function).name : std::string_view();
}

}  // namespace

schema::object_id domain_of_value(bound_statement const& bound, schema::catalog const& catalog, query::node value) {
    return common_domain(bound, catalog, bound.query.view().expressions[value]);
}

schema::object_id exact_domain_of_value(bound_statement const& bound, bind_context const& context, query::node value) {
    schema::object_id const domain = domain_of_value(bound, *context.names.catalog, value);
    if (domain != 0 && !context.marks_base_types) throw needs_base_type_marks();
    return domain;
}

std::vector<schema::object_id> domains_of_result(bound_statement const& bound, schema::catalog const& catalog) {
    std::vector<schema::object_id> domains;
    for (std::size_t i = 0; i < bound.columns.size(); ++i) {
        query::expression column;
        column.kind = query::expression_kind::column;
        column.source = bound.output;
        column.column = static_cast<query::node>(i);
        schema::object_id const id = common_domain(bound, catalog, column);
        // The columns of a function in FROM are traced to the call, whose result may be another one of them.
        auto const domain = schema::describe_type(catalog, id);
        domains.push_back(domain && domain->domain && domain->domain->value.type.id == bound.columns[i].type.id ? id
                                                                                                                : 0);
    }
    return domains;
}

std::vector<schema::object_id> exact_domains_of_result(bound_statement const& bound, ast statement,
                                                       std::string_view text, bind_context const& context) {
    schema::catalog const& catalog = *context.names.catalog;
    auto const& types = catalog.types();
    if (types.begin() == types.end() || bound.output == query::none) return {};
    auto const is_base_type = [](schema::object_id domain) { return domain == 0; };
    if (std::ranges::all_of(domains_of_result(bound, catalog), is_base_type)) return {};
    bind_context marking = context;
    marking.marks_base_types = true;
    return domains_of_result(sql::bind(statement, text, marking), catalog);
}

query::node as_base_type(query::query_builder& query, query::node value) {
    query::expression cast;
    cast.kind = query::expression_kind::cast;
    cast.type = query.view().expressions[value].type;
    cast.arguments = query.add_list({value});
    return query.add(cast);
}

void refuse_ordered_row_versions(bound_statement const& bound) {
    static function_id const row_version = packed_functions_named("phantom_row_version").front();
    query::query_view const query = bound.query.view();
    auto const is_version = [&](query::expression const& value) {
        return value.kind == query::expression_kind::call && value.function == row_version &&
               query.expressions[query.list(value.arguments)[0]].type.id == user_row_version_mark;
    };
    if (std::none_of(query.expressions.begin(), query.expressions.end(), is_version)) return;

    auto const passed_on = [&](query::expression const& value) {
        bool const converts = value.kind == query::expression_kind::cast || name_of_operation(value) == "xid" ||
                              name_of_operation(value) == "%";
        return converts ? std::vector{query.list(value.arguments)[0]} : chosen_operands(query, value);
    };
    auto const comes_from = [&](query::node number, auto const& is_origin) {
        if (is_origin(query.expressions[number])) return true;
        return std::ranges::any_of(lineage(bound).trace(query.expressions[number], passed_on).expressions,
                                   [&](query::node origin) { return is_origin(query.expressions[origin]); });
    };
    auto const is_transaction_id = [](query::expression const& value) {
        return name_of_operation(value) == "txid_current" || name_of_operation(value) == "pg_current_xact_id";
    };
    auto const refuse = [] {
        throw error(errc::feature_not_supported, "xmin can only be compared for equality with an earlier xmin")
            .with_detail(
                "It is a hash of the row's values, not the id of a transaction, so it has no order and no age.")
            .with_hint("Use a version column or a change feed to find the rows that have changed.");
    };
    constexpr std::string_view ordering[] = {"<", "<=", ">", ">=", "-", "min", "max", "age"};
    for (query::expression const& value : query.expressions) {
        std::string_view const name = name_of_operation(value);
        auto const any_operand = [&](auto const& is_origin) {
            auto const operands = query.list(value.arguments);
            return std::any_of(operands.begin(), operands.end(),
                               [&](query::node operand) { return comes_from(operand, is_origin); });
        };
        bool const is_ordering = std::ranges::count(ordering, name) > 0;
        if ((is_ordering || name == "=" || name == "<>") && any_operand(is_version) &&
            (is_ordering || any_operand(is_transaction_id)))
            refuse();
    }
    for (query::sort_key const& key : query.sort_keys) {
        if (comes_from(key.expression, is_version)) refuse();
    }
}

}  // namespace phantomdb::sql
