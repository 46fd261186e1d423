/// @file Defines `text_enum` and `sql_enum`, which store a C++ enumeration by the names of its values.
///
///     enum class stage { open, paid, shipped };
///     template <>
///     struct phantomdb::column_type<stage> : phantomdb::sql_enum<stage, "stage", "open", "paid", "shipped"> {};
///
/// The labels stand for the values 0, 1, 2 and so on.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/base/fixed_string.hpp>
#include <phantomdb/schema/column_type.hpp>

#include <array>
#include <cstddef>
#include <string>
#include <string_view>

namespace phantomdb {

/// The column is of type `text`. A value or a label that is not listed throws `invalid_text_representation`.
template <class Enum, fixed_string... Labels>
struct text_enum {
    static constexpr bool storable = true;
    static constexpr sql_type sql{type_id::text, -1};
    static constexpr std::array<std::string_view, sizeof...(Labels)> labels{Labels.view()...};

    static constexpr datum to_datum(Enum value, std::string*) {
        auto const ordinal = static_cast<std::size_t>(value);
        if (ordinal >= labels.size())
            raise(errc::invalid_text_representation, "a value of an enumeration has no label");
        return datum{labels[ordinal]};
    }
    static Enum from_datum(datum raw) {
        for (std::size_t ordinal = 0; ordinal < labels.size(); ++ordinal) {
            if (labels[ordinal] == raw.t) return static_cast<Enum>(ordinal);
        }
        throw error(errc::invalid_text_representation,
                    "the program's enumeration has no label \"" + std::string(raw.t) + "\"");
    }
};

/// The column is of the SQL enum type `Name`, which opening the database creates if it is missing.
template <class Enum, fixed_string Name, fixed_string... Labels>
struct sql_enum : text_enum<Enum, Labels...> {
    static constexpr std::string_view enum_name = Name.view();
};

}  // namespace phantomdb
