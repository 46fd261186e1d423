/// @file Defines what database/untyped_work.hpp declares.
#pragma once

#include <phantomdb/base/arena.hpp>
#include <phantomdb/base/array_view.hpp>
#include <phantomdb/database/bound_schema.hpp>
#include <phantomdb/database/schema_binding.hpp>
#include <phantomdb/database/transaction_companion.hpp>
#include <phantomdb/database/untyped_work.hpp>
#include <phantomdb/database/work_stopper.hpp>
#include <phantomdb/instance/directory_engine.hpp>
#include <phantomdb/instance/rule_services.hpp>
#include <phantomdb/instance/sagas/board.hpp>
#include <phantomdb/schema/catalog_enums.hpp>
#include <phantomdb/schema/materialized.hpp>
#include <phantomdb/table/constraints/plain_default.hpp>
#include <phantomdb/table/statement_view.hpp>
#include <phantomdb/table/table_locks.hpp>
#include <phantomdb/table/writer.hpp>
#include <phantomdb/value/modifier.hpp>
#include <phantomdb/value/validity.hpp>

#include <boost/unordered/unordered_flat_set.hpp>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <random>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb {

namespace detail {

/// A row on its way into a table: one datum a stored column. Borrows the text of the cells it was filled from.
class row_draft {
public:
    /// Fills the columns that the program knows. The others keep what they were, or become null.
    /// Throws 22001 and 22003 where a value doesn't fit its column, and what `require_valid` throws.
    void fill(bound_table const& table, array_view<nullable_datum> cells) {
        begin(table);
        memory_.reset();
        for (std::size_t i = 0; i < cells.size(); ++i) put(table, i, cells[i]);
    }
    /// Gives a member of the struct a value, as `fill` does.
    void put(bound_table const& table, std::size_t member, nullable_datum cell) {
        auto column = static_cast<std::size_t>(table.columns[member]);
        sql_type type = table.stored->table->columns[column].type;
        // A `document` has checked its text while it was encoded.
        if (can_be_invalid(type.id) && !cell.null && type.id != type_id::jsonb) require_valid(type.id, cell.value);
        if (!cell.null && type.modifier != -1) cell.value = apply_modifier(cell.value, type, memory_);
        values_[column] = cell.value;
        nulls_[column] = cell.null;
    }
    /// Takes all columns of a stored row, which must outlive the draft.
    void take(bound_table const& table, std::string_view row) { table.stored->decode(row, values_, nulls_); }

    /// For a column that the program does not know.
    void set(std::size_t column, value const& given) {
        nulls_[column] = given.is_null();
        if (given.is_null()) return;
        values_[column] = kept_in(memory_, given.type().id, given.raw());
    }
    /// Calls `rules(values, nulls, memory)`, which may change the row.
    template <class Rules>
    void apply(Rules rules) {
        rules(values_, nulls_, memory_);
    }

    schema::row_reference row() const { return {values_.data(), nulls_.data()}; }

private:
    void begin(bound_table const& table) {
        std::size_t width = table.stored->rows.size();
        if (values_.size() == width) return;
        values_.assign(width, datum{});
        nulls_.assign(width, 1);
    }

