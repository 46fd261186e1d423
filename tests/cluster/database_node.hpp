/// @file Defines `database_node`: a simulated node with all engines in files, whose content is held against what was agreed on.
#pragma once

#include <phantomdb/cluster/shards/shard_steward.hpp>
#include <phantomdb/storage/engines.hpp>
#include <phantomdb/testing/simulation/node.hpp>

#include "cluster/node_calls.hpp"
#include "cluster/shard_shuffler.hpp"
#include "cluster/surroundings.hpp"

#include <chrono>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>

namespace phantomdb::test {

class database_node final : public testing::simulated_node<storage::engines_of<sim::environment>> {
public:
    database_node(surroundings& around, raft::core_options options, raft::membership first_members, std::uint64_t seed)
        : simulated_node(around, options, std::move(first_members), seed), around_(around) {}

    void compare() {
        if (!is_up()) return;
        std::string const name = "node " + std::to_string(id());
        if (shard().filter()->snapshot().routed() == nullptr) return around_.agreed.compare(shard().newest(), name);
        auto const map = calls_->shards().map();
        auto rows = shard().store().snapshot();
        bool const has_blocks = mvcc::staging::has_commit_records(rows);  // Every node has all blocks.
        if (has_blocks)
            rows = rows.through(std::make_shared<mvcc::staging::snapshot_overlay<decltype(rows)> const>(rows));
        around_.agreed.compare_part(
            rows, name, [&](auto key) { return map->span_of(key).is_complete_on(id()); },
            [&](auto key) { return has_blocks || map->span_of(key).is_applied_on(id()); });
    }

    /// Whether it still keeps something for a transaction.
    bool has_transactions() {
        return is_up() && (calls_->remote_transactions() > 0 || shard().locks().locked_keys() > 0);
    }

    /// Whether it has nothing left to copy, and keeps no past but the present.
    bool has_settled_shards() {
        if (!is_up()) return true;
        auto const is_filling = [&](auto const& one) { return one.fillers.contains(id()) && !one.holders.empty(); };
        return calls_->shards().stretches_of_past() <= 1 &&
               std::ranges::none_of(calls_->shards().map()->shards(), is_filling);
    }

private:
    using store_type = shard_type::store_type;

    void restored() override { compare(); }
    void opened() override {
        calls_.emplace(around_, id(), shard(), member());
        if (!around_.spills) return;
        shard().spill_account()->configure(1, 1, -1, -1);
        shard().locks().wait_by(
            [this](std::function<bool()> is_granted, auto) { around_.wait(std::move(is_granted)); });
    }
    /// Merging staged commits waits for the group, so it needs a fiber.
    void maintain() override {
        if (!around_.spills) return shard().maintain();
        if (std::exchange(is_maintaining_, true)) return;
        calls_->run([this] {
            try {
                shard().maintain();
            } catch (error const& e) {
                if (e.code == errc::data_corrupted) throw violation("maintenance fails: " + e.message);
            }
            is_maintaining_ = false;
        });
    }
    void steps() override {
        if (around_.has_shards && around_.now % 20 == 0) look_after_shards();
        calls_->step();
    }
    void closes() override {
        draft_.reset();
        if (calls_) calls_->stop();
    }
    void follow(raft::node_id leader, raft::term_number term) override { calls_->follow(leader, term); }
    void advanced(std::span<storage::logged_batch const> batches, raft::entry_id last, bool skips) override {
        calls_->advanced(batches, last, skips);
        around_.most_applied[id()] = std::max(around_.most_applied[id()], last.index);
    }
    void hear_call(raft::node_id from, std::string const& bytes) override { calls_->hear(from, bytes); }

    // ---- shards ----

