/// @file Defines `database_node`: a simulated node with all engines in files, whose content is held against what was agreed on.
#pragma once

#include <phantomdb/testing/simulation/node.hpp>

#include "cluster/node_calls.hpp"
#include "cluster/surroundings.hpp"

#include <optional>
#include <string>
#include <utility>

namespace phantomdb::test {

class database_node final : public testing::simulated_node<storage::engines_of<sim::environment>> {
public:
    database_node(surroundings& around, raft::core_options options, raft::membership first_members, std::uint64_t seed)
        : simulated_node(around, options, std::move(first_members), seed), around_(around) {}

    void compare() {
        if (is_up()) around_.agreed.compare(shard().view().base(), "node " + std::to_string(id()));
    }

    /// Whether it still keeps something for a transaction.
    bool has_transactions() {
        return is_up() && (calls_->remote_transactions() > 0 || shard().locks().locked_keys() > 0);
    }

private:
    void restored() override { compare(); }
    void opened() override { calls_.emplace(around_, id(), shard()); }
    void steps() override { calls_->step(); }
    void closes() override {
        if (calls_) calls_->stop();
    }
    void follow(raft::node_id leader, raft::term_number term) override { calls_->follow(leader, term); }
    void advanced(std::span<storage::logged_batch const> batches, raft::entry_id last, bool skips) override {
        calls_->advanced(batches, last, skips);
    }
    void hear_call(raft::node_id from, std::string const& bytes) override { calls_->hear(from, bytes); }

    surroundings& around_;
    std::optional<node_calls<shard_type>> calls_;
};

}  // namespace phantomdb::test
