/// @file Defines `shard_map`, which says which nodes store which keys of the root group. Only earlier releases create one.
/// It is stored as rows that every node has, so each snapshot has its own map. docs/internals/legacy-shards.md describes it.
///
///     12 · 'b' · u32 object     →  u32 root: the object is cut at the same bytes as the root, and lies beside it. 0: on every node
///     12 · 'n'                  →  the last number that was given to a shard or a fill
///     12 · 's' · first home     →  `shard_record`
///
/// The *home* of a key is the key with the id of its object's root in front. A shard is a range of homes. Keys below `first_home` (the
/// catalog, sequences, feeds, this map) are *common*: every node has them. Without any shard all keys are common.
/// The chunks of a table's large values (codec/split_row.hpp) have the table's root, so they lie beside their rows.
#pragma once

#include <phantomdb/cluster/shards/page_cache.hpp>
#include <phantomdb/codec/archive.hpp>
#include <phantomdb/codec/split_row.hpp>
#include <phantomdb/raft/ids.hpp>
#include <phantomdb/schema/store_keys.hpp>
#include <phantomdb/storage/hybrid/routes.hpp>
#include <phantomdb/storage/slice.hpp>

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::cluster {

inline std::string first_home() { return storage::object_prefix(schema::first_user_id); }

enum class map_record : char { beside = 'b', last_number = 'n', shard = 's' };

inline std::string map_key(map_record kind, std::string_view rest = {}) {
    return storage::object_prefix(schema::shard_map_id) + static_cast<char>(kind) + std::string(rest);
}

/// Of the record that names an object's root.
inline std::string place_key(std::uint32_t object) {
    return map_key(map_record::beside, storage::object_prefix(object));
}

/// Lets every node store a new object if there is a map, so that no new rows come to lie in its shards. No row of the
/// object may have been committed before.
template <class Transaction>
void keep_off_legacy_shards(Transaction& transaction, std::uint32_t object) {
    if (transaction.latest(map_key(map_record::last_number)))
        transaction.put(place_key(object), storage::object_prefix(0));
}

/// The transaction drops the object and erases its rows.
template <class Transaction>
void forget_legacy_place(Transaction& transaction, std::uint32_t object) {
    if (transaction.latest(place_key(object))) transaction.erase(place_key(object));
}

struct shard_record {
    std::uint64_t number = 0;
    /// Have all of its rows. Empty, unless `is_everywhere`: all copies are lost.
    std::set<raft::node_id> holders;
    /// These apply its changes, but lack older rows. Only nodes of earlier releases backfill. The value numbers the fill.
    std::map<raft::node_id, std::uint64_t> fillers;
    /// The first shard, until enough nodes are holders: every node has it, and so have images.
    bool is_everywhere = false;
    std::string region;  ///< where its copies belong; empty: anywhere
    /// The source of the last move. Its copy is dropped once the new one is complete.
    raft::node_id leaving = raft::nobody;
    bool is_cut_by_hand = false;     ///< never merged into the shard before it
    bool is_placed_by_hand = false;  ///< not moved to even out bytes, and not merged

    bool is_lost() const { return holders.empty() && !is_everywhere; }
    bool is_complete_on(raft::node_id node) const { return is_everywhere || holders.contains(node); }
    bool is_applied_on(raft::node_id node) const { return is_complete_on(node) || fillers.contains(node); }

    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & number & holders & fillers & is_everywhere & region & leaving & is_cut_by_hand & is_placed_by_hand;
    }
};

struct placed_shard : shard_record {
    std::string from, to;  ///< homes; an empty `to` is the end
};

/// The keys in [from, to), which are all in one shard, or all common.
struct map_span {
    std::string from, to;                 ///< an empty `to` is the end
    placed_shard const* shard = nullptr;  ///< null: common

    bool is_complete_on(raft::node_id node) const { return shard == nullptr || shard->is_complete_on(node); }
    bool is_applied_on(raft::node_id node) const { return shard == nullptr || shard->is_applied_on(node); }
    bool contains(std::string_view key) const { return key >= from && (to.empty() || key < to); }
};

/// Immutable. Making one takes O(n log n) in the number of spans.
class shard_map {
public:
    using records_type = std::map<std::string, std::string, std::less<>>;

