/// @file Defines `row_insertion`, by which a typed plan tells the engine what to do with the rows that it inserts.
#pragma once

#include <phantomdb/base/array_view.hpp>
#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/query/ir.hpp>

#include <cstdint>
#include <span>
#include <string_view>

namespace phantomdb::exec {

/// Members and keys are ordinals in the program's table.
struct row_insertion {
    array_view<std::int16_t> members;  ///< The others get their defaults.
    bool is_object = false;            ///< A `generated` member that is 0 gets its default, too.
    query::conflict_action conflict = query::conflict_action::fail;
    query::node conflict_key = query::none;  ///< none: any unique key
    array_view<std::int16_t> assigned;       ///< the members that DO UPDATE sets
    /// Computes their values from the existing row and the incoming one. Returns false to leave the row as it is.
    function_ref<bool(std::string_view, std::string_view, std::span<nullable_datum>)> resolve;
};

}  // namespace phantomdb::exec
