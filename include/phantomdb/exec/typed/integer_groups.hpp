/// @file Defines `integer_groups`, the `group_table` of typed plans for a key that is one integer.
///
/// 1. Keys that arrive in ascending order, as those of a primary key do, are appended without hashing.
/// 2. The first key out of order moves all keys into a hash table. While the keys are dense, an array caches its answers.
/// 3. A join then calls `settle`. If the keys are dense, it makes a bitmap of their range with the count of keys before
///    each word, so that a probe reads one word and needs no hash. Other keys get a Bloom filter with one bit each.
#pragma once

#include <phantomdb/exec/group_table.hpp>
#include <phantomdb/exec/typed/overflow.hpp>
#include <phantomdb/exec/typed/value.hpp>

#include <cstddef>
#include <cstdint>
#include <tuple>
#include <utility>
#include <vector>

namespace phantomdb::exec {

/// It numbers keys in the order of their first appearance. Null keys are never passed to it.
class integer_groups {
public:
    static constexpr std::uint32_t none = group_slots::none;

    integer_groups();
    integer_groups(integer_groups&&) noexcept;
    integer_groups& operator=(integer_groups&&) noexcept;
    ~integer_groups();

    std::uint32_t size() const { return static_cast<std::uint32_t>(keys().size()); }
    integer_groups const& policy() const { return *this; }
    std::tuple<std::int64_t> operator[](std::size_t number) const { return {keys()[number]}; }
    std::size_t bytes() const { return keys().size() * 64 + cached_.size() * sizeof(std::uint32_t); }
    template <class T>
    static void encode(std::string& out, std::tuple<T> const& key) {
        append_group_key(out, type_id::int8, to_nullable_datum(std::get<0>(key)));
    }

    template <class T>
    std::pair<std::uint32_t, bool> insert(std::tuple<T> const& key) {
        std::int64_t const value = plain(std::get<0>(key));
        if (last_number_ != none && value == last_key_) return {last_number_, false};
        std::uint64_t const offset = static_cast<std::uint64_t>(value) - least_;
        if (offset < cached_.size() && cached_[offset] != none) return {cached_[offset], false};
        return insert_other(value);
    }

    /// Ends the inserts. `find` needs it.
    void settle();

    template <class T>
    [[gnu::always_inline]] std::uint32_t find(std::tuple<T> const& key) const {
        std::int64_t const value = plain(std::get<0>(key));
        if (words_.empty()) return passes_screen(value) ? find_hashed(value) : none;
        std::uint64_t const offset = static_cast<std::uint64_t>(value) - least_;
        if (offset / 32 >= words_.size()) return none;
        word const& around = words_[offset / 32];
        if ((around.bits >> (offset % 32) & 1U) == 0) return none;
        std::uint32_t const rank = rank_of(offset);
        return numbers_.empty() ? rank : numbers_[rank];
    }

    /// Returns false only for a key that `find` would not find. It has no branch that depends on the key.
    [[gnu::always_inline]] bool may_have(std::int64_t key) const {
        if (words_.empty()) return passes_screen(key);
        std::uint64_t const offset = static_cast<std::uint64_t>(key) - least_;
        bool const is_inside = offset / 32 < words_.size();
        return (words_[is_inside ? offset / 32 : 0].bits >> (offset % 32) & (is_inside ? 1U : 0U)) != 0;
    }

private:
    struct key_policy {
        std::vector<std::int64_t> keys;

        static std::uint64_t hash(std::int64_t key) { return mix_hash(0, static_cast<std::uint64_t>(key)); }
        bool equal(std::uint32_t number, std::int64_t key) const { return keys[number] == key; }
        void keep(std::int64_t key) { keys.push_back(key); }
    };
    struct word {
        std::uint32_t bits = 0, keys_before = 0;
    };

    std::vector<std::int64_t> const& keys() const { return hashed_.policy().keys; }
    /// Returns how many keys are smaller. Without a compiler flag, `std::popcount` would be a library call.
    std::uint32_t rank_of(std::uint64_t offset) const {
        word const& around = words_[offset / 32];
        std::uint32_t bits = around.bits & ((1U << (offset % 32)) - 1);
        bits -= bits >> 1 & 0x55555555U;
        bits = (bits & 0x33333333U) + (bits >> 2 & 0x33333333U);
        return around.keys_before + (((bits + (bits >> 4)) & 0x0f0f0f0fU) * 0x01010101U >> 24);
    }
    std::size_t screen_bit_of(std::int64_t key) const {
        return (static_cast<std::uint64_t>(key) * 0x9e3779b97f4a7c15U >> 32) & (64 * screen_.size() - 1);
    }
    bool passes_screen(std::int64_t key) const {
        return !screen_.empty() && (screen_[screen_bit_of(key) / 64] >> (screen_bit_of(key) % 64) & 1U) != 0;
    }
    std::pair<std::uint32_t, bool> insert_other(std::int64_t key);
    void cache_dense_keys();
    std::uint32_t find_hashed(std::int64_t key) const;
    void hash_all();

    group_table<key_policy> hashed_;  // While keys ascend, only its policy has them.
    bool is_ascending_ = true;
    std::int64_t last_key_ = 0;
    std::uint32_t last_number_ = none;
    std::uint64_t least_ = 0;
    std::vector<std::uint32_t> cached_;  // It has the numbers by offset from `least_`, until `settle`.
    std::vector<std::uint64_t> screen_;
    std::vector<word> words_;
    std::vector<std::uint32_t> numbers_;  // by rank; empty if ranks are numbers
};

}  // namespace phantomdb::exec
