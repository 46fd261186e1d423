/// @file Defines what database/untyped_work.hpp declares.
#pragma once

#include <phantomdb/database/conflict_after_commit.hpp>
#include <phantomdb/database/node_transactions.hpp>
#include <phantomdb/database/remote.hpp>
#include <phantomdb/database/row_draft.hpp>
#include <phantomdb/database/typed_reads.hpp>
#include <phantomdb/database/work_engine.hpp>
#include <phantomdb/schema/materialized.hpp>
#include <phantomdb/storage/spill/key_set.hpp>
#include <phantomdb/table/lock_batches.hpp>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb {

namespace detail {

/// Sets a flag for the length of a scope.
class raised_flag {
public:
    explicit raised_flag(bool& flag) : flag_(flag), before_(std::exchange(flag, true)) {}
    raised_flag(raised_flag const&) = delete;
    raised_flag& operator=(raised_flag const&) = delete;
    ~raised_flag() { flag_ = before_; }

private:
    bool& flag_;
    bool before_;
};

}  // namespace detail

struct untyped_work::changes::statement {
    engine& work;
    bound_table const& table;
    exec::sql_transaction& transaction;
    exec::table_writer writer;
    detail::row_draft draft;
    storage::key_set changed{};  // keys of rows that were found by a query
    std::string erased{}, ordered{};
    std::optional<exec::sql_view> first_view{};  // before any trigger has run
    unsigned begun_events = 0;                   // bits of `schema::trigger_event`
    std::size_t inserts_in_a_row = 0;
    std::optional<exec::deferred_key_locks> key_locks{};

    /// Lets a long insert on a follower lock its keys in batches, as COPY does. SERIALIZABLE needs each lock at once
    /// to tell a conflict from a duplicate, and triggers and rules may run statements that rely on their locks.
    void batch_key_locks() {
        constexpr std::size_t first_batched_row = 16;
        if (key_locks) return key_locks->settle_if_many();
        if (++inserts_in_a_row != first_batched_row || !transaction.locks_by_calls()) return;
        bool const runs_sql = !table.stored->table->triggers.empty() || table.has_rules || !table.defaults.empty();
        if (!runs_sql && transaction.level() != mvcc::isolation::serializable &&
            exec::takes_locks_in_batches(transaction))
            key_locks.emplace(transaction, *table.stored);
    }
    void take_batched_locks() {
        if (key_locks) key_locks->settle();
        key_locks.reset();
        inserts_in_a_row = 0;
    }

    /// Fires BEFORE STATEMENT triggers, once for each event.
    void begin_rows(exec::trigger_events& events, schema::trigger_event event, array_view<std::int16_t> members) {
        std::vector<std::int16_t> assigned;
        for (std::int16_t const member : members) assigned.push_back(table.columns[static_cast<std::size_t>(member)]);
        begun_events |= static_cast<unsigned>(event);
        events.begin_rows(*table.stored, event, members.empty() ? table.columns : assigned);
    }

    /// Fires BEFORE triggers; false where one says to leave the row out. `members`: those that an update sets; empty: all.
    bool passes_triggers(std::string_view key, detail::row_draft const* before, detail::row_draft* after,
                         array_view<std::int16_t> members = {}) {
        exec::trigger_events* const events = writer.triggers_of(*table.stored);
        if (events == nullptr) return true;
        using event = schema::trigger_event;
        if (before) transaction.lock_row(key, mvcc::lock_mode::no_key_update);  // before a trigger moves the snapshot
        auto const as_found = before ? transaction.latest(key) : std::nullopt;
        begin_rows(*events, !before ? event::insert : after ? event::update : event::erase, members);
        if (before && transaction.latest(key) != as_found)
            throw exec::changed_by_routine(after ? "updated" : "deleted");
        schema::row_reference const old_row = before ? before->row() : schema::row_reference{};
        if (!after) return events->before_row(*table.stored, key, &old_row, nullptr);
        bool goes_on = false;
        after->apply([&](auto& values, auto& nulls, arena& memory) {
            exec::proposed_row const proposed{values, nulls, memory};
            goes_on = events->before_row(*table.stored, key, before ? &old_row : nullptr, &proposed);
        });
        return goes_on;
    }

