/// @file Defines PostgreSQL's extended hash of a value. Hash partitions need it, so that dumps load in both directions.
#pragma once

#include <phantomdb/functions/postgres_hash.hpp>
#include <phantomdb/value/text_io.hpp>

#include <algorithm>
#include <bit>
#include <cmath>
#include <cstdint>
#include <limits>
#include <string>
#include <string_view>

namespace phantomdb {

constexpr bool has_postgres_hash(type_id type) {
    using enum type_id;
    constexpr type_id types[] = {boolean,   int2,        int4,        int8,   oid,     date,    time,
                                 timestamp, timestamptz, enumeration, float4, float8,  text,    varchar,
                                 bpchar,    name,        bytea,       uuid,   numeric, interval};
    return std::ranges::count(types, type) > 0;
}

namespace detail {

/// PostgreSQL hashes the significant digits in base 10,000, and the position of the first one. The sign does not count.
inline std::uint64_t postgres_hash_of_numeric(datum number, std::uint64_t seed) {
    if (!number.n.is_finite()) return seed;
    std::string digits = to_text({type_id::numeric}, number, {});
    std::erase(digits, '-');
    std::size_t const whole = std::min(digits.find('.'), digits.size()), padding = (4 - whole % 4) % 4;
    std::erase(digits, '.');
    digits.insert(0, padding, '0').append(3, '0');
    if (digits.find_first_not_of('0') == std::string::npos) return seed - 1;
    std::size_t const first = digits.find_first_not_of('0') / 4, last = digits.find_last_not_of('0') / 4;
    std::string bytes;
    for (std::size_t group = first; group <= last; ++group) {
        int const digit = std::stoi(digits.substr(4 * group, 4));
        bytes += {static_cast<char>(digit), static_cast<char>(digit >> 8)};
    }
    return postgres_hash::of(bytes, seed) ^ (std::uint64_t{(whole + padding) / 4} - 1 - first);
}

}  // namespace detail

/// The type must satisfy `has_postgres_hash`. As in PostgreSQL, the hash of an enum value differs between databases.
inline std::uint64_t postgres_hash_of(type_id type, datum cell, std::uint64_t seed) {
    switch (physical_of(type)) {
        case physical::integer: return postgres_hash::of(cell.i, seed);
        case physical::numeric: return detail::postgres_hash_of_numeric(cell, seed);
        case physical::uuid:
            return postgres_hash::of(std::string(std::begin(cell.u.octets), std::end(cell.u.octets)), seed);
        case physical::interval: {
            constexpr std::uint64_t day_us = 86'400'000'000;
            auto const days = static_cast<std::uint64_t>(std::int64_t{cell.v.months} * 30 + cell.v.days);
            return postgres_hash::of(
                static_cast<std::int64_t>(days * day_us + static_cast<std::uint64_t>(cell.v.microseconds)), seed);
        }
        case physical::floating: {
            if (cell.d == 0) return seed;
            auto const bits =
                std::bit_cast<std::uint64_t>(std::isnan(cell.d) ? std::numeric_limits<double>::quiet_NaN() : cell.d);
            std::string bytes;
            for (int shift = 0; shift < 64; shift += 8) bytes += static_cast<char>(bits >> shift);
            return postgres_hash::of(bytes, seed);
        }
        case physical::text: break;
    }
    return postgres_hash::of(type == type_id::bpchar ? cell.t.substr(0, cell.t.find_last_not_of(' ') + 1) : cell.t,
                             seed);
}

}  // namespace phantomdb
