/// @file Defines which sentences of docs/limits.md keep what from being generated or compared. Nothing else excuses a difference
/// from PostgreSQL; a test looks for each sentence on that page.
#pragma once

#include <string_view>

namespace phantomdb::compare::limits {

/// Each of several comparisons at a time has a phantomd of its own.
inline constexpr std::string_view definitions_elsewhere =
    "In a REPEATABLE READ or SERIALIZABLE transaction, changing or dropping an object fails with 40001 once others, in "
    "any database, have defined something";

/// An aggregate can be a longer key than that; PostgreSQL compresses it. The round ends there, as the tables differ from then on.
inline constexpr std::string_view long_keys = "Keys (of rows and of indexes) are at most 8100 bytes";

/// The round ends there.
inline constexpr std::string_view removed_targets = "whether a WITH may refer to rows that another part of it removes";

/// Errors of classes 22 and 23, and 40001, count as one.
inline constexpr std::string_view errors_of_rows =
    "the error that is reported may be that of another row than in PostgreSQL";

inline constexpr std::string_view all[] = {definitions_elsewhere, long_keys, removed_targets, errors_of_rows};

}  // namespace phantomdb::compare::limits
