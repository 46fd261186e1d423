/// @file Defines `modeled_cluster`, which runs `plan_shards` and `plan_groups` as the root group's leader does.
#pragma once

#include <phantomdb/cluster/groups/shard_plan.hpp>
#include <phantomdb/codec/archive.hpp>
#include <phantomdb/sim/random.hpp>

#include "cluster/balance/modeled_groups.hpp"
#include "cluster/balance/modeled_tables.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <utility>
#include <vector>

namespace phantomdb::test {

/// What the rebalancer did until it came to rest.
struct balance_effort {
    std::size_t changes = 0, replicas = 0;  ///< These count the changes of the shards, and the copied replicas.
    double minutes = 0;                     ///< Each change takes half a second, and copying takes no time.
};

/// It follows sql/shards/rebalancer.ipp. The functions throw `std::runtime_error` at the first violation.
class modeled_cluster {
public:
    modeled_cluster(std::uint64_t seed, std::size_t nodes, cluster::placement_goals const& goals,
                    std::vector<modeled_table> tables)
        : random_(seed), tables_(std::move(tables)), groups_(goals) {
        for (std::size_t i = 0; i < nodes; ++i) groups_.join();
        picture_.map = std::make_shared<cluster::group_map const>();
        picture_.tables = tables_.wanted();
        picture_.groups_goal = goals.groups;
        picture_.shard_size = goals.shard_size();
        picture_.may_merge_groups = true;
    }

    sim::random_source& random() { return random_; }
    modeled_tables& tables() { return tables_; }
    modeled_groups& groups() { return groups_; }
    cluster::rebalance_state const& picture() const { return picture_; }
    cluster::group_map const& map() const { return *picture_.map; }
    std::map<cluster::group_id, double> group_rates() const { return tables_.group_rates(map()); }

    /// Lets half a second pass, and returns whether anything is going on.
    bool round() {
        if (rounds_++ % rounds_per_period == 0) end_period();
        bool is_busy = groups_.round(map(), std::exchange(request_, {}), random_);
        if (groups_.picture().groups != map().groups()) store_groups();
        has_news_ |= std::exchange(picture_.nodes, groups_.staying_nodes()) != groups_.staying_nodes();
        picture_.copies = groups_.copies();
        if (!std::exchange(has_news_, false)) return is_busy;

        tables_.measure(picture_);
        request_ = cluster::plan_shards(picture_);
        if (!request_.step) picture_.is_balancing = false;
        else carry_out(*request_.step);
        return is_busy || request_.step || request_.retired || request_.wanted_groups > 0;
    }

    /// Runs until nothing happens, although every shard may move and the samples are new.
    balance_effort settle() {
        constexpr std::size_t quiet_rounds = (periods + 2) * rounds_per_period;
        constexpr std::size_t most_rounds = std::size_t{24} * 3600 * 2;
        groups_.begin_event();
        changes_ = 0;
        std::size_t const start = rounds_;
        std::size_t busy_until = start;
        for (std::size_t quiet = 0; quiet < quiet_rounds;) {
            require_of_balance(rounds_ - start < most_rounds, "the rebalancer does not come to rest within a day");
            quiet = round() ? 0 : quiet + 1;
            if (quiet == 0) busy_until = rounds_;
            if (quiet < quiet_rounds || moved_until_.empty()) continue;
            for (auto const& [shard, until] : moved_until_) rounds_ = std::max(rounds_, until);
            quiet = 0;
        }
        return {changes_, groups_.begin_event(), static_cast<double>(busy_until - start) / 120};
    }

private:
    static constexpr std::size_t periods = 3, rounds_per_period = 20, periods_between_moves = 60;

    template <class Key>
    void expire(std::map<Key, std::size_t>& until, std::set<Key>& keys) const {
        std::erase_if(until, [&](auto const& entry) { return entry.second <= rounds_; });
        std::erase_if(keys, [&](Key key) { return !until.contains(key); });
    }

    void end_period() {
        tables_.end_period();
        auto& recent = picture_.periods.empty() ? first_periods_ : picture_.periods;
        recent.push_back(tables_.sample(map(), random_));
        if (recent.size() > periods) recent.erase(recent.begin());
        if (first_periods_.size() == periods) picture_.periods = std::exchange(first_periods_, {});
        picture_.shard_bytes.clear();
        expire(moved_until_, picture_.recently_moved);
        expire(unmeasured_until_, picture_.unmeasured_families);
        has_news_ = true;
    }

    /// Making the map checks that every key has one shard, in a group that exists.
    void apply(storage::write_batch const& writes) {
        picture_.map = std::make_shared<cluster::group_map const>(map().changed_by(writes));
        has_news_ = true;
    }

    void store_groups() {
        storage::write_batch writes;
        for (auto const& [group, record] : map().groups()) writes.erase(cluster::group_record_key(group));
        for (auto const& [group, record] : groups_.picture().groups)
            writes.put(cluster::group_record_key(group), codec::pack(record));
        apply(writes);
    }

    void carry_out(cluster::shard_step& step) {
        using enum cluster::shard_step_kind;
        ++changes_;
        std::uint64_t const last_generation = last_generation_;
        step.change.number_shards([&](std::uint64_t count) { return (last_number_ += count) - count + 1; },
                                  [&] { return ++last_generation_; });
        apply(step.change.writes(map()));
        for (cluster::group_shard const& shard : step.change.base->shards_of(step.family)) {
            if (step.kind == merge && !map().records().contains(cluster::group_shard_key(shard.number)))
                picture_.shard_bytes.erase(shard.number);
        }

        for (cluster::group_shard const& shard : map().shards_of(step.family)) {
            if (step.moved && shard.from == step.moved->from) {
                moved_until_[shard.number] = rounds_ + periods_between_moves * rounds_per_period;
                picture_.recently_moved.insert(shard.number);
            }
            if (shard.generation > last_generation) picture_.shard_bytes.erase(shard.number);
        }
        picture_.is_balancing |= step.kind == load || step.kind == empty;
        if (step.kind != rising) return;
        unmeasured_until_[step.family] = rounds_ + (periods + 1) * rounds_per_period;
        picture_.unmeasured_families.insert(step.family);
    }

    sim::random_source random_;
    modeled_tables tables_;
    modeled_groups groups_;
    cluster::rebalance_state picture_;
    cluster::rebalance_plan request_;  // The last plan may ask for more or fewer groups.
    std::vector<cluster::load_period> first_periods_;
    std::map<std::uint64_t, std::size_t> moved_until_;
    std::map<std::uint32_t, std::size_t> unmeasured_until_;
    std::size_t rounds_ = 0, changes_ = 0;
    std::uint64_t last_number_ = 0, last_generation_ = 0;
    bool has_news_ = true;
};

}  // namespace phantomdb::test
