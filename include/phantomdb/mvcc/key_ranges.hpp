/// @file Defines `as_key_ranges`, the short form in which a large commit is kept for SERIALIZABLE validation.
#pragma once

#include <phantomdb/mvcc/notice_keys.hpp>
#include <phantomdb/storage/write_batch.hpp>

#include <algorithm>
#include <map>

namespace phantomdb::mvcc {

/// Returns a batch with one erased span for each table or index, which covers all keys that `batch` writes there.
/// It keeps the notice that exempts a commit from validation.
inline storage::write_batch as_key_ranges(storage::write_batch const& batch) {
    constexpr std::size_t id_bytes = 4;
    std::string const exemption = notice_prefix(notice_kind::packing);
    storage::write_batch ranges;
    std::map<std::string_view, std::pair<std::string_view, std::string_view>> bounds;
    auto const add_key = [&](std::string_view key, auto...) {
        if (key == exemption) ranges.erase(key);
        auto& [least, greatest] = bounds.try_emplace(key.substr(0, id_bytes), key, key).first->second;
        least = std::min(least, key);
        greatest = std::max(greatest, key);
    };
    batch.for_each(add_key, add_key, [&](std::string_view from, std::string_view to) { ranges.erase_span(from, to); });
    for (auto const& [object, keys] : bounds) ranges.erase_span(keys.first, std::string(keys.second) + '\0');
    return ranges;
}

}  // namespace phantomdb::mvcc
