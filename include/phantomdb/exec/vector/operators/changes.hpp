/// @file Defines the operators that change tables: insert, update and erase.
///
/// They pass on the rows they changed, for RETURNING. What the statement reads is its view, which its own writes do not
/// touch: an update never meets rows it has made.
#pragma once

#include <phantomdb/exec/vector/chunk_flow.hpp>
#include <phantomdb/exec/vector/operators/row_claim.hpp>
#include <phantomdb/exec/vector/operators/row_guards.hpp>
#include <phantomdb/functions/documents/upsert_mismatch.hpp>
#include <phantomdb/table/reservations/reservations.hpp>
#include <phantomdb/table/writer.hpp>

#include <optional>
#include <utility>
#include <vector>

namespace phantomdb::exec {

struct generated_column {
    std::size_t ordinal;
    any_expression expression;
    /// If it calls a model, it keeps its value while these columns do.
    std::vector<std::size_t> inputs{};

    bool is_unchanged(chunk const& rows, std::size_t row, schema::row_reference before) const {
        return !inputs.empty() && before.values != nullptr && std::ranges::all_of(inputs, [&](std::size_t input) {
            nullable_datum const now = cell_at(rows.columns[input], row), old = before.at(input);
            if (now.null || old.null) return now.null == old.null;
            sql_type const type = rows.columns[input].type;
            if (physical_of(type.id) == physical::text)
                return std::string_view(now.value.t) == std::string_view(old.value.t);
            return physical_of(type.id) == physical::integer ? now.value.i == old.value.i
                                                             : to_text(type, now.value) == to_text(type, old.value);
        });
    }
};

/// Generated columns, guards and CHECK conditions, over the columns of a new row.
struct row_rules {
    std::vector<generated_column> generated;
    std::vector<any_expression> checks;
    row_guards guards;
    std::vector<sql_type> types;  ///< of the table's columns

    /// Completes and checks the new row that lies in `out` at its current place, columns from `offset` on.
    void apply(dynamic_context& context, schema::table_layout const& layout, chunk_builder& out, std::size_t offset,
               guard_phase phase, std::string_view old_key = {}, schema::row_reference before = {}) {
        if (generated.empty() && checks.empty() && guards.empty()) return;
        std::size_t row = out.size();
        chunk one;
        auto only = static_cast<std::uint16_t>(row);
        one.selection = &only;
        one.count = 1;
        one.columns.resize(types.size());
        for (std::size_t i = 0; i < types.size(); ++i) one.columns[i] = out.buffer(offset + i).view(types[i]);
        for (generated_column& column : generated) {
            out.put(offset + column.ordinal, column.is_unchanged(one, row, before)
                                                 ? before.at(column.ordinal)
                                                 : cell_at(column.expression->evaluate(context, one), row));
        }
        std::vector<datum> values;
        std::vector<std::uint8_t> nulls;
        if (!guards.empty()) {
            copy_row(one, row, values, nulls);
            guards.require(context, phase, *layout.table, {values.data(), nulls.data()});
        }
        for (std::size_t i = 0; i < checks.size(); ++i) {
            column_vector held = checks[i]->evaluate(context, one);
            if (is_null_at(held, row) || value_at(held, row).i != 0) continue;
            copy_row(one, row, values, nulls);
            if (layout.table->is_partitioned())
                partition_writer(context.shared.writer, layout.table->id)
                    .throw_check_violation(i, {values.data(), nulls.data()});
            large_value_writer large(context.shared.transaction);
            throw_check_violation(*layout.table, i,
                                  large.with_unread_values(layout, old_key, {values.data(), nulls.data()}),
                                  context.call.settings);
        }
    }

