/// @file Replaces calls of simple SQL functions by their bodies, so that predicates reach indexes and partitions.
///
/// 1. A separate binding tries the body with parameters. If that fails, or the body has effects, the call stays.
/// 2. The body is bound again in the statement, with the arguments in place of the parameters.
///
/// A body finds its names and needs its privileges as the caller would, even within a view. Only statements that will run
/// inline calls, so stored definitions and their dependencies keep them.
#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/catalog/object_rights.hpp>
#include <phantomdb/plan/expression_facts.hpp>
#include <phantomdb/sql/bind/binding.hpp>
#include <phantomdb/sql/bind/collations.hpp>
#include <phantomdb/sql/bind/declared_collations.hpp>

#include <algorithm>

namespace phantomdb::sql {

/// It lives for one call.
class binding::routine_inliner {
public:
    /// `call` is the last of `bound_statement::calls`.
    routine_inliner(binding& owner, node call)
        : owner_(owner),
          routine_(owner.context_.names.catalog->get<schema::routine_descriptor>(owner.made_.calls.back().routine)),
          operands_(owner.arguments(call).begin() + 1, owner.arguments(call).end()) {}

    /// Returns the rows of the body if they have the wanted types. A scalar function has one row, and no relation.
    std::optional<bound_rows> run(std::vector<sql_type> const& wanted, bool returns_set) {
        constexpr int most_inlined_calls = 64;  // This also ends recursion.
        if (routine_->returns_set != returns_set || !is_candidate() || ++owner_.inlined_calls_ > most_inlined_calls)
            return std::nullopt;
        try {
            parsed_script const& script = owner_.stored_scripts_.emplace_back(parse(routine_->body));
            if (script.statements().size() != 1) return std::nullopt;
            body_ = script.statements().front().node;
            if (!body_.is("SelectStmt") || !is_query(body_) || !passes_trial(wanted)) return std::nullopt;
        } catch (error const&) {
            check_cancelled();
            return std::nullopt;  // The call reports the error if it ever runs.
        }
        owner_.made_.policy_role = owner_.context_.policy_role;  // EXECUTE was checked for this role.
        return bind_body(owner_, operands_);
    }

private:
    bool is_candidate() const {
        schema::routine_descriptor const& routine = *routine_;
        schema::catalog const& catalog = *owner_.context_.names.catalog;
        schema::object_id const role = owner_.context_.policy_role;
        if (role == 0 || owner_.context_.is_definition || routine.language != "sql" || routine.strict ||
            routine.security_definer || !routine.settings.empty() || !routine.body_path.empty() ||
            (routine.returns_set && routine.changes == 'v'))
            return false;
        auto const is_plain = [](schema::declared_type const& type) { return type.domain == 0 && !type.is_generic(); };
        return is_plain(routine.result) &&
               std::ranges::all_of(routine.parameters, is_plain, &schema::routine_parameter::declared) &&
               std::ranges::all_of(operands_, [&](node operand) { return is_cheap(operand); }) &&
               (rights_on(catalog, role, guarded_object_of(catalog, routine)) & schema::rights::execute) != 0;
    }

    /// The body may evaluate an argument any number of times.
    bool is_cheap(node operand) const {
        using enum query::expression_kind;
        int budget = 16;
        return !owner_.contains(operand, [&](node part) {
            query::expression const& e = owner_.expr(part);
            if (--budget < 0) return true;
            if (e.kind == call)
                return calls_routine(e.function) || signature_of(e.function).changes() == volatility::volatile_;
            return e.kind != column && e.kind != literal && e.kind != parameter && e.kind != cast;
        });
    }

    bool passes_trial(std::vector<sql_type> const& wanted) const {
        bind_context context = owner_.context_;
        context.policy_role = 0;
        binding trial(context, {});
        trial.stack_base_ = owner_.stack_base_;
        trial.stack_allowance_ = owner_.stack_allowance_;
        trial.views_in_progress_ = owner_.views_in_progress_;
        std::vector<node> parameters;
        for (node const operand : operands_) {
            trial.made_.parameters.push_back(owner_.expr(operand).type);
            parameters.push_back(
                trial.q_.add(query::expression{.kind = query::expression_kind::parameter,
                                               .type = trial.made_.parameters.back(),
                                               .detail = static_cast<node>(trial.made_.parameters.size() - 1)}));
        }
        bound_rows const rows = bind_body(trial, parameters);
        query::query_view const q = trial.q_.view();
        auto const fits = [](output_column const& column, sql_type type) {
            return column.type == type ||
                   (column.type.id == type.id && type.modifier == -1 && !is_catalog_type(type.id));
        };
        if (!trial.made_.read_only || !std::ranges::equal(rows.columns, wanted, fits)) return false;
        if (std::ranges::any_of(wanted, is_collatable, &sql_type::id) && may_change_collation(trial)) return false;
        if (!routine_->returns_set && (q.relations.size() != 2 || q.relations[0].kind != query::relation_kind::nothing))
            return false;
        return std::ranges::none_of(q.expressions, [&](query::expression const& e) {
            if (e.kind == query::expression_kind::call)
                return signature_of(e.function).changes() == volatility::volatile_;
            // An aggregate of nothing but arguments would become one of the calling query.
            auto const inputs = q.list(e.arguments);
            return e.kind == query::expression_kind::aggregate &&
                   ((!inputs.empty() && plan::uses(q, inputs[0]).empty()) ||
                    (e.filter != none && plan::uses(q, e.filter).empty()));
        });
    }

