/// @file Defines the options by which a table tells the planner inside the compiler how many rows and values it has.
///
///     using users  = table<"users", user, row_count<2'000'000>, distinct_count<&user::country, 40>, null_percent<&user::boss_id, 90>>;
///     using orders = table<"orders", order, facts_from<production::facts>>;   // of `phantomsql --facts`
///
/// Facts choose between plans and never change the rows that a query finds. Where two options state the same fact, the later one holds.
/// This header brings the planner by costs, and is not a part of <phantomdb/phantomdb.hpp>.
#pragma once

#include <phantomdb/base/array_view.hpp>
#include <phantomdb/base/fixed_string.hpp>
#include <phantomdb/database/planned.hpp>
#include <phantomdb/plan/cost_planner.hpp>
#include <phantomdb/schema/fact_shape.hpp>
#include <phantomdb/schema/record.hpp>

#include <cstdint>
#include <string_view>

namespace phantomdb {

/// Option of a table: it has about so many rows.
template <std::uint64_t Rows>
struct row_count {
    static constexpr fact_shape shape{fact_shape::subject::rows, static_cast<double>(Rows)};
};

/// Option of a table: the member has about so many different values.
template <auto Member, std::uint64_t Values>
struct distinct_count {
    using owners = type_list<owner_of<Member>>;
    static constexpr fact_shape shape{fact_shape::subject::distinct, static_cast<double>(Values),
                                      static_cast<std::int16_t>(ordinal_of<Member>)};
};

/// Option of a table: the member is null in about so many of 100 rows.
template <auto Member, unsigned Percent>
struct null_percent {
    static_assert(Percent <= 100, "phantomdb: `null_percent` takes a number from 0 to 100");
    using owners = type_list<owner_of<Member>>;
    static constexpr fact_shape shape{fact_shape::subject::null_share, Percent / 100.0,
                                      static_cast<std::int16_t>(ordinal_of<Member>)};
};

/// Option of a table: its facts are those of the table of its name in `Schema`, among the `measured_table`s of `Tables`. Tables and columns that are
/// not among them have no facts: they may be newer than the export.
template <auto const& Tables, fixed_string Schema = "public">
struct facts_from {
    static constexpr fact_shape shape{fact_shape::subject::measured, 0, -1, Tables, Schema.view()};
};

namespace detail {

constexpr void add_measured(plan::table_facts& known, table_shape const& table, measured_table const& measured) {
    known.rows = measured.rows;
    for (std::size_t member = 0; member < known.distinct.size(); ++member) {
        std::string_view const name = table.column_name(member);
        for (measured_column const& column : measured.columns) {
            if (column.name != name) continue;
            known.distinct[member] = column.distinct;
            known.null_shares[member] = column.null_share;
            break;
        }
    }
}

constexpr void add_stated(plan::table_facts& known, table_shape const& table, fact_shape const& fact) {
    using subject = fact_shape::subject;
    known.distinct.resize(table.record->members.size());
    known.null_shares.resize(table.record->members.size());
    if (fact.about == subject::rows) known.rows = fact.number;
    if (fact.column >= 0)
        (fact.about == subject::distinct ? known.distinct : known.null_shares)[fact.column] = fact.number;
    for (measured_table const& measured : fact.tables) {
        if (measured.name == table.name && measured.schema == fact.schema) add_measured(known, table, measured);
    }
}

constexpr plan::table_facts stated_facts_of(table_shape const& table) {
    plan::table_facts known = facts_of(table);
    for (fact_shape const& fact : table.stated) add_stated(known, table, fact);
    return known;
}

template <auto const& Query>
struct planning_by_facts {
    constexpr plan::plan operator()() const {
        auto const& lowered = query::lowered<Query>;
        growing_array<plan::table_facts> facts;
        for (table_shape const* table : lowered.tables) facts.push_back(stated_facts_of(*table));
        return plan::make_cheapest_plan(lowered.view(), facts);
    }
};

}  // namespace detail

}  // namespace phantomdb
