/// @file Defines what table/row_program.hpp declares.
///
/// A program is a tree of parts. What can be decided without a row is decided once: each part gets the function for its step and number of
/// operands, casts that change nothing are left out, and operands are computed right into the arguments of their call.
#pragma once

#include <phantomdb/functions/arithmetic.hpp>
#include <phantomdb/functions/comparison.hpp>
#include <phantomdb/query/ir.hpp>
#include <phantomdb/table/row_program.hpp>
#include <phantomdb/value/array.hpp>
#include <phantomdb/value/cast.hpp>
#include <phantomdb/value/compare.hpp>

#include <algorithm>
#include <cstdint>
#include <utility>
#include <vector>

#include <boost/container/small_vector.hpp>

namespace phantomdb::exec {

namespace detail {

struct program_run {
    call_context& call;
    schema::row_reference row;
};

struct program_part {
    /// A word is a column of eight bytes. It is read as such: reading sixteen of which eight were just written stalls the processor.
    enum class form : std::uint8_t { word, constant, computed };
    using computation = nullable_datum (*)(program_part const&, program_run const&);

    form what = form::computed;
    bool flag = false, strict = false;
    std::int32_t number = 0;
    sql_type type{};
    computation compute = nullptr;
    scalar_call call = nullptr;
    program_part const* first_operands[3]{};  ///< again, to spare calls a load
    std::vector<program_part const*> operands;
    std::vector<kernel_input> types;  ///< of the operands
    nullable_datum constant;          ///< borrows from `held`
    value held;

