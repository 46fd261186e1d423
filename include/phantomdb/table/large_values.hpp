/// @file Defines how the table writer stores large values apart from their rows (codec/split_row.hpp).
///
/// The lock of a row also protects its chunks. Every change of a chunk writes the row too, so conflicts are found there.
#pragma once

#include <phantomdb/codec/split_row.hpp>
#include <phantomdb/schema/table_layout.hpp>
#include <phantomdb/table/sql_transaction.hpp>

namespace phantomdb::exec {

/// Raising this limit would leave the chunks of existing rows behind when these are deleted.
extern std::size_t const most_inline_value_bytes;

/// Returns false if the row with these values is certainly not split.
inline bool may_be_split(schema::table_layout const& layout, schema::row_reference row) {
    for (std::size_t const column : layout.variable_columns) {
        if (row.nulls[column] != 0) continue;
        std::string_view const bytes = row.values[column].t;
        if (bytes.size() > most_inline_value_bytes || bytes == codec::unread_value) return true;
    }
    return layout.has_dropped_variable;
}

/// It serves one statement, whose rows are locked.
class large_value_writer {
public:
    explicit large_value_writer(sql_transaction& transaction) : transaction_(&transaction) {}

    /// Writes the chunks of `row`, and returns the bytes to store under `key`, which are valid until the next call.
    /// If it replaces a row, unchanged values keep their chunks, and may be `unread_value` in both `before` and `row`.
    std::string_view store(schema::table_layout const& layout, std::string_view key, schema::row_reference row,
                           schema::row_reference const* before);
    /// Erases the chunks of the row under `key`.
    void erase(std::string_view key);

    /// Returns `row` with the stored values in the place of unread ones, for an error message.
    schema::row_reference with_unread_values(schema::table_layout const& layout, std::string_view key,
                                             schema::row_reference row);

private:
    bool can_split(schema::table_layout const& layout, std::string_view key);
    void put_chunks(std::string_view key, codec::large_value& reference, std::string_view bytes);
    void erase_chunks(std::string_view key, codec::large_value const& old, std::uint32_t first);

    sql_transaction* transaction_;
    bool has_marked_store_ = false;
    std::string bytes_;
    std::vector<datum> values_;
};

}  // namespace phantomdb::exec
