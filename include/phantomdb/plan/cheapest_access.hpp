/// @file Defines `access_paths`, which prices each way into a table by what its statistics say.
#pragma once

#include <phantomdb/plan/access_path.hpp>
#include <phantomdb/plan/costs.hpp>
#include <phantomdb/plan/estimates.hpp>
#include <phantomdb/plan/index_conditions.hpp>
#include <phantomdb/plan/index_coverage.hpp>
#include <phantomdb/plan/key_tests.hpp>
#include <phantomdb/plan/search_access.hpp>

#include <optional>

namespace phantomdb::plan {

struct priced_access {
    access_choice choice;
    double cost = 0;  ///< nanoseconds, to the last row
};

/// The ways into one table under some conjuncts. Borrows its arguments.
class access_paths {
    // Clang evaluates a member template only if it is defined before its caller.
    /// Calls `consider` for each conjunct that lists values of the column after the equal prefix.
    template <class Consider>
    constexpr void for_each_list(index_match const& prefix, Consider const& consider) const {
        index_facts const& index = table_.indexes[prefix.choice.index];
        std::size_t const place = prefix.fixed.size();
        bool const is_last = place + 1 == index.columns.size();
        if (place == index.columns.size() || (index.hashed && !is_last)) return;
        for (node c : conjuncts_) {
            auto const list = as_alternatives(q, c, source_, unbound_, index.expressions);
            if (!list || list->column != index.columns[place]) continue;
            index_match match = prefix;
            match.choice.lower = match.choice.upper = {};
            match.choice.any_of = c;
            match.bounding.resize(place);
            match.bounding.push_back(c);
            match.decided = match.bounding;
            if (is_last && index.unique && match.choice.null_keys == 0) {
                match.choice.kind = index.primary ? access::primary_equal : access::index_equal;
                consider(match, list->count(), list->count());
            } else {
                consider(match, list->count(), estimates::rows_of(table_) * estimate_.share(source_, match.bounding));
            }
        }
    }

    /// Calls `consider` for each conjunct whose pattern bounds the column after the equal prefix.
    template <class Consider>
    constexpr void for_each_pattern(index_match const& prefix, Consider const& consider) const {
        for (pattern_test const& test : patterns_) {
            if (!continues_prefix(table_.indexes[prefix.choice.index], prefix, test)) continue;
            double const range =
                table_.values->prefix_share(q, static_cast<std::int16_t>(test.column), test.pattern, test.kind);
            if (range >= 1) continue;
            index_match const match = with_pattern(prefix, test);
            double const fixed = estimate_.share(source_, match.decided);
            double const narrow = lesser(estimate_.share(source_, match.bounding), fixed * narrow_range);
            consider(match, 1, estimates::rows_of(table_) * (range > 0 ? fixed * range : narrow));
        }
    }

    static constexpr double narrow_range = 0.02;

public:
    /// `unbound`: the sources whose columns are not known when the scan starts. The bounds of a join's lookup are plain comparisons and lists.
    constexpr access_paths(query_view const& query, estimates const& estimate, table_facts const& table, node source,
                           growing_array<node> const& conjuncts, source_set const& unbound, bool is_lookup,
                           index_coverage* coverage = nullptr)
        : q(query),
          estimate_(estimate),
          table_(table),
          source_(source),
          conjuncts_(conjuncts),
          unbound_(unbound),
          coverage_(coverage),
          takes_any_bound_(table.takes_any_bound && !is_lookup) {
        for (node c : conjuncts) {
            if (auto compared = as_comparison(q, c, source, unbound, takes_any_bound_, table.expressions))
                usable_.push_back(*compared);
            else if (table.has_run_time_scans) add_key_test(c);
        }
        for (node c : conjuncts) {
            if (takes_any_bound_ && q.expressions[c].kind == expression_kind::logical_or) add_bounds_of_or(c);
        }
    }

