#pragma once

#include <phantomdb/formats/parquet/bytes.hpp>
#include <phantomdb/formats/parquet/chunk_values.hpp>
#include <phantomdb/value/hash.hpp>

#include <algorithm>
#include <bit>
#include <cmath>
#include <type_traits>
#include <utility>

namespace phantomdb::formats::parquet {
namespace {

template <class Number>
void set_number_bounds(chunk_statistics& statistics, chunk_values const& values) {
    auto least = load<Number>(values[0]);
    Number greatest = least;
    for (std::size_t i = 0; i < values.size(); ++i) {
        auto const value = load<Number>(values[i]);
        if constexpr (std::is_floating_point_v<Number>) {
            // Readers disagree on where NaN sorts, so any bounds could make one of them skip matching rows.
            if (std::isnan(value)) return;
        }
        least = std::min(least, value);
        greatest = std::max(greatest, value);
    }
    if constexpr (std::is_floating_point_v<Number>) {
        if (least == 0) least = -Number{0};
        if (greatest == 0) greatest = 0;
    }
    append_number(statistics.min.emplace(), least);
    append_number(statistics.max.emplace(), greatest);
}

/// Signed values are big-endian integers of one length.
void set_byte_bounds(chunk_statistics& statistics, chunk_values const& values, bool is_signed) {
    constexpr std::size_t max_bound_bytes = 256;
    auto const is_less = [is_signed](std::string_view left, std::string_view right) {
        if (is_signed && left[0] != right[0]) return load<std::int8_t>(left) < load<std::int8_t>(right);
        return left < right;
    };
    std::string_view least = values[0];
    std::string_view greatest = least;
    for (std::size_t i = 1; i < values.size(); ++i) {
        least = std::min(least, values[i], is_less);
        greatest = std::max(greatest, values[i], is_less);
    }
    if (least.size() > max_bound_bytes || greatest.size() > max_bound_bytes) return;
    statistics.min = least;
    statistics.max = greatest;
}

}  // namespace

unsigned chunk_dictionary::index_width() const {
    return std::max(1u, static_cast<unsigned>(std::bit_width(entries.size() - 1)));
}

std::optional<chunk_dictionary> build_dictionary(chunk_values const& values, physical_type type) {
    constexpr std::size_t max_dictionary_bytes = std::size_t{1} << 20;
    if (type == physical_type::boolean || values.size() == 0) return std::nullopt;
    std::size_t const max_entries = std::min<std::size_t>(values.size() / 2, 1 << 15);
    // The table uses linear probing, and is at most half full. A slot holds an index plus one, or zero.
    std::vector<std::uint32_t> buckets(std::bit_ceil(max_entries * 2 + 2));
    chunk_dictionary dictionary;
    chunk_values& entries = dictionary.entries;
    dictionary.indexes.reserve(values.size());
    for (std::size_t i = 0; i < values.size(); ++i) {
        std::string_view const value = values[i];
        auto slot = static_cast<std::size_t>(hash_of(value)) & (buckets.size() - 1);
        while (buckets[slot] != 0 && entries[buckets[slot] - 1] != value) slot = (slot + 1) & (buckets.size() - 1);
        if (buckets[slot] == 0) {
            if (entries.size() == max_entries || entries.bytes.size() + value.size() > max_dictionary_bytes)
                return std::nullopt;
            entries.bytes += value;
            entries.end_value();
            buckets[slot] = static_cast<std::uint32_t>(entries.size());
        }
        dictionary.indexes.push_back(buckets[slot] - 1);
    }
    std::size_t const length_bytes = type == physical_type::bytes ? 4 : 0;
    std::size_t const encoded_bytes =
        entries.bytes.size() + entries.size() * length_bytes + values.size() * dictionary.index_width() / 8;
    if (encoded_bytes >= values.bytes.size() + values.size() * length_bytes) return std::nullopt;
    return dictionary;
}

void set_bounds(chunk_statistics& statistics, chunk_values const& values, column_format const& format) {
    if (values.size() == 0 || format.logical.type == logical_type::interval) return;
    switch (format.stored) {
        case physical_type::boolean: return set_number_bounds<std::uint8_t>(statistics, values);
        case physical_type::int32: return set_number_bounds<std::int32_t>(statistics, values);
        case physical_type::int64: return set_number_bounds<std::int64_t>(statistics, values);
        case physical_type::float32: return set_number_bounds<float>(statistics, values);
        case physical_type::float64: return set_number_bounds<double>(statistics, values);
        default: return set_byte_bounds(statistics, values, format.logical.type == logical_type::decimal);
    }
}

}  // namespace phantomdb::formats::parquet
