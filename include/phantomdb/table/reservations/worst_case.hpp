/// @file Defines `worst_case`: whether a row keeps its rules, whichever of the open reservations on it are committed.
#pragma once

#include <phantomdb/schema/reservable.hpp>
#include <phantomdb/table/amounts.hpp>
#include <phantomdb/table/constraints/row_errors.hpp>
#include <phantomdb/table/reservations/reservation_ledger.hpp>
#include <phantomdb/table/row_program.hpp>

#include <cstddef>
#include <cstdint>
#include <memory>
#include <utility>
#include <vector>

namespace phantomdb::exec {

/// Of one version of a table. Immutable.
class worst_case {
public:
    /// Null where a condition cannot be computed here.
    static std::shared_ptr<worst_case const> of(std::shared_ptr<schema::table_layout const> layout) {
        auto made = std::make_shared<worst_case>();
        auto const& checks = layout->table->checks;
        for (std::size_t i = 0; i < checks.size(); ++i) {
            auto places = schema::reservable_places(*layout->table, checks[i].code);
            if (places.empty()) continue;
            auto program = row_program::of(checks[i].code);
            if (!program || !schema::is_convex(*layout->table, checks[i].code)) return nullptr;
            made->conditions_.push_back({i, *std::move(program), std::move(places)});
        }
        made->layout_ = std::move(layout);
        return made;
    }

    std::shared_ptr<schema::table_layout const> const& layout() const { return layout_; }

    /// Looks at `row`, whose mutex is held, as it would be if transaction `own` committed `amounts`, and each of the others any of its
    /// sums. Returns false if that cannot be computed exactly. Throws 23514, 22003.
    bool admits(call_context& call, reserved_row const& row, std::uint64_t own, reserved_amounts const& amounts) const {
        schema::table_descriptor const& table = *layout_->table;
        std::vector<datum> values;
        std::vector<std::uint8_t> nulls;
        layout_->decode(row.committed->row, values, nulls);
        schema::row_reference const cells{values.data(), nulls.data()};

        std::vector<std::pair<numeric, numeric>> ranges;
        for (std::size_t place = 0; place < amounts.size(); ++place) {
            auto const column = static_cast<std::size_t>(table.reservable[place]);
            numeric least = exact_sum(amount_of(table.columns[column].type, cells.at(column)), amounts[place].sum);
            numeric most = least;
            for (auto const& [transaction, claim] : row.claims) {
                if (transaction == own) continue;
                least = exact_sum(least, claim.amounts[place].least);
                most = exact_sum(most, claim.amounts[place].most);
            }
            if (least.is_nan() || most.is_nan()) return false;
            ranges.emplace_back(least, most);
        }
        auto const put = [&](std::size_t place, bool is_most) {
            auto const column = static_cast<std::size_t>(table.reservable[place]);
            values[column] =
                datum_of_amount(table.columns[column].type, is_most ? ranges[place].second : ranges[place].first);
        };
        try {
            for (std::size_t place = 0; place < ranges.size(); ++place) put(place, true), put(place, false);
            for (condition const& one : conditions_) {
                for (std::size_t corner = 0; corner < std::size_t{1} << one.places.size(); ++corner) {
                    for (std::size_t i = 0; i < one.places.size(); ++i) put(one.places[i], (corner >> i & 1) != 0);
                    nullable_datum const holds = one.program.run(call, cells);
                    if (!holds.null && holds.value.i == 0)
                        throw_check_violation(table, one.check, cells, call.settings);
                }
            }
        } catch (error& refusal) {
            if (row.claims.size() > row.claims.count(own))
                refusal.hint =
                    "This includes the amounts that open transactions have reserved. They may still release them.";
            throw;
        }
        return true;
    }

private:
    struct condition {
        std::size_t check;  // among the table's
        row_program program;
        std::vector<std::size_t> places;  // of the reservable columns that it reads
    };

    std::shared_ptr<schema::table_layout const> layout_;
    std::vector<condition> conditions_;
};

}  // namespace phantomdb::exec
