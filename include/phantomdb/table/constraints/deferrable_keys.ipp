/// @file Implements the deferrable unique keys of `table_writer`.
///
/// Their entries end with the row's key, as in an index that is not unique, so duplicates can be there for a while. Each new value is checked
/// under a lock on that value, which is held until the commit: of two transactions with one value, the later check sees both entries.
#pragma once

#include <phantomdb/schema/entry_value.hpp>
#include <phantomdb/table/writer.hpp>

namespace phantomdb::exec {

std::optional<std::string> table_writer::entry_with(std::string const& key, std::size_t skipped) const {
    auto const view = with_.transaction.latest_view();
    std::string const end = codec::prefix_end(key);
    auto scan = view.scan(key, end);
    for (storage::slice entry; scan.next(entry);) {
        if (skipped-- == 0) return std::string(entry.value);
    }
    return std::nullopt;
}

void table_writer::check_deferrable(schema::table_layout const& layout, std::size_t i, schema::row_reference row) {
    if (layout.table->indexes[i].is_exclusion()) return check_exclusion(layout, i, row, {});
    auto key = schema::deferrable_key(layout.indexes[i], row);
    if (!key) return;
    bool const is_locked =
        is_exclusive(layout) || with_.transaction.lock(*key, mvcc::lock_mode::update, mvcc::lock_wait::skip);
    if (is_locked && !entry_with(*key, 0)) return;
    bool const deferred = with_.checks.is_deferred(layout.table->id, layout.table->indexes[i]);
    enqueue({pending_check::kind::unique_key, layout.table->id, {}, *std::move(key)}, deferred);
}

schema::index_descriptor const* table_writer::index_of(pending_check const& check) const {
    bool const is_of_index =
        check.what == pending_check::kind::unique_key || check.what == pending_check::kind::exclusion;
    auto const table = is_of_index ? with_.catalog.table(check.table) : nullptr;
    if (!table) return nullptr;
    for (auto const& index : table->indexes) {
        std::string prefix;
        schema::append_id(prefix, index.id);
        if (check.bytes.starts_with(prefix)) return &index;
    }
    return nullptr;
}

void table_writer::run_unique(pending_check const& check, schema::table_layout const& layout) {
    auto const* const index = index_of(check);
    if (index == nullptr) return;
    with_.transaction.lock(check.bytes);
    auto const second = entry_with(check.bytes, 1);
    if (!second) return;
    auto const ordinal = static_cast<std::size_t>(index - layout.table->indexes.data());
    std::string const rest(schema::row_key_in(layout.indexes[ordinal], *second));
    std::string row_key;
    schema::append_id(row_key, check.table);
    auto const bytes = with_.transaction.latest(row_key + rest);
    if (!bytes) throw error(errc::index_corrupted, "index \"" + index->name + "\" has an entry without a row");
    std::vector<datum> values;
    std::vector<std::uint8_t> nulls;
    layout.decode(*bytes, values, nulls);
    schema::row_reference row{values.data(), nulls.data()};
    admit(layout, ordinal, row);
    refuse_duplicate(layout, ordinal, row, check.bytes + rest);
}

}  // namespace phantomdb::exec
