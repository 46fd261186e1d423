#pragma once

#include <phantomdb/codec/row_format.hpp>
#include <phantomdb/codec/split_row.hpp>

#include <algorithm>

namespace phantomdb::codec {

namespace {

constexpr std::size_t split_header_bytes = 16;
static_assert(sizeof(large_value) == 16);

std::string_view placeholder_of(split_row const& row, large_value const& one) {
    return detail::variable_bytes(row.inner.data() + row.ends_offset, row.inner.data() + row.tail_offset,
                                  one.variable_before);
}

/// Returns whether `join` stays within the row's bytes.
bool can_join(split_row const& row) {
    if (row.ends_offset > row.tail_offset || row.tail_offset > row.inner.size()) return false;
    std::size_t const variables = (row.tail_offset - row.ends_offset) / 4;
    for (std::size_t i = 0, end = 0; i < variables; ++i) {
        std::size_t const next = load_fixed<std::uint32_t>(row.inner.data() + row.ends_offset + 4 * i);
        if (next < end || next > row.inner.size() - row.tail_offset) return false;
        end = next;
    }
    std::size_t least = 0, bytes = 0;
    for (large_value const& one : row.values) {
        if (one.variable_before < least || one.variable_before >= variables || one.stored_bytes == 0 ||
            one.stored_bytes > one.bytes || placeholder_of(row, one) != unread_value)
            return false;
        least = one.variable_before + std::size_t{1};
        bytes += one.bytes;
    }
    return bytes <= max_value_bytes && std::ranges::all_of(row.long_numerics, [&](std::size_t at) {
               return at + sizeof(datum) <= row.ends_offset;
           });
}

template <class T>
bool take_array(std::string_view& rest, std::size_t count, std::vector<T>& into) {
    if (count * sizeof(T) > rest.size()) return false;
    into.resize(count);
    rest.copy(reinterpret_cast<char*>(into.data()), count * sizeof(T));
    rest.remove_prefix(count * sizeof(T));
    return true;
}

}  // namespace

std::string chunk_key(std::string_view row_key, std::uint16_t column, std::uint32_t number) {
    std::string key = chunk_prefix(row_key);
    std::uint64_t const suffix = std::uint64_t{column} << 32 | number;
    for (int shift = 40; shift >= 0; shift -= 8) key += static_cast<char>(suffix >> shift);
    return key;
}

std::string row_key_of_chunk(std::string_view key) {
    std::string row_key(key.substr(0, std::max(key.size(), chunk_suffix_bytes + 4) - chunk_suffix_bytes));
    row_key[0] = static_cast<char>(row_key[0] & 0x7f);
    return row_key;
}

split_row split_row::parse(std::string_view stored) {
    if (!looks_split(stored)) return {};
    split_row row;
    row.ends_offset = load_fixed<std::uint32_t>(stored.data() + 8);
    row.tail_offset = load_fixed<std::uint32_t>(stored.data() + 12);
    row.inner = stored.substr(split_header_bytes);
    if (!take_array(row.inner, load_fixed<std::uint16_t>(stored.data() + 4), row.values) ||
        !take_array(row.inner, load_fixed<std::uint16_t>(stored.data() + 6), row.long_numerics) || !can_join(row))
        return {};
    return row;
}

std::string split_row::encode() const {
    std::string stored = "\2\xff\xffL";
    stored.reserve(split_header_bytes + values.size() * sizeof(large_value) + inner.size());
    stored.resize(split_header_bytes);
    store_fixed(stored.data() + 4, static_cast<std::uint16_t>(values.size()));
    store_fixed(stored.data() + 6, static_cast<std::uint16_t>(long_numerics.size()));
    store_fixed(stored.data() + 8, ends_offset);
    store_fixed(stored.data() + 12, tail_offset);
    for (large_value const& one : values) stored.append(reinterpret_cast<char const*>(&one), sizeof one);
    for (std::uint32_t const& at : long_numerics) stored.append(reinterpret_cast<char const*>(&at), sizeof at);
    stored += inner;
    return stored;
}

large_value const* split_row::find(std::size_t column) const {
    auto const found = std::ranges::lower_bound(values, column, {}, &large_value::column);
    return found != values.end() && found->column == column ? &*found : nullptr;
}

std::string split_row::join(wanted_values wanted, function_ref<void(large_value const&, char*)> fill) const {
    std::size_t bytes = inner.size();
    for (large_value const& one : values) bytes += wanted.has(one.column) ? one.bytes : 0;
    std::string row;
    row.reserve(bytes);
    row = inner.substr(0, tail_offset);
    std::string_view rest = inner.substr(tail_offset);
    auto next = values.begin();
    for (std::size_t i = 0; i < (tail_offset - ends_offset) / 4; ++i) {
        std::string_view const own = detail::variable_bytes(inner.data() + ends_offset, inner.data() + tail_offset, i);
        rest.remove_prefix(own.size());
        large_value const* const large = next != values.end() && next->variable_before == i ? &*next++ : nullptr;
        if (large != nullptr && wanted.has(large->column)) {
            row.resize(row.size() + large->bytes);
            fill(*large, row.data() + row.size() - large->bytes);
        } else {
            row += own;
        }
        store_fixed(row.data() + ends_offset + 4 * i, static_cast<std::uint32_t>(row.size() - tail_offset));
    }
    row += rest;
    for (std::uint32_t const at : long_numerics) {
        numeric number = phantomdb::detail::stored_numeric(row.data() + at);
        number = number.with_address(number.address() + row.size() - inner.size());
        std::memcpy(row.data() + at, &number.bits, sizeof number.bits);
    }
    return row;
}

}  // namespace phantomdb::codec
