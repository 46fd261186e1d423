/// @file Defines `index_trial`, which asks the planner what a query would cost with one more index. Private to the library.
#pragma once

#include <phantomdb/plan/index_conditions.hpp>
#include <phantomdb/plan/key_tests.hpp>
#include <phantomdb/plan/optimizer.hpp>
#include <phantomdb/sql/estimation/table_estimator.hpp>
#include <phantomdb/sql/index/planning.hpp>
#include <phantomdb/sql/monitor/index_advice.hpp>
#include <phantomdb/sql/session/core.hpp>

#include <algorithm>
#include <deque>
#include <tuple>

namespace phantomdb::sql::monitor {

using index_columns = std::vector<std::int16_t>;

/// B-trees that might serve the scan of `source`, narrow ones first: on each column that is compared, joined or sorted by, and on
/// those that are equal to constants together, alone and before each of the others.
inline std::vector<index_columns> candidate_indexes(query::query_view const& q, query::node source) {
    constexpr std::size_t most_equal = 3, most_others = 8;
    index_columns equal, others;
    auto const add = [&](query::node column, bool is_fixed) {
        if (column >= q.sources[source].columns.count || std::ranges::count(equal, column) > 0) return;
        std::erase(others, column);
        if (is_fixed && equal.size() < most_equal) equal.push_back(static_cast<std::int16_t>(column));
        else if (others.size() < most_others) others.push_back(static_cast<std::int16_t>(column));
    };
    plan::source_set const own(source);
    for (query::node e = 0; e < static_cast<query::node>(q.expressions.size()); ++e) {
        if (auto const test = plan::as_comparison(q, e, source, own, true))
            add(test->column, test->op == plan::comparison::equal && plan::uses(q, test->bound).empty());
        else if (auto const list = plan::as_alternatives(q, e, source, own)) add(list->column, false);
        else if (auto const null_test = plan::as_null_test(q, {}, e, source)) add(null_test->column, true);
        else if (auto const pattern = plan::as_pattern_test(q, {}, e, source, own)) add(pattern->column, false);
    }
    for (query::sort_key const& key : q.sort_keys) {
        query::expression const* e = &q.expressions[key.expression];
        while (e->kind == query::expression_kind::column && e->source != source) {
            auto const maker = std::find_if(q.relations.begin(), q.relations.end(),
                                            [&](auto const& r) { return r.source == e->source; });
            if (maker == q.relations.end() || maker->kind != query::relation_kind::project ||
                e->column >= maker->expressions.count)
                break;
            e = &q.expressions[q.lists[maker->expressions.first + e->column]];
        }
        if (e->kind == query::expression_kind::column && e->source == source) add(e->column, false);
    }
    std::vector<index_columns> candidates;
    for (std::int16_t const column : equal) candidates.push_back({column});
    for (std::int16_t const column : others) candidates.push_back({column});
    if (equal.size() > 1) candidates.push_back(equal);
    if (equal.empty()) return candidates;
    for (std::int16_t const column : others) candidates.emplace_back(equal).push_back(column);
    return candidates;
}

/// One query over the tables as `session` sees them. Changes nothing but its own copy of the planner's facts.
class index_trial {
public:
    /// Whether the query's tables are still there, with the columns that it knows.
    static bool is_possible(schema::catalog const& catalog, scanning_query const& subject) {
        return std::ranges::all_of(subject.tables, [&](auto const& then) {
            auto const now = catalog.table(then->id);
            return now && std::ranges::equal(then->columns, now->columns, [](auto const& a, auto const& b) {
                       return a.type == b.type && a.dropped == b.dropped;
                   });
        });
    }

    index_trial(session_core& session, scanning_query const& subject)
        : subject_(subject),
          query_(subject.rewritten),
          cells_(cells_of(subject)),
          planning_{session, cells_, assumptions_} {
        // Estimates try conditions on rows. Another role's routines must not run with this session's rights, and types may be gone.
        auto const& expressions = subject.rewritten.expressions;
        may_estimate_ = std::none_of(expressions.begin(), expressions.end(), may_run_routine);
        for (auto const& table : subject.tables) {
            auto const& layout = *layouts_.emplace_back(session.layouts.of(session.catalog().table(table->id)));
            facts_.push_back(planner_facts(layout, session.transaction()->view()));
            tables_.push_back(layout.table);
            computed_.push_back(add_index_expressions(layout, facts_.back()));
            if (may_estimate_ && table->id >= schema::first_user_id)
                facts_.back().values = &estimators_.emplace_back(planning_, layout);
        }
    }
    index_trial(index_trial const&) = delete;

