/// @file Implements best-first search.
///
/// 1. A queue holds spans of entries and rows by a lower bound of their distance, and rows by their exact distance.
/// 2. At the front of the queue, a span is split, a row is measured, and a measured row is returned.
/// 3. The rows that the index does not lead to are equally far away, or null. They come last, from scans of the table.
///
/// BM25 has its own search for steps 1 and 2.
#pragma once

#include <phantomdb/table/search/bm25.hpp>
#include <phantomdb/table/search/candidates.hpp>
#include <phantomdb/table/search/nearest_scan.hpp>
#include <phantomdb/table/search/row_fetcher.hpp>

#include <boost/unordered/unordered_flat_set.hpp>

#include <bit>
#include <cmath>
#include <queue>

namespace phantomdb::exec {

namespace {

class nearest_search {
public:
    nearest_search(search_predicates& predicates, stored_row_sink sink)
        : predicates_(predicates),
          distance_(*predicates.conjuncts()[0]),
          operand_(predicates.operand_of(distance_)),
          entries_(predicates),
          output_(predicates, sink) {
        for (auto const* test : predicates.conjuncts()) {
            if (test == &distance_) continue;
            entries_.narrow(*test);
            output_.recheck(test);
        }
    }

    bool run() {
        if (operand_.null) return output_.scan_table([](storage::slice const&) { return true; });
        if (!(predicates_.index.is_scored() ? read_by_score() : read_by_distance()) || !output_.flush()) return false;
        bool has_nulls = false;
        auto const is_left = [&](storage::slice const& row, bool wants_null) {
            if (seen_.contains(row.key.substr(schema::id_bytes)) || !predicates_.load(row.value)) return false;
            bool const is_null = predicates_.key_of(distance_).null;
            has_nulls |= is_null;
            return is_null == wants_null;
        };
        return output_.scan_table([&](storage::slice const& row) { return is_left(row, false); }) &&
               (!has_nulls || output_.scan_table([&](storage::slice const& row) { return is_left(row, true); }));
    }

private:
    struct item {
        enum class state : std::uint8_t { measured, row, span };

        double distance;
        state what;
        std::string_view first;  ///< It is a row ID, or the first entry of a span.
        std::string_view last{};
        std::size_t prefix_size = 0;

        friend bool operator<(item const& a, item const& b) {
            return std::pair(a.distance, a.what) > std::pair(b.distance, b.what);
        }
    };

    bool read_by_score() {
        bm25_query const query(predicates_.source, predicates_.index.descriptor, operand_.value.t);
        std::optional<scored_row> last;
        for (std::size_t count = 10;; count *= 10) {
            std::vector<scored_row> const best = query.best_rows(predicates_.source, count, last);
            for (scored_row const& match : best) {
                seen_.insert(memory_.copy(match.row));
                if (!output_.add(postings::row_id::of(match.row))) return false;
            }
            if (!output_.flush()) return false;
            if (best.size() < count) return true;
            last = best.back();
        }
    }

    bool read_by_distance() {
        if (predicates_.column_of(distance_).keys->least_distance != nullptr)
            return queue_entries(), emit_below(HUGE_VAL);
        search::key_query const query = predicates_.query_of(distance_);
        candidates matches;
        if (query.what == search::key_query::kind::any_of &&
            predicates_.column_of(distance_).storage == search::key_storage::postings)
            matches = candidate_finder(predicates_, entries_).of(static_cast<std::size_t>(distance_.key), query);
        if (matches.rows) return read_by_shared_keys(*matches.rows, query.children.size());
        auto const measure_all = [&](std::span<storage::slice const> rows) { return measure(rows); };
        row_fetcher(predicates_, measure_all).scan_table([](storage::slice const&) { return true; });
        return emit_below(HUGE_VAL);
    }

    bool read_by_shared_keys(postings::row_cursor& rows, std::size_t keys) {
        constexpr double rounding = 1e-6;  // The distances are of type real.
        std::vector<std::vector<postings::row_id>> by_count(keys + 1);
        for (; rows.is_valid(); rows.next()) by_count[rows.current().payload].push_back(rows.row().copied_to(memory_));
        auto const measure_all = [&](std::span<storage::slice const> batch) { return measure(batch); };
        row_fetcher fetcher(predicates_, measure_all);
        for (std::size_t shared = keys; shared > 0; --shared) {
            if (!emit_below(1 - static_cast<double>(shared) / static_cast<double>(keys) - rounding) || !output_.flush())
                return false;
            for (postings::row_id const& row : by_count[shared]) fetcher.add(row);
            fetcher.flush();
        }
        return emit_below(HUGE_VAL);
    }