    /// Row `row` of the first `types.size()` columns from `offset`, as the writer wants it.
    static void copy_row(chunk const& rows, std::size_t row, std::vector<datum>& values,
                         std::vector<std::uint8_t>& nulls, std::size_t offset = 0, std::size_t width = SIZE_MAX) {
        if (width == SIZE_MAX) width = rows.columns.size();
        values.resize(width);
        nulls.resize(width);
        for (std::size_t i = 0; i < width; ++i) {
            nullable_datum cell = rows.at(offset + i, row);
            values[i] = cell.value;
            nulls[i] = cell.null;
        }
    }
};

/// What a change keeps of one row while it is written.
struct row_copy {
    std::vector<datum> values;
    std::vector<std::uint8_t> nulls;

    schema::row_reference reference() const { return {values.data(), nulls.data()}; }
    void put(std::size_t column, nullable_datum const& cell) { values[column] = cell.value, nulls[column] = cell.null; }
    void take(chunk const& rows, std::size_t row, std::size_t offset, std::size_t width) {
        row_rules::copy_row(rows, row, values, nulls, offset, width);
    }
    void take(chunk_builder& rows, std::size_t offset, std::size_t width) {
        values.resize(width);
        nulls.resize(width);
        for (std::size_t i = 0; i < width; ++i) {
            values[i] = rows.buffer(offset + i).values()[rows.size()];
            nulls[i] = rows.buffer(offset + i).nulls()[rows.size()];
        }
    }
};

/// Where a change builds its new rows. Most statements change one row, and would spend more on whole columns than on that row. So the room
/// for one is kept from run to run; whole columns last for one run.
class new_rows {
public:
    /// Empty, for the rows that come of `unit`. `whole` belongs to the run.
    chunk_builder& room_for(chunk const& unit, std::vector<sql_type> const& types,
                            std::optional<chunk_builder>& whole) {
        std::optional<chunk_builder>& room = unit.count <= 1 ? single_ : whole;
        if (!room) room.emplace(types, unit.count <= 1 ? 1 : chunk_capacity);
        room->clear();
        return *room;
    }

private:
    std::optional<chunk_builder> single_;
};

/// Shows BEFORE ROW triggers the new row in `out`, and puts there what they make of it. Returns false if they want it left out.
inline bool passes_triggers(dynamic_context& context, schema::table_layout const& layout, std::string_view key,
                            row_copy const* before, row_copy& scratch, chunk_builder& out, std::size_t offset) {
    if (context.shared.writer.triggers_of(layout) == nullptr) return true;
    scratch.take(out, offset, layout.table->columns.size());
    schema::row_reference const old_row = before ? before->reference() : schema::row_reference{};
    proposed_row const proposed{scratch.values, scratch.nulls, context.call.memory};
    if (!context.shared.writer.before_row(layout, key, before ? &old_row : nullptr, &proposed)) return false;
    for (std::size_t c = 0; c < scratch.values.size(); ++c) out.put(offset + c, scratch.reference().at(c));
    return true;
}

/// ON CONFLICT: which index arbitrates, and what DO UPDATE does.
struct conflict_rule {
    query::conflict_action action = query::conflict_action::fail;
    std::optional<std::size_t> index;
    std::vector<std::size_t> assigned;
    expression_row values;  ///< over the row in the way, then EXCLUDED
    conjunction filter;
};

struct insert_rows {
    any_operator child;
    std::shared_ptr<schema::table_layout const> layout;
    expression_row values;  ///< one per column of the table
    row_rules rules;
    conflict_rule conflict;
    /// The rows end with their keys. Unless the table is partitioned, those are NULL except where DO UPDATE made the row.
    bool marks_updates = false;
    std::vector<sql_type> types;  ///< of the rows it passes on
    new_rows built{};
    row_copy scratch{};

