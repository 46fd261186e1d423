/// @file Defines `datum_keys`: keys of several SQL values, hashed and compared by value, kept in a `tuple_store`.
#pragma once

#include <phantomdb/exec/group_table.hpp>
#include <phantomdb/exec/vector/chunk.hpp>
#include <phantomdb/exec/vector/dynamic_expression.hpp>
#include <phantomdb/storage/tree_node.hpp>
#include <phantomdb/value/compare.hpp>

#include <span>
#include <vector>

namespace phantomdb::exec {

inline constexpr std::uint64_t first_key_hash = 0x243f6a8885a308d3u, null_key_word = 0x9216d5d98979fb1bu;

/// The common types whose values are equal only if their bytes are.
constexpr bool is_plain_text(type_id type) { return type == type_id::text || type == type_id::varchar; }

/// The hash of a key after one more column.
inline std::uint64_t with_cell(std::uint64_t running, type_id type, nullable_datum const& cell) {
    if (cell.null) return mix_hash(running, null_key_word);
    return mix_hash(running, physical_of(type) == physical::integer ? static_cast<std::uint64_t>(cell.value.i)
                                                                    : hash_of(type, cell.value));
}

/// The key of one row of some vectors, and its hash.
struct hashed_key {
    std::span<column_vector const> columns;
    std::size_t row;
    std::uint64_t hash;

    std::size_t size() const { return columns.size(); }
    nullable_datum operator[](std::size_t i) const { return cell_at(columns[i], row); }
};

/// Hashes the keys of all selected rows, a column at a time. `hashes` is by row.
void hash_keys(std::span<column_vector const> columns, std::span<sql_type const> types, chunk const& rows,
               std::vector<std::uint64_t>& hashes);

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
    bool equal(std::uint32_t number, key const& k) const {
        for (std::size_t i = 0; i < k.size(); ++i) {
            if (!has_cell(number, i, k[i].null, k[i].value)) return false;
        }
        return true;
    }
    bool equal(std::uint32_t number, hashed_key const& k) const {
        for (std::size_t i = 0; i < k.size(); ++i) {
            if (!has_cell(number, i, is_null_at(k.columns[i], k.row), value_at(k.columns[i], k.row))) return false;
        }
        return true;
    }
    template <class Key>
    void keep(Key const& k) {
        kept_.push_cells([&](std::size_t i) { return k[i]; });
    }

    tuple_store const& kept() const { return kept_; }

private:
    [[gnu::always_inline]] bool has_cell(std::uint32_t number, std::size_t column, bool null,
                                         datum const& value) const {
        if (null || kept_.is_null(number, column)) return null && kept_.is_null(number, column);
        type_id const type = kept_.types()[column].id;
        physical const kind = physical_of(type);
        if (kind == physical::integer) return kept_.get<std::int64_t>(number, column) == value.i;
        if (kind == physical::text && storage::equal_bytes(kept_.get<std::string_view>(number, column), value.t))
            return true;
        return compare(type, kept_.get<datum>(number, column), value) == 0;
    }

    tuple_store kept_;
};

/// Has the processor fetch what looking for the selected rows in a large table will read.
inline void prefetch_groups(group_table<datum_keys> const& table, std::span<std::uint64_t const> hashes,
                            chunk const& rows) {
    constexpr std::uint32_t cached_groups = 8192;
    if (table.size() < cached_groups) return;
    for (std::size_t i = 0; i < rows.count; ++i) table.prefetch(hashes[rows.row(i)]);
    for (std::size_t i = 0; i < rows.count; ++i) {
        std::uint32_t const group = table.likely_group(hashes[rows.row(i)]);
        if (group != table.none) table.policy().kept().prefetch(group);
    }
}

}  // namespace phantomdb::exec
