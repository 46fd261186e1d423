/// @file Defines `column_survey`, which finds a type for a column of SQLite, where any column can hold any value.
#pragma once

#include <phantomdb/base/arena.hpp>
#include <phantomdb/formats/sqlite/connection.hpp>
#include <phantomdb/value/datum.hpp>
#include <phantomdb/value/type.hpp>

#include <cstddef>
#include <string>
#include <string_view>

namespace phantomdb::formats::sqlite {

/// The type is the declared one if all values fit it, and otherwise one that holds them without a loss.
class column_survey {
public:
    explicit column_survey(std::string_view declared_type);

    /// Looks at the column in the current row, and returns the size of its value in bytes.
    std::size_t add(statement const& row, int column, arena& memory);

    type_id type() const;
    bool has_nulls() const { return has_nulls_; }
    /// Returns whether values that differ in SQLite, such as 1 and '1', may become equal.
    bool may_merge_values() const { return (has_numbers() ? 1 : 0) + (has_texts_ ? 1 : 0) + (has_blobs_ ? 1 : 0) > 1; }
    /// Returns the end of a sentence about the column if its type may surprise the user, and otherwise an empty string.
    std::string explanation() const;

private:
    bool has_numbers() const { return has_integers_ || has_reals_; }
    void add_text(std::string_view text, arena& memory);

    std::string declaration_;
    type_id declared_;
    type_id text_type_ = type_id::unknown;  ///< This type holds all texts so far.
    bool has_nulls_ = false, has_integers_ = false, has_reals_ = false, has_texts_ = false, has_blobs_ = false;
    bool has_binary_texts_ = false, has_integers_past_one_ = false, has_integers_past_double_ = false;
};

/// Returns a value of the current row as the type that its survey found. It borrows from the row and from `memory`.
nullable_datum read_value(statement const& row, int column, type_id type, arena& memory);

}  // namespace phantomdb::formats::sqlite