    /// A stored row as the program reads it.
    std::string_view as_read(std::string_view row) {
        if (table.planned->order.columns.empty()) return row;
        schema::put_in_order(*table.planned, row, ordered);
        return ordered;
    }

    /// Generated columns, then CHECK conditions.
    void apply_rules(detail::row_draft& row) {
        if (!table.has_rules) return;
        row.apply(
            [&](auto& values, auto& nulls, arena& memory) { work.apply_rules(*table.stored, values, nulls, memory); });
    }

    /// An object always has all its members, but a query must not name one that is GENERATED ALWAYS.
    void require_writable(array_view<std::int16_t> members) const {
        for (std::int16_t const member : members) {
            auto const& column =
                table.stored->table->columns[static_cast<std::size_t>(table.columns[static_cast<std::size_t>(member)])];
            if (column.generated == schema::generation::always_stored ||
                column.generated == schema::generation::always_as_identity)
                throw error(sqlstate{"428C9"},
                            "column \"" + column.name + "\" is GENERATED ALWAYS, and cannot be given a value");
        }
    }

    void set_default(std::size_t column) { draft.set(column, work.default_of(*table.stored->table, column)); }
    /// Gives a generated member its default, unless the object has a value for it.
    void generate(std::size_t member, datum given) {
        if (asks_for_default(member, given)) set_default(static_cast<std::size_t>(table.columns[member]));
    }
    bool asks_for_default(std::size_t member, datum given) const {
        return table.shape->record->members[member].type.id == type_id::uuid ? given.u == uuid{} : given.i == 0;
    }

    /// Returns false if a trigger leaves the row out.
    bool complete_draft() {
        for (std::size_t const column : table.defaults) set_default(column);
        if (!passes_triggers({}, nullptr, &draft)) return false;
        apply_rules(draft);
        return true;
    }
    void insert_draft() {
        batch_key_locks();
        if (complete_draft()) writer.insert(*table.stored, draft.row());
    }

    /// Returns the key of the row that keeps the draft from being inserted. For DO UPDATE it locks that row, whose newest
    /// version counts under READ COMMITTED.
    std::optional<std::string> find_conflict(exec::row_insertion const& how) {
        std::optional<std::size_t> index;
        for (std::size_t i = 0; how.conflict_key != query::none && i < table.stored->indexes.size(); ++i) {
            if (table.stored->indexes[i].id == table.planned->indexes[static_cast<std::size_t>(how.conflict_key)].id)
                index = i;
        }
        for (;; transaction.refresh_snapshot()) {
            auto rival = writer.find_conflict(*table.stored, draft.row(), index);
            if (!rival) return std::nullopt;
            if (how.conflict == query::conflict_action::nothing) transaction.require_visible(rival->row_key);
            else if (!transaction.lock_unchanged_row(rival->row_key, mvcc::lock_mode::update)) continue;
            return std::move(rival->row_key);
        }
    }

    /// DO UPDATE of the locked row under `key`, with the draft as the incoming row.
    std::optional<std::string_view> resolve_conflict(exec::row_insertion const& how, std::string const& key) {
        if (changed.contains(key)) {
            throw error(errc::cardinality_violation, "ON CONFLICT DO UPDATE command cannot affect row a second time")
                .with_hint(
                    "Ensure that no rows proposed for insertion within the same command have duplicate constrained "
                    "values.");
        }
        auto const stored = transaction.latest(key);
        if (!stored) throw error(errc::serialization_failure, "could not serialize access due to concurrent delete");
        std::string incoming;
        table.stored->rows.encode(incoming, draft.row().values, draft.row().nulls);
        incoming = std::string(as_read(incoming));
        std::vector<nullable_datum> values(how.assigned.size());
        if (!how.resolve(as_read(*stored), incoming, values)) return std::nullopt;
        auto const new_key = update_row(key, *stored, how.assigned, values);
        if (!new_key) return std::nullopt;
        changed.insert(*new_key, transaction.spill_account());
        return as_read(writer.written_row());
    }

