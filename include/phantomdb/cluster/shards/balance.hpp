/// @file Defines `balance`: from a picture of shards and nodes to the next changes of the map. A pure function.
///
/// In the order in which they get the nodes that are free:
///
/// 1. Fills that are done are promoted, and those that cannot go on are given up. Overdue and gone nodes are taken off the map.
/// 2. Large shards are split. That comes before 5, so that turning shards on copies nothing: all nodes have all pieces, and drop some.
/// 3. Shards that lack copies get them, those with the fewest first. Copies on draining nodes do not count.
/// 4. A copy is moved if that improves the `copy_spread` of its shard.
/// 5. Surplus copies are dropped, once enough others are on ready nodes.
/// 6. Runs of small neighbours are brought to the holders of their largest shard, and merged.
/// 7. Copies are moved from full nodes to empty ones.
///
/// A node fills one shard at a time. Nothing goes to and fro, because no rule undoes an earlier one. Merging and evening out never make a
/// spread worse. Evening out leaves alone the shards that are being merged, moves only a copy that is well below the difference between
/// the two nodes, and never to the node that the shard left last. Shards are split above `shard_size`, and merged up to half of it.
#pragma once

#include <phantomdb/base/assert.hpp>
#include <phantomdb/cluster/shards/balance_picture.hpp>
#include <phantomdb/cluster/shards/copy_spread.hpp>

#include <algorithm>
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <tuple>
#include <unordered_map>
#include <utility>
#include <vector>

namespace phantomdb::cluster {

namespace detail {

class balance_round {
public:
    explicit balance_round(balance_picture const& picture) : goals_(picture.goals) {
        nodes_.reserve(picture.nodes.size());
        std::size_t staying = 0;
        for (node_picture const& seen : picture.nodes) {
            host& added = nodes_.emplace_back(seen);
            by_id_[seen.node] = &added;
            if (added.is_target()) targets_[seen.where.text()].push_back(&added);
            if (!seen.is_draining && seen.state < node_state::overdue) ++staying;
        }
        staying_ = std::max<std::size_t>(staying, 1);
        wanted_ = goals_.copies.value_or(0) != 0 ? *goals_.copies : staying_;
        shards_.reserve(picture.shards.size());
        for (shard_picture const& seen : picture.shards) shards_.emplace_back(seen);
    }

    std::vector<balance_step> steps() && {
        if (shards_.empty()) return goals_.copies ? std::vector{balance_step{}} : std::vector<balance_step>{};
        for (shard& one : shards_) review_copies(one);
        if (shards_.front().seen.is_everywhere) {
            settle_first(shards_.front());
            return std::move(steps_);
        }
        for (shard& one : shards_) split_if_large(one);
        sort_targets();
        add_missing_copies();
        for (shard& one : shards_) {
            if (one.is_open() && !improve_spread(one)) drop_surplus(one);
        }
        merge_small_runs();
        even_out();
        return std::move(steps_);
    }

private:
    using kind = balance_step::kind;
    struct shard;

    struct host : node_picture {
        explicit host(node_picture const& seen) : node_picture(seen) {}

        std::int64_t load = 0;  // the weight of its copies, once the moves under way are done
        bool is_filling = false, is_giving = false;
        std::vector<shard*> movable;

        raft::node_id id() const { return node; }
        std::pair<std::int64_t, raft::node_id> fullness() const { return {load, node}; }
        bool is_ready() const { return state == node_state::ready; }
        bool is_target() const { return is_ready() && !is_draining; }
    };
    using host_list = std::vector<host*>;

    struct shard {
        explicit shard(shard_picture const& picture) : seen(picture) {}

        shard_picture const& seen;
        host_list holders, fillers;
        host* leaving = nullptr;
        bool is_taken = false;  // by a step of this round, or by a rule that waits for a node

