#pragma once

#include <phantomdb/exec/vector/narrow/group_lookup.hpp>

#include <algorithm>
#include <bit>

namespace phantomdb::exec {

namespace {

constexpr std::size_t most_direct_places = std::size_t{1} << 20;

/// Returns the number of codes that a key needs, or 0 if it has none.
std::uint32_t codes_needed_by(column_vector const& key) {
    if (key.is_dictionary()) return key.last_code + 2U;
    bool const is_small =
        key.is_narrow() && physical_of(key.type.id) != physical::floating && key.bound < most_direct_places / 2;
    return is_small ? static_cast<std::uint32_t>(key.bound) + 2 : 0;
}

}  // namespace

bool group_lookup::prepare_direct(std::span<column_vector const> keys, std::size_t rows) {
    rows_since_reset_ += rows;
    if (has_given_up_ || rows_since_reset_ < least_vector_rows) return false;
    bool is_current = !domains_.empty();
    std::size_t places = 1;
    // A bound differs from chunk to chunk, so integers get some room to grow.
    auto const size_of = [](column_vector const& key) {
        return key.is_dictionary() ? codes_needed_by(key) : std::bit_ceil(codes_needed_by(key));
    };
    for (std::size_t k = 0; k < keys.size(); ++k) {
        if (codes_needed_by(keys[k]) == 0) return false;
        places = std::min(places * size_of(keys[k]), most_direct_places + 1);
        is_current = is_current && domains_[k].dictionary_id == keys[k].dictionary_id &&
                     domains_[k].scale == keys[k].scale && domains_[k].size >= codes_needed_by(keys[k]);
    }
    if (is_current) return true;
    // Clearing the array must cost less than the rows that came since it was last cleared.
    if (places > std::min(most_direct_places, 16 * rows_since_reset_)) return false;
    domains_.clear();
    for (column_vector const& key : keys) domains_.push_back({key.dictionary_id, key.scale, size_of(key)});
    direct_.assign(places, group_slots::none);
    rows_since_reset_ = least_vector_rows;
    return true;
}

bool group_lookup::combine_codes(std::span<column_vector const> keys, chunk const& rows, std::uint32_t* places) const {
    std::int64_t signs = 0;
    for (std::size_t k = 0; k < keys.size(); ++k) {
        column_vector const& key = keys[k];
        auto const append = [&, size = domains_[k].size](auto const code_at) {
            if (k == 0)
                detail::each_row(rows.selection, rows.count, [=](std::size_t row) { places[row] = code_at(row); });
            else
                detail::each_row(rows.selection, rows.count,
                                 [=](std::size_t row) { places[row] = places[row] * size + code_at(row); });
        };
        auto const append_with_nulls = [&](auto const code_at) {
            if (key.nulls == nullptr) append(code_at);
            else append([=, nulls = key.nulls](std::size_t row) { return nulls[row] != 0 ? 0 : code_at(row); });
        };
        if (key.is_dictionary()) {
            append_with_nulls([codes = key.codes](std::size_t row) { return codes[row] + 1U; });
        } else {
            append_with_nulls([&signs, words = key.words](std::size_t row) {
                signs |= words[row];
                return static_cast<std::uint32_t>(words[row]) + 1;
            });
        }
    }
    return signs >= 0;
}

void group_lookup::assign(std::span<column_vector const> keys, chunk const& rows, group_table<datum_keys>& groups,
                          std::uint32_t* numbers) {
    std::vector<sql_type> const& types = groups.policy().kept().types();
    if (prepare_direct(keys, rows.count)) {
        if (!combine_codes(keys, rows, numbers)) give_up_array();  // A key is negative.
        auto const insert = [&](std::size_t row) __attribute__((noinline)) {
            std::uint64_t hash = first_key_hash;
            for (std::size_t k = 0; k < keys.size(); ++k) hash = with_cell(hash, types[k].id, cell_at(keys[k], row));
            return groups.insert(hashed_key{keys, row, hash}).first;
        };
        if (!has_given_up_) {
            return detail::each_row(rows.selection, rows.count,
                                    [&insert, numbers, direct = direct_.data()](std::size_t row) {
                                        std::uint32_t& group = direct[numbers[row]];
                                        if (group == group_slots::none) [[unlikely]]
                                            group = insert(row);
                                        numbers[row] = group;
                                    });
        }
    }
    hash_keys(keys, types, rows, hashes_);
    prefetch_groups(groups, hashes_, rows);
    detail::each_row(rows.selection, rows.count,
                     [&](std::size_t row) { numbers[row] = groups.insert(hashed_key{keys, row, hashes_[row]}).first; });
}

void group_lookup::assign_clustered(std::span<column_vector const> keys, chunk const& rows, datum_keys& groups,
                                    std::uint32_t* numbers) {
    auto const assign_one = [&](std::size_t row) {
        hashed_key const key{keys, row, 0};
        auto const count = static_cast<std::uint32_t>(groups.kept().size());
        if (count != 0 && groups.equal(count - 1, key)) return count - 1;
        groups.keep(key);
        return count;
    };
    column_vector const& key = keys.front();
    if (keys.size() > 1 || !key.is_narrow() || key.nulls != nullptr || physical_of(key.type.id) == physical::floating ||
        rows.count == 0)
        return detail::each_row(rows.selection, rows.count, [&](std::size_t row) { numbers[row] = assign_one(row); });

    // The first pass has no branch on the keys, because groups of a few rows would make it unpredictable.
    std::array<std::uint16_t, chunk_capacity> starts;  // It is written before it is read.
    std::uint32_t const first_group = assign_one(rows.row(0));
    std::uint32_t changes = 0;
    std::int64_t previous = key.words[rows.row(0)];
    detail::each_row(rows.selection, rows.count, [&, words = key.words](std::size_t row) {
        starts[changes] = static_cast<std::uint16_t>(row);
        changes += words[row] != std::exchange(previous, words[row]) ? 1 : 0;
        numbers[row] = first_group + changes;
    });
    for (std::uint16_t const row : std::span(starts).first(changes)) groups.keep(hashed_key{keys, row, 0});
}

}  // namespace phantomdb::exec