    template <class Sink>
    flow_signal run(dynamic_context& context, Sink&& sink) {
        table_writer& writer = context.shared.writer;
        std::optional<chunk_builder> whole;
        std::size_t width = rules.types.size();
        row_copy& row = scratch;
        storage::key_set touched;
        arena conflicting_rows;
        flow_signal signal = child.run(context, [&](chunk& unit) {
            values.prepare(context, unit);
            if (takes_locks_in_batches(writer.transaction())) rehearse(writer, unit);
            chunk_builder& out = built.room_for(unit, types, whole);
            for (std::size_t i = 0; i < unit.count; ++i) {
                if (conflicting_rows.reserved() > mvcc::most_joined_bytes) [[unlikely]] {
                    if (out.size() != 0 && sink(out.take()) == flow_signal::stop) return flow_signal::stop;
                    out.clear();
                    conflicting_rows = arena();
                }
                auto cells = values.get(unit.row(i));
                for (std::size_t c = 0; c < width; ++c) out.put(c, cells[c]);
                if (!passes_triggers(context, *layout, {}, nullptr, row, out, 0)) continue;
                rules.apply(context, *layout, out, 0, guard_phase::inserted_row);
                row.take(out, 0, width);
                if (conflict.action != query::conflict_action::fail) {
                    if (auto rival = find_conflict(writer, row)) {
                        if (conflict.action == query::conflict_action::update) {
                            if (!resolve(context, *rival, row, out, touched, conflicting_rows)) continue;
                            if (marks_updates) out.put(width, datum{context.call.memory.copy(rival->row_key)});
                            finish_row(context, out);
                        } else {
                            writer.transaction().require_visible(rival->row_key);
                        }
                        continue;
                    }
                }
                std::string_view key = writer.insert(*layout, row.reference());
                if (conflict.action == query::conflict_action::update) touched.insert(key, context.spill());
                rules.guards.require(context, guard_phase::written_row, *layout->table, row.reference());
                if (marks_updates)
                    out.put(width,
                            layout->table->is_partitioned() ? datum{context.call.memory.copy(key)} : nullable_datum());
                finish_row(context, out);
            }
            // Rows in `out` borrow text from this unit.
            return out.size() == 0 ? flow_signal::more : sink(out.take());
        });
        return signal;
    }

private:
    [[gnu::noinline]] void rehearse(table_writer const& real, chunk const& unit) {
        row_copy row{std::vector<datum>(rules.types.size()), std::vector<std::uint8_t>(rules.types.size())};
        rehearse_changes(real, *layout, unit.count, [&](table_writer& writer, std::size_t i) {
            auto const cells = values.get(unit.row(i));
            for (std::size_t c = 0; c < row.values.size(); ++c) row.put(c, cells[c]);
            auto const rival = conflict.action != query::conflict_action::fail
                                   ? writer.find_conflict(*layout, row.reference(), conflict.index)
                                   : std::nullopt;
            if (!rival) writer.insert(*layout, row.reference());
            else if (conflict.action == query::conflict_action::update) writer.transaction().lock(rival->row_key);
        });
    }
    /// For DO UPDATE it locks the conflicting row, whose newest version counts under READ COMMITTED.
    std::optional<table_writer::conflict> find_conflict(table_writer& writer, row_copy const& row) const {
        for (sql_transaction& transaction = writer.transaction();; transaction.refresh_snapshot()) {
            auto rival = writer.find_conflict(*layout, row.reference(), conflict.index);
            if (!rival || conflict.action != query::conflict_action::update ||
                transaction.lock_unchanged_row(rival->row_key, mvcc::lock_mode::update))
                return rival;
        }
    }
    /// Whether another INSERT or UPDATE of this statement has written the row under `key`.
    static bool is_written_by_other_part(statement_state const& statement, std::string_view key) {
        if (!statement.writer.surroundings().several_changes || !statement.transaction.has_written(key)) return false;
        return statement.changed.contains(key) ||
               (!statement.writer.has_nested_statements() && !statement.view.get(key));
    }
    void finish_row(dynamic_context& context, chunk_builder& out) {
        ++context.shared.changed_rows;
        out.next_row();
    }

