/// @file Defines what sql/routine/triggers.hpp declares.
#pragma once

#include <phantomdb/mvcc/local_shard.hpp>
#include <phantomdb/schema/partitions.hpp>
#include <phantomdb/schema/view_triggers.hpp>
#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/parse/column_references.hpp>
#include <phantomdb/sql/routine/frame.hpp>
#include <phantomdb/sql/routine/redundant_updates.hpp>
#include <phantomdb/sql/routine/transition_table.hpp>
#include <phantomdb/sql/routine/triggers.hpp>
#include <phantomdb/sql/routine/tsvector_trigger.hpp>
#include <phantomdb/sql/session/compiled_query.hpp>
#include <phantomdb/sql/session/lazy_query.hpp>
#include <phantomdb/storage/spill/record_buffer.hpp>
#include <phantomdb/value/array.hpp>

#include <boost/container/small_vector.hpp>

#include <algorithm>
#include <cstdint>
#include <cstring>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::sql::pl {

using schema::trigger_event;

/// One trigger for one change. Borrows everything.
struct trigger_firing {
    session_core& session;
    schema::table_descriptor const& table;
    schema::trigger_descriptor const& trigger;
    trigger_event event;
    schema::row_reference const* before = nullptr;
    schema::row_reference const* after = nullptr;
    int levels = 1;  ///< that it adds to pg_trigger_depth
    transition_tables* transitions = nullptr;

    bool is_wanted() const {
        if (trigger.condition.empty()) return true;
        invocation call(session, cached('w', [&] { return compile_condition(session, trigger.condition, table.id); }));
        pass_rows(call);
        call->run();
        nullable_datum const truth = call->returned_value();
        return !truth.null && truth.value.i != 0;
    }

    /// Returns false if the function returns NULL; else writes the row that it returns to `changed`, if there is one.
    bool run(exec::proposed_row const* changed = nullptr) const {
        if (trigger.routine == redundant_update_trigger_id)
            return changes_stored_row(table, trigger, event, before, after);
        if (is_tsvector_trigger(trigger)) {
            run_tsvector_trigger(session, table, trigger, changed);
            return true;
        }
        auto const code = cached('t', [&] {
            auto const entry = routine_with_id(session, trigger.routine);
            routine_surroundings const inside(session, *entry);
            return compile_routine(session, entry, {}, table.id, &trigger);
        });
        struct deeper {
            int& depth;
            int added;
            ~deeper() { depth -= added; }
        } const nested{session.routines.trigger_depth += levels, levels};
        invocation call(session, code);
        pass_rows(call);
        auto const pass_table = [&](std::size_t number, transition_table& changed_rows) {
            if (number != 0) call->assign({number}, {code->variables[number].declared.type, changed_rows.rows()});
        };
        if (transitions)
            pass_table(code->old_table, transitions->before), pass_table(code->new_table, transitions->after);
        for (std::size_t const number : code->trigger_facts) {
            variable const& wanted = code->variables[number];
            std::string bytes;
            call->assign({number}, {wanted.declared.type, fact(wanted.name, bytes)});
        }
        call->run();
        record_variable const& row = call->returned_record();
        if (!row.is_present || !changed) return row.is_present;
        for (std::size_t c = 0, field = 0; c < table.columns.size(); ++c) {
            if (table.columns[c].dropped) continue;
            nullable_datum const cell = row.fields[field++].get();
            changed->values[c] = cell.null ? datum{} : kept_in(changed->memory, table.columns[c].type.id, cell.value);
            changed->nulls[c] = cell.null;
        }
        return true;
    }

    std::shared_ptr<program> cached(char letter, function_ref<std::shared_ptr<program>()> make) const {
        char key[1 + sizeof trigger.id] = {letter};
        std::memcpy(key + 1, &trigger.id, sizeof trigger.id);
        return cached_program(session, {key, sizeof key}, make);
    }

