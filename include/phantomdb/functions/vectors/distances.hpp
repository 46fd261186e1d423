/// @file Defines the six distances between vectors.
#pragma once

#include <phantomdb/value/type.hpp>

#include <string_view>

namespace phantomdb::vectors {

/// The distance for `inner_product` is the negated product, so that smaller is nearer.
enum class metric { l2, inner_product, cosine, l1, hamming, jaccard };

inline constexpr std::string_view metric_operators[] = {"<->", "<#>", "<=>", "<+>", "<~>", "<%>"};

/// Requires one of `metric_operators`.
constexpr metric metric_of(std::string_view symbol) {
    int number = 0;
    while (metric_operators[number] != symbol) ++number;
    return static_cast<metric>(number);
}

/// The last two metrics take bit strings, and the others take vectors. Throws `data_exception` for different dimensions.
double distance(metric kind, type_id type, std::string_view a, std::string_view b);
double squared_l2_distance(type_id type, std::string_view a, std::string_view b);

}  // namespace phantomdb::vectors
