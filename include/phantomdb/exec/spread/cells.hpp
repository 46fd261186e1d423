/// @file Defines how values travel between nodes of the same version. Who reads them knows their types.
///
///     cell   00 for NULL, or 01 and:  integers: zigzag varint · text: varint size, bytes · others: as they lie in a datum, and behind
///            a long numeric its digits, as text
#pragma once

#include <phantomdb/codec/archive.hpp>
#include <phantomdb/value/borrowed.hpp>

#include <cstring>
#include <string>
#include <string_view>

namespace phantomdb::exec {

inline void append_cell(std::string& out, type_id type, nullable_datum const& cell) {
    out.push_back(cell.null ? '\0' : '\1');
    if (cell.null) return;
    physical const form = physical_of(type);
    if (form == physical::integer) return codec::append_varint(out, codec::to_zigzag(cell.value.i));
    if (form != physical::text)
        out.append(reinterpret_cast<char const*>(&cell.value),
                   form == physical::floating ? sizeof(double) : sizeof(datum));
    if (borrows_bytes(type, cell.value)) codec::append_bytes(out, borrowed_bytes(type, cell.value));
}

/// Takes a cell off the front of `in`, from which it borrows. Throws data_corrupted.
inline nullable_datum take_cell(std::string_view& in, type_id type) {
    auto const require = [](bool holds) {
        if (!holds) raise(errc::data_corrupted, "a value from another node is cut short");
    };
    require(!in.empty());
    bool const is_null = in.front() == '\0';
    in.remove_prefix(1);
    if (is_null) return {};
    physical const form = physical_of(type);
    datum value;
    if (form == physical::integer) {
        std::uint64_t bits = 0;
        require(codec::take_varint(in, bits));
        return datum{codec::from_zigzag(bits)};
    }
    if (form != physical::text) {
        std::size_t const size = form == physical::floating ? sizeof(double) : sizeof(datum);
        require(in.size() >= size);
        std::memcpy(static_cast<void*>(&value), in.data(), size);
        in.remove_prefix(size);
    }
    if (!borrows_bytes(type, value)) return value;
    std::string_view bytes;
    require(codec::take_bytes(in, bytes));
    return with_bytes(type, value, bytes);
}

}  // namespace phantomdb::exec