    /// Throws data_corrupted for a record that cannot be read.
    explicit shard_map(records_type records = {}) : records_(std::move(records)) {
        std::size_t const head = map_key(map_record::shard).size();
        for (auto const& [key, value] : records_) {
            if (key.starts_with(map_key(map_record::beside))) {
                roots_[storage::object_of(key.substr(head))] = storage::object_of(value);
            } else if (key.starts_with(map_key(map_record::shard))) {
                if (!shards_.empty()) shards_.back().to = key.substr(head);
                shards_.push_back({codec::unpack<shard_record>(value), key.substr(head), {}});
            }
        }
        cut_into_spans();
        if (!shards_.empty()) holders_of_all_ = shards_.front().holders;
        for (placed_shard const& shard : shards_)
            std::erase_if(holders_of_all_, [&](raft::node_id node) { return !shard.holders.contains(node); });
    }
    shard_map(shard_map&&) = default;  // spans point to shards, so there are no copies
    shard_map& operator=(shard_map&&) = default;

    /// From a `mvcc::read_view`.
    template <class View>
    static shard_map read(View const& view) {
        records_type records;
        auto scan = view.scan(storage::object_prefix(schema::shard_map_id), storage::object_end(schema::shard_map_id));
        for (storage::slice record; scan.next(record);) records.emplace_hint(records.end(), record.key, record.value);
        return shard_map(std::move(records));
    }

    bool empty() const { return shards_.empty(); }
    records_type const& records() const { return records_; }
    /// By rising homes.
    std::vector<placed_shard> const& shards() const { return shards_; }
    /// All keys there can be, in rising order.
    std::vector<map_span> const& spans() const { return spans_; }

    /// Null where there is none. O(shards).
    placed_shard const* find(std::uint64_t number) const {
        auto const found = std::ranges::find(shards_, number, &placed_shard::number);
        return found != shards_.end() ? &*found : nullptr;
    }
    std::uint32_t root_of(std::uint32_t object) const {
        object &= ~codec::chunk_object_bit;
        auto const found = roots_.find(object);
        return found != roots_.end() ? found->second : object;
    }
    std::string home_of(std::string_view key) const {
        if (key.size() < schema::id_bytes) return std::string(key);
        return storage::object_prefix(root_of(storage::object_of(key))) + std::string(key.substr(schema::id_bytes));
    }
    /// Null for a common home.
    placed_shard const* shard_of_home(std::string_view home) const {
        auto const above = std::ranges::upper_bound(shards_, home, std::less<>(), &placed_shard::from);
        return above != shards_.begin() ? &above[-1] : nullptr;
    }
    map_span const& span_of(std::string_view key) const {
        return std::ranges::upper_bound(spans_, key, std::less<>(), &map_span::from)[-1];
    }
    /// Those that have keys of [from, to); an empty `to` is the end.
    std::span<map_span const> spans_in(std::string_view from, std::string_view to) const {
        if (!to.empty() && to <= from) return {};
        auto const end =
            to.empty() ? spans_.end() : std::ranges::lower_bound(spans_, to, std::less<>(), &map_span::from);
        return {&span_of(from), std::to_address(end)};
    }

    bool is_complete_on(raft::node_id node) const {
        return empty() || shards_.front().is_everywhere || holders_of_all_.contains(node);
    }
    /// The holders and fillers of all shards.
    std::set<raft::node_id> listed_nodes() const {
        std::set<raft::node_id> nodes;
        for (placed_shard const& shard : shards_) {
            nodes.insert(shard.holders.begin(), shard.holders.end());
            for (auto const& [node, fill] : shard.fillers) nodes.insert(node);
        }
        return nodes;
    }

private:
    void cut_into_spans() {
        std::set<std::string> cuts{""};
        for (placed_shard const& shard : shards_) cuts.insert(shard.from);
        for (auto const& [object, root] : roots_) {
            std::string const own = storage::object_prefix(object), shared = storage::object_prefix(root);
            cuts.insert({own, storage::object_end(object)});
            auto shard = std::ranges::lower_bound(shards_, shared, {}, &placed_shard::from);
            for (; shard != shards_.end() && shard->from.starts_with(shared); ++shard)
                cuts.insert(own + shard->from.substr(schema::id_bytes));
        }
        for (std::string const& cut : std::vector(cuts.begin(), cuts.end())) {
            if (!cut.empty()) cuts.insert(codec::chunk_prefix(cut));
        }
        for (std::string const& cut : cuts) {
            placed_shard const* const shard = shard_of_home(home_of(cut));
            if (!spans_.empty() && spans_.back().shard == shard) continue;
            if (!spans_.empty()) spans_.back().to = cut;
            spans_.push_back({cut, {}, shard});
        }
    }

    records_type records_;
    std::map<std::uint32_t, std::uint32_t> roots_;
    std::vector<placed_shard> shards_;
    std::vector<map_span> spans_;
    std::set<raft::node_id> holders_of_all_;
};

}  // namespace phantomdb::cluster
