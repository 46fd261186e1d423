/// @file Defines where in the store the row is that a foreign key refers to.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/codec/key.hpp>
#include <phantomdb/schema/table_layout.hpp>
#include <phantomdb/schema/target_index.hpp>
#include <phantomdb/table/index/index_rows.hpp>
#include <phantomdb/value/numeric.hpp>

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace phantomdb::exec {

namespace detail {

/// A value of the referencing column as the referenced column has it; nothing if it cannot have such a value.
inline std::optional<datum> in_type_of_target(datum from, type_id type, type_id target) {
    if (type == target) return from;
    if (is_integer(type) && target == type_id::numeric) return datum{numeric::from(from.i)};
    if (is_integer(type) && is_integer(target)) {
        std::int64_t widest = facts(target).width == 2 ? INT16_MAX : facts(target).width == 4 ? INT32_MAX : INT64_MAX;
        if (from.i > widest || from.i < -widest - 1) return std::nullopt;
    }
    return from;
}

/// Whether two equal values are also written alike. `1.0` and `1.00` are not, nor are `ann` and `Ann` as `citext`.
inline bool have_same_image(type_id type, datum const& a, datum const& b) {
    switch (physical_of(type)) {
        case physical::text: return a.t == b.t;
        case physical::numeric: return !a.n.is_finite() || a.n.scale() == b.n.scale();
        case physical::floating: return std::signbit(a.d) == std::signbit(b.d);
        case physical::interval: return a.v.months == b.v.months && a.v.days == b.v.days;
        default: return true;
    }
}

/// Whether an update has changed how a referenced key is written. Referential actions see that as a new key.
inline bool is_respelled(schema::table_descriptor const& table, std::vector<std::int16_t> const& columns,
                         schema::row_reference before, schema::row_reference after) {
    for (std::int16_t column : columns) {
        auto const at = static_cast<std::size_t>(column);
        if (!have_same_image(table.columns[at].type.id, before.values[at], after.values[at])) return true;
    }
    return false;
}

inline bool has_null(std::vector<std::int16_t> const& columns, schema::row_reference row) {
    for (std::int16_t column : columns) {
        if (row.nulls[column] != 0) return true;
    }
    return false;
}

/// Whether the nulls of a row excuse it from having a target.
inline bool refers_to_nothing(schema::foreign_key_descriptor const& key, schema::row_reference row) {
    if (!key.match_full) return has_null(key.columns, row);
    for (std::int16_t column : key.columns) {
        if (row.nulls[column] == 0) return false;
    }
    return true;
}

/// Appends a value to a key such that what the referenced column takes for equal has the same bytes.
inline void append_as_target(std::string& key, schema::column_descriptor const& target, type_id type,
                             nullable_datum const& cell, codec::key_order order = {}) {
    if (!cell.null && schema::is_compared_by_sort_key(target)) append_sort_key(key, target, cell.value.t, order);
    else codec::append_key(key, type, cell, order);
}

}  // namespace detail

/// The key in the store that says whether the target of a reference exists.
struct target_key {
    std::string bytes;
    bool is_row = false;   ///< the target's own row; otherwise an entry of a unique index
    bool possible = true;  ///< false: the referenced columns cannot hold such a value
};

/// For a row of `child` that refers to something. Throws internal_error where the parent has no unique index on
/// the referenced columns.
inline target_key key_of_target(schema::table_layout const& parent, schema::foreign_key_descriptor const& key,
                                schema::table_layout const& child, schema::row_reference row) {
    for (std::size_t i = 0; i < parent.indexes.size(); ++i) {
        auto const& index = parent.indexes[i];
        auto const& described = parent.table->indexes[i];
        if (index.parts.size() != key.columns.size() || !schema::is_referable(*parent.table, described)) continue;
        target_key made;
        made.is_row = index.primary;
        schema::append_id(made.bytes, index.primary ? parent.table->id : index.id);
        bool matches = true;
        for (std::size_t k = 0; k < index.parts.size(); ++k) {
            schema::key_part const& part = index.parts[k];
            auto at = std::find(key.referenced_columns.begin(), key.referenced_columns.end(), described.keys[k].column);
            if (at == key.referenced_columns.end()) {
                matches = false;
                break;
            }
            auto column =
                static_cast<std::size_t>(key.columns[static_cast<std::size_t>(at - key.referenced_columns.begin())]);
            auto there = detail::in_type_of_target(row.values[column], child.table->columns[column].type.id, part.type);
            if (!there || row.nulls[column] != 0) {
                made.possible = false;
                return made;
            }
            detail::append_as_target(made.bytes, parent.table->columns[static_cast<std::size_t>(*at)], part.type,
                                     nullable_datum{*there}, part.order);
        }
        if (matches && index.computed) require_current_keys(described);
        if (matches) return made;
    }
    throw error(errc::internal_error, "foreign key \"" + key.name + "\" has no unique index to refer to");
}

}  // namespace phantomdb::exec
