#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/base/prefetch.hpp>
#include <phantomdb/exec/vector/join/join_table.hpp>

#include <algorithm>
#include <bit>
#include <numeric>

namespace phantomdb::exec {

namespace {

constexpr int join_tag_bits = 16;

std::uint64_t join_tag_of(std::uint64_t hash) {
    return std::uint64_t{1} << (hash & 15) | std::uint64_t{1} << (hash >> 4 & 15) |
           std::uint64_t{1} << (hash >> 8 & 15);
}

/// `std::popcount` is a call into the compiler's library unless the build names a newer processor.
std::uint32_t count_set_bits(std::uint64_t bits) {
    bits -= bits >> 1 & 0x5555555555555555U;
    bits = (bits & 0x3333333333333333U) + (bits >> 2 & 0x3333333333333333U);
    return static_cast<std::uint32_t>(((bits + (bits >> 4)) & 0x0f0f0f0f0f0f0f0fU) * 0x0101010101010101U >> 56);
}

/// Returns the selected rows that have no null in `keys`, as a chunk without columns.
chunk without_null_keys(std::span<column_vector const> keys, chunk const& rows, std::vector<std::uint16_t>& selection) {
    chunk keyed{{}, rows.selection, rows.count};
    for (column_vector const& key : keys) {
        if (key.nulls == nullptr) continue;
        if (selection.size() < rows.count) selection.resize(rows.count);
        keyed.count = select_if(keyed, selection.data(), [&](std::size_t row) { return !is_null_at(key, row); });
        keyed.selection = selection.data();
    }
    return keyed;
}

}  // namespace

join_table::join_table(keyed_layout const& layout, bool keeps_null_keys)
    : key_types_(&layout.keys),
      keeps_null_keys_(keeps_null_keys),
      has_integer_key_(layout.keys.size() == 1 && physical_of(layout.keys.front().id) == physical::integer),
      keys_(layout.keys),
      rows_(layout.columns) {}

void join_table::add(chunk const& rows, std::span<column_vector const> keys, std::span<std::size_t const> positions) {
    chunk const kept = without_null_keys(keeps_null_keys_ ? keys.first(0) : keys, rows, selection_);
    keys_.append(keys, {}, kept);
    rows_.append(rows.columns, positions, kept);
}

std::size_t join_table::peak_bytes() const {
    constexpr std::size_t fixed_bytes = 2048, directory_bytes_per_row = 40;
    return fixed_bytes + keys_.peak_bytes() + rows_.peak_bytes() + keys_.size() * directory_bytes_per_row;
}

void join_table::replay(function_ref<void(keyed_chunk const&)> take) const {
    std::vector<std::uint64_t> hashes;
    for (std::size_t first = 0; first < keys_.size(); first += chunk_capacity) {
        chunk const keys = keys_.chunk_at(first), rows = rows_.chunk_at(first);
        hash_keys(keys.columns, *key_types_, keys, hashes);
        take({rows, keys.columns, hashes});
    }
}

template <class Visit>
void join_table::each_keyed_row(Visit const& visit) const {
    auto const has_null = [&](std::uint32_t row) {
        for (std::size_t k = 0; k < keys_.width(); ++k) {
            if (is_null_at(keys_.column(k), row)) return true;
        }
        return false;
    };
    check_cancelled();
    for (std::uint32_t row = 0, count = static_cast<std::uint32_t>(keys_.size()); row < count; ++row) {
        if (!keeps_null_keys_ || !has_null(row)) visit(row);
    }
}

void join_table::seal() {
    if (!has_integer_key_ || !seal_ranked()) seal_hashed();
}

std::uint32_t join_table::rank_of(std::uint64_t bit) const {
    return ranks_[bit / 64] + count_set_bits(bits_[bit / 64] & ((std::uint64_t{1} << bit % 64) - 1));
}

bool join_table::seal_ranked() {
    constexpr std::uint64_t bits_per_row = 128, bits_per_row_of_small_table = 1024, small_table_bits = 1U << 23;
    std::int64_t const* const words = keys_.column(0).words;
    std::int64_t least = INT64_MAX, greatest = INT64_MIN;
    std::uint32_t count = 0;
    each_keyed_row([&](std::uint32_t row) {
        least = std::min(least, words[row]);
        greatest = std::max(greatest, words[row]);
        ++count;
    });
    origin_ = static_cast<std::uint64_t>(least);
    std::uint64_t const span = static_cast<std::uint64_t>(greatest) - origin_;
    if (span >= std::max(count * bits_per_row, std::min(count * bits_per_row_of_small_table, small_table_bits)))
        return false;

    outside_ = span + 1;
    auto const bit_of = [&](std::uint32_t row) { return static_cast<std::uint64_t>(words[row]) - origin_; };
    bits_.resize(outside_ / 64 + 1);
    each_keyed_row([&](std::uint32_t row) { bits_[bit_of(row) / 64] |= std::uint64_t{1} << bit_of(row) % 64; });
    ranks_.resize(bits_.size());
    std::uint32_t distinct = 0;
    for (std::size_t word = 0; word < bits_.size(); ++word)
        ranks_[word] = std::exchange(distinct, distinct + count_set_bits(bits_[word]));

    entry_rows_.resize(count);
    if (distinct == count) {
        each_keyed_row([&](std::uint32_t row) { entry_rows_[rank_of(bit_of(row))] = row; });
        return true;
    }
    // Element `rank + 1` first holds the start of a key's entries, and has become their end once they are placed.
    starts_.resize(std::size_t{distinct} + 2);
    each_keyed_row([&](std::uint32_t row) { ++starts_[rank_of(bit_of(row)) + std::size_t{2}]; });
    std::partial_sum(starts_.begin(), starts_.end(), starts_.begin());
    each_keyed_row([&](std::uint32_t row) { entry_rows_[starts_[rank_of(bit_of(row)) + std::size_t{1}]++] = row; });
    return true;
}

std::uint64_t join_table::hash_of_word(std::uint64_t word) const {
    return has_integer_key_ ? mix_hash(first_key_hash, word) : word;
}

void join_table::seal_hashed() {
    std::vector<std::uint64_t> hashes;
    if (!has_integer_key_) {
        hashes.reserve(keys_.size());
        replay([&](keyed_chunk const& input) {
            hashes.insert(hashes.end(), input.hashes.begin(),
                          input.hashes.begin() + static_cast<std::ptrdiff_t>(input.rows.count));
        });
    }
    auto const* const words =
        has_integer_key_ ? reinterpret_cast<std::uint64_t const*>(keys_.column(0).words) : hashes.data();
    std::size_t const places = std::bit_ceil(keys_.size() + keys_.size() / 8 + 2);
    shift_ = 64 - std::countr_zero(places);
    // The word of a place is `directory_[place + 1]`, so the one before it has the start of its entries.
    directory_.resize(places + 1);
    constexpr std::uint64_t one_entry = std::uint64_t{1} << join_tag_bits;
    each_keyed_row([&](std::uint32_t row) {
        std::uint64_t const hash = hash_of_word(words[row]);
        std::uint64_t& place = directory_[(hash >> shift_) + 1];
        place = (place + one_entry) | join_tag_of(hash);
    });
    std::uint64_t count = 0;
    for (std::uint64_t& place : directory_)
        place = std::exchange(count, count + place / one_entry) * one_entry + place % one_entry;
    entry_rows_.resize(count);
    entry_words_.resize(count);
    each_keyed_row([&](std::uint32_t row) {
        std::uint64_t& place = directory_[(hash_of_word(words[row]) >> shift_) + 1];
        entry_rows_[place / one_entry] = row;
        entry_words_[place / one_entry] = words[row];
        place += one_entry;
    });
}

void join_table::probe(std::span<column_vector const> keys, chunk const& rows, probe_hits& hits) const {
    chunk const keyed = without_null_keys(keys, rows, hits.selection);
    hits.count = 0;
    if (keyed.count == 0) return;
    if (hits.rows.size() < keyed.count) {
        hits.rows.resize(keyed.count);
        hits.begin.resize(keyed.count);
        hits.end.resize(keyed.count);
    }
    hits.keys = keys;
    if (!has_integer_key_) {
        hash_keys(keys, *key_types_, keyed, hits.computed_words);
    } else if (!keys.front().is_narrow()) {
        if (hits.computed_words.size() < keyed.extent()) hits.computed_words.resize(keyed.extent());
        detail::each_row(keyed.selection, keyed.count, [&](std::size_t row) {
            hits.computed_words[row] = static_cast<std::uint64_t>(integer_at(keys.front(), row));
        });
    }
    hits.words = has_integer_key_ && keys.front().is_narrow()
                     ? reinterpret_cast<std::uint64_t const*>(keys.front().words)
                     : hits.computed_words.data();
    if (is_ranked()) probe_ranked(keyed, hits);
    else probe_hashed(keyed, hits);
}

void join_table::probe_ranked(chunk const& rows, probe_hits& hits) const {
    std::uint64_t const* const words = hits.words;
    std::uint16_t* const found = hits.rows.data();
    std::size_t const count =
        select_if(rows, found, [words, bits = bits_.data(), origin = origin_, outside = outside_](std::size_t row) {
            std::uint64_t const bit = std::min(words[row] - origin, outside);
            return (bits[bit / 64] >> bit % 64 & 1) != 0;
        });
    hits.count = count;
    std::uint32_t *const begin = hits.begin.data(), *const end = hits.end.data();
    for (std::size_t i = 0; i < count; ++i) begin[i] = rank_of(words[found[i]] - origin_);
    if (is_unique()) {
        for (std::size_t i = 0; i < count; ++i) end[i] = begin[i] + 1;
        return;
    }
    for (std::size_t i = 0; i < count; ++i) {
        end[i] = starts_[begin[i] + std::size_t{1}];
        begin[i] = starts_[begin[i]];
    }
}

void join_table::probe_hashed(chunk const& rows, probe_hits& hits) const {
    constexpr std::size_t cached_places = 1U << 15;
    std::uint64_t const *const words = hits.words, *const directory = directory_.data();
    bool const is_large = directory_.size() > cached_places;
    if (is_large) {
        detail::each_row(rows.selection, rows.count,
                         [&](std::size_t row) { prefetch_line(&directory[(hash_of_word(words[row]) >> shift_) + 1]); });
    }
    std::size_t count = 0;
    detail::each_row(rows.selection, rows.count, [&, shift = shift_](std::size_t row) {
        std::uint64_t const hash = hash_of_word(words[row]);
        std::uint64_t const* const place = &directory[hash >> shift];
        hits.rows[count] = static_cast<std::uint16_t>(row);
        hits.begin[count] = static_cast<std::uint32_t>(place[0] >> join_tag_bits);
        hits.end[count] = static_cast<std::uint32_t>(place[1] >> join_tag_bits);
        count += (join_tag_of(hash) & ~place[1]) == 0 ? 1 : 0;
    });
    hits.count = count;
    for (std::size_t i = 0; is_large && i < count; ++i) {
        prefetch_line(&entry_words_[hits.begin[i]]);
        prefetch_line(&entry_rows_[hits.begin[i]]);
    }
}

bool join_table::has_key_of(std::uint32_t stored, std::span<column_vector const> keys, std::size_t row) const {
    for (std::size_t k = 0; k < keys.size(); ++k) {
        column_vector const& own = keys_.column(k);
        if (physical_of(own.type.id) == physical::integer) {
            if (own.words[stored] != integer_at(keys[k], row)) return false;
            continue;
        }
        datum const a = value_at(own, stored), b = value_at(keys[k], row);
        bool const has_same_bytes = physical_of(own.type.id) == physical::text && a.t == b.t;
        if (!has_same_bytes && compare(own.type.id, a, b) != 0) return false;
    }
    return true;
}

}  // namespace phantomdb::exec
