/// @file Defines `candidate_queue`, which fetches the rows that may still enter a top-k sort.
#pragma once

#include <phantomdb/table/search/row_fetcher.hpp>
#include <phantomdb/table/top_k_feedback.hpp>

namespace phantomdb::vectors {

/// It borrows its arguments. Its functions return false once the sink has asked to stop.
class candidate_queue {
public:
    candidate_queue(exec::row_fetcher& output, exec::top_k_feedback& sort) : output_(output), sort_(sort) {}

    /// A caller drains a full queue, which bounds its memory.
    bool is_full() const {
        return candidates_.size() >= std::size_t{1} << 17 || memory_.reserved() >= std::size_t{8} << 20;
    }
    bool is_empty() const { return candidates_.empty(); }
    /// Copies one or more row IDs for `add`. The copy lasts until a drain empties the queue.
    std::string_view keep(std::string_view rows) { return memory_.copy(rows); }
    void add(float least_score, std::string_view kept_row) {
        candidate& added = candidates_.emplace_back();
        added.score = std::max(-HUGE_VALF, least_score);  // This replaces the NaN of a damaged code.
        added.size = static_cast<std::uint32_t>(kept_row.size());
        added.row = kept_row.data();
    }

    /// Passes on the best rows while they are within `greatest_score()`, and forgets the others. After about `most` rows,
    /// it stops and keeps the others.
    bool drain(function_ref<float()> greatest_score, std::size_t most = SIZE_MAX) {
        for (std::size_t passed = 0, sorted = 0; !is_empty();) {
            check_cancelled();
            if (passed >= most) return true;
            if (sorted == 0) sorted = sort_best(std::max(passed, std::min<std::size_t>(most, 1024)));
            float const limit = greatest_score();
            if (candidates_.back().score > limit) break;
            std::size_t const end = passed + std::clamp<std::size_t>((passed + sort_.offered) / 8, 5, 128);
            for (; passed < end && sorted > 0 && candidates_.back().score <= limit;
                 ++passed, --sorted, candidates_.pop_back()) {
                ++sort_.offered;
                if (!output_.add(postings::row_id::of({candidates_.back().row, candidates_.back().size}))) return false;
            }
            if (!output_.flush()) return false;
        }
        candidates_.clear();
        memory_ = arena();
        return true;
    }

private:
    struct candidate {
        float score;
        std::uint32_t size;
        char const* row;
    };

    /// Sorts about `count` of the best candidates to the end, with the best one last, and returns their number.
    std::size_t sort_best(std::size_t count) {
        constexpr std::size_t stride = 16;
        std::vector<float> sample;
        for (std::size_t i = 0; i < candidates_.size(); i += stride) sample.push_back(candidates_[i].score);
        auto const bound =
            sample.begin() + static_cast<std::ptrdiff_t>(std::min(count / stride + 1, sample.size() - 1));
        std::ranges::nth_element(sample, bound);
        auto const best = std::ranges::partition(
            candidates_, [limit = *bound](candidate const& other) { return other.score > limit; });
        std::ranges::sort(best, std::greater(), &candidate::score);
        return best.size();
    }

    exec::row_fetcher& output_;
    exec::top_k_feedback& sort_;
    std::vector<candidate> candidates_;
    arena memory_;
};

}  // namespace phantomdb::vectors
