/// @file Defines `copy_spread`: how well the places of a shard's copies suit the goals.
#pragma once

#include <phantomdb/cluster/goals.hpp>

#include <algorithm>
#include <compare>
#include <cstddef>
#include <span>
#include <string_view>

namespace phantomdb::cluster {

/// Greater is better; earlier members weigh more. One copy is enough to go on with, so two domains survive the loss of either.
struct copy_spread {
    std::size_t safe_domains = 0;  ///< `domains`, but at most 2
    std::size_t in_region = 0;     ///< copies in the shard's own region
    std::size_t domains = 0;

    friend auto operator<=>(copy_spread const&, copy_spread const&) = default;
};

/// `places` has one entry for each copy. Nodes without a place count as one zone.
inline copy_spread spread_of(std::span<place const* const> places, failure_domain domain, std::string_view region) {
    copy_spread spread;
    for (auto copy = places.begin(); copy != places.end(); ++copy) {
        auto const is_neighbour = [&](place const* other) {
            return domain == failure_domain::zone ? **copy == *other : (*copy)->region == other->region;
        };
        if (domain == failure_domain::node || std::none_of(places.begin(), copy, is_neighbour)) ++spread.domains;
        if (!region.empty() && (*copy)->region == region) ++spread.in_region;
    }
    spread.safe_domains = std::min<std::size_t>(spread.domains, 2);
    return spread;
}

}  // namespace phantomdb::cluster
