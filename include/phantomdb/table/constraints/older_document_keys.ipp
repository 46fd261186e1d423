/// @file Keeps unique indexes over jsonb unique where an older version made them.
///
/// Their keys are the bytes of the documents, so `1.0` and `1.00` have different keys although they are equal. A writer locks the key in
/// its current form, which is the same for equal documents, and compares it with all rows of the index. REINDEX converts the keys.
#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/schema/entry_value.hpp>
#include <phantomdb/table/constraints/row_errors.hpp>
#include <phantomdb/table/writer.hpp>

#include <algorithm>
#include <span>
#include <string>
#include <vector>

namespace phantomdb::exec {

void table_writer::refuse_equal_document(schema::table_layout const& layout, std::size_t i, schema::row_reference row,
                                         std::string_view own_key) {
    auto const& index = layout.indexes[i];
    schema::row_reference keys = row;
    if (!index.unique || index.has_method() || !admit(layout, i, keys) || schema::needs_row_key(index, keys)) return;
    // Documents without numbers are equal only if their bytes are.
    bool const may_have_number = std::ranges::any_of(index.parts, [&](schema::key_part const& part) {
        nullable_datum const cell = keys.at(static_cast<std::size_t>(part.column));
        return part.type == type_id::jsonb && !cell.null &&
               shown_value(sql_type{part.type}, cell, with_.settings, false).find_first_of("0123456789") !=
                   std::string::npos;
    });
    if (!may_have_number) return;

    std::vector<schema::key_part> parts = index.parts;
    for (schema::key_part& part : parts) part.order.documents_by_bytes = false;
    std::string prefix;
    schema::append_id(prefix, index.primary ? layout.table->id : index.id);
    auto const current_key = [&](schema::row_reference admitted) {
        std::string key = prefix;
        schema::append_columns(key, parts, admitted);
        return key;
    };
    std::string const wanted = current_key(keys);
    if (!is_exclusive(layout)) with_.transaction.lock(wanted);

    auto const view = with_.transaction.latest_view();
    auto scan = view.scan(prefix, codec::prefix_end(prefix));
    std::vector<datum> values;
    std::vector<std::uint8_t> nulls;
    storage::slice entries[64];
    while (std::size_t const count = scan.next_chunk(entries)) {
        check_cancelled();
        for (storage::slice const& entry : std::span(entries, count)) {
            std::string const row_key =
                index.primary ? std::string(entry.key)
                              : storage::object_prefix(layout.table->id).append(schema::row_key_in(index, entry.value));
            auto const stored = view.get(row_key);
            if (row_key == own_key || !stored) continue;
            layout.decode(*stored, values, nulls);
            schema::row_reference other{values.data(), nulls.data()};
            if (!admit(layout, i, other) || current_key(other) != wanted) continue;
            if (!is_exclusive(layout)) with_.transaction.lock(entry.key);  // Another transaction may be removing it.
            if (!is_there(entry.key)) continue;
            admit(layout, i, row);
            refuse_duplicate(layout, i, row, entry.key);
        }
    }
}

}  // namespace phantomdb::exec