        /// Empty shards weigh something too, so that a table that was split before it is loaded is spread.
        std::int64_t weight() const { return static_cast<std::int64_t>(seen.bytes.value_or(0)) + (16 << 10); }
        bool is_on(host const* one) const {
            return std::ranges::count(holders, one) + std::ranges::count(fillers, one) > 0;
        }
        bool is_open() const { return !is_taken && fillers.empty() && std::ranges::any_of(holders, &host::is_ready); }
    };

    void step(kind what, shard& of, host const* at = nullptr, host const* from = nullptr) {
        steps_.push_back({what, of.seen.number, at ? at->id() : raft::nobody, from ? from->id() : raft::nobody});
        of.is_taken = true;
    }
    void fill(shard& one, host* to, host* from = nullptr) {
        step(from ? kind::begin_move : kind::add_filler, one, to, from);
        one.fillers.push_back(to);
        to->is_filling = true;
        to->load += one.weight();
        if (from) from->load -= one.weight(), from->is_giving = true;
    }
    host* find(raft::node_id id) const {
        auto const found = by_id_.find(id);
        PHANTOMDB_ASSERT(found != by_id_.end());
        return found->second;
    }

    /// Of the copies that stay, without the one on `out` and with one on `in`.
    copy_spread spread(shard const& one, host const* out = nullptr, host const* in = nullptr) const {
        places_.clear();
        for (host_list const* list : {&one.holders, &one.fillers}) {
            for (host const* copy : *list) {
                if (copy != out && !copy->is_draining) places_.push_back(&copy->where);
            }
        }
        if (in) places_.push_back(&in->where);
        return spread_of(places_, goals_.domain(), one.seen.region);
    }
    static std::size_t staying_copies(shard const& one) {
        auto const stays = [](host const* copy) { return !copy->is_draining; };
        return static_cast<std::size_t>(std::ranges::count_if(one.holders, stays) +
                                        std::ranges::count_if(one.fillers, stays));
    }
    /// Nothing is wrong with it, so it may be moved for the sake of others.
    bool is_at_rest(shard const& one) const {
        return one.is_open() && one.seen.bytes && !one.seen.is_placed_by_hand &&
               std::ranges::all_of(one.holders, &host::is_target);
    }
    void sort_targets() {
        for (auto& [where, list] : targets_) std::ranges::sort(list, {}, &host::fullness);
    }

    // ---- 1 ----

    void review_copies(shard& one) {
        for (raft::node_id const id : one.seen.holders) one.holders.push_back(find(id));
        for (auto const& [id, number] : one.seen.fillers) {
            host* const filler = find(id);
            bool const is_done = filler->fills_done.contains(number) && filler->state != node_state::gone;
            if (is_done) step(kind::promote, one, filler);
            (is_done ? one.holders : one.fillers).push_back(filler);
        }
        bool const has_source = one.seen.is_everywhere || std::ranges::any_of(one.holders, [](host const* holder) {
                                    return holder->state <= node_state::slow;
                                });
        auto const remove_if = [&](host_list& list, auto const& goes) {
            for (host const* copy : list) {
                if (goes(*copy)) step(kind::remove_copy, one, copy);
            }
            return std::erase_if(list, [&](host const* copy) { return goes(*copy); }) > 0;
        };
        bool const has_lost_fill = remove_if(one.fillers, [&](host const& filler) {
            return filler.state >= node_state::silent || filler.is_draining || !has_source;
        });
        // A holder that is merely slow may have died a moment ago.
        bool const has_ready_copy = one.seen.is_everywhere || std::ranges::any_of(one.holders, &host::is_ready);
        bool const has_lost_holder = remove_if(one.holders, [&](host const& holder) {
            return holder.state == node_state::gone || (holder.state == node_state::overdue && has_ready_copy);
        });
        if (!has_lost_fill && !has_lost_holder && one.seen.holders.contains(one.seen.leaving) &&
            staying_copies(one) > wanted_)
            one.leaving = find(one.seen.leaving);
        for (host* const holder : one.holders) {
            if (holder != one.leaving) holder->load += one.weight();
            else holder->is_giving = true;
        }
        for (host* const filler : one.fillers) filler->load += one.weight(), filler->is_filling = true;
    }

