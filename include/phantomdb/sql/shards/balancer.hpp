/// @file Defines `balancer`: the thread that looks after the Raft groups and shards while its node leads. Private to the library.
#pragma once

#include <phantomdb/env/repeating_task.hpp>
#include <phantomdb/sql/instance_state.hpp>

namespace phantomdb::sql {

class balancer {
public:
    /// `shared` is a node's, with its catalog. The destructor waits for the round under way, so the replica is stopped
    /// first.
    explicit balancer(instance::shared_state& shared);

private:
    env::repeating_task task_;
};

}  // namespace phantomdb::sql
