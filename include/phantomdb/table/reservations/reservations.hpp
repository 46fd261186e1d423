/// @file Defines `reserve`: an update that only adds to reservable columns, and does not wait for others that do the same.
///
/// 1. The transaction takes a `share` lock on the row. That keeps out every other kind of change, and no other reservation.
/// 2. It notes its amounts in the ledger, if the row keeps its rules in the worst case (worst_case.hpp).
/// 3. Among its own writes it puts the row as it sees it. That serves its reads, and is never committed (mvcc/late_writes.hpp).
/// 4. Its commit adds the amounts to the newest row that the log has, and writes that as any row. The next commit goes on from there
///    at once, so they share a sync.
/// 5. A transaction that goes on to change the row in another way waits for the other reservations, and has an ordinary write then.
///
/// docs/internals/transactions.md has the reasons. Compiled into the SQL library.
#pragma once

#include <phantomdb/functions/call_context.hpp>
#include <phantomdb/table/writer.hpp>

#include <memory>
#include <string_view>

namespace phantomdb::exec {

class reservation_ledger;  // table/reservations/reservation_ledger.hpp
class worst_case;          // table/reservations/worst_case.hpp

/// What `reserve` needs of a table; null where it has to be updated under locks.
std::shared_ptr<worst_case const> reservation_rules(std::shared_ptr<schema::table_layout const> const& layout);

/// Whether the writer's transaction can reserve rows of this table at all. A remote one cannot: the ledger is the leader's.
bool may_reserve(table_writer const& writer, schema::table_layout const& layout);

/// Reserves the differences between the reservable columns of `before`, which the statement has read under `key`, and those of `after`.
/// Returns false, and has done nothing, where the row needs an ordinary update. Throws 23514, 22003, and as `lock_row` does where other
/// columns have changed.
bool reserve(reservation_ledger& ledger, table_writer& writer, call_context& call, worst_case const& rules,
             std::string_view key, schema::row_reference before, schema::row_reference after);

}  // namespace phantomdb::exec
