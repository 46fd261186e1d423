/// @file Defines `joined_amounts`: what the reservable columns of a row hold once a publisher's change is added. Private to the library.
#pragma once

#include <phantomdb/schema/reservable.hpp>
#include <phantomdb/sql/replication/messages.hpp>
#include <phantomdb/table/feed/tallies.hpp>

#include <algorithm>
#include <optional>
#include <span>
#include <string>
#include <vector>

namespace phantomdb::sql::replication {

/// The amounts do not depend on which version of the row is the newer, unless the tallies are of different lives (table/feed/tallies.hpp).
class joined_amounts {
public:
    struct side {
        schema::row_reference row;
        std::vector<exec::tally> const& tallies;
    };

    /// `columns`: by sent column, its ordinal here. `mine`: nothing where the row is not here. `wins`: the change is the newer version.
    joined_amounts(schema::table_descriptor const& table, sent_table const& sent, std::span<std::size_t const> columns,
                   std::optional<side> const& mine, side const& theirs, bool wins)
        : table_(table) {
        for (std::int16_t const ordinal : table.reservable) {
            auto const column = static_cast<std::size_t>(ordinal);
            auto const place = static_cast<std::size_t>(std::ranges::find(columns, column) - columns.begin());
            auto const tally_in = [&](side const& one, std::size_t at) {
                return exec::tally_of(one.tallies, at, exec::amount_of(table.columns[column].type, one.row.at(column)));
            };
            std::optional<exec::tally> own;
            if (mine) own = tally_in(*mine, column);
            if (std::ranges::count(sent.reservable, place) == 0) {  // the newer row has it, as any column
                if (own) tallies_.push_back(*std::move(own));
                continue;
            }
            exec::tally other = tally_in(theirs, place);
            other.column = static_cast<std::uint32_t>(column);
            other.own_writer = 0;
            if (own && own->has_life_of(other) && !other.base.is_nan()) {
                has_news_ |= own->join(other);
                joined_.push_back(tallies_.size());
            } else if (wins || !own) {
                own = std::move(other);
            }
            tallies_.push_back(*std::move(own));
        }
    }

    /// Whether the change brings an amount that the row here lacks.
    bool has_news() const { return has_news_; }
    bool is_joined(std::size_t column) const {
        return std::ranges::any_of(joined_, [&](std::size_t i) { return tallies_[i].column == column; });
    }

    /// Puts the sums into a row. Throws 22003 where a column cannot hold its sum.
    void put_into(std::vector<datum>& values, std::vector<std::uint8_t>& nulls) const {
        for (std::size_t const i : joined_) {
            std::size_t const column = tallies_[i].column;
            numeric const sum = tallies_[i].value();
            if (sum.is_nan())
                throw error(errc::numeric_value_out_of_range, "the sum of a reservable column has more than 35 digits");
            values[column] = exec::datum_of_amount(table_.columns[column].type, sum);
            nulls[column] = 0;
        }
    }

    std::string stored() const { return exec::store_tallies(tallies_); }

private:
    schema::table_descriptor const& table_;
    std::vector<exec::tally> tallies_;  // of all reservable columns here
    std::vector<std::size_t> joined_;   // places among those
    bool has_news_ = false;
};

}  // namespace phantomdb::sql::replication
