/// @file Defines `table_writer`: how rows get into tables and out of them, with everything that hangs on them.
///
/// A change of a row
///   1. refuses nulls where there must be none;
///   2. locks what must not move: the row itself, and the keys that must stay unique;
///   3. writes the row and the entries of every index in which they changed, and the change to the table's feed if it has one;
///   4. looks at foreign keys: a reference whose target is there, and stays, passes at once, the rest waits for the end of the statement
///      (or of the transaction, where deferred), since later changes may still put things right;
///   5. at the end of the statement carries out ON DELETE and ON UPDATE actions and checks what waits.
/// CHECK conditions and generated columns are expressions, and belong to who makes the row; for rows that actions change,
/// the writer asks for them.
#pragma once

#include <phantomdb/schema/catalog.hpp>
#include <phantomdb/schema/table_layout.hpp>
#include <phantomdb/table/constraints/check_queue.hpp>
#include <phantomdb/table/constraints/constraint_checks.hpp>
#include <phantomdb/table/index/index_method.hpp>
#include <phantomdb/table/large_values.hpp>
#include <phantomdb/table/partition_writer.hpp>
#include <phantomdb/table/relation_usage.hpp>
#include <phantomdb/table/remote_counters.hpp>
#include <phantomdb/table/request_meter.hpp>
#include <phantomdb/table/row_numbers.hpp>
#include <phantomdb/table/trigger_events.hpp>
#include <phantomdb/table/writer_surroundings.hpp>
#include <phantomdb/value/format_settings.hpp>

#include <boost/unordered/unordered_flat_set.hpp>

#include <functional>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::exec {

/// Writes rows for one statement. Not thread-safe. Call `finish` at the end of the statement. When anything throws, the
/// statement's writes must be undone (`transaction.rollback_to`).
class table_writer {
public:
    explicit table_writer(writer_surroundings with) : with_(std::move(with)) {}

    /// Adds a row; gives its key, borrowed until the next call. 23502, 23505.
    std::string_view insert(schema::table_layout const& layout, schema::row_reference row) {
        return layout.in_partition_tree ? insert_in_tree(layout, row) : insert_stored(layout, row);
    }
    /// Does the same in a table that stores rows, without testing the bounds of a partition.
    std::string_view insert_stored(schema::table_layout const& layout, schema::row_reference row) {
        request_meter const meter;
        refuse_nulls(layout, row);
        make_row_key(layout, row);
        bool locks = !is_exclusive(layout);
        if (!layout.is_numbered()) {
            if (locks) with_.transaction.lock(row_key_);
            if (!claim_row_key(layout, locks, {})) refuse_duplicate(layout, 0, row, row_key_);
            if (layout.table->indexes[0].documents_by_bytes) refuse_equal_document(layout, 0, row, {});
        }
        for (std::size_t i = 0; i < layout.indexes.size(); ++i) {
            if (!layout.indexes[i].primary) add_entry(layout, i, row, locks);
        }
        row_bytes_.clear();
        layout.rows.encode(row_bytes_, row.values, row.nulls);
        if (layout.table->feed.is_on()) record(layout, {}, row_bytes_);
        put(row_key_, row_bytes_.size() > most_inline_value_bytes ? split(layout, row, nullptr) : row_bytes_);
        for (auto const& key : layout.table->foreign_keys)
            check_reference(layout, key, row, row_key_, with_.several_changes);
        if (with_.usage) ++counted(layout, meter).inserted;
        if (auto* const events = triggers_of(layout)) events->after_row(layout, nullptr, &row, turn());
        return row_key_;
    }

    /// A row that keeps this one from being inserted: its key, by unique index `index` (none: by any). Locks the unique keys
    /// it looked at, so that the answer stays true. For INSERT … ON CONFLICT.
    struct conflict {
        std::string row_key;
        std::size_t index = 0;
    };
    std::optional<conflict> find_conflict(schema::table_layout const& layout, schema::row_reference row,
                                          std::optional<std::size_t> index = std::nullopt);