    /// Without `members`, there is a value for each one. Returns the row's key afterwards, or nothing if a trigger leaves the row as it is.
    std::optional<std::string_view> update_row(std::string_view key, std::string_view stored,
                                               array_view<std::int16_t> members, array_view<nullable_datum> values) {
        detail::row_draft before, after;
        before.take(table, stored);
        after.take(table, stored);
        for (std::size_t i = 0; i < values.size(); ++i)
            after.put(table, members.empty() ? i : static_cast<std::size_t>(members[i]), values[i]);
        if (!passes_triggers(key, &before, &after, members)) return std::nullopt;
        apply_rules(after);
        return writer.update(*table.stored, key, before.row(), after.row());
    }

    /// The row of a key that comes for the first time.
    std::optional<std::string> take(std::string_view row_key) {
        if (!changed.insert(row_key, transaction.spill_account())) return std::nullopt;
        auto const stored = transaction.get(row_key);
        if (stored && writer.has_nested_statements()) {  // the query computed new values from what it saw
            if (auto const seen = first_view->get(row_key); !seen || *seen != *stored)
                throw error(errc::serialization_failure, "a row was changed while triggers of the same write ran");
        }
        return stored ? std::optional<std::string>(*stored) : std::nullopt;
    }
};

untyped_work::untyped_work(std::unique_ptr<engine> begun) noexcept : engine_(std::move(begun)) {}
untyped_work::untyped_work(remote_work* owned) noexcept : remote_(owned) {}
untyped_work::untyped_work(untyped_work&& other) noexcept
    : engine_(std::move(other.engine_)), remote_(std::exchange(other.remote_, nullptr)) {}
untyped_work& untyped_work::operator=(untyped_work&& other) noexcept {
    engine_ = std::move(other.engine_);
    delete std::exchange(remote_, std::exchange(other.remote_, nullptr));
    return *this;
}
untyped_work::~untyped_work() { delete remote_; }

void untyped_work::changes::insert(array_view<nullable_datum> row) {
    statement_.draft.fill(statement_.table, row);
    statement_.insert_draft();
}

datum untyped_work::changes::insert_generated(array_view<nullable_datum> row, std::size_t generated) {
    statement_.draft.fill(statement_.table, row);
    statement_.generate(generated, row[generated].value);
    statement_.insert_draft();
    return statement_.draft.row().at(static_cast<std::size_t>(statement_.table.columns[generated])).value;
}

std::optional<std::string_view> untyped_work::changes::insert_row(exec::row_insertion const& how,
                                                                  array_view<nullable_datum> values) {
    bound_table const& table = statement_.table;
    if (!how.is_object) statement_.require_writable(how.members);
    statement_.require_writable(how.assigned);
    statement_.draft.clear(table);
    for (std::size_t i = 0; i < values.size(); ++i)
        statement_.draft.put(table, static_cast<std::size_t>(how.members[i]), values[i]);
    for (std::size_t member = 0; values.size() < table.columns.size() && member < table.columns.size(); ++member) {
        auto const column = static_cast<std::size_t>(table.columns[member]);
        bool const is_computed = table.stored->table->columns[column].generated == schema::generation::always_stored;
        if (!is_computed && std::ranges::count(how.members, static_cast<std::int16_t>(member)) == 0)
            statement_.set_default(column);
    }
    if (how.is_object && !table.shape->generated.empty()) {
        auto const member = static_cast<std::size_t>(table.shape->generated[0].column);
        statement_.generate(member, values[member].value);
    }
    if (!statement_.complete_draft()) return std::nullopt;
    bool const updates = how.conflict == query::conflict_action::update;
    if (how.conflict != query::conflict_action::fail) {
        if (auto const rival = statement_.find_conflict(how))
            return updates ? statement_.resolve_conflict(how, *rival) : std::nullopt;
    }
    std::string_view const key = statement_.writer.insert(*table.stored, statement_.draft.row());
    if (updates) statement_.changed.insert(key, statement_.transaction.spill_account());
    return statement_.as_read(statement_.writer.written_row());
}

