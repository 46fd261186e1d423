/// @file Defines `share_of_cache`, by which an engine applies `store_options::cache_share`.
#pragma once

#include <cstdint>

namespace phantomdb::storage {

inline std::uint64_t share_of_cache(std::uint64_t cache_bytes, double share) {
    return share >= 1 ? cache_bytes : static_cast<std::uint64_t>(static_cast<double>(cache_bytes) * share);
}

}  // namespace phantomdb::storage
