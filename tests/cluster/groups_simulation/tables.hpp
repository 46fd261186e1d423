/// @file Defines the tables of the simulation, and the keys and values of their rows.
#pragma once

#include <phantomdb/cluster/groups/keys.hpp>

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace phantomdb::test::groups {

enum class table : std::uint8_t {
    accounts,  ///< It is hashed. Transfers move money between its rows and those of `reserves`.
    index,     ///< It is hashed apart from `accounts`. Each update of an account writes its entry without a lock.
    items,     ///< It has ranges as shards. Its rows are inserted, deleted and truncated.
    reserves,  ///< It is not placed, so the root group stores it.
    catalog,   ///< Row i is the definition of table i.
};
inline constexpr unsigned user_tables = 4, most_rows = 8;
inline constexpr std::int64_t first_balance = 100;

inline std::uint32_t object_id(table of) {
    return of == table::catalog ? schema::catalog_records_id : schema::first_user_id + static_cast<unsigned>(of);
}

struct row_key {
    table of = table::accounts;
    unsigned row = 0;

    std::string bytes() const { return storage::object_prefix(object_id(of)) + static_cast<char>('a' + row); }
    std::string name() const {
        constexpr char const* names[]{"accounts", "index", "items", "reserves", "catalog"};
        return names[static_cast<unsigned>(of)] + std::to_string(row);
    }
    /// Returns nothing for the records that the cluster keeps about itself.
    static std::optional<row_key> parse(std::string_view key) {
        std::uint32_t const object = storage::object_of(key);
        if (key.size() != schema::id_bytes + 1) return std::nullopt;
        auto const row = static_cast<unsigned>(key.back() - 'a');
        if (object == schema::catalog_records_id) return row_key{table::catalog, row};
        if (object - schema::first_user_id >= user_tables) return std::nullopt;
        return row_key{static_cast<table>(object - schema::first_user_id), row};
    }
    friend auto operator<=>(row_key const&, row_key const&) = default;
};

inline row_key definition_of(table of) { return {table::catalog, static_cast<unsigned>(of)}; }

/// Each write has a version of its own. An index entry has that of its account.
struct row_value {
    static constexpr std::uint64_t absent = 0, initial = 1;

    std::uint64_t version = absent;
    std::int64_t balance = 0;

    bool is_present() const { return version != absent; }
    std::string bytes() const { return 'v' + std::to_string(version) + ' ' + std::to_string(balance); }
    static row_value parse(std::string_view bytes) {
        std::string const text(bytes.substr(1));
        return {std::stoull(text), std::stoll(text.substr(text.find(' ')))};
    }
    friend bool operator==(row_value const&, row_value const&) = default;
};

}  // namespace phantomdb::test::groups
