/// @file Defines the functions that make uuids of every version, as RFC 9562 lays them out.
///
///     versions 1 (time), 4 (random)      digits of 100 ns since 1582-10-15, a clock sequence and a node; 122 random bits
///     versions 3 (MD5), 5 (SHA-1)        the first 16 bytes of the digest of a namespace's uuid and a name
#pragma once

#include <phantomdb/functions/digest.hpp>
#include <phantomdb/functions/kernel.hpp>
#include <phantomdb/value/uuid.hpp>

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>

namespace phantomdb::exec::functions {

namespace detail {

inline uuid with_version(uuid id, int version) {
    id.octets[6] = static_cast<std::uint8_t>((id.octets[6] & 0x0f) | version << 4);
    id.octets[8] = static_cast<std::uint8_t>((id.octets[8] & 0x3f) | 0x80);
    return id;
}

/// The uuid of a name; `digest` gives 16 bytes or more.
inline uuid uuid_of_name(std::string (*digest)(std::string_view), uuid const& space, std::string_view name,
                         int version) {
    std::string message(reinterpret_cast<char const*>(space.octets), 16);
    message += name;
    std::string const bytes = digest(message);
    uuid id;
    std::copy_n(bytes.begin(), 16, reinterpret_cast<char*>(id.octets));
    return with_version(id, version);
}

}  // namespace detail

inline uuid uuid_generate_v4(call_context& context) {
    auto high = context.random.next();
    return make_random_uuid(high, context.random.next());
}

/// The node is random, and marked as such by its multicast bit: the machine's own address is nobody's business.
inline uuid uuid_generate_v1mc(call_context& context) {
    constexpr std::int64_t microseconds_before_2000 = 13'165'977'600'000'000;  // since 1582-10-15
    uuid id = uuid_generate_v4(context);
    auto const ticks = static_cast<std::uint64_t>(context.clock() + microseconds_before_2000) * 10 + id.octets[0] % 10;
    // The low 32 bits of the time, the middle 16, the high 12.
    for (int i = 0; i < 4; ++i) id.octets[i] = static_cast<std::uint8_t>(ticks >> (24 - 8 * i));
    for (int i = 0; i < 2; ++i) {
        id.octets[4 + i] = static_cast<std::uint8_t>(ticks >> (40 - 8 * i));
        id.octets[6 + i] = static_cast<std::uint8_t>(ticks >> (56 - 8 * i));
    }
    id.octets[10] |= 1;
    return detail::with_version(id, 1);
}
inline uuid uuid_generate_v1(call_context& context) { return uuid_generate_v1mc(context); }

inline uuid uuid_generate_v3(uuid const& space, std::string_view name) {
    return detail::uuid_of_name(&digest::md5, space, name, 3);
}
inline uuid uuid_generate_v5(uuid const& space, std::string_view name) {
    return detail::uuid_of_name(&digest::sha1, space, name, 5);
}

inline uuid uuid_nil() { return {}; }
inline uuid uuid_ns_dns() { return parse_uuid("6ba7b810-9dad-11d1-80b4-00c04fd430c8"); }
inline uuid uuid_ns_url() { return parse_uuid("6ba7b811-9dad-11d1-80b4-00c04fd430c8"); }
inline uuid uuid_ns_oid() { return parse_uuid("6ba7b812-9dad-11d1-80b4-00c04fd430c8"); }
inline uuid uuid_ns_x500() { return parse_uuid("6ba7b814-9dad-11d1-80b4-00c04fd430c8"); }

}  // namespace phantomdb::exec::functions

namespace phantomdb::exec {
PHANTOMDB_UUID_FUNCTIONS(PHANTOMDB_SCALAR)
}  // namespace phantomdb::exec
