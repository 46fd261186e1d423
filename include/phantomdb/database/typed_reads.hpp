/// @file Defines the steps that typed reads share, within a transaction and outside of one. Private to the library.
#pragma once

#include <phantomdb/base/arena.hpp>
#include <phantomdb/base/array_view.hpp>
#include <phantomdb/database/bound_schema.hpp>
#include <phantomdb/database/untyped_work.hpp>
#include <phantomdb/database/work_stopper.hpp>
#include <phantomdb/instance/directory_engine.hpp>
#include <phantomdb/table/statement_view.hpp>

#include <random>
#include <string>

namespace phantomdb::detail {

/// The key of the stored row whose primary key has these values.
[[gnu::always_inline]] inline std::string make_row_key(bound_table const& table, array_view<nullable_datum> values) {
    std::string key = storage::object_prefix(table.stored->table->id);
    for (std::size_t i = 0; i < values.size(); ++i) {
        auto const& part = table.stored->row_key[i];
        auto const member = static_cast<std::size_t>(table.shape->keys.front().columns[i]);
        codec::append_key(key, part.type,
                          part.type == type_id::enumeration ? table.stored_cell(member, values[i]) : values[i],
                          part.order);
    }
    return key;
}

/// The same by the row's cells.
inline std::string row_key_of(bound_table const& table, array_view<nullable_datum> row) {
    std::string key;
    schema::append_id(key, table.stored->table->id);
    auto const& columns = table.shape->keys.front().columns;
    for (std::size_t i = 0; i < columns.size(); ++i) {
        auto const& part = table.stored->row_key[i];
        auto const member = static_cast<std::size_t>(columns[i]);
        codec::append_key(key, part.type, table.stored_cell(member, row[member]), part.order);
    }
    return key;
}

/// The system's randomness takes many microseconds, so a thread asks for it once.
inline exec::random_stream fresh_random(data_directory::engine const& parts) {
    if (parts.simulation) return exec::random_stream(parts.simulation->random_seed());
    thread_local exec::random_stream seeds = [] {
        std::random_device system;
        return exec::random_stream(system(), system(), system(), system());
    }();
    return {seeds.next(), seeds.next(), seeds.next(), seeds.next()};
}

inline void before_find(data_directory::engine const& parts, table_shape const& table, array_view<nullable_datum> key) {
    table_shape const* const tables[]{&table};
    if (parts.simulation) [[unlikely]]
        parts.simulation->before_read(array_view<table_shape const*>(tables), key);
}

/// The row under a primary key; `from` is a transaction or a view.
template <class From>
void find_row(bound_table const& table, From const& from, array_view<nullable_datum> key, stored_row_sink use) {
    auto const found = from.get(make_row_key(table, key));
    if (!found) return;
    if (table.planned->order.columns.empty()) return use(*table.stored, *found);
    std::string row;
    schema::put_in_order(*table.planned, *found, row);
    use(*table.stored, row);
}

inline void put_layouts(bound_schema const& bound, array_view<table_shape const*> tables,
                        array_view<query::text_uses> uses, std::span<schema::table_layout const*> layouts) {
    if (bound.has_collations && !uses.empty()) require_bytewise(bound, tables, uses);
    for (std::size_t i = 0; i < tables.size(); ++i) layouts[i] = bound.of(*tables[i]).planned.get();
}

/// Runs a statement that sees `view`.
inline void use_statement(exec::statement_view const& view, bound_schema const& bound,
                          data_directory::engine& directory, exec::random_stream& random, std::int64_t began,
                          statement_sink use) {
    arena memory;
    exec::call_context const call{memory,
                                  directory.settings,
                                  directory.facts,
                                  random,
                                  directory.clock,
                                  began,
                                  directory.clock(),
                                  work_stopper::statement_flag,
                                  nullptr,
                                  &bound.models};
    use(view, call);
}

}  // namespace phantomdb::detail
