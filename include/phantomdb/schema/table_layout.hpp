/// @file Defines `table_layout`: a table descriptor made ready for work on rows and keys.
///
/// Where rows and index entries lie (see schema/descriptor.hpp for the picture):
///   row           id of the table · primary key columns (codec/key.hpp, never null) or u64 big-endian row number  →  stored row
///   index entry   id of the index · key columns, null marker always there [· rest of the row key]                 →  rest of the row key
///   hash entry    id of the index · u64 big-endian hash64(key columns) · key columns · rest of the row key        →  rest of the row key
///   further entry id of the index · F0 · as an index entry goes on                                                  →  rest of the row key
/// "Rest of the row key" is the row key without the table's id. A unique index leaves it out of the entry's key unless a
/// column is null, so that equal keys collide. Hash indexes are never unique; they have no entry where a column is null, and
/// equality on all of their columns is one span whose keys share their first 12 bytes.
/// The value of an index entry can also hold columns: schema/entry_value.hpp.
/// A deferrable index has the entries of one that is not unique. Computed keys are read from a longer row: table/index/index_rows.hpp.
/// In a path index the first entry of a row, with its least values, is an ordinary one; the other elements of arrays have further entries.
#pragma once

#include <phantomdb/codec/hash64.hpp>
#include <phantomdb/codec/key.hpp>
#include <phantomdb/codec/row.hpp>
#include <phantomdb/schema/key_path.hpp>
#include <phantomdb/schema/store_keys.hpp>
#include <phantomdb/value/object_names.hpp>

#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::schema {

/// One column of a key: where its value is in the row, how it is written.
struct key_part {
    std::int16_t column = 0;
    type_id type = type_id::unknown;
    codec::key_order order{};
};

/// The type of a key's column or expression.
inline sql_type type_of_key(table_descriptor const& table, index_key const& key) {
    if (key.column >= 0) return table.columns[static_cast<std::size_t>(key.column)].type;
    return key.code.empty() ? sql_type{type_id::text} : key.code.parts.back().type;
}

inline std::string const& name_of_key(table_descriptor const& table, index_key const& key) {
    return key.column >= 0 ? table.columns[static_cast<std::size_t>(key.column)].name : key.expression;
}

/// Where the value of a computed key stands, behind the columns and the row key; its sort key follows it.
inline std::size_t computed_place(table_descriptor const& table, std::size_t key) {
    return table.columns.size() + 1 + 2 * key;
}

inline std::vector<key_part> key_parts(table_descriptor const& table, index_descriptor const& index) {
    std::vector<key_part> parts;
    for (index_key const& key : index.keys) {
        auto const place = static_cast<std::int16_t>(computed_place(table, parts.size()) + key.has_sort_key());
        parts.push_back({key.is_computed() ? place : key.column,
                         key.has_sort_key() ? type_id::bytea : type_of_key(table, key).id,
                         {key.descending, key.nulls_first, index.primary, index.documents_by_bytes}});
    }
    return parts;
}

/// Whether an index has jsonb in the older form of keys, whose order and equality are not those of SQL.
inline bool has_documents_by_bytes(table_descriptor const& table, index_descriptor const& index) {
    return index.documents_by_bytes && std::any_of(index.keys.begin(), index.keys.end(), [&](index_key const& key) {
               return type_of_key(table, key).id == type_id::jsonb;
           });
}

/// A row in flight: one datum and one null byte per column of the table.
struct row_reference {
    datum const* values = nullptr;
    std::uint8_t const* nulls = nullptr;

    nullable_datum at(std::size_t column) const {
        nullable_datum cell;
        cell.value = values[column];
        cell.null = nulls[column] != 0;
        return cell;
    }
};

/// The columns of a table in the order of a program's struct, where that is another one than the table's.
struct row_order {
    std::vector<std::int16_t> columns;  ///< by place in the program's rows: the table's column; empty: the same order
    codec::row_layout rows;
    /// By place: the type of an enum column, which the program reads as text, or null. Empty without such columns.
    std::vector<std::shared_ptr<enum_type const>> enums{};

    enum_type const* enum_at(std::size_t place) const { return enums.empty() ? nullptr : enums[place].get(); }
};

/// Returns the stored value of a label. Throws `invalid_text_representation` if the type does not have it.
datum value_of_label(enum_type const& type, std::string_view label);
datum label_of_value(enum_type const& type, datum value);

/// Selects the code that writes and reads an index. All but `ordered` have an `exec::index_method`.
enum class index_kind : std::uint8_t { ordered, paths, search, columnar, vector };

/// Immutable once made; read from any thread. Making one is O(columns): keep it for as long as the descriptor is current.
struct table_layout {
    struct index {
        object_id id = 0;
        std::vector<key_part> parts;
        bool unique = false, primary = false;
        bool hashed = false;         ///< found by the hash of all columns, in no order
        bool partial = false;        ///< rows may lack entries
        bool computed = false;       ///< some parts are no columns of the table
        bool nulls_collide = false;  ///< NULLS NOT DISTINCT
        bool checked_apart = false;  ///< It is a deferrable key or an exclusion constraint, and `unique` is false.
        index_kind kind = index_kind::ordered;
        std::vector<key_path> paths{};  ///< by part; empty unless it is a path index
        std::vector<std::int16_t> stored_columns{};
        codec::row_layout stored_rows{};
        /// The entries of a columnar index are the rows of this table, which has its ID and a column for each part.
        std::shared_ptr<table_layout const> columnar_copy{};