    /// Changes the row under `key` from `before` to `after`; gives its key now. Locks it first: may throw statement_restart.
    /// Where there is an `is_outdated`, it may set that instead, and change nothing.
    std::string_view update(schema::table_layout const& layout, std::string_view key, schema::row_reference before,
                            schema::row_reference after, bool* is_outdated = nullptr) {
        return layout.in_partition_tree ? update_in_tree(layout, key, before, after, is_outdated)
                                        : update_stored(layout, key, before, after, is_outdated);
    }
    std::string_view update_stored(schema::table_layout const& layout, std::string_view key,
                                   schema::row_reference before, schema::row_reference after, bool* is_outdated);

    /// The row that was inserted or updated last, with all its values; until the next call.
    std::string_view written_row() const { return row_bytes_; }

    /// Removes the row under `key`. Locks it first: may throw statement_restart.
    void erase(schema::table_layout const& layout, std::string_view key, schema::row_reference before) {
        if (!try_erase(layout, key, before)) throw mvcc::statement_restart();
    }
    /// The same, but it returns false and changes nothing in the place of throwing statement_restart.
    bool try_erase(schema::table_layout const& layout, std::string_view key, schema::row_reference before);

    /// Adds the entry of a new index for a row that is there; gives its size. 23505.
    std::size_t add_index_entry(schema::table_layout const& layout, std::size_t index, std::string_view row_key,
                                schema::row_reference row);

    /// Undoes `add_index_entry`.
    void remove_index_entry(schema::table_layout const& layout, std::size_t index, keyed_row const& row);

    /// Throws `exclusion_violation` if the index is a new exclusion constraint, and has an entry that conflicts with the row.
    void validate_exclusion(schema::table_layout const& layout, std::size_t i, keyed_row const& row);

    /// The end of the statement: actions, and the checks that do not wait for the commit. 23503.
    void finish() {
        for (;;) {
            if (with_.triggers) with_.triggers->fire(checks_run_);
            if (now_.empty()) return;
            ++checks_run_;
            run(now_.pop());
        }
    }

    /// Runs the checks that waited for the commit. 23503.
    void run_deferred();

    /// Runs the waiting checks of keys that are not deferred any more, after SET CONSTRAINTS … IMMEDIATE. 23503.
    void run_undeferred();

    /// Runs the waiting checks that `is_due` selects. Throws `foreign_key_violation` or `unique_violation`.
    template <class Predicate>
    void run_early(Predicate const& is_due) {
        with_.checks.take(is_due, [&](pending_check const& check) {
            run(check);
            finish();
        });
    }

    /// Checks that a row's foreign key has its target; for a constraint that is added to a table with rows.
    void require_reference(schema::table_layout const& layout, schema::foreign_key_descriptor const& key,
                           schema::row_reference row) {
        if (!has_reference(layout, key, row)) throw_no_target(layout, key, row);
    }
    /// The same, but it returns false where that one throws 23503.
    bool has_reference(schema::table_layout const& layout, schema::foreign_key_descriptor const& key,
                       schema::row_reference row) {
        return has_target(layout, key, row, mvcc::lock_wait::block);
    }

    /// Null where the table has no triggers to fire. 0A000 where it has some and this writer cannot fire them.
    trigger_events* triggers_of(schema::table_layout const& layout) const {
        if (layout.table->triggers.empty()) return nullptr;
        if (!with_.triggers) refuse_triggers(*layout.table);
        return with_.triggers;
    }
    /// Calls `trigger_events::before_row` for the table that stores the row. `triggers_of` must not be null.
    bool before_row(schema::table_layout const& layout, std::string_view key, schema::row_reference const* before,
                    proposed_row const* after) {
        if (!layout.table->is_partitioned()) return with_.triggers->before_row(layout, key, before, after);
        return partition_writer(*this, layout.table->id).before_row(key, before, after);
    }
    bool has_nested_statements() const { return with_.triggers && with_.triggers->has_nested_statements(); }
    /// The place of what is queued now among the checks of the statement.
    std::size_t turn() const { return checks_run_ + now_.size(); }

