/// @file Defines `tree_search`, the scan of one tree.
///
/// 1. It reads the whole inbox, whose entries override the partitions.
/// 2. In rounds, it scans the nearest partitions, and fetches the rows whose lower bounds beat the sort's cutoff.
/// 3. It stops when the sort is full and the budget is spent. The budget grows as fewer of the fetched rows reach
///    the sort, so a filter makes it scan further.
/// 4. If the sort is still not full, the rows without a distance follow.
#pragma once

#include <phantomdb/table/vectors/calibration.hpp>
#include <phantomdb/table/vectors/candidate_queue.hpp>

#include <boost/unordered/unordered_flat_set.hpp>

namespace phantomdb::vectors {

struct search_effort {
    double recall = 0.95;
    double budget_factor = 1;
    double least_share = 0;  ///< The search scans at least this share of the rows.
};

/// It borrows its arguments.
class tree_search {
public:
    tree_search(postings::posting_source const& source, tree_keys const& keys, space const& points, point const& query,
                search_effort effort, exec::row_fetcher& output, exec::top_k_feedback& sort)
        : source_(source),
          keys_(keys),
          space_(points),
          query_(query),
          effort_(effort),
          output_(output),
          sort_(sort),
          tree_(source.untracked, keys),
          scorer_(points, query, static_cast<float>(1 - std::log(1 - effort.recall) / 3)),
          candidates_(output, sort) {}

    /// Returns false if the sink has asked to stop.
    bool run() {
        return read_inbox() && read_partitions() && read_all(section::outliers) &&
               (sort_.is_full() || read_all(section::undefined));
    }

private:
    float greatest_score() const { return space_.greatest_score(query_, sort_.cutoff()); }
    bool drain(std::size_t most = SIZE_MAX) {
        return candidates_.drain([&] { return greatest_score(); }, most);
    }

    bool read_inbox() {
        return keys_.scan(source_.view, section::inbox, [&](std::string_view row, std::string_view coarse) {
            overridden_.insert(memory_.copy(row));
            if (!coarse.empty()) candidates_.add(space_.least_score(query_, coarse), candidates_.keep(row));
            return !candidates_.is_full() || drain();
        });
    }

    bool read_all(section part) {
        auto const add = [&](std::string_view row, std::string_view) { return output_.add(postings::row_id::of(row)); };
        return keys_.scan(source_.view, part, add) && output_.flush();
    }

    double budget(tree_header const& header) const {
        constexpr double other_metric_factor = 4;  // The calibration measures Euclidean neighbors.
        // A filter that passes a tenth of the rows makes a top 10 as hard as a top 100. The rows to scan grow more slowly than that.
        constexpr double growth = 0.5;
        double const offered_per_row = static_cast<double>(sort_.offered + 1) / static_cast<double>(sort_.arrived + 1);
        double const wanted = static_cast<double>(sort_.wanted) / calibration::neighbors;
        double factor = std::pow(std::max(offered_per_row, 1.0) * std::max(wanted, 1.0), growth);
        if (space_.kind() == metric::l1 || space_.kind() == metric::jaccard) factor *= other_metric_factor;
        return std::max(calibration::budget(header, effort_.recall) * factor * effort_.budget_factor,
                        effort_.least_share * static_cast<double>(header.rows));
    }

    bool read_partitions() {
        constexpr double first_round_rows = 500;
        constexpr std::size_t round_growth = 3;
        tree_header const header = keys_.read_header(source_.untracked);
        auto const score = [&](std::string_view centroid) { return space_.score(query_, centroid); };
        partition_order order(tree_, score);
        double goal = first_round_rows;
        // A round fetches few rows, because the next one may find better candidates.
        std::size_t fetches = 2 * static_cast<std::size_t>(sort_.wanted) + 5;
        for (bool has_more = true; (has_more && scanned_ < goal) || !candidates_.is_empty();) {
            while (has_more && scanned_ < goal && !candidates_.is_full()) has_more = scan_batch(order, goal);
            if (!drain(fetches)) return false;
            goal = budget(header);
            if (!candidates_.is_empty()) fetches *= round_growth;
            else if (!sort_.is_full()) goal = std::max(goal, scanned_ * round_growth + first_round_rows);
        }
        return true;
    }

    /// Returns false at the end of the tree.
    bool scan_batch(partition_order& order, double goal) {
        constexpr std::size_t max_parts = 64;
        check_cancelled();
        std::vector<ranked_node> batch;
        for (std::size_t parts = 0; parts < max_parts && scanned_ < goal;) {
            auto const next = order.next();
            if (!next) break;
            batch.push_back(*next);
            scanned_ += next->rows;
            parts += next->parts;
        }
        float const limit = greatest_score();
        auto const enter = [&](std::string_view centroid) { scorer_.enter_partition(centroid); };
        tree_.read(batch, enter, [&](std::string_view bytes) {
            code_block const block(bytes, space_.size());
            std::span<float const> const scores = scorer_.scores(block);
            char const* kept = nullptr;
            for (std::size_t i = 0; i < scores.size(); ++i) {
                if (scores[i] > limit) continue;
                std::string_view const row = block.row(i);
                if (!overridden_.empty() && overridden_.contains(row)) continue;
                if (kept == nullptr) kept = &candidates_.keep(block.rows()).front();
                candidates_.add(scores[i], {kept + (row.data() - block.rows().data()), row.size()});
            }
        });
        return !batch.empty();
    }

    postings::posting_source const& source_;
    tree_keys const& keys_;
    space const& space_;
    point const& query_;
    search_effort effort_;
    exec::row_fetcher& output_;
    exec::top_k_feedback& sort_;
    stored_tree tree_;
    code_scorer scorer_;
    candidate_queue candidates_;
    double scanned_ = 0;
    arena memory_;
    boost::unordered_flat_set<std::string_view, std::hash<std::string_view>> overridden_;
};

}  // namespace phantomdb::vectors
