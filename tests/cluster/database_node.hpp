/// @file Defines `database_node`: a simulated node with all engines in files, whose content is held against what was agreed on.
#pragma once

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
        auto const map = legacy().map();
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

    /// Whether it keeps no past but the present.
    bool has_settled_shards() { return !is_up() || legacy().stretches_of_past() <= 1; }

private:
    using store_type = shard_type::store_type;

    cluster::legacy_node<store_type>& legacy() { return calls_->shards().legacy(); }

    void restored() override { compare(); }
    void opened() override {
        calls_.emplace(around_, id(), shard());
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

    // ---- legacy shards ----

    /// The limits of real nodes, shrunk as the election timeout is, and as the rows are.
    std::unique_ptr<mvcc::store_filter<store_type>> make_filter() override {
        using ms = std::chrono::milliseconds;
        ms const silence(around_.only_moves_shards ? 600 : 80);  // short enough for faults to exceed it
        cluster::shard_limits const limits{ms(600), ms(20), ms(60), ms(20), silence, ms(40), ms(200),
                                           5000,    100,    3000,   2000,   20'000,  64};
        return std::make_unique<cluster::local_shards<store_type>>([this] { return id(); }, limits);
    }
    raft::log_index log_floor() override {
        return around_.made == blunder::forgets_entries_of_holders ? ~raft::log_index{0} : legacy().log_floor();
    }
    std::optional<store_type::snapshot_type> image_content(raft::log_index& index) override {
        if (!draft_) draft_ = legacy().draft_image(index);
        auto const verdict =
            around_.made == blunder::gives_out_images_early ? cluster::image_release::granted : legacy().judge(*draft_);
        if (verdict == cluster::image_release::awaited) return std::nullopt;
        auto const draft = *std::exchange(draft_, std::nullopt);
        if (verdict == cluster::image_release::refused) return around_.reach(sight::image_held_up), std::nullopt;
        // Such a node comes to harm only once the image's taker leads, which is too rare to wait for.
        for (raft::node_id const node : draft.map->listed_nodes()) {
            if (around_.most_applied[node] < draft.index)
                throw violation("node " + std::to_string(node) + " is on the map of an image that it is behind of");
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
        if (member().epoch() == 0 || std::exchange(is_editing_, true)) return;
        calls_->run([this, members] {
            try {
                auto change = shard().begin();
                release_laggards(around_, change, legacy(), members);
                old_map_editor editor(change, mvcc::lock_wait::nowait);
                confine_first_shard(editor, legacy());
                if (around_.shuffles_shards && !change.has_writes()) shuffle_shards(around_, editor, members);
                change.commit();
            } catch (error const& e) {
                if (e.code == errc::data_corrupted) throw violation("the map cannot be changed: " + e.message);
            }
            is_editing_ = false;
        });
    }

    void check_log() {
        if (member().applied() != around_.agreed.last()) return;  // its map may name nodes that have left since
        auto const map = legacy().map();
        for (cluster::placed_shard const& one : map->shards()) {
            for (raft::node_id const holder : one.holders) {
                if (around_.most_applied[holder] + 1 < member().core().log().first_index())
                    throw violation("node " + std::to_string(id()) + " has forgotten entries that a holder needs");
            }
        }
    }

    surroundings& around_;
    bool is_editing_ = false, is_maintaining_ = false;
    std::optional<cluster::legacy_node<store_type>::image_draft> draft_;
    std::optional<node_calls<shard_type>> calls_;
};

}  // namespace phantomdb::test