    sql_transaction& transaction() const { return with_.transaction; }
    writer_surroundings const& surroundings() const { return with_; }
    format_settings const& settings() const { return with_.settings; }

private:
    bool is_exclusive(schema::table_layout const& layout) const {
        // It is `lock_row` that settles a reservation.
        return with_.exclusive && with_.exclusive->contains(layout.table->id) &&
               (layout.table->reservable.empty() || !with_.transaction.has_late_writes());
    }

    /// Before the row under `old_key` is written; an insert has none.
    void record(schema::table_layout const& layout, std::string_view old_key, std::string_view after);

    /// Where changes of the table are counted, with what looking at its keys came to.
    relation_usage& counted(schema::table_layout const& layout, request_meter const& meter) {
        relation_usage& here = counted_.of(*with_.usage, layout.table->id);
        meter.add_to(here);
        return here;
    }

    [[noreturn]] void refuse_duplicate(schema::table_layout const& layout, std::size_t index, schema::row_reference row,
                                       std::string_view key) const;

    void enqueue(pending_check check, bool until_commit);

    bool is_there(std::string_view key) const { return with_.transaction.latest(key, true).has_value(); }

    /// Returns false if `row_key_` is taken. Even without row locks, the cursors of other sessions need the notices.
    /// TRUNCATE and table rewrites leave one notice for the whole table instead of one for each new row.
    bool claim_row_key(schema::table_layout const& layout, bool locks, std::string_view old_key) {
        if (!with_.transaction.claim_row_key(row_key_, old_key, locks)) return false;
        if (!with_.transaction.would_reuse(row_key_)) [[likely]]
            return true;
        // A search index counts rows without reading them, and its postings cannot carry a mark.
        if (std::ranges::any_of(layout.table->indexes, &schema::index_descriptor::is_search)) mvcc::refuse_reused_key();
        has_reused_row_key_ = true;
        return true;
    }

    /// The entries of a row whose key is reused can equal those of the old row, even in an index that is not unique.
    [[gnu::always_inline]] void put(std::string_view key, std::string_view bytes, bool is_claimed = false) const {
        if ((is_claimed || has_reused_row_key_) && with_.transaction.would_reuse(key)) [[unlikely]]
            with_.transaction.put_reused(key, bytes);
        else with_.transaction.put(key, bytes);
    }

    /// Stores the large values of the row that has `row_key_` and `row_bytes_`, and returns the rest.
    [[gnu::noinline]] std::string_view split(schema::table_layout const& layout, schema::row_reference row,
                                             schema::row_reference const* before);

    void erase_row(schema::table_layout const& layout, std::string_view key, schema::row_reference row) const;

    void refuse_nulls(schema::table_layout const& layout, schema::row_reference row, std::string_view key = {}) const {
        auto const& columns = layout.table->columns;
        for (std::size_t i = 0; i < columns.size(); ++i) {
            if (row.nulls[i] != 0 && columns[i].not_null && !columns[i].dropped) {
                refuse_null(layout, i, row, key);
            }
        }
    }

    [[gnu::noinline, gnu::cold]] void refuse_null(schema::table_layout const& layout, std::size_t column,
                                                  schema::row_reference row, std::string_view key) const;

    void make_row_key(schema::table_layout const& layout, schema::row_reference row) {
        if (!layout.is_numbered()) {
            row_key_.clear();
            schema::append_id(row_key_, layout.table->id);
            schema::append_columns(row_key_, layout.row_key, row);
            return;
        }
        if (auto* const groups = with_.transaction.groups()) [[unlikely]] {
            row_key_ = schema::numbered_row_key(layout.table->id, groups->next_row_number());
            return;
        }
        if (auto* const remote = remote_counters::of(with_.transaction)) [[unlikely]] {
            row_key_ = schema::numbered_row_key(layout.table->id,
                                                remote->next_row_number(with_.transaction, layout.table->id));
            return;
        }
        if (numbered_ != layout.table->id) {
            counter_ = with_.numbers.of(with_.transaction, layout.table->id);
            numbered_ = layout.table->id;
        }
        row_key_ = schema::numbered_row_key(layout.table->id, counter_->fetch_add(1, std::memory_order_relaxed));
    }

