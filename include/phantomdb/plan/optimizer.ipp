/// @file Defines what plan/optimizer.hpp declares.
///
/// 1. The rewrites that always pay run one after the other.
/// 2. The query is planned with no subquery joined and with all of them. From the cheaper plan on, each subquery is tried the other way, for as
///    long as planning costs less than the plan.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/plan/optimizer.hpp>
#include <phantomdb/plan/presorted_planner.hpp>
#include <phantomdb/plan/queue_tables.hpp>
#include <phantomdb/plan/recheck.hpp>
#include <phantomdb/plan/rewrite/compact.hpp>
#include <phantomdb/plan/rewrite/copied_common_tables.hpp>
#include <phantomdb/plan/rewrite/filtered_common_tables.hpp>
#include <phantomdb/plan/rewrite/folded_projects.hpp>
#include <phantomdb/plan/rewrite/implied_conditions.hpp>
#include <phantomdb/plan/rewrite/index_ends.hpp>
#include <phantomdb/plan/rewrite/outer_joins.hpp>
#include <phantomdb/plan/rewrite/pushed_conditions.hpp>
#include <phantomdb/plan/rewrite/rolled_up_sets.hpp>
#include <phantomdb/plan/rewrite/split_conditions.hpp>
#include <phantomdb/plan/rewrite/split_row_tests.hpp>
#include <phantomdb/plan/rewrite/spread_constants.hpp>
#include <phantomdb/plan/rewrite/united_indexes.hpp>
#include <phantomdb/plan/rewrite/unnested_subqueries.hpp>
#include <phantomdb/plan/rewrite/verify.hpp>

#include <optional>
#include <string>

