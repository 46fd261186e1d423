/// @file Defines what exec/table/row_program.hpp declares.
#pragma once

#include <phantomdb/exec/table/row_program.hpp>
#include <phantomdb/query/ir.hpp>
#include <phantomdb/value/array.hpp>
#include <phantomdb/value/cast.hpp>
#include <phantomdb/value/compare.hpp>

#include <algorithm>
#include <utility>

#include <boost/container/small_vector.hpp>

namespace phantomdb::exec {

namespace detail {

inline nullable_datum truth(bool value) { return nullable_datum{datum{std::int64_t{value}}}; }
inline bool is_true(nullable_datum const& cell) { return !cell.null && cell.value.i != 0; }

/// The function of this name and these argument types.
inline std::optional<function_id> function_called(std::string_view name, std::vector<type_id> types) {
    for (type_id& type : types) type = as_in_stored_signature(type);
    bool const is_operator = name.starts_with(' ');
    if (is_operator) name.remove_prefix(1);
    for (std::size_t i = 0; i < function_table.size(); ++i) {
        function_signature const& one = function_table[i];
        if (one.name != name || one.is_operator() != is_operator || one.argument_count != types.size()) continue;
        if (std::equal(types.begin(), types.end(), one.arguments)) return static_cast<function_id>(i);
    }
    for (function_id id : packed_functions_named(name)) {
        function_signature const& one = signature_of(id);
        if (std::equal(types.begin(), types.end(), one.arguments, one.arguments + one.argument_count)) return id;
    }
    return std::nullopt;
}

}  // namespace detail

std::optional<row_program> row_program::of(schema::expression_code const& code) {
    using step = schema::expression_code::step;
    if (code.empty()) return std::nullopt;
    row_program made;
    for (auto const& said : code.parts) {
        if (said.what == step::beyond || said.what > step::array_test) return std::nullopt;
        if (std::ranges::any_of(said.operands, [&](std::uint32_t operand) { return operand >= made.parts_.size(); }))
            return std::nullopt;
        part one{said};
        if (!said.function.empty()) {
            auto const id = detail::function_called(said.function, said.signature);
            if (id) one.call = scalar_call_of(*id);
            if (one.call == nullptr) return std::nullopt;
            one.strict = signature_of(*id).is_strict();
            made.settled_ = made.settled_ && signature_of(*id).changes() == volatility::immutable;
        }
        // What a time is as text, and the other way, is said by settings; zones with names are known to SQL.
        made.settled_ = made.settled_ && said.what != step::cast && said.function != "timezone";
        made.parts_.push_back(std::move(one));
    }
    return made;
}

nullable_datum row_program::run(std::size_t at, call_context& call, schema::row_reference row) const {
    using step = schema::expression_code::step;
    part const& one = parts_[at];
    auto const operand = [&](std::size_t i) { return run(one.said.operands[i], call, row); };
    switch (one.said.what) {
        case step::column: return row.at(static_cast<std::size_t>(one.said.number));
        case step::literal: return one.said.constant ? one.said.constant->get() : nullable_datum{};
        case step::call: {
            if (one.said.operands.size() == 2) {
                nullable_datum const left = operand(0);
                return ask(one, call, left, type_of(one, 0), operand(1), type_of(one, 1));
            }
            boost::container::small_vector<nullable_datum, 4> values;
            for (std::size_t i = 0; i < one.said.operands.size(); ++i) values.push_back(operand(i));
            return ask(one, call, {values.data(), values.size()});
        }
        case step::cast: {
            nullable_datum const from = operand(0);
            if (from.null) return {};
            if (one.said.type.id == type_id::int8 && type_of(one, 0).id == type_id::int4) return from;
            return cast(from.value, type_of(one, 0), one.said.type, call.memory, call.settings,
                        one.said.flag ? cast_context::explicit_only : cast_context::assignment);
        }
        case step::logical_and:
        case step::logical_or: return run_logical(one, call, row);
        case step::logical_not: {
            nullable_datum const value = operand(0);
            return value.null ? value : detail::truth(value.value.i == 0);
        }
        case step::is_null: return detail::truth(operand(0).null);
        case step::is_not_null: return detail::truth(!operand(0).null);
        case step::is_truth: {
            nullable_datum const value = operand(0);
            bool const is_true = detail::is_true(value), is_false = !value.null && !is_true;
            switch (static_cast<query::truth_test>(one.said.number)) {
                case query::truth_test::is_true: return detail::truth(is_true);
                case query::truth_test::is_not_true: return detail::truth(!is_true);
                case query::truth_test::is_false: return detail::truth(is_false);
                case query::truth_test::is_not_false: return detail::truth(!is_false);
                case query::truth_test::is_unknown: return detail::truth(value.null);
                case query::truth_test::is_not_unknown: return detail::truth(!value.null);
            }
            return {};
        }
        case step::is_distinct:
        case step::nullif: {
            nullable_datum const left = operand(0), right = operand(1);
            bool const same = left.null || right.null
                                  ? left.null && right.null
                                  : detail::is_true(ask(one, call, left, type_of(one, 0), right, type_of(one, 1)));
            if (one.said.what == step::nullif) return same ? nullable_datum{} : left;
            return detail::truth(same == one.said.flag);
        }
        case step::case_when: return run_case(one, call, row);
        case step::coalesce:
            for (std::size_t i = 0; i < one.said.operands.size(); ++i) {
                if (nullable_datum const value = operand(i); !value.null) return value;
            }
            return {};
        case step::greatest:
        case step::least: return run_extreme(one, call, row);
        case step::in_list: return run_in_list(one, call, row);
        case step::array_test: return run_array_test(one, call, row);
        case step::beyond: break;
    }
    return {};
}

nullable_datum row_program::run_logical(part const& one, call_context& call, schema::row_reference row) const {
    bool const any = one.said.what == schema::expression_code::step::logical_or;
    bool unknown = false;
    for (std::uint32_t const operand : one.said.operands) {
        nullable_datum const value = run(operand, call, row);
        if (value.null) unknown = true;
        else if ((value.value.i != 0) == any) return detail::truth(any);
    }
    return unknown ? nullable_datum{} : detail::truth(!any);
}

nullable_datum row_program::run_case(part const& one, call_context& call, schema::row_reference row) const {
    auto const& parts = one.said.operands;
    if (one.said.flag) {  // the conditions are `number = 1`, `number = 2`, …
        nullable_datum const number = run(parts_[parts[0]].said.operands[0], call, row);
        return run(number.null ? parts.back() : parts.at(static_cast<std::size_t>(2 * number.value.i - 1)), call, row);
    }
    for (std::size_t i = 0; i + 1 < parts.size(); i += 2) {
        if (detail::is_true(run(parts[i], call, row))) return run(parts[i + 1], call, row);
    }
    return parts.size() % 2 == 1 ? run(parts.back(), call, row) : nullable_datum{};
}

nullable_datum row_program::run_extreme(part const& one, call_context& call, schema::row_reference row) const {
    bool const greatest = one.said.what == schema::expression_code::step::greatest;
    nullable_datum best;
    for (std::uint32_t const operand : one.said.operands) {
        nullable_datum const value = run(operand, call, row);
        if (value.null) continue;
        if (!best.null) {
            auto const order = compare(one.said.type.id, value.value, best.value);
            if (greatest ? order <= 0 : order >= 0) continue;
        }
        best = value;
    }
    return best;
}

nullable_datum row_program::run_in_list(part const& one, call_context& call, schema::row_reference row) const {
    nullable_datum const wanted = run(one.said.operands[0], call, row);
    bool unknown = false;
    for (std::size_t i = 1; i < one.said.operands.size(); ++i) {
        nullable_datum const same =
            ask(one, call, wanted, type_of(one, 0), run(one.said.operands[i], call, row), type_of(one, i));
        if (same.null) unknown = true;
        else if (same.value.i != 0) return detail::truth(!one.said.flag);
    }
    return unknown ? nullable_datum{} : detail::truth(one.said.flag);
}

nullable_datum row_program::run_array_test(part const& one, call_context& call, schema::row_reference row) const {
    nullable_datum const left = run(one.said.operands[0], call, row), array = run(one.said.operands[1], call, row);
    if (array.null) return {};
    array_value const elements(array.value.t);
    sql_type const type{element_of(type_of(one, 1).id), type_of(one, 1).modifier};
    bool const all = one.said.flag;
    bool unknown = false;
    for (std::size_t i = 0; i < elements.size(); ++i) {
        nullable_datum const held = ask(one, call, left, type_of(one, 0), elements[i], type);
        if (held.null) unknown = true;
        else if ((held.value.i != 0) != all) return detail::truth(!all);
    }
    return unknown ? nullable_datum{} : detail::truth(all);
}

nullable_datum row_program::ask(part const& one, call_context& call, std::span<nullable_datum const> values) const {
    bool const has_null = std::ranges::any_of(values, [](nullable_datum const& value) { return value.null; });
    if (one.strict && has_null) return {};
    boost::container::small_vector<kernel_input, 4> types(values.size());
    for (std::size_t i = 0; i < types.size(); ++i) types[i].type = type_of(one, i);
    return one.call(call, {values.data(), types.data(), values.size()});
}

nullable_datum row_program::ask(part const& one, call_context& call, nullable_datum const& left, sql_type left_type,
                                nullable_datum const& right, sql_type right_type) const {
    if (one.strict && (left.null || right.null)) return {};
    nullable_datum const values[] = {left, right};
    kernel_input types[2];
    types[0].type = left_type, types[1].type = right_type;
    return one.call(call, {values, types, 2});
}

}  // namespace phantomdb::exec
