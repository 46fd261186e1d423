/// @file Defines how the records of outcome_records.hpp expire in a cluster with several Raft groups, where a
/// transaction cannot cheaply find the old ones. Private to the library.
#pragma once

#include <phantomdb/table/sql_transaction.hpp>

#include <cstdint>

namespace phantomdb::sql {

/// Returns the time from which on all records are kept.
std::uint64_t outcomes_known_since(exec::sql_view const& view);
/// Erases the records from before `time`, which is a result of `outcomes_known_since`.
void erase_outcomes_before(exec::sql_transaction& transaction, std::uint64_t time);
/// Declares that the records of transactions that began before `now` may be missing.
void give_up_outcomes(exec::sql_transaction& transaction, std::int64_t now);

}  // namespace phantomdb::sql