    bool admit(schema::table_layout const& layout, std::size_t i, schema::row_reference& row) const {
        return with_.layouts.indexed.admit(layout, layout.indexes[i], row);
    }

    /// Leaves `key` empty where the row has no entry.
    void make_entry_key(std::string& key, schema::table_layout const& layout, std::size_t i, schema::row_reference row,
                        std::string_view row_key) const {
        if (admit(layout, i, row)) schema::make_entry_key(key, layout.indexes[i], row, row_key);
        else key.clear();
    }

    void add_entry(schema::table_layout const& layout, std::size_t i, schema::row_reference row, bool locks) {
        auto const& index = layout.indexes[i];
        if (index.has_method()) return static_cast<void>(change_by_method(layout, i, {}, {row_key_, row}, locks));
        if (layout.table->indexes[i].documents_by_bytes) refuse_equal_document(layout, i, row, {});
        if (!admit(layout, i, row)) return;
        schema::make_entry_key(entry_key_, index, row, row_key_);
        if (index.checked_apart) check_deferrable(layout, i, row);
        bool const is_unique = !schema::needs_row_key(index, row);
        if (is_unique) {
            if (locks) with_.transaction.lock(entry_key_);
            if (is_there(entry_key_)) refuse_duplicate(layout, i, row, entry_key_);
        }
        put_entry(index, row, is_unique);
    }

    /// Writes the entry `entry_key_` of the row `row_key_`, and returns the size of its value.
    [[gnu::always_inline]] std::size_t put_entry(schema::table_layout::index const& index, schema::row_reference row,
                                                 bool is_claimed = false) {
        if (index.stores_columns()) [[unlikely]]
            return put_entry_with_columns(index, row, is_claimed);
        put(entry_key_, std::string_view(row_key_).substr(schema::id_bytes), is_claimed);
        return row_key_.size() - schema::id_bytes;
    }
    [[gnu::noinline]] std::size_t put_entry_with_columns(schema::table_layout::index const& index,
                                                         schema::row_reference row, bool is_claimed);

    bool changes_value(schema::table_layout::index const& index, schema::row_reference before,
                       schema::row_reference after) const;

    void rewrite_entry(schema::table_layout const& layout, std::size_t i, schema::row_reference row);

    void remove_entry(schema::table_layout const& layout, std::size_t i, schema::row_reference row,
                      std::string_view row_key, bool locks);

    /// Whether a column's key bytes differ between two rows of the table.
    static bool differs(schema::table_layout const& layout, std::vector<std::int16_t> const& columns,
                        schema::row_reference before, schema::row_reference after);

    /// Throws `unique_violation` if a row other than that of `own_key` has an equal key. Defined in older_document_keys.ipp.
    void refuse_equal_document(schema::table_layout const& layout, std::size_t i, schema::row_reference row,
                               std::string_view own_key);

    // --- indexes with an `index_method`, in writer_methods.ipp
    /// A row with an empty key is absent. Returns the bytes added.
    std::size_t change_by_method(schema::table_layout const& layout, std::size_t i, keyed_row const& before,
                                 keyed_row const& after, bool locks);
    /// Does the same without checking an exclusion constraint.
    std::size_t write_by_method(schema::table_layout const& layout, std::size_t i, keyed_row const& before,
                                keyed_row const& after, bool locks);
    std::optional<std::string> conflict_by_method(schema::table_layout const& layout, std::size_t i,
                                                  schema::row_reference row);

    // --- deferrable unique keys, in deferrable_keys.ipp
    /// The value of an entry that begins with `key`, after `skipped` of them, in the newest state.
    std::optional<std::string> entry_with(std::string const& key, std::size_t skipped) const;
    /// Before an entry is added: queues a check unless its value is certainly free.
    void check_deferrable(schema::table_layout const& layout, std::size_t i, schema::row_reference row);
    /// Null for a check of a foreign key, and once the index is dropped.
    schema::index_descriptor const* index_of(pending_check const& check) const;
    void run_unique(pending_check const& check, schema::table_layout const& layout);

