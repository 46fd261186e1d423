/// @file Defines what sql/bind/implication.hpp declares.
///
/// AND and OR are taken apart on both sides. Then one test implies another if
///   1. they are the same, with `b = true`, `b IS TRUE` and `b` as one;
///   2. the second is `x IS NOT NULL`, and the first compares x;
///   3. both compare x with constants, and the second holds for the values, or for the end of the range, that the first allows.
#pragma once

#include <phantomdb/query/ir.hpp>
#include <phantomdb/sql/bind/implication.hpp>
#include <phantomdb/table/index/index_rows.hpp>

#include <algorithm>
#include <utility>

namespace phantomdb::sql::implication {

using step = schema::expression_code::step;

inline bool is_plain_text(type_id type) { return type == type_id::text || type == type_id::varchar; }

/// A part of a code.
struct term {
    schema::expression_code const* code;
    std::size_t at;

    schema::expression_code::part const* operator->() const { return &code->parts[at]; }
    std::size_t size() const { return (*this)->operands.size(); }
    term operator[](std::size_t i) const { return term{code, (*this)->operands[i]}.bare(); }
    term bare() const {
        term const& self = *this;
        if (self->what != step::cast || !is_plain_text(self->type.id) || self->type.modifier >= 0) return self;
        term const operand = self[0];
        return is_plain_text(operand->type.id) ? operand : self;
    }
    template <class Test>
    bool all(Test const& test, std::size_t from = 0) const {
        for (std::size_t i = from; i < size(); ++i) {
            if (!test((*this)[i])) return false;
        }
        return true;
    }
    template <class Test>
    bool any(Test const& test) const {
        return !all([&](term operand) { return !test(operand); });
    }
};

inline term root_of(schema::expression_code const& code) { return term{&code, code.parts.size() - 1}.bare(); }

/// Bit for bit: 1.0 and 1.00 are written differently.
inline bool is_same_constant(term a, term b) {
    if (!a->constant || !b->constant) return !a->constant && !b->constant;
    datum const x = a->constant->get().value, y = b->constant->get().value;
    if (physical_of(a->type.id) == physical::text) return x.t == y.t;
    if (a->type.id == type_id::numeric) return x.n == y.n && x.n.scale() == y.n.scale();
    return query::literal_of(a->type, x) == query::literal_of(a->type, y);
}

inline bool is_same(term a, term b) {
    if (a->what != b->what || a->what == step::beyond || a->number != b->number || a.size() != b.size()) return false;
    if (a->what == step::column) return true;
    if (a->type.id != b->type.id && !(is_plain_text(a->type.id) && is_plain_text(b->type.id))) return false;
    if (a->what == step::literal) return is_same_constant(a, b);
    if (a->what == step::cast ? a->type != b->type : a->flag != b->flag) return false;
    if (a->function != b->function || a->signature != b->signature) return false;
    for (std::size_t i = 0; i < a.size(); ++i) {
        if (!is_same(a[i], b[i])) return false;
    }
    return true;
}

inline bool is_constant(term t) { return t->what != step::column && t->what != step::beyond && t.all(is_constant); }

inline bool compares(term t) {
    if (t->what != step::call && t->what != step::in_list && t->what != step::array_test) return false;
    std::string const& symbol = t->function;
    return symbol == " =" || symbol == " <>" || symbol == " <" || symbol == " <=" || symbol == " >" || symbol == " >=";
}

/// The expression that a test asks about, and the truth value for which the test holds.
inline std::pair<term, bool> asked_truth(term t) {
    using enum query::truth_test;
    if (t->what == step::logical_not) return {t[0], false};
    if (t->what == step::is_truth && t->number == static_cast<int>(is_true)) return {t[0], true};
    if (t->what == step::is_truth && t->number == static_cast<int>(is_false)) return {t[0], false};
    if (t->what == step::call && t->function == " =" && t[1]->type.id == type_id::boolean && t[1]->constant)
        return {t[0], t[1]->constant->get().value.i != 0};
    return {t, true};
}

inline bool rejects_null(term test, term subject) {
    if (test->what == step::logical_not && test[0]->what == step::is_null) return is_same(test[0][0], subject);
    if (!compares(test) && test->function != " ~~" && test->function != " ~~*") return false;
    if (test->what == step::array_test && test->flag) return false;  // ALL of an empty array holds for null
    return is_same(test[0], subject) || (test->what == step::call && is_same(test[1], subject));
}

/// Whether a comparison with constants holds with `literal` as its left side.
inline bool holds_for(term test, term literal) {
    type_id const wanted = test[0]->type.id, given = literal->type.id;
    bool const fits =
        wanted == given || (is_integer(wanted) && is_integer(given)) || (is_plain_text(wanted) && is_plain_text(given));
    if (!literal->constant || !fits) return false;
    schema::expression_code filled = *test.code;
    filled.parts.resize(test.at + 1);
    filled.parts[test[0].at] = literal.code->parts[literal.at];
    return exec::is_true_constant(filled);
}

inline bool test_implies(term given, term wanted) {
    auto const [a, a_truth] = asked_truth(given);
    auto const [b, b_truth] = asked_truth(wanted);
    if (a_truth == b_truth && is_same(a, b)) return true;
    if (wanted->what == step::is_not_null) return rejects_null(given, wanted[0]);
    if (!compares(given) || !compares(wanted) || given->what == step::array_test || given->flag) return false;
    if (!is_same(given[0], wanted[0]) || !wanted.all(is_constant, 1)) return false;
    bool const same_direction =
        given->function != " <>" && wanted->function != " <>" && given->function[1] == wanted->function[1];
    if (given->function != " =" && !same_direction) return false;
    return given.all([&](term literal) { return holds_for(wanted, literal); }, 1);
}

/// Gives up after a fixed number of steps: ANDs and ORs nested on both sides have exponentially many ways.
class prover {
public:
    bool proves(std::span<schema::expression_code const> conditions, term wanted) {
        auto const is_proved = [&](term part) { return proves(conditions, part); };
        if (wanted->what == step::logical_and) return wanted.all(is_proved);
        if (wanted->what == step::logical_or && wanted.any(is_proved)) return true;
        return std::ranges::any_of(conditions, [&](auto const& given) { return follows(root_of(given), wanted); });
    }

private:
    bool follows(term given, term wanted) {
        if (--steps_left_ < 0) return false;
        auto const suffices = [&](term part) { return follows(part, wanted); };
        auto const is_proved = [&](term part) { return follows(given, part); };
        if (wanted->what == step::logical_and) return wanted.all(is_proved);
        if (given->what == step::logical_or) return given.all(suffices);
        if (wanted->what == step::logical_or && wanted.any(is_proved)) return true;
        return given->what == step::logical_and ? given.any(suffices) : test_implies(given, wanted);
    }

    int steps_left_ = 10'000;
};

}  // namespace phantomdb::sql::implication

namespace phantomdb::sql {

bool is_same_expression(schema::expression_code const& a, schema::expression_code const& b) {
    return !a.empty() && !b.empty() && implication::is_same(implication::root_of(a), implication::root_of(b));
}

bool implies(std::span<schema::expression_code const> conditions, schema::expression_code const& predicate) {
    return predicate.empty() || implication::prover().proves(conditions, implication::root_of(predicate));
}

}  // namespace phantomdb::sql
