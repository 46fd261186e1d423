/// @file Defines `dynamic_context`: what operators and expressions of a run-time plan share while a statement runs.
#pragma once

#include <phantomdb/env/worker_pool.hpp>
#include <phantomdb/exec/vector/chunk.hpp>
#include <phantomdb/exec/vector/operator_clock.hpp>
#include <phantomdb/exec/vector/operator_counters.hpp>
#include <phantomdb/exec/vector/operator_observer.hpp>
#include <phantomdb/functions/call_context.hpp>
#include <phantomdb/query/ir.hpp>
#include <phantomdb/storage/spill/key_set.hpp>
#include <phantomdb/table/relation_usage.hpp>
#include <phantomdb/table/sql_transaction.hpp>

#include <cstdint>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <type_traits>
#include <vector>

namespace phantomdb::cluster {
class placed_rows;
}  // namespace phantomdb::cluster

namespace phantomdb::exec {

class reservation_ledger;
class row_buffer;
class table_writer;

/// One per statement. Not thread-safe.
struct statement_state {
    sql_transaction& transaction;
    sql_view view;  ///< what the statement sees, whatever it writes meanwhile
    table_writer& writer;
    std::span<nullable_datum const> parameters;
    std::vector<nullable_datum> outer;                    ///< columns of outer rows that subqueries use, by slot
    std::map<query::node, std::shared_ptr<void>> common;  ///< finished CTEs, by relation
    std::map<query::node, row_buffer*> working;           ///< the round a recursive CTE reads, by its number
    std::uint64_t execution = 0;                          ///< differs from one run of an executable to the next
    std::uint64_t changed_rows = 0;                       ///< by insert, update, erase at the root
    /// Keys of the rows that UPDATE and DELETE have changed. Each is changed once, however often it joins, and by the first part of
    /// the statement that comes to it.
    storage::key_set changed{};
    std::vector<operator_counters>* counters = nullptr;  ///< by plan node; null: nobody asked
    usage_counters* usage = nullptr;                     ///< null: nobody asked
    operator_clock timing = operator_clock::exact;       ///< for `counters`
    operator_observer* observer = nullptr;               ///< needs `counters`
    reservation_ledger* reservations = nullptr;          ///< null: all updates lock their rows
    cluster::placed_rows const* holders = nullptr;       ///< of `view`; null: all operators run on this node
    mvcc::interrupt const* cancel = nullptr;             ///< ends waits for `holders`
    bool wants_first_rows = false;                       ///< it may never be read to its end
    std::vector<std::uint64_t> outer_versions{};         ///< It counts the rows that each slot of `outer` has held.
    /// Expressions outlive a run in the statement cache, so the statement owns their rows and spill files.
    std::vector<std::shared_ptr<void>> subquery_results{};
    env::worker_quota workers{};
    bool forces_workers = false;  ///< Even small scans run in parallel.
};

/// What is handed down a run. A subquery gets a copy with scratch memory of its own, so that making its rows does not free
/// the text of the row it is evaluated for.
struct dynamic_context {
    statement_state& shared;
    call_context call;

    storage::spill_account* spill() const { return call.session.spill; }
    dynamic_context with_memory(arena& scratch) const { return {shared, call.with_memory(scratch)}; }
};

}  // namespace phantomdb::exec
