/// @file Defines `checked_snapshot`, which reads a tree that may have damaged or detached pages.
#pragma once

#include <phantomdb/storage/btree/checked_cursor.hpp>

#include <cstddef>
#include <optional>
#include <span>
#include <string_view>
#include <utility>

namespace phantomdb::storage {

/// Models `store_snapshot`. A lookup throws `data_corrupted` if and only if its answer may be on an unreadable page.
template <class Pages>
class checked_snapshot : private basic_snapshot<Pages> {
    using unchecked = basic_snapshot<Pages>;

public:
    checked_snapshot() = default;
    explicit checked_snapshot(version_ref reference) : unchecked(std::move(reference)) {}

    using unchecked::count;
    using unchecked::lsn;
    using unchecked::release;
    using unchecked::size;
    using unchecked::version;
    using unchecked::operator bool;

    checked_cursor<Pages> cursor() const { return checked_cursor<Pages>(*version()); }

    std::optional<stored_value> get(std::string_view key) const {
        try {
            if (version()->has_lost_keys()) [[unlikely]]
                return get_beside_lost_keys(key);
            return unchecked::get(key);
        } catch (error const& failure) {
            if (failure.code != errc::data_corrupted || version()->inventory->objects.contains(object_set::id_of(key)))
                throw;
            return std::nullopt;
        }
    }

    void get_many(std::span<std::string_view const> keys, std::span<std::optional<stored_value>> out) const {
        if (!version()->has_lost_keys() && avoids_damage([&] { unchecked::get_many(keys, out); })) return;
        for (std::size_t i = 0; i < keys.size(); ++i) out[i] = get(keys[i]);
    }

private:
    /// A key that the tree has in a detached range was written later, so its value is current.
    [[gnu::noinline]] std::optional<stored_value> get_beside_lost_keys(std::string_view key) const {
        if (auto stored = unchecked::get(key)) return stored;
        tree_inventory const& inventory = *version()->inventory;
        if (erased_span const* const span = inventory.lost.find(key)) inventory.damage_of(*span).raise();
        return std::nullopt;
    }
};

}  // namespace phantomdb::storage
