/// @file Defines `space`, which maps the values of an indexed column to *points*.
///
/// A point is padded to whole words and rotated at random, which keeps its distances and spreads them evenly over the
/// dimensions. For the cosine distance, it is also normalized. The *score* of two points is their squared Euclidean
/// distance, or their negated dot product for the inner product.
#pragma once

#include <phantomdb/functions/vectors/distances.hpp>
#include <phantomdb/functions/vectors/kernels.hpp>
#include <phantomdb/table/vectors/format.hpp>

#include <span>
#include <vector>

namespace phantomdb::vectors {

using point = std::vector<float>;

std::string make_coarse(std::span<float const> elements);
point point_of_coarse(std::string_view coarse);
/// Bounds the distance between a point and its coarse vector.
float coarse_rounding(std::string_view coarse);
/// Requires equal dimensions.
inline float squared_gap_to_coarse(point const& position, std::string_view coarse) {
    return kernels().coarse_squared_l2(position.data(), &coarse[sizeof(float)], load<float>(coarse), position.size());
}

/// It is immutable. The rotation is part of the stored format.
class space {
public:
    space(metric kind, sql_type type);

    metric kind() const { return kind_; }
    std::size_t size() const { return size_; }

    /// Returns the section to which a writer adds the value. Only for `section::inbox`, it sets `out`.
    section project(nullable_datum value, point& out) const;
    float score(point const& query, std::string_view coarse) const;
    /// No point with this coarse vector has a lower score.
    float least_score(point const& query, std::string_view coarse) const;
    /// No point within `distance` of the query has a higher score.
    float greatest_score(point const& query, double distance) const;

private:
    static constexpr std::size_t rounds = 4;

    metric kind_;
    sql_type type_;
    std::size_t size_, block_;
    std::vector<float> factors_;
};

}  // namespace phantomdb::vectors
