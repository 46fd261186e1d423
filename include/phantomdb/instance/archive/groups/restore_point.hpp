/// @file Defines `choose_restore_point`, which decides how far a cluster's WAL archive is replayed.
#pragma once

#include <phantomdb/instance/archive/groups/merged_log.hpp>
#include <phantomdb/storage/image.hpp>

#include <map>
#include <optional>
#include <string>

namespace phantomdb::log_archive {

struct restore_point {
    log_point end;
    /// No later entry has a commit below `end`, except the merges of staged commits.
    std::map<group_id, storage::lsn_type> last_entries;
};

/// Returns the greatest point below which no commit has a mark after `until`. Every group's archive must have passed it,
/// and must have the outcomes of the commits below it.
///
/// Without `until`, it returns the greatest point that meets these conditions, unless that would drop more than the last
/// few seconds of commits.
///
/// Throws `invalid_parameter_value` for a time that cannot be reached, `object_not_in_prerequisite_state` if the archive
/// does not continue the backup, `data_corrupted` and `io_error`. The errors name the group.
restore_point choose_restore_point(group_archive& archive, backup_origin const& backup, std::optional<instant> until,
                                   storage::image_progress const& progress);

}  // namespace phantomdb::log_archive
