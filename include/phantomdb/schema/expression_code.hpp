/// @file Defines `expression_code`: what a table computes for its rows, in a form that needs no parser.
///
/// The catalog keeps each default, generated column and CHECK condition as text, which people read, and as this, which programs without SQL
/// run (table/row_program.hpp). It is bound: columns are ordinals, types are settled, and functions are known by their SQL name and
/// argument types, so that the numbers of `function_id` may change. It is stored: the numbers of `step` never change.
#pragma once

#include <phantomdb/value/type.hpp>
#include <phantomdb/value/value.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace phantomdb::schema {

struct expression_code {
    /// What a part does with its operands; as `query::expression_kind` has them.
    enum class step : std::uint8_t {
        beyond = 0,  ///< more than there are steps for: SQL alone computes it
        column = 1,  ///< `number`: its ordinal
        literal = 2,
        call = 3,  ///< `function`, `signature`
        cast = 4,  ///< `flag`: an explicit one
        logical_and = 5,
        logical_or = 6,
        logical_not = 7,
        is_null = 8,
        is_not_null = 9,
        is_truth = 10,     ///< `number`: a `query::truth_test`
        is_distinct = 11,  ///< `function` is the "="; `flag`: IS NOT DISTINCT
        case_when = 12,
        coalesce = 13,
        nullif = 14,  ///< `function` is the "="
        greatest = 15,
        least = 16,
        in_list = 17,     ///< `function` is the "="; `flag`: NOT IN
        array_test = 18,  ///< `function` over each element; `flag`: ALL
    };
    struct part {
        step what = step::beyond;
        bool flag = false;
        std::int32_t number = 0;
        sql_type type{};
        std::string function;  ///< its SQL name; an operator's behind a space
        std::vector<type_id> signature;
        std::optional<value> constant;
        std::vector<std::uint32_t> operands;  ///< parts before this one
    };

    std::vector<part> parts;  ///< the last one is the result; none: there is nothing but the text

    bool empty() const { return parts.empty(); }
};

}  // namespace phantomdb::schema
