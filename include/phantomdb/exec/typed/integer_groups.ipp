/// @file Defines the steps of `integer_groups` that are compiled once.
#pragma once

#include <phantomdb/exec/typed/integer_groups.hpp>

#include <algorithm>
#include <bit>

namespace phantomdb::exec {

integer_groups::integer_groups() = default;
integer_groups::integer_groups(integer_groups&&) noexcept = default;
integer_groups& integer_groups::operator=(integer_groups&&) noexcept = default;
integer_groups::~integer_groups() = default;

void integer_groups::hash_all() {
    if (!std::exchange(is_ascending_, false)) return;
    for (std::int64_t const key : std::exchange(hashed_.policy().keys, {})) hashed_.insert(key);
}

std::pair<std::uint32_t, bool> integer_groups::insert_other(std::int64_t key) {
    std::pair<std::uint32_t, bool> result{size(), true};
    if (is_ascending_ && (last_number_ == none || key > last_key_)) {
        hashed_.policy().keep(key);
    } else {
        hash_all();
        result = hashed_.insert(key);
        if (std::uint64_t const offset = static_cast<std::uint64_t>(key) - least_; offset < cached_.size())
            cached_[offset] = result.first;
        if (result.second && size() >= 1024 && std::has_single_bit(size())) cache_dense_keys();
    }
    last_key_ = key;
    last_number_ = result.first;
    return result;
}

void integer_groups::cache_dense_keys() {
    auto const [least, greatest] = std::ranges::minmax(keys());
    std::uint64_t const span = static_cast<std::uint64_t>(greatest) - static_cast<std::uint64_t>(least);
    if (span >= std::uint64_t{8} * size()) return;
    least_ = static_cast<std::uint64_t>(least);
    cached_.assign(span + 1, none);
    for (std::uint32_t number = 0; number < size(); ++number)
        cached_[static_cast<std::uint64_t>(keys()[number]) - least_] = number;
}

std::uint32_t integer_groups::find_hashed(std::int64_t key) const { return hashed_.find(key); }

void integer_groups::settle() {
    if (keys().empty()) return;
    cached_ = std::vector<std::uint32_t>();
    auto const [least, greatest] = std::ranges::minmax(keys());
    least_ = static_cast<std::uint64_t>(least);
    auto const offset_of = [&](std::int64_t key) { return static_cast<std::uint64_t>(key) - least_; };
    // The bitmap may take 512 bytes for each key up to 8 MB, and beyond that 16 bytes.
    std::uint64_t const count = size(), widest = std::max(std::min(2048 * count, std::uint64_t{1} << 25), 64 * count);
    if (offset_of(greatest) >= widest) {
        screen_.assign(std::bit_ceil(count / 2 + 1), 0);
        for (std::int64_t const key : keys())
            screen_[screen_bit_of(key) / 64] |= std::uint64_t{1} << (screen_bit_of(key) % 64);
        return hash_all();
    }
    words_.resize(offset_of(greatest) / 32 + 1);
    for (std::int64_t const key : keys()) words_[offset_of(key) / 32].bits |= 1U << (offset_of(key) % 32);
    for (std::size_t i = 1; i < words_.size(); ++i)
        words_[i].keys_before = rank_of(32 * i - 1) + (words_[i - 1].bits >> 31);
    if (is_ascending_) return;
    numbers_.resize(count);
    for (std::uint32_t number = 0; number < count; ++number) numbers_[rank_of(offset_of(keys()[number]))] = number;
}

}  // namespace phantomdb::exec