    query::query_view view() const { return query_.view(); }

    /// Puts the statement's constants back into an expression. The statement cache does so too once an index has them.
    void restore_literals(query::node expression) {
        query::expression& e = query_.expressions[expression];
        for (query::node const operand : view().list(e.arguments)) restore_literals(operand);
        if (e.kind != query::expression_kind::parameter || !subject_.has_literal_parameters) return;
        nullable_datum const cell = cells_[static_cast<std::size_t>(e.detail)];
        physical const form = physical_of(e.type.id);
        if (cell.null || form == physical::numeric) return;  // A long number would need its digits copied.
        query::literal restored = query::literal_of(e.type, cell.value);
        if (form == physical::text) restored.characters = query_.add_text(cell.value.t);
        e.kind = query::expression_kind::literal;
        e.detail = query_.add(restored);
    }

    /// Returns the value of an expression that reads no table, if it is safe to compute.
    std::optional<value> constant(query::node expression) {
        query::query_view const q = view();
        if (!may_estimate_ || !plan::uses(q, expression).empty() || plan::has_subquery(q, expression) ||
            plan::is_volatile(q, expression))
            return std::nullopt;
        return planning_.evaluator.constant(q, expression);
    }

    /// Adds the existing indexes that the plan reads to `used`.
    double cost(std::set<schema::object_id>& used) const {
        query::query_builder copy = query_;
        plan::plan const chosen = plan::optimize(copy, facts_, {"all"});
        for (plan::plan_node const& node : chosen.nodes) {
            if (node.kind != plan::operator_kind::table_scan || node.index == query::none) continue;
            auto const& indexes = layouts_[static_cast<std::size_t>(copy.relations[node.relation].table)]->indexes;
            if (auto const ordinal = static_cast<std::size_t>(node.index); ordinal < indexes.size())
                used.insert(indexes[ordinal].id);
        }
        return static_cast<double>(chosen.nodes[chosen.root].cost);
    }

    double cost_with(schema::object_id table, schema::index_descriptor const& index) {
        auto real = std::tuple(facts_, tables_, computed_);
        assume(table, index);
        std::set<schema::object_id> ignored;
        double const result = cost(ignored);
        std::tie(facts_, tables_, computed_) = std::move(real);
        return result;
    }

    /// From now on the table has this index.
    void assume(schema::object_id table, schema::index_descriptor const& index) {
        plan::index_facts btree;  // `add_index_expressions` replaces the facts of a search index.
        btree.ends_with_row_key = true;
        for (schema::index_key const& key : index.keys) {
            btree.columns.push_back(key.column);
            btree.descending.push_back(false);
            btree.nulls_first.push_back(false);
        }
        for (std::size_t i = 0; i < facts_.size(); ++i) {
            if (tables_[i]->id != table) continue;
            auto const extended = std::make_shared<schema::table_descriptor>(*tables_[i]);
            extended->indexes.push_back(index);
            tables_[i] = extended;
            facts_[i].indexes.push_back(btree);
            facts_[i].paths = {};
            computed_[i] = add_index_expressions(schema::table_layout(tables_[i]), facts_[i]);
        }
    }

private:
    /// The check of a domain can call one, also when a record with a field of that domain is read from text.
    static bool may_run_routine(query::expression const& e) {
        type_id const type = is_array(e.type.id) ? element_of(e.type.id) : e.type.id;
        if (type == type_id::record || type == type_id::user_range || type == type_id::user_multirange) return true;
        return e.kind == query::expression_kind::call &&
               (calls_routine(e.function) || e.function == function_id::in_domain);
    }

    static std::vector<nullable_datum> cells_of(scanning_query const& subject) {
        std::vector<nullable_datum> cells;
        for (value const& parameter : subject.parameters) cells.push_back(parameter.get());
        return cells;
    }

    scanning_query const& subject_;
    query::query_builder query_;
    bool may_estimate_ = false;
    std::vector<nullable_datum> cells_;
    plan_assumptions assumptions_;
    estimation planning_;
    std::vector<std::shared_ptr<schema::table_layout const>> layouts_;
    std::vector<std::shared_ptr<plan::index_expressions const>> computed_;
    std::vector<std::shared_ptr<schema::table_descriptor const>> tables_;  ///< They include the assumed indexes.
    std::deque<table_estimator> estimators_;
    std::vector<plan::table_facts> facts_;
};

}  // namespace phantomdb::sql::monitor