    std::vector<datum> values_;
    std::vector<std::uint8_t> nulls_;
    arena memory_;
};

/// The key of the stored row whose primary key has these values.
inline std::string make_row_key(bound_table const& table, array_view<nullable_datum> values) {
    std::string key;
    schema::append_id(key, table.stored->table->id);
    for (std::size_t i = 0; i < values.size(); ++i) {
        auto const& part = table.stored->row_key[i];
        codec::append_key(key, part.type, values[i], part.order);
    }
    return key;
}

/// The same by the row's cells.
inline std::string row_key_of(bound_table const& table, array_view<nullable_datum> row) {
    std::string key;
    schema::append_id(key, table.stored->table->id);
    auto const& columns = table.shape->keys.front().columns;
    for (std::size_t i = 0; i < columns.size(); ++i) {
        auto const& part = table.stored->row_key[i];
        codec::append_key(key, part.type, row[static_cast<std::size_t>(columns[i])], part.order);
    }
    return key;
}

/// The system's randomness takes many microseconds, so a thread asks for it once.
inline exec::random_stream fresh_random(data_directory::engine const& parts) {
    if (parts.simulation) return exec::random_stream(parts.simulation->random_seed());
    thread_local exec::random_stream seeds = [] {
        std::random_device system;
        return exec::random_stream(system(), system(), system(), system());
    }();
    return {seeds.next(), seeds.next(), seeds.next(), seeds.next()};
}

inline void before_find(data_directory::engine const& parts, table_shape const& table, array_view<nullable_datum> key) {
    table_shape const* const tables[]{&table};
    if (parts.simulation) [[unlikely]]
        parts.simulation->before_read(array_view<table_shape const*>(tables), key);
}

/// The row under a primary key; `from` is a transaction or a view.
template <class From>
void find_row(bound_table const& table, From const& from, array_view<nullable_datum> key, stored_row_sink use) {
    auto const found = from.get(make_row_key(table, key));
    if (!found) return;
    if (table.planned->order.columns.empty()) return use(*table.stored, *found);
    std::string row;
    schema::put_in_order(*table.planned, *found, row);
    use(*table.stored, row);
}

inline void put_layouts(bound_schema const& bound, array_view<table_shape const*> tables,
                        array_view<query::text_uses> uses, std::span<schema::table_layout const*> layouts) {
    if (bound.has_collations && !uses.empty()) require_bytewise(bound, tables, uses);
    for (std::size_t i = 0; i < tables.size(); ++i) layouts[i] = bound.of(*tables[i]).planned.get();
}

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

[[noreturn]] inline void refuse_ended_transaction() {
    throw error(errc::no_active_sql_transaction, "the transaction has ended").with_hint("Begin another one.");
}

/// Runs a statement that sees `view`.
inline void use_statement(exec::statement_view const& view, data_directory::engine& directory,
                          exec::random_stream& random, std::int64_t began, statement_sink use) {
    arena memory;
    exec::call_context const call{memory, directory.settings, directory.facts, random, directory.clock,
                                  began,  directory.clock()};
    use(view, call);
}

}  // namespace detail

struct untyped_work::engine {
    engine(std::shared_ptr<data_directory> directory, std::shared_ptr<schema_binding> program,
           std::shared_ptr<bound_schema const> schema, exec::stored_catalog::shared newest, exec::sql_transaction begun)
        : from(std::move(directory)),
          binding(std::move(program)),
          bound(std::move(schema)),
          catalog(std::move(newest)),
          transaction(std::move(begun)),
          began(from->parts().clock()) {}
    engine(engine const&) = delete;
    engine& operator=(engine const&) = delete;
    ~engine() {
        if (companion && transaction.is_active()) roll_back();
    }

    /// The program's tables, as the transaction sees them.
    bound_schema const& tables() {
        if (!bound) bound = binding->over(*catalog);  // SQL has defined something in this transaction
        return *bound;
    }

    /// A statement begins: at READ COMMITTED with what is committed now, and the definitions that go with it.
    void refresh() {
        if (transaction.level() != mvcc::isolation::read_committed) return;
        auto const take_newest = [&] { transaction.refresh_snapshot(); };
        if (defined) return take_definitions();
        if (!from->parts().catalog->is_still(catalog->version(), take_newest)) take_definitions();
    }

    /// Keeps the definition of a table from changing until the transaction ends. 40001 where it has changed since the snapshot that
    /// the transaction keeps.
    bound_table const& lock_for_writing(table_shape const& table) {
        bound_table const& known = tables().of(table);
        schema::object_id const id = known.stored->table->id;
        if (id == first_written || written.contains(id) || exclusive.contains(id)) return known;
        auto& parts = from->parts();
        if (first_written == 0) writes_unlocked = !parts.definitions_can_change.load();
        if (writes_unlocked && parts.definitions_can_change.load()) lock_written();
        bool changed = false;
        if (!writes_unlocked) {
            transaction.lock(exec::table_lock_key(id), mvcc::lock_mode::key_share);
            changed = parts.catalog->settled_version() != (defined ? defined.base : catalog)->version();
        }
        if (first_written == 0) first_written = id;
        else written.insert(id);
        return changed ? look_again(table, id) : known;
    }

