/// @file Defines what table/feed/tallies.hpp declares.
#pragma once

#include <phantomdb/codec/archive.hpp>
#include <phantomdb/table/feed/change_feed.hpp>
#include <phantomdb/table/feed/restore_history.hpp>
#include <phantomdb/table/feed/tallies.hpp>

#include <algorithm>

namespace phantomdb::exec {

namespace detail {

inline void add_own_share(sql_transaction const& transaction, tally& to, numeric amount) {
    if (to.own_writer == 0) to.own_writer = transaction.random_number() | 1;
    std::uint64_t const writer = restore_history::of(transaction).name_at(to.own_writer);
    auto own = std::ranges::find(to.shares, writer, &tally::share::writer);
    if (own == to.shares.end()) own = to.shares.insert(own, {writer, 0, {}});
    ++own->count;
    own->sum = exact_sum(own->sum, amount);
}

}  // namespace detail

numeric tally::value() const {
    numeric sum = base;
    for (share const& one : shares) sum = exact_sum(sum, one.sum);
    return sum;
}

bool tally::join(tally const& other) {
    bool has_changed = false;
    for (share const& theirs : other.shares) {
        auto const mine = std::ranges::find(shares, theirs.writer, &share::writer);
        // Equal counts with other sums come from a directory that was put back without a restore. All sides choose alike.
        if (mine == shares.end()) shares.push_back(theirs);
        else if (theirs.count > mine->count || (theirs.count == mine->count && theirs.sum > mine->sum)) *mine = theirs;
        else continue;
        has_changed = true;
    }
    return has_changed;
}

std::vector<tally> load_tallies(std::string_view stored) {
    return stored.empty() ? std::vector<tally>() : codec::unpack<std::vector<tally>>(stored);
}

std::string store_tallies(std::vector<tally> tallies) {
    std::erase_if(tallies, [](tally const& one) { return one.life == 0 && one.shares.empty(); });
    return tallies.empty() ? std::string() : codec::pack(tallies);
}

tally tally_of(std::vector<tally> const& tallies, std::size_t column, numeric value) {
    auto const ordinal = static_cast<std::uint32_t>(column);
    auto const found = std::ranges::find(tallies, ordinal, &tally::column);
    if (found != tallies.end() && !value.is_nan() && found->value() == value) return *found;
    return {ordinal, 0, value};
}

std::string tally_key(schema::table_layout const& layout, schema::row_reference row) {
    std::string key = version_key(layout, row);
    key[mvcc::feed_prefix_bytes - 1] = static_cast<char>(mvcc::feed_part::tallies);
    return key;
}

std::string tally_key(schema::table_layout const& layout, std::string_view stored_row) {
    std::vector<datum> values;
    std::vector<std::uint8_t> nulls;
    layout.decode(stored_row, values, nulls);
    return tally_key(layout, schema::row_reference{values.data(), nulls.data()});
}

std::string tallies_after(sql_transaction const& transaction, schema::table_layout const& layout,
                          std::string_view stored, std::string_view before, std::string_view after) {
    std::vector<tally> const known = load_tallies(stored);
    std::vector<tally> tallies;
    for (std::int16_t const ordinal : layout.table->reservable) {
        auto const column = static_cast<std::size_t>(ordinal);
        sql_type const type = layout.table->columns[column].type;
        numeric const is = amount_of(type, layout.read(after, column));
        if (is.is_nan()) continue;
        numeric const was = before.empty() ? numeric_nan : amount_of(type, layout.read(before, column));
        tally next = tally_of(known, column, was);
        if (was != is) detail::add_own_share(transaction, next, exact_sum(is, -was));
        if (next.value() != is) next = {next.column, transaction.random_number() | 1, is};
        tallies.push_back(std::move(next));
    }
    return store_tallies(std::move(tallies));
}

}  // namespace phantomdb::exec