    /// The limits of real nodes, shrunk as the election timeout is, and as the rows are.
    std::unique_ptr<mvcc::store_filter<store_type>> make_filter() override {
        using ms = std::chrono::milliseconds;
        ms const silence(around_.only_moves_shards ? 600 : 80);  // short enough for faults to exceed it
        cluster::shard_limits const limits{ms(600), ms(20), ms(60), ms(20), silence, ms(40), ms(2000),
                                           ms(200), 5000,   100,    3000,   2000,    20'000, 64};
        return std::make_unique<cluster::local_shards<store_type>>([this] { return id(); }, limits);
    }
    raft::log_index log_floor() override {
        return around_.made == blunder::forgets_entries_of_holders ? ~raft::log_index{0} : calls_->shards().log_floor();
    }
    std::optional<store_type::snapshot_type> image_content(raft::log_index& index) override {
        if (!draft_) draft_ = calls_->shards().draft_image(index);
        auto const verdict = around_.made == blunder::gives_out_images_early ? cluster::image_release::granted
                                                                             : calls_->shards().judge(*draft_);
        if (verdict == cluster::image_release::awaited) return std::nullopt;
        auto const draft = *std::exchange(draft_, std::nullopt);
        if (verdict == cluster::image_release::refused) return around_.reach(sight::image_held_up), std::nullopt;
        // Such a node comes to harm only once the image's taker leads, which is too rare to wait for.
        for (raft::node_id const node : draft.map->listed_nodes()) {
            if (around_.most_applied[node] >= draft.index) continue;
            for (cluster::placed_shard const& one : draft.map->shards()) {
                if (one.holders.contains(node))
                    throw violation("node " + std::to_string(node) + " holds a shard of an image that it is behind of");
                if (one.fillers.contains(node))
                    around_.passed_fills[node].emplace_back(one.fillers.at(node), draft.index);
            }
            around_.reach(sight::image_passes_filler);
        }
        if (draft.content.routed() != nullptr) around_.reach(sight::image_of_common_keys);
        index = draft.index;
        return draft.content;
    }

    void look_after_shards() {
        std::set<raft::node_id> members;
        std::map<raft::node_id, unsigned> distances;
        for (raft::node_id const node : member().core().members().everyone()) members.insert(node), distances[node] = 0;
        calls_->shards().set_members(distances);
        check_log();
        check_fills();
        if (member().epoch() == 0 || std::exchange(is_editing_, true)) return;
        calls_->run([this, members] {
            try {
                auto change = shard().begin();
                if (around_.goals.copies) ask_steward(change);
                cluster::map_editor editor(change, mvcc::lock_wait::nowait);
                if (!around_.goals.copies) settle_shards(around_, editor, calls_->shards());
                bool const shuffles = around_.shuffles_shards && (!around_.goals.copies || around_.random.chance(1, 4));
                if (shuffles && !change.has_writes()) shuffle_shards(around_, editor, members);
                change.commit();
            } catch (error const& e) {
                if (e.code == errc::data_corrupted) throw violation("the map cannot be changed: " + e.message);
            }
            is_editing_ = false;
        });
    }

    void check_log() {
        if (member().applied() != around_.agreed.last()) return;  // its map may name nodes that have left since
        auto const map = calls_->shards().map();
        for (cluster::placed_shard const& one : map->shards()) {
            for (raft::node_id const holder : one.holders) {
                if (around_.most_applied[holder] + 1 < member().core().log().first_index())
                    throw violation("node " + std::to_string(id()) + " has forgotten entries that a holder needs");
            }
        }
    }
    void check_fills() {
        auto const reports = calls_->shards().reports();
        if (!reports.contains(id())) return;
        for (auto const& [fill, image] : around_.passed_fills[id()]) {
            if (fill <= reports.at(id()).said.promise.above && around_.most_applied[id()] < image)
                throw violation("node " + std::to_string(id()) + " has begun a fill that an image can still erase");
        }
    }

    void ask_steward(shard_type::transaction_type& change) {
        if (!is_up() || change.epoch() == 0) return;
        if (std::exchange(steward_epoch_, change.epoch()) != change.epoch())
            steward_.emplace(std::chrono::milliseconds(100));
        auto const map = calls_->shards().map();
        auto const& core = member().core();
        cluster::group_picture group{id(), {}, around_.goals};
        for (raft::node_id const node : core.members().everyone()) {
            cluster::member_picture& seen = group.members.emplace_back(cluster::member_picture{node, cluster::place{}});
            seen.is_heard = node == id() || core.hears(node);
            seen.is_caught_up = seen.is_heard && core.role() == raft::role::leader &&
                                core.peers().find(node)->match + 3 >= core.log().committed();
        }
        auto nodes = picture_nodes(*map, group, calls_->shards().reports(), calls_->shards().laggards());
        auto const plan = steward_->plan(shard().view(), *map, std::move(nodes), around_.goals, {}, calls_->now());
        if (plan && carry_out(change, *map, *plan)) around_.reach(sight::steward_acts);
    }

    surroundings& around_;
    std::optional<cluster::shard_steward> steward_;
    std::uint64_t steward_epoch_ = 0;
    bool is_editing_ = false, is_maintaining_ = false;
    std::optional<cluster::shard_node<shard_type>::image_draft> draft_;
    std::optional<node_calls<shard_type>> calls_;
};

}  // namespace phantomdb::test
