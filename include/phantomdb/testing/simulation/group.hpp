/// @file Defines `simulated_group`: three typed nodes, their time, and the faults that befall them. Private to the library.
#pragma once

#include <phantomdb/testing/fault.hpp>
#include <phantomdb/testing/simulation/typed_node.hpp>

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
    static constexpr raft::node_id size = 3;

    /// The nodes start with the first `step`.
    simulated_group(typed_surroundings& around, std::uint64_t seed) : around_(around) {
        raft::core_options options;  // as `cluster::replica` sets them
        options.forward_proposals = false;
        raft::membership members;
        for (raft::node_id id = 1; id <= size; ++id) members.voters.incoming.voters.insert(id);
        for (options.id = 1; options.id <= size; ++options.id)
            nodes_.push_back(std::make_unique<typed_node>(around, options, members, sim::mix(seed, 100 + options.id)));
    }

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
        std::uint64_t const first = around_.random.below(size);
        for (std::uint64_t i = 0; i < size; ++i) {
            typed_node& one = *nodes_[(first + i) % size];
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
        around_.network.heal();
        around_.network.conditions = {};
        for (auto const& each : nodes_) each->calm_down(), each->clock_error_us = 0;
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
    void after(std::uint64_t time, std::function<void()> event) {
        events_.emplace(around_.now + time, std::move(event));
    }

    void befall(fault kind) {
        sim::random_source& random = around_.random;
        typed_node* const leader = some_node(true);
        typed_node& victim = leader != nullptr && random.chance(2, 3) ? *leader : node(1 + random.below(size));
        raft::node_id const id = victim.id(), other = (id + random.below(size - 1)) % size + 1;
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
            case fault::lost_answer:
            case fault::conflict: return;  // these befall clients
        }
    }

    void cut_links(raft::node_id id, raft::node_id other, std::uint64_t time) {
        constexpr char const* shapes[]{"is cut off", "is not heard", "hears nobody", "is cut off from node "};
        std::uint64_t const shape = around_.random.below(4);
        auto const cut = [&](raft::node_id from, raft::node_id to) {
            around_.network.cut(from, to);
            after(time, [this, from, to] { around_.network.restore(from, to); });
        };
        for (raft::node_id peer = 1; peer <= size; ++peer) {
            if (peer == id || (shape == 3 && peer != other)) continue;
            if (shape != 2) cut(id, peer);
            if (shape != 1) cut(peer, id);
        }
        around_.announce(
            id, shapes[shape] + (shape == 3 ? std::to_string(other) : "") + " for " + std::to_string(time) + " ms");
    }

    typed_surroundings& around_;
    std::vector<std::unique_ptr<typed_node>> nodes_;
    std::multimap<std::uint64_t, std::function<void()>> events_;  // by time, then in the order of planning
};

}  // namespace phantomdb::testing