    /// DO UPDATE on the row in the way. False where its WHERE says no. The row in `out` borrows from `memory`.
    bool resolve(dynamic_context& context, table_writer::conflict const& rival, row_copy const& proposed,
                 chunk_builder& out, storage::key_set& touched, arena& memory) {
        if (touched.contains(rival.row_key) || is_written_by_other_part(context.shared, rival.row_key)) {
            throw error(errc::cardinality_violation, "ON CONFLICT DO UPDATE command cannot affect row a second time")
                .with_hint(
                    "Ensure that no rows proposed for insertion within the same command have duplicate constrained "
                    "values.");
        }
        table_writer& writer = context.shared.writer;
        auto stored = writer.transaction().latest(rival.row_key);
        if (!stored) throw error(errc::serialization_failure, "could not serialize access due to concurrent delete");
        std::optional<partition_writer> partitions;
        if (layout->table->is_partitioned()) partitions.emplace(writer, layout->table->id);
        std::string_view bytes = memory.copy(*stored);
        if (partitions) bytes = memory.copy(partitions->in_root_format(rival.row_key, bytes));
        row_copy before;
        layout->decode(bytes, before.values, before.nulls);

        std::size_t width = rules.types.size();
        chunk one;
        one.count = 1;
        for (std::size_t c = 0; c < width; ++c)
            one.columns.push_back({&before.values[c], &before.nulls[c], 0, rules.types[c]});
        for (std::size_t c = 0; c < width; ++c) {
            one.columns.push_back({&proposed.values[c], &proposed.nulls[c], 0, rules.types[c]});
        }
        chunk judged = one;
        conflict.filter.narrow(context, judged);
        if (judged.count == 0) return false;
        rules.guards.require(context, guard_phase::old_row, *layout->table, before.reference());
        try {
            conflict.values.prepare(context, one);
        } catch (documents::upsert_mismatch const&) {
            sql_transaction const& transaction = writer.transaction();
            if (transaction.level() == mvcc::isolation::read_committed &&
                transaction.has_changed_since(context.shared.view, rival.row_key))
                throw mvcc::statement_restart();
            throw;
        }
        auto cells = conflict.values.get(0);
        for (std::size_t c = 0; c < width; ++c) {
            nullable_datum kept;
            kept.value = before.values[c];
            kept.null = before.nulls[c] != 0;
            out.put(c, kept);
        }
        for (std::size_t k = 0; k < conflict.assigned.size(); ++k) out.put(conflict.assigned[k], cells[k]);
        row_copy after;
        if (!passes_triggers(context, *layout, rival.row_key, &before, after, out, 0)) {
            // A trigger of the other partition has stopped a move after the row left its own.
            if (partitions && !writer.transaction().latest(rival.row_key))
                throw error(errc::feature_not_supported, "invalid ON UPDATE specification");
            return false;
        }
        rules.apply(context, *layout, out, 0, guard_phase::updated_row, {}, before.reference());
        if (writer.has_nested_statements() && writer.transaction().latest(rival.row_key) != stored)
            throw changed_by_routine("updated");
        after.take(out, 0, width);
        if (partitions) partitions->refuse_move(rival.row_key, after.reference());
        touched.insert(writer.update(*layout, rival.row_key, before.reference(), after.reference()), context.spill());
        rules.guards.require(context, guard_phase::written_row, *layout->table, after.reference());
        if (writer.surroundings().several_changes) context.shared.changed.insert(rival.row_key, context.spill());
        return true;
    }
};

/// What happens when a statement meets a row that it has changed already.
enum class repeated_row : std::uint8_t {
    impossible,  ///< The plan meets each row once, so the keys are not recorded.
    skipped,     ///< UPDATE and DELETE pass over it.
    refused      ///< MERGE throws `cardinality_violation`.
};

inline bool is_first_change(dynamic_context& context, std::string_view key, repeated_row repeats) {
    if (repeats == repeated_row::impossible || context.shared.changed.insert(key, context.spill())) return true;
    if (repeats == repeated_row::skipped) return false;
    throw error(errc::cardinality_violation, "MERGE command cannot affect row a second time")
        .with_hint("Ensure that not more than one source row matches any one target row.");
}

/// `offset` is where the target's columns begin in the child's chunks, its row key right after them.
struct update_rows {
    any_operator child;
    std::shared_ptr<schema::table_layout const> layout;
    std::size_t offset;
    std::vector<std::size_t> assigned;
    expression_row values;  ///< over the child's columns
    row_rules rules;
    std::vector<sql_type> types;  ///< of the child's columns
    row_recheck recheck;
    repeated_row repeats = repeated_row::skipped;
    bool moves_rows = false;                         ///< It assigns to the primary key, or the table is partitioned.
    std::shared_ptr<worst_case const> reservable{};  ///< null unless it only adds to reservable columns
    new_rows built{};
    row_copy before{}, after{};

