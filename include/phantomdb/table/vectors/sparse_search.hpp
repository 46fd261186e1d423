/// @file Defines the scan of an index of sparse vectors. It is exact.
///
/// It reads the norms of all rows, and the postings of the query's elements, in windows of rows. These give each distance
/// up to rounding, so only the nearest rows are fetched.
#pragma once

#include <phantomdb/functions/search/sparse_keys.hpp>
#include <phantomdb/functions/vectors/distances.hpp>
#include <phantomdb/table/postings/row_cursor.hpp>
#include <phantomdb/table/vectors/candidate_queue.hpp>

namespace phantomdb::vectors {

/// It borrows its arguments.
class sparse_search {
public:
    sparse_search(postings::posting_source const& source, metric kind, packed::sparse_view query)
        : source_(source), kind_(kind), query_(query), norms_(search::sparse_norms::of(query)) {}

    /// Passes on no row whose vector is NULL. Returns false if the sink has asked to stop.
    bool run(exec::row_fetcher& output, exec::top_k_feedback& sort) {
        constexpr std::size_t window_rows = 1 << 16;
        candidate_queue candidates(output, sort);
        auto const greatest = [&] { return std::nextafter(static_cast<float>(sort.cutoff()), HUGE_VALF); };
        arena memory;
        for (postings::any_cursor const rows = rows_of({}); rows->is_valid(); memory.reset()) {
            window_.clear();
            for (; rows->is_valid() && window_.size() < window_rows; rows->next())
                window_.push_back(
                    {rows->row().copied_to(memory), std::bit_cast<search::sparse_norms>(rows->current().payload)});
            for (std::size_t i = 0; i < query_.size(); ++i) add_postings(query_[i]);
            float const limit = greatest();
            for (overlap const& row : window_) {
                auto const least = static_cast<float>(least_distance(row));
                if (least > limit) continue;
                std::string id;
                row.id.append_to(id);
                candidates.add(least, candidates.keep(id));
            }
            if (!candidates.drain(greatest)) return false;
        }
        return true;
    }

private:
    struct overlap {
        postings::row_id id;
        search::sparse_norms norms;
        double sum = 0;  // It is the dot product, or for L1 what the common elements take from the sum of both norms.
    };

    postings::any_cursor rows_of(std::string_view key) const {
        std::string term(1, '\0');
        postings::append_field(term, key);
        return postings::rows_of_term(source_, term, 0);
    }

    void add_postings(packed::sparse_element element) {
        check_cancelled();
        postings::any_cursor const rows = rows_of(search::sparse_key(element.position));
        auto row = window_.begin();
        for (rows->seek(row->id); rows->is_valid() && !(window_.back().id < rows->row()); rows->next()) {
            row =
                std::partition_point(row, window_.end(), [&](overlap const& other) { return other.id < rows->row(); });
            double const a = element.value,
                         b = std::bit_cast<float>(static_cast<std::uint32_t>(rows->current().payload));
            row->sum += kind_ == metric::l1 ? std::abs(a) + std::abs(b) - std::abs(a - b) : a * b;
        }
    }

    double least_distance(overlap const& row) const {
        constexpr double rounding = 1e-4;
        auto const is_extreme = [](search::sparse_norms norms) {
            return norms.l1 > 1e15F || (norms.l1 > 0 && norms.l1 < 1e-12F);
        };
        if (is_extreme(norms_) || is_extreme(row.norms)) return -HUGE_VAL;
        double const a = norms_.squared_l2, b = row.norms.squared_l2;
        if (kind_ == metric::l1) return (double{norms_.l1} + row.norms.l1) * (1 - rounding) - row.sum;
        if (kind_ == metric::l2) return std::sqrt(std::max((a + b) * (1 - rounding) - 2 * row.sum, 0.0));
        double const lengths = std::sqrt(a * b);
        if (kind_ == metric::inner_product) return -row.sum - rounding * lengths;
        return lengths == 0 ? HUGE_VAL : 1 - rounding - row.sum / lengths;
    }

    postings::posting_source const& source_;
    metric kind_;
    packed::sparse_view query_;
    search::sparse_norms norms_;
    std::vector<overlap> window_;
};

}  // namespace phantomdb::vectors