    // --- exclusion constraints, in exclusion.ipp
    /// The row of `row_key_` is admitted, and has no entry yet. Entries of `old_key` are its own.
    void check_exclusion(schema::table_layout const& layout, std::size_t i, schema::row_reference row,
                         std::string_view old_key);
    void check_exclusion_change(schema::table_layout const& layout, std::size_t i, keyed_row const& before,
                                keyed_row const& after);
    /// Throws `object_not_in_prerequisite_state` for any deferrable index.
    std::optional<std::string> conflict_by_exclusion(schema::table_layout const& layout, std::size_t i,
                                                     schema::row_reference row);
    void run_exclusion(pending_check const& check, schema::table_layout const& layout);

    // --- partitions, in partition_writer.ipp and partition_references.ipp
    friend class partition_writer;
    std::string_view insert_in_tree(schema::table_layout const& layout, schema::row_reference row);
    std::string_view update_in_tree(schema::table_layout const& layout, std::string_view key,
                                    schema::row_reference before, schema::row_reference after, bool* is_outdated);
    std::optional<conflict> conflict_in_partitions(schema::table_layout const& layout, schema::row_reference row,
                                                   std::optional<std::size_t> index);
    /// Returns a foreign key to a partitioned table as one to the leaf that would hold the row's target.
    std::optional<schema::foreign_key_descriptor> key_to_leaf(schema::table_layout const& child,
                                                              schema::foreign_key_descriptor const& key,
                                                              schema::row_reference row) const;
    void note_ancestor_change(schema::table_layout const& partition, schema::row_reference before,
                              schema::row_reference const* after);
    std::vector<std::pair<std::string, std::string>> referring_in_partitions(schema::table_layout const& child,
                                                                             schema::foreign_key_descriptor const& key,
                                                                             schema::table_layout const& parent,
                                                                             schema::row_reference parent_row,
                                                                             std::size_t most) const;

    // --- foreign keys, in references.ipp
    /// Locks the target. With `lock_wait::skip`, false also where that would have to wait.
    bool has_target(schema::table_layout const& layout, schema::foreign_key_descriptor const& key,
                    schema::row_reference row, mvcc::lock_wait wait);
    /// `later`: the statement may still remove the target, so a look at it says nothing before the end.
    void check_reference(schema::table_layout const& layout, schema::foreign_key_descriptor const& key,
                         schema::row_reference row, std::string_view row_key, bool later);
    bool is_deferred(pending_check const& check) const;
    void note_parent_change(schema::table_layout const& layout, schema::row_reference before,
                            schema::row_reference const* after);
    void run(pending_check const& check);
    void run_child(pending_check const& check, schema::table_layout const& child,
                   schema::foreign_key_descriptor const& key);
    void run_parent(pending_check const& check, schema::table_layout const& child,
                    schema::foreign_key_descriptor const& key);
    /// Rows of `child` that refer to a row of `parent`: (row key, stored row), at most `most`.
    std::vector<std::pair<std::string, std::string>> referring(schema::table_layout const& child,
                                                               schema::foreign_key_descriptor const& key,
                                                               schema::table_layout const& parent,
                                                               schema::row_reference parent_row,
                                                               std::size_t most) const;
    [[noreturn]] void throw_no_target(schema::table_layout const& child, schema::foreign_key_descriptor const& key,
                                      schema::row_reference row) const;
    [[noreturn]] void throw_still_referenced(schema::table_layout const& child,
                                             schema::foreign_key_descriptor const& key,
                                             schema::table_layout const& parent,
                                             schema::row_reference parent_row) const;
    std::shared_ptr<schema::table_layout const> layout_of(schema::object_id table) const;

    writer_surroundings with_;
    bool has_reused_row_key_ = false, is_moving_row_ = false;
    std::string row_key_, entry_key_, other_key_, row_bytes_;
    std::vector<bool> changed_;
    std::shared_ptr<row_numbers::counter> counter_;
    schema::object_id numbered_ = 0, trimmed_ = 0;
    usage_slot counted_;
    std::unique_ptr<large_value_writer> large_;
    check_queue now_;
    std::size_t checks_run_ = 0;
    boost::unordered_flat_set<std::string> seen_targets_;  // keys found and locked by this statement
};

}  // namespace phantomdb::exec
