/// @file Runs the thread of the `rebalancer`.
#pragma once

#include <phantomdb/cluster/groups/everywhere_tables.hpp>
#include <phantomdb/cluster/groups/group_plan.hpp>
#include <phantomdb/cluster/groups/mover.hpp>
#include <phantomdb/cluster/groups/rebuild_record.hpp>
#include <phantomdb/instance/sagas/records.hpp>
#include <phantomdb/sql/replicated_instance.hpp>
#include <phantomdb/sql/shards/feed_keeper.hpp>
#include <phantomdb/sql/shards/group_placer.hpp>
#include <phantomdb/sql/shards/legacy/conversion.hpp>
#include <phantomdb/sql/shards/rebalancer.hpp>
#include <phantomdb/sql/shards/shard_meter.hpp>
#include <phantomdb/sql/shards/wanted_tables.hpp>
#include <phantomdb/table/index/unfinished_indexes.hpp>

#include <algorithm>
#include <chrono>
#include <map>
#include <string>
#include <tuple>
#include <utility>

namespace phantomdb::sql {

/// Has what the thread remembers from one round to the next.
class rebalancer::worker {
public:
    explicit worker(rebalancer& owner)
        : owner_(owner),
          shared_(owner.shared_),
          node_(shared_.replicated->groups()),
          epoch_(shared_.shard->epoch()),
          period_(std::min<milliseconds>(
              longest_period, 20 * milliseconds(shared_.configuration.number("phantomdb.election_timeout")))),
          meter_(node_),
          mover_(node_, {}, [this](std::uint64_t bytes) { follow_progress(bytes); }),
          feeds_(shared_, [this](std::string text) { log(std::move(text)); }) {}

