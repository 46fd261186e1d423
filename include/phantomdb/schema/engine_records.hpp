/// @file Defines which engine records (codec/engine.hpp) a table asks for, and what a change of the table does to them.
#pragma once

#include <phantomdb/codec/column_shape.hpp>
#include <phantomdb/codec/engine.hpp>
#include <phantomdb/schema/table_descriptor.hpp>

#include <map>
#include <optional>
#include <string>

namespace phantomdb::schema {

/// What keeps the keys of a table and of its indexes, by the id they begin with. The primary key has no keys of its own.
inline std::map<object_id, engine> engines_of(table_descriptor const& table) {
    std::map<object_id, engine> made{{table.id, codec::stored_in(table.method)}};
    for (auto const& index : table.indexes) {
        if (!index.primary) made.emplace(index.id, codec::stored_in(index.method));
    }
    return made;
}

/// Returns nothing unless there is a table and it is columnar.
inline std::optional<std::string> column_shape_of(table_descriptor const* table) {
    if (table == nullptr || table->method != engine::columnar) return std::nullopt;
    std::string shape;
    for (auto const& column : table->columns) shape.push_back(codec::shape_letter(column.type.id));
    return shape;
}

/// Returns the shapes of a table and of its indexes, as far as they are columnar. `table` may be null.
inline std::map<object_id, std::string> column_shapes_of(table_descriptor const* table) {
    std::map<object_id, std::string> shapes;
    if (table == nullptr) return shapes;
    if (auto own = column_shape_of(table)) shapes[table->id] = *std::move(own);
    for (auto const& index : table->indexes) {
        for (std::size_t k = 0; index.is_columnar() && k < index.keys.size(); ++k)
            shapes[index.id] +=
                codec::shape_letter(table->columns[static_cast<std::size_t>(index.keys[k].column)].type.id);
    }
    return shapes;
}

/// Brings the records from what `before` asked for to what `after` does; null: there is no such table.
/// `transaction` takes put(key, value) and erase(key).
template <class Transaction>
void change_engine_records(Transaction& transaction, table_descriptor const* before, table_descriptor const* after) {
    auto const was = before ? engines_of(*before) : std::map<object_id, engine>();
    auto const is = after ? engines_of(*after) : std::map<object_id, engine>();
    auto recorded = [](std::map<object_id, engine> const& in, object_id id) {
        auto found = in.find(id);
        return found == in.end() ? engine::btree : found->second;
    };
    for (auto const& [id, kept_by] : was) {
        // What is dropped may have a record that nobody asked for: a move that was not wanted in the end.
        if (!is.contains(id) || (kept_by != engine::btree && is.at(id) == engine::btree)) {
            transaction.erase(codec::engine_record_key(id));
        }
    }
    for (auto const& [id, kept_by] : is) {
        if (kept_by != recorded(was, id) && kept_by != engine::btree) {
            transaction.put(codec::engine_record_key(id), codec::engine_record_value(kept_by));
        }
    }
    auto old_shapes = column_shapes_of(before);
    for (auto const& [id, shape] : column_shapes_of(after)) {
        if (old_shapes[id] != shape) transaction.put(codec::shape_record_key(id), shape);
        old_shapes.erase(id);
    }
    for (auto const& [id, shape] : old_shapes) transaction.erase(codec::shape_record_key(id));
}

}  // namespace phantomdb::schema
