/// @file Defines `datum_keys`: keys of several SQL values, hashed and compared by value, kept in a `tuple_store`.
#pragma once

#include <phantomdb/exec/group_table.hpp>
#include <phantomdb/exec/vector/chunk.hpp>
#include <phantomdb/exec/vector/dynamic_expression.hpp>
#include <phantomdb/value/compare.hpp>

#include <span>
#include <vector>

namespace phantomdb::exec {

inline constexpr std::uint64_t first_key_hash = 0x243f6a8885a308d3u;

/// The hash of a key after one more column.
inline std::uint64_t with_cell(std::uint64_t running, type_id type, nullable_datum const& cell) {
    if (cell.null) return mix_hash(running, 0x9216d5d98979fb1bu);
    return mix_hash(running, physical_of(type) == physical::integer ? static_cast<std::uint64_t>(cell.value.i)
                                                                    : hash_of(type, cell.value));
}

/// The key of one row of some vectors, and its hash.
struct hashed_key {
    std::span<kernel_input const> columns;
    std::size_t row;
    std::uint64_t hash;

    std::size_t size() const { return columns.size(); }
    nullable_datum operator[](std::size_t i) const { return cell_at(columns[i], row); }
};

/// Hashes the keys of all selected rows, a column at a time. `hashes` is by row.
inline void hash_keys(std::span<kernel_input const> columns, std::span<sql_type const> types, chunk const& rows,
                      std::vector<std::uint64_t>& hashes) {
    std::size_t const count = rows.count;
    if (count == 0) return;
    if (hashes.size() <= rows.row(count - 1)) hashes.resize(rows.row(count - 1) + 1);
    for (std::size_t k = 0; k < columns.size(); ++k) {
        auto const hash_as = [&, column = columns[k]](auto type) {
            for (std::size_t i = 0; i < count; ++i) {
                std::size_t const row = rows.row(i);
                hashes[row] = with_cell(k == 0 ? first_key_hash : hashes[row], type, cell_at(column, row));
            }
        };
        if (physical_of(types[k].id) == physical::integer) hash_as(std::integral_constant<type_id, type_id::int8>());
        else hash_as(types[k].id);
    }
}

/// A `group_table` policy for rows of values of known types, as spans or as `hashed_key`s. Nulls are equal to each other (GROUP BY, DISTINCT);
/// joins leave keys with nulls out beforehand.
class datum_keys {
public:
    using key = std::span<nullable_datum const>;

    explicit datum_keys(std::vector<sql_type> types = {}) : kept_(std::move(types)) {}

    static std::uint64_t hash(hashed_key const& k) { return k.hash; }
    std::uint64_t hash(key const& k) const {
        std::uint64_t running = first_key_hash;
        for (std::size_t i = 0; i < k.size(); ++i) running = with_cell(running, kept_.types()[i].id, k[i]);
        return running;
    }
    template <class Key>
    bool equal(std::uint32_t number, Key const& k) const {
        for (std::size_t i = 0; i < k.size(); ++i) {
            nullable_datum const mine = kept_.at(number, i), other = k[i];
            if (mine.null != other.null) return false;
            if (mine.null) continue;
            type_id const type = kept_.types()[i].id;
            if (physical_of(type) == physical::integer && mine.value.i == other.value.i) continue;
            if (physical_of(type) == physical::text && mine.value.t == other.value.t) continue;
            if (compare(type, mine.value, other.value) != 0) return false;
        }
        return true;
    }
    template <class Key>
    void keep(Key const& k) {
        kept_.push_cells([&](std::size_t i) { return k[i]; });
    }

    tuple_store const& kept() const { return kept_; }

private:
    tuple_store kept_;
};

}  // namespace phantomdb::exec
