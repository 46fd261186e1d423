/// @file Defines how `table_writer` updates and erases rows, and the rare steps of an insert.
#pragma once

#include <phantomdb/schema/entry_value.hpp>
#include <phantomdb/schema/target_index.hpp>
#include <phantomdb/table/constraints/row_errors.hpp>
#include <phantomdb/table/writer.hpp>

namespace phantomdb::exec {

std::optional<table_writer::conflict> table_writer::find_conflict(schema::table_layout const& layout,
                                                                  schema::row_reference row,
                                                                  std::optional<std::size_t> index) {
    if (layout.table->is_partitioned()) return conflict_in_partitions(layout, row, index);
    refuse_nulls(layout, row);
    for (std::size_t i = 0; i < layout.indexes.size(); ++i) {
        auto const& one = layout.indexes[i];
        if (index && *index != i) continue;
        if (one.checked_apart) {
            if (auto rival = conflict_by_exclusion(layout, i, row)) return conflict{*std::move(rival), i};
        }
        schema::row_reference keys = row;
        if (!one.unique || !admit(layout, i, keys)) continue;
        if (one.primary) {
            row_key_ = schema::row_key(layout, row);
            with_.transaction.lock(row_key_);
            if (is_there(row_key_)) return conflict{row_key_, i};
        } else if (one.has_method()) {
            if (auto rival = conflict_by_method(layout, i, row)) return conflict{*std::move(rival), i};
        } else if (!schema::needs_row_key(one, keys)) {
            schema::make_entry_key(entry_key_, one, keys, {});
            with_.transaction.lock(entry_key_);
            if (auto rest = with_.transaction.latest(entry_key_)) {
                std::string key;
                schema::append_id(key, layout.table->id);
                return conflict{key.append(schema::row_key_in(one, *rest)), i};
            }
        }
    }
    return std::nullopt;
}

std::string_view table_writer::update_stored(schema::table_layout const& layout, std::string_view key,
                                             schema::row_reference before, schema::row_reference after,
                                             bool* is_outdated) {
    request_meter const meter;
    refuse_nulls(layout, after, key);
    bool locks = !is_exclusive(layout);
    std::string const old_key(key);
    row_key_ = layout.is_numbered() ? old_key : schema::row_key(layout, after);
    bool moves = row_key_ != old_key;
    bool unique_changes = moves;
    changed_.assign(layout.indexes.size(), false);
    for (std::size_t i = 0; i < layout.indexes.size(); ++i) {
        auto const& index = layout.indexes[i];
        if (index.primary || index.has_method()) continue;
        make_entry_key(entry_key_, layout, i, before, old_key);
        make_entry_key(other_key_, layout, i, after, row_key_);
        changed_[i] = entry_key_ != other_key_;  // also right where one of the two, or both, have no entry
        unique_changes |= changed_[i] && schema::is_referable(*layout.table, layout.table->indexes[i]);
    }
    if (locks) {
        auto const mode = unique_changes ? mvcc::lock_mode::update : mvcc::lock_mode::no_key_update;
        if (is_outdated == nullptr) with_.transaction.lock_row(old_key, mode);
        else if (!with_.transaction.lock_unchanged_row(old_key, mode)) return *is_outdated = true, std::string_view();
        if (moves) with_.transaction.lock(row_key_);
    }
    if (moves && !claim_row_key(layout, locks, old_key)) refuse_duplicate(layout, 0, after, row_key_);
    if (moves && layout.table->indexes[0].documents_by_bytes) refuse_equal_document(layout, 0, after, old_key);
    for (std::size_t i = 0; i < layout.indexes.size(); ++i) {
        if (layout.indexes[i].has_method()) {
            change_by_method(layout, i, {old_key, before}, {row_key_, after}, locks);
            continue;
        }
        if (layout.indexes[i].primary || (!changed_[i] && !moves && !changes_value(layout.indexes[i], before, after)))
            continue;
        if (changed_[i]) remove_entry(layout, i, before, old_key, locks);
        if (changed_[i]) add_entry(layout, i, after, locks);
        else rewrite_entry(layout, i, after);
    }
    row_bytes_.clear();
    layout.rows.encode(row_bytes_, after.values, after.nulls);
    if (layout.table->feed.is_on()) record(layout, old_key, row_bytes_);
    if (moves) erase_row(layout, old_key, before);
    bool const is_large = row_bytes_.size() > most_inline_value_bytes || may_be_split(layout, before);
    put(row_key_, is_large ? split(layout, after, moves ? nullptr : &before) : row_bytes_);
    note_parent_change(layout, before, &after);  // its actions come first: they may change this very row
    for (auto const& reference : layout.table->foreign_keys) {
        if (!differs(layout, reference.columns, before, after)) {
            // A check that waits for this row will not find it under its old key.
            bool const may_wait = moves && ((reference.deferrable && with_.checks.has_waiting()) ||
                                            (with_.triggers && with_.triggers->is_nested()));
            if (may_wait) check_reference(layout, reference, after, row_key_, true);
            continue;
        }
        bool const is_own = reference.referenced_table == layout.table->id;  // and may get another key yet
        check_reference(layout, reference, after, row_key_,
                        is_own || with_.several_changes || layout.in_partition_tree);
    }
    if (with_.usage) ++counted(layout, meter).updated;
    if (auto* const events = triggers_of(layout)) events->after_row(layout, &before, &after, turn());
    return row_key_;
}

bool table_writer::try_erase(schema::table_layout const& layout, std::string_view key, schema::row_reference before) {
    if (layout.table->is_partitioned()) return partition_writer(*this, layout.table->id).try_erase(key, before);
    request_meter const meter;
    bool locks = !is_exclusive(layout);
    std::string const old_key(key);
    if (locks && !with_.transaction.lock_unchanged_row(old_key, mvcc::lock_mode::update)) return false;
    for (std::size_t i = 0; i < layout.indexes.size(); ++i) {
        if (!layout.indexes[i].primary) remove_entry(layout, i, before, old_key, locks);
    }
    if (layout.table->feed.is_on()) record(layout, old_key, {});
    erase_row(layout, old_key, before);
    note_parent_change(layout, before, nullptr);
    if (with_.usage) ++counted(layout, meter).deleted;
    if (auto* const events = triggers_of(layout)) events->after_row(layout, &before, nullptr, turn());
    return true;
}

std::size_t table_writer::add_index_entry(schema::table_layout const& layout, std::size_t index,
                                          std::string_view row_key, schema::row_reference row) {
    row_key_ = row_key;
    auto const& one = layout.indexes[index];
    if (layout.table->indexes[index].stands_for_primary) refuse_nulls(layout, row);
    if (one.checked_apart) validate_exclusion(layout, index, {row_key, row});
    if (one.has_method()) return write_by_method(layout, index, {}, {row_key_, row}, false);
    if (!admit(layout, index, row)) return 0;
    schema::make_entry_key(entry_key_, one, row, row_key_);
    auto const shared = schema::deferrable_key(one, row);
    if ((one.unique && is_there(entry_key_)) || (shared && entry_with(*shared, 0))) {
        schema::index_descriptor const& broken = layout.table->indexes[index];
        throw error(errc::unique_violation, "could not create unique index \"" + broken.name + "\"")
            .with_detail(duplicated_key_detail(*layout.table, broken, row, with_.settings))
            .on_table(layout.table->schema_name, layout.table->name)
            .on_constraint(broken.name);
    }
    return entry_key_.size() + schema::id_bytes + put_entry(one, row);
}

void table_writer::remove_index_entry(schema::table_layout const& layout, std::size_t index, keyed_row const& row) {
    remove_entry(layout, index, row.cells, row.key, false);
}

void table_writer::run_deferred() {
    while (with_.checks.has_waiting()) {
        run(with_.checks.pop());
        finish();
    }
}

void table_writer::run_undeferred() {
    run_early([&](pending_check const& check) { return !is_deferred(check); });
}

void table_writer::record(schema::table_layout const& layout, std::string_view old_key, std::string_view after) {
    if (std::exchange(trimmed_, layout.table->id) != layout.table->id) trim_feed(with_.transaction, *layout.table);
    std::string const before = old_key.empty() ? "" : with_.transaction.latest(old_key).value_or("");
    if (before.empty() && after.empty()) return;
    record_change(with_.transaction, layout, before, after, with_.source ? *with_.source : change_source());
}

void table_writer::refuse_duplicate(schema::table_layout const& layout, std::size_t index, schema::row_reference row,
                                    std::string_view key) const {
    with_.transaction.refuse_taken_since_read(key);
    throw_duplicate(*layout.table, index, row, with_.settings);
}

void table_writer::enqueue(pending_check check, bool until_commit) {
    if (until_commit) with_.checks.defer(check, with_.transaction.spill_account());
    else now_.push(std::move(check), with_.transaction.spill_account());
}

std::string_view table_writer::split(schema::table_layout const& layout, schema::row_reference row,
                                     schema::row_reference const* before) {
    if (with_.checks.is_rehearsal) return row_bytes_;
    if (large_ == nullptr) large_ = std::make_unique<large_value_writer>(with_.transaction);
    return large_->store(layout, row_key_, row, before);
}

void table_writer::erase_row(schema::table_layout const& layout, std::string_view key,
                             schema::row_reference row) const {
    if (may_be_split(layout, row) && !with_.checks.is_rehearsal) large_value_writer(with_.transaction).erase(key);
    with_.transaction.erase(key);
}

void table_writer::refuse_null(schema::table_layout const& layout, std::size_t column, schema::row_reference row,
                               std::string_view key) const {
    large_value_writer large(with_.transaction);
    throw_null_in(*layout.table, column, large.with_unread_values(layout, key, row), with_.settings);
}

std::size_t table_writer::put_entry_with_columns(schema::table_layout::index const& index, schema::row_reference row,
                                                 bool is_claimed) {
    std::string const bytes = schema::encode_entry_value(index, row, row_key_);
    put(entry_key_, bytes, is_claimed);
    return bytes.size();
}

bool table_writer::changes_value(schema::table_layout::index const& index, schema::row_reference before,
                                 schema::row_reference after) const {
    return index.stores_columns() &&
           schema::encode_entry_value(index, before, row_key_) != schema::encode_entry_value(index, after, row_key_);
}

void table_writer::rewrite_entry(schema::table_layout const& layout, std::size_t i, schema::row_reference row) {
    if (!admit(layout, i, row)) return;
    schema::make_entry_key(entry_key_, layout.indexes[i], row, row_key_);
    put_entry(layout.indexes[i], row);
}

void table_writer::remove_entry(schema::table_layout const& layout, std::size_t i, schema::row_reference row,
                                std::string_view row_key, bool locks) {
    auto const& index = layout.indexes[i];
    if (index.has_method()) return static_cast<void>(change_by_method(layout, i, {row_key, row}, {}, locks));
    if (!admit(layout, i, row)) return;
    schema::make_entry_key(entry_key_, index, row, row_key);
    if (locks && !schema::needs_row_key(index, row)) with_.transaction.lock(entry_key_);
    if (auto const shared = schema::deferrable_key(index, row); shared && locks) with_.transaction.lock(*shared);
    with_.transaction.erase(entry_key_);
}

bool table_writer::differs(schema::table_layout const& layout, std::vector<std::int16_t> const& columns,
                           schema::row_reference before, schema::row_reference after) {
    std::string a, b;
    for (std::int16_t column : columns) {
        auto at = static_cast<std::size_t>(column);
        type_id type = layout.table->columns[at].type.id;
        codec::append_key(a, type, before.at(at));
        codec::append_key(b, type, after.at(at));
    }
    return a != b;
}

std::shared_ptr<schema::table_layout const> table_writer::layout_of(schema::object_id table) const {
    auto described = with_.catalog.table(table);
    return described ? with_.layouts.of(described) : nullptr;
}

}  // namespace phantomdb::exec
