/// @file Defines what sql/estimation/join_sampler.hpp declares.
#pragma once

#include <phantomdb/plan/rewrite/properties.hpp>
#include <phantomdb/sql/estimation/join_sampler.hpp>
#include <phantomdb/sql/estimation/sampled_leaf.hpp>
#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/table/writer.hpp>

#include <cmath>
#include <random>

namespace phantomdb::sql {

namespace {

/// Steps 2 and 3.
class sample_joiner {
public:
    /// `leaves` has those that can be sampled.
    sample_joiner(std::map<std::size_t, sampled_leaf>& leaves, std::size_t classes, double& spent, double budget,
                  sampling_deadline deadline)
        : leaves_(leaves), width_(classes), spent_(spent), budget_(budget), deadline_(deadline) {}

    growing_array<plan::measured_join> run() {
        std::vector<joined_sample> level;
        joined_sample const nothing{.values = std::vector<join_value const*>(width_)};
        for (auto const& [number, leaf] : leaves_) {
            level.push_back(drawn(nothing, number, {{0, &leaf.loaded()}}, 1));
            level.back().passed_rows = 0;
        }
        growing_array<plan::measured_join> measures;
        for (std::size_t size = 1; !level.empty(); ++size) {
            for (joined_sample const& sample : level) measures.push_back(sample.measure());
            std::erase_if(level, [](joined_sample const& sample) { return sample.hits == 0 && !sample.is_exact(); });
            std::ranges::sort(level, {},
                              [](joined_sample const& s) { return std::tuple(s.passed_rows, s.rows, s.set); });
            if (level.size() > widest_beam) level.resize(widest_beam);
            // The first joins cost most, as they find the partners that later ones use again.
            level = next_level(level, spent_ + (budget_ - spent_) / (size + 2 < leaves_.size() ? 2 : 1));
        }
        return measures;
    }

private:
    static constexpr std::size_t widest_beam = 24;  ///< sets of one size that are extended
    static constexpr std::size_t sample_rows = 1000, looked_up_rows = 200, few_rows = 16;
    static constexpr std::size_t entries_per_join = 4000,
                                 least_entries = 200;  ///< of an index; the latter for each value
    static constexpr double enough_hits = 100;

    struct joined_sample {
        plan::leaf_set set = 0;
        class_set classes = 0;
        std::vector<join_value const*> values{};  ///< joined rows, one after the other
        double rows = 1;
        double hits = 1;         ///< rows that were seen
        double coarseness = 1;   ///< how many rows each of these stands for
        double passed_rows = 0;  ///< of all joins on the best way to this one

        bool is_exact() const { return coarseness <= 1; }
        plan::measured_join measure() const {
            if (is_exact()) return {set, rows, rows};
            double const doubt = 1 + 1 / std::sqrt(std::max(hits, 1.0));
            return hits == 0 ? plan::measured_join{set, coarseness / 2, coarseness}
                             : plan::measured_join{set, rows / doubt, rows * doubt};
        }
    };
    struct row_partners {
        std::size_t row;
        sampled_leaf::partners const* partners;
    };

    std::vector<joined_sample> next_level(std::vector<joined_sample> const& level, double allowance) {
        std::map<plan::leaf_set, joined_sample> larger;
        for (joined_sample const& sample : level) {
            for (auto const& [number, leaf] : leaves_) {
                if (spent_ > 2 * budget_ || deadline_.has_passed()) break;
                if ((sample.set & plan::only(number)) != 0 || (sample.classes & leaf.classes()) == 0) continue;
                bool const is_dear = sample.values.size() / width_ >
                                     (leaf.looks_up(sample.classes & leaf.classes()) ? few_rows : looked_up_rows);
                if (spent_ > allowance && is_dear && &sample != &level.front()) continue;
                auto const [place, is_new] = larger.try_emplace(sample.set | plan::only(number));
                joined_sample& best = place->second;
                if (!is_new && (best.is_exact() || best.hits >= enough_hits)) continue;
                joined_sample other = extended(sample, number);
                other.passed_rows = other.rows + (is_new ? sample.passed_rows : best.passed_rows - best.rows);
                if (is_new || other.coarseness < best.coarseness) best = std::move(other);
            }
        }
        std::vector<joined_sample> next;
        for (auto& entry : larger) next.push_back(std::move(entry.second));
        return next;
    }

