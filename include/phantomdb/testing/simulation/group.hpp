/// @file Defines `simulated_group`: typed nodes in regions, their time, and the faults that befall them. Private to the library.
#pragma once

#include <phantomdb/testing/fault.hpp>
#include <phantomdb/testing/simulation/typed_node.hpp>

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace phantomdb::testing {

class simulated_group {
public:
    /// `regions`: how many nodes each has. The nodes start with the first `step`.
    simulated_group(typed_surroundings& around, std::uint64_t seed, std::vector<unsigned> const& regions,
                    std::uint64_t region_delay_ms)
        : around_(around), distance_(regions.size() > 1 ? region_delay_ms : 0) {
        for (std::size_t i = 0; i < regions.size(); ++i) region_of_.insert(region_of_.end(), regions[i], i + 1);
        raft::core_options options;  // as `cluster::replica` sets them
        options.forward_proposals = false;
        options.election_ticks += static_cast<unsigned>(4 * distance_ / 10);  // two round trips more, in ticks of 10 ms
        options.heartbeat_ticks = options.election_ticks / 10;
        raft::membership members;
        for (raft::node_id id = 1; id <= size(); ++id) {
            members.voters.incoming.voters.insert(id);
            for (raft::node_id to = 1; to <= size(); ++to) {
                if (region_of(id) != region_of(to)) around.network.distances[{id, to}] = distance_;
            }
        }
        for (options.id = 1; options.id <= size(); ++options.id)
            nodes_.push_back(std::make_unique<typed_node>(around, options, members, sim::mix(seed, 100 + options.id)));
    }

    raft::node_id size() const { return region_of_.size(); }
    bool has_regions() const { return region_of_.back() > 1; }
    /// Between regions, in milliseconds; 0 where there is one.
    std::uint64_t distance() const { return distance_; }
    /// When the region that is lost returns; in the past where none is lost.
    std::uint64_t region_returns_at() const { return region_returns_at_; }

    /// One millisecond. Calls no client.
    void step() {
        ++around_.now;
        while (!events_.empty() && events_.begin()->first <= around_.now) events_.extract(events_.begin()).mapped()();
        while (auto arrived = around_.network.receive(around_.now))
            node(arrived->to).receive(arrived->from, std::move(arrived->packet));
        for (auto const& each : nodes_) each->step();
    }

    typed_node& node(raft::node_id id) { return *nodes_[id - 1]; }
    /// One that answers, and believes that it leads if `to_write`; null if there is none.
    typed_node* some_node(bool to_write) {
        std::uint64_t const first = around_.random.below(size());
        for (std::uint64_t i = 0; i < size(); ++i) {
            typed_node& one = *nodes_[(first + i) % size()];
            if (to_write ? one.takes_writes() : one.answers()) return &one;
        }
        return nullptr;
    }

    /// A fault of nodes, within the next moments: often while a commit is on its way. Each ends by itself.
    void plan(fault kind) {
        after(around_.random.below(12), [this, kind] { befall(kind); });
    }
    /// Definitions are about to change on `leader`.
    void forget_other_catalogs(typed_node const& leader) {
        for (auto const& each : nodes_)
            if (each.get() != &leader) each->forget_directory();
    }
    /// Ends all faults.
    void calm_down() {
        events_.clear();
        region_returns_at_ = 0;
        cuts_.clear();
        around_.network.heal();
        around_.network.conditions = {};
        for (auto const& each : nodes_) each->calm_down(), each->clock_error_us = 0;
    }
    /// Without faults: waits until all nodes have applied the same entries. Throws `violation` unless they then store the same keys
    /// and values.
    void compare_nodes() {
        auto const is_level = [&](auto const& each) {
            return each->is_up() && each->member().applied() == nodes_.front()->member().applied();
        };
        for (std::uint64_t const deadline = around_.now + 60'000 + 100 * distance_;
             !std::ranges::all_of(nodes_, is_level); step()) {
            if (around_.now > deadline) throw violation("a node does not catch up, though all faults have ended");
        }
        auto const first = content_of(*nodes_.front());
        for (auto const& each : nodes_) {
            if (content_of(*each) != first)
                throw violation("node " + std::to_string(each->id()) + " differs from node 1");
        }
    }
    void shut_down() {
        for (auto const& each : nodes_) each->go_down(typed_node::ending::killed), each->forget_directory();
    }

    /// By how much a wrong clock is off: milliseconds, seconds or up to an hour.
    std::int64_t draw_clock_error_ms() {
        constexpr std::uint64_t scales[]{100, 10'000, 3'600'000};
        std::uint64_t const scale = scales[around_.random.below(3)];
        return static_cast<std::int64_t>(around_.random.below(2 * scale + 1)) - static_cast<std::int64_t>(scale);
    }

private:
    std::size_t region_of(raft::node_id id) const { return region_of_[id - 1]; }

    static std::map<std::string, std::string> content_of(typed_node& node) {
        std::map<std::string, std::string> content;
        auto scan = node.shard().view().scan({}, {});
        for (storage::slice entry; scan.next(entry);) content.emplace(entry.key, entry.value);
        return content;
    }

    void after(std::uint64_t time, std::function<void()> event) {
        events_.emplace(around_.now + time, std::move(event));
    }

    void befall(fault kind) {
        sim::random_source& random = around_.random;
        typed_node* const leader = some_node(true);
        typed_node& victim = leader != nullptr && random.chance(2, 3) ? *leader : node(1 + random.below(size()));
        raft::node_id const id = victim.id(),
                            other = (id + random.below(std::max<std::uint64_t>(size() - 1, 1))) % size() + 1;
        std::uint64_t const time = 20 + random.below(random.chance(1, 2) ? 300 : 1500);
        std::string const for_long = " for " + std::to_string(time) + " ms";
        switch (kind) {
            case fault::cut_network: return cut_links(id, other, time);
            case fault::crash:
            case fault::power_loss:
                if (!victim.is_up()) return;
                if (kind == fault::power_loss && random.chance(1, 2))
                    return victim.lose_power_after(1 + random.below(3));
                return victim.go_down(kind == fault::crash ? typed_node::ending::killed : typed_node::ending::power);
            case fault::full_disk: around_.announce(id, "has a full disk" + for_long); return victim.fill_disk(0, time);
            case fault::failing_disk:
                return victim.fail_calls(random.chance(1, 2) ? sim::call_kind::write : sim::call_kind::sync, 0);
            case fault::pause: around_.announce(id, "stands still" + for_long); return victim.pause(time);
            case fault::wrong_clock:
                victim.clock_error_us = draw_clock_error_ms() * 1000;
                return around_.announce(id,
                                        "has its clock off by " + std::to_string(victim.clock_error_us / 1000) + " ms");
            case fault::leader_change:
                if (leader != nullptr) leader->transfer_leadership(leader->id() == other ? id : other);
                return;
            case fault::lost_region: return lose_region(region_of(id));
            case fault::lost_answer:
            case fault::conflict: return;  // these befall clients
        }
    }

    /// Where cuts of a link overlap, it is back after the last.
    void cut(raft::node_id from, raft::node_id to, std::uint64_t time) {
        around_.network.cut(from, to);
        ++cuts_[{from, to}];
        after(time, [this, from, to] {
            if (--cuts_[{from, to}] == 0) around_.network.restore(from, to);
        });
    }

    /// One at a time, and for long enough that the others elect a leader and go on.
    void lose_region(std::size_t region) {
        if (region_returns_at_ > around_.now) return;
        std::uint64_t const time = 500 + around_.random.below(1000 + 50 * distance_);
        bool const loses_power = around_.random.chance(1, 2);
        region_returns_at_ = around_.now + time;
        for (raft::node_id id = 1; id <= size(); ++id) {
            if (region_of(id) != region) continue;
            around_.announce(id,
                             "is lost with region " + std::to_string(region) + " for " + std::to_string(time) + " ms");
            if (loses_power && node(id).is_up()) node(id).go_down(typed_node::ending::power);
            for (raft::node_id peer = 1; peer <= size(); ++peer) {
                if (region_of(peer) != region) cut(id, peer, time), cut(peer, id, time);
            }
        }
    }

    void cut_links(raft::node_id id, raft::node_id other, std::uint64_t time) {
        constexpr char const* shapes[]{"is cut off", "is not heard", "hears nobody", "is cut off from node "};
        std::uint64_t const shape = around_.random.below(4);
        for (raft::node_id peer = 1; peer <= size(); ++peer) {
            if (peer == id || (shape == 3 && peer != other)) continue;
            if (shape != 2) cut(id, peer, time);
            if (shape != 1) cut(peer, id, time);
        }
        around_.announce(
            id, shapes[shape] + (shape == 3 ? std::to_string(other) : "") + " for " + std::to_string(time) + " ms");
    }

    typed_surroundings& around_;
    std::uint64_t const distance_;
    std::vector<std::size_t> region_of_;  // by node; regions count from 1
    std::uint64_t region_returns_at_ = 0;
    std::map<std::pair<raft::node_id, raft::node_id>, int> cuts_;  // how many hold each link
    std::vector<std::unique_ptr<typed_node>> nodes_;
    std::multimap<std::uint64_t, std::function<void()>> events_;  // by time, then in the order of planning
};

}  // namespace phantomdb::testing
