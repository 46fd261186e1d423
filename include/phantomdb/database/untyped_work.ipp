/// @file Defines what database/untyped_work.hpp declares.
#pragma once

#include <phantomdb/database/row_draft.hpp>
#include <phantomdb/database/typed_reads.hpp>
#include <phantomdb/database/work_engine.hpp>
#include <phantomdb/schema/materialized.hpp>

#include <boost/unordered/unordered_flat_set.hpp>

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
    boost::unordered_flat_set<std::string> changed{};  // keys of rows that were found by a query
    std::string erased{}, ordered{};
    std::optional<exec::sql_view> first_view{};  // before any trigger has run
    unsigned begun_events = 0;                   // bits of `schema::trigger_event`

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

    void insert_draft() {
        for (std::size_t const column : table.defaults)
            draft.set(column, work.default_of(*table.stored->table, column));
        if (!passes_triggers({}, nullptr, &draft)) return;
        apply_rules(draft);
        writer.insert(*table.stored, draft.row());
    }

    /// The row of a key that comes for the first time.
    std::optional<std::string> take(std::string_view row_key) {
        if (!changed.emplace(row_key).second) return std::nullopt;
        auto const stored = transaction.get(row_key);
        if (stored && writer.has_nested_statements()) {  // the query computed new values from what it saw
            if (auto const seen = first_view->get(row_key); !seen || *seen != *stored)
                throw error(errc::serialization_failure, "a row was changed while triggers of the same write ran");
        }
        return stored ? std::optional<std::string>(*stored) : std::nullopt;
    }
};

untyped_work::untyped_work(std::unique_ptr<engine> begun) noexcept : engine_(std::move(begun)) {}
untyped_work::untyped_work(untyped_work&&) noexcept = default;
untyped_work& untyped_work::operator=(untyped_work&&) noexcept = default;
untyped_work::~untyped_work() = default;

void untyped_work::changes::insert(array_view<nullable_datum> row) {
    statement_.draft.fill(statement_.table, row);
    statement_.insert_draft();
}

std::int64_t untyped_work::changes::insert_numbered(array_view<nullable_datum> row, std::size_t generated) {
    bound_table const& table = statement_.table;
    statement_.draft.fill(table, row);
    auto const column = static_cast<std::size_t>(table.columns[generated]);
    if (row[generated].value.i == 0) {
        statement_.draft.set(column, statement_.work.default_of(*table.stored->table, column));
    }
    statement_.insert_draft();
    return statement_.draft.row().at(column).value.i;
}

bool untyped_work::changes::update(array_view<nullable_datum> row) {
    bound_table const& table = statement_.table;
    std::string const key = detail::row_key_of(table, row);
    auto const stored = statement_.transaction.get(key);
    if (!stored) return false;
    std::string const bytes(*stored);
    detail::row_draft before, after;
    before.take(table, bytes);
    after.take(table, bytes);
    after.fill(table, row);
    if (!statement_.passes_triggers(key, &before, &after)) return false;
    statement_.apply_rules(after);
    statement_.writer.update(*table.stored, key, before.row(), after.row());
    return true;
}

bool untyped_work::changes::update_members(array_view<nullable_datum> row, array_view<std::int16_t> members) {
    std::vector<nullable_datum> values;
    for (std::int16_t const member : members) values.push_back(row[static_cast<std::size_t>(member)]);
    return assign(detail::row_key_of(statement_.table, row), members, values).has_value();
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

bool untyped_work::changes::lock_free_key(array_view<nullable_datum> row) {
    exec::sql_transaction& transaction = statement_.transaction;
    std::string const key = detail::row_key_of(statement_.table, row);
    // If `update` found the row, a trigger has skipped it.
    if (statement_.begun_events != 0 && transaction.get(key)) return false;
    transaction.lock(key);
    if (transaction.latest(key)) transaction.refuse_changed_row(true);
    return true;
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
    bound_table const& table = statement_.table;
    auto const bytes = statement_.take(row_key);
    if (!bytes) return std::nullopt;
    detail::row_draft before, after;
    before.take(table, *bytes);
    after.take(table, *bytes);
    for (std::size_t i = 0; i < members.size(); ++i) after.put(table, static_cast<std::size_t>(members[i]), values[i]);
    if (!statement_.passes_triggers(row_key, &before, &after, members)) return std::nullopt;
    statement_.apply_rules(after);
    statement_.writer.update(*table.stored, row_key, before.row(), after.row());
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

void untyped_work::change(table_shape const& table, function_ref<void(changes&)> make) {
    engine& work = parts();
    work.require_open();
    exec::sql_transaction& transaction = work.transaction;
    if (auto const& simulation = work.from->parts().simulation) simulation->before_change(table);
    detail::raised_flag const changing(work.is_changing);
    if (auto const& refuse = work.from->parts().group.refuse_writes) refuse();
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
            if (triggers) triggers->end_changes(running.writer.turn());
            running.writer.finish();
            if (triggers) triggers->keep();
            transaction.release(savepoint);
            return;
        } catch (mvcc::statement_restart const&) {
            undo();
            transaction.refresh_snapshot();
        } catch (...) {
            undo();
            throw;
        }
    }
}

void untyped_work::find(table_shape const& table, array_view<nullable_datum> key, stored_row_sink use) {
    parts().require_open();
    detail::before_find(engine_->from->parts(), table, key);
    engine_->refresh();
    detail::find_row(engine_->tables().of(table), engine_->transaction, key, use);
}

void untyped_work::read(array_view<table_shape const*> tables, std::span<schema::table_layout const*> layouts,
                        statement_sink use, array_view<query::text_uses> uses) {
    parts().require_open();
    if (auto const& simulation = engine_->from->parts().simulation; simulation && !engine_->is_changing)
        simulation->before_read(tables, {});
    engine_->refresh();
    detail::put_layouts(engine_->tables(), tables, uses, layouts);
    detail::raised_flag const reading(engine_->is_reading);
    exec::statement_view const view(engine_->transaction.view());
    if (!engine_->random) engine_->random.emplace(detail::fresh_random(engine_->from->parts()));
    // `use` may come back here through a function of the caller, and definitions may have changed by then.
    std::shared_ptr<bound_schema const> const kept = engine_->bound;
    detail::use_statement(view, engine_->from->parts(), *engine_->random, engine_->began, use);
}

void untyped_work::commit() {
    parts().refuse_step();
    engine_->require_open();
    engine_->refuse_running_statement();
    auto const& simulation = engine_->from->parts().simulation;
    if (!simulation) return engine_->commit();
    simulation->end_transaction(engine_->transaction.has_writes(), [&] { engine_->commit(); }, [&] { rollback(); });
}
void untyped_work::rollback() {
    if (!engine_) return;
    engine_->refuse_step();
    engine_->refuse_running_sql();
    if (!is_active()) return;
    engine_->refuse_running_statement();
    engine_->roll_back();
}
bool untyped_work::is_active() const { return engine_ && engine_->is_open(); }

untyped_work::engine& untyped_work::parts() const {
    if (!engine_) engine::refuse_ended_transaction();
    return *engine_;
}

std::shared_ptr<data_directory> const& untyped_work::directory() const { return parts().from; }
database_place const& untyped_work::place() const { return parts().binding->place(); }
void untyped_work::with_companion(function_ref<void()> work) { parts().with_companion(work); }
std::shared_ptr<transaction_companion>& untyped_work::companion() { return parts().companion; }

}  // namespace phantomdb