    joined_sample extended(joined_sample const& sample, std::size_t number) {
        check_cancelled();
        sampled_leaf& leaf = leaves_.at(number);
        class_set const shared = sample.classes & leaf.classes();
        std::size_t const size = sample.values.size() / width_;
        std::size_t const asked = leaf.looks_up(shared) ? std::min(size, looked_up_rows) : size;
        std::vector<row_partners> found;
        for (std::size_t i = 0; i < asked; ++i) {
            std::size_t const row = i * size / asked;
            found.push_back({row, &leaf.partners_of(&sample.values[row * width_], shared,
                                                    std::max(entries_per_join / asked, least_entries))});
        }
        return drawn(sample, number, found, asked == 0 ? 1 : sample.rows / static_cast<double>(asked));
    }

    /// A sample of the pairs of rows, each of which stands for `weight` rows, and their partners in a leaf.
    joined_sample drawn(joined_sample const& left, std::size_t number, std::vector<row_partners> const& found,
                        double weight) {
        sampled_leaf const& leaf = leaves_.at(number);
        joined_sample sample{left.set | plan::only(number), left.classes | leaf.classes(), {}, 0, 0};
        double pairs = 0, weights = 0;
        for (row_partners const& one : found) {
            sample.hits += static_cast<double>(one.partners->rows.size());
            pairs += static_cast<double>(one.partners->rows.size()) * one.partners->weight;
            weights += one.partners->weight;
        }
        sample.rows = pairs * weight;
        if (!found.empty()) sample.coarseness = weight * weights / static_cast<double>(found.size());
        // One pair from each of equal stretches.
        double const count = std::min(sample.hits, static_cast<double>(sample_rows));
        sample.values.reserve(static_cast<std::size_t>(count) * width_);
        double taken = 0, passed = 0;
        auto const next_place = [&] {
            return (taken + static_cast<double>(random_() % 1000) / 1024 + 0.01) * pairs / count;
        };
        double place = count == 0 ? 0 : next_place();
        for (auto const& [row, partners] : found) {
            double const end = passed + static_cast<double>(partners->rows.size()) * partners->weight;
            for (; place < end; ++taken, place = next_place()) {
                joined_row const from = &left.values[row * width_];
                sample.values.insert(sample.values.end(), from, from + width_);
                auto const nth =
                    std::min(static_cast<std::size_t>((place - passed) / partners->weight), partners->rows.size() - 1);
                leaf.fill(partners->rows[nth], &sample.values[sample.values.size() - width_]);
            }
            passed = end;
        }
        spent_ += count * plan::costs::joined_row;
        if (!left.is_exact()) sample.hits = std::min(sample.hits, left.hits);
        return sample;
    }

