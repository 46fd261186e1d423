#pragma once

#include <phantomdb/instance/directory_engine.hpp>
#include <phantomdb/instance/sagas/board.hpp>
#include <phantomdb/instance/transaction_context.hpp>
#include <phantomdb/storage/hybrid/routes.hpp>
#include <phantomdb/table/definition_locks.hpp>
#include <phantomdb/table/index/unfinished_indexes.hpp>
#include <phantomdb/table/remote_counters.hpp>
#include <phantomdb/table/table_locks.hpp>

#include <utility>

namespace phantomdb {

// ---- the catalog ----

exec::stored_catalog::shared transaction_context::take_newest_catalog() {
    // An open edit is a copy of the older catalog. Committing it would undo the DDL of other transactions.
    if (edit) throw exec::definitions_moved();
    return stored_.pair_with_snapshot(catalog, defined, [this] { transaction->refresh_snapshot(); });
}

void transaction_context::require_unchanged(schema::table_descriptor const& table) const {
    bool const is_own = defined.objects.contains({schema::record_kind::table, table.id});
    if (!is_own && stored_.current()->table(table.id).get() != &table) refuse_changed_table(table.name);
}

void transaction_context::refuse_changed_table(std::string const& name) {
    throw error(errc::serialization_failure, "could not serialize access due to concurrent schema changes")
        .with_detail("Table \"" + name + "\" was changed after this transaction took its snapshot.")
        .with_hint("Run the transaction again.");
}

// ---- table locks ----

bool transaction_context::add_written(schema::object_id table) {
    if (exclusive.contains(table)) return false;
    if (written_.empty()) defers_locks_ = !directory_.definitions_can_change.load();
    take_deferred_locks();
    if (!defers_locks_) transaction->lock(exec::table_lock_key(table), mvcc::lock_mode::key_share);
    written_.push_back(table);
    return !defers_locks_;
}

void transaction_context::take_deferred_locks() {
    if (!defers_locks_ || !directory_.definitions_can_change.load()) return;
    std::set<schema::object_id> const tables(written_.begin(), written_.end());
    for (schema::object_id const id : tables) transaction->lock(exec::table_lock_key(id), mvcc::lock_mode::key_share);
    defers_locks_ = false;
    if (!has_outdated_catalog()) return;
    for (schema::object_id const id : tables) {
        if (auto const table = catalog->table(id)) require_unchanged(*table);
    }
}

void transaction_context::lock_for_definition(schema::object_id table) {
    // DDL works on the rows as they are written, so the transaction's own reservations have to be in them.
    auto const settle = [&] { transaction->settle(storage::object_prefix(table)); };
    if (!exclusive.insert(table).second) return settle();
    try {
        transaction->lock(exec::concurrent_build_lock_key(table), mvcc::lock_mode::key_share);
        transaction->lock(exec::table_lock_key(table));
        settle();
        if (edit) transaction->lock(exec::object_lock_key(table));
    } catch (...) {
        exclusive.erase(table);
        throw;
    }
    // The transactions that held the lock have committed rows that must be seen, and perhaps DDL too.
    auto const refresh = [&] { transaction->refresh_snapshot(); };
    if (!edit) return refresh();
    if (stored_.pair_with_snapshot(nullptr, refresh)->version() != committed_catalog().version())
        throw exec::definitions_moved();
}

bool transaction_context::lock_at_once(schema::object_id table, bool for_definition) {
    return transaction->lock(exec::table_lock_key(table),
                             for_definition ? mvcc::lock_mode::update : mvcc::lock_mode::key_share,
                             mvcc::lock_wait::skip);
}

// ---- savepoints ----

transaction_context::savepoint transaction_context::make_savepoint() {
    return {transaction->savepoint(),
            catalog,
            defined,
            transaction->locks(),
            exclusive,
            written_.size(),
            new_sequences.size(),
            ensure_checks().said()};
}

void transaction_context::undo_to(savepoint const& where) {
    edit.reset();
    transaction->rollback_to(where.mark);
    checks->roll_back_to(where.constraints);
    undo_sequences(where.sequences_mark);
    catalog = where.catalog;
    defined = where.defined;
}

void transaction_context::release_locks_since(savepoint const& where, std::size_t least_kept) {
    transaction->release_locks_since(std::max(where.locks, least_kept));
    exclusive = where.exclusive;
    written_.resize(std::min(written_.size(), where.written_mark));
}

void transaction_context::undo_sequences(std::size_t mark) {
    for (; new_sequences.size() > mark; new_sequences.pop_back()) {
        if (transaction->is_remote()) exec::remote_counters::of(*transaction)->forget_own(new_sequences.back());
        else directory_.sequences->forget(new_sequences.back());
    }
}

// ---- the end ----

/// A remote transaction has nothing in this node's counters that a commit or a rollback would have to settle.
void transaction_context::leave_leaders_counters() noexcept {
    if (!transaction || !transaction->is_remote()) return;
    if (transaction->link()->attachment) exec::remote_counters::of(*transaction)->give_back_all();
    new_sequences.clear();
}

void transaction_context::write_sequences() {
    for (schema::object_id const id : new_sequences) {
        if (catalog->sequence(id)) exec::sequence_access{*directory_.sequences, *transaction}.make_durable(id);
    }
    leave_leaders_counters();
}

void transaction_context::commit() {
    auto const staged = transaction->stage();
    if (defers_locks_) {
        data_directory::engine::unlocked_commit const counted(directory_);
        if (!directory_.definitions_can_change.load()) return static_cast<void>(transaction->commit());
    }
    take_deferred_locks();
    if (defined) stored_.commit(*transaction, catalog, defined);
    else transaction->commit();
}

void transaction_context::publish_sequences() {
    for (schema::object_id const id : new_sequences) {
        if (catalog->sequence(id)) directory_.sequences->committed(id);
        else directory_.sequences->forget(id);
    }
    new_sequences.clear();
}

void transaction_context::rollback() {
    edit.reset();
    leave_leaders_counters();
    if (transaction && transaction->is_active()) transaction->rollback();
    for (schema::object_id const id : new_sequences) directory_.sequences->forget(id);
    new_sequences.clear();
    if (defined) catalog = defined.base;
}

void transaction_context::finish() {
    if (checks && !checks->are_new()) checks.reset();
    exclusive.clear();
    written_.clear();
    defined = {};
    if (std::exchange(changed_sagas, false)) directory_.saga_board->wake();
}

}  // namespace phantomdb
