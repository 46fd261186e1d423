/// @file Defines what sql/shards/balancer.hpp declares.
#pragma once

#include <phantomdb/cluster/shards/shard_steward.hpp>
#include <phantomdb/sql/replicated_instance.hpp>
#include <phantomdb/sql/shards/balancer.hpp>
#include <phantomdb/sql/shards/families.hpp>
#include <phantomdb/sql/shards/group_steward.hpp>
#include <phantomdb/sql/shards/rebalancer.hpp>

#include <algorithm>
#include <chrono>
#include <exception>
#include <memory>
#include <optional>
#include <set>
#include <tuple>
#include <utility>

namespace phantomdb::sql {

namespace {

/// What a leader remembers from round to round of one term.
class balancing_term {
public:
    explicit balancing_term(instance::shared_state& shared)
        : shared_(shared),
          steward_(std::chrono::milliseconds(shared.configuration.number("phantomdb.election_timeout"))),
          groups_(shared),
          rebalancer_(shared) {}

    /// Returns true while the map changes.
    bool round() {
        // One of the two may fail for long, because a node or a group is down, and must not hold up the other.
        std::exception_ptr failure;
        bool is_busy = false;
        for (auto const part : {&balancing_term::balance_groups, &balancing_term::balance_copies}) {
            try {
                is_busy = (this->*part)() || is_busy;
            } catch (std::exception const&) {
                failure = std::current_exception();
            }
        }
        if (failure) std::rethrow_exception(failure);
        return is_busy;
    }

private:
    bool balance_groups() {
        cluster::group_picture const root = shared_.replica->status().picture;
        if (root.leader != shared_.replica->id()) return false;
        rebalancer_.round(root, groups_);
        return groups_.round(root);
    }

    /// Places the copies of the root group's own rows.
    bool balance_copies() {
        auto& shards = shared_.replicated->shards();
        auto const map = shards.map();
        cluster::replica_status const status = shared_.replica->status();  // after the map: see `picture_nodes`
        cluster::group_picture const& group = status.picture;
        if (group.leader != shared_.replica->id()) return false;
        if (group.goals.copies) follow_catalog(map, group);
        auto const now =
            std::chrono::duration_cast<std::chrono::milliseconds>(std::chrono::steady_clock::now().time_since_epoch());
        auto laggards = shards.laggards();
        laggards.merge(limit_log(status, now));
        exec::sql_view const root_rows(shared_.shard->with_staged(shared_.shard->stored()), {}, nullptr);
        auto const plan =
            steward_.plan(root_rows, *map, cluster::picture_nodes(*map, group, shards.reports(), laggards), group.goals,
                          wishes_, now);
        if (!plan) return false;
        auto transaction = shared_.shard->begin();
        if (cluster::carry_out(transaction, *map, *plan)) transaction.commit();
        return true;
    }

    /// The log is in memory, too, so it cannot wait for a node for ever. Returns the nodes that are to leave the map for that reason.
    /// If it grows on, one of them has the only copy of a shard, and rows are refused.
    std::set<raft::node_id> limit_log(cluster::replica_status const& status, std::chrono::milliseconds now) {
        constexpr std::chrono::seconds allowed_lag{2};
        if (now >= marked_at_ + allowed_lag) due_ = std::exchange(next_due_, status.applied), marked_at_ = now;
        auto const bytes_of = [&](char const* name) {
            return static_cast<std::uint64_t>(std::max<std::int64_t>(shared_.configuration.number(name), 1)) << 20;
        };
        std::uint64_t const usual = bytes_of("max_wal_size"), allowance = 16 * bytes_of("wal_keep_size");
        auto& shards = shared_.replicated->shards();
        auto late = status.log_bytes > usual + allowance ? shards.behind(due_) : std::set<raft::node_id>{};
        bool const is_full = !late.empty() && status.log_bytes > usual + 2 * allowance;
        shards.refuse_rows_for(is_full ? *late.begin() : raft::nobody);
        return late;
    }

    void follow_catalog(std::shared_ptr<cluster::shard_map const> const& map, cluster::group_picture const& group) {
        std::set<std::string> regions;
        for (cluster::member_picture const& member : group.members) {
            if (member.has_place()) regions.insert(member.where->region);
        }
        auto const catalog = shared_.catalog.settled();
        auto sources = std::tuple(catalog->version(), map, regions);
        if (sources == wishes_from_) return;
        wishes_ = wishes_of(*catalog, *map, regions);
        wishes_from_ = std::move(sources);
    }

    instance::shared_state& shared_;
    cluster::shard_steward steward_;
    group_steward groups_;
    rebalancer rebalancer_;
    cluster::table_wishes wishes_;
    raft::log_index due_ = 0, next_due_ = 0;  // what this node had applied at the last two marks
    std::chrono::milliseconds marked_at_{};
    std::tuple<std::uint64_t, std::shared_ptr<cluster::shard_map const>, std::set<std::string>> wishes_from_;
};

}  // namespace

balancer::~balancer() {
    {
        std::lock_guard const hold(mutex_);
        is_stopping_ = true;
    }
    wake_.notify_all();
    thread_.join();
}

void balancer::run() {
    constexpr std::chrono::milliseconds busy_pause{20}, idle_pause{200};
    std::optional<balancing_term> term;
    std::uint64_t epoch = 0;
    std::string last_trouble;
    int locked_rounds = 0;
    for (auto pause = idle_pause;;) {
        if (std::unique_lock hold(mutex_); wake_.wait_for(hold, pause, [&] { return is_stopping_; })) return;
        pause = idle_pause;
        if (std::uint64_t const now = shared_.shard->epoch(); std::exchange(epoch, now) != now) term.reset();
        if (!shared_.replica->takes_writes() || shared_.shard->is_handing_over()) continue;
        try {
            if (!term) term.emplace(shared_);
            if (term->round()) pause = busy_pause;
            last_trouble.clear();
            locked_rounds = 0;
        } catch (std::exception const& failure) {  // the next round begins with a new picture
            auto const* const refusal = dynamic_cast<error const*>(&failure);
            bool const is_locked = refusal && refusal->code == errc::lock_not_available;
            if (is_locked && ++locked_rounds == std::chrono::seconds(10) / idle_pause)
                shared_.replica->tell_trouble(
                    "cannot balance shards until an open or prepared transaction that has changed them ends");
            bool const is_usual = is_locked || !shared_.replica->takes_writes();
            if (!is_usual && std::exchange(last_trouble, failure.what()) != failure.what())
                shared_.replica->tell_trouble("cannot balance shards: " + last_trouble);
        }
    }
}

}  // namespace phantomdb::sql
