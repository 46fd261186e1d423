/// @file Defines what functions/documents/id.hpp declares.
#pragma once

#include <phantomdb/env/per_thread.hpp>
#include <phantomdb/functions/documents/id.hpp>
#include <phantomdb/functions/documents/path.hpp>
#include <phantomdb/value/uuid.hpp>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <random>

namespace phantomdb::documents {

uuid time_ordered_uuid(std::int64_t unix_microseconds, std::uint64_t random) {
    static std::atomic<std::uint64_t> latest{0};
    auto const now =
        static_cast<std::uint64_t>(unix_microseconds / 1000 * 4096 + unix_microseconds % 1000 * 4096 / 1000);
    std::uint64_t before = latest.load(), ticks = 0;
    do ticks = std::max(now, before + 1);
    while (!latest.compare_exchange_weak(before, ticks));
    std::uint64_t const high = ticks >> 12 << 16 | 0x7000 | (ticks & 0xfff), low = std::uint64_t{1} << 63 | random >> 2;
    uuid id;
    for (int i = 0; i < 8; ++i) {
        id.octets[i] = static_cast<std::uint8_t>(high >> (56 - 8 * i));
        id.octets[8 + i] = static_cast<std::uint8_t>(low >> (56 - 8 * i));
    }
    return id;
}

std::string new_id() {
    auto& entropy = per_thread<std::random_device>();
    auto const now = std::chrono::system_clock::now().time_since_epoch();
    return to_text(time_ordered_uuid(now / std::chrono::microseconds(1), std::uint64_t{entropy()} << 32 | entropy()));
}

nullable_datum id_in_column(document_view id, type_id column) {
    if (column == type_id::int8) {
        auto const number = whole_number(id);
        return number ? datum{*number} : nullable_datum{};
    }
    if (!id.is_string()) return {};
    std::string_view const text = id.as_string();
    if (column != type_id::uuid) return datum{text};
    auto const fits = [](char c, char form) {
        return form == '-' ? c == '-' : (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f');
    };
    if (!std::ranges::equal(text, std::string_view("xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx"), fits)) return {};
    return datum{parse_uuid(text)};
}

}  // namespace phantomdb::documents
