/// @file Defines what sql/shards/balancer.hpp declares.
#pragma once

#include <phantomdb/sql/replicated_instance.hpp>
#include <phantomdb/sql/shards/balancer.hpp>
#include <phantomdb/sql/shards/group_placer.hpp>
#include <phantomdb/sql/shards/legacy/conversion.hpp>
#include <phantomdb/sql/shards/rebalancer.hpp>

#include <chrono>
#include <exception>
#include <memory>
#include <string>
#include <utility>

namespace phantomdb::sql {

namespace {

/// What a leader remembers from round to round of one term.
class balancing_term {
public:
    explicit balancing_term(instance::shared_state& shared)
        : shared_(shared), legacy_(shared), groups_(shared), rebalancer_(shared) {}

    /// Returns true while the map changes.
    bool round() {
        // One of the two may fail for long, because a node or a group is down, and must not hold up the other.
        std::exception_ptr failure;
        bool is_busy = false;
        for (auto const part : {&balancing_term::balance_groups, &balancing_term::release_legacy_replicas}) {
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
        cluster::group_picture root = shared_.replica->status().picture;
        if (root.leader != shared_.replica->id()) return false;
        // Rows can leave legacy shards only for another group. They return afterwards if the goal says so.
        if (root.goals.groups == 1U && !shared_.replicated->legacy_shards().map()->empty())
            root.goals.groups = automatic_groups;
        rebalancer_.round(root, groups_);
        return groups_.round(root);
    }

    bool release_legacy_replicas() { return legacy_.round(); }

    instance::shared_state& shared_;
    legacy_keeper legacy_;
    group_placer groups_;
    rebalancer rebalancer_;
};

/// The balancer's thread owns it, and calls it for each round.
class balancing_loop {
public:
    static constexpr std::chrono::milliseconds busy_pause{20}, idle_pause{200};

    explicit balancing_loop(instance::shared_state& shared) : shared_(shared) {}

    /// Returns the pause before the next round.
    std::chrono::milliseconds operator()() {
        if (std::uint64_t const now = shared_.shard->epoch(); std::exchange(epoch_, now) != now) term_.reset();
        if (!shared_.replica->takes_writes() || shared_.shard->is_handing_over()) return idle_pause;
        try {
            if (!term_) term_ = std::make_unique<balancing_term>(shared_);
            bool const is_busy = term_->round();
            last_trouble_.clear();
            locked_rounds_ = 0;
            return is_busy ? busy_pause : idle_pause;
        } catch (std::exception const& failure) {  // the next round begins with a new picture
            auto const* const refusal = dynamic_cast<error const*>(&failure);
            bool const is_locked = refusal && refusal->code == errc::lock_not_available;
            if (is_locked && ++locked_rounds_ == std::chrono::seconds(10) / idle_pause)
                shared_.replica->tell_trouble(
                    "cannot balance shards until an open or prepared transaction that has changed them ends");
            bool const is_usual = is_locked || !shared_.replica->takes_writes();
            if (!is_usual && std::exchange(last_trouble_, failure.what()) != failure.what())
                shared_.replica->tell_trouble("cannot balance shards: " + last_trouble_);
            return idle_pause;
        }
    }

private:
    instance::shared_state& shared_;
    std::unique_ptr<balancing_term> term_;
    std::uint64_t epoch_ = 0;
    std::string last_trouble_;
    int locked_rounds_ = 0;
};

}  // namespace

balancer::balancer(instance::shared_state& shared) { task_.start(balancing_loop::idle_pause, balancing_loop(shared)); }

}  // namespace phantomdb::sql
