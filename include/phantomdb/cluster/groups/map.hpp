/// @file Defines `group_map`: which Raft groups exist, and which of them owns which keys.
///
/// A *family* is a set of colocated objects, named after its first one. The *home* of a key is the key without its
/// object's ID and without the null markers of its shard key. A shard has a range of a family's homes, and a range of
/// the hashes of their shard keys. An object without a rule is *unplaced*, and the root group stores it.
///
/// The owner of a key depends only on its bytes and on the map, never on the catalog.
#pragma once

#include <phantomdb/cluster/groups/keys.hpp>
#include <phantomdb/codec/key.hpp>
#include <phantomdb/raft/ids.hpp>
#include <phantomdb/storage/write_batch.hpp>

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::cluster {

/// The root group has no record.
struct group_record {
    /// Maps the Raft ID of each replica that runs to its node's ID. A Raft ID is never used twice in a group.
    std::map<raft::node_id, raft::node_id> replicas;
    std::set<raft::node_id> founders;     ///< These Raft IDs are the voters at the start of the log.
    std::set<raft::node_id> voters;       ///< The group's leader changes the membership to these Raft IDs.
    raft::node_id leader = raft::nobody;  ///< This voter should be the leader.
    std::uint32_t last_replica = 0;       ///< It counts the Raft IDs that were given out.
    bool is_ready = false;                ///< It has the schema version, so it takes part in DDL and may own shards.
    bool is_surplus = false;  ///< It gets no new shards, and is removed once its shards have been moved away.
    std::string
        region{};  ///< Unless it is empty, the group is for the shards of this region, and its replicas are there.
    /// These of `replicas` have left the group for good, and only serve old snapshots. They have a key of their own.
    std::set<raft::node_id> retired{};

    /// Returns whether a replica that should not vote may still be a member.
    bool has_leaving_members() const { return replicas.size() != voters.size() + retired.size(); }

    friend bool operator==(group_record const&, group_record const&) = default;
    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & replicas & founders & voters & leader & last_replica & is_ready & is_surplus & region;
    }
};

struct key_column {
    type_id type = type_id::unknown;
    codec::key_order order{};

    friend bool operator==(key_column const&, key_column const&) = default;
    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & type & order.descending & order.nulls_first & order.never_null & order.documents_by_bytes;
    }
};

struct object_rule {
    std::uint32_t family = 0;
    /// The keys begin with these columns of the shard key. Without columns, the whole key is the shard key.
    std::vector<key_column> columns;

    friend bool operator==(object_rule const&, object_rule const&) = default;
    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & family & columns;
    }
};

inline constexpr std::uint32_t hash_count = 1 << 16;

struct group_shard {
    std::uint64_t number = 0;
    /// It must change whenever the shard's keys or its group do. The owner stores it, and checks it for each caller.
    std::uint64_t generation = 0;
    std::uint32_t family = 0;
    std::string from, to;  ///< These are homes. An empty `to` is the end.
    std::uint32_t hash_from = 0, hash_to = hash_count;
    group_id group = root_group;
    bool is_moving = false;  ///< Writers lock it before they commit, so that a hand-over cannot make the commit fail.
    bool is_cut_by_hand = false, is_placed_by_hand = false;
    std::string region;                 ///< Its replicas belong there. It is empty if they can be anywhere.
    group_id destination = root_group;  ///< Unless it is the root group, a user has asked to move the shard there.

    friend bool operator==(group_shard const&, group_shard const&) = default;
    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & number & generation & family & from & to & hash_from & hash_to & group & is_moving & is_cut_by_hand &
            is_placed_by_hand & region & destination;
    }
};

enum class map_entry : char { drained = 'd', group = 'g', object = 'o', retired = 'r', shard = 's' };

inline std::string group_map_key(map_entry kind) { return group_key(group_key_kind::map) + static_cast<char>(kind); }
inline std::string group_record_key(group_id group) {
    return group_map_key(map_entry::group) + storage::object_prefix(group);
}
inline std::string drained_group_key(group_id group) {
    return group_map_key(map_entry::drained) + storage::object_prefix(group);
}
inline std::string retired_replicas_key(group_id group) {
    return group_map_key(map_entry::retired) + storage::object_prefix(group);
}
inline std::string object_rule_key(std::uint32_t object) {
    return group_map_key(map_entry::object) + storage::object_prefix(object);
}
inline std::string group_shard_key(std::uint64_t shard) { return group_map_key(map_entry::shard) + big_endian(shard); }