    /// Every node has the rows of the first shard, so all become its holders for nothing.
    void settle_first(shard& first) {
        for (host& one : nodes_) {
            if (one.is_target() && !first.is_on(&one)) fill(first, &one);
        }
        if (first.is_open() && first.holders.size() >= std::min(wanted_, staying_)) step(kind::confine, first);
    }

    // ---- 2 to 5 ----

    void split_if_large(shard& one) {
        if (one.is_open() && one.seen.can_split && one.seen.bytes > goals_.shard_size()) step(kind::split, one);
    }

    struct choice {
        host* to = nullptr;  // null: there is no node without a copy
        copy_spread spread{};

        auto rank() const { return std::tuple(spread, !to->is_filling, -to->load); }
    };
    /// The best node for a copy in the place of the one on `out`. It may be busy: waiting is better than a copy in the wrong place.
    choice best_target(shard const& one, host const* out) const {
        choice best;
        for (auto const& [where, list] : targets_) {
            host* candidate = nullptr;
            for (host* const next : list) {
                if ((candidate && next->is_filling) || one.is_on(next)) continue;
                candidate = next;
                if (!next->is_filling) break;
            }
            if (!candidate) continue;
            choice const other{candidate, spread(one, out, candidate)};
            if (!best.to || other.rank() > best.rank()) best = other;
        }
        return best;
    }

    void add_missing_copies() {
        std::vector<shard*> lacking;
        for (shard& one : shards_) {
            if (!one.is_taken && staying_copies(one) < wanted_ && std::ranges::any_of(one.holders, &host::is_ready))
                lacking.push_back(&one);
        }
        std::ranges::sort(lacking, {},
                          [](shard const* one) { return std::pair(one->holders.size(), one->seen.number); });
        for (shard* const one : lacking) {
            while (staying_copies(*one) < wanted_) {
                host* const to = best_target(*one, nullptr).to;
                if (!to) break;
                one->is_taken = true;
                if (to->is_filling) break;
                fill(*one, to);
            }
        }
    }

    /// Returns true if there is a better spread, also if its node is busy.
    bool improve_spread(shard& one) {
        if (staying_copies(one) != wanted_) return false;
        copy_spread const now = spread(one);
        if (now.domains == wanted_ && (one.seen.region.empty() || now.in_region == wanted_)) return false;
        choice best;
        host* from = nullptr;
        for (host* const holder : one.holders) {
            choice const other = holder->is_draining ? choice{} : best_target(one, holder);
            if (!other.to || other.spread <= now) continue;
            if (!from || std::pair(other.rank(), holder->load) > std::pair(best.rank(), from->load))
                best = other, from = holder;
        }
        if (!from) return false;
        one.is_taken = true;
        if (!best.to->is_filling) fill(one, best.to, from);
        return true;
    }

    /// Picks the copies to keep. The others go once those are all on ready nodes.
    void drop_surplus(shard& one) {
        if (one.holders.size() <= wanted_) return;
        one.is_taken = true;
        host_list surplus = std::exchange(one.holders, {});
        while (one.holders.size() < wanted_) {
            auto const kept = std::ranges::max_element(surplus, {}, [&](host const* holder) {
                return std::tuple(!holder->is_draining, spread(one, nullptr, holder), holder != one.leaving,
                                  holder->state < node_state::silent, -holder->load);
            });
            one.holders.push_back(*kept);
            surplus.erase(kept);
        }
        if (!std::ranges::all_of(one.holders, &host::is_ready)) return;
        for (host* const holder : surplus) {
            step(kind::remove_copy, one, holder);
            if (holder != one.leaving) holder->load -= one.weight();
        }
    }

    // ---- 6 ----