    void pass_rows(invocation const& call) const {
        if (after) pass_row(*after, call->record(program::new_row), trigger.before);
        if (before) pass_row(*before, call->record(program::old_row), false);
    }

    void pass_row(schema::row_reference row, record_variable& into, bool lacks_generated) const {
        into.is_present = true;
        for (std::size_t c = 0, field = 0; c < table.columns.size(); ++c) {
            schema::column_descriptor const& column = table.columns[c];
            if (column.dropped) continue;
            if (field == into.fields.size() || (*into.shape)[field].type != column.type)
                throw error(errc::object_in_use,
                            "table \"" + table.name + "\" was changed while it had pending trigger events");
            if (row.nulls[c] == 0 && !(lacks_generated && column.generated == schema::generation::always_stored))
                into.fields[field].assign(column.type, row.values[c]);
            ++field;
        }
    }

    nullable_datum fact(std::string_view name, std::string& bytes) const {
        auto const text = [](std::string_view shown) { return datum{shown}; };
        if (name == "tg_op")
            return text(event == trigger_event::insert   ? "INSERT"
                        : event == trigger_event::update ? "UPDATE"
                        : event == trigger_event::erase  ? "DELETE"
                                                         : "TRUNCATE");
        if (name == "tg_name") return text(trigger.name);
        if (name == "tg_when") return text(schema::timing_of(table, trigger));
        if (name == "tg_level") return text(trigger.each_row ? "ROW" : "STATEMENT");
        if (name == "tg_relid") return datum{std::int64_t{table.id}};
        if (name == "tg_table_schema") return text(table.schema_name);
        if (name == "tg_nargs") return datum{static_cast<std::int64_t>(trigger.arguments.size())};
        if (name != "tg_argv") return text(table.name);
        if (trigger.arguments.empty()) return {};
        array_builder arguments(type_id::text);
        for (std::string const& argument : trigger.arguments) arguments.add(text(argument));
        return text(bytes = arguments.take(0));
    }
};

/// Fires AFTER triggers for stored rows. Keeps its buffers.
class stored_firing {
public:
    void run(session_core& session, schema::table_layout const& layout, schema::trigger_descriptor const& trigger,
             trigger_event event, std::string_view before, std::string_view after,
             transition_tables* transitions = nullptr) {
        bool const has_old = trigger.each_row && event != trigger_event::insert,
                   has_new = trigger.each_row && event != trigger_event::erase;
        if (has_old) layout.decode(before, values_[0], nulls_[0]);
        if (has_new) layout.decode(after, values_[1], nulls_[1]);
        schema::row_reference const old_row{values_[0].data(), nulls_[0].data()},
            new_row{values_[1].data(), nulls_[1].data()};
        trigger_firing{
            session, *layout.table, trigger, event, has_old ? &old_row : nullptr, has_new ? &new_row : nullptr,
            1,       transitions}
            .run();
    }

private:
    std::vector<datum> values_[2];
    std::vector<std::uint8_t> nulls_[2];
};

