#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/database/typed_reads.hpp>
#include <phantomdb/database/work_engine.hpp>
#include <phantomdb/schema/catalog_enums.hpp>
#include <phantomdb/table/constraints/plain_default.hpp>

#include <algorithm>
#include <atomic>
#include <string>

namespace phantomdb {

// ---- table locks ----

bound_table const& untyped_work::engine::lock_for_writing(table_shape const& table) {
    bound_table const& known = tables().of(table);
    schema::object_id const id = known.stored->table->id;
    if (!context.lock_for_writing(id) || !context.has_outdated_catalog()) return known;
    if (transaction.level() != mvcc::isolation::read_committed) {
        context.require_unchanged(*context.catalog->table(id));
        return known;
    }
    refresh();
    bound_table const& now = tables().of(table);
    return now.stored->table->id == id ? now : lock_for_writing(table);  // It was dropped and created again.
}

/// Locks a table that a foreign key's action writes. Throws `serialization_failure` if DDL has changed it.
void untyped_work::engine::lock_child(schema::table_descriptor const& table) {
    if (!context.lock_for_writing(table.id)) return;
    auto const known = context.committed_catalog().table(table.id);
    if (known && from->parts().catalog->settled()->table(table.id) != known)
        transaction_context::refuse_changed_table(table.name);
}

// ---- the end ----

void untyped_work::engine::commit() {
    cancellable const to_its_end(nullptr);
    if (stopper) [[unlikely]]
        begin_stoppable_commit();
    auto const ending_services = std::move(services);  // Its locks are released after the commit.
    try {
        if (ending_services) ending_services->record_outcome();
        if (companion) return with_companion([&] { companion->commit(); });
        if (context.checks && context.checks->has_waiting()) exec::table_writer(writing()).run_deferred();
        context.commit();
    } catch (...) {
        context.rollback();
        if (stopper) stopper->fail_commit();
        throw;
    }
    if (context.changed_sagas) context.finish();
}

/// Rolls back and throws `query_canceled` if the transaction was cancelled before this point.
void untyped_work::engine::begin_stoppable_commit() {
    try {
        stopper->begin_commit();
    } catch (...) {
        roll_back();
        throw;
    }
}

void untyped_work::engine::roll_back() {
    cancellable const to_its_end(nullptr);
    services.reset();
    if (companion) while_attached([&] { companion->rollback(); });
    else transaction.rollback();
}

void untyped_work::engine::refuse_ended_transaction() {
    throw error(errc::no_active_sql_transaction, "the transaction has ended").with_hint("Begin another one.");
}

void untyped_work::engine::refuse_running_sql() const {
    if (!is_in_sql) return;
    throw error(errc::object_not_in_prerequisite_state, "the transaction is running a statement in SQL")
        .with_hint("Keep the rows, and go on once the statement has ended.");
}

void untyped_work::engine::refuse_step() const {
    if (!is_step) return;
    throw error(sqlstate{"2D000"}, "a step of a saga cannot end its transaction")
        .with_hint("Return to commit it, throw to roll it back.");
}

/// A change needs its savepoint, and a SERIALIZABLE query needs the read set, which a companion destroys.
void untyped_work::engine::refuse_running_statement() const {
    if (!is_changing && !(is_reading && companion && transaction.level() == mvcc::isolation::serializable)) return;
    throw error(errc::object_not_in_prerequisite_state, "the transaction cannot end while it runs a statement")
        .with_hint("End it after the statement has returned.");
}

// ---- savepoints ----

void untyped_work::engine::require_between_statements() const {
    require_open();
    if (!is_changing && !is_reading) return;
    throw error(errc::object_not_in_prerequisite_state,
                "savepoints cannot be used while the transaction runs a statement");
}

std::size_t untyped_work::engine::place_of(std::uint64_t savepoint) const {
    require_between_statements();
    auto const known = std::ranges::find(savepoints_, savepoint, &savepoint_state::number);
    if (known == savepoints_.end())
        throw error(errc::invalid_savepoint, "the savepoint does not exist in this transaction");
    return static_cast<std::size_t>(known - savepoints_.begin());
}

void untyped_work::engine::run_savepoint_command(std::string_view command, std::uint64_t savepoint) {
    if (!companion) companion = transaction_companion::make(from, binding->place());
    with_companion([&] { companion->run_command(std::string(command) + " phantomdb_" + std::to_string(savepoint)); });
}

std::uint64_t untyped_work::engine::make_savepoint() {
    require_between_statements();
    static constinit std::atomic<std::uint64_t> next_number{1};
    std::uint64_t const number = next_number.fetch_add(1);
    bool const has_sql = transaction_companion::make != nullptr;
    if (has_sql) run_savepoint_command("savepoint", number);
    savepoints_.push_back({number, has_sql ? std::nullopt : std::optional(context.make_savepoint())});
    return number;
}

void untyped_work::engine::roll_back_to(std::uint64_t savepoint) {
    savepoints_.resize(place_of(savepoint) + 1);
    auto const& state = savepoints_.back().state;
    if (!state) return run_savepoint_command("rollback to", savepoint);
    if (context.catalog != state->catalog) bound.reset();
    context.undo_to(*state);
    context.release_locks_since(*state);
}

void untyped_work::engine::release(std::uint64_t savepoint) {
    std::size_t const place = place_of(savepoint);
    if (auto const& state = savepoints_[place].state) transaction.release(state->mark);
    else run_savepoint_command("release", savepoint);
    savepoints_.resize(place);
}

// ---- rules and triggers ----

std::unique_ptr<exec::program_triggers> untyped_work::engine::triggers_of(schema::table_descriptor const& table) {
    if (transaction_companion::make == nullptr || (table.triggers.empty() && table.referenced_by.empty())) return {};
    auto const& routines = context.catalog->all<schema::routine_descriptor>();
    if (routines.begin() == routines.end()) return {};
    if (!companion) companion = transaction_companion::make(from, binding->place());
    return companion->triggers(table.id, [this, &table](function_ref<void()> use) { ask_companion(table, use); });
}

namespace {

bool has_row_rules(schema::table_descriptor const& table) {
    return !table.checks.empty() || std::ranges::any_of(table.columns, [](schema::column_descriptor const& one) {
        return !one.dropped && one.generated == schema::generation::always_stored;
    });
}

}  // namespace

exec::writer_surroundings untyped_work::engine::writing(exec::trigger_events* triggers) {
    auto& parts = from->parts();
    if (!layouts) layouts.emplace().indexed.routines = this;
    exec::writer_surroundings around{
        transaction,
        *context.catalog,
        *layouts,
        parts.numbers,
        context.ensure_checks(),
        parts.settings,
        context.exclusive.empty() || transaction.level() != mvcc::isolation::read_committed ? nullptr
                                                                                            : &context.exclusive,
        [this](schema::table_descriptor const& table, std::size_t column) { return default_of(table, column); },
        nullptr,
        [this](schema::table_layout const& layout, std::vector<datum>& values, std::vector<std::uint8_t>& nulls,
               arena& memory) {
            if (has_row_rules(*layout.table)) apply_rules(layout, values, nulls, memory);
        }};
    around.triggers = triggers;
    around.lock_table = [this](schema::table_descriptor const& table) { lock_child(table); };
    return around;
}

std::shared_ptr<exec::table_rules const> untyped_work::engine::rules_of(schema::table_descriptor const& table) const {
    return from->parts().rules.of(context.catalog->table(table.id));
}

/// What depends on settings is computed by SQL if the program has it, with the settings of its session. Otherwise those
/// of `phantomdb.conf` apply.
template <class Use>
auto untyped_work::engine::with_call(arena& memory, bool is_settled, Use use) {
    auto& parts = from->parts();
    if (!random) random.emplace(detail::fresh_random(parts));
    if (!services) {
        services = std::make_unique<rule_services>(
            rule_services::sources{parts, context.catalog, binding->place(), context.numbers, transaction, began});
    }
    if (!is_settled) {
        exec::call_context call = services->call(memory, *random);
        return use(call);
    }
    schema::catalog_enums const enums(*context.catalog);
    format_settings settings = parts.settings;
    settings.now = began;
    settings.names = &enums;
    exec::call_context call{memory, settings,      parts.facts, *random,       parts.clock,
                            began,  parts.clock(), nullptr,     services.get()};
    return use(call);
}

value untyped_work::engine::default_of(schema::table_descriptor const& table, std::size_t column) {
    if (auto plain =
            exec::plain_default(table.columns[column], *context.catalog, *from->parts().sequences, &transaction)) {
        if (schema::object_id const counted = table.columns[column].sequence; counted != 0 && !plain->is_null())
            context.numbers.note(counted, plain->get().value.i);
        return *plain;
    }
    bool const has_sql = transaction_companion::make != nullptr;
    auto const rules = rules_of(table);
    arena memory;
    auto computed = with_call(memory, has_sql || rules->is_settled(column),
                              [&](auto& call) { return rules->default_of(call, column, has_sql); });
    if (computed) return *computed;
    value made;
    ask_companion(table, [&] { made = companion->default_of(table, column); });
    return made;
}

void untyped_work::engine::apply_rules(schema::table_layout const& layout, std::vector<datum>& values,
                                       std::vector<std::uint8_t>& nulls, arena& memory) {
    auto const rules = rules_of(*layout.table);
    if (rules->is_whole(transaction_companion::make != nullptr))
        return with_call(memory, rules->is_whole(true), [&](auto& call) { rules->apply(call, values, nulls); });
    ask_companion(*layout.table, [&] { companion->apply_rules(layout, values, nulls, memory); });
}

// ---- the companion ----

bool untyped_work::engine::runs_routines_of(schema::table_descriptor const&) const {
    return transaction_companion::make != nullptr;
}

nullable_datum untyped_work::engine::call_for_index(exec::index_call const& call) {
    nullable_datum result;
    ask_companion(call.table, [&] { result = companion->call_for_index(call); });
    return result;
}

void untyped_work::engine::ask_companion(schema::table_descriptor const& table, function_ref<void()> work) {
    if (!companion) {
        if (transaction_companion::make == nullptr) {
            throw error(errc::feature_not_supported,
                        "table \"" + table.name + "\" has rules in SQL that this program cannot compute")
                .with_detail("They are CHECK conditions, generated columns or defaults.")
                .with_hint(
                    "Where an older version made the table, open the directory once with phantomsql, which writes "
                    "down what programs without SQL need. Else include <phantomdb/sql.hpp> and link "
                    "phantomdb::sql.");
        }
        companion = transaction_companion::make(from, binding->place());
    }
    with_companion(work);
}

void untyped_work::engine::with_companion(function_ref<void()> work) {
    require_open();
    if (stopper) stopper->check_cancelled();
    context.take_deferred_locks();
    try {
        while_attached(work);
    } catch (error const& failure) {
        // Cancellation terminates the companion, because a session forgets a cancel request between its calls.
        if (stopper && failure.code == errc::admin_shutdown) stopper->check_cancelled();
        throw;
    }
}

void untyped_work::engine::while_attached(function_ref<void()> work) {
    struct attachment {
        engine& work;
        exec::stored_catalog::shared catalog_before;
        ~attachment() {
            work.companion->detach();
            work.is_in_sql = false;
            if (work.stopper) {
                work.stopper->set_borrower(nullptr);
                work.transaction.set_cancel(work.stopper->flag());  // The session had put its own flag there.
            }
            if (work.context.catalog != catalog_before) work.bound.reset();
        }
    } const until_the_end{*this, context.catalog};
    is_in_sql = true;
    if (stopper) stopper->set_borrower(companion.get());
    companion->attach(context);
    work();
}

}  // namespace phantomdb
