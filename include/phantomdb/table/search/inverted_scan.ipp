/// @file Finds the rows that satisfy the predicates of a search.
///
/// 1. Tests of scalar prefix columns narrow the entries.
/// 2. If one test of a column with entries remains, or bounds on one scalar, its rows stream in the order of the entries.
/// 3. Otherwise each conjunct becomes a sorted stream, and the streams are intersected.
/// 4. Conjuncts that the keys did not decide are rechecked. If the keys decide nothing, the table is scanned.
#pragma once

#include <phantomdb/table/search/candidates.hpp>
#include <phantomdb/table/search/inverted_scan.hpp>
#include <phantomdb/table/search/row_fetcher.hpp>

#include <boost/unordered/unordered_flat_set.hpp>

namespace phantomdb::exec {

namespace {

class match_finder {
public:
    explicit match_finder(search_predicates& predicates) : predicates_(predicates), entries_(predicates) {
        std::vector<plan::search_step const*> scalars, others;
        for (auto const* conjunct : predicates.conjuncts())
            (has_storage(*conjunct, search::key_storage::scalar) ? scalars : others).push_back(conjunct);
        bool are_scalars_exact = true;
        for (auto const* test : scalars) are_scalars_exact &= entries_.narrow(*test);
        bool streams = choose_ranges(others);
        if (!streams) intersect(others);
        if (!streams && !sorted_rows && !scalars.empty()) streams = choose_ranges({});
        if (!streams || !are_scalars_exact) rechecks.insert(rechecks.end(), scalars.begin(), scalars.end());
        scans_table = !streams && !sorted_rows;
    }

    /// Visits each candidate once, unless `scans_table`. Returns false as soon as `visit` does.
    template <class Visit>
    bool each_candidate(Visit const& visit) {
        if (sorted_rows) {
            for (; sorted_rows->is_valid(); sorted_rows->next()) {
                if (!visit(sorted_rows->row(), true)) return false;
            }
            return true;
        }
        boost::unordered_flat_set<std::uint64_t> short_rows;
        boost::unordered_flat_set<std::string> long_rows;
        return entries_.each_row(column_, std::move(ranges_), [&](std::string_view bytes, bool is_certain) {
            auto const row = postings::row_id::of(bytes);
            bool const is_new =
                row.tail().empty() ? short_rows.insert(row.head).second : long_rows.emplace(bytes).second;
            return !is_new || visit(row, is_certain);
        });
    }

    postings::any_cursor sorted_rows;
    std::vector<plan::search_step const*> rechecks;
    bool scans_table = false;

private:
    using conjunct_list = std::span<plan::search_step const* const>;

    bool has_storage(plan::search_step const& step, search::key_storage storage) const {
        return search_predicates::is_test(step) && predicates_.column_of(step).storage == storage;
    }

    /// Returns whether ranges of one column's entries cover all these conjuncts.
    bool choose_ranges(conjunct_list conjuncts) {
        auto const& columns = predicates_.index.columns;
        auto const first = std::ranges::find(columns, search::key_storage::entries, &search_column::storage);
        if (first == columns.end()) return false;
        column_ = static_cast<std::size_t>(conjuncts.empty() ? first - columns.begin() : conjuncts[0]->key);
        if (conjuncts.size() > 1 && columns[column_].keys->storage != search::key_storage::scalar) return false;
        ranges_.assign(1, {});
        bool is_exact = true;
        for (auto const* test : conjuncts) {
            if (!has_storage(*test, search::key_storage::entries) || test->key != conjuncts[0]->key) return false;
            std::vector<field_range> ranges;
            if (!candidate_finder::list_ranges(predicates_.query_of(*test), ranges)) return false;
            is_exact &= std::ranges::all_of(ranges, &field_range::is_exact);
            if (conjuncts.size() == 1) ranges_ = std::move(ranges);
            else if (ranges.size() == 1 && !ranges[0].accepts) ranges_[0].intersect(ranges[0]);
            else return false;
        }
        if (!is_exact) rechecks.assign(conjuncts.begin(), conjuncts.end());
        return true;
    }

    void intersect(conjunct_list conjuncts) {
        candidate_finder finder(predicates_, entries_);
        std::vector<postings::any_cursor> inputs;
        for (auto const* conjunct : conjuncts) {
            candidates input = finder.of(*conjunct);
            if (!input.is_exact) rechecks.push_back(conjunct);
            if (input.rows) inputs.push_back(std::move(input.rows));
        }
        if (!inputs.empty()) sorted_rows = rows_in_all(std::move(inputs));
    }

    search_predicates& predicates_;
    entry_scan entries_;
    std::size_t column_ = 0;
    std::vector<field_range> ranges_;
};

}  // namespace

flow_signal read_matches(search_predicates& predicates, search_request const& request, stored_row_sink sink) {
    match_finder finder(predicates);
    row_fetcher rows(predicates, sink, request.needs_rows);
    if (!request.rechecks) finder.rechecks.clear();
    for (auto const* conjunct : finder.rechecks) rows.recheck(conjunct);
    auto const add = [&](postings::row_id const& row, bool is_certain) {
        if (!is_certain && request.rechecks) rows.recheck_all();
        return rows.add(row);
    };
    // The planner relies on the predicate of a partial index, which the rechecks would have tested.
    auto const is_indexed = [&](storage::slice const& row) { return request.rechecks || predicates.load(row.value); };
    bool const is_complete =
        finder.scans_table ? rows.scan_table(is_indexed) : finder.each_candidate(add) && rows.flush();
    return is_complete ? flow_signal::more : flow_signal::stop;
}

std::optional<double> estimate_matches(search_predicates& predicates) {
    constexpr double enough = 1000;
    match_finder finder(predicates);
    if (finder.scans_table) return std::nullopt;
    double count = 0;
    if (finder.each_candidate([&](postings::row_id const&, bool) { return ++count < enough; })) return count;
    if (!finder.sorted_rows) return std::nullopt;
    schema::object_id const table = predicates.target.layout.table->id;
    std::string reached = storage::object_prefix(table);
    finder.sorted_rows->row().append_to(reached);
    auto const rows_before = [&](std::string const& end) {
        return std::max(count,
                        static_cast<double>(predicates.source.view.estimate(storage::object_prefix(table), end)));
    };
    return count * rows_before(storage::object_end(table)) / rows_before(reached);
}

}  // namespace phantomdb::exec