    /// Returns true if it has changed the map, or has more to do.
    bool round(cluster::group_picture const& root) {
        require_term();
        // A cluster that never had groups, and cannot gain by them, measures nothing.
        if (!follow_cluster(root) && !node_.is_active()) return false;
        if (is_rebuilding()) return false;  // A mover would erase rows that the rebuild may still need.
        if (node_.is_active()) recover();
        bool const is_draining = node_.is_active() && feeds_.round();
        finish_conversion();
        storage::lsn_type const position = node_.root().history().position();  // It comes before the catalog.
        follow_catalog();
        follow_sagas();
        mark_everywhere_tables();
        if (clock::now() >= period_end_) end_period();
        has_news_ |= expire(blocked_until_, picture_.blocked_families);
        if (!std::exchange(has_news_, false)) return is_draining;

        meter_.measure(picture_, picture_.groups_goal == 0U && !picture_.periods.empty());
        cluster::rebalance_plan plan = cluster::plan_shards(picture_);
        if (plan.wanted_groups > 0 || plan.retired) {
            std::lock_guard const hold(owner_.mutex_);
            owner_.wanted_groups_ = plan.wanted_groups;
            owner_.retired_ = plan.retired;
        }
        // Manual split points come first, so that the rows between them can go to different groups.
        if (auto split = inherit_split_points(*shared_.replicated->legacy_shards().map(), picture_))
            plan.step = std::move(split);
        if (!plan.step) {
            picture_.is_balancing = false;
            return is_draining;
        }
        plan.step->change.position = position;
        carry_out(*plan.step);
        return true;
    }

private:
    using clock = std::chrono::steady_clock;
    using milliseconds = std::chrono::milliseconds;
    static constexpr milliseconds longest_period{10'000};
    static constexpr int periods_between_moves = 60;

    /// Makes `keys` those whose time has not passed. Returns whether that has changed it.
    template <class Key>
    static bool expire(std::map<Key, clock::time_point>& until, std::set<Key>& keys) {
        std::erase_if(until, [now = clock::now()](auto const& entry) { return entry.second <= now; });
        std::set<Key> current;
        for (auto const& [key, time] : until) current.insert(key);
        return std::exchange(keys, current) != current;
    }

    bool is_rebuilding() const {
        storage::database_snapshot const root = shared_.shard->stored();
        return std::ranges::any_of(node_.map()->ready_groups(), [&](cluster::group_id group) {
            return cluster::find_unfinished_rebuild(root, group).has_value();
        });
    }

    void require_term() const {
        if (owner_.task_.is_stopping() || epoch_ == 0 || shared_.shard->epoch() != epoch_)
            throw error(errc::admin_shutdown, "this node no longer leads");
    }

    /// Returns whether the cluster could have use for more groups.
    bool follow_cluster(cluster::group_picture const& root) {
        auto const stays = [&](cluster::member_picture const& member) {
            return !member.is_overdue && !root.drains(member);
        };
        auto const nodes = static_cast<std::size_t>(std::ranges::count_if(root.members, stays));
        auto known = std::tie(picture_.nodes, picture_.copies, picture_.groups_goal, picture_.shard_size,
                              picture_.places_all_tables);
        std::tuple const current(nodes, cluster::wanted_replicas(root.goals, nodes), root.goals.groups,
                                 root.goals.shard_size(), places_all_tables(root.goals));
        has_news_ |= known != current;
        known = current;
        return picture_.groups_goal == 0U && picture_.nodes > picture_.copies;
    }

    void follow_catalog() {
        auto const catalog = shared_.catalog.settled();
        auto const map = node_.map();
        if (map == picture_.map && catalog->version() == catalog_version_) return;
        if (picture_.map == nullptr || map->objects() != picture_.map->objects() ||
            catalog->version() != catalog_version_)
            picture_.tables = wanted_tables(*catalog, *map);
        picture_.regions = region_homes(*map);
        picture_.map = map;
        catalog_version_ = catalog->version();
        has_news_ = true;
    }

    /// The records of sagas are placed like a hashed table, unless that would leave them a single replica.
    void follow_sagas() {
        constexpr std::uint32_t id = schema::sagas_id;
        bool const is_wanted = picture_.map->rule_of(id) != nullptr ||
                               (picture_.copies > 1 && sagas::has_definitions(shared_.engine.view()));
        if (is_wanted == (!picture_.tables.empty() && picture_.tables.back().table == id)) return;
        if (is_wanted) picture_.tables.push_back({.table = id, .rules = {{id, {id, {}}}}, .is_hashed = true});
        else picture_.tables.pop_back();
        has_news_ = true;
    }

    void finish_conversion() {
        if (clock::now() < next_conversion_) return;
        next_conversion_ = clock::now() + period_;  // After a failure, the next rounds balance the groups.
        if (drop_legacy_shards(shared_)) log("the shards of the earlier release are converted");
        next_conversion_ = {};
    }

    void mark_everywhere_tables() {
        auto const catalog = shared_.catalog.settled();
        if (catalog->version() == marked_version_ || picture_.map->ready_groups().size() == 1) return;
        if (clock::now() < next_marking_) return;
        std::set<std::uint32_t> tables;
        for (auto const& [id, table] : catalog->tables()) {
            if (table->place == schema::table_place::everywhere) tables.insert(id);
        }
        try {
            if (cluster::mark_everywhere_tables(node_, std::move(tables))) marked_version_ = catalog->version();
        } catch (error const& failure) {  // The groups that have a leader are balanced meanwhile.
            next_marking_ = clock::now() + period_;
            if (!cluster::is_passing_failure(failure)) throw;
        }
    }

    void end_period() {
        period_end_ = clock::now() + period_;
        meter_.end_period(picture_);
        expire(moved_until_, picture_.recently_moved);
        expire(unmeasured_until_, picture_.unmeasured_families);
        // An earlier leader may have just moved the shards.
        picture_.may_merge_groups = clock::now() > started_at_ + periods_between_moves * period_;
        has_news_ = true;
    }

    /// A session may also move a shard, and its node may fail, but a mark that lasts for a minute is nobody's.
    void recover() {
        constexpr std::chrono::seconds longest_mark{60}, retry_after{2};
        auto const map = node_.map();
        if (std::ranges::none_of(map->shards(), &cluster::group_shard::is_moving)) unmarked_at_ = clock::now();
        if (clock::now() < next_recovery_ || (!needs_recovery_ && clock::now() < unmarked_at_ + longest_mark)) return;
        try {
            mover_.recover();
            needs_recovery_ = false;
        } catch (error const& failure) {  // The other groups are balanced meanwhile.
            next_recovery_ = clock::now() + retry_after;
            if (!cluster::is_passing_failure(failure)) throw;
        }
    }

    void carry_out(cluster::shard_step& step) {
        for (std::uint32_t const table : step.change.tables)
            step.change.shared_locks.push_back(exec::concurrent_build_lock_key(table));
        has_news_ = true;
        step_text_ = step.text;
        next_progress_ = clock::now() + longest_period;
        try {
            mover_.apply(step.change);
        } catch (error const& failure) {
            needs_recovery_ = true;
            // A long move must not start again and again while one transaction holds it up.
            int& failures = failures_[step.family];
            blocked_until_[step.family] = clock::now() + milliseconds(500) * (1 << std::min(failures++, 10));
            log(std::exchange(step_text_, {}) + ": postponed, because " + failure.what());
            return;
        }
        failures_.erase(step.family);
        log(std::exchange(step_text_, {}));
        remember(step);
    }

    void remember(cluster::shard_step const& step) {
        using enum cluster::shard_step_kind;
        picture_.is_balancing |= step.kind == load || step.kind == empty;
        if (step.kind == rising) {
            unmeasured_until_[step.family] = clock::now() + (shard_meter::periods + 1) * period_;
            picture_.unmeasured_families.insert(step.family);
        }
        meter_.forget_sizes(step.change);
        auto const map = node_.map();
        for (cluster::group_shard const& shard : map->shards_of(step.family)) {
            if (!step.moved || shard.from != step.moved->from) continue;
            moved_until_[shard.number] = clock::now() + periods_between_moves * period_;
            picture_.recently_moved.insert(shard.number);
        }
    }

    void follow_progress(std::uint64_t bytes) {
        require_term();
        if (step_text_.empty() || clock::now() < next_progress_) return;
        next_progress_ = clock::now() + longest_period;
        log(step_text_ + ": " + std::to_string(bytes >> 20) + " MB copied so far");
    }

    void log(std::string text) const {
        if (auto const& listener = shared_.replica->options().on_event)
            listener({cluster::replica_event::kind::hands_over, epoch_, node_.self(), std::move(text)});
    }

    rebalancer& owner_;
    instance::shared_state& shared_;
    cluster::group_node& node_;
    std::uint64_t const epoch_;
    milliseconds const period_;
    clock::time_point const started_at_ = clock::now();
    shard_meter meter_;
    cluster::shard_mover mover_;
    feed_keeper feeds_;

    cluster::rebalance_state picture_;
    std::uint64_t catalog_version_ = 0, marked_version_ = 0;
    bool has_news_ = true;  // The last plan was made for another picture.
    bool needs_recovery_ = node_.is_active();
    clock::time_point period_end_, next_recovery_, next_conversion_, next_marking_, next_progress_,
        unmarked_at_ = clock::now();
    std::map<std::uint64_t, clock::time_point> moved_until_;
    std::map<std::uint32_t, clock::time_point> blocked_until_, unmeasured_until_;
    std::map<std::uint32_t, int> failures_;
    std::string step_text_;
};

rebalancer::~rebalancer() { task_.stop(); }

void rebalancer::round(cluster::group_picture const& root, group_placer& placer) {
    std::lock_guard const hold(mutex_);
    root_ = root;
    placer.want_groups(std::exchange(wanted_groups_, 0));
    if (auto const group = std::exchange(retired_, std::nullopt)) placer.retire(*group);
    bool const may_have_work = shared_.replicated->groups().is_active() ||
                               root.members.size() > cluster::wanted_replicas(root.goals, root.members.size());
    if (may_have_work)
        task_.start(idle_pause, [this, state = std::unique_ptr<worker>()]() mutable { return work(state); });
}

std::chrono::milliseconds rebalancer::work(std::unique_ptr<worker>& state) {
    std::unique_lock hold(mutex_);
    cluster::group_picture const root = root_;
    hold.unlock();
    try {
        if (!state) state = std::make_unique<worker>(*this);
        if (!shared_.shard->is_handing_over() && state->round(root)) return std::chrono::milliseconds::zero();
    } catch (std::exception const& failure) {
        auto const* const refusal = dynamic_cast<error const*>(&failure);
        bool const is_usual =
            !shared_.replica->takes_writes() || (refusal != nullptr && refusal->code == errc::admin_shutdown);
        if (!is_usual && std::exchange(last_trouble_, failure.what()) != failure.what())
            shared_.replica->tell_trouble("cannot rebalance the Raft groups: " + last_trouble_);
    }
    return idle_pause;
}

}  // namespace phantomdb::sql