    std::map<std::size_t, sampled_leaf>& leaves_;
    std::size_t width_;
    double& spent_;
    double budget_;
    sampling_deadline deadline_;
    std::minstd_rand random_;
};

/// The class of each column of the graph, numbered from 0.
std::vector<std::size_t> classes_of_columns(plan::join_graph const& graph) {
    plan::equal_columns equal(graph.columns.size());
    for (plan::join_edge const& edge : graph.edges) {
        if (edge.columns[0] != query::none) equal.unite(edge.columns[0], edge.columns[1]);
    }
    std::map<query::node, std::size_t> numbers;
    std::vector<std::size_t> classes;
    for (query::node c = 0; c < static_cast<query::node>(graph.columns.size()); ++c) {
        classes.push_back(numbers.try_emplace(equal.root(c), numbers.size()).first->second);
    }
    return classes;
}

/// Whether a leaf is a table whose rows can be told now.
bool is_samplable(query::query_view const& q, plan::join_leaf const& leaf) {
    auto const is_own = [&](query::node c) { return plan::is_movable(q, c) && plan::uses(q, c).within(leaf.sources); };
    return leaf.kind == query::join_kind::inner && q.relations[leaf.relation].kind == query::relation_kind::table &&
           std::ranges::all_of(leaf.filters, is_own);
}

}  // namespace

growing_array<plan::measured_join> join_sampler::measure(query::query_view const& q, plan::join_graph const& graph,
                                                         plan::plan_view plans, array_view<query::node> scans,
                                                         double cost) {
    // A plan is kept for many runs, and the cost of many joins is mostly far above its estimate.
    double const budget = std::min(budget_ns_, cost * std::pow(2.0, static_cast<double>(scans.size()) - 2));
    constexpr double least_budget = 1e6, most_loaded_rows = 50'000;
    session_core& session = planning_.session;
    std::vector<std::size_t> const classes = classes_of_columns(graph);
    if (budget < least_budget || classes.empty() || std::ranges::max(classes) >= 64) return {};
    if (!session.transaction() || planning_.parameters.size() < q.parameters.size()) {
        planning_.assumptions.is_provisional = true;
        return {};
    }
    double spent = 0;
    sampling_deadline const deadline(session.settings.active().statement_timeout_ms);
    growing_array<plan::measured_join> measures;
    try {
        exec::plan_compiler compiler(q, plans, tables_);
        arena memory;
        exec::table_writer writer(session.writing());
        exec::sql_view const committed(session.transaction()->view().base(), {}, nullptr);
        exec::statement_state state{*session.transaction(), committed, writer, planning_.parameters, {}, {}, {}};
        state.execution = 1;
        exec::dynamic_context context{state, session.call(memory)};
        std::map<std::size_t, sampled_leaf> leaves;
        for (std::size_t i = 0; i < scans.size(); ++i) {
            if (deadline.has_passed()) return {};
            query::relation const& table = q.relations[graph.leaves[i].relation];
            if (!is_samplable(q, graph.leaves[i]) || tables_[table.table].produce || tables_[table.table].partitions)
                continue;
            schema::table_layout const& layout = *tables_[table.table].layout;
            exec::compiled scan = compiler.compile(scans[i]);
            std::vector<std::size_t> ordinals;
            std::vector<std::int16_t> read;
            for (auto const& [source, column] : scan.layout.columns) {
                ordinals.push_back(static_cast<std::size_t>(column));
                if (column < q.sources[source].columns.count) read.push_back(static_cast<std::int16_t>(column));
            }
            if (!committed_rows(session, layout.table->id) || !may_see_values(session, layout.table->id, read))
                continue;
            std::vector<sampled_leaf::key_column> keys;
            for (std::size_t c = 0; c < classes.size(); ++c) {
                query::expression const& column = q.expressions[graph.columns[c]];
                int const position = scan.layout.position(column.source, column.column);
                if (position >= 0) keys.push_back({column.column, static_cast<std::size_t>(position), classes[c]});
            }
            std::vector<exec::any_expression> filters;
            for (query::node c : graph.leaves[i].filters) filters.push_back(compiler.expression(c, scan.layout));
            sampled_leaf& leaf =
                leaves
                    .try_emplace(i, context, layout, std::move(keys), exec::stored_chunks(ordinals, scan.layout.types),
                                 exec::conjunction(std::move(filters)), spent)
                    .first->second;
            auto const rows = static_cast<double>(plans.nodes[scans[i]].rows),
                       reading = static_cast<double>(plans.nodes[scans[i]].cost);
            bool const is_cheap =
                rows < most_loaded_rows && reading + rows * plan::costs::hashed_row < (budget - spent) / 4;
            if (is_cheap) spent += reading;
            if (is_cheap && leaf.load(scan.run, static_cast<std::size_t>(most_loaded_rows))) continue;
            leaf.load(session.shared.statistics->of(session, layout, committed)->kept);
        }
        measures = sample_joiner(leaves, std::ranges::max(classes) + 1, spent, budget, deadline).run();
    } catch (error const& failure) {
        if (failure.code.view().starts_with("57")) throw;  // cancelled, or shutting down
    }
    budget_ns_ -= spent;
    return measures;
}

}  // namespace phantomdb::sql
