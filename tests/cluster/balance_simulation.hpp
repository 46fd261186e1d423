/// @file Defines `balance_simulation`: `cluster::balance` on made-up shards that grow and shrink, and nodes that join, drain and die.
///
/// There are no rows, only sizes. After each event the map has to settle, and is then judged; each step is judged as it is taken.
#pragma once

#include <phantomdb/cluster/shards/balance.hpp>
#include <phantomdb/sim/random.hpp>

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <stdexcept>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

namespace phantomdb::test {

/// What one event led to.
struct balance_outcome {
    std::string event;
    std::size_t rounds = 0, fills = 0, shards = 0;
    double deviation = 0;  ///< of the node that is farthest from the mean, as a share of the mean
};

class balance_simulation {
public:
    using node_id = raft::node_id;
    using kind = cluster::balance_step::kind;
    using state = cluster::node_state;

    /// Nodes are spread over six zones in two regions. The rows grow until they fill about `shards`.
    balance_simulation(std::uint64_t seed, std::size_t nodes, std::size_t shards) : random_(seed) {
        picture_.goals.copies = 2 + static_cast<std::uint32_t>(seed % 2);
        picture_.goals.survive = seed / 2 % 2 == 0 ? cluster::failure_domain::zone : cluster::failure_domain::node;
        picture_.goals.shard_bytes = size;
        for (first_bytes_ = shards * size / 10 * 7; first_bytes_ > 500 * size; first_bytes_ /= 2) ++doublings_;
        while (picture_.nodes.size() < nodes) join();
    }

    /// Throws `std::runtime_error` at the first violation.
    void run(std::function<void(balance_outcome const&)> const& tell = {}) {
        auto const after = [&](std::string event) {
            balance_outcome const outcome = settle(std::move(event));
            if (tell) tell(outcome);
        };
        std::size_t const tenth = std::max<std::size_t>(picture_.nodes.size() / 10, 1);
        for (; doublings_ > 0; --doublings_) {  // too few shards to be even yet
            for (int i = 0; i < 12; ++i) round();
            for (auto& shard : picture_.shards) *shard.bytes *= 2;
        }
        after("shards are turned on, and grow");
        for (auto& shard : picture_.shards) *shard.bytes += random_.chance(1, 5) ? random_.below(size) : 0;
        after("a fifth of the shards grows");
        for (std::size_t i = 0; i < tenth; ++i) join();
        after("nodes join");
        any_node().state = state::gone;
        after("a node is lost");
        for (std::size_t i = 0; i < tenth; ++i) any_node().is_draining = true;
        after("nodes drain");
        for (auto& node : picture_.nodes) node.is_draining = false;
        after("they are undrained");
        for (std::size_t i = 0; i < picture_.shards.size() / 5; ++i) *picture_.shards[i].bytes /= 10;
        after("a fifth of the shards shrinks");

        join();
        for (int i = 0; i < 3; ++i) round();
        cluster::node_picture& away = any_node();
        away.state = state::silent;
        for (int i = 0; i < 10; ++i) round();
        away.state = state::overdue;
        after("a node falls silent while copies move");
        away.state = state::ready;
        after("it returns");
    }

private:
    static constexpr std::uint64_t size = 4u << 20;

    void require(bool holds, std::string const& violation) const {
        if (!holds) throw std::runtime_error(violation);
    }
    cluster::node_picture& node(node_id id) { return picture_.nodes[id - 1]; }
    cluster::node_picture& any_node() {
        for (;;) {
            auto& one = node(1 + random_.below(picture_.nodes.size()));
            if (one.state == state::ready && !one.is_draining) return one;
        }
    }
    void join() {
        std::size_t const i = picture_.nodes.size();
        picture_.nodes.push_back({i + 1, {i % 2 == 0 ? "eu" : "us", std::to_string(i % 3)}});
    }
    /// Of the holders that are `at_worst` in that state: how many they are, and in how many domains.
    std::pair<std::size_t, std::size_t> copies_of(cluster::shard_record const& shard, state at_worst) {
        std::set<std::string> domains;
        std::size_t copies = 0;
        for (node_id const id : shard.holders) {
            if (node(id).state > at_worst) continue;
            ++copies;
            domains.insert(picture_.goals.survive == cluster::failure_domain::zone ? node(id).where.text()
                                                                                   : std::to_string(id));
        }
        return {copies, domains.size()};
    }

