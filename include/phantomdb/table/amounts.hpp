/// @file Defines how values of reservable columns are added: as short numerics, exactly or not at all.
#pragma once

#include <phantomdb/schema/table_layout.hpp>
#include <phantomdb/value/numeric.hpp>

#include <algorithm>
#include <optional>

namespace phantomdb::exec {

/// NaN stands for every value that cannot be added to: NULL, NaN, the infinities, and numbers of more than 35 digits.
inline numeric amount_of(sql_type type, nullable_datum cell) {
    if (cell.null) return numeric_nan;
    if (is_integer(type.id)) return to_numeric(cell.value.i);
    return type.id == type_id::numeric && cell.value.n.is_short() ? cell.value.n : numeric_nan;
}

/// Throws 22003 where the type cannot hold it.
inline datum datum_of_amount(sql_type type, numeric amount) {
    return is_integer(type.id) ? datum{to_integer(amount, type.id)} : datum{apply_modifier(amount, type)};
}

/// NaN where a term is, or where `a + b` would have to round.
inline numeric exact_sum(numeric a, numeric b) {
    namespace digits = phantomdb::detail;
    if (!a.is_short() || !b.is_short()) return numeric_nan;
    int const scale = std::max(a.scale(), b.scale());
    int128 x = 0, y = 0, sum = 0;
    bool const fits = digits::rescale(a, scale, x) && digits::rescale(b, scale, y) &&
                      !__builtin_add_overflow(x, y, &sum) && digits::magnitude(sum) <= digits::max_coefficient;
    return fits ? numeric::from(sum, scale) : numeric_nan;
}

}  // namespace phantomdb::exec