    /// Commits, or rolls back and throws.
    void commit() {
        auto const ending_services = std::move(services);  // its locks are released behind the commit
        try {
            if (ending_services) ending_services->record_outcome();
            if (companion) return end_by_companion([&](exec::lent_transaction& whole) { companion->commit(whole); });
            if (checks && !checks->waiting.empty()) exec::table_writer(writing()).run_deferred();
            if (!writes_unlocked) return static_cast<void>(transaction.commit());
            auto& parts = from->parts();
            {
                data_directory::engine::unlocked_commit const counted(parts);
                if (!parts.definitions_can_change.load()) return static_cast<void>(transaction.commit());
            }
            lock_written();
            transaction.commit();
        } catch (...) {
            if (transaction.is_active()) transaction.rollback();
            throw;
        }
    }
    void roll_back() {
        services.reset();
        if (!companion) return transaction.rollback();
        end_by_companion([&](exec::lent_transaction& whole) { companion->rollback(whole); });
    }

    /// Null where the program has no SQL, or no write to the table can fire a trigger, neither through foreign keys.
    std::unique_ptr<exec::program_triggers> triggers_of(schema::table_descriptor const& table) {
        if (transaction_companion::make == nullptr || (table.triggers.empty() && table.referenced_by.empty()))
            return {};
        auto const& routines = catalog->all<schema::routine_descriptor>();
        if (routines.begin() == routines.end()) return {};
        if (!companion) companion = transaction_companion::make(from, binding->place());
        return companion->triggers(
            table.id, [this, &table](function_ref<void(exec::lent_transaction&)> use) { ask_companion(table, use); });
    }

    exec::writer_surroundings writing(exec::trigger_events* triggers = nullptr) {
        auto& parts = from->parts();
        if (!checks) checks = std::make_unique<exec::constraint_checks>();
        if (!layouts) layouts.emplace();
        exec::writer_surroundings around{
            transaction,
            *catalog,
            *layouts,
            parts.numbers,
            *checks,
            parts.settings,
            exclusive.empty() ? nullptr : &exclusive,
            [this](schema::table_descriptor const& table, std::size_t column) { return default_of(table, column); },
            nullptr,
            [this](schema::table_layout const& layout, std::vector<datum>& values, std::vector<std::uint8_t>& nulls,
                   arena& memory) {
                if (has_rules(*layout.table)) apply_rules(layout, values, nulls, memory);
            }};
        around.triggers = triggers;
        around.lock_table = [this](schema::table_descriptor const& table) { lock_child(table); };
        return around;
    }

    std::shared_ptr<exec::table_rules const> rules_of(schema::table_descriptor const& table) const {
        return from->parts().rules.of(catalog->table(table.id));
    }
    /// What depends on settings is computed by SQL where the program has it, which knows those of its session; else with those of
    /// `phantomdb.conf`.
    template <class Use>
    auto with_call(arena& memory, bool is_settled, Use use) {
        auto& parts = from->parts();
        if (!random) random.emplace(detail::fresh_random(parts));
        if (!services) {
            services = std::make_unique<rule_services>(
                rule_services::sources{parts, catalog, binding->place(), numbers, transaction, began});
        }
        if (!is_settled) {
            exec::call_context call = services->call(memory, *random);
            return use(call);
        }
        schema::catalog_enums const enums(*catalog);
        format_settings settings = parts.settings;
        settings.now = began;
        settings.names = &enums;
        exec::call_context call{memory, settings,      parts.facts, *random,       parts.clock,
                                began,  parts.clock(), nullptr,     services.get()};
        return use(call);
    }

    value default_of(schema::table_descriptor const& table, std::size_t column) {
        if (auto plain = exec::plain_default(table.columns[column], *catalog, *from->parts().sequences, &transaction)) {
            if (schema::object_id const counted = table.columns[column].sequence; counted != 0 && !plain->is_null())
                numbers.note(counted, plain->get().value.i);
            return *plain;
        }
        bool const has_sql = transaction_companion::make != nullptr;
        auto const rules = rules_of(table);
        arena memory;
        auto computed = with_call(memory, has_sql || rules->is_settled(column),
                                  [&](auto& call) { return rules->default_of(call, column, has_sql); });
        if (computed) return *computed;
        value made;
        ask_companion(table,
                      [&](exec::lent_transaction& whole) { made = companion->default_of(whole, table, column); });
        return made;
    }
    void apply_rules(schema::table_layout const& layout, std::vector<datum>& values, std::vector<std::uint8_t>& nulls,
                     arena& memory) {
        auto const rules = rules_of(*layout.table);
        if (rules->is_whole(transaction_companion::make != nullptr))
            return with_call(memory, rules->is_whole(true), [&](auto& call) { rules->apply(call, values, nulls); });
        ask_companion(*layout.table, [&](exec::lent_transaction& whole) {
            companion->apply_rules(whole, layout, values, nulls, memory);
        });
    }