    template <class Sink>
    flow_signal run(dynamic_context& context, Sink&& sink) {
        std::optional<chunk_builder> whole;
        auto& done = context.shared.changed;
        bool const reserves = reservable && context.shared.reservations && may_reserve(context.shared.writer, *layout);
        row_claim claim(context, recheck, "updated");
        std::vector<nullable_datum> saved;  // the new values of a chunk's rows, once `values` was used for a newer row
        flow_signal const answer = child.run(context, [&](chunk& unit) {
            values.prepare(context, unit);
            saved.clear();
            if (claim.takes_batches()) rehearse(context.shared.writer, unit);
            chunk_builder& out = built.room_for(unit, types, whole);
            for (std::size_t i = 0; i < unit.count; ++i) {
                chunk_row const row{&unit, unit.row(i)};
                if (!is_first_change(context, key_of(row), repeats)) continue;
                stage(row, saved.empty() ? values.get(row.number) : std::span(saved).subspan(i * values.size()), out);
                rules.guards.require(context, guard_phase::old_row, *layout->table, before.reference());
                bool is_checked = false;
                if (!(reserves ? reserve_row(context, claim, row, out)
                               : write_directly(context, claim, row, out, is_checked))) {
                    std::optional<chunk_row> const newest = claim.take(row);
                    if (!newest) {
                        done.erase(key_of(row));
                        continue;
                    }
                    if (newest->rows != &unit) {
                        if (saved.empty()) save_values(unit, saved);
                        values.prepare(context, *newest->rows);
                        stage(*newest, values.get(0), out);
                        is_checked = false;
                    }
                    if (!write(context, *newest, out, is_checked)) continue;
                }
                rules.guards.require(context, guard_phase::written_row, *layout->table, after.reference());
                ++context.shared.changed_rows;
                out.next_row();
            }
            return out.size() == 0 ? flow_signal::more : sink(out.take());
        });
        claim.finish();
        return answer;
    }

private:
    std::string_view key_of(chunk_row row) const { return row.at(offset + rules.types.size()).value.t; }

    /// Puts the old row into `before`, and the new one at the current place of `out`.
    void stage(chunk_row row, std::span<nullable_datum const> cells, chunk_builder& out) {
        before.take(*row.rows, row.number, offset, rules.types.size());
        for (std::size_t c = 0; c < types.size(); ++c) out.put(c, row.at(c));
        for (std::size_t k = 0; k < assigned.size(); ++k) out.put(offset + assigned[k], cells[k]);
    }

    void save_values(chunk const& unit, std::vector<nullable_datum>& saved) {
        for (std::size_t i = 0; i < unit.count; ++i) {
            auto const cells = values.get(unit.row(i));
            saved.insert(saved.end(), cells.begin(), cells.end());
        }
    }

    /// Returns false if the row has to be locked first.
    bool reserve_row(dynamic_context& context, row_claim const& claim, chunk_row row, chunk_builder& out) {
        if (!claim.is_on_snapshot() && !context.shared.writer.has_nested_statements()) return false;
        after.take(out, offset, rules.types.size());
        return reserve(*context.shared.reservations, context.shared.writer, context.call, *reservable, key_of(row),
                       before.reference(), after.reference());
    }