    /// Rows whose distance is NaN are left to step 3.
    flow_signal measure(std::span<storage::slice const> rows) {
        for (storage::slice const& row : rows) {
            if (!predicates_.load(row.value)) continue;
            nullable_datum const distance = predicates_.call(distance_, operand_.value);
            if (distance.null || std::isnan(distance.value.d)) continue;
            queue_.push({distance.value.d, item::state::measured, memory_.copy(row.key.substr(schema::id_bytes))});
        }
        return flow_signal::more;
    }

    bool emit_below(double limit) {
        auto const measure_all = [&](std::span<storage::slice const> rows) { return measure(rows); };
        row_fetcher fetcher(predicates_, measure_all);
        while (!queue_.empty() && queue_.top().distance <= limit) {
            check_cancelled();
            item const front = queue_.top();
            queue_.pop();
            if (front.what == item::state::span) {
                split(front);
            } else if (front.what == item::state::row) {
                fetcher.add(postings::row_id::of(front.first));
                fetcher.flush();
            } else if (seen_.insert(front.first).second && !output_.add(postings::row_id::of(front.first))) {
                return false;
            }
        }
        return true;
    }

    void queue_entries() {
        predicate_.emplace(predicates_.predicate_of(distance_, operand_.value));
        entries_.each_prefix(
            static_cast<std::size_t>(distance_.key), {}, [&](std::string const& prefix, postings::seekable_scan&) {
                std::string_view const first =
                    first_entry(prefix + std::string(postings::field_end), postings::after_fields(prefix));
                if (!first.empty()) queue_span(first, last_entry(first, postings::after_fields(prefix)), prefix.size());
                return true;
            });
    }

    std::string_view first_entry(std::string_view from, std::string_view to) {
        return keep_next(predicates_.source.view.scan(from, to));
    }
    std::string_view last_entry(std::string_view from, std::string_view to) {
        return keep_next(predicates_.source.view.scan_backward(from, to));
    }
    std::string_view keep_next(auto scan) {
        storage::slice entry;
        return scan.next(entry) ? memory_.copy(entry.key) : std::string_view();
    }

    void queue_span(std::string_view first, std::string_view last, std::size_t prefix_size) {
        std::string_view const prefix = first.substr(0, prefix_size), field = entry_scan::field_after(prefix, first);
        postings::decode_field(field, buffer_);
        postings::decode_field(entry_scan::field_after(prefix, last), other_buffer_);
        double const bound = predicates_.column_of(distance_).keys->least_distance(*predicate_, buffer_, other_buffer_);
        double const least = std::isnan(bound) ? 0 : bound;
        if (first == last) queue_.push({least, item::state::row, first.substr(prefix_size + field.size())});
        else queue_.push({least, item::state::span, first, last, prefix_size});
    }

    /// Divides a span at the highest bit in which its ends differ.
    void split(item const& span) {
        auto const [low, high] = std::ranges::mismatch(span.first, span.last);
        if (low == span.first.end() || high == span.last.end()) postings::throw_damaged();
        auto const bit = std::bit_floor(static_cast<unsigned char>(*low ^ *high));
        std::string const middle = std::string(span.last.begin(), high) + static_cast<char>(*high & -bit);
        queue_span(span.first, last_entry(span.first, middle), span.prefix_size);
        queue_span(first_entry(middle, std::string(span.last) + '\0'), span.last, span.prefix_size);
    }

    search_predicates& predicates_;
    plan::search_step const& distance_;
    nullable_datum operand_;
    std::optional<search::key_predicate> predicate_;
    entry_scan entries_;
    row_fetcher output_;
    arena memory_;
    std::priority_queue<item> queue_;
    boost::unordered_flat_set<std::string_view, std::hash<std::string_view>> seen_;
    std::string buffer_, other_buffer_;
};

}  // namespace

flow_signal read_nearest(search_predicates& predicates, stored_row_sink sink) {
    return nearest_search(predicates, sink).run() ? flow_signal::more : flow_signal::stop;
}

}  // namespace phantomdb::exec
