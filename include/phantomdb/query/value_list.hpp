/// @file Defines `value_list`, a list of values that a query is given as one argument: `"ids"_arg = std::vector{3, 5, 8}`.
#pragma once

#include <phantomdb/value/datum.hpp>
#include <phantomdb/value/type.hpp>

#include <vector>

namespace phantomdb::query {

/// The values of a list in order, each once. Text is borrowed from who gave it. Immutable once made.
class value_list {
public:
    value_list() = default;
    value_list(type_id type, std::vector<nullable_datum> given);

    /// `wanted = any (list)`, three-valued: null where the answer hangs on a null. O(log n).
    nullable_datum is_among(nullable_datum wanted) const;

    std::vector<datum> const& values() const { return values_; }  ///< without nulls
    bool has_null() const { return has_null_; }

private:
    type_id type_ = type_id::unknown;
    std::vector<datum> values_;
    bool has_null_ = false;
};

}  // namespace phantomdb::query