namespace {

bool waits_for_commit(name_context const& session, schema::object_id table, schema::trigger_descriptor const& trigger) {
    if (!trigger.deferrable) return false;
    auto const& said = session.context().checks->said();
    if (auto const named = said.named.find({table, trigger.name}); named != said.named.end()) return named->second;
    return said.all >= 0 ? said.all == 1 : trigger.initially_deferred;
}

/// Whether an update that sets `assigned` sets the column, or one that it is generated from.
bool is_updated_column(schema::table_descriptor const& table, std::int16_t ordinal,
                       std::vector<std::int16_t> const& assigned) {
    schema::column_descriptor const& column = table.columns[static_cast<std::size_t>(ordinal)];
    if (column.generated != schema::generation::always_stored) return std::ranges::count(assigned, ordinal) > 0;
    return std::ranges::any_of(
        referenced_columns(parse_expression(column.default_expression).root),
        [&](std::string const& name) { return std::ranges::count(assigned, table.find_column(name)) > 0; });
}

trigger_event event_of_rows(bool has_before, bool has_after) {
    return !has_before ? trigger_event::insert : has_after ? trigger_event::update : trigger_event::erase;
}

/// Returns the changes of a statement, its own before those of its WITH. A MERGE has its inserts first and its deletes last.
boost::container::small_vector<query::relation const*, 4> changes_in_trigger_order(query::query_view const& q,
                                                                                   bool is_merge) {
    using kind = query::relation_kind;
    boost::container::small_vector<query::relation const*, 4> changes;
    for (std::size_t i = q.relations.size(); i-- > 0;) {
        query::relation const& part = q.relations[i];
        if (part.kind == kind::insert || part.kind == kind::update || part.kind == kind::erase)
            changes.push_back(&part);
    }
    if (!is_merge || changes.empty()) return changes;
    query::node const target = changes.front()->table;
    std::ranges::sort(changes, [&](query::relation const* a, query::relation const* b) {
        auto const rank = [&](query::relation const* part) {
            return part->table != target ? 3 : part->kind == kind::insert ? 0 : part->kind == kind::update ? 1 : 2;
        };
        return rank(a) != rank(b) ? rank(a) < rank(b) : a > b;
    });
    return changes;
}

}  // namespace

struct running_statement::queue {
    /// One kind of change of one table.
    struct change {
        std::shared_ptr<schema::table_layout const> layout;
        trigger_event event{};
        std::vector<schema::trigger_descriptor const*> triggers{};  ///< that it fires
        std::size_t ends = 0;                                       ///< calls of `end_rows`: the last one counts
        bool keeps_old = false, keeps_new = false;                  ///< for transition tables
        bool has_begun = false;                                     ///< BEFORE STATEMENT has fired
        transition_tables transitions{};
        std::vector<std::int16_t> assigned{};  ///< Only the update of a partitioned table keeps its columns.
        bool is_outdated = false;              ///< An ancestor has begun to update other columns.
    };
    struct waiting {
        change* cause;
        schema::trigger_descriptor const* trigger;
        std::size_t turn, end, before_bytes;
    };

    explicit queue(storage::spill_account* account) : events(account, 1) {}

    /// An event is one record, followed by its stored rows.
    void push(waiting const& event, std::string_view old_row = {}, std::string_view new_row = {}) {
        record.assign(reinterpret_cast<char const*>(&event), sizeof event).append(old_row).append(new_row);
        events.append(record);
    }

    change* find(schema::table_layout const& layout, trigger_event event) {
        auto const known = std::ranges::find_if(changes, [&](change const& other) {
            return other.layout->table->id == layout.table->id && other.event == event;
        });
        return known == changes.end() ? nullptr : &*known;
    }

    std::deque<change> changes;
    storage::record_buffer events;
    std::size_t fired = 0;
    std::string before, after, record;
    stored_firing firing;
};

running_statement::running_statement(session_core& session, std::span<schema::object_id const> changed_tables)
    : session_(session),
      changed_tables_(changed_tables),
      outer_(std::exchange(session.routines.running, this)),
      outer_view_(session.routines.caller_view),
      nested_before_(session.routines.nested_statements) {}

running_statement::~running_statement() {
    session_.routines.running = outer_;
    session_.routines.caller_view = outer_view_;
}

exec::writer_surroundings running_statement::writing() {
    exec::writer_surroundings around = session_.writing();
    around.triggers = this;
    return around;
}

void running_statement::as_owner(schema::table_descriptor const& table, function_ref<void()> action) {
    referential_action const current{action_ != nullptr ? action_->caller : session_.role};
    struct restoring {
        referential_action const*& place;
        referential_action const* before;
        ~restoring() { place = before; }
    } const afterwards{action_, std::exchange(action_, &current)};
    auto const& routines = session_.catalog().all<schema::routine_descriptor>();
    if (routines.begin() == routines.end()) return action();
    schema::routine_descriptor definer;
    definer.security_definer = true;
    definer.access.owner = table.access.owner;
    definer.schema = table.schema;
    routine_surroundings const until_the_end(session_, definer);
    action();
}

