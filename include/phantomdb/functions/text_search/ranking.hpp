/// @file Declares `ts_rank` and `ts_rank_cd` over stored vectors and queries.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

namespace phantomdb::text_search {

struct rank_options {
    std::array<float, 4> weights{0.1f, 0.2f, 0.4f, 1.0f};  ///< They are for D, C, B and A.
    std::int64_t normalization = 0;                        ///< It has the bits that the SQL functions take.
};

float frequency_rank(std::string_view vector, std::string_view query, rank_options const& options);
float cover_density_rank(std::string_view vector, std::string_view query, rank_options const& options);

}  // namespace phantomdb::text_search
