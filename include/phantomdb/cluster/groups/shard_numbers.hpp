/// @file Gives out the numbers of new shards and Raft groups, and knows those of former groups. No number is
/// used twice.
#pragma once

#include <phantomdb/cluster/groups/map.hpp>

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

namespace phantomdb::cluster {

inline std::string last_group_key() { return group_key(group_key_kind::last_number) + 'g'; }
inline std::string last_shard_key() { return group_key(group_key_kind::last_number) + 's'; }
inline std::string given_up_key(group_id group) {
    return group_key(group_key_kind::last_number) + 'x' + big_endian(group);
}

/// Tells a group that no longer exists, or was given up, from one that a snapshot of the root group does not know yet.
template <class Snapshot>
bool was_removed(Snapshot const& root, group_id group) {
    if (group == root_group) return false;
    return root.get(given_up_key(group)) ||
           (!root.get(group_record_key(group)) && group <= stored_number(root, last_group_key()));
}

/// Groups are removed in the order of the root group's log, so equal counts mean the same groups.
template <class Snapshot>
std::uint64_t count_removed(Snapshot const& root, std::vector<group_id> const& groups) {
    return static_cast<std::uint64_t>(
        std::ranges::count_if(groups, [&](group_id group) { return was_removed(root, group); }));
}

/// Records for good that a lost group will never answer, and commits `transaction`, which is a new one. Commits that
/// wait for the group then get an outcome and release their locks. Removing the group needs these locks, so this takes
/// none.
template <class Transaction>
void give_up_group(Transaction transaction, group_id group) {
    transaction.put(given_up_key(group), {});
    transaction.commit();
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
