/// @file Declares the parts of the check of an exclusion constraint.
///
/// 1. A writer locks intervals for each key that it adds or removes. The intervals of conflicting keys overlap.
/// 2. It then searches the index in the latest state, which has every conflicting row that was checked before.
/// 3. If it finds one, it releases the locks, because its row will not be there.
#pragma once

#include <phantomdb/query/function.hpp>
#include <phantomdb/table/index/index_method.hpp>

#include <optional>
#include <string>
#include <vector>

namespace phantomdb::exec {

/// The values of a row for the keys of an exclusion constraint. None of them is NULL.
struct exclusion_key {
    std::vector<value> values;
    std::string entry_prefix;  ///< The entries of equal keys begin with it. It is empty for a search index.

    /// Returns nothing if a value is NULL, because such a row conflicts with no other.
    static std::optional<exclusion_key> of_admitted(index_reference target, schema::row_reference row);
    /// Also returns nothing if the predicate does not hold.
    static std::optional<exclusion_key> of(index_reference target, index_rows& rows, schema::row_reference row);
    static std::optional<exclusion_key> of_stored(index_reference target, index_rows& rows, std::string_view row);
};

struct excluding_row {
    std::string row_key;
    exclusion_key key;
};

/// Returns the keys to lock, in an order that all writers share. Without any, the key conflicts with no other.
std::vector<std::string> exclusion_locks(index_reference target, exclusion_key const& key);

/// Returns a row that conflicts with `key`, other than the one under `own_row`.
std::optional<excluding_row> find_excluding_row(index_reference target, sql_view const& view,
                                                format_settings const& settings, exclusion_key const& key,
                                                std::string_view own_row);

/// Returns the built-in operator that takes two values of the type without a conversion.
std::optional<function_id> operator_between(std::string_view name, type_id type);

/// Turns the `exclusion_violation` of a write into that of a constraint that is being created.
void reword_for_new_constraint(error& violation);

}  // namespace phantomdb::exec