    /// The cheapest way whose rows come in `order`; there is always one for no order.
    constexpr std::optional<priced_access> cheapest(array_view<query::sort_key> order = {}) const {
        growing_array<index_match> matches;
        for (std::size_t i = 0; i < table_.indexes.size(); ++i) {
            if (!table_.indexes[i].search_keys.empty()) continue;
            if (table_.indexes[i].partial && !table_.expressions->covers(q, source_, i, conjuncts_)) continue;
            matches.push_back(match_index(q, table_, i, source_, usable_, true));
            // One row by its key needs no statistics, and stays right however the table grows.
            if (matches.back().whole) return priced(matches.back(), 1, 1);
        }
        double const total = estimates::rows_of(table_);
        priced_access best = priced({}, 1, total);
        bool has_best = order.empty();
        for (std::size_t i = 0; has_best && i < table_.indexes.size(); ++i) {
            if (auto const copy = columnar_path(i, total); copy && copy->cost < best.cost) best = *copy;
        }
        auto const consider = [&](index_match const& match, double seeks, double visited) {
            index_facts const& way = table_.indexes[match.choice.index];
            if (way.partial) visited = lesser(visited, way.entries);
            priced_access const candidate = priced(match, seeks, larger(visited, 1));
            if (!has_best || candidate.cost <= best.cost) best = candidate;
            has_best = true;
        };
        for (std::size_t i = 0; !table_.paths.empty() && i < matches.size(); ++i) {
            auto const match = path_match(static_cast<std::size_t>(matches[i].choice.index), order);
            if (!match) continue;
            // The plan serves all values of its shape: a common one must not make the rare ones scan.
            if (best.choice.index == none) has_best = false;
            consider(*match, 1, match->whole ? 1 : total * estimate_.share(source_, match->bounding));
        }
        for (index_match& match : matches) {
            index_facts const& index = table_.indexes[match.choice.index];
            if (table_.takes_any_bound && order.empty()) for_each_list(match, consider);
            if (index.hashed && match.fixed.size() < index.columns.size()) continue;
            auto const reverse = order_of_index(q, with_row_key(table_, index, match.choice.null_keys != 0), source_,
                                                order, match.fixed);
            if (!reverse) continue;
            match.choice.reverse = *reverse;
            for_each_pattern(match, consider);
            if (match.bounding.empty() && order.empty() && !(index.partial && takes_any_bound_)) continue;
            match.choice.skips_nulls = table_.takes_any_bound && refuses_nulls(index, match);
            if (match.bounding.empty() && index.primary) match.choice.kind = access::full;
            consider(match, 1, total * estimate_.share(source_, match.bounding));
        }
        for (std::size_t i = 0; i < table_.indexes.size(); ++i) {
            if (table_.indexes[i].search_keys.empty()) continue;
            auto const candidate = search_path(i, order);
            if (!candidate) continue;
            // As with paths, a common operand must not make the rare ones scan the table.
            if (!has_best || best.choice.kind == access::full || candidate->cost <= best.cost) best = *candidate;
            has_best = true;
        }
        if (!has_best) return std::nullopt;
        if (!best.choice.residual.empty() ||
            (best.choice.is_index_only && table_.indexes[best.choice.index].partial && !is_search(best.choice.kind))) {
            best.choice.rows = larger(lesser(total * estimate_.share(source_, conjuncts_), best.choice.visited), 1);
        }
        return best;
    }

private:
    /// Typed plans get their columnar indexes afterwards. A lookup needs rows, and so do the nodes that hold shards.
    constexpr std::optional<priced_access> columnar_path(std::size_t ordinal, double rows) const {
        if (!table_.indexes[ordinal].is_columnar || !table_.has_run_time_scans || !takes_any_bound_ ||
            table_.distance > 0)
            return std::nullopt;
        index_match whole;
        whole.choice.index = static_cast<node>(ordinal);
        priced_access const path = priced(whole, 1, rows);
        return path.choice.is_index_only ? std::optional(path) : std::nullopt;
    }

    constexpr std::optional<priced_access> search_path(std::size_t ordinal, array_view<query::sort_key> order) const {
        if (table_.is_partitioned && !order.empty() && !table_.indexes[ordinal].is_vector) return std::nullopt;
        auto match = match_search(q, table_, ordinal, source_, conjuncts_, unbound_, takes_any_bound_, order);
        if (node const scan = q.sources[source_].relation;
            match && scan != none && query::is_secured_scan(q.relations[scan])) {
            // The index must call no operator on a hidden row, because an error would tell of it. Only scores cannot fail.
            match->decided.clear();
            if (match->choice.kind == access::nearest) {
                if (q.expressions[order[0].expression].function != function_id::bm25_score) return std::nullopt;
                match = match_search(q, table_, ordinal, source_, {}, unbound_, takes_any_bound_, order);
            }
        }
        if (!match || (table_.expressions != nullptr && !table_.expressions->covers(q, source_, ordinal, conjuncts_)))
            return std::nullopt;
        constexpr double joined_selectivity = 0.001;  // The operands of a lookup are not known yet.
        double selectivity = estimate_.share(source_, match->bounding);
        for (node const c : match->bounding) {
            if (!uses(q, c).within(source_set(source_)) || has_subquery(q, c))
                selectivity = lesser(selectivity, joined_selectivity);
        }
        return priced(*match, 2 * searched_prefixes(match->choice),
                      larger(estimates::rows_of(table_) * selectivity, 1));
    }

