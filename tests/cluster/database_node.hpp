/// @file Defines `database_node`: a simulated node with all engines in files, whose content is held against what was agreed on.
#pragma once

#include <phantomdb/testing/simulation/node.hpp>

#include "cluster/surroundings.hpp"

#include <string>
#include <utility>

namespace phantomdb::test {

class database_node final : public testing::simulated_node<storage::engines_of<sim::environment>> {
public:
    database_node(surroundings& around, raft::core_options options, raft::membership first_members, std::uint64_t seed)
        : simulated_node(around, options, std::move(first_members), seed), agreed_(around.agreed) {}

    void compare() {
        if (is_up()) agreed_.compare(shard().view().base(), "node " + std::to_string(id()));
    }

private:
    void restored() override { compare(); }

    agreed_content& agreed_;
};

}  // namespace phantomdb::test
