/// @file Defines `calibration`, which measures how much of a tree a search has to scan for a given recall.
///
/// Sampled rows serve as queries. One pass over all codes finds their ten nearest rows by estimate. The positions of those
/// rows in each query's `partition_order` then give the quantiles.
#pragma once

#include <phantomdb/table/vectors/tree_reader.hpp>

#include <cmath>
#include <deque>

namespace phantomdb::vectors {

struct sampled_row {
    std::string row;
    point position;
};

/// It borrows the space.
class calibration {
public:
    static constexpr std::size_t samples = 200, neighbors = 10;
    /// A search scans a smaller tree completely.
    static constexpr std::uint64_t least_rows = 2000;

    explicit calibration(space const& points) : space_(points) {}

    void add_query(sampled_row sample) { queries_.emplace_back(space_, std::move(sample)); }

    void enter_partition(std::uint32_t number, std::string_view centroid) {
        check_cancelled();
        partition_ = number;
        for (sampled_query& query : queries_) query.scorer.enter_partition(centroid);
    }
    void add_block(std::string_view bytes) {
        code_block const block(bytes, space_.size());
        rows_ += block.size();
        for (sampled_query& query : queries_) {
            std::span<float const> const scores = query.scorer.scores(block);
            for (std::size_t i = 0; i < scores.size(); ++i) {
                if (scores[i] >= query.nearest.back().first || block.row(i) == query.sample.row) continue;
                query.nearest.back() = {scores[i], partition_};
                std::ranges::sort(query.nearest);
            }
        }
    }

    search_shares finish(tree_nodes& nodes) const {
        std::vector<std::uint64_t> positions;
        for (sampled_query const& query : queries_) {
            auto const score = [&](std::string_view centroid) { return space_.score(query.sample.position, centroid); };
            partition_order order(nodes, score);
            std::size_t const end = positions.size() + neighbors;
            std::uint64_t scanned = 0;
            for (auto partition = order.next(); partition && positions.size() < end; partition = order.next()) {
                scanned += partition->rows;
                for (auto const& neighbor : query.nearest) {
                    if (neighbor.second == partition->number) positions.push_back(scanned);
                }
            }
        }
        std::ranges::sort(positions, std::greater());
        search_shares shares{};
        for (std::size_t i = 0; i < shares.size() && !positions.empty(); ++i) {
            double const missed = static_cast<double>(positions.size()) * std::exp2(-static_cast<double>(i + 1) / 2);
            shares[i] = static_cast<float>(positions[static_cast<std::size_t>(missed)]) / static_cast<float>(rows_);
        }
        return shares;
    }

    /// Returns how many rows a top-10 search without a filter should scan.
    static double budget(tree_header const& tree, double recall) {
        constexpr double safety = 2;  // Real queries are not rows of the table, and codes cause misses too.
        double const entry = std::max(std::ceil(2 * std::log2(safety / (1 - recall))) - 1, 0.0);
        if (tree.rows < least_rows || tree.shares[0] == 0 || entry >= static_cast<double>(tree.shares.size()))
            return HUGE_VAL;
        return tree.shares[static_cast<std::size_t>(entry)] * static_cast<double>(tree.rows + tree.changes);
    }

private:
    struct sampled_query {
        sampled_query(space const& points, sampled_row row)
            : sample(std::move(row)), scorer(points, sample.position, 0) {
            nearest.fill({HUGE_VALF, 0});
        }

        sampled_row sample;
        code_scorer scorer;
        std::array<std::pair<float, std::uint32_t>, neighbors> nearest;  // Each has a score and a partition.
    };

    space const& space_;
    std::deque<sampled_query> queries_;
    std::uint32_t partition_ = 0;
    std::uint64_t rows_ = 0;
};

}  // namespace phantomdb::vectors