namespace phantomdb::plan {

namespace {

class query_optimizer {
public:
    query_optimizer(query::query_builder& query, array_view<table_facts> tables, optimizer_options const& options)
        : q_(query),
          tables_(tables),
          options_(options),
          most_nodes_(16 * (query.expressions.size() + query.relations.size()) + 10'000) {}

    plan run() {
        // Which rows a subquery locks is part of the result, so this does not depend on the setting.
        if (locks_below_filter()) condition_deriver(q_, tables_).run();
        if ((is_skipped("all") || is_skipped("push_conditions")) && locks_in_subquery() && compact(q_, most_nodes_))
            condition_pusher(q_, tables_).run(), compact(q_, most_nodes_);
        if (is_wide_union() && !is_skipped("all")) {
            is_tree_ = compact(q_, most_nodes_);
            apply<condition_pusher>("push_conditions");
            return planned(q_, options_.probe);
        }
        if (!is_worth_rewriting() || is_skipped("all")) return planned(q_, options_.probe);
        is_tree_ = compact(q_, most_nodes_);
        if (grouping_set_roller::has_grouping_sets(q_.view())) apply<grouping_set_roller>("roll_up_sets");
        apply<project_folder>("fold_projects");
        apply<condition_splitter>("split_conditions");
        apply<outer_join_simplifier>("simplify_outer_joins");
        apply<constant_spreader>("spread_constants");
        apply<condition_pusher>("push_conditions");
        if (std::ranges::count(q_.relations, relation_kind::common, &relation::kind) > 1)
            apply<common_table_filter>("push_conditions");
        apply<outer_join_simplifier>("simplify_outer_joins");  // conditions have reached joins below groups
        apply<index_end_reader>("read_index_ends");
        unite_indexes();
        auto const is_row_test = [&](expression const& e) { return is_row_membership(q_.view(), e); };
        if (std::ranges::any_of(q_.expressions, is_row_test)) apply<row_test_splitter>("unnest_subqueries");
        bool const is_nested = has_subqueries() || std::ranges::any_of(q_.relations, &relation::lateral);
        if (!is_tree_ || !is_nested || is_skipped("unnest_subqueries")) return planned(q_, options_.probe);
        std::optional<variant> shared = copy_common_tables();
        bool const joins_all = is_skipped("keep_cheap_subqueries");
        variant best = joins_all ? unnested({.joins = true}) : cheapest_variant();
        if (shared && !joins_all && shared->cost() < best.cost()) best = std::move(*shared);
        q_ = std::move(best.query);
        bool const has_joins = std::ranges::count(q_.relations, relation_kind::join, &relation::kind) > 2;
        return has_joins ? planned(q_, options_.probe) : std::move(best.operators);
    }

private:
    static constexpr std::size_t most_relations = 2000;  ///< rewrites take quadratic time in these
    static constexpr std::size_t join_pairs = 10'000, most_trials = 24;
    static constexpr std::int64_t planning_ns_per_relation = 10'000;

    struct variant {
        unnesting_choice choice;
        query::query_builder query;
        std::set<node> candidates{};
        plan operators{};

        std::int64_t cost() const { return operators.nodes[operators.root].cost; }
    };

    bool has_subqueries() const {
        return std::ranges::any_of(q_.expressions, [](expression const& e) { return e.relation != none; });
    }

    bool locks_in_subquery() const {
        auto const count = [&](relation_kind kind) { return std::ranges::count(q_.relations, kind, &relation::kind); };
        return count(relation_kind::lock_rows) > 0 && count(relation_kind::project) > 1 &&
               q_.relations.size() <= most_relations;
    }

    bool locks_below_filter() const {
        auto const is_lock = [](relation const& r) { return r.kind == relation_kind::lock_rows; };
        return locks_in_subquery() && std::ranges::any_of(q_.relations, [&](relation const& r) {
                   return r.kind == relation_kind::filter && has_relation(q_.view(), r.left, is_lock);
               });
    }

    /// Too large for all rewrites, but shallow, as a table with a thousand children is. Conditions still have to reach their indexes.
    bool is_wide_union() const {
        constexpr std::size_t most_depth = 64;
        if (q_.relations.size() <= most_relations) return false;
        std::vector<std::size_t> depths(q_.relations.size());
        for (std::size_t i = 0; i < depths.size(); ++i) {  // inputs come before what reads them
            for (node const input : {q_.relations[i].left, q_.relations[i].right}) {
                if (input != none) depths[i] = std::max(depths[i], depths[input] + 1);
            }
            if (depths[i] > most_depth) return false;
        }
        return std::ranges::count(q_.relations, relation_kind::set_operation, &relation::kind) > 0;
    }

    /// Most statements read or change one table, and are planned as they are.
    bool is_worth_rewriting() const {
        auto const count = [&](relation_kind kind) { return std::ranges::count(q_.relations, kind, &relation::kind); };
        if (q_.relations.size() > most_relations) return false;
        auto const is_having = [&](relation const& r) {
            return r.kind == relation_kind::filter && q_.relations[r.left].kind == relation_kind::aggregate;
        };
        auto const is_extreme = [](expression const& e) {
            return e.kind == expression_kind::aggregate &&
                   (signature_of(e.aggregate).name == "min" || signature_of(e.aggregate).name == "max");
        };
        return count(relation_kind::join) > 0 || std::ranges::any_of(q_.relations, is_having) ||
               std::ranges::any_of(q_.expressions, is_extreme) || count(relation_kind::project) > 1 ||
               has_subqueries() ||
               std::ranges::count(q_.expressions, expression_kind::logical_or, &expression::kind) > 0;
    }

    /// No name is a part of another.
    bool is_skipped(std::string_view name) const {
        return options_.skipped_rewrites.find(name) != std::string_view::npos;
    }

    template <class Rewrite>
    void apply(std::string_view name) {
        if (!is_tree_ || is_skipped(name)) return;
        Rewrite(q_, tables_).run();
        is_tree_ = compact(q_, most_nodes_);
        verify(q_, name);
    }

    static void verify(query::query_builder const& query, std::string_view rewrite) {
        common_tables_seen seen;
        if (!has_stray_column(query.view(), query.root, {}, seen)) return;
        throw error(errc::internal_error,
                    "the rewrite " + std::string(rewrite) + " has lost a column of this statement")
            .with_hint("SET phantomdb.skip_rewrites = '" + std::string(rewrite) +
                       "' runs it without. Please report it.");
    }

    /// Tries it for the first few ORs. Without `keep_cheap_subqueries` costs are not asked, so that tests reach it with small tables.
    void unite_indexes() {
        constexpr std::size_t most_ors = 4;
        if (!is_tree_ || is_skipped("split_conditions")) return;
        std::optional<std::int64_t> cost;
        auto const cost_of = [&](query::query_builder const& query) {
            plan const operators = planned(query);
            return operators.nodes[operators.root].cost;
        };
        for (std::size_t turn = 0; turn < most_ors; ++turn) {
            auto const candidates = index_uniter(q_, tables_).candidates();
            if (turn >= candidates.size()) return;
            bool const always = is_skipped("keep_cheap_subqueries");
            if (!cost) cost = cost_of(q_);
            if (!always && *cost < planning_ns_per_relation) return;
            query::query_builder united = q_;
            index_uniter(united, tables_).unite(candidates[turn]);
            if (!compact(united, most_nodes_)) return;
            verify(united, "split_conditions");
            if (std::int64_t const other = cost_of(united); always || other < *cost) {
                q_ = std::move(united);
                cost = other;
            }
        }
    }

    plan planned(query::query_builder const& query, join_probe* probe = nullptr) const {
        planner_options const options{.budget = join_pairs,
                                      .wanted_share = options_.wanted_share,
                                      .may_mirror = true,
                                      .probe = probe,
                                      .locks_lazily = true};
        return detail::presorted_planner(query.view(), tables_, options).make();
    }

    variant unnested(unnesting_choice choice) const {
        variant result{std::move(choice), q_};
        result.candidates = subquery_unnester(result.query, result.choice).run();
        if (!compact(result.query, most_nodes_)) result.query = q_;
        verify(result.query, "unnest_subqueries");
        result.operators = planned(result.query);
        return result;
    }

    /// Returns the query as it was, if it has changed: where no subquery is joined, a CTE is better computed once.
    std::optional<variant> copy_common_tables() {
        if (std::ranges::count(q_.relations, relation_kind::common, &relation::kind) == 0) return {};
        query::query_builder copy = q_;
        if (!common_table_copier(copy).run() || !compact(copy, most_nodes_) || copy.relations.size() > most_relations)
            return {};
        variant shared = unnested({});
        q_ = std::move(copy);
        return shared;
    }

    variant cheapest_variant() const {
        variant best = unnested({});
        std::set<node> candidates = best.candidates;
        std::size_t trials = 0;
        auto const try_choice = [&](unnesting_choice choice) {
            auto const spent = static_cast<std::int64_t>(++trials * q_.relations.size()) * planning_ns_per_relation;
            if (trials > most_trials || spent > best.cost()) return;
            variant other = unnested(std::move(choice));
            candidates.merge(other.candidates);
            if (other.cost() < best.cost()) best = std::move(other);
        };
        if (!candidates.empty()) try_choice({.joins = true});
        if (candidates.size() < 2) return best;
        for (node subquery : std::set<node>(candidates)) {
            unnesting_choice choice = best.choice;
            choice.exceptions.insert(subquery);
            try_choice(std::move(choice));
        }
        return best;
    }

    query::query_builder& q_;
    array_view<table_facts> tables_;
    optimizer_options const& options_;
    std::size_t most_nodes_;
    bool is_tree_ = false;
};

}  // namespace

plan optimize(query::query_builder& query, array_view<table_facts> tables, optimizer_options const& options) {
    add_rechecks(query);
    std::vector<table_facts> const adjusted = with_long_queues(query.view(), tables);
    if (!adjusted.empty()) tables = adjusted;
    return query_optimizer(query, tables, options).run();
}

}  // namespace phantomdb::plan
