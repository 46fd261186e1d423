/// @file Defines `erase_damage_in_unused_ranges`, for a directory that was damaged under an earlier release.
///
/// The store then does not know which IDs in the range of a damaged page exist. No statement could repair the others,
/// and new tables would be damaged from the start.
#pragma once

#include <phantomdb/schema/catalog.hpp>
#include <phantomdb/storage/damage.hpp>
#include <phantomdb/table/index/unfinished_indexes.hpp>
#include <phantomdb/table/sql_transaction.hpp>

#include <set>
#include <string>
#include <utility>

namespace phantomdb::exec {

/// Commits `transaction`. No other transaction may be running, and the store must hold the whole database.
inline void erase_damage_in_unused_ranges(sql_transaction transaction, schema::catalog const& catalog) {
    sql_view const view = transaction.view();
    bool const has_chunks = view.get(codec::split_rows_key).has_value();
    std::set<schema::object_id> used;
    auto const add = [&](schema::object_id id, bool may_have_chunks) {
        if (id < schema::first_user_id) return;
        used.insert(id);
        if (may_have_chunks) used.insert(id | codec::chunk_object_bit);
    };
    for (schema::object_id const id : unfinished_indexes(view)) add(id, true);
    for (auto const& [id, table] : catalog.tables()) {
        if (!table->is_partitioned()) add(id, has_chunks);
        for (schema::index_descriptor const& index : table->indexes) {
            if (!index.primary && !table->is_partitioned()) add(index.id, false);
        }
    }
    auto const erase_if_damaged = [&](std::string const& from, std::string const& to) {
        storage::slice first;
        if (from != to && !storage::avoids_damage([&] { view.scan(from, to).next(first); }))
            transaction.erase_span(from, to);
    };
    std::string gap_begin = storage::object_prefix(schema::first_user_id);
    for (schema::object_id const id : used)
        erase_if_damaged(std::exchange(gap_begin, storage::object_end(id)), storage::object_prefix(id));
    erase_if_damaged(gap_begin, {});
    transaction.commit();
}

}  // namespace phantomdb::exec
