/// @file Defines `old_map_editor`, which changes a legacy shard map as a leader of release b736400 does. The simulation
/// uses it to give today's nodes such shards.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/cluster/shards/legacy/shard_map.hpp>
#include <phantomdb/mvcc/options.hpp>

#include <cstdint>
#include <iterator>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

namespace phantomdb::test {

using cluster::first_home, cluster::map_key, cluster::map_record, cluster::place_key, cluster::placed_shard,
    cluster::shard_map, cluster::shard_record;

/// Writes to a `mvcc::transaction`, which has the map locked from here to its end. A change that is refused throws 55000, or 42704 for
/// an unknown shard, and writes nothing. Shards are named by their numbers.
template <class Transaction>
class old_map_editor {
public:
    explicit old_map_editor(Transaction& transaction, mvcc::lock_wait wait = mvcc::lock_wait::block)
        : transaction_(transaction) {
        transaction_.lock(map_key(map_record::last_number), mvcc::lock_mode::update, wait);
        records_ = map_.emplace(shard_map::read(transaction_.latest_view())).records();
        for (placed_shard const& shard : map_->shards()) first_homes_[shard.number] = shard.from;
    }

    /// With the changes so far. Valid until the next change, after which it costs as much as a new map.
    shard_map const& map() {
        if (!map_) map_.emplace(records_);
        return *map_;
    }

    /// Makes the first shard. It is everywhere, so its fillers have nothing to copy.
    void found(std::set<raft::node_id> const& nodes) {
        if (!map().empty()) throw refusal("the cluster has shards already");
        shard_record first;
        first.number = next_number();
        first.is_everywhere = true;
        for (raft::node_id const node : nodes) first.fillers[node] = next_number();
        write(first_home(), first);
    }
    /// From now on only holders and fillers keep the first shard.
    void confine(std::uint64_t number) {
        placed_shard shard = known(number);
        if (shard.holders.empty()) throw refusal(name_of(shard) + " has no complete copy yet");
        shard.is_everywhere = false;
        write(shard.from, shard);
    }

    void add_filler(std::uint64_t number, raft::node_id node) {
        placed_shard shard = known(number);
        if (shard.holders.contains(node) || shard.fillers.contains(node))
            throw refusal("the node has a copy of " + name_of(shard) + " already");
        shard.fillers[node] = next_number();
        shard.leaving = raft::nobody;
        write(shard.from, shard);
    }
    /// The node must have all rows of the shard.
    void promote(std::uint64_t number, raft::node_id node, std::uint64_t fill) {
        placed_shard shard = known(number);
        auto const filler = shard.fillers.find(node);
        if (filler == shard.fillers.end() || filler->second != fill) throw refusal("that copy was given up");
        shard.fillers.erase(filler);
        shard.holders.insert(node);
        write(shard.from, shard);
    }
    /// Of a holder or a filler. The last holder stays.
    void remove_copy(std::uint64_t number, raft::node_id node) {
        placed_shard shard = known(number);
        if (shard.holders.erase(node) > 0 && shard.holders.empty() && !shard.is_everywhere)
            throw refusal("this is the last copy of " + name_of(shard));
        shard.fillers.erase(node);
        if (node != shard.leaving) shard.leaving = raft::nobody;
        write(shard.from, shard);
    }

    /// Returns the number of the shard that begins at `home`: a new one, unless one has begun there before.
    std::uint64_t split(std::string_view home) {
        placed_shard const whole = shard_of_home(home);
        if (whole.from == home) return whole.number;
        require_settled(whole);
        shard_record upper = whole;
        upper.number = next_number();
        // The new shard is free to move. Otherwise a table that grows would stay on the nodes that it was once moved to.
        upper.is_cut_by_hand = upper.is_placed_by_hand = false;
        write(home, upper);
        return upper.number;
    }
    /// The shard takes over the homes of the next one, which has the same holders.
    void merge_with_next(std::uint64_t number) {
        placed_shard const lower = known(number);
        if (lower.to.empty()) throw refusal(name_of(lower) + " is the last one");
        placed_shard const upper = shard_of_home(lower.to);
        require_settled(lower);
        require_settled(upper);
        if (lower.holders != upper.holders || lower.region != upper.region)
            throw refusal(name_of(lower) + " and " + name_of(upper) + " are not on the same nodes");
        std::string const key = map_key(map_record::shard, lower.to);
        transaction_.erase(key);
        records_.erase(key);
        first_homes_.erase(upper.number);
        map_.reset();
    }

    /// Has an object that has rows follow `root`. Returns false, and does nothing, unless both lie wholly in one shard.
    bool put_beside(std::uint32_t object, std::uint32_t root) {
        root = map().root_of(root);
        auto const own = map().spans_in(storage::object_prefix(object), storage::object_end(object));
        placed_shard const* const shard = map().shard_of_home(storage::object_prefix(root));
        if (shard == nullptr || own.size() != 1 || own.front().shard != shard) return false;
        if (!shard->to.empty() && shard->to < storage::object_end(root)) return false;
        put(place_key(object), storage::object_prefix(root));
        return true;
    }

    // With the changes so far, as `map()` would show them. O(log shards).

    placed_shard known(std::uint64_t number) const {
        if (auto const found = first_homes_.find(number); found != first_homes_.end())
            return shard_of_home(found->second);
        throw error(errc::undefined_object, "there is no shard " + std::to_string(number))
            .with_hint("select * from phantom.shards lists them.");
    }
    placed_shard shard_of_home(std::string_view home) const {
        if (first_homes_.empty() || home.size() < schema::id_bytes || home < first_home())
            throw refusal("these rows are in no shard");
        std::size_t const head = map_key(map_record::shard).size();
        auto const next = records_.upper_bound(map_key(map_record::shard, home));  // shards are the last records
        auto const& [key, value] = *std::prev(next);
        return {codec::unpack<shard_record>(value), key.substr(head),
                next != records_.end() ? next->first.substr(head) : ""};
    }

private:
    static error refusal(std::string text) { return error(errc::object_not_in_prerequisite_state, std::move(text)); }
    static std::string name_of(shard_record const& shard) { return "shard " + std::to_string(shard.number); }
    static void require_settled(shard_record const& shard) {
        if (!shard.is_everywhere && shard.fillers.empty()) return;
        throw refusal(name_of(shard) + " is being copied")
            .with_hint("Try again once phantom.shards shows that it is no longer being copied.");
    }

    std::uint64_t next_number() {
        std::string const key = map_key(map_record::last_number);
        auto const last = records_.find(key);
        std::uint64_t const number = last != records_.end() ? codec::unpack<std::uint64_t>(last->second) + 1 : 1;
        transaction_.put(key, records_[key] = codec::pack(number));
        return number;
    }
    void write(std::string_view from, shard_record const& shard) {
        put(map_key(map_record::shard, from), codec::pack(shard));
        first_homes_[shard.number] = from;
    }
    void put(std::string key, std::string value) {
        transaction_.put(key, value);
        records_[std::move(key)] = std::move(value);
        map_.reset();
    }

    Transaction& transaction_;
    shard_map::records_type records_;
    std::map<std::uint64_t, std::string> first_homes_;  // by shard
    std::optional<shard_map> map_;
};

}  // namespace phantomdb::test
