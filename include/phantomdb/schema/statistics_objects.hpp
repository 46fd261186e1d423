/// @file Defines `find_statistics`, which finds the objects of CREATE STATISTICS in the tables that keep them. O(tables).
#pragma once

#include <phantomdb/schema/catalog.hpp>

#include <memory>
#include <string_view>

namespace phantomdb::schema {

struct statistics_kind {
    char letter;
    std::string_view word;
};
inline constexpr statistics_kind statistics_kinds[] = {{'d', "ndistinct"}, {'f', "dependencies"}, {'m', "mcv"}};

/// Keeps its table's descriptor alive. False where nothing was found.
struct statistics_reference {
    std::shared_ptr<table_descriptor const> table;
    std::size_t place = 0;

    explicit operator bool() const { return table != nullptr; }
    statistics_descriptor const* operator->() const { return &table->statistics[place]; }
};

template <class Tables, class Predicate>
statistics_reference find_statistics_if(Tables const& tables, Predicate const& is_meant) {
    for (auto const& [id, table] : tables) {
        for (std::size_t place = 0; place < table->statistics.size(); ++place) {
            if (is_meant(table->statistics[place])) return {table, place};
        }
    }
    return {};
}

inline statistics_reference find_statistics(catalog const& in, object_id id) {
    return find_statistics_if(in.tables_with_part(id),
                              [&](statistics_descriptor const& object) { return object.id == id; });
}

inline statistics_reference find_statistics(catalog const& in, object_id home, std::string_view name) {
    return find_statistics_if(
        in.tables(), [&](statistics_descriptor const& object) { return object.schema == home && object.name == name; });
}

}  // namespace phantomdb::schema
