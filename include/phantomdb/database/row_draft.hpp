/// @file Defines `row_draft`, in which a typed write assembles a stored row. Private to the library.
#pragma once

#include <phantomdb/base/arena.hpp>
#include <phantomdb/base/array_view.hpp>
#include <phantomdb/database/bound_schema.hpp>
#include <phantomdb/value/modifier.hpp>
#include <phantomdb/value/validity.hpp>
#include <phantomdb/value/value.hpp>

#include <cstdint>
#include <string_view>
#include <vector>

namespace phantomdb::detail {

/// A row on its way into a table: one datum a stored column. Borrows the text of the cells it was filled from.
class row_draft {
public:
    /// Fills the columns that the program knows. The others keep what they were, or become null.
    /// Throws 22001 and 22003 where a value doesn't fit its column, and what `require_valid` throws.
    void fill(bound_table const& table, array_view<nullable_datum> cells) {
        begin(table);
        memory_.reset();
        for (std::size_t i = 0; i < cells.size(); ++i) put(table, i, cells[i]);
    }
    /// Makes all columns null.
    void clear(bound_table const& table) {
        begin(table);
        memory_.reset();
        nulls_.assign(nulls_.size(), 1);
    }
    /// Gives a member of the struct a value, as `fill` does.
    [[gnu::always_inline]] void put(bound_table const& table, std::size_t member, nullable_datum cell) {
        auto column = static_cast<std::size_t>(table.columns[member]);
        sql_type type = table.stored->table->columns[column].type;
        if (type.id == type_id::enumeration) {
            values_[column] = table.stored_cell(member, cell).value;
            nulls_[column] = cell.null;
            return;
        }
        // A `document` has checked its text while it was encoded.
        if (can_be_invalid(type.id) && !cell.null && type.id != type_id::jsonb) require_valid(type.id, cell.value);
        if (!cell.null && type.modifier != -1) cell.value = apply_modifier(cell.value, type, memory_);
        if (member_shape const& shape = table.shape->record->members[member]; shape.unsigned_bits != 0 && !cell.null)
            require_unsigned(shape, cell.value);
        values_[column] = cell.value;
        nulls_[column] = cell.null;
    }
    /// Takes all columns of a stored row, which must outlive the draft.
    void take(bound_table const& table, std::string_view row) { table.stored->decode(row, values_, nulls_); }

    /// For a column that the program does not know.
    void set(std::size_t column, value const& given) {
        nulls_[column] = given.is_null();
        if (given.is_null()) return;
        values_[column] = kept_in(memory_, given.type().id, given.raw());
    }
    /// Calls `rules(values, nulls, memory)`, which may change the row.
    template <class Rules>
    void apply(Rules rules) {
        rules(values_, nulls_, memory_);
    }

    schema::row_reference row() const { return {values_.data(), nulls_.data()}; }

    /// A query can compute a value that the column holds and the member does not.
    static void require_unsigned(member_shape const& member, datum value) {
        bool const fits = member.unsigned_bits == 64 ? value.n >= 0 && value.n <= numeric::from(UINT64_MAX)
                                                     : value.i >> member.unsigned_bits == 0;
        if (!fits)
            throw error(errc::numeric_value_out_of_range,
                        "value out of range for unsigned member \"" + std::string(member.name) + "\"");
    }

private:
    void begin(bound_table const& table) {
        std::size_t width = table.stored->rows.size();
        if (values_.size() == width) return;
        values_.assign(width, datum{});
        nulls_.assign(width, 1);
    }

    std::vector<datum> values_;
    std::vector<std::uint8_t> nulls_;
    arena memory_;
};

}  // namespace phantomdb::detail
