/// @file Gives out the numbers of new shards and Raft groups. No number is used twice.
#pragma once

#include <phantomdb/cluster/groups/map.hpp>

#include <cstdint>
#include <string>

namespace phantomdb::cluster {

inline std::string last_group_key() { return group_key(group_key_kind::last_number) + 'g'; }
inline std::string last_shard_key() { return group_key(group_key_kind::last_number) + 's'; }

/// Tells a group that no longer exists from one that a snapshot of the root group does not know yet.
template <class Snapshot>
bool was_removed(Snapshot const& root, group_id group) {
    return group != root_group && !root.get(group_record_key(group)) && group <= stored_number(root, last_group_key());
}

/// Returns the first of `count` numbers in a row, and commits `transaction`, which is a new one. The caller's own
/// transaction therefore holds no lock for them.
template <class Transaction>
std::uint64_t take_shard_numbers(Transaction transaction, std::uint64_t count) {
    constexpr std::uint64_t reserved = 100'000;  // Legacy shards count from 1.
    transaction.lock(last_shard_key());
    auto const stored = transaction.latest(last_shard_key());
    std::uint64_t const last = stored ? mvcc::load_big_endian<std::uint64_t>(*stored) : reserved;
    transaction.put(last_shard_key(), big_endian(last + count));
    transaction.commit();
    return last + 1;
}

}  // namespace phantomdb::cluster
