/// @file Defines what table/feed/change_feed.hpp declares.
#pragma once

#include <phantomdb/schema/temporary_schema.hpp>
#include <phantomdb/storage/damage.hpp>
#include <phantomdb/table/feed/change_feed.hpp>
#include <phantomdb/table/feed/feed_expiry.hpp>
#include <phantomdb/table/feed/feed_reader.hpp>
#include <phantomdb/table/feed/slot_records.hpp>
#include <phantomdb/table/feed/tallies.hpp>

#include <chrono>
#include <utility>
#include <vector>

namespace phantomdb::exec {

namespace detail {

inline void erase_feed_part(sql_transaction& transaction, schema::object_id table, mvcc::feed_part part) {
    transaction.erase_span(mvcc::feed_prefix(table, part), mvcc::feed_end(table, part));
}

inline std::string feed_value(change_kind kind, change_source const& source, std::string_view before = {},
                              std::string_view after = {}, std::string_view tallies = {}) {
    constexpr std::size_t most_length_bytes = 5;
    int flags = tallies.empty() ? 0 : change_has_tallies;
    if (source.merges > 0) flags |= change_is_merge | (source.merges - 1) << further_merges_shift;
    std::string value;
    value.reserve(2 + change_version::bytes + 2 * most_length_bytes + tallies.size() + before.size() + after.size());
    (value += static_cast<char>(kind)) += static_cast<char>(flags);
    source.version.append_to(value);
    if (!tallies.empty()) codec::append_bytes(value, tallies);
    codec::append_bytes(value, before);
    value += after;
    return value;
}

inline std::string truncation_value(std::uint8_t options, change_source const& source, std::string_view table_id = {}) {
    std::string value = feed_value(change_kind::truncate, source, table_id);
    value[1] = static_cast<char>(options << further_merges_shift);
    return value;
}

inline void put_change(sql_transaction& transaction, schema::object_id table, std::uint32_t number,
                       std::string_view value, mvcc::feed_part part = mvcc::feed_part::changes) {
    std::string key = mvcc::feed_prefix(table, part);
    mvcc::append_big_endian(key, mvcc::unstamped);
    mvcc::append_big_endian(key, number);
    transaction.put(key, value);
}

/// Returns the tallies that the row has after the change.
inline std::string put_tallies(sql_transaction& transaction, schema::table_layout const& layout,
                               std::string_view before, std::string_view after, std::string const* given) {
    std::string const old_key = before.empty() ? "" : tally_key(layout, before);
    std::string const key = after.empty() ? "" : tally_key(layout, after);
    if (!old_key.empty() && old_key != key) transaction.erase(old_key);
    if (key.empty()) return {};
    std::string tallies = given ? *given
                          : old_key == key
                              ? tallies_after(transaction, layout, transaction.latest(key).value_or(""), before, after)
                              : tallies_after(transaction, layout, {}, {}, after);
    if (!tallies.empty()) transaction.put(key, tallies);
    else if (old_key == key) transaction.erase(key);
    return tallies;
}

/// For parts that most tables never had. Tallies can be left from a time when the table had reservable columns.
inline void erase_if_any(sql_transaction& transaction, schema::object_id table, mvcc::feed_part part) {
    storage::slice first;
    bool may_have_keys = true;
    storage::avoids_damage([&] {
        may_have_keys =
            transaction.latest_view().scan(mvcc::feed_prefix(table, part), mvcc::feed_end(table, part)).next(first);
    });
    if (may_have_keys) erase_feed_part(transaction, table, part);
}

/// What the keys of versions are made of: columns and their types.
inline std::vector<std::pair<std::int16_t, sql_type>> version_columns(schema::table_descriptor const& table) {
    std::vector<std::pair<std::int16_t, sql_type>> columns;
    if (auto const* const primary = table.primary_constraint()) {
        for (auto const& key : primary->keys) {
            sql_type type = schema::type_of_key(table, key);
            if (!is_catalog_type(type.id)) type.modifier = -1;  // a longer varchar has the same keys
            columns.emplace_back(key.column, type);
        }
    }
    return columns;
}

}  // namespace detail

change_version change_version::load(std::string_view stored) {
    return {mvcc::load_big_endian<std::uint64_t>(stored), mvcc::load_big_endian<std::uint64_t>(stored, 8),
            mvcc::load_big_endian<std::uint32_t>(stored, 16)};
}

void change_version::append_to(std::string& out) const {
    mvcc::append_big_endian(out, time);
    mvcc::append_big_endian(out, origin);
    mvcc::append_big_endian(out, number);
}

version_record version_record::load(std::string_view stored) {
    change_version const version = change_version::load(stored);
    std::string_view const rest = stored.substr(change_version::bytes);
    if (rest.size() == 1) return {version, static_cast<std::uint8_t>(rest[0]), {}};  // no row is that short
    return {version, 0, rest};
}

std::string version_key(schema::table_layout const& layout, schema::row_reference row) {
    std::string key = mvcc::feed_prefix(layout.table->id, mvcc::feed_part::versions);
    for (schema::index_key const& part : layout.table->primary_constraint()->keys) {
        auto const column = static_cast<std::size_t>(part.column);
        codec::append_key(key, layout.table->columns[column].type.id, row.at(column));
    }
    return key;
}

codec::row_layout erased_key_layout(schema::table_descriptor const& table) {
    std::vector<type_id> types;
    for (auto const& [column, type] : detail::version_columns(table)) types.push_back(type.id);
    return codec::make_row_layout(types);
}

namespace detail {

inline std::string erased_key(schema::table_descriptor const& table, schema::row_reference row) {
    std::vector<datum> values;
    for (schema::index_key const& part : table.primary_constraint()->keys) values.push_back(row.values[part.column]);
    std::vector<std::uint8_t> const nulls(values.size(), 0);
    std::string key_row;
    erased_key_layout(table).encode(key_row, values.data(), nulls.data());
    return key_row;
}

inline void put_version(sql_transaction& transaction, schema::table_layout const& layout, schema::row_reference row,
                        change_source const& source, bool is_erased) {
    std::string value;
    source.version.append_to(value);
    if (is_erased) value += erased_key(*layout.table, row);
    else if (source.merges > 0) value += static_cast<char>(source.merges);
    transaction.put(version_key(layout, row), value);
}

inline void put_truncation_version(sql_transaction& transaction, schema::object_id table,
                                   change_version const& version) {
    std::string value;
    version.append_to(value);
    transaction.put(mvcc::feed_prefix(table, mvcc::feed_part::versions), value);
}

inline void trim(sql_transaction& transaction, schema::table_descriptor const& table, mvcc::feed_part part) {
    using namespace std::chrono;
    std::string const first = mvcc::feed_prefix(table.id, part);
    auto const key_of_age = [&, now = microseconds(transaction.wall_time())](microseconds age) {
        std::string key = first;
        auto const time = now - age;
        mvcc::append_big_endian(key, static_cast<mvcc::commit_time>(std::max<std::int64_t>(time.count(), 0)));
        return key;
    };
    microseconds const kept = seconds(table.feed.keep_seconds);
    storage::slice entry;
    // With an eighth to spare, a busy table is trimmed now and then instead of by every statement.
    auto const has_change_before = [&](std::string const& end) {
        auto scan = transaction.latest_view().scan(first, end);
        return scan.next(entry) && scan.next(entry);
    };
    auto const key_of_slots = [&] { return feed_key_at(table.id, part, slot_horizon(transaction.latest_view())); };
    if (!has_change_before(key_of_age(kept + kept / 8)) || !has_change_before(key_of_slots())) return;
    if (!transaction.lock(first, mvcc::lock_mode::update, mvcc::lock_wait::skip)) return;
    if (!transaction.lock(slot_creation_lock(), mvcc::lock_mode::key_share, mvcc::lock_wait::skip)) return;
    auto expired = transaction.latest_view().scan_backward(first, std::min(key_of_age(kept), key_of_slots()));
    if (!expired.next(entry)) return;
    // The newest expired change becomes the start: a reader that has seen it has lost nothing.
    std::string const start(entry.key);
    transaction.erase_span(first, start);
    transaction.put(start, feed_value(change_kind::start, {}));
}

/// A partitioned table has no feed, but slots must tell its TRUNCATE from that of its partitions. The record is a
/// retired change of table 0, with the table's ID in place of the old row.
inline void put_partitioned_truncation(sql_transaction& transaction, schema::table_descriptor const& table,
                                       std::uint8_t options) {
    if (schema::is_temporary(table)) return;
    transaction.lock(slot_creation_lock(), mvcc::lock_mode::key_share);
    if (slot_horizon(transaction.latest_view()) == mvcc::unstamped) return;
    std::string id;
    mvcc::append_big_endian(id, table.id);
    put_change(transaction, 0, transaction.next_change_number(), truncation_value(options, {}, id),
               mvcc::feed_part::retired);
}

inline void put_erasure(sql_transaction& transaction, schema::table_descriptor const& table, change_kind kind,
                        change_version const& version, std::string_view key_row) {
    if (table.feed.keep_seconds == 0) return;
    if (transaction.groups() == nullptr) trim(transaction, table, mvcc::feed_part::erasures);
    put_change(transaction, table.id, transaction.next_change_number(), feed_value(kind, {version}, key_row),
               mvcc::feed_part::erasures);
}

}  // namespace detail

void record_change(sql_transaction& transaction, schema::table_layout const& layout, std::string_view before,
                   std::string_view after, change_source source) {
    schema::table_descriptor const& table = *layout.table;
    std::uint32_t const number = transaction.next_change_number();
    if (source.version.time == mvcc::unstamped) source.version.number = number;
    std::string const tallies =
        keeps_tallies(table) ? detail::put_tallies(transaction, layout, before, after, source.tallies) : "";
    if (table.feed.keep_seconds != 0) {
        auto const kind = before.empty()  ? change_kind::insert
                          : after.empty() ? change_kind::erase
                                          : change_kind::update;
        detail::put_change(transaction, table.id, number, detail::feed_value(kind, source, before, after, tallies));
    }
    if (!table.feed.keeps_versions || table.primary_constraint() == nullptr) return;
    std::vector<datum> values;
    std::vector<std::uint8_t> nulls;
    auto const put = [&](std::string_view row, bool is_erased) {
        if (row.empty()) return;
        layout.decode(row, values, nulls);
        detail::put_version(transaction, layout, {values.data(), nulls.data()}, source, is_erased);
    };
    put(before, true);
    put(after, false);  // in the place of the first, unless the key has changed
}

void record_truncation(sql_transaction& transaction, schema::table_descriptor const& table, std::uint8_t options) {
    if (table.is_partitioned()) return detail::put_partitioned_truncation(transaction, table, options);
    if (!table.feed.is_on()) return;
    change_source const source{{mvcc::unstamped, 0, transaction.next_change_number()}};
    if (table.feed.keep_seconds != 0)
        detail::put_change(transaction, table.id, source.version.number, detail::truncation_value(options, source));
    if (!table.feed.keeps_versions) return;
    detail::erase_feed_part(transaction, table.id, mvcc::feed_part::versions);
    detail::erase_if_any(transaction, table.id, mvcc::feed_part::tallies);
    detail::put_truncation_version(transaction, table.id, source.version);
}

void record_erasure(sql_transaction& transaction, schema::table_layout const& layout, schema::row_reference key,
                    change_version const& version) {
    detail::put_version(transaction, layout, key, {version}, true);
    detail::put_erasure(transaction, *layout.table, change_kind::erase, version,
                        detail::erased_key(*layout.table, key));
}

void record_truncation(sql_transaction& transaction, schema::table_descriptor const& table,
                       change_version const& version) {
    detail::put_truncation_version(transaction, table.id, version);
    detail::put_erasure(transaction, table, change_kind::truncate, version, {});
}

void record_for_slots(sql_transaction& transaction, std::uint32_t number, change_kind kind, schema::object_id database,
                      std::string_view content) {
    bool const excludes_new_slots =
        transaction.lock(slot_creation_lock(), mvcc::lock_mode::key_share, mvcc::lock_wait::skip);
    if (excludes_new_slots && slot_horizon(transaction.latest_view()) == mvcc::unstamped) return;
    detail::put_change(transaction, 0, number, detail::feed_value(kind, {}, storage::object_prefix(database), content),
                       mvcc::feed_part::retired);
}

std::string_view content_for_slots(std::string_view stored) {
    std::string_view database;
    stored.remove_prefix(std::min(stored.size(), 2 + change_version::bytes));
    if (!codec::take_bytes(stored, database)) throw error(errc::data_corrupted, "a record of a change feed is damaged");
    return stored;
}

void restart_feed(sql_transaction& transaction, schema::table_descriptor const& table) {
    if (table.feed.keep_seconds == 0) return;
    retire_changes(transaction, table);
    detail::erase_feed_part(transaction, table.id, mvcc::feed_part::changes);
    detail::put_change(transaction, table.id, transaction.next_change_number(),
                       detail::feed_value(change_kind::start, {}));
}

void trim_feed(sql_transaction& transaction, schema::table_descriptor const& table) {
    if (table.feed.keep_seconds != 0 && transaction.groups() == nullptr)
        detail::trim(transaction, table, mvcc::feed_part::changes);
}

void expire_changes(sql_transaction& transaction, schema::table_descriptor const& table) {
    if (table.feed.keep_seconds == 0) return;
    detail::trim(transaction, table, mvcc::feed_part::changes);
    if (table.feed.keeps_versions) detail::trim(transaction, table, mvcc::feed_part::erasures);
}

void give_up_changes(sql_transaction& transaction, schema::table_descriptor const& table, mvcc::commit_time time) {
    if (table.feed.keep_seconds == 0) return;
    for (mvcc::feed_part const part : {mvcc::feed_part::changes, mvcc::feed_part::erasures}) {
        std::string const first = mvcc::feed_prefix(table.id, part);
        std::string start = feed_key_at(table.id, part, time);
        mvcc::append_big_endian(start, std::uint32_t{UINT32_MAX});
        transaction.lock(first);
        transaction.erase_span(first, start);
        transaction.put(start, detail::feed_value(change_kind::start, {}));
    }
}

void change_feed_records(sql_transaction& transaction, schema::table_descriptor const* before,
                         schema::table_descriptor const* after) {
    schema::feed_descriptor const was = before ? before->feed : schema::feed_descriptor();
    schema::feed_descriptor const is = after ? after->feed : schema::feed_descriptor();
    if (was.keep_seconds == 0 && is.keep_seconds != 0) restart_feed(transaction, *after);
    if (was.keep_seconds != 0 && is.keep_seconds == 0) {
        retire_changes(transaction, *before);
        detail::erase_feed_part(transaction, before->id, mvcc::feed_part::changes);
        detail::erase_if_any(transaction, before->id, mvcc::feed_part::erasures);
    }
    if (was.keeps_versions &&
        (!is.keeps_versions || detail::version_columns(*before) != detail::version_columns(*after))) {
        detail::erase_feed_part(transaction, before->id, mvcc::feed_part::versions);
        detail::erase_if_any(transaction, before->id, mvcc::feed_part::tallies);
        detail::erase_if_any(transaction, before->id, mvcc::feed_part::erasures);
    }
}

}  // namespace phantomdb::exec
