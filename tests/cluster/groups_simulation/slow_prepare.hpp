/// @file Declares the trial of a large commit whose rows reach one group seconds later than another.
#pragma once

#include "cluster/groups_simulation/node_process.hpp"

namespace phantomdb::test::groups {

/// A task of `process` calls this in a cluster without faults. Throws the commit's error if it fails.
void commit_over_slow_link(world& context, node_process& process);

}  // namespace phantomdb::test::groups
