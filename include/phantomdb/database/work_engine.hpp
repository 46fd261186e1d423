/// @file Defines `untyped_work::engine`, the state behind a typed transaction. Private to the library.
#pragma once

#include <phantomdb/database/bound_schema.hpp>
#include <phantomdb/database/schema_binding.hpp>
#include <phantomdb/database/transaction_companion.hpp>
#include <phantomdb/database/untyped_work.hpp>
#include <phantomdb/database/work_stopper.hpp>
#include <phantomdb/instance/directory_engine.hpp>
#include <phantomdb/instance/rule_services.hpp>
#include <phantomdb/instance/transaction_context.hpp>
#include <phantomdb/table/writer.hpp>

#include <cstdint>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

namespace phantomdb {

/// Adds the program's schema and its rules to a `transaction_context`. One thread uses it at a time.
struct untyped_work::engine final : exec::index_routines {
    engine(std::shared_ptr<data_directory> directory, std::shared_ptr<schema_binding> program,
           std::shared_ptr<bound_schema const> schema, exec::stored_catalog::shared newest,
           exec::sql_transaction&& begun)
        : from(std::move(directory)),
          binding(std::move(program)),
          bound(std::move(schema)),
          context(from->parts(), *from->parts().catalog, std::move(newest)),
          transaction(context.transaction.emplace(std::move(begun))),
          began(from->parts().clock()) {}
    engine(engine const&) = delete;
    engine& operator=(engine const&) = delete;
    // NOLINTNEXTLINE(bugprone-exception-escape): The holders of a lock cannot exceed the maximum size of a vector.
    ~engine() {
        if (companion && transaction.is_active()) roll_back();
    }

    /// Returns the program's tables as the transaction sees them.
    bound_schema const& tables() {
        if (!bound) bound = binding->over(*context.catalog);
        return *bound;
    }
    /// Begins a statement. Under READ COMMITTED it gets a new snapshot, and the catalog that goes with it.
    void refresh() {
        if (stopper) [[unlikely]]
            stopper->check_cancelled();
        if (transaction.level() != mvcc::isolation::read_committed) return;
        auto newer = context.refresh_snapshot();
        if (!newer || newer == context.catalog) return;
        context.catalog = std::move(newer);
        bound.reset();
    }
    /// Keeps DDL from changing a table until the transaction ends. Throws `serialization_failure` if the table has
    /// changed since a snapshot that the transaction keeps.
    bound_table const& lock_for_writing(table_shape const& table);

    /// Commits, or rolls back and throws.
    void commit();
    void roll_back();

    /// In a program with SQL the companion keeps the savepoints, so that they also cover its settings and notifications.
    std::uint64_t make_savepoint();
    /// These two throw `invalid_savepoint` unless the transaction has this savepoint.
    void roll_back_to(std::uint64_t savepoint);
    void release(std::uint64_t savepoint);

    /// Returns null if the program has no SQL, or if no write to the table can fire a trigger, even by a foreign key.
    std::unique_ptr<exec::program_triggers> triggers_of(schema::table_descriptor const& table);
    exec::writer_surroundings writing(exec::trigger_events* triggers = nullptr);
    value default_of(schema::table_descriptor const& table, std::size_t column);
    void apply_rules(schema::table_layout const& layout, std::vector<datum>& values, std::vector<std::uint8_t>& nulls,
                     arena& memory);
    /// Calls `work` while the companion, which has to exist, is attached to the context.
    void with_companion(function_ref<void()> work);

    /// Returns the transaction for writing the records of sagas.
    exec::sql_transaction& for_sagas() {
        require_open();
        context.changed_sagas = true;
        return transaction;
    }

    bool is_open() const { return transaction.is_active() && !is_in_sql; }
    void require_open() const {
        if (is_open()) return;
        refuse_running_sql();
        refuse_ended_transaction();
    }
    [[noreturn]] static void refuse_ended_transaction();
    void refuse_running_sql() const;
    /// Throws 2D000 for a step of a saga, which may not end its transaction.
    void refuse_step() const;
    /// Refuses to end the transaction from a callback of a statement that still needs it.
    void refuse_running_statement() const;

    std::shared_ptr<data_directory> from;
    std::shared_ptr<schema_binding> binding;
    std::shared_ptr<bound_schema const> bound;  ///< Null after the catalog has changed, until `tables` is called.
    transaction_context context;
    exec::sql_transaction& transaction;  ///< That of `context`.
    std::int64_t began;

    // The first call that needs one of these makes it, because reading a row costs less than making them all.
    std::optional<exec::layout_cache> layouts;
    std::optional<exec::random_stream> random;
    std::unique_ptr<rule_services> services;
    std::shared_ptr<transaction_companion> companion;

    /// Owns the `stopper` of an asynchronous call, because the program can move the transaction out of that call.
    std::shared_ptr<work_stopper> shared_stopper;
    work_stopper* stopper = nullptr;  ///< Null if no other thread can stop the transaction.
    bool is_in_sql = false;           ///< The companion is attached.
    bool is_step = false;             ///< A saga commits the transaction together with its record.
    bool is_changing = false;         ///< What is read now belongs to a change.
    bool is_reading = false;          ///< A query is running, and may call back into the program.

private:
    struct savepoint_state {
        std::uint64_t number = 0;
        std::optional<transaction_context::savepoint> state;  ///< Empty if the companion has it.
    };
    std::vector<savepoint_state> savepoints_;

    void begin_stoppable_commit();
    void require_between_statements() const;
    std::size_t place_of(std::uint64_t savepoint) const;
    void run_savepoint_command(std::string_view command, std::uint64_t savepoint);
    void lock_child(schema::table_descriptor const& table);
    std::shared_ptr<exec::table_rules const> rules_of(schema::table_descriptor const& table) const;
    template <class Use>
    auto with_call(arena& memory, bool is_settled, Use use);
    bool runs_routines_of(schema::table_descriptor const&) const override;
    nullable_datum call_for_index(exec::index_call const& call) override;
    void ask_companion(schema::table_descriptor const& table, function_ref<void()> work);
    void while_attached(function_ref<void()> work);
};

}  // namespace phantomdb
