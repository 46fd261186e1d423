/// @file Defines the sentences of the manual that exempt a behavior from being generated or compared. Nothing else
/// excuses a difference from PostgreSQL. A test looks for each sentence in docs/reference/sql-differences.md.
#pragma once

#include <string_view>

namespace phantomdb::compare::limits {

/// Each of several comparisons at a time has a phantomd of its own.
inline constexpr std::string_view definitions_elsewhere =
    "In a REPEATABLE READ or SERIALIZABLE transaction, altering or dropping an object fails with 40001 if another "
    "transaction has run DDL in any database";

/// An aggregate can be a longer key than that; PostgreSQL compresses it. The round ends there, as the tables differ from then on.
inline constexpr std::string_view long_keys = "Primary keys and index keys are limited to 8,100 bytes";

/// The round ends there.
inline constexpr std::string_view removed_targets = "whether a WITH may refer to rows that another part of it removes";

/// Errors of classes 22 and 23, and 40001, count as one.
inline constexpr std::string_view errors_of_rows = "the reported error may concern a different row than in PostgreSQL";

inline constexpr std::string_view all[] = {definitions_elsewhere, long_keys, removed_targets, errors_of_rows};

}  // namespace phantomdb::compare::limits
