/// @file Defines `row_claim`, which locks the rows that a statement has found and deals with those that others have changed since.
///
/// Under READ COMMITTED a statement reads one snapshot from start to end. For each row that it changes or locks:
///   1. It takes the row's lock, and waits if necessary.
///   2. If another transaction has changed the row since the snapshot, it follows the row to its newest version
///      (mvcc/row_history.hpp). A deleted row is skipped.
///   3. It tests its predicates on that version (exec/vector/operators/row_recheck.hpp), and goes on with it if they hold.
/// Where step 2 or 3 has no answer, the operator locks the rest of its input and throws `statement_restart`. The session then undoes
/// the whole statement and runs it on a new snapshot. The locks stay, so these rows cannot cause another restart.
#pragma once

#include <phantomdb/exec/flow.hpp>
#include <phantomdb/exec/vector/dynamic_context.hpp>
#include <phantomdb/exec/vector/operators/row_recheck.hpp>
#include <phantomdb/mvcc/options.hpp>
#include <phantomdb/table/lock_batches.hpp>
#include <phantomdb/table/writer.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::exec {

/// Lives for one run of an operator.
class row_claim {
public:
    /// `verb` is "updated" or "deleted", and null for an operator that only locks. `reads_all` is false if the operator may be stopped
    /// before the end of its input; it then restarts at once.
    row_claim(dynamic_context& context, row_recheck& recheck, char const* verb, bool reads_all = true)
        : row_claim(context, context.shared.transaction, recheck, verb, reads_all) {}
    /// For a cursor, whose transaction may have moved since its plan started.
    row_claim(dynamic_context& context, sql_transaction& transaction, row_recheck& recheck, char const* verb,
              bool reads_all)
        : context_(context), transaction_(transaction), recheck_(recheck), verb_(verb), reads_all_(reads_all) {}

    /// Whether the locks of the next rows are to be taken together beforehand: table/lock_batches.hpp.
    bool takes_batches() const { return takes_locks_in_batches(transaction_); }

    /// Whether the transaction still has the statement's snapshot. `take` and the statements of routines advance it.
    bool is_on_snapshot() const { return !restarts_ && transaction_.snapshot_state() == context_.shared.view.state(); }
    /// Whether `table_writer` notices by itself that a row is no longer as the statement has read it, which saves a call of `take`.
    bool can_write_directly() const {
        table_writer const& writer = context_.shared.writer;
        return is_on_snapshot() && !writer.surroundings().several_changes && !writer.has_nested_statements();
    }

    /// Locks an input row. Returns that row, or its newest version in a chunk of its own, or nothing if it is to be skipped.
    /// Throws `triggered_data_change_violation` if a routine of this statement has changed a row that the operator is to change.
    std::optional<chunk_row> take(chunk_row row) {
        bool is_replaced = false;
        for (claimed_table const& table : recheck_.tables) {
            nullable_datum const key = row.at(table.key_position);
            if (key.null) continue;
            version const state = lock(table, key.value.t);
            if (state == version::skipped) return std::nullopt;
            if (state == version::as_read) continue;
            if (!std::exchange(is_replaced, true)) recheck_.begin(row);
            recheck_.replace(table, context_.call.memory.copy(newest_key_), context_.call.memory.copy(newest_row_));
        }
        if (restarts_) return std::nullopt;
        if (!is_replaced) return row;
        row_recheck::result const result = recheck_.test(context_, row);
        if (result == row_recheck::result::needs_restart) restart();
        if (result != row_recheck::result::matches) return std::nullopt;
        return chunk_row{&recheck_.row(), 0};
    }

    /// Must be called at the end of the input.
    void finish() const {
        if (restarts_) throw mvcc::statement_restart();
    }

private:
    enum class version : std::uint8_t { as_read, newer, skipped };

