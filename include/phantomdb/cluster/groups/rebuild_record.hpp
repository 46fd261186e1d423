/// @file Defines what the root group stores about the rebuilding of a Raft group from one surviving replica.
/// rebuild.hpp describes the steps.
///
///     18 · 'n' · 'r' · u64 group                  →  `rebuild_record`, of the group's last rebuild
///     18 · 'n' · 'c' · u64 process · u64 number   →  the time of a commit whose outcome a survivor may lack
///     18 · 'n' · 't'                              →  the text that the last rebuild returned
///
/// These keys are outside the map, because an undecided commit may hold the map's lock until the group works again.
/// Every group also stores this key, by which a rebuild finds rows that are obsolete or have another layout:
///
///     18 · 'n' · 'e' · u32 object                 →  the schema version of its last truncation or rewrite
#pragma once

#include <phantomdb/cluster/groups/keys.hpp>
#include <phantomdb/codec/archive.hpp>
#include <phantomdb/raft/ids.hpp>

#include <optional>
#include <string>

namespace phantomdb::cluster {

/// The numbers are stored.
enum class rebuild_stage : std::uint8_t { fencing, forcing, finished };

struct rebuild_record {
    /// The lost replicas may have had any number of elections, and nodes ignore the leader of an older term.
    static constexpr raft::term_number term_gap = 1'000'000;

    rebuild_stage stage = rebuild_stage::fencing;
    raft::node_id survivor = raft::nobody;  ///< The Raft ID of the replica whose log the group continues.
    std::uint32_t last_replica = 0;         ///< The value of `group_record::last_replica` before the rebuild.
    raft::term_number term = 0;             ///< The survivor changes its membership in this term.
    /// Commits with times in this range may be missing. A finished rebuild refuses the snapshots below its end.
    group_time gap_from = 0, gap_to = 0;
    group_time last_entry = 0;         ///< The survivor had applied no commit with a later time.
    std::uint64_t schema_version = 0;  ///< The survivor had applied at least this version.

    bool fences(raft::node_id id) const { return id != survivor && (id >> 32) <= last_replica; }
    /// Returns a number that rises with each stage of each rebuild of the group.
    std::uint64_t generation() const { return 3 * (term / term_gap) + static_cast<std::uint64_t>(stage); }

    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & stage & survivor & last_replica & term & gap_from & gap_to & last_entry & schema_version;
    }
};

inline std::string rebuild_key(group_id group) {
    return group_key(group_key_kind::last_number) + 'r' + big_endian(group);
}
inline std::string rebuild_report_key() { return group_key(group_key_kind::last_number) + 't'; }
inline std::string rewrite_prefix() { return group_key(group_key_kind::last_number) + 'e'; }
inline std::string rewrite_key(std::uint32_t object) { return rewrite_prefix() + storage::object_prefix(object); }
inline std::string recovered_outcome_prefix() { return group_key(group_key_kind::last_number) + 'c'; }

template <class Snapshot>
std::optional<rebuild_record> find_rebuild(Snapshot const& root, group_id group) {
    auto const stored = root.get(rebuild_key(group));
    return stored ? std::optional(codec::unpack<rebuild_record>(stored->value)) : std::nullopt;
}

template <class Snapshot>
std::optional<rebuild_record> find_unfinished_rebuild(Snapshot const& root, group_id group) {
    auto const record = find_rebuild(root, group);
    return record && record->stage != rebuild_stage::finished ? record : std::nullopt;
}

}  // namespace phantomdb::cluster
