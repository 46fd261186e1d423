/// @file Defines where nodes are (`place`), what users ask of a group's placement (`placement_goals`), and what is known of its
/// members at one moment (`group_picture`). cluster/placement.hpp decides from these.
#pragma once

#include <phantomdb/raft/ids.hpp>

#include <boost/serialization/version.hpp>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::cluster {

/// A zone in a region, written `eu/a`. Both are empty for a node that was started without a place.
struct place {
    std::string region, zone;

    bool empty() const { return region.empty(); }
    std::string text() const { return empty() ? "" : region + '/' + zone; }

    friend bool operator==(place const&, place const&) = default;
};

inline constexpr std::string_view place_name_rule = "Names have 1 to 63 letters, digits, '-', '_' or '.'.";

/// Whether a region or a zone can be called so.
inline bool is_place_name(std::string_view name) {
    return !name.empty() && name.size() <= 63 && std::ranges::all_of(name, [](char c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' || c == '_' ||
               c == '.';
    });
}

/// Reads what `place::text` writes; nothing for other text.
inline std::optional<place> parse_place(std::string_view text) {
    if (text.empty()) return place{};
    std::size_t const slash = text.find('/');
    if (slash == text.npos || !is_place_name(text.substr(0, slash)) || !is_place_name(text.substr(slash + 1)))
        return std::nullopt;
    return place{std::string(text.substr(0, slash)), std::string(text.substr(slash + 1))};
}

/// What can be lost at once. The numbers are stored.
enum class failure_domain : std::uint8_t { node, zone, region };
inline constexpr std::array<std::string_view, 3> failure_domain_names{"node", "zone", "region"};
inline std::string name_of(failure_domain domain) {
    return std::string(failure_domain_names.at(static_cast<std::size_t>(domain)));
}

/// What users have asked for. One record of the replicated store, in the form of codec/archive.hpp.
struct placement_goals {
    std::string home_region;  ///< empty: none
    std::optional<failure_domain> survive;
    std::optional<std::int64_t> replace_after_ms;
    std::set<raft::node_id> draining;  ///< with their incarnations: a number that is used again does not drain
    /// The replicas of each shard; 0 stands for all nodes. With a value, every table leaves the root group.
    std::optional<std::uint32_t> copies{};
    std::optional<std::uint64_t> shard_bytes{};

    // These have records of their own (sql/shards/cluster_goals.hpp), which older nodes ignore.

    /// The number of Raft groups; 0 stands for `auto`. Without a value, the cluster keeps the groups that it has.
    std::optional<std::uint32_t> groups{};
    /// The cluster began as a single server. Its second node does not vote until there is a third.
    bool avoids_two_voters = false;

    /// Whether places matter for who votes.
    bool is_stated() const { return survive || !home_region.empty(); }
    failure_domain domain() const { return survive.value_or(failure_domain::node); }
    /// How long a voter may be silent before it loses its vote; 0: for ever.
    std::chrono::milliseconds replace_after() const {
        return std::chrono::milliseconds(replace_after_ms.value_or(600'000));
    }

    /// A larger shard is split.
    std::uint64_t shard_size() const { return shard_bytes.value_or(std::uint64_t{4} << 30); }

    /// Without goals for shards the record stays readable for nodes that know none.
    unsigned archive_version() const { return copies || shard_bytes ? 1 : 0; }
    template <class Archive>
    void serialize(Archive& archive, unsigned version) {
        archive & home_region & survive & replace_after_ms & draining;
        if (version >= 1) archive & copies & shard_bytes;
    }
    friend bool operator==(placement_goals const&, placement_goals const&) = default;
};

struct member_picture {
    raft::node_id node = raft::nobody;
    std::optional<place> where{};  ///< nothing: it has never reported, as nodes of protocol 2 don't
    bool is_voter = false;
    bool is_heard = false;
    bool is_overdue = false;    ///< silent for longer than `placement_goals::replace_after`
    bool is_caught_up = false;  ///< heard, and has nearly all of the log
    bool can_lead = false;      ///< caught up, reaches a majority, is not stopping, and was not tried a moment ago

    bool has_place() const { return where && !where->empty(); }
};

struct group_picture {
    raft::node_id leader = raft::nobody;
    std::vector<member_picture> members;
    placement_goals goals;

    /// Null for a node that is no member.
    member_picture const* find(raft::node_id node) const {
        auto const found = std::ranges::find(members, node, &member_picture::node);
        return found != members.end() ? &*found : nullptr;
    }
    bool drains(member_picture const& member) const { return goals.draining.contains(member.node); }
    bool is_at_home(member_picture const& member) const {
        return member.has_place() && member.where->region == goals.home_region;
    }
};

/// Whether a goal is met, in words for people.
struct goal_verdict {
    std::string name, value;
    bool is_stated = false;           ///< else `value` is the default
    std::string problem{}, advice{};  ///< empty while it is met

    bool is_met() const { return problem.empty(); }
};

}  // namespace phantomdb::cluster

BOOST_CLASS_VERSION(phantomdb::cluster::placement_goals, 1)
