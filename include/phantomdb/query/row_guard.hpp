/// @file Defines row guards, the conditions that policies and WITH CHECK OPTION put on the rows of a change.
///
/// They follow the table's CHECK conditions in `relation::checks`. Each takes three expressions: an integer literal with
/// its `guard_phase`, a text literal with its error message, and a condition over the source of the change.
#pragma once

#include <cstddef>
#include <cstdint>

namespace phantomdb::query {

enum class guard_phase : std::uint8_t {
    inserted_row,  ///< The guard tests the proposed row, before the constraints.
    old_row,       ///< It tests the row that MERGE or ON CONFLICT is about to change.
    updated_row,   ///< It tests the new version, before the constraints.
    written_row,   ///< It tests the row after the constraints, as views do.
};

inline constexpr std::size_t expressions_per_guard = 3;

}  // namespace phantomdb::query