    /// Returns false if the row has to be claimed first. As in PostgreSQL, constraints are checked before the statement waits for
    /// the row, unless triggers may still change it.
    bool write_directly(dynamic_context& context, row_claim const& claim, chunk_row row, chunk_builder& out,
                        bool& is_checked) {
        if (!layout->table->triggers.empty()) return false;
        rules.apply(context, *layout, out, offset, guard_phase::updated_row, key_of(row), before.reference());
        is_checked = true;
        // A row that this statement has moved may have the key of a later one that others have deleted.
        if (moves_rows || !claim.can_write_directly()) return false;
        after.take(out, offset, rules.types.size());
        bool is_outdated = false;
        context.shared.writer.update(*layout, key_of(row), before.reference(), after.reference(), &is_outdated);
        return !is_outdated;
    }

    /// Writes a row that was claimed. Returns false if a trigger skips it.
    bool write(dynamic_context& context, chunk_row row, chunk_builder& out, bool is_checked) {
        if (!passes_triggers(context, *layout, key_of(row), &before, after, out, offset)) return false;
        if (!is_checked)
            rules.apply(context, *layout, out, offset, guard_phase::updated_row, key_of(row), before.reference());
        after.take(out, offset, rules.types.size());
        std::string_view const key =
            context.shared.writer.update(*layout, key_of(row), before.reference(), after.reference());
        // `tableoid` is read from the key.
        if (layout->table->is_partitioned()) out.put(offset + rules.types.size(), datum{context.call.memory.copy(key)});
        return true;
    }

    [[gnu::noinline]] void rehearse(table_writer const& real, chunk const& unit) {
        std::size_t const width = rules.types.size();
        rehearse_changes(real, *layout, unit.count, [&](table_writer& writer, std::size_t i) {
            before.take(unit, unit.row(i), offset, width);
            after = before;
            auto const cells = values.get(unit.row(i));
            for (std::size_t k = 0; k < assigned.size(); ++k) after.put(assigned[k], cells[k]);
            writer.update(*layout, unit.at(offset + width, unit.row(i)).value.t, before.reference(), after.reference());
        });
    }
};

struct erase_rows {
    any_operator child;
    std::shared_ptr<schema::table_layout const> layout;
    std::size_t offset;
    row_recheck recheck;
    repeated_row repeats = repeated_row::skipped;
    row_guards guards{};
    row_copy before{};

    template <class Sink>
    flow_signal run(dynamic_context& context, Sink&& sink) {
        std::size_t const width = layout->rows.size();
        table_writer& writer = context.shared.writer;
        auto& done = context.shared.changed;
        row_claim claim(context, recheck, "deleted");
        auto const erase = [&](chunk_row row) -> std::optional<chunk_row> {
            std::string_view const key = row.at(offset + width).value.t;
            if (!is_first_change(context, key, repeats)) return std::nullopt;
            if (!guards.empty()) {
                before.take(*row.rows, row.number, offset, width);
                guards.require(context, guard_phase::old_row, *layout->table, before.reference());
            }
            trigger_events* const events = writer.triggers_of(*layout);
            if (events == nullptr && claim.can_write_directly()) {
                before.take(*row.rows, row.number, offset, width);
                if (writer.try_erase(*layout, key, before.reference())) {
                    ++context.shared.changed_rows;
                    return row;
                }
            }
            std::optional<chunk_row> const newest = claim.take(row);
            if (!newest) {
                done.erase(key);
                return std::nullopt;
            }
            std::string_view const newest_key = newest->at(offset + width).value.t;
            before.take(*newest->rows, newest->number, offset, width);
            schema::row_reference const old_row = before.reference();
            if (events && !writer.before_row(*layout, newest_key, &old_row, nullptr)) return std::nullopt;
            writer.erase(*layout, newest_key, old_row);
            ++context.shared.changed_rows;
            return newest;
        };
        claimed_rows passed;
        flow_signal const answer = child.run(context, [&](chunk& unit) {
            if (claim.takes_batches()) {
                rehearse_changes(writer, *layout, unit.count, [&](table_writer& trial, std::size_t i) {
                    before.take(unit, unit.row(i), offset, width);
                    trial.erase(*layout, unit.at(offset + width, unit.row(i)).value.t, before.reference());
                });
            }
            return passed.pass(unit, recheck, false, erase, sink);
        });
        claim.finish();
        return answer;
    }
};

}  // namespace phantomdb::exec