    /// A search is repeated for each value of the prefix columns that it does not test.
    constexpr double searched_prefixes(access_choice const& scan) const {
        constexpr double unknown_values = 10;
        double count = 1;
        node position = 0;
        for (search_key_facts const& key : table_.indexes[scan.index].search_keys) {
            bool is_open = key.is_prefix;
            for (std::size_t i = 0; i < step_count(scan.search); ++i) {
                search_step const step = step_at(scan.search, i);
                if (step.what == search_step::test && step.key == position) is_open = false;
            }
            ++position;
            if (!is_open) continue;
            double const values =
                table_.values != nullptr ? table_.values->distinct(static_cast<std::int16_t>(key.column)) : 0;
            count *= values >= 1 ? values : unknown_values;
        }
        return lesser(count, larger(estimates::rows_of(table_), 1));
    }

    constexpr std::optional<index_match> path_match(std::size_t ordinal, array_view<query::sort_key> order) const {
        index_match match = match_paths(q, table_, ordinal, source_, conjuncts_, unbound_, usable_);
        if (match.bounding.empty()) return std::nullopt;
        if (order.empty()) return match;
        auto const reverse =
            order_of_paths(q, with_row_key(table_, table_.indexes[ordinal]), source_, order, match.fixed);
        if (!reverse || match.choice.kind == access::path_list || table_.is_partitioned) return std::nullopt;
        match.choice.kind = access::ordered_path_range;
        match.choice.reverse = *reverse;
        return match;
    }

    constexpr void add_key_test(node conjunct) {
        if (auto const test = as_null_test(q, table_, conjunct, source_)) usable_.push_back(*test);
        if (table_.values == nullptr) return;
        if (auto const test = as_pattern_test(q, table_, conjunct, source_, unbound_)) patterns_.push_back(*test);
    }

    /// The cost of getting from an entry to its columns. The first rows of an index-only scan count almost as fetched
    /// ones, so that a small table is still read in the order of its rows.
    static constexpr double cost_per_entry(access_choice const& choice) {
        constexpr double first_rows = 32, discount = 0.99;
        if (!choice.is_index_only || is_search(choice.kind)) return costs::fetched_row;
        double const decoding = choice.read_columns.empty() ? 0 : costs::decoded_entry;
        return larger(decoding, costs::fetched_row * lesser(first_rows / choice.visited, discount));
    }

    constexpr void add_bounds_of_or(node conjunct) {
        std::size_t const before = usable_.size();
        add_implied(q, conjunct, source_, unbound_, usable_);
        for (std::size_t i = before; i < usable_.size(); ++i) usable_[i].conjunct = conjunct;
    }

    /// Whether the column after the equal prefix may hold nulls that no wanted row has.
    constexpr bool refuses_nulls(index_facts const& index, index_match const& match) const {
        if (match.fixed.size() == index.columns.size()) return false;
        node const column = index.columns[match.fixed.size()];
        if (!is_nullable_key(q, source_, column)) return false;
        for (node c : conjuncts_) {
            if (q.expressions[c].kind != expression_kind::is_not_null) continue;
            expression const& e = q.expressions[without_relabels(q, q.lists[q.expressions[c].arguments.first])];
            if (e.kind == expression_kind::column && e.source == source_ && e.column == column) return true;
        }
        return match.bounding.size() > match.fixed.size();
    }

    constexpr priced_access priced(index_match const& match, double seeks, double visited) const {
        priced_access path{match.choice, 0};
        for (node c : conjuncts_) {
            // An OR says more than the bounds it gave.
            bool const is_wider = q.expressions[c].kind == expression_kind::logical_or && c != match.choice.any_of;
            if ((is_wider && !is_search(match.choice.kind)) || !contains(match.decided, c))
                path.choice.residual.push_back(c);
        }
        path.choice.rows = path.choice.visited = visited;
        auto const tests = static_cast<double>(path.choice.residual.size());
        double each = costs::scanned_row + costs::condition * tests, seek = costs::seek;
        if (match.choice.index != none) {
            index_facts const& index = table_.indexes[match.choice.index];
            if (table_.has_run_time_scans && coverage_ != nullptr)
                coverage_->apply(table_, source_, conjuncts_, path.choice);
            if (!index.primary) each += cost_per_entry(path.choice);
            if (index.hashed) seeks *= 0.9;
        }
        bool const reads_table = match.choice.index == none || table_.indexes[match.choice.index].primary;
        if (reads_table ? table_.is_columnar : table_.indexes[match.choice.index].is_columnar) {
            each = costs::scanned_column_row + costs::column_condition * tests;
            seek = costs::assembled_row;
        } else if (table_.is_columnar && !path.choice.is_index_only) {
            each += costs::assembled_row;
        }
        path.cost = seeks * seek + visited * each;
        return path;
    }

    query_view const& q;
    estimates const& estimate_;
    table_facts const& table_;
    node source_;
    growing_array<node> const& conjuncts_;
    source_set const& unbound_;
    index_coverage* coverage_;
    bool takes_any_bound_;
    growing_array<pattern_test> patterns_;
    growing_array<column_comparison> usable_;
};

}  // namespace phantomdb::plan
