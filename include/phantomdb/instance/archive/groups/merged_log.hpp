/// @file Defines `merged_log`, which reads the archived logs of all Raft groups as one. Private to the library.
#pragma once

#include <phantomdb/cluster/groups/commit_record.hpp>
#include <phantomdb/cluster/groups/map.hpp>
#include <phantomdb/instance/archive/groups/group_archive.hpp>

#include <compare>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace phantomdb::log_archive {

/// A restore to a point applies the commits below it. The LSN tells commits apart only while the cluster has one group.
struct log_point {
    static constexpr storage::lsn_type any_lsn = ~storage::lsn_type{0};

    group_time time = cluster::newest_time;
    storage::lsn_type lsn = any_lsn;

    friend auto operator<=>(log_point const&, log_point const&) = default;
};

/// Says where in the logs a backup was taken.
struct backup_origin {
    std::string identity;
    storage::lsn_type lsn = 0;
    group_time time = 0;  ///< It is 0 for a backup of one group, which has the entries up to `lsn`.
    cluster::group_map::records_type map;
};

struct archived_entry {
    enum class kind : std::uint8_t {
        commit,   ///< This is also the outcome of a commit in several groups that has committed.
        prepare,  ///< Its writes come again with the outcome.
        abort,
        staging,  ///< It stores, merges or discards the blocks of a staged commit.
        other,    ///< It has nothing for a restore, or the backup already has its commit.
        end       ///< The archive has no more of this group.
    };

    kind what = kind::other;
    group_id group = cluster::root_group;
    storage::lsn_type lsn = 0;
    log_point logged_at, committed_at;  ///< They differ for an outcome.
    std::optional<instant> mark;        ///< An outcome has the mark of its prepare.
    storage::write_batch batch;
    bool has_visible_writes = false;
    std::optional<std::pair<cluster::commit_id, cluster::commit_record>> record;
    std::optional<std::uint64_t> begins_staged, ends_staged;  ///< It stores or erases this ID's commit record.
    std::optional<error> damage;                              ///< An early end has this.
};

/// Returns the entries behind a backup in the order of their times, groups and LSNs, and follows the map of groups. It
/// reads a group from when that first owns a shard. It keeps one entry of each group in memory. Throws `io_error`, and
/// `data_corrupted` for an entry or a position that cannot be read.
class merged_log {
public:
    /// With `last_entries`, it reads only those groups, and only up to those LSNs.
    merged_log(group_archive& archive, backup_origin const& backup,
               std::optional<std::map<group_id, storage::lsn_type>> last_entries = {});

    /// Returns null after the ends of all groups. The entry is valid until the next call.
    archived_entry const* next();

    /// Returns the map after the last entry.
    cluster::group_map const& map() const { return *map_; }
    /// Returns whether a change of `key` in the group's log changes the database, by the current map.
    bool owns(group_id group, std::string_view key) const;
    /// Returns whether the group had any keys of the database at a point that was already read.
    bool had_keys(group_id group, log_point at) const;
    bool has_keys(group_id group) const { return owners_.contains(group); }
    /// Returns the latest wall-clock mark of what the backup has.
    instant backup_mark() const { return backup_mark_; }
    /// Reports how much of the root group's log was read.
    void report(storage::image_progress const& progress) const;
    /// Returns the LSN of each group's last entry that `next` has returned.
    std::map<group_id, storage::lsn_type> const& last_entries() const { return returned_; }

private:
    struct group_source {
        std::unique_ptr<entry_reader> reader;
        bool has_entry = false;
        std::optional<error> damage{};
        std::map<cluster::commit_id, std::optional<instant>> prepare_marks{};
    };
    struct ownership {
        log_point from, to;
        instant mark;  // This is the mark of the commit at `from`.
    };

    void open(group_id group, group_time from);
    void advance(group_id group, group_source& source);
    void follow_owners(log_point at, instant mark);
    log_point point_of(group_id group, archive_position const& position);
    void describe_entry(group_source& source);
    void describe_end(group_source& source);
    void describe_outcome(group_source& source);

    group_archive& archive_;
    storage::lsn_type const backup_lsn_;
    group_time const backup_time_;
    std::optional<std::map<group_id, storage::lsn_type>> const last_entries_;
    std::unique_ptr<cluster::group_map const> map_;
    std::set<group_id> owners_;
    std::map<group_id, std::vector<ownership>> ownerships_;
    std::map<group_id, group_source> sources_;
    std::set<std::pair<group_time, group_id>> queue_;
    std::map<group_id, storage::lsn_type> returned_;
    storage::lsn_type root_first_ = 0, root_last_ = 0;
    log_point root_point_{0, 0};
    instant backup_mark_{};
    archived_entry entry_;
};

}  // namespace phantomdb::log_archive
