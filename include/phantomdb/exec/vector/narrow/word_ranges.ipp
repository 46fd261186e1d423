/// @file Defines `words_satisfying` (operations.hpp), which the scans of typed queries use too.
#pragma once

#include <phantomdb/exec/vector/narrow/operations.hpp>
#include <phantomdb/value/numeric.hpp>

#include <algorithm>
#include <cstdlib>

namespace phantomdb::exec {

std::optional<word_range> words_satisfying(vector_operation comparison, column_vector const& constant, int scale) {
    constexpr word_range no_word{INT64_MIN, INT64_MAX, true};
    if (is_null_at(constant, 0)) return no_word;
    // These are the nearest words on both sides of the constant. They are equal if it is a word.
    int128 floor = constant.values->i, ceiling = floor;
    if (scale >= 0) {
        constexpr int most_digits = 18;
        if (constant.type.id != type_id::numeric) return std::nullopt;
        numeric const number = constant.values->n;
        auto const word = static_cast<std::int64_t>(number.coefficient());
        if (!number.is_short() || word != number.coefficient() || std::abs(number.tag() - scale) > most_digits)
            return std::nullopt;
        auto const power = static_cast<std::int64_t>(phantomdb::detail::power_of_ten(std::abs(number.tag() - scale)));
        if (number.tag() <= scale) {
            floor = ceiling = int128{word} * power;
        } else {
            floor = word / power - (word % power < 0 ? 1 : 0);
            ceiling = word / power + (word % power > 0 ? 1 : 0);
        }
    }
    int128 least = INT64_MIN, greatest = INT64_MAX;
    switch (comparison) {
        case vector_operation::less: greatest = ceiling - 1; break;
        case vector_operation::less_equal: greatest = floor; break;
        case vector_operation::greater: least = floor + 1; break;
        case vector_operation::greater_equal: least = ceiling; break;
        default: least = ceiling, greatest = floor;
    }
    least = std::max<int128>(least, INT64_MIN);
    greatest = std::min<int128>(greatest, INT64_MAX);
    bool const is_negated = comparison == vector_operation::not_equal;
    if (least > greatest) return is_negated ? word_range() : no_word;
    return word_range{static_cast<std::int64_t>(least), static_cast<std::int64_t>(greatest), is_negated};
}

}  // namespace phantomdb::exec
