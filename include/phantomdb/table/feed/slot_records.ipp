/// @file Reads slots, and maintains the history that lets them decode changes from before a schema change.
#pragma once

#include <phantomdb/codec/archive.hpp>
#include <phantomdb/schema/catalog_archive.hpp>
#include <phantomdb/schema/catalog_records.hpp>
#include <phantomdb/schema/temporary_schema.hpp>
#include <phantomdb/table/feed/slot_records.hpp>

#include <algorithm>
#include <set>

namespace phantomdb::exec {

std::map<std::string, slot_record> stored_slots(sql_view const& view) {
    std::map<std::string, slot_record> records;
    std::string const first = slot_key({});
    auto scan = view.scan(first, slot_key("\xff"));
    for (storage::slice entry; scan.next(entry);)
        records.emplace(entry.key.substr(first.size()), codec::unpack<slot_record>(entry.value));
    return records;
}

logical_lsn slot_horizon(sql_view const& view) {
    logical_lsn horizon = mvcc::unstamped;
    for (auto const& [name, slot] : stored_slots(view)) {
        if (!slot.is_lost) horizon = std::min(horizon, slot.confirmed);
    }
    return horizon;
}

void preserve_definition(sql_transaction& transaction, schema::catalog const& before, schema::catalog const& next,
                         schema::record_kind kind, schema::object_id id) {
    past_definition past{kind, id, 0, {}};
    if (kind == schema::record_kind::table) {
        auto const table = before.table(id);
        if (!table || schema::is_temporary(*table)) return;
        if (table->feed.keep_seconds == 0 && !table->is_partitioned()) return;
        past.database = before.schema(table->schema)->database;
    } else if (kind == schema::record_kind::type) {
        auto const type = before.type(id);
        if (!type) return;
        past.database = before.schema(type->schema)->database;
    } else if (kind == schema::record_kind::database && before.database(id) && next.database(id)) {
        past.database = id;
        past.record = codec::pack(before.database(id)->replication.publications);
        if (past.record == codec::pack(next.database(id)->replication.publications)) return;
    } else {
        return;
    }
    transaction.lock(slot_creation_lock(), mvcc::lock_mode::key_share);
    if (slot_horizon(transaction.latest_view()) == mvcc::unstamped) return;
    if (past.record.empty()) past.record = *schema::record_of(before, kind, id);
    std::string key = feed_key_at(0, mvcc::feed_part::history, mvcc::unstamped);
    mvcc::append_big_endian(key, transaction.next_change_number());
    transaction.put(key, codec::pack(past));
}

void retire_changes(sql_transaction& transaction, schema::table_descriptor const& table) {
    constexpr std::size_t limit_bytes = std::size_t{256} << 20;
    sql_view const view = transaction.latest_view();
    logical_lsn const horizon = slot_horizon(view);
    if (horizon == mvcc::unstamped) return;
    auto scan = view.scan(feed_key_at(table.id, mvcc::feed_part::changes, horizon),
                          mvcc::feed_end(table.id, mvcc::feed_part::changes));
    std::string const prefix = mvcc::feed_prefix(table.id, mvcc::feed_part::retired);
    std::size_t bytes = 0;
    for (storage::slice entry; scan.next(entry);) {
        if (entry.value.starts_with(static_cast<char>(change_kind::start))) continue;
        bytes += entry.key.size() + entry.value.size();
        if (bytes > limit_bytes) {
            throw error(errc::object_in_use,
                        "replication slots retain more than 256 MB of changes of table \"" + table.name + "\"")
                .with_hint("Let the slots in pg_replication_slots catch up, or drop them.");
        }
        transaction.put(prefix + std::string(entry.key.substr(prefix.size())), entry.value);
    }
}

void purge_slot_history(sql_transaction& transaction) {
    // A slot that is being created may need the newest messages.
    if (!transaction.lock(slot_creation_lock(), mvcc::lock_mode::key_share, mvcc::lock_wait::skip)) return;
    sql_view const view = transaction.latest_view();
    logical_lsn const horizon = std::min(slot_horizon(view), end_lsn(view));
    constexpr auto history = mvcc::feed_part::history, retired = mvcc::feed_part::retired;
    std::set<schema::object_id> tables;
    auto scan = view.scan(mvcc::feed_prefix(0, history), feed_key_at(0, history, horizon));
    for (storage::slice entry; scan.next(entry);) {
        auto const past = codec::unpack<past_definition>(entry.value);
        if (past.kind == schema::record_kind::table) tables.insert(past.id);
        transaction.erase(entry.key);
    }
    auto truncations = view.scan(mvcc::feed_prefix(0, retired), feed_key_at(0, retired, horizon));
    for (storage::slice entry; truncations.next(entry);) transaction.erase(entry.key);
    for (schema::object_id const table : tables)
        transaction.erase_span(mvcc::feed_prefix(table, retired), feed_key_at(table, retired, horizon));
}

}  // namespace phantomdb::exec