    version lock(claimed_table const& table, std::string_view key) {
        if (auto const& lock_table = context_.shared.writer.surroundings().lock_table;
            recheck_.has_partitions && lock_table)
            lock_table(*recheck_.layout_of(key).table);
        bool const is_reserved = transaction_.is_late(key);
        if (is_reserved || !is_exclusive(key)) {
            if (!transaction_.lock(key, table.mode, table.wait)) return version::skipped;
            if (restarts_) return version::as_read;
            bool const is_read_committed = transaction_.level() == mvcc::isolation::read_committed;
            if (is_read_committed && transaction_.has_changed_since(context_.shared.view, key))
                return is_reserved || !recheck_.compile_predicates ? restart() : follow(table, key);
            if (is_reserved || !is_read_committed) transaction_.lock_row(key, table.mode, table.wait);
        }
        if (verb_ != nullptr && context_.shared.writer.has_nested_statements()) {
            auto const seen = context_.shared.view.get(key);
            if (!seen || transaction_.latest(key) != *seen) throw changed_by_routine(verb_);
        }
        return version::as_read;
    }

    /// Finds and locks the newest version of the row that has `key` in the snapshot.
    version follow(claimed_table const& table, std::string_view key) {
        using outcome = mvcc::row_history::outcome;
        newest_key_ = key;
        for (;;) {
            std::string const locked = std::exchange(newest_key_, std::string(key));
            transaction_.refresh_snapshot();
            outcome const found = transaction_.follow_row(newest_key_, context_.shared.view.base());
            if (found == outcome::unknown) return restart();
            if (found == outcome::deleted) return version::skipped;
            if (newest_key_ == locked) break;
            if (storage::object_of(newest_key_) != storage::object_of(key)) {
                throw error(errc::serialization_failure,
                            "tuple to be locked was already moved to another partition due to concurrent update");
            }
            if (!transaction_.lock(newest_key_, table.mode, table.wait)) return version::skipped;
        }
        if (transaction_.has_written(newest_key_)) {  // by this very statement, as the row was not locked before it
            if (verb_ != nullptr && context_.shared.writer.has_nested_statements()) throw changed_by_routine(verb_);
            return version::skipped;
        }
        auto newest = transaction_.latest(newest_key_);
        if (!newest) return restart();
        newest_row_ = *std::move(newest);
        if (table.mode == mvcc::lock_mode::key_share && newest_key_ == key) {  // only a change of a key concerns it
            auto const seen = context_.shared.view.get(key);
            if (seen && !recheck_.differ_in_keys(key, *seen, newest_row_)) return version::as_read;
        }
        return version::newer;
    }

    bool is_exclusive(std::string_view key) const {
        auto const* const tables = context_.shared.writer.surroundings().exclusive;
        return verb_ != nullptr && tables != nullptr && tables->contains(storage::object_of(key));
    }

    version restart() {
        if (!reads_all_) throw mvcc::statement_restart();
        restarts_ = true;
        return version::skipped;
    }

    dynamic_context& context_;
    sql_transaction& transaction_;
    row_recheck& recheck_;
    char const* verb_;
    bool reads_all_;
    bool restarts_ = false;
    std::string newest_key_, newest_row_;
};

/// Passes on the claimed rows of a chunk in their order, with newer versions in the place of outdated ones.
class claimed_rows {
public:
    /// `take(row)` answers as `row_claim::take` does. With `one_by_one`, each row is passed on before the next one is taken.
    template <class Take, class Sink>
    flow_signal pass(chunk const& unit, row_recheck& recheck, bool one_by_one, Take const& take, Sink& sink) {
        auto const flush = [&] {
            if (selection_.empty()) return flow_signal::more;
            part_.columns = unit.columns;
            part_.selection = selection_.data();
            part_.count = selection_.size();
            flow_signal const signal = sink(part_);
            selection_.clear();
            return signal;
        };
        for (std::size_t i = 0; i < unit.count; ++i) {
            std::optional<chunk_row> const row = take(chunk_row{&unit, unit.row(i)});
            if (!row) continue;
            bool const is_newer = row->rows != &unit;
            if (!is_newer) selection_.push_back(static_cast<std::uint16_t>(row->number));
            if ((is_newer || one_by_one) && flush() == flow_signal::stop) return flow_signal::stop;
            if (is_newer && sink(recheck.row()) == flow_signal::stop) return flow_signal::stop;
        }
        return flush();
    }

private:
    std::vector<std::uint16_t> selection_;
    chunk part_;
};

}  // namespace phantomdb::exec
