/// @file Defines `tally`: who has added what to a reservable column of a replicated row, so that subscribers add each amount once.
///
///     value = base + the sums of all shares
///
/// A database adds to its own share alone, and counts how often. Two tallies of the same *life* are joined by taking the share with the greater
/// count from either, so a change may come twice, late, or by several ways. An insert begins a life. A row that is older than its table's
/// replication has life 0 and its value as the base: equal rows of two databases have the same life, and different ones are not added.
///
/// The tallies of a row lie beside its version (mvcc/feed_records.hpp), and each change in the feed has them as they were after it.
#pragma once

#include <phantomdb/table/amounts.hpp>
#include <phantomdb/table/sql_transaction.hpp>

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::exec {

template <class Archive>
void serialize_amount(Archive& a, numeric& amount) {
    auto low = static_cast<std::uint64_t>(amount.bits);
    auto high = static_cast<std::int64_t>(amount.bits >> 64);
    a & low & high;
    if constexpr (Archive::is_loading::value) {
        amount.bits = static_cast<int128>(static_cast<uint128>(high) << 64 | low);
        if (!amount.is_short()) amount = numeric_nan;  // a long one would hold an address
    }
}

struct tally {
    struct share {
        std::uint64_t writer =
            0;  ///< random; a database that has lost its tally, or was restored, goes on under another one
        std::uint64_t count = 0;
        numeric sum;

        template <class Archive>
        void serialize(Archive& a, unsigned) {
            a & writer & count;
            serialize_amount(a, sum);
        }
    };

    std::uint32_t column = 0;  ///< its ordinal; in a message, its place among the columns that are sent
    std::uint64_t life = 0;
    numeric base;
    std::vector<share> shares{};
    std::uint64_t own_writer =
        0;  ///< before the salt of table/feed/restore_history.hpp; 0: this database has added nothing

    /// NaN where it cannot be computed exactly.
    numeric value() const;
    bool has_life_of(tally const& other) const { return life == other.life && base == other.base; }
    /// Takes the newer shares of `other`, which has the same life. Returns true if there were any.
    bool join(tally const& other);

    template <class Archive>
    void serialize(Archive& a, unsigned) {
        a & column & life;
        serialize_amount(a, base);
        a & shares & own_writer;
    }
};

/// Empty bytes are no tallies. Throws data_corrupted.
std::vector<tally> load_tallies(std::string_view stored);
/// Leaves out those that `tally_of` makes by itself.
std::string store_tallies(std::vector<tally> tallies);

/// The tally of a column that holds `value`. One of life 0 takes the place of one that is missing, or that has missed a change.
tally tally_of(std::vector<tally> const& tallies, std::size_t column, numeric value);

inline bool keeps_tallies(schema::table_descriptor const& table) {
    return !table.reservable.empty() && table.feed.keeps_versions && table.primary_constraint() != nullptr;
}
/// For a table with a primary key.
std::string tally_key(schema::table_layout const& layout, schema::row_reference row);
std::string tally_key(schema::table_layout const& layout, std::string_view stored_row);

/// The tallies of a row that this database changes from `before` to `after`, both stored rows of the same key. Empty `before`: an insert.
std::string tallies_after(sql_transaction const& transaction, schema::table_layout const& layout,
                          std::string_view stored, std::string_view before, std::string_view after);

}  // namespace phantomdb::exec