    /// The collation of a call comes from its declaration and all of its arguments, unlike that of its body.
    bool may_change_collation(binding const& trial) const {
        auto const is_collated = [](auto const& column) { return !column.collation.is_default(); };
        auto const has_collated_column = [&](shared_table const& table) {
            return std::ranges::any_of(table->columns, is_collated);
        };
        auto const is_variable_text = [&](node operand) {
            return is_collatable(owner_.type(operand)) && owner_.expr(operand).kind != query::expression_kind::literal;
        };
        auto const may_declare_collation = [](query::expression const& e) {
            return holds_records(e.type.id) || (e.kind == query::expression_kind::call &&
                                                (calls_routine(e.function) || e.function == function_id::in_domain));
        };
        return !trial.collations_.empty() || std::ranges::any_of(trial.made_.tables, has_collated_column) ||
               std::ranges::any_of(operands_, is_variable_text) ||
               std::ranges::any_of(trial.q_.expressions, may_declare_collation) ||
               (holds_records(routine_->result.type.id) &&
                any_declared_field(*owner_.context_.names.catalog, routine_->result.type, is_collated));
    }

    bound_rows bind_body(binding& in, std::vector<node> const& arguments) const {
        stored_text const entered(in, routine_->body);
        in.inlined_arguments_ = &arguments;
        scope_entry frame(in);
        scope_item& named = frame.inner.items.emplace_back();
        named.name = routine_->name;
        for (schema::routine_parameter const& parameter : routine_->parameters) {
            if (parameter.is_input()) named.columns.push_back({parameter.name, {}, arguments[named.columns.size()]});
        }
        schema::object_id const reader = std::exchange(in.used_as_, 0);
        bound_rows rows = in.query_of(body_);
        in.used_as_ = reader;
        return rows;
    }

    binding& owner_;
    std::shared_ptr<schema::routine_descriptor const> routine_;
    std::vector<node> operands_;
    ast body_;
};

/// Returns the body of a scalar function in a predicate, or else the call.
node binding::inlined_value(node call) {
    if (scope_ == nullptr || (scope_->where != clause::where && scope_->where != clause::join_on)) return call;
    // An index or partition key that calls the function matches only the call.
    auto const stores_calls = [](shared_table const& table) {
        return table->partition_key.calls_routines() ||
               std::ranges::any_of(table->indexes, &schema::index_descriptor::calls_routines);
    };
    if (std::ranges::any_of(made_.tables, stores_calls)) return call;
    auto const rows = routine_inliner(*this, call).run({expr(call).type}, false);
    if (!rows) return call;
    discard_call(call);
    return q_.lists[std::exchange(rel(rows->relation).expressions, {}).first];
}

/// Replaces the scan of a set-returning function in FROM by its body, if possible.
void binding::inline_rows(bound_rows& scan, node call) {
    if (binds_policies_) return;  // The tables of the body would count as recursion in the policy.
    bound_call const noted = made_.calls.back();
    std::vector<sql_type> types;
    types.reserve(scan.columns.size());
    for (output_column const& column : scan.columns) types.push_back(column.type);
    auto const body = routine_inliner(*this, call).run(types, true);
    if (!body) return;
    made_.calls.push_back(noted);
    std::vector<target> targets;
    targets.reserve(types.size());
    for (output_column const& column : scan.columns)
        targets.push_back({column.name, column_of(body->source, static_cast<int>(targets.size()))});
    discard_call(call);
    rel(scan.relation) = {};
    scan = projected(body->relation, targets, "");
    // Clients see the declared columns, which belong to no table.
    auto const first = static_cast<std::size_t>(q_.sources[static_cast<std::size_t>(scan.source)].columns.first);
    for (std::size_t i = 0; i < types.size(); ++i) {
        scan.columns[i].type = q_.columns[first + i].type = types[i];
        scan.columns[i].from = origins_[first + i] = {};
    }
}

/// Some passes visit all expressions, and must not find a call that is no longer part of the query.
void binding::discard_call(node call) {
    node const null = add_null(expr(call).type);
    expr(call) = expr(null);
}

}  // namespace phantomdb::sql
