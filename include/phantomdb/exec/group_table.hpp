/// @file Defines `group_table`: gives each distinct key a number, counted from 0 in order of first appearance.
#pragma once

#include <phantomdb/base/prefetch.hpp>
#include <phantomdb/exec/group_slots.hpp>

#include <cstddef>
#include <cstdint>
#include <utility>

namespace phantomdb::exec {

/// A hash table with open addressing over keys kept by `Policy`:
///
///     typename Policy::key                            a key in flight
///     std::uint64_t hash(key const&)
///     bool equal(std::uint32_t number, key const&)    against the kept key `number`
///     void keep(key const&)                           keeps it as the next number
///
/// Joins, aggregation, DISTINCT and set operations all stand on it. Expected O(1) per call; at most 2^32 - 2 keys.
template <class Policy>
class group_table : public group_slots {
public:
    explicit group_table(Policy policy = Policy()) : policy_(std::move(policy)) {}

    Policy& policy() { return policy_; }
    Policy const& policy() const { return policy_; }

    /// The number of `key`, and whether it is new.
    template <class Key>
    std::pair<std::uint32_t, bool> insert(Key const& key) {
        std::uint64_t hash = policy_.hash(key);
        for (std::size_t at = hash & mask();; at = (at + 1) & mask()) {
            slot& s = slots_[at];
            if (s.number == none) {
                policy_.keep(key);
                take(s, hash);
                return {size() - 1, true};
            }
            if (s.tag == static_cast<std::uint32_t>(hash >> 32) && policy_.equal(s.number, key)) {
                return {s.number, false};
            }
        }
    }

    /// The number of `key`, or `none`.
    template <class Key>
    std::uint32_t find(Key const& key) const {
        std::uint64_t hash = policy_.hash(key);
        for (std::size_t at = hash & mask();; at = (at + 1) & mask()) {
            slot const& s = slots_[at];
            if (s.number == none) return none;
            if (s.tag == static_cast<std::uint32_t>(hash >> 32) && policy_.equal(s.number, key)) return s.number;
        }
    }

    void prefetch(std::uint64_t hash) const { prefetch_line(&slots_[hash & mask()]); }
    /// The number that a key with this hash will most likely have, or `none`.
    std::uint32_t likely_group(std::uint64_t hash) const {
        slot const& s = slots_[hash & mask()];
        return s.tag == static_cast<std::uint32_t>(hash >> 32) ? s.number : none;
    }

private:
    Policy policy_;
};

/// Mixes `value` into a running hash (multiply and fold; after Steele and Vigna's finalisers).
constexpr std::uint64_t mix_hash(std::uint64_t running, std::uint64_t value) {
    std::uint64_t x = (running ^ value) * 0x9e3779b97f4a7c15u;
    x ^= x >> 32;
    x *= 0xd6e8feb86659fd93u;
    return x ^ (x >> 29);
}

}  // namespace phantomdb::exec