bool untyped_work::changes::lock_row(std::string_view row_key, query::lock_strength strength, query::lock_wait wait) {
    mvcc::lock_mode const mode =
        strength == query::lock_strength::share ? mvcc::lock_mode::share : mvcc::lock_mode::update;
    mvcc::lock_wait const patience = wait == query::lock_wait::wait   ? mvcc::lock_wait::block
                                     : wait == query::lock_wait::skip ? mvcc::lock_wait::skip
                                                                      : mvcc::lock_wait::nowait;
    return statement_.transaction.lock_row(row_key, mode, patience);
}

bool untyped_work::changes::update(array_view<nullable_datum> row) {
    bound_table const& table = statement_.table;
    std::string const key = detail::row_key_of(table, row);
    auto const stored = statement_.transaction.get(key);
    if (!stored) return false;
    return statement_.update_row(key, std::string(*stored), {}, row).has_value();
}

bool untyped_work::changes::erase(array_view<nullable_datum> key) {
    bound_table const& table = statement_.table;
    std::string const row_key = detail::make_row_key(table, key);
    auto const stored = statement_.transaction.get(row_key);
    if (!stored) return false;
    std::string const bytes(*stored);
    detail::row_draft before;
    before.take(table, bytes);
    if (!statement_.passes_triggers(row_key, &before, nullptr)) return false;
    statement_.writer.erase(*table.stored, row_key, before.row());
    return true;
}

datum untyped_work::changes::save(array_view<nullable_datum> row, array_view<std::int16_t> members) {
    statement_.take_batched_locks();  // Only under its lock is a key known to be free.
    table_shape const& shape = *statement_.table.shape;
    exec::sql_transaction& transaction = statement_.transaction;
    std::size_t const member = shape.generated.empty() ? 0 : static_cast<std::size_t>(shape.generated[0].column);
    datum const given = row[member].value;
    std::string const key = detail::row_key_of(statement_.table, row);
    if (auto const stored = transaction.get(key)) {
        std::string const bytes(*stored);
        std::vector<nullable_datum> values;
        for (std::int16_t const one : members) values.push_back(row[static_cast<std::size_t>(one)]);
        statement_.update_row(key, bytes, members, members.empty() ? row : array_view<nullable_datum>(values));
        return given;
    }
    // A key that the database is about to generate has no competitor, so it needs no lock.
    if (shape.generated.empty() || !statement_.asks_for_default(member, given) ||
        std::ranges::count(shape.keys[0].columns, shape.generated[0].column) == 0) {
        transaction.lock(key);
        if (transaction.latest(key)) transaction.refuse_changed_row(true);
    }
    if (!shape.generated.empty()) return insert_generated(row, member);
    insert(row);
    return given;
}

void untyped_work::changes::fire_statement_triggers(kind of, array_view<std::int16_t> members) {
    for (schema::trigger_descriptor const& trigger : statement_.table.stored->table->triggers) {
        auto const event = of == kind::insert   ? schema::trigger_event::insert
                           : of == kind::update ? schema::trigger_event::update
                                                : schema::trigger_event::erase;
        if (trigger.each_row || !trigger.is_for(event) || (statement_.begun_events & static_cast<unsigned>(event)) != 0)
            continue;
        if (auto* const events = statement_.writer.triggers_of(*statement_.table.stored))
            statement_.begin_rows(*events, event, members);
    }
}

std::optional<std::string_view> untyped_work::changes::assign(std::string_view row_key,
                                                              array_view<std::int16_t> members,
                                                              array_view<nullable_datum> values) {
    statement_.require_writable(members);
    auto const bytes = statement_.take(row_key);
    if (!bytes || !statement_.update_row(row_key, *bytes, members, values)) return std::nullopt;
    return statement_.as_read(statement_.writer.written_row());
}

std::optional<std::string_view> untyped_work::changes::erase_row(std::string_view row_key) {
    auto const bytes = statement_.take(row_key);
    if (!bytes) return std::nullopt;
    statement_.erased = *bytes;
    detail::row_draft before;
    before.take(statement_.table, statement_.erased);
    if (!statement_.passes_triggers(row_key, &before, nullptr)) return std::nullopt;
    statement_.writer.erase(*statement_.table.stored, row_key, before.row());
    return statement_.as_read(statement_.erased);
}

