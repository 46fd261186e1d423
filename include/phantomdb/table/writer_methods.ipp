/// @file Connects `table_writer` to the index methods.
#pragma once

#include <phantomdb/table/writer.hpp>

namespace phantomdb::exec {

std::size_t table_writer::change_by_method(schema::table_layout const& layout, std::size_t i, keyed_row const& before,
                                           keyed_row const& after, bool locks) {
    if (layout.indexes[i].checked_apart) check_exclusion_change(layout, i, before, after);
    return write_by_method(layout, i, before, after, locks);
}

std::size_t table_writer::write_by_method(schema::table_layout const& layout, std::size_t i, keyed_row const& before,
                                          keyed_row const& after, bool locks) {
    auto const refuse = [&](schema::row_reference keys, std::string_view entry) {
        refuse_duplicate(layout, i, keys, entry);
    };
    auto const& index = layout.indexes[i];
    return method_of(index).change({layout, index}, {with_.transaction, with_.layouts.indexed, locks, refuse},
                                   before.key.empty() ? nullptr : &before, after.key.empty() ? nullptr : &after);
}

std::optional<std::string> table_writer::conflict_by_method(schema::table_layout const& layout, std::size_t i,
                                                            schema::row_reference row) {
    auto const refuse = [&](schema::row_reference keys, std::string_view entry) {
        refuse_duplicate(layout, i, keys, entry);
    };
    auto const& index = layout.indexes[i];
    return method_of(index).find_conflict({layout, index}, {with_.transaction, with_.layouts.indexed, true, refuse},
                                          row);
}

}  // namespace phantomdb::exec