    /// Runs are formed from the left, so merging within one does not change them.
    void merge_small_runs() {
        auto const may_merge = [](shard const& one) { return one.seen.bytes && !one.seen.is_placed_by_hand; };
        for (auto first = shards_.begin(), end = first; first != shards_.end(); first = end) {
            std::uint64_t bytes = first->seen.bytes.value_or(0);
            for (++end; may_merge(*first) && end != shards_.end() && may_merge(*end); ++end) {
                bytes += *end->seen.bytes;
                if (bytes > goals_.shard_size() / 2 || end->seen.is_cut_by_hand ||
                    end->seen.region != first->seen.region)
                    break;
            }
            if (end - first > 1) merge_run({first, end});
        }
    }
    void merge_run(std::span<shard> run) {
        shard const& largest = *std::ranges::max_element(run, {}, &shard::weight);
        if (is_at_rest(largest)) {
            auto const is_in_place = [&](shard const& one) {
                return is_at_rest(one) && one.seen.holders == largest.seen.holders;
            };
            for (std::size_t i = run.size(); i-- > 0;) {  // from the right: a merged shard keeps the lower number
                if (i > 0 && is_in_place(run[i]) && is_in_place(run[i - 1]))
                    steps_.push_back({kind::merge_with_next, run[i - 1].seen.number});
                else if (is_at_rest(run[i])) move_towards(run[i], largest);
            }
        }
        for (shard& one : run) one.is_taken = true;
    }
    void move_towards(shard& one, shard const& model) {
        for (host* const to : model.holders) {
            if (to->is_filling || one.is_on(to)) continue;
            for (host* const from : one.holders) {
                if (!model.is_on(from) && spread(one, from, to) >= spread(one)) return fill(one, to, from);
            }
        }
    }

    // ---- 7 ----

    void even_out() {
        host_list sources;
        std::int64_t total = 0;
        for (host& one : nodes_) {
            if (one.is_target()) sources.push_back(&one), total += one.load;
        }
        if (sources.empty()) return;
        for (shard& one : shards_) {
            if (!is_at_rest(one)) continue;
            for (host* const holder : one.holders) holder->movable.push_back(&one);
        }
        std::int64_t const tolerance = total / static_cast<std::int64_t>(sources.size()) / 16;
        sort_targets();
        std::ranges::sort(sources, std::greater<>(), &host::fullness);
        for (host* const source : sources) {
            if (!source->is_giving) relieve(*source, tolerance);
        }
    }
    /// Moves the largest copy that fits to the emptiest node that takes one.
    void relieve(host& source, std::int64_t tolerance) {
        host_list candidates;
        for (auto const& [where, list] : targets_) {
            std::size_t const before = candidates.size();
            for (host* const to : list) {
                // A node that is nearly as full would only pass the copy on to the emptiest one.
                std::int64_t const gap = source.load - to->load;
                if (to->is_filling || gap <= tolerance || 2 * gap < source.load - list.front()->load) continue;
                candidates.push_back(to);
                if (candidates.size() == before + 3) break;
            }
        }
        std::ranges::sort(candidates, {}, &host::fullness);
        for (host* const to : candidates) {
            shard* best = nullptr;
            for (shard* const one : source.movable) {
                if (one->is_taken || 3 * one->weight() > 2 * (source.load - to->load)) continue;
                if ((best && one->weight() <= best->weight()) || one->is_on(to) || one->seen.leaving == to->id())
                    continue;
                if (spread(*one, &source, to) >= spread(*one)) best = one;
            }
            if (best) return fill(*best, to, &source);
        }
    }

    placement_goals const& goals_;
    std::vector<host> nodes_;
    std::unordered_map<raft::node_id, host*> by_id_;
    std::map<std::string, host_list> targets_;  // by place, the emptiest first
    std::vector<shard> shards_;
    std::size_t staying_ = 1, wanted_ = 1;  // nodes, and copies of each shard
    std::vector<balance_step> steps_;
    mutable std::vector<place const*> places_;  // for `spread`, to spare allocations
};

}  // namespace detail

/// The steps are to be taken in their order, on the map of the picture. None: all is well, or has to wait.
inline std::vector<balance_step> balance(balance_picture const& picture) {
    return detail::balance_round(picture).steps();
}

}  // namespace phantomdb::cluster
