/// @file Defines what the backups of a cluster share with its WAL archive. A restore erases both of these keys.
///
///     18 · 'a'    →  a random number that names the cluster in its archive; the root group stores it
///     18 · 's'    →  the time of the snapshot; only a backup of several groups has it, together with the map
#pragma once

#include <phantomdb/cluster/groups/keys.hpp>
#include <phantomdb/mvcc/held_records.hpp>

#include <string>

namespace phantomdb::cluster {

inline std::string archive_identity_key() { return storage::object_prefix(schema::group_records_id) + 'a'; }
inline std::string backup_time_key() { return storage::object_prefix(schema::group_records_id) + 's'; }

/// Takes the root group's record of a client's prepared transaction, to which the caller has added the locks of the other
/// groups. Returns it as a single server would have it.
mvcc::held_content held_in_single_store(mvcc::held_content content);

}  // namespace phantomdb::cluster