    /// The transaction, to write records of sagas in.
    exec::sql_transaction& for_sagas() {
        require_open();
        changed_sagas = true;
        return transaction;
    }
    /// 2D000 for a step of a saga that wants to end its transaction.
    void refuse_step() const {
        if (!is_step) return;
        throw error(sqlstate{"2D000"}, "a step of a saga cannot end its transaction")
            .with_hint("Return to commit it, throw to roll it back.");
    }

    void require_own() const {
        if (!is_lent) return;
        throw error(errc::object_not_in_prerequisite_state, "the transaction is running a statement in SQL")
            .with_hint("Keep the rows, and go on once the statement has ended.");
    }
    void require_open() const {
        if (transaction.is_active()) return;  // It is not active while it is lent.
        require_own();
        detail::refuse_ended_transaction();
    }
    /// Refuses to end the transaction from a callback of a statement that still needs it. A change needs its savepoint, and a
    /// SERIALIZABLE query needs the read set, which a companion destroys.
    void refuse_running_statement() const {
        if (!is_changing && !(is_reading && companion && transaction.level() == mvcc::isolation::serializable)) return;
        throw error(errc::object_not_in_prerequisite_state, "the transaction cannot end while it runs a statement")
            .with_hint("End it after the statement has returned.");
    }

    void lend(exec::lent_transaction& to) {
        require_open();
        if (writes_unlocked) lock_written();
        is_lent = true;
        to.transaction = std::make_unique<exec::sql_transaction>(std::move(transaction));
        to.checks = checks ? std::move(checks) : std::make_unique<exec::constraint_checks>();
        to.catalog = catalog;
        to.defined = defined;
        to.exclusive = std::move(exclusive);
        to.written = std::move(written);
        to.numbers = numbers;
        if (first_written != 0) to.written.insert(first_written);
        if (stopper) stopper->set_borrower(companion.get());
    }
    void take_back(exec::lent_transaction& lent) {
        is_lent = false;
        transaction = std::move(*lent.transaction);
        if (stopper) {
            stopper->set_borrower(nullptr);
            transaction.set_cancel(stopper->flag());  // the session has had its own in there
        }
        checks = std::move(lent.checks);
        exclusive = std::move(lent.exclusive);
        written = std::move(lent.written);
        defined = std::move(lent.defined);
        if (lent.catalog == catalog) return;
        catalog = std::move(lent.catalog);
        bound.reset();
    }

    std::shared_ptr<data_directory> from;
    std::shared_ptr<schema_binding> binding;
    std::shared_ptr<bound_schema const> bound;  // null: to be made from `catalog`
    exec::stored_catalog::shared catalog;
    exec::sql_transaction transaction;
    std::int64_t began;
    exec::own_definitions defined;  // what in the catalog is this transaction's own

    // What only some transactions need, made by the first call that does: reading a row costs less than making it.
    std::optional<exec::layout_cache> layouts;
    std::unique_ptr<exec::constraint_checks> checks;
    std::optional<exec::random_stream> random;
    exec::taken_numbers numbers;  // for rules that call currval
    std::unique_ptr<rule_services> services;
    std::shared_ptr<transaction_companion> companion;

    // Tables locked for definitions, for writing; the first of the latter has a place of its own, as most transactions write one.
    std::set<schema::object_id> exclusive, written;
    schema::object_id first_written = 0;
    bool writes_unlocked = false;  // definitions could not change when it began to write: the tables are not locked yet
    bool is_lent = false;
    work_stopper* stopper = nullptr;  // null: no other thread stops it
    bool changed_sagas = false;       // their workers are woken after the commit
    bool is_step = false;             // of a saga, which commits it together with its record
    bool is_changing = false;         // what is read now belongs to a change
    bool is_reading = false;          // A query is running, and may call back into the program.

private:
    template <class End>
    void end_by_companion(End end) {
        exec::lent_transaction whole;
        lend(whole);
        struct ending {
            engine& of;
            ~ending() {
                of.is_lent = false;
                if (of.stopper) of.stopper->set_borrower(nullptr);
            }
        } const at_the_end{*this};
        end(whole);
    }

    /// For a table that a foreign key's action writes. 40001 where its definition has changed.
    void lock_child(schema::table_descriptor const& table) {
        if (table.id == first_written || exclusive.contains(table.id) || written.contains(table.id)) return;
        if (!writes_unlocked) {
            transaction.lock(exec::table_lock_key(table.id), mvcc::lock_mode::key_share);
            auto const known = (defined ? defined.base : catalog)->table(table.id);
            if (known && from->parts().catalog->settled()->table(table.id) != known)
                refuse_changed_definitions(table.name);
        }
        written.insert(table.id);
    }