namespace detail {

/// Runs a change whose table lock travels with its first row lock, so that a write by key needs only one Raft group.
/// Returns false if the change must run again in the ordinary way.
[[gnu::noinline]] inline bool change_with_deferred_lock(untyped_work& owner, table_shape const& table,
                                                        function_ref<void(untyped_work::changes&)> make) {
    struct outdated_change : std::exception {};
    auto& work = owner.parts();
    cluster_node const& node = *work.from->parts().node.get();
    transaction_context::savepoint before;
    before.locks = work.transaction.locks();
    before.exclusive = work.context.exclusive;
    before.written_mark = work.context.written().size();
    auto const run = [&](untyped_work::changes& made) {
        node.defer_table_locks(work.transaction, false);
        try {
            // A routine can roll back to a savepoint before the first row lock, and would drop the table lock.
            bound_table const& bound = work.tables().of(table);
            auto const& routines = work.context.catalog->all<schema::routine_descriptor>();
            if (routines.begin() != routines.end() &&
                (!bound.stored->table->triggers.empty() || bound.has_rules || !bound.defaults.empty()))
                node.take_table_locks(work.transaction);
            make(made);
            node.take_table_locks(work.transaction);
        } catch (mvcc::statement_restart const&) {
            throw outdated_change();
        }
    };
    node.defer_table_locks(work.transaction, true);
    try {
        owner.change(table, run);
        return true;
    } catch (outdated_change const&) {
        return false;
    } catch (...) {
        node.defer_table_locks(work.transaction, false);
        work.context.release_locks_since(before);
        throw;
    }
}

}  // namespace detail

void untyped_work::change_objects(table_shape const& table, function_ref<void(object_changes&)> make) {
    if (remote_) remote_->change_objects(table, make);
    else change(table, make);
}

void untyped_work::change(table_shape const& table, function_ref<void(changes&)> make) {
    if (remote_) detail::refuse_embedded_plan();
    engine& work = parts();
    work.require_open();
    exec::sql_transaction& transaction = work.transaction;
    data_directory::engine& node = work.from->parts();
    if (node.simulation) node.simulation->before_change(table);
    if (node.group.await_reads || node.group.refuse_writes) [[unlikely]] {
        if (!work.is_changing && node.node.get() != nullptr && transaction.groups() != nullptr) {
            detail::raised_flag const deferring(work.is_changing);
            if (detail::change_with_deferred_lock(*this, table, make)) return;
        }
        detail::catch_up_for_statement(node, transaction);
        detail::require_writable(node, transaction);
    }
    detail::raised_flag const changing(work.is_changing);
    work.refresh();
    bound_table const& bound = work.lock_for_writing(table);
    // Rules that SQL computes may leave the transaction with another copy of the same definitions.
    std::shared_ptr<bound_schema const> const schema_kept = work.bound;
    exec::stored_catalog::shared const catalog_kept = work.context.catalog;
    for (;;) {
        auto const triggers = work.triggers_of(*bound.stored->table);
        auto const defined_before = triggers ? std::optional(work.context.defined) : std::nullopt;
        auto savepoint = transaction.savepoint();
        auto const undo = [&] {
            transaction.rollback_to(savepoint);
            transaction.release(savepoint);
            detail::return_sequence_values(transaction);
            if (!defined_before) return;
            work.context.defined = *defined_before;  // a trigger may have defined something
            work.context.catalog = catalog_kept;
            work.bound = schema_kept;
        };
        try {
            schema::refuse_materialized(*bound.stored->table, "change");
            changes::statement running{work, bound, transaction, exec::table_writer(work.writing(triggers.get())), {}};
            if (triggers) running.first_view.emplace(transaction.view());
            changes made(running);
            make(made);
            running.take_batched_locks();
            if (triggers) triggers->end_changes(running.writer.turn());
            running.writer.finish();
            if (triggers) triggers->keep();
            transaction.release(savepoint);
            detail::return_sequence_values(transaction);
            return;
        } catch (mvcc::statement_restart const&) {
            undo();
            transaction.refresh_snapshot();
        } catch (error const& failure) {
            undo();
            // A sequence stores its state in a transaction of its own, which fails so when leadership has just moved.
            if (failure.code == errc::read_only_sql_transaction) transaction.require_own_epoch();
            throw;
        } catch (...) {
            undo();
            throw;
        }
    }
}