    [[gnu::always_inline]] nullable_datum operator()(program_run const& run) const {
        if (what == form::computed) return compute(*this, run);
        if (what == form::constant) return constant;
        return word_of(run.row);
    }
    [[gnu::always_inline]] nullable_datum operand(std::size_t place, program_run const& run) const {
        return (*operands[place])(run);
    }
    /// The value and whether it is null, without a datum in between.
    template <class Number>
    [[gnu::always_inline]] std::pair<Number, bool> as_number(program_run const& run) const {
        if (what == form::word) return {unpack<Number>(run.row.values[number]), run.row.nulls[number] != 0};
        if (what == form::constant) return {unpack<Number>(constant.value), constant.null};
        nullable_datum const cell = compute(*this, run);
        return {unpack<Number>(cell.value), cell.null};
    }
    /// Calls its function with two values that need not be its operands.
    nullable_datum ask(program_run const& run, nullable_datum const& left, nullable_datum const& right,
                       sql_type right_type) const {
        if (strict && (left.null || right.null)) return {};
        nullable_datum const values[] = {left, right};
        kernel_input const inputs[] = {types[0], {.type = right_type}};
        return call(run.call, {values, inputs, 2});
    }
    void make_constant(sql_type of, nullable_datum const& cell) {
        held.assign(of, cell);
        constant = held.get();
        what = form::constant;
    }

private:
    [[gnu::always_inline]] nullable_datum word_of(schema::row_reference row) const {
        nullable_datum cell;
        std::memcpy(&cell.value.i, &row.values[number], sizeof cell.value.i);
        cell.null = row.nulls[number] != 0;
        return cell;
    }
};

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

namespace steps {

inline nullable_datum column(program_part const& part, program_run const& run) {
    return run.row.at(static_cast<std::size_t>(part.number));
}

template <std::size_t... Place>
nullable_datum call_of_few(program_part const& part, program_run const& run) {
    nullable_datum const values[] = {(*part.first_operands[Place])(run)...};
    if ((... || values[Place].null) && part.strict) return {};
    return part.call(run.call, {values, part.types.data(), sizeof...(Place)});
}

/// A strict function of two `Number`s, inlined.
template <function_id Function, class Number>
nullable_datum number_operator(program_part const& part, program_run const& run) {
    auto const [left, is_left_null] = part.first_operands[0]->as_number<Number>(run);
    auto const [right, is_right_null] = part.first_operands[1]->as_number<Number>(run);
    if (is_left_null || is_right_null) return {};
    return pack(scalar<Function>::call(left, right));
}

inline nullable_datum call_of_any(program_part const& part, program_run const& run) {
    boost::container::small_vector<nullable_datum, 8> values;
    bool has_null = false;
    for (program_part const* const operand : part.operands) has_null |= values.emplace_back((*operand)(run)).null;
    if (has_null && part.strict) return {};
    return part.call(run.call, {values.data(), part.types.data(), values.size()});
}

inline nullable_datum any_cast(program_part const& part, program_run const& run) {
    nullable_datum const from = part.operand(0, run);
    if (from.null) return {};
    return cast(from.value, part.types[0].type, part.type, run.call.memory, run.call.settings,
                part.flag ? cast_context::explicit_only : cast_context::assignment);
}

/// Between two different types of numbers.
inline nullable_datum number_cast(program_part const& part, program_run const& run) {
    nullable_datum const from = part.operand(0, run);
    if (from.null) return {};
    datum const number =
        phantomdb::detail::cast_number(from.value, part.types[0].type.id, part.type.id, run.call.memory);
    return part.type.modifier < 0 ? number : apply_modifier(number, part.type, run.call.memory);
}

template <bool Any>
nullable_datum logical(program_part const& part, program_run const& run) {
    bool unknown = false;
    for (program_part const* const operand : part.operands) {
        nullable_datum const value = (*operand)(run);
        if (value.null) unknown = true;
        else if ((value.value.i != 0) == Any) return truth(Any);
    }
    return unknown ? nullable_datum{} : truth(!Any);
}

inline nullable_datum logical_not(program_part const& part, program_run const& run) {
    nullable_datum const value = part.operand(0, run);
    return value.null ? nullable_datum{} : truth(value.value.i == 0);
}

template <bool Null>
nullable_datum null_test(program_part const& part, program_run const& run) {
    return truth(part.operand(0, run).null == Null);
}

inline nullable_datum truth_test(program_part const& part, program_run const& run) {
    nullable_datum const value = part.operand(0, run);
    bool const holds = is_true(value), fails = !value.null && !holds;
    switch (static_cast<query::truth_test>(part.number)) {
        case query::truth_test::is_true: return truth(holds);
        case query::truth_test::is_not_true: return truth(!holds);
        case query::truth_test::is_false: return truth(fails);
        case query::truth_test::is_not_false: return truth(!fails);
        case query::truth_test::is_unknown: return truth(value.null);
        case query::truth_test::is_not_unknown: return truth(!value.null);
    }
    return {};
}

/// IS DISTINCT FROM, or NULLIF.
template <bool Nullif>
nullable_datum sameness(program_part const& part, program_run const& run) {
    nullable_datum const left = part.operand(0, run), right = part.operand(1, run);
    bool const same =
        left.null || right.null ? left.null && right.null : is_true(part.ask(run, left, right, part.types[1].type));
    if (Nullif) return same ? nullable_datum{} : left;
    return truth(same == part.flag);
}

inline nullable_datum case_when(program_part const& part, program_run const& run) {
    std::size_t const count = part.operands.size();
    // With `flag`, all conditions compare one volatile subject, which is computed once.
    nullable_datum const subject = part.flag ? part.operands[0]->operand(0, run) : nullable_datum{};
    for (std::size_t i = 0; i + 1 < count; i += 2) {
        program_part const& test = *part.operands[i];
        if (is_true(part.flag ? test.ask(run, subject, test.operand(1, run), test.types[1].type) : test(run)))
            return part.operand(i + 1, run);
    }
    return count % 2 == 1 ? part.operand(count - 1, run) : nullable_datum{};
}

inline nullable_datum coalesce(program_part const& part, program_run const& run) {
    for (program_part const* const operand : part.operands) {
        if (nullable_datum const value = (*operand)(run); !value.null) return value;
    }
    return {};
}

template <bool Greatest>
nullable_datum extreme(program_part const& part, program_run const& run) {
    nullable_datum best;
    for (program_part const* const operand : part.operands) {
        nullable_datum const value = (*operand)(run);
        if (value.null) continue;
        if (!best.null) {
            auto const order = compare(part.type.id, value.value, best.value);
            if (Greatest ? order <= 0 : order >= 0) continue;
        }
        best = value;
    }
    return best;
}

inline nullable_datum in_list(program_part const& part, program_run const& run) {
    nullable_datum const wanted = part.operand(0, run);
    bool unknown = false;
    for (std::size_t i = 1; i < part.operands.size(); ++i) {
        nullable_datum const same = part.ask(run, wanted, part.operand(i, run), part.types[i].type);
        if (same.null) unknown = true;
        else if (same.value.i != 0) return truth(!part.flag);
    }
    return unknown ? nullable_datum{} : truth(part.flag);
}

inline nullable_datum array_test(program_part const& part, program_run const& run) {
    nullable_datum const left = part.operand(0, run), array = part.operand(1, run);
    if (array.null) return {};
    array_value const elements(array.value.t);
    sql_type const type{element_of(part.types[1].type.id), part.types[1].type.modifier};
    bool const all = part.flag;
    bool unknown = false;
    for (std::size_t i = 0; i < elements.size(); ++i) {
        nullable_datum const held = part.ask(run, left, elements[i], type);
        if (held.null) unknown = true;
        else if ((held.value.i != 0) != all) return truth(!all);
    }
    return unknown ? nullable_datum{} : truth(all);
}

}  // namespace steps

/// Null for constants, and for steps that this version does not know.
inline program_part::computation computation_of(schema::expression_code::step what, program_part const& part) {
    using step = schema::expression_code::step;
    switch (what) {
        case step::column: return steps::column;
        case step::call:
            switch (part.operands.size()) {
                case 1: return steps::call_of_few<0>;
                case 2: return steps::call_of_few<0, 1>;
                case 3: return steps::call_of_few<0, 1, 2>;
                default: return steps::call_of_any;
            }
        case step::cast: {
            type_id const from = part.types[0].type.id, to = part.type.id;
            return is_number(from) && is_number(to) && from != to ? steps::number_cast : steps::any_cast;
        }
        case step::logical_and: return steps::logical<false>;
        case step::logical_or: return steps::logical<true>;
        case step::logical_not: return steps::logical_not;
        case step::is_null: return steps::null_test<true>;
        case step::is_not_null: return steps::null_test<false>;
        case step::is_truth: return steps::truth_test;
        case step::is_distinct: return steps::sameness<false>;
        case step::nullif: return steps::sameness<true>;
        case step::case_when: return steps::case_when;
        case step::coalesce: return steps::coalesce;
        case step::greatest: return steps::extreme<true>;
        case step::least: return steps::extreme<false>;
        case step::in_list: return steps::in_list;
        case step::array_test: return steps::array_test;
        default: return nullptr;
    }
}

/// For operators that take less time than a call of them does; else null.
inline program_part::computation inlined(function_id id) {
    switch (id) {
#define X(name, number) \
    case function_id::name: return steps::number_operator<function_id::name, number>;
#define PHANTOMDB_ORDERED(type, number) \
    X(type##_eq, number) \
    X(type##_ne, number) X(type##_lt, number) X(type##_le, number) X(type##_gt, number) X(type##_ge, number)
#define PHANTOMDB_COMPUTED(type, number) \
    X(type##_add, number) X(type##_subtract, number) X(type##_multiply, number) X(type##_divide, number)
        PHANTOMDB_ORDERED(int4, std::int64_t)
        PHANTOMDB_ORDERED(int8, std::int64_t)
        PHANTOMDB_ORDERED(int4_int8, std::int64_t)
        PHANTOMDB_ORDERED(int8_int4, std::int64_t)
        PHANTOMDB_ORDERED(float8, double)
        PHANTOMDB_COMPUTED(int4, std::int64_t)
        PHANTOMDB_COMPUTED(int8, std::int64_t)
        PHANTOMDB_COMPUTED(float8, double)
        X(int4_modulo, std::int64_t)
        X(int8_modulo, std::int64_t)
#undef PHANTOMDB_COMPUTED
#undef PHANTOMDB_ORDERED
#undef X
        default: return nullptr;
    }
}

/// Makes a constant of a part whose operands are constants.
inline void compute_ahead(program_part& part, call_context const& surroundings) {
    auto const is_constant = [](program_part const* operand) { return operand->what == program_part::form::constant; };
    if (!std::ranges::all_of(part.operands, is_constant)) return;
    arena memory;
    call_context call = surroundings.with_memory(memory);
    call.services = nullptr;  // which refuses routines: one may call the routine that this program is made for
    try {
        part.make_constant(part.type, part({call, {}}));
    } catch (error const&) {  // a run may never get here
    }
}

}  // namespace detail

std::optional<row_program> row_program::of(schema::expression_code const& code, call_context const* ahead) {
    using step = schema::expression_code::step;
    using detail::program_part;
    if (code.empty()) return std::nullopt;
    auto const parts = std::make_shared<std::vector<program_part>>(code.parts.size());
    std::vector<program_part const*> givers;  // by part of the code: the part that gives its value
    row_program program;
    for (auto const& said : code.parts) {
        program_part& part = (*parts)[givers.size()];
        part.flag = said.flag, part.number = said.number, part.type = said.type;
        for (std::uint32_t const operand : said.operands) {
            if (operand >= givers.size()) return std::nullopt;
            part.operands.push_back(givers[operand]);
            part.types.push_back({.type = code.parts[operand].type});
        }
        std::copy_n(part.operands.begin(), std::min(part.operands.size(), std::size(part.first_operands)),
                    part.first_operands);
        givers.push_back(&part);
        if (said.what == step::literal) {
            if (said.constant) part.make_constant(said.constant->type(), said.constant->get());
            else part.make_constant(said.type, {});
            continue;
        }
        if (said.what == step::cast && said.operands.empty()) return std::nullopt;
        part.compute = detail::computation_of(said.what, part);
        if (part.compute == nullptr) return std::nullopt;
        bool is_settled = true;
        if (!said.function.empty()) {
            auto const id = detail::function_called(said.function, said.signature);
            if (id) part.call = scalar_call_of(*id);
            if (part.call == nullptr) return std::nullopt;
            part.strict = signature_of(*id).is_strict();
            if (auto const quick = detail::inlined(*id); quick && said.what == step::call) part.compute = quick;
            // Zones with names are known to SQL.
            is_settled = signature_of(*id).changes() == volatility::immutable && said.function != "timezone";
        }
        if (said.what == step::cast) {
            type_id const from = part.types[0].type.id, to = said.type.id;
            bool const keeps_bytes = is_binary_coercible(from, to) && !is_catalog_type(to);
            if (keeps_bytes && said.type.modifier < 0) givers.back() = part.operands[0];
            // What a time is as text, and the other way, is said by settings.
            is_settled = keeps_bytes || (is_number(from) && is_number(to));
        }
        program.settled_ = program.settled_ && is_settled;
        if (said.what == step::column &&
            (physical_of(said.type.id) == physical::integer || physical_of(said.type.id) == physical::floating))
            part.what = program_part::form::word;
        if (said.what != step::column && is_settled && ahead != nullptr) detail::compute_ahead(part, *ahead);
    }
    program.result_ = {parts, givers.back()};
    return program;
}

nullable_datum row_program::run(call_context& call, schema::row_reference row) const { return (*result_)({call, row}); }

}  // namespace phantomdb::exec
