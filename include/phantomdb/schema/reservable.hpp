/// @file Defines what can be told of reservable columns from their table's descriptor: docs/internals/transactions.md.
#pragma once

#include <phantomdb/schema/table_descriptor.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <vector>

namespace phantomdb::schema {

/// Sums of these do not depend on the order of their terms.
constexpr bool is_exact_number(type_id type) { return is_integer(type) || type == type_id::numeric; }

/// Whether a cast between exact numbers keeps every value.
constexpr bool keeps_numbers(sql_type from, sql_type to) {
    if (!is_exact_number(from.id) || !is_exact_number(to.id)) return false;
    if (to.id == type_id::numeric) return to.modifier < 0;
    return is_integer(from.id) && facts(from.id).size <= facts(to.id).size;
}

inline bool is_reservable(table_descriptor const& table, std::size_t column) {
    return std::ranges::binary_search(table.reservable, static_cast<std::ptrdiff_t>(column));
}

/// The reservable columns that an expression reads, as places in `table.reservable`.
inline std::vector<std::size_t> reservable_places(table_descriptor const& table, expression_code const& code) {
    std::vector<std::size_t> places;
    for (std::size_t place = 0; place < table.reservable.size(); ++place) {
        auto const reads = [&](expression_code::part const& part) {
            return part.what == expression_code::step::column && part.number == table.reservable[place];
        };
        if (std::ranges::any_of(code.parts, reads)) places.push_back(place);
    }
    return places;
}

/// Whether the amounts that a condition admits are a convex set, whatever the other columns hold. Such a condition holds everywhere in a
/// box if it holds at the corners.
inline bool is_convex(table_descriptor const& table, expression_code const& condition) {
    enum class form : std::uint8_t { constant, linear, convex, other };
    using step = expression_code::step;
    std::vector<form> forms;
    auto const form_of = [&](expression_code::part const& part) {
        if (part.what == step::column)
            return is_reservable(table, static_cast<std::size_t>(part.number)) ? form::linear : form::constant;
        auto const count = [&](form wanted) {
            return static_cast<std::size_t>(
                std::ranges::count_if(part.operands, [&](std::uint32_t operand) { return forms[operand] == wanted; }));
        };
        std::size_t const varying = part.operands.size() - count(form::constant);
        if (varying == 0) return form::constant;
        if (varying == count(form::convex)) {
            bool const holds = part.what == step::logical_and || (part.what == step::logical_or && varying == 1);
            return holds ? form::convex : form::other;
        }
        if (varying != count(form::linear)) return form::other;
        if (part.what == step::is_null || part.what == step::is_not_null) return form::constant;
        if (part.what == step::cast)
            return keeps_numbers(condition.parts[part.operands[0]].type, part.type) ? form::linear : form::other;
        if (part.what != step::call || !std::ranges::all_of(part.signature, is_exact_number)) return form::other;
        std::string const& name = part.function;
        if (name == " +" || name == " -" || (name == " *" && varying == 1)) return form::linear;
        bool const compares = name == " <" || name == " <=" || name == " =" || name == " >=" || name == " >";
        return compares ? form::convex : form::other;
    };
    for (auto const& part : condition.parts) forms.push_back(form_of(part));
    return forms.empty() || forms.back() == form::constant || forms.back() == form::convex;
}

/// Whether an amount can be added to a row without a look at anything but the row. SQL refuses definitions for which this is false, but
/// a typed program may add its own index or foreign key when it opens the directory.
inline bool takes_reservations(table_descriptor const& table) {
    auto const is_free = [&](std::int16_t column) {
        auto const& described = table.columns[static_cast<std::size_t>(column)];
        auto const uses_it = [&](index_descriptor const& index) {
            return std::ranges::count(index.keys, column, &index_key::column) > 0 ||
                   std::ranges::count(index.included, column) > 0 ||
                   !reservable_places(table, index.predicate_code).empty();
        };
        auto const refers = [&](foreign_key_descriptor const& key) {
            return std::ranges::count(key.columns, column) > 0;
        };
        return !described.dropped && is_exact_number(described.type.id) &&
               std::ranges::none_of(table.indexes, uses_it) && std::ranges::none_of(table.foreign_keys, refers);
    };
    return !table.reservable.empty() && std::ranges::all_of(table.reservable, is_free);
}

}  // namespace phantomdb::schema
