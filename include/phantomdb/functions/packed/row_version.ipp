/// @file Defines the function behind the system column `xmin`: a hash of the row's values (docs/internals/transactions.md).
#pragma once

#include <phantomdb/codec/hash64.hpp>
#include <phantomdb/functions/packed/registry.hpp>
#include <phantomdb/value/array.hpp>

namespace phantomdb::packed {
namespace {

/// The same on every node and after a restart. NULLs are left out, so that a new column without a default changes nothing.
std::int64_t version_of_row(call in) {
    constexpr std::uint64_t first_normal_id = 3;
    std::string bytes;
    for (std::uint32_t i = 0; i < in.size(); ++i) {
        if (in.is_null(i)) continue;
        append_big_endian(bytes, i);
        type_id const type = in.arguments.type(i).id;
        if (facts(type).width == 0) append_big_endian(bytes, codec::hash64(in.bytes(i)));
        else detail::append_element(bytes, type, in[i]);
    }
    // Clients read it into a signed integer, too.
    return static_cast<std::int64_t>(first_normal_id + codec::hash64(bytes) % (INT32_MAX - first_normal_id));
}

}  // namespace

void add_row_version(registry& all) {
    // Stable, so that no index or generated column stores it.
    all.add<registry::stable | registry::nonstrict | function_signature::variadic>(
        "phantom_row_version", {any_type}, type_id::xid, [](call in) { return version_of_row(in); });
    // Ids have no order. Tools that ask what has changed lately are told: everything.
    all.add<registry::stable>("age", {type_id::xid}, type_id::int4,
                              [](call in) { return in.integer(0) < 3 ? INT32_MAX : 0; });
}

}  // namespace phantomdb::packed