void untyped_work::find(table_shape const& table, array_view<nullable_datum> key, stored_row_sink use) {
    if (remote_) return remote_->find(table, key, use);
    parts().require_open();
    detail::before_find(engine_->from->parts(), table, key);
    detail::catch_up_for_statement(engine_->from->parts(), engine_->transaction);
    engine_->refresh();
    detail::find_row(engine_->tables().of(table), engine_->transaction, key, use);
}

void untyped_work::read(array_view<table_shape const*> tables, std::span<schema::table_layout const*> layouts,
                        statement_sink use, array_view<query::text_uses> uses) {
    if (remote_) detail::refuse_embedded_plan();
    parts().require_open();
    if (auto const& simulation = engine_->from->parts().simulation; simulation && !engine_->is_changing)
        simulation->before_read(tables, {});
    if (!engine_->is_changing) detail::catch_up_for_statement(engine_->from->parts(), engine_->transaction);
    engine_->refresh();
    detail::put_layouts(engine_->tables(), tables, uses, layouts);
    detail::raised_flag const reading(engine_->is_reading);
    exec::statement_view const view(engine_->transaction.view());
    if (!engine_->random) engine_->random.emplace(detail::fresh_random(engine_->from->parts()));
    // `use` may come back here through a function of the caller, and definitions may have changed by then.
    std::shared_ptr<bound_schema const> const kept = engine_->bound;
    detail::use_statement(view, engine_->tables(), engine_->from->parts(), *engine_->random, engine_->began, use);
}

void untyped_work::commit() {
    if (remote_) return remote_->commit();
    parts().refuse_step();
    engine_->require_open();
    engine_->refuse_running_statement();
    if (auto const& checks = engine_->context.checks; checks && checks->has_waiting()) {
        try {
            detail::catch_up_with_leader(engine_->from->parts());  // Deferred foreign keys need the newest parents.
        } catch (...) {
            engine_->roll_back();
            throw;
        }
    }
    auto const& simulation = engine_->from->parts().simulation;
    if (!simulation) engine_->commit();
    else
        simulation->end_transaction(engine_->transaction.has_writes(), [&] { engine_->commit(); }, [&] { rollback(); });
    has_committed_ = true;
}
void untyped_work::run_and_commit(function_ref<void()> work) {
    try {
        work();
    } catch (error const& failure) {
        bool const is_conflict = failure.code == errc::serialization_failure || failure.code == errc::deadlock_detected;
        if (is_conflict && has_committed_) throw detail::conflict_after_commit(failure);
        throw;
    }
    if (is_active()) commit();
}
void untyped_work::rollback() {
    if (remote_) return remote_->rollback();
    if (!engine_) return;
    engine_->refuse_step();
    engine_->refuse_running_sql();
    if (!is_active()) return;
    engine_->refuse_running_statement();
    engine_->roll_back();
}
bool untyped_work::is_active() const { return engine_ ? engine_->is_open() : remote_ && remote_->is_active(); }

std::uint64_t untyped_work::savepoint() { return remote_ ? remote_->savepoint() : parts().make_savepoint(); }
void untyped_work::rollback_to(std::uint64_t savepoint) {
    if (remote_) remote_->rollback_to(savepoint);
    else parts().roll_back_to(savepoint);
}
void untyped_work::release(std::uint64_t savepoint) {
    if (remote_) remote_->release(savepoint);
    else parts().release(savepoint);
}

untyped_work::engine& untyped_work::parts() const {
    if (engine_) return *engine_;
    if (remote_) detail::refuse_on_server();
    engine::refuse_ended_transaction();
}

std::shared_ptr<data_directory> const& untyped_work::directory() const { return parts().from; }
database_place const& untyped_work::place() const { return parts().binding->place(); }
void untyped_work::with_companion(function_ref<void()> work) { parts().with_companion(work); }
std::shared_ptr<transaction_companion>& untyped_work::companion() { return parts().companion; }

}  // namespace phantomdb
