#pragma once

#include <phantomdb/exec/parallel/pipelines.hpp>
#include <phantomdb/plan/fragments.hpp>
#include <phantomdb/plan/side_effects.hpp>

#include <algorithm>
#include <optional>

namespace phantomdb::exec {

namespace {

class pipeline_finder {
public:
    using node = query::node;
    using pipeline = plan::pipeline;
    using enum plan::operator_kind;

    pipeline_finder(query::query_view query, plan::plan_view plan, std::vector<table_binding> const& tables,
                    bool is_forced)
        : q_(query), plan_(plan), tables_(tables), is_forced_(is_forced) {}

    std::vector<pipeline> run() {
        for (plan::plan_node const& p : plan_.nodes) {  // An operator comes after its inputs.
            plan::source_set sources;
            for (node const input : {p.left, p.right}) {
                if (input != query::none) sources.add(sources_[input]);
            }
            if (p.relation != query::none && q_.relations[p.relation].source != query::none)
                sources.add(q_.relations[p.relation].source);
            sources_.push_back(std::move(sources));
            streams_.push_back(stream_of(static_cast<node>(streams_.size())));
        }
        std::vector<node> open{plan_.root};
        for (plan::subplan const& other : plan_.subplans) open.push_back(other.root);
        std::vector<pipeline> pipelines;
        while (!open.empty()) {
            node const number = open.back();
            open.pop_back();
            if (auto whole = pipeline_at(number)) {
                for (node const step : whole->operators) {
                    if (plan_.nodes[step].kind == hash_join) open.push_back(plan_.nodes[step].right);
                }
                pipelines.push_back(*std::move(whole));
                continue;
            }
            plan::plan_node const& p = plan_.nodes[number];
            if (p.left != query::none) open.push_back(p.left);
            if (p.right != query::none && p.kind != lookup_join) open.push_back(p.right);
        }
        std::ranges::sort(pipelines, {}, &pipeline::root);
        return pipelines;
    }

private:
    static constexpr std::size_t most_operators = 100;

    /// An operator that can be the root of a pipeline of rows.
    struct stream {
        node driver;
        bool drops_or_joins;  ///< Otherwise copying the rows to the leader would cost as much as reading them.
        bool is_clustered = false;
        std::size_t operators = 1;
    };

    std::optional<pipeline> pipeline_at(node number) const {
        plan::plan_node const& p = plan_.nodes[number];
        if (auto const& own = streams_[number]) {
            if (!own->drops_or_joins && !is_forced_) return std::nullopt;
            return pipeline_of(pipeline::kind::rows, number, *own);
        }
        if (p.left == query::none || !streams_[p.left] || p.left_keys.count != 0) return std::nullopt;
        bool const is_bounded_sort = p.kind == sort && p.bound != query::none;
        if (!(is_bounded_sort || (p.kind == aggregate && is_mergeable(p) && has_few_groups(p))) ||
            !plan::has_portable_expressions(q_, plan_, number, sources_[p.left]))
            return std::nullopt;
        return pipeline_of(is_bounded_sort ? pipeline::kind::first_rows : pipeline::kind::partial_groups, number,
                           *streams_[p.left]);
    }

    pipeline pipeline_of(pipeline::kind form, node root, stream const& input) const {
        pipeline whole{form, {root}, input.is_clustered};
        while (whole.driver() != input.driver) whole.operators.push_back(plan_.nodes[whole.driver()].left);
        return whole;
    }

    std::optional<stream> stream_of(node number) const {
        plan::plan_node const& p = plan_.nodes[number];
        std::optional<stream> result;
        if (p.kind == table_scan && can_drive(p)) result = stream{number, p.filter.count != 0};
        if (p.left != query::none && streams_[p.left] && continues(p, *streams_[p.left])) {
            result = streams_[p.left];
            result->drops_or_joins |= p.kind != project;
            result->is_clustered |= p.kind == aggregate;
        }
        if (!result || ++result->operators > most_operators) return std::nullopt;
        bool const is_portable =
            plan::has_portable_expressions(q_, plan_, number, sources_[number]) &&
            (p.kind != lookup_join || plan::has_portable_expressions(q_, plan_, p.right, sources_[number]));
        return is_portable ? result : std::nullopt;
    }

    table_binding const& table_of(plan::plan_node const& scan) const {
        return tables_[q_.relations[scan.relation].table];
    }
    bool is_stored(plan::plan_node const& scan) const { return !table_of(scan).produce && !table_of(scan).partitions; }

    bool can_drive(plan::plan_node const& scan) const {
        constexpr std::int64_t least_cost_ns = 400'000;
        return (scan.access == plan::access::full || scan.access == plan::access::primary_range) && !scan.reverse &&
               scan.any_of == query::none && is_stored(scan) && (is_forced_ || scan.cost >= least_cost_ns);
    }

    bool continues(plan::plan_node const& p, stream const& input) const {
        bool const has_domain = p.relation != query::none && q_.relations[p.relation].detail != query::none;
        switch (p.kind) {
            case filter:
            case project: return true;
            case hash_join: return !has_domain;
            case lookup_join: return is_stored(plan_.nodes[p.right]) && !plan::uses_method(plan_.nodes[p.right].access);
            case aggregate: return is_mergeable(p) && groups_by_first_key(p, plan_.nodes[input.driver]);
            default: return false;
        }
    }

    /// Returns whether each group of a presorted aggregate has one value of the scan's first key column.
    bool groups_by_first_key(plan::plan_node const& grouping, plan::plan_node const& scan) const {
        auto const& key = table_of(scan).layout->row_key;
        if (grouping.left_keys.count == 0 || key.empty() || physical_of(key.front().type) != physical::integer)
            return false;
        query::expression const& first = q_.expressions[plan_.list(grouping.left_keys)[0]];
        return first.kind == query::expression_kind::column && first.source == q_.relations[scan.relation].source &&
               first.column == key.front().column;
    }

    bool is_mergeable(plan::plan_node const& grouping) const {
        return std::ranges::all_of(q_.list(q_.relations[grouping.relation].aggregates),
                                   [&](node call) { return plan::is_mergeable(q_.expressions[call]); });
    }

    /// The leader merges the groups of every morsel. With many groups, it is faster at aggregating the rows itself.
    bool has_few_groups(plan::plan_node const& grouping) const {
        constexpr std::int64_t few = 1000, least_rows_per_group = 64;
        return grouping.rows <= std::max(few, plan_.nodes[grouping.left].rows / least_rows_per_group);
    }

    query::query_view q_;
    plan::plan_view plan_;
    std::vector<table_binding> const& tables_;
    bool is_forced_;
    std::vector<plan::source_set> sources_;  // These two have an element for each operator.
    std::vector<std::optional<stream>> streams_;
};

}  // namespace

std::vector<plan::pipeline> find_pipelines(query::query_view query, plan::plan_view plan,
                                           std::vector<table_binding> const& tables, bool is_forced) {
    auto const locks_rows = [](query::relation const& r) { return query::has_recheck(r); };
    if (std::ranges::any_of(query.relations, locks_rows) || plan::has_side_effects(query)) return {};
    return pipeline_finder(query, plan, tables, is_forced).run();
}

}  // namespace phantomdb::exec
