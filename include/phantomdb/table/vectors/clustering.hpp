/// @file Declares the k-means clustering of points. It is deterministic, and can be canceled.
#pragma once

#include <phantomdb/table/vectors/space.hpp>

namespace phantomdb::vectors {

struct point_cluster {
    point centroid;
    std::vector<std::size_t> members;  ///< These are positions among the points.
};

/// Returns at most `count` clusters of any size. None is empty.
std::vector<point_cluster> k_means(std::span<point const> points, std::size_t count);

/// Returns clusters of about `usual_members` points. None is empty or has more than `max_members`.
std::vector<point_cluster> bounded_clusters(std::span<point const> points);

std::size_t nearest_cluster(std::span<point_cluster const> clusters, point const& wanted);

}  // namespace phantomdb::vectors
