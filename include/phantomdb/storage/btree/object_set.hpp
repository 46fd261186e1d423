/// @file Defines `object_set`, a set of the four-byte IDs that keys begin with.
#pragma once

#include <phantomdb/storage/object_keys.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::storage {

/// Each pair is a range [from, to) of keys. They are sorted and disjoint, and an empty `to` means the end.
using key_range_list = std::vector<std::pair<std::string, std::string>>;

/// A new set contains every ID.
class object_set {
public:
    static constexpr std::uint64_t end_id = std::uint64_t{1} << 32;

    /// A key of fewer than four bytes belongs to the object among whose keys it sorts.
    static std::uint64_t id_of(std::string_view key) {
        if (key.size() >= 4) return object_of(key);
        return std::max(object_of(std::string(key).append(4, '\0')), std::uint32_t{1}) - 1;
    }
    /// Returns the bound at which the keys of `id` begin. Both ends of the store are the empty string.
    static std::string bound_of(std::uint64_t id) {
        return id == 0 || id == end_id ? std::string() : object_prefix(static_cast<std::uint32_t>(id));
    }

    bool contains(std::uint64_t id) const { return (std::ranges::upper_bound(edges_, id) - edges_.begin()) % 2 == 1; }

    /// Adds or removes the IDs in [first, end), which must not be empty.
    void assign(std::uint64_t first, std::uint64_t end, bool is_member) {
        auto const low = std::ranges::lower_bound(edges_, first), high = std::ranges::upper_bound(edges_, end);
        bool const has_previous = (low - edges_.begin()) % 2 == 1, has_next = (high - edges_.begin()) % 2 == 1;
        auto position = edges_.erase(low, high);
        if (has_next != is_member) position = edges_.insert(position, end);
        if (has_previous != is_member) edges_.insert(position, first);
    }

    /// Returns the parts of [from, to) that belong to members.
    key_range_list clip(std::string_view from, std::string_view to) const {
        key_range_list parts;
        auto const skipped = static_cast<std::size_t>(std::ranges::upper_bound(edges_, id_of(from)) - edges_.begin());
        for (std::size_t i = skipped / 2 * 2; i + 1 < edges_.size(); i += 2) {
            std::string first = std::max(bound_of(edges_[i]), std::string(from)), end = bound_of(edges_[i + 1]);
            if (!to.empty() && first >= to) break;
            if (!to.empty() && (end.empty() || to < end)) end = to;
            parts.emplace_back(std::move(first), std::move(end));
        }
        return parts;
    }

    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & edges_;
    }

private:
    std::vector<std::uint64_t> edges_{0, end_id};  // Runs of members begin at even positions, and end at odd ones.
};

}  // namespace phantomdb::storage
