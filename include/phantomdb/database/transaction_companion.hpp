/// @file Defines `transaction_companion`, through which SQL takes part in a transaction of the typed API.
#pragma once

#include <phantomdb/base/arena.hpp>
#include <phantomdb/instance/data_directory.hpp>
#include <phantomdb/schema/table_layout.hpp>
#include <phantomdb/table/lent_transaction.hpp>
#include <phantomdb/table/trigger_events.hpp>
#include <phantomdb/value/value.hpp>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <vector>

namespace phantomdb {

/// A session of SQL that belongs to one transaction of a program, from its first statement there to the end. It works on what the
/// transaction lends to it. One thread at a time.
class transaction_companion {
public:
    virtual ~transaction_companion() = default;

    /// Ends the transaction with all that its statements in SQL need. Throws what a commit throws; then everything is rolled back.
    virtual void commit(exec::lent_transaction& whole) = 0;
    virtual void rollback(exec::lent_transaction& whole) = 0;
    /// Stops the statement that runs, and all later ones. From any thread.
    virtual void terminate() noexcept = 0;

    // What SQL declared for the rows of a table and only SQL can compute.

    virtual value default_of(exec::lent_transaction& whole, schema::table_descriptor const& table,
                             std::size_t column) = 0;
    /// Computes generated columns, whose text goes to `memory`, and then checks CHECK conditions (23514).
    virtual void apply_rules(exec::lent_transaction& whole, schema::table_layout const& layout,
                             std::vector<datum>& values, std::vector<std::uint8_t>& nulls, arena& memory) = 0;
    /// Calls its argument with the transaction, and takes that back.
    using lender = std::function<void(function_ref<void(exec::lent_transaction&)>)>;
    /// For one write to a table; the companion has to outlive it.
    virtual std::unique_ptr<exec::program_triggers> triggers(schema::object_id table, lender lend) = 0;

    /// Makes one for a transaction on tables of `place`; null in programs without SQL (sql/connection.hpp sets it).
    using factory = std::shared_ptr<transaction_companion> (*)(std::shared_ptr<data_directory> const&,
                                                               database_place const& place);
    static inline constinit factory make = nullptr;
};

}  // namespace phantomdb
