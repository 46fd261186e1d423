/// @file Defines `group_log`: the log of a simulated group, as a node's shard asks it. `cluster/replica.ipp` has that of real nodes.
/// Private to the library and its tests.
#pragma once

#include <phantomdb/cluster/entry_log.hpp>
#include <phantomdb/cluster/group_member.hpp>
#include <phantomdb/sim/environment.hpp>
#include <phantomdb/storage/commit_log.hpp>
#include <phantomdb/testing/simulation/node_surroundings.hpp>

#include <algorithm>
#include <memory>
#include <string>
#include <utility>

namespace phantomdb::testing {

inline constexpr sqlstate unknown_commit_outcome{"08007"};

/// Who waits is asked by the scheduler whether it still has to.
struct polled_signal {
    void notify_all() {}
};
using simulated_log = cluster::entry_log<sim::environment>;
using simulated_member = cluster::group_member<simulated_log, sim::random_source, polled_signal>;

/// What a process shares with its `group_log`, which clients may keep for longer.
struct log_link {
    simulated_log* entries = nullptr;          ///< null once the process has ended
    std::shared_ptr<simulated_member> member;  ///< null while it opens, too
    raft::log_index stored = 0;                ///< everything up to here is in a checkpoint
};

/// `append` and the waits are called on a client's fiber.
class group_log final : public storage::log_kind {
public:
    group_log(node_surroundings& around, std::shared_ptr<log_link> link) : around_(around), link_(std::move(link)) {}

    storage::lsn_type append(std::string_view payload, epoch_type epoch) override {
        if (link_->member == nullptr) throw leadership_lost();
        simulated_member& member = *link_->member;
        if (epoch == 0) {
            around_.reach(sight::follower_write);
            throw error(errc::read_only_sql_transaction, "cannot write on this node");
        }
        if (epoch != member.epoch()) around_.reach(sight::old_epoch);
        if (around_.made == blunder::takes_commits_of_old_epochs) epoch = mistaken_epoch_ = member.epoch();
        if (auto const place = member.propose(raft::payload(std::string(payload)), epoch)) return *place;
        throw leadership_lost();
    }
    void wait_durable(storage::lsn_type lsn, epoch_type epoch) override {
        using cluster::commit_fate;
        if (around_.made == blunder::takes_commits_of_old_epochs && epoch != 0) epoch = mistaken_epoch_;
        auto const member = link_->member;  // the node may go down meanwhile
        auto* const commit = member ? member->find(lsn, epoch) : nullptr;
        if (commit == nullptr) return;  // the store asks about what it was given to apply
        bool const by_index = around_.made == blunder::acknowledges_by_index;
        around_.wait_for_commit(
            [&] { return commit->fate != commit_fate::open || (by_index && member->applied() >= lsn); });
        commit_fate what = by_index && member->applied() >= lsn ? commit_fate::applied : commit->fate;
        member->forget(lsn, epoch);
        if (what == commit_fate::unknown) {
            around_.reach(sight::commit_unknown);
            if (around_.made == blunder::takes_unknown_for_refused) what = commit_fate::refused;
        }
        switch (what) {
            case commit_fate::open:
            case commit_fate::applied: return;
            case commit_fate::refused:
                around_.reach(sight::commit_refused);
                throw error(errc::serialization_failure, "another node has become the leader");
            case commit_fate::stopped:
            case commit_fate::unknown: break;
        }
        throw error(unknown_commit_outcome, "it is not known whether the transaction was committed");
    }
    void wait_written(storage::lsn_type lsn, epoch_type epoch) override { wait_durable(lsn, epoch); }
    bool is_refused(storage::lsn_type) const override { return false; }
    storage::lsn_type durable() const override { return last(); }
    storage::lsn_type last() const override { return link_->member ? link_->member->applied() : 0; }
    void read(storage::lsn_type, storage::log_reader const&) override {}
    void truncate(storage::lsn_type below) override {
        link_->stored = std::max<raft::log_index>(link_->stored, below > 0 ? below - 1 : 0);
    }
    storage::log_statistics statistics() const override {
        return link_->entries ? link_->entries->statistics() : storage::log_statistics{};
    }
    epoch_type epoch() const override { return link_->member ? link_->member->epoch() : 0; }
    bool applies() const override { return true; }
    void repeat(storage::lsn_type from, storage::lsn_type to, storage::log_reader const& reader) override {
        link_->entries->repeat(from, to, reader);
    }

private:
    static error leadership_lost() { return error(errc::serialization_failure, "this node stopped leading"); }

    node_surroundings& around_;
    std::shared_ptr<log_link> link_;
    epoch_type mistaken_epoch_ = 0;
};

}  // namespace phantomdb::testing