void running_statement::begin_query(compiled_query const& query) {
    uses_ = query.bound.uses;
    if (!query.has_triggers) return;
    using kind = query::relation_kind;
    query::query_view const q = query.bound.query.view();
    std::map<schema::object_id, std::vector<std::int16_t>> assigned;
    for (query::relation const* const change : changes_in_trigger_order(q, query.bound.tag == "MERGE")) {
        query::relation part = *change;
        part.kind = query::kind_of_change(part);
        schema::table_layout const& layout = *query.tables[static_cast<std::size_t>(part.table)].layout;
        if (layout.table->triggers.empty()) continue;
        if (part.kind != kind::update)
            begin_change(layout, part.kind == kind::insert ? trigger_event::insert : trigger_event::erase, {},
                         part.inherited);
        if (part.kind != kind::update && part.conflict != query::conflict_action::update) continue;
        auto& columns = assigned[layout.table->id];
        for (query::node const column : q.list(part.kind == kind::update ? part.assigned : part.conflict_assigned))
            columns.push_back(static_cast<std::int16_t>(column));
        begin_change(layout, trigger_event::update, columns, part.inherited);
    }
}

void running_statement::end_query(std::size_t turn) {
    session_.routines.caller_view = nullptr;  // AFTER triggers see what the statement has done
    before_levels_ = 2;
    if (!queue_) return;
    auto const& changes = queue_->changes;
    for (std::size_t i = 0; i < changes.size(); ++i) {
        queue::change const& next = changes[changes[i].event == trigger_event::truncate ? i : changes.size() - 1 - i];
        end_rows(*next.layout, next.event, turn);
    }
}

void running_statement::begin_rows(schema::table_layout const& layout, trigger_event event,
                                   std::vector<std::int16_t> const& assigned) {
    begin_change(layout, event, assigned, false);
}

void running_statement::begin_change(schema::table_layout const& layout, trigger_event event,
                                     std::vector<std::int16_t> const& assigned, bool inherited) {
    if (layout.table->triggers.empty()) return;
    if (!queue_) queue_ = std::make_unique<queue>(session_.facts.spill);
    queue::change* known = queue_->find(layout, event);
    if (known == nullptr)
        known = &queue_->changes.emplace_back(queue::change{layout.table->is_partitioned()
                                                                ? std::make_shared<schema::table_layout const>(layout)
                                                                : session_.layouts.of(layout.table),
                                                            event});
    if (layout.table->is_partitioned() && std::exchange(known->assigned, assigned) != assigned) {
        for (queue::change& other : queue_->changes) {
            if (other.event != event) continue;
            for (auto const& ancestor : schema::partition_ancestors(session_.catalog(), *other.layout->table))
                other.is_outdated |= ancestor->id == layout.table->id;
        }
    }
    known->is_outdated = false;
    bool const is_first = !inherited && !std::exchange(known->has_begun, true);
    schema::table_descriptor const& table = *known->layout->table;
    bool const as_replica = session_.settings.raw("session_replication_role") == "replica";
    auto const is_assigned = [&](std::int16_t column) { return is_updated_column(table, column, assigned); };
    known->transitions.before.begin_again(), known->transitions.after.begin_again();
    auto const earlier = std::exchange(known->triggers, {});
    for (schema::trigger_descriptor const& trigger : table.triggers) {
        if (!trigger.is_for(event) || !trigger.fires(as_replica)) continue;
        if (trigger.each_row && table.is_partitioned()) continue;  // The partitions have copies.
        bool const stays = !trigger.each_row && std::ranges::count(earlier, &trigger) > 0;
        if (inherited && !trigger.each_row && !stays) continue;
        if (event == trigger_event::update && !stays && !trigger.columns.empty() &&
            std::ranges::none_of(trigger.columns, is_assigned))
            continue;
        if (event == trigger_event::update && skips_tsvector_update(table, trigger, assigned)) continue;
        known->triggers.push_back(&trigger);
        known->keeps_old |= !trigger.old_table.empty(), known->keeps_new |= !trigger.new_table.empty();
        trigger_firing const firing{session_, table, trigger, event, nullptr, nullptr, before_levels_};
        if (is_first && trigger.before && !trigger.each_row && firing.is_wanted()) firing.run();
    }
}

