/// @file Implements hierarchical k-means.
///
/// 1. The points are divided into at most 16 clusters, which are trained on a sample. Large clusters are divided again.
/// 2. That leaves points on the wrong side of the first borders. A few rounds move each point to the best centroid among
///    those near its own.
/// 3. Clusters that have grown too large are divided once more.
#pragma once

#include <phantomdb/functions/call_context.hpp>
#include <phantomdb/table/vectors/clustering.hpp>

#include <cmath>
#include <numeric>

namespace phantomdb::vectors {

namespace {

float squared_gap(point const& a, point const& b) { return kernels().squared_l2(a.data(), b.data(), a.size()); }

class point_clustering {
public:
    using positions = std::vector<std::size_t>;
    using cluster_list = std::vector<point_cluster>;

    explicit point_clustering(std::span<point const> points) : points_(points) {}

    positions all() const {
        positions members(points_.size());
        std::iota(members.begin(), members.end(), 0);
        return members;
    }

    cluster_list flat(positions members, std::size_t count) {
        constexpr std::size_t samples_per_cluster = 64, rounds = 6;
        std::size_t const samples = std::min(members.size(), count * samples_per_cluster);
        for (std::size_t i = 0; i < samples; ++i)
            std::swap(members[i], members[i + random_.next() % (members.size() - i)]);
        cluster_list clusters(std::min(count, samples));
        for (std::size_t i = 0; i < clusters.size(); ++i) clusters[i].centroid = points_[members[i]];
        for (std::size_t round = count == 1 ? rounds : 1; round <= rounds; ++round) {
            for (point_cluster& part : clusters) part.members.clear();
            for (std::size_t const member : std::span(members).first(round == rounds ? members.size() : samples)) {
                check_cancelled();
                clusters[nearest_cluster(clusters, points_[member])].members.push_back(member);
            }
            center(clusters);
        }
        return clusters;
    }

    void divide(positions const& members, cluster_list& out) {
        constexpr std::size_t fanout = 16;
        std::size_t const count =
            std::clamp<std::size_t>((members.size() + usual_members / 2) / usual_members, 1, fanout);
        cluster_list parts = flat(members, count);
        for (std::size_t i = 0, end = parts.size(); count > 1 && i < end; ++i) {
            // Equal points cannot be separated, so they are halved arbitrarily.
            positions& crowd = parts[i].members;
            if (crowd.size() <= members.size() * 15 / 16 || crowd.size() <= comfortable_members) continue;
            point const& pivot = points_[crowd.front()];
            std::ranges::nth_element(crowd, crowd.begin() + std::ssize(crowd) / 2, {},
                                     [&](std::size_t member) { return squared_gap(points_[member], pivot); });
            positions half(crowd.begin() + std::ssize(crowd) / 2, crowd.end());
            crowd.resize(crowd.size() / 2);
            parts.push_back({{}, std::move(half)});
            center(parts);
        }
        divide_large(std::move(parts), out);
    }

    void divide_large(cluster_list parts, cluster_list& out) {
        for (point_cluster& part : parts) {
            if (part.members.size() > comfortable_members) divide(part.members, out);
            else out.push_back(std::move(part));
        }
    }

    void refine(cluster_list& clusters) const {
        std::size_t const neighbors = std::min<std::size_t>(clusters.size(), 48);
        std::vector<positions> next(clusters.size());
        std::vector<std::pair<float, std::size_t>> ranked(clusters.size());
        for (std::size_t own = 0; own < clusters.size(); ++own) {
            check_cancelled();
            for (std::size_t i = 0; i < clusters.size(); ++i)
                ranked[i] = {squared_gap(clusters[own].centroid, clusters[i].centroid), i};
            std::ranges::partial_sort(ranked, ranked.begin() + static_cast<std::ptrdiff_t>(neighbors));
            for (std::size_t const member : clusters[own].members) {
                float const own_gap = squared_gap(points_[member], clusters[own].centroid);
                std::pair best(own_gap, own);
                // By the triangle inequality, a centroid twice as far away as the point cannot be better.
                for (std::size_t i = 0; i < neighbors && ranked[i].first < 4 * own_gap; ++i) {
                    float const gap = squared_gap(points_[member], clusters[ranked[i].second].centroid);
                    if (gap < best.first) best = {gap, ranked[i].second};
                }
                next[best.second].push_back(member);
            }
        }
        for (std::size_t i = 0; i < clusters.size(); ++i) clusters[i].members = std::move(next[i]);
        center(clusters);
    }

private:
    /// A new cluster has room to grow before it is split.
    static constexpr std::size_t comfortable_members = max_members * 7 / 8;

    void center(cluster_list& clusters) const {
        std::erase_if(clusters, [](point_cluster const& part) { return part.members.empty(); });
        for (point_cluster& part : clusters) {
            part.centroid.assign(points_[0].size(), 0);
            for (std::size_t const member : part.members)
                kernels().add(part.centroid.data(), points_[member].data(), part.centroid.size());
            for (float& element : part.centroid) element /= static_cast<float>(part.members.size());
        }
    }

    std::span<point const> points_;
    exec::random_stream random_{points_.size()};
};

}  // namespace

std::size_t nearest_cluster(std::span<point_cluster const> clusters, point const& wanted) {
    std::pair<float, std::size_t> best(HUGE_VALF, 0);
    for (std::size_t i = 0; i < clusters.size(); ++i)
        best = std::min(best, {squared_gap(wanted, clusters[i].centroid), i});
    return best.second;
}

std::vector<point_cluster> k_means(std::span<point const> points, std::size_t count) {
    point_clustering work(points);
    return work.flat(work.all(), count);
}

std::vector<point_cluster> bounded_clusters(std::span<point const> points) {
    constexpr int refinements = 4;
    point_clustering work(points);
    std::vector<point_cluster> clusters;
    work.divide(work.all(), clusters);
    for (int round = 0; round < refinements && clusters.size() > 1; ++round) {
        work.refine(clusters);
        work.divide_large(std::exchange(clusters, {}), clusters);
    }
    return clusters;
}

}  // namespace phantomdb::vectors