    /// Definitions can change now, and may have changed meanwhile: 40001 for a table that was written.
    void lock_written() {
        if (!from->parts().definitions_can_change.load()) return;
        std::set<schema::object_id> tables = written;
        tables.insert(first_written);
        for (schema::object_id const id : tables)
            transaction.lock(exec::table_lock_key(id), mvcc::lock_mode::key_share);
        writes_unlocked = false;
        if (from->parts().catalog->settled_version() == catalog->version()) return;
        auto const now = from->parts().catalog->current();
        for (schema::object_id const id : tables) {
            if (now->table(id) != catalog->table(id)) refuse_changed_definitions(catalog->table(id)->name);
        }
    }
    [[noreturn]] static void refuse_changed_definitions(std::string const& table) {
        throw error(errc::serialization_failure, "could not serialize access due to concurrent schema changes")
            .with_detail("Table \"" + table + "\" was changed after this transaction took its snapshot.")
            .with_hint("Run the transaction again.");
    }

    static bool has_rules(schema::table_descriptor const& table) {
        return !table.checks.empty() || std::ranges::any_of(table.columns, [](schema::column_descriptor const& one) {
            return !one.dropped && one.generated == schema::generation::always_stored;
        });
    }
    template <class Ask>
    void ask_companion(schema::table_descriptor const& table, Ask ask) {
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
        exec::lent_transaction whole;
        lend(whole);
        struct taking_back {
            engine& to;
            exec::lent_transaction& what;
            ~taking_back() { to.take_back(what); }
        } const at_the_end{*this, whole};
        ask(whole);
    }

    void take_definitions() {
        auto const newest = [&] { transaction.refresh_snapshot(); };
        auto now = from->parts().catalog->pair_with_snapshot(catalog, defined, newest);
        if (now == catalog) return;
        catalog = std::move(now);
        bound.reset();
    }
    bound_table const& look_again(table_shape const& table, schema::object_id id) {
        if (transaction.level() == mvcc::isolation::read_committed) {
            take_definitions();
            bound_table const& now = tables().of(table);
            return now.stored->table->id == id ? now : lock_for_writing(table);  // dropped and made again
        }
        bool const is_own = defined.objects.contains({schema::record_kind::table, id});
        if (!is_own && from->parts().catalog->current()->table(id) != catalog->table(id))
            refuse_changed_definitions(std::string(table.name));
        return tables().of(table);
    }
};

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
    exec::stored_catalog::shared const catalog_kept = work.catalog;
    for (;;) {
        auto const triggers = work.triggers_of(*bound.stored->table);
        auto const defined_before = triggers ? std::optional(work.defined) : std::nullopt;
        auto savepoint = transaction.savepoint();
        auto const undo = [&] {
            transaction.rollback_to(savepoint);
            transaction.release(savepoint);
            if (!defined_before) return;
            work.defined = *defined_before;  // a trigger may have defined something
            work.catalog = catalog_kept;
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
    auto const commit_and_wake = [&] {
        engine_->commit();
        if (engine_->changed_sagas) engine_->from->parts().saga_board->wake();
    };
    if (!simulation) return commit_and_wake();
    simulation->end_transaction(engine_->transaction.has_writes(), commit_and_wake, [&] { rollback(); });
}
void untyped_work::rollback() {
    if (!engine_) return;
    engine_->refuse_step();
    engine_->require_own();
    if (!is_active()) return;
    engine_->refuse_running_statement();
    engine_->roll_back();
}
bool untyped_work::is_active() const { return engine_ && engine_->transaction.is_active(); }

untyped_work::engine& untyped_work::parts() const {
    if (!engine_) detail::refuse_ended_transaction();
    return *engine_;
}

std::shared_ptr<data_directory> const& untyped_work::directory() const { return parts().from; }
database_place const& untyped_work::place() const { return parts().binding->place(); }
void untyped_work::lend(exec::lent_transaction& to) { parts().lend(to); }
void untyped_work::take_back(exec::lent_transaction& from) { engine_->take_back(from); }
std::shared_ptr<transaction_companion>& untyped_work::companion() { return parts().companion; }

}  // namespace phantomdb