void running_statement::begin_partition(schema::table_layout const& layout, trigger_event event) {
    queue::change const* const known = queue_ ? queue_->find(layout, event) : nullptr;
    if (known != nullptr && !known->is_outdated) return;
    std::vector<std::int16_t> assigned;
    for (auto const& ancestor : schema::partition_ancestors(session_.catalog(), *layout.table)) {
        if (auto const* const named = queue_ ? queue_->find(*session_.layouts.of(ancestor), event) : nullptr)
            std::ranges::copy(schema::ordinals_in(*layout.table, *ancestor, named->assigned),
                              std::back_inserter(assigned));
    }
    begin_change(layout, event, assigned, true);
}

void running_statement::end_rows(schema::table_layout const& layout, trigger_event event, std::size_t turn) {
    queue::change& known = *queue_->find(layout, event);
    ++known.ends;
    for (auto const* const trigger : known.triggers) {
        if (!trigger->before && !trigger->each_row &&
            trigger_firing{session_, *layout.table, *trigger, event}.is_wanted())
            queue_->push({&known, trigger, turn, known.ends, 0});
    }
}

bool running_statement::before_row(schema::table_layout const& layout, std::string_view key,
                                   schema::row_reference const* before, exec::proposed_row const* after) {
    trigger_event const event = event_of_rows(before != nullptr, after != nullptr);
    schema::row_reference const new_row =
        after ? schema::row_reference{after->values.data(), after->nulls.data()} : schema::row_reference{};
    std::uint64_t const nested = session_.routines.nested_statements;
    if (layout.in_partition_tree) begin_partition(layout, event);
    std::optional<std::string> stored;
    for (auto const* const trigger : queue_->find(layout, event)->triggers) {
        if (!trigger->before || !trigger->each_row) continue;
        if (before && !stored && !layout.table->is_view) {
            if (!session_.context().exclusive.contains(layout.table->id))
                session_.transaction()->lock_row(key, mvcc::lock_mode::no_key_update);
            stored = session_.transaction()->latest(key);
        }
        trigger_firing const firing{session_,      *layout.table, *trigger, event, before, after ? &new_row : nullptr,
                                    before_levels_};
        if (firing.is_wanted() && !firing.run(after)) return false;
    }
    if (stored && nested != session_.routines.nested_statements && session_.transaction()->latest(key) != stored)
        throw exec::changed_by_routine(after ? "updated" : "deleted");
    return true;
}

void running_statement::after_row(schema::table_layout const& layout, schema::row_reference const* before,
                                  schema::row_reference const* after, std::size_t turn) {
    trigger_event const event = event_of_rows(before != nullptr, after != nullptr);
    if (layout.in_partition_tree) begin_partition(layout, event);
    queue::change& known = *queue_->find(layout, event);
    if (before && known.keeps_old) known.transitions.before.add(*layout.table, *before);
    if (after && known.keeps_new) known.transitions.after.add(*layout.table, *after);
    for (auto const* const trigger : known.triggers) {
        if (trigger->before || !trigger->each_row ||
            !trigger_firing{session_, *layout.table, *trigger, known.event, before, after}.is_wanted())
            continue;
        queue_->before.clear(), queue_->after.clear();
        if (before) layout.rows.encode(queue_->before, before->values, before->nulls);
        if (after) layout.rows.encode(queue_->after, after->values, after->nulls);
        if (waits_for_commit(session_, layout.table->id, *trigger))
            session_.routines.deferred.push_back({known.layout, trigger, known.event, queue_->before, queue_->after,
                                                  ++session_.routines.trigger_clock, 0});
        else queue_->push({&known, trigger, turn, 0, queue_->before.size()}, queue_->before, queue_->after);
    }
}