    void take(cluster::balance_step const& step, cluster::shard_picture& shard,
              std::vector<cluster::shard_picture>& uppers) {
        switch (step.what) {
            case kind::confine: shard.is_everywhere = false; break;
            case kind::add_filler:
            case kind::begin_move:
                require(node(step.node).state == state::ready && !node(step.node).is_draining,
                        "a fill on an unfit node");
                require(filling_.insert(step.node).second, "two fills on one node");
                require(!shard.holders.contains(step.node), "a fill on a holder");
                require(!left_.contains({shard.number, step.node}),
                        "shard " + std::to_string(shard.number) + " goes to and fro");
                shard.fillers[step.node] = ++last_number_;
                shard.leaving = step.from;
                if (!shard.is_everywhere) ++fills_, was_filled_.insert(shard.number);
                break;
            case kind::promote:
                require(node(step.node).fills_done.erase(shard.fillers.at(step.node)) == 1, "promoted too early");
                shard.fillers.erase(step.node);
                shard.holders.insert(step.node);
                break;
            case kind::remove_copy: {
                if (shard.holders.size() > 12) {  // only while shards are turned on, and the rest is judged
                    shard.holders.erase(step.node);
                    break;
                }
                auto const [copies, domains] = copies_of(shard, state::ready);
                shard.fillers.erase(step.node);
                if (shard.holders.erase(step.node) > 0 && was_filled_.contains(shard.number) &&
                    !moving_.erase(shard.number))
                    left_.insert({shard.number, step.node});
                if (step.node != shard.leaving) shard.leaving = raft::nobody;
                auto const [copies_now, domains_now] = copies_of(shard, state::ready);
                require(!shard.holders.empty(), "the last copy is dropped");
                require(copies_now >= std::min<std::size_t>(copies, *picture_.goals.copies),
                        "a needed copy is dropped");
                require(domains_now >= std::min<std::size_t>(domains, 2), "a step breaks the goal survive");
                break;
            }
            case kind::split: {
                require(shard.fillers.empty(), "a split during a fill");
                cluster::shard_picture& upper = uppers.emplace_back(shard);
                upper.number = ++last_number_;
                upper.bytes = *shard.bytes / 100 * (35 + random_.below(31));
                *shard.bytes -= *upper.bytes;
                cuts_.insert(upper.number);
                break;
            }
            case kind::found:
            case kind::merge_with_next: break;  // in `round`, which has the neighbours
        }
    }

    /// Returns false if there was nothing to do or to wait for.
    bool round() {
        filling_.clear();
        std::unordered_map<std::uint64_t, std::size_t> places;
        auto& shards = picture_.shards;
        for (std::size_t i = 0; i < shards.size(); ++i) {
            places[shards[i].number] = i;
            for (auto const& [id, fill] : shards[i].fillers) {
                if (node(id).state == state::ready && random_.chance(3, 4)) node(id).fills_done.insert(fill);
                if (!node(id).fills_done.contains(fill)) filling_.insert(id);
            }
        }
        bool const waits = !filling_.empty();
        auto const steps = cluster::balance(picture_);
        std::map<std::size_t, std::vector<cluster::shard_picture>> uppers;
        bool has_other_shards = false;
        for (cluster::balance_step const& step : steps) {
            if (step.what == kind::found) {
                shards.emplace_back().number = ++last_number_;
                shards[0].is_everywhere = true;
                shards[0].bytes = first_bytes_;
                continue;
            }
            std::size_t const i = places.at(step.shard);
            has_other_shards = has_other_shards || step.what == kind::split || step.what == kind::merge_with_next;
            take(step, shards[i], uppers[i]);
            if (step.what != kind::merge_with_next) continue;
            auto& upper = shards.at(i + 1);
            require(upper.holders == shards[i].holders && upper.fillers.empty() && shards[i].fillers.empty(),
                    "a merge of strangers");
            require(!cuts_.contains(upper.number), "a split is undone");
            *shards[i].bytes += *upper.bytes;
            upper.number = 0;
        }
        if (has_other_shards) {
            std::vector<cluster::shard_picture> next;
            for (std::size_t i = 0; i < shards.size(); ++i) {
                if (shards[i].number != 0) next.push_back(std::move(shards[i]));
                if (auto const added = uppers.find(i); added != uppers.end())
                    next.insert(next.end(), added->second.begin(), added->second.end());
            }
            shards = std::move(next);
        }
        return waits || !steps.empty();
    }

    balance_outcome settle(std::string event) {
        left_.clear(), cuts_.clear(), fills_ = 0;
        for (auto const& shard : picture_.shards) {
            if (shard.holders.contains(shard.leaving)) moving_.insert(shard.number);
        }
        balance_outcome outcome{std::move(event)};
        try {
            while (round()) require(++outcome.rounds < 5000, "it does not settle");
            judge(outcome);
        } catch (std::runtime_error const& violation) {
            throw std::runtime_error(outcome.event + ": " + violation.what());
        }
        return outcome;
    }
    void judge(balance_outcome& outcome) {
        std::map<node_id, double> bytes;
        for (auto const& one : picture_.nodes) {
            if (one.state == state::ready && !one.is_draining) bytes[one.node] = 0;
        }
        double mean = 0;
        for (auto const& shard : picture_.shards) {
            auto const [copies, domains] = copies_of(shard, state::gone);
            require(copies == picture_.goals.copies && domains == copies, "a shard lacks copies or domains");
            require(shard.bytes <= size, "a shard is too large");
            for (node_id const id : shard.holders) {
                require(bytes.contains(id), "a copy stays on a node that drains or is lost");
                bytes[id] += static_cast<double>(*shard.bytes);
                mean += static_cast<double>(*shard.bytes) / static_cast<double>(bytes.size());
            }
        }
        for (auto const& [id, own] : bytes) outcome.deviation = std::max(outcome.deviation, std::abs(own / mean - 1));
        require(outcome.deviation <= 0.1, "a node is " + std::to_string(100 * outcome.deviation) + " % from the mean");
        outcome.fills = fills_;
        outcome.shards = picture_.shards.size();
    }

    sim::random_source random_;
    cluster::balance_picture picture_;
    std::uint64_t first_bytes_ = 0, last_number_ = 0;
    int doublings_ = 0;
    std::set<node_id> filling_;
    std::set<std::uint64_t> was_filled_;  // the other shards only drop what all nodes had from the start
    std::set<std::uint64_t> moving_;  // shards whose move began before the last event, which may make it a wrong one
    // Since the last event:
    std::set<std::pair<std::uint64_t, node_id>> left_;  // shards, and nodes that they have left
    std::set<std::uint64_t> cuts_;                      // shards that splits have made
    std::size_t fills_ = 0;
};

}  // namespace phantomdb::test
