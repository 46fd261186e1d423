/// @file Defines `candidate_finder`, which turns steps and key queries into sorted streams of rows.
#pragma once

#include <phantomdb/env/stack_left.hpp>
#include <phantomdb/table/postings/row_cursor.hpp>
#include <phantomdb/table/search/entry_scan.hpp>

namespace phantomdb::exec {

struct candidates {
    postings::any_cursor rows;  ///< It is null if every row of the table is a candidate.
    bool is_exact = false;
};

/// Borrows its arguments, as do the cursors that it returns.
class candidate_finder {
public:
    using kind = search::key_query::kind;

    candidate_finder(search_predicates& predicates, entry_scan const& entries)
        : predicates_(predicates), entries_(entries) {}

    candidates of(plan::search_step const& step) {
        if (search_predicates::is_test(step)) return of(static_cast<std::size_t>(step.key), predicates_.query_of(step));
        auto const children = search_predicates::children(step);
        auto const child = [&](std::size_t i) { return of(*children[i]); };
        return step.what == plan::search_step::all_of ? in_all(children.size(), child)
                                                      : in_at_least(1, children.size(), child);
    }

    candidates of(std::size_t column, search::key_query const& query) {
        if (stack_left() < std::size_t{64} << 10) raise(errc::statement_too_complex, "stack depth limit exceeded");
        auto const child = [&](std::size_t i) { return of(column, query.children[i]); };
        candidates result;
        std::vector<field_range> ranges;
        if (predicates_.index.columns[column].storage == search::key_storage::entries && list_ranges(query, ranges))
            result = in_entries(column, std::move(ranges));
        else if (query.what == kind::key || query.what == kind::range) result = in_postings(column, query);
        else if (query.what == kind::all_of) result = in_all(query.children.size(), child);
        else if (query.what == kind::any_of) result = in_at_least(1, query.children.size(), child);
        else if (query.what == kind::at_least) result = in_at_least(query.count, query.children.size(), child);
        else if (query.what == kind::except) result = without(child(0), child(1));
        result.is_exact = result.is_exact && query.is_exact;
        return result;
    }

    /// Returns false unless the query is a union of keys and ranges.
    static bool list_ranges(search::key_query const& query, std::vector<field_range>& ranges) {
        std::size_t const first = ranges.size();
        if (query.what == kind::key || query.what == kind::range) ranges.push_back(field_range::of(query));
        else if (query.what != kind::any_of) return false;
        for (search::key_query const& child : query.children) {
            if (!list_ranges(child, ranges)) return false;
        }
        for (std::size_t i = first; i < ranges.size() && !query.is_exact; ++i) ranges[i].is_exact = false;
        return true;
    }

private:
    using input_opener = function_ref<candidates(std::size_t)>;
    using row_sink = function_ref<void(postings::row_id const&)>;

    /// Each open term pins pages. Beyond this many, rows are collected in memory, or left to the recheck.
    static constexpr std::size_t max_open_terms = 128;

    candidates in_entries(std::size_t column, std::vector<field_range> ranges) {
        candidates result{nullptr, std::ranges::all_of(ranges, &field_range::is_exact)};
        result.rows = postings::collected_rows([&](row_sink add) {
            entries_.each_row(column, std::move(ranges), [&](std::string_view row, bool is_certain) {
                result.is_exact &= is_certain;
                add(postings::row_id::of(row));
                return true;
            });
        });
        return result;
    }

    candidates in_postings(std::size_t column, search::key_query const& query) {
        field_range const range = field_range::of(query);
        std::string const prefix(1, static_cast<char>(column));
        candidates result{nullptr, range.is_exact && !range.accepts};
        if (query.what == kind::key && ++open_terms_ <= max_open_terms) {
            result.rows = rows_of_term(predicates_.source, prefix + range.from, query.payload_mask);
            return result;
        }
        result.rows = postings::collected_rows([&](row_sink add) {
            for (postings::segment_reader segments(predicates_.source, prefix + range.from, range.end_after(prefix));
                 segments.next();) {
                for (postings::posting const& entry : segments.postings()) {
                    if (query.payload_mask == 0 || (entry.payload & query.payload_mask) != 0) add(entry.row);
                }
            }
        });
        return result;
    }

    static candidates in_all(std::size_t size, input_opener open) {
        std::vector<postings::any_cursor> inputs;
        bool is_exact = size <= max_open_terms;
        for (std::size_t i = 0; i < size && inputs.size() < max_open_terms; ++i) {
            candidates input = open(i);
            is_exact &= input.is_exact;
            if (input.rows && !input.rows->is_valid()) return {std::move(input.rows), true};
            if (input.rows) inputs.push_back(std::move(input.rows));
        }
        if (inputs.empty()) return {};
        return {rows_in_all(std::move(inputs)), is_exact};
    }

    candidates in_at_least(std::size_t count, std::size_t size, input_opener open) {
        if (size > max_open_terms) return counted_in_memory(count, size, open);
        std::vector<postings::any_cursor> inputs;
        bool is_exact = true;
        for (std::size_t i = 0; i < size; ++i) {
            candidates input = open(i);
            is_exact &= input.is_exact;
            if (input.rows) inputs.push_back(std::move(input.rows));
            else if (--count == 0) return {};
        }
        return {rows_in_at_least(count, std::move(inputs)), is_exact};
    }

    candidates counted_in_memory(std::size_t count, std::size_t size, input_opener open) {
        bool is_exact = true, is_narrow = true;
        auto const read_inputs = [&](row_sink add) {
            for (std::size_t i = 0, before = open_terms_; is_narrow && i < size; ++i, open_terms_ = before) {
                candidates const input = open(i);
                is_exact &= input.is_exact;
                is_narrow = input.rows != nullptr;
                for (; is_narrow && input.rows->is_valid(); input.rows->next()) add(input.rows->row());
            }
        };
        auto rows = postings::collected_rows(read_inputs, count);
        return is_narrow ? candidates{std::move(rows), is_exact} : candidates();
    }

    static candidates without(candidates included, candidates excluded) {
        if (!included.rows || !excluded.is_exact) return {std::move(included.rows), false};
        return {rows_except(std::move(included.rows), std::move(excluded.rows)), included.is_exact};
    }

    search_predicates& predicates_;
    entry_scan const& entries_;
    std::size_t open_terms_ = 0;
};

}  // namespace phantomdb::exec