void running_statement::fire(std::size_t turn) {
    for (std::string rows; queue_ && queue_->fired < queue_->events.size();) {
        std::string_view const record = queue_->events.at(queue_->fired);
        queue::waiting next{};
        std::memcpy(&next, record.data(), sizeof next);
        if (next.turn > turn) return;
        ++queue_->fired;
        std::string_view const both = rows.assign(record.substr(sizeof next));
        if (next.trigger->each_row || next.end == next.cause->ends)
            queue_->firing.run(session_, *next.cause->layout, *next.trigger, next.cause->event,
                               both.substr(0, next.before_bytes), both.substr(next.before_bytes),
                               &next.cause->transitions);
    }
}

void running_statement::refuse_use(std::string const& command, function_ref<bool(schema::object_id)> is_meant) const {
    std::vector<schema::object_id> tables;
    for (running_statement const* at = this; at != nullptr; at = at->outer_)
        tables.insert(tables.end(), at->changed_tables_.begin(), at->changed_tables_.end());
    for (std::size_t i = 0; i < tables.size(); ++i) {
        auto const table = session_.catalog().table(tables[i]);
        if (is_meant(tables[i]))
            throw error(errc::object_in_use, "cannot " + command + (table ? " \"" + table->name + "\"" : "") +
                                                 " because it is being used by active queries in this session");
        if (!table) continue;
        if (table->is_partitioned()) tables.insert(tables.end(), table->children.begin(), table->children.end());
        for (schema::object_id const child : table->referenced_by) {  // actions of foreign keys may reach them
            if (std::ranges::count(tables, child) == 0) tables.push_back(child);
        }
    }
}

void refuse_table_in_use(session_context const& session, std::string const& command,
                         function_ref<bool(schema::object_id)> is_meant) {
    if (session.routines.running) session.routines.running->refuse_use(command, is_meant);
    for (lazy_query const* const cursor : session.running.lazy_queries) {
        for (schema::object_id const id : cursor->locked_tables()) {
            if (auto const table = session.catalog().table(id); table && is_meant(id))
                throw error(errc::object_in_use, "cannot " + command + " \"" + table->name +
                                                     "\" because it is being used by active queries in this session");
        }
    }
    for (deferred_trigger const& waiting : session.routines.deferred) {
        if (waiting.fired_at == 0 && is_meant(waiting.layout->table->id))
            throw error(errc::object_in_use, "cannot " + command + " \"" + waiting.layout->table->name +
                                                 "\" because it has pending trigger events");
    }
}

void fire_deferred(session_core& session, bool all) {
    auto& deferred = session.routines.deferred;
    stored_firing firing;
    for (std::size_t i = 0; i < deferred.size(); ++i) {
        schema::object_id const id = deferred[i].layout->table->id;
        if (deferred[i].fired_at != 0 || (!all && waits_for_commit(session, id, *deferred[i].trigger))) continue;
        deferred[i].fired_at = ++session.routines.trigger_clock;
        deferred_trigger const next = deferred[i];  // the list may grow
        auto const table = session.catalog().table(id);
        if (table && std::ranges::count(table->triggers, next.trigger->id, &schema::trigger_descriptor::id) > 0)
            firing.run(session, *next.layout, *next.trigger, next.event, next.before, next.after);
    }
}

std::uint64_t insert_values(session_core& session, compiled_query const& query,
                            std::span<nullable_datum const> parameters, exec::table_writer& writer) {
    arena memory;
    exec::statement_state state{*session.transaction(), session.shared.shard->view(), writer, parameters, {}, {}, {}};
    state.usage = &session.running.usage;
    auto ignore = [](exec::chunk&) { return exec::flow_signal::more; };
    return query.run(state, session.call(memory), exec::chunk_sink(ignore));
}

}  // namespace phantomdb::sql::pl
