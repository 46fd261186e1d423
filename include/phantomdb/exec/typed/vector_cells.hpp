/// @file Defines `vector_cells`, a row of a typed scan over columns. Reading a member is one load from its vector.
#pragma once

#include <phantomdb/exec/typed/column_reader.hpp>
#include <phantomdb/exec/typed/rows.hpp>

#include <bit>
#include <cstdint>
#include <type_traits>

namespace phantomdb::exec::detail {

/// It has the members in `Mask`, and borrows them from a batch. `narrowing` copies them for an operator that keeps rows.
template <class Scope, node Source, std::uint64_t Mask>
struct vector_cells {
    typed_vector const* vectors = nullptr;
    std::size_t row = 0;

    template <node C>
    [[gnu::always_inline]] auto get() const {
        static_assert((Mask >> C & 1) != 0);
        constexpr query::column column = Scope::query.view().columns_of(Source)[C];
        using T = physical_type<column.type.id>;
        typed_vector const& from = vectors[std::popcount(Mask & ((std::uint64_t{1} << C) - 1))];
        if constexpr (column.nullable) return from.nulls[row] != 0 ? nullable<T>() : nullable<T>(value<T>(from));
        else return value<T>(from);
    }

    template <class Memory>
    vector_cells kept(Memory&) const {
        static_assert(!std::is_same_v<Memory, Memory>,
                      "phantomdb: a row of vectors must be narrowed before it is kept");
        return *this;
    }

private:
    template <class T>
    [[gnu::always_inline]] T value(typed_vector const& from) const {
        if constexpr (std::is_integral_v<T>) {
            return static_cast<T>(from.words[row]);
        } else if constexpr (std::is_same_v<T, double>) {
            return std::bit_cast<double>(from.words[row]);
        } else {
            if constexpr (std::is_same_v<T, numeric>) {
                if (from.scale >= 0) [[likely]]
                    return numeric::from(from.words[row], from.scale);
            }
            return unpack<T>(from.values[from.codes[row]]);
        }
    }
};

}  // namespace phantomdb::exec::detail
