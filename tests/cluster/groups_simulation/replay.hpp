/// @file Defines `replay`, which finds the true history of each row in the committed logs, as a restore would.
#pragma once

#include "cluster/groups_simulation/raft_model.hpp"
#include "cluster/groups_simulation/tables.hpp"

#include <deque>
#include <map>
#include <set>
#include <vector>

namespace phantomdb::test::groups {

/// One log entry has written or erased a row that its group owned.
struct row_change {
    row_value value;
    group_time time = 0;
    group_id group = cluster::root_group;
    raft::log_index index = 0;
    std::uint64_t committed_at = 0;
    cluster::commit_id commit;  ///< The changes of one transaction share it, in all groups.
};

struct replayed_logs {
    /// The changes are ordered by time, group and index. Each row begins with its initial value, even if it is absent.
    std::map<row_key, std::vector<row_change>> rows;
    /// It says for each commit in several groups when its first outcome was committed.
    std::map<cluster::commit_id, std::uint64_t> first_outcomes;
    /// These participants have not applied a commit that others have.
    std::set<std::pair<cluster::commit_id, group_id>> missing_parts;
    std::set<std::pair<cluster::commit_id, group_id>> prepared_parts;
};

/// Throws `violation` if the participants of a commit disagree about its time.
replayed_logs replay(world& context, std::deque<raft_group> const& groups);

}  // namespace phantomdb::test::groups
