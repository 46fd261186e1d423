/// @file Defines `table_wishes`: what the definitions of tables ask of the map, and the changes that grant it.
#pragma once

#include <phantomdb/cluster/shards/shard_map.hpp>
#include <phantomdb/cluster/shards/shard_sizes.hpp>

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace phantomdb::cluster {

/// The homes in [from, to) belong in `region`.
struct region_span {
    std::string from, to, region;
};

/// Empty where there is no catalog.
struct table_wishes {
    std::map<std::uint32_t, std::uint32_t> parents;  ///< by table: the one that it should lie beside; without cycles
    std::set<std::uint32_t> everywhere;              ///< tables and indexes
    std::vector<region_span> regions;                ///< rising and apart
    std::set<std::uint64_t> idle_cuts;               ///< shards that were split off by hand, at a table that is dropped
    cut_rule cut;                                    ///< empty: at any key
};

struct wish_steps {
    std::vector<std::uint32_t> everywhere;
    std::map<std::uint32_t, std::uint32_t> parents;
    std::vector<std::string> cuts;
    std::map<std::uint64_t, std::string> regions;  ///< by shard
    std::set<std::uint64_t> idle_cuts;

    bool empty() const {
        return everywhere.empty() && parents.empty() && cuts.empty() && regions.empty() && idle_cuts.empty();
    }
};

namespace detail {

inline void find_region_steps(shard_map const& map, std::vector<region_span> const& regions, wish_steps& steps) {
    for (region_span const& span : regions) {
        for (std::string const& home : {span.from, span.to}) {
            placed_shard const* const shard = map.shard_of_home(home);
            if (shard != nullptr && shard->from != home && shard->fillers.empty()) steps.cuts.push_back(home);
        }
    }
    if (!steps.cuts.empty()) return;
    for (placed_shard const& shard : map.shards()) {
        auto const span = std::ranges::upper_bound(regions, shard.from, {}, &region_span::to);
        bool const is_inside =
            span != regions.end() && span->from <= shard.from && !shard.to.empty() && shard.to <= span->to;
        if (std::string const region = is_inside ? span->region : ""; region != shard.region)
            steps.regions[shard.number] = region;
    }
}

}  // namespace detail

/// Those that can be granted now. A table that has been parted from its parent stays so: its rows would have to be copied.
inline wish_steps unmet_wishes(shard_map const& map, table_wishes const& wishes) {
    wish_steps steps;
    if (map.empty()) return steps;
    if (map.shards().front().is_everywhere) {
        for (std::uint32_t const object : wishes.everywhere) {
            if (map.root_of(object) != 0) steps.everywhere.push_back(object);
        }
        return steps;
    }
    for (auto const& [child, parent] : wishes.parents) {
        std::uint32_t const root = map.root_of(parent);
        if (root != map.root_of(child) && map.are_in_one_shard(child, root)) steps.parents[child] = parent;
    }
    steps.idle_cuts = wishes.idle_cuts;
    if (steps.parents.empty()) detail::find_region_steps(map, wishes.regions, steps);
    return steps;
}

/// Through a `map_editor`.
template <class Editor>
void grant_wishes(Editor& editor, wish_steps const& steps) {
    for (std::uint32_t const object : steps.everywhere) editor.put_everywhere(object);
    for (auto const& [child, parent] : steps.parents) editor.put_beside(child, parent);
    for (std::string const& home : steps.cuts) editor.split(home);
    for (auto const& [shard, region] : steps.regions) editor.set_region(shard, region);
    for (std::uint64_t const shard : steps.idle_cuts)
        editor.set_marks(shard, false, editor.known(shard).is_placed_by_hand);
}

}  // namespace phantomdb::cluster
