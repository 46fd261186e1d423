/// @file Defines the options by which a table tells the planner inside the compiler how many rows and values it has.
///
///     using users  = table<"users", user, row_count<2'000'000>, distinct_count<&user::country, 40>, null_percent<&user::boss_id, 90>>;
///     using orders = table<"orders", order, facts_from<production::facts>>;   // of `phantomsql --facts`
///
/// Facts choose between plans and never change the rows that a query finds. Where two options state the same fact, the later one holds.
/// This header is not a part of <phantomdb/phantomdb.hpp>.
#pragma once

#include <phantomdb/base/array_view.hpp>
#include <phantomdb/base/fixed_string.hpp>
#include <phantomdb/database/planned.hpp>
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

}  // namespace phantomdb