        /// Returns the number of the part that holds a column of the table, or the number of parts if there is none.
        std::size_t position_of(std::size_t column) const {
            std::size_t position = 0;
            while (position < parts.size() && static_cast<std::size_t>(parts[position].column) != column) ++position;
            return position;
        }
        bool stores_columns() const { return !stored_columns.empty(); }
        bool has_method() const { return kind != index_kind::ordered; }
        bool is_plain() const { return !partial && !computed; }
    };

    std::shared_ptr<table_descriptor const> table;
    codec::row_layout rows;
    std::vector<index> indexes;      ///< in the order of the descriptor
    std::vector<key_part> row_key;   ///< empty: rows are numbered
    row_order order;                 ///< for who reads rows by columns in another order
    bool in_partition_tree = false;  ///< The table is partitioned, or a partition.
    std::vector<std::uint16_t> variable_columns;
    bool has_dropped_variable = false;

    explicit table_layout(std::shared_ptr<table_descriptor const> described);

    bool is_numbered() const { return row_key.empty(); }
    index const* primary() const { return is_numbered() ? nullptr : &indexes.front(); }

    /// What a row that is older than the column has in it.
    nullable_datum missing(std::size_t column) const {
        auto const& value = table->columns[column].missing;
        return value ? value->get() : nullable_datum{};
    }

    nullable_datum read(std::string_view row, std::size_t column) const {
        return rows.read(row, column, missing(column));
    }

    /// Decodes every column of a stored row; text is borrowed from `row`.
    void decode(std::string_view row, std::vector<datum>& values, std::vector<std::uint8_t>& nulls) const {
        values.resize(rows.size());
        nulls.resize(rows.size());
        for (std::size_t i = 0; i < rows.size(); ++i) {
            nullable_datum cell = read(row, i);
            values[i] = cell.value;
            nulls[i] = cell.null;
        }
    }
};

/// A stored row as a program reads it whose columns stand in another order.
inline void put_in_order(table_layout const& layout, std::string_view row, std::string& into) {
    std::size_t const width = layout.order.columns.size();
    std::vector<datum> values(width);
    std::vector<std::uint8_t> nulls(width);
    for (std::size_t i = 0; i < width; ++i) {
        nullable_datum const cell = layout.read(row, static_cast<std::size_t>(layout.order.columns[i]));
        enum_type const* const type = cell.null ? nullptr : layout.order.enum_at(i);
        values[i] = type == nullptr ? cell.value : label_of_value(*type, cell.value);
        nulls[i] = cell.null;
    }
    into.clear();
    layout.order.rows.encode(into, values.data(), nulls.data());
}

/// Appends the key columns of a row.
inline void append_columns(std::string& key, std::vector<key_part> const& parts, row_reference row) {
    for (key_part const& part : parts) {
        codec::append_key(key, part.type, row.at(static_cast<std::size_t>(part.column)), part.order);
    }
}

/// The key of a row of a table with a primary key.
inline std::string row_key(table_layout const& layout, row_reference row) {
    std::string key;
    append_id(key, layout.table->id);
    append_columns(key, layout.row_key, row);
    return key;
}

/// The key of row `number` of a table without a primary key.
inline std::string numbered_row_key(object_id table, std::uint64_t number) {
    std::string key;
    append_id(key, table);
    for (int shift = 56; shift >= 0; shift -= 8) key.push_back(static_cast<char>(number >> shift));
    return key;
}

inline bool has_null(table_layout::index const& index, row_reference row) {
    for (key_part const& part : index.parts) {
        if (row.nulls[part.column] != 0) return true;
    }
    return false;
}

/// Whether the index's own columns do not tell entries apart: not unique, or a column is null.
inline bool needs_row_key(table_layout::index const& index, row_reference row) {
    return !index.unique || (!index.nulls_collide && has_null(index, row));
}

/// Puts the hash of what follows its place into the key of a hash index: the encoded columns from byte `at` on.
inline void insert_hash(std::string& key, std::size_t at) {
    std::uint64_t const hash = codec::hash64(std::string_view(key).substr(at));
    char bytes[8];
    for (int i = 0; i < 8; ++i) bytes[i] = static_cast<char>(hash >> (56 - 8 * i));
    key.insert(at, bytes, sizeof bytes);
}

/// What the entries of a row and of its duplicates begin with, if the index is `checked_apart` and the row can have duplicates.
inline std::optional<std::string> deferrable_key(table_layout::index const& index, row_reference row) {
    if (!index.checked_apart || (!index.nulls_collide && has_null(index, row))) return std::nullopt;
    std::string key;
    append_id(key, index.id);
    append_columns(key, index.parts, row);
    if (index.hashed) insert_hash(key, id_bytes);
    return key;
}

/// Whether the index has an entry for this row. Equality finds no nulls, and a hash index knows nothing else.
inline bool has_entry(table_layout::index const& index, row_reference row) {
    return !index.hashed || !has_null(index, row);
}

/// Makes the key of an index entry in `key` (cleared first). Only for rows the index has an entry for.
inline void make_entry_key(std::string& key, table_layout::index const& index, row_reference row,
                           std::string_view row_key) {
    key.clear();
    append_id(key, index.id);
    append_columns(key, index.parts, row);
    if (index.hashed) insert_hash(key, id_bytes);
    if (needs_row_key(index, row)) key.append(row_key.substr(id_bytes));
}

/// Above all null markers, so further entries lie behind the first ones.
inline constexpr char further_entry_mark = '\xf0';

inline std::string as_further_entry(std::string_view first) {
    std::string key(first.substr(0, id_bytes));
    key.append(1, further_entry_mark).append(first.substr(id_bytes));
    return key;
}
inline std::string as_first_entry(std::string_view entry) {
    std::string key(entry);
    if (key[id_bytes] == further_entry_mark) key.erase(id_bytes, 1);
    return key;
}

}  // namespace phantomdb::schema
