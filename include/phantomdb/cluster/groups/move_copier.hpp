/// @file Defines `move_copier`, which copies the keys of a `map_change` to their new groups, and follows their changes.
#pragma once

#include <phantomdb/cluster/groups/map_change.hpp>
#include <phantomdb/cluster/groups/move_fence.hpp>
#include <phantomdb/cluster/groups/move_requests.hpp>

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

namespace phantomdb::cluster {

/// One thread uses it. Its members wait, and throw `move_conflict` if the change is outdated or a watch is lost.
class move_copier {
public:
    /// It borrows all its arguments. `after` is the map after the change. It adds the copied bytes to `copied_bytes`.
    move_copier(group_node& node, move_fence const& fence, move_limits const& limits, map_change const& change,
                group_map const& after, std::uint64_t& copied_bytes);

    /// Returns the ranges that each source and each target takes part in.
    std::map<group_id, std::vector<key_range>> ranges_by_group() const;
    std::set<group_id> sources() const;
    /// Throws unless `map` and the definitions are still those that the change was planned on.
    void require_current(group_map const& map) const;

    /// Starts the watches, and gives the targets the engine records. The fence has claimed all groups.
    void begin();
    /// Copies until few changes are left, or until that seems not to happen.
    void catch_up();
    /// Copies the rest, while nobody can write the keys. Returns false, and copies nothing, if the rest is too large.
    bool finish();
    /// Ends the watches.
    void end();

private:
    struct source_state {
        std::vector<key_transfer> transfers;  // They are sorted and disjoint.
        std::uint64_t watch = 0, round = 0;
        std::deque<key_transfer> uncopied;
        std::set<std::string> changed_keys;
    };
    using batches = std::map<group_id, storage::write_batch>;

    void copy_engine_records(group_id target) const;
    void take_changes(group_id source, source_state& state, move_request_kind kind);
    void erase_copies(key_transfer const& transfer) const;
    void copy_first_range(group_id source, source_state& state);
    void copy_changed_keys(group_id source, source_state& state);
    /// Returns nothing unless the key leaves `source`.
    std::optional<group_id> target_of(group_id source, std::string_view key) const;
    void write(batches const& by_target);

    group_node& node_;
    move_fence const& fence_;
    move_limits const& limits_;
    map_change const& change_;
    group_map const& after_;
    std::uint64_t& copied_bytes_;
    std::set<std::uint32_t> const objects_;
    std::map<group_id, source_state> sources_;
    std::map<group_id, std::set<std::uint32_t>> objects_by_target_;
};

}  // namespace phantomdb::cluster
