/// @file Defines how definitions change what lies inside of stored records and arrays.
#pragma once

#include <phantomdb/base/arena.hpp>
#include <phantomdb/value/record.hpp>

#include <cstdint>
#include <string>

namespace phantomdb::sql::ddl {

/// An array of the same shape, in `memory`, with `change(element)` for each element.
template <class Change>
datum with_changed_elements(std::string_view array, arena& memory, Change const& change) {
    array_value const elements(array);
    array_builder next(elements.element_type());
    for (std::size_t i = 0; i < elements.size(); ++i) next.add(change(elements[i]));
    return datum{memory.copy(next.take(elements.shape()))};
}

/// Takes a field out of the records of one composite type, at any depth of a value.
struct field_removal {
    std::uint32_t composite = 0;
    std::size_t place = 0;  ///< among the living attributes

    nullable_datum operator()(sql_type type, nullable_datum const& cell, arena& memory) const {
        if (cell.null || !holds_records(type.id)) return cell;
        if (is_array(type.id)) {
            return with_changed_elements(cell.value.t, memory, [&](nullable_datum const& element) {
                return (*this)(element_of(type), element, memory);
            });
        }
        record_value fields(cell.value.t);
        record_builder next(cell.value.t);
        for (std::size_t i = 0; !fields.at_end(); ++i) {
            record_field const field = fields.next();
            if (fields.type_oid() != composite || i != place)
                next.add(field.type, (*this)(field.type, field.cell, memory));
        }
        return datum{memory.copy(next.bytes())};
    }
};

}  // namespace phantomdb::sql::ddl
