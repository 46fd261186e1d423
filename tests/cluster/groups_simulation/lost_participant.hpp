/// @file Declares a scripted race between the outcome of a commit and the loss of one of its participants.
#pragma once

#include "cluster/groups_simulation/simulated_cluster.hpp"

namespace phantomdb::test::groups {

/// Prepares a commit in groups 1 to 3, gives up group 3, and lets the dead session's outcome reach group 1 while the
/// participants recover. Throws `violation` unless groups 1 and 2 end alike. It must run on a task of `process`, in a
/// settled cluster, which cannot be used afterwards.
void race_outcome_with_loss(world& context, simulated_cluster& cluster, node_process& process);

// These two commit in groups 1 to 3, as if group 3 had voted before it lost its majority. They run on a task of `process`.

/// Only group 1 gets the outcome, while the recovery is already waiting for group 3.
void send_outcome_during_recovery(world& context, node_process& process);
/// The other votes arrive after the rebuild. Throws `violation` if the commit is acknowledged.
void commit_with_lost_vote(world& context, node_process& process);

}  // namespace phantomdb::test::groups
