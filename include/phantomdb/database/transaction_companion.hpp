/// @file Defines `transaction_companion`, through which SQL takes part in a transaction of the typed API.
#pragma once

#include <phantomdb/base/arena.hpp>
#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/functions/index_routines.hpp>
#include <phantomdb/instance/data_directory.hpp>
#include <phantomdb/schema/table_layout.hpp>
#include <phantomdb/table/trigger_events.hpp>
#include <phantomdb/value/value.hpp>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace phantomdb {

class transaction_context;

/// A SQL session that belongs to one transaction of a program, from its first statement there to the end. One thread
/// uses it at a time. `commit`, `rollback`, `run_command`, `default_of` and `apply_rules` are called between `attach` and `detach`.
class transaction_companion {
public:
    virtual ~transaction_companion() = default;

    /// Makes the session work in `context`. The caller calls `detach` afterwards, even if this throws.
    virtual void attach(transaction_context& context) = 0;
    virtual void detach() noexcept = 0;

    /// Ends the transaction with all that its statements in SQL need. Throws what a commit throws; then everything is rolled back.
    virtual void commit() = 0;
    virtual void rollback() = 0;
    /// Runs a statement that returns no rows and leaves nothing behind in the session.
    virtual void run_command(std::string const& text) = 0;
    /// Stops the statement that runs, and all later ones. From any thread.
    virtual void terminate() noexcept = 0;

    // What SQL declared for the rows of a table and only SQL can compute.

    virtual value default_of(schema::table_descriptor const& table, std::size_t column) = 0;
    /// Computes generated columns, whose text goes to `memory`, and then checks CHECK conditions (23514).
    virtual void apply_rules(schema::table_layout const& layout, std::vector<datum>& values,
                             std::vector<std::uint8_t>& nulls, arena& memory) = 0;
    virtual nullable_datum call_for_index(exec::index_call const& call) = 0;
    /// Returns the triggers of one write to a table; the companion has to outlive them. `while_attached` calls its
    /// argument between `attach` and `detach`.
    virtual std::unique_ptr<exec::program_triggers> triggers(
        schema::object_id table, std::function<void(function_ref<void()>)> while_attached) = 0;

    /// Makes one for a transaction on tables of `place`; null in programs without SQL (sql/connection.hpp sets it).
    using factory = std::shared_ptr<transaction_companion> (*)(std::shared_ptr<data_directory> const&,
                                                               database_place const& place);
    static inline constinit factory make = nullptr;
};

}  // namespace phantomdb
