/// @file Declares how the simulation changes the map while clients run.
#pragma once

#include "cluster/groups_simulation/node_process.hpp"
#include "cluster/groups_simulation/tables.hpp"

#include <functional>
#include <optional>

namespace phantomdb::test::groups {

/// Has the real mover move, split or merge shards, or place `table::reserves`. A task calls it. It may fail and leave
/// marks and copies behind, which the next call sometimes removes first. With `key`, it moves that key's shard.
/// `on_step` is called between the mover's steps.
void change_shards(world& context, node_process& process, std::optional<row_key> key,
                   std::function<void()> const& on_step);

}  // namespace phantomdb::test::groups
