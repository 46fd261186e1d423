/// @file Defines `integer_expression`: arithmetic and comparisons of integers alone, as counters and conditions of loops have them.
#pragma once

#include <phantomdb/exec/functions/arithmetic.hpp>
#include <phantomdb/schema/expression_code.hpp>

#include <algorithm>
#include <cstdint>
#include <functional>
#include <optional>
#include <string_view>
#include <vector>

namespace phantomdb::sql::pl {

/// Calls the same functions as a `row_program`, on plain integers: passing datums took most of the time of a loop.
/// For one thread. It calls no routine, so it is never entered twice.
class integer_expression {
public:
    /// Nothing if `code` has anything else.
    static std::optional<integer_expression> of(schema::expression_code const& code) {
        using kind = schema::expression_code::step;
        if (code.empty()) return std::nullopt;
        integer_expression expression;
        std::vector<std::size_t> places;  // the register of each part
        for (auto const& part : code.parts) {
            std::size_t place = places.size();
            expression.registers_.push_back(0);
            if (!std::ranges::all_of(part.operands, [&](auto operand) { return is_counted(code.parts[operand].type); }))
                return std::nullopt;
            if (part.what == kind::column && is_counted(part.type)) {
                expression.inputs_.push_back({static_cast<std::size_t>(part.number), place});
            } else if (part.what == kind::literal && is_counted(part.type) && part.constant &&
                       !part.constant->is_null()) {
                expression.registers_.back() = part.constant->raw().i;
            } else if (part.what == kind::cast && part.type.id == type_id::int8) {
                place = places[part.operands[0]];
            } else if (part.what == kind::call && part.operands.size() == 2) {
                operation const call = part.type.id == type_id::int4 ? named<std::int32_t>(part.function)
                                                                     : named<std::int64_t>(part.function);
                if (call == nullptr) return std::nullopt;
                expression.instructions_.push_back({call, places[part.operands[0]], places[part.operands[1]], place});
            } else {
                return std::nullopt;
            }
            places.push_back(place);
        }
        expression.result_ = places.back();
        return expression;
    }

    /// `parameter(n)` gives a `value`. False, with nothing computed, if one of them is NULL. Throws 22003, 22012.
    template <class Parameter>
    bool run(Parameter parameter) {
        for (input const& one : inputs_) {
            value const& given = parameter(one.parameter);
            if (given.is_null()) return false;
            registers_[one.place] = given.raw_integer();
        }
        for (instruction const& one : instructions_)
            registers_[one.place] = one.call(registers_[one.left], registers_[one.right]);
        return true;
    }
    std::int64_t result() const { return registers_[result_]; }

private:
    using operation = std::int64_t (*)(std::int64_t, std::int64_t);
    struct input {
        std::size_t parameter, place;
    };
    struct instruction {
        operation call;
        std::size_t left, right, place;
    };

    static bool is_counted(sql_type type) { return type.id == type_id::int4 || type.id == type_id::int8; }

    template <class Order>
    static std::int64_t compared(std::int64_t a, std::int64_t b) {
        return Order{}(a, b);
    }

    template <class Int>
    static operation named(std::string_view name) {
        using arithmetic = exec::functions::detail::integers<Int>;
        if (name == " +") return arithmetic::add;
        if (name == " -") return arithmetic::subtract;
        if (name == " *") return arithmetic::multiply;
        if (name == " /") return arithmetic::divide;
        if (name == " %") return arithmetic::modulo;
        if (name == " =") return compared<std::equal_to<>>;
        if (name == " <>") return compared<std::not_equal_to<>>;
        if (name == " <") return compared<std::less<>>;
        if (name == " <=") return compared<std::less_equal<>>;
        if (name == " >") return compared<std::greater<>>;
        if (name == " >=") return compared<std::greater_equal<>>;
        return nullptr;
    }

    std::vector<input> inputs_;
    std::vector<instruction> instructions_;
    std::vector<std::int64_t> registers_;
    std::size_t result_ = 0;
};

}  // namespace phantomdb::sql::pl