/// Returns the home of a key, or of a prefix of keys, without the object's ID.
std::string home_of_key(object_rule const& rule, std::string_view key);

/// The keys in [from, to) belong to one range of homes of one placed object, or they are all in the root group.
struct group_span {
    std::string from, to;  ///< An empty `to` is the end.
    object_rule const* rule = nullptr;
    std::span<group_shard const> shards{};  ///< They are ordered by hash. There are none for the root group's keys.

    /// Returns null if the span has no shards.
    group_shard const* shard_of(std::string_view key) const;
    /// Returns the shards that may have keys of [first, end). An empty `end` is the end.
    std::span<group_shard const> shards_in(std::string_view first, std::string_view end) const;
};

/// It is immutable. Making one takes O(n log n) in the number of spans.
class group_map {
public:
    using records_type = std::map<std::string, std::string, std::less<>>;

    /// Throws `data_corrupted` for a record that cannot be read, and `object_not_in_prerequisite_state` unless every
    /// key of a placed object has exactly one shard, in a group that is ready.
    explicit group_map(records_type records = {});
    group_map(group_map const&) = delete;  // The spans point into the map.
    group_map& operator=(group_map const&) = delete;
    ~group_map() = default;

    /// Reads the records from a snapshot of the root group.
    template <class Snapshot>
    static records_type read(Snapshot const& snapshot) {
        records_type records;
        std::string const prefix = group_key(group_key_kind::map);
        auto cursor = snapshot.cursor(prefix, codec::prefix_end(prefix));
        for (cursor.seek(prefix); cursor.valid() && cursor.key().starts_with(prefix); cursor.next())
            records.emplace_hint(records.end(), cursor.key(), cursor.value());
        return records;
    }
    /// Returns the records as they are after `batch`.
    records_type changed_by(storage::write_batch const& batch) const;

    bool empty() const { return records_.empty(); }
    records_type const& records() const { return records_; }
    std::map<group_id, group_record> const& groups() const { return groups_; }
    /// Returns the root group, and then the others that are ready, in rising order.
    std::vector<group_id> ready_groups() const;
    /// A drained group is surplus, has no shards, and has no records of change feeds (feed_rows.hpp).
    bool is_drained(group_id group) const { return records_.contains(drained_group_key(group)); }
    /// Returns the ready groups that are not drained.
    std::vector<group_id> feed_groups() const;
    std::map<std::uint32_t, object_rule> const& objects() const { return objects_; }
    /// They are ordered by family, first home and hash.
    std::vector<group_shard> const& shards() const { return shards_; }
    std::span<group_shard const> shards_of(std::uint32_t family) const;
    /// Returns null if there is no such shard. It takes O(shards).
    group_shard const* find(std::uint64_t number) const;
    /// Returns null if the object is not placed. The chunks of a table's large values have the table's rule.
    object_rule const* rule_of(std::uint32_t object) const;

    group_span const& span_of(std::string_view key) const;
    /// Returns the spans that have keys of [from, to). An empty `to` is the end.
    std::span<group_span const> spans_in(std::string_view from, std::string_view to) const;
    /// Returns null for a key that the root group stores without a shard.
    group_shard const* shard_of(std::string_view key) const { return span_of(key).shard_of(key); }
    group_id group_of(std::string_view key) const {
        group_shard const* const shard = shard_of(key);
        return shard != nullptr ? shard->group : root_group;
    }
    /// Returns the groups that may own keys of [from, to).
    std::set<group_id> groups_in(std::string_view from, std::string_view to) const;

private:
    void check_shards() const;
    void add_spans(std::uint32_t object, object_rule const& rule);
    void add_root_span(std::string to);

    records_type const records_;
    std::map<group_id, group_record> groups_;
    std::map<std::uint32_t, object_rule> objects_;
    std::vector<group_shard> shards_;
    std::vector<group_span> spans_;
};

}  // namespace phantomdb::cluster
