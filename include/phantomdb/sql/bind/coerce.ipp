/// @file Implements how the binder gives values their types: literals, casts, common types.
#pragma once

#include <phantomdb/base/arena.hpp>
#include <phantomdb/sql/bind/binding.hpp>
#include <phantomdb/sql/bind/collations.hpp>
#include <phantomdb/sql/bind/types.hpp>
#include <phantomdb/value/cast.hpp>
#include <phantomdb/value/text_io.hpp>

#include <algorithm>

namespace phantomdb::sql {

using query::expression_kind;

node binding::add_literal(sql_type type, datum raw, std::int64_t location) {
    query::literal constant = query::literal_of(type, raw);
    if (borrows_bytes(type.id, raw)) constant.characters = q_.add_text(borrowed_bytes(type.id, raw));
    query::expression made;
    made.kind = expression_kind::literal;
    made.type = type;
    made.nullable = false;
    made.detail = q_.add(constant);
    made_.literal_sources.emplace_back();
    made.position = static_cast<node>(location + 1);
    return q_.add(made);
}

node binding::add_null(sql_type type, std::int64_t location) {
    query::literal constant;
    constant.type = type;
    query::expression made;
    made.kind = expression_kind::literal;
    made.type = type;
    made.detail = q_.add(constant);
    made_.literal_sources.emplace_back();
    made.position = static_cast<node>(location + 1);
    return q_.add(made);
}

node binding::add_text_literal(sql_type type, std::string_view text, std::int64_t location) {
    return add_literal(type, datum{text}, location);
}

/// A constant of the statement's own text: `e` stands for what is written at `location`.
node binding::noted_token(node e, std::int64_t location) {
    if (!positions_) return e;
    literal_source& source = source_of(e);
    source.how = literal_source::step::token;
    source.location = location;
    return e;
}

/// A literal made of another one by reading or casting it.
node binding::noted_step(node e, node from, literal_source::step how, bool explicit_cast) {
    literal_source& source = source_of(e);
    source.how = how;
    source.explicit_cast = explicit_cast;
    source.from = expr(from).detail;
    return e;
}

/// A constant that a numeric was read from, as an expression of its own: what was written. None: `e` is no such numeric.
node binding::written_number(node e) {
    query::expression const& number = expr(e);
    if (number.type.id != type_id::numeric || number.type.modifier >= 0) return none;
    if (number.kind == expression_kind::cast) {  // one that no numeric holds
        node const operand = argument(e, 0);
        bool const written = expr(operand).kind == expression_kind::literal && type(operand) == type_id::unknown;
        return written && !expr(operand).nullable ? operand : none;
    }
    if (number.kind != expression_kind::literal || source_of(e).how != literal_source::step::read) return none;
    node const source = source_of(e).from;
    if (q_.literals[static_cast<std::size_t>(source)].type.id != type_id::unknown) return none;
    query::expression made = number;
    made.type = {type_id::unknown};
    made.detail = source;
    return q_.add(made);
}

/// A written number as a float. It is read from its text, without a long numeric in between.
node binding::float_literal(node written, type_id to) {
    std::int64_t const location = expr(written).position - 1;
    std::string const text(q_.view().name(q_.literals[static_cast<std::size_t>(expr(written).detail)].characters));
    arena memory;
    try {
        node made = add_literal({to}, parse_text({to}, text, memory, *context_.formats), location);
        return noted_step(made, written, literal_source::step::read, false);
    } catch (error const&) {
        source_of(written).decides = true;
        return unfolded_cast(written, {to}, false);  // fails where the statement gets there
    }
}

/// A constant cast now; none where that must wait for the statement to run: settings matter, or it fails.
node binding::folded_cast(node e, sql_type to, bool explicit_cast) {
    if (expr(e).kind != expression_kind::literal) return none;
    sql_type from = expr(e).type;
    auto const constant = q_.literals[static_cast<std::size_t>(expr(e).detail)];
    std::int64_t location = expr(e).position - 1;
    if (constant.null) return add_null(to, location);
    bool plain = (is_number(from.id) && is_number(to.id)) || (is_string(from.id) && is_string(to.id)) ||
                 (is_object_id(from.id) && is_object_id(to.id));
    // A constant has the collation of its type, but a cast to or from `name` keeps that of its operand.
    if (!plain || (from.id == type_id::name) != (to.id == type_id::name)) return none;
    arena memory;
    value const held(from, query::datum_of(q_.view(), constant));  // adding a literal moves the text of the others
    datum const raw = held.raw();
    try {
        auto context = explicit_cast ? cast_context::explicit_only : cast_context::assignment;
        node made = add_literal(to, cast(raw, from, to, memory, *context_.formats, context), location);
        return noted_step(made, e, literal_source::step::cast, explicit_cast);
    } catch (error const&) {
        source_of(e).decides = true;
        return none;
    }
}

node binding::make_cast(node e, sql_type to, bool explicit_cast) {
    if (physical_of(to.id) == physical::floating) {
        if (node written = written_number(e); written != none) return float_literal(written, to.id);
    }
    if (node folded = folded_cast(e, to, explicit_cast); folded != none) return folded;
    return unfolded_cast(e, to, explicit_cast);
}

/// A cast that waits for the statement to run.
node binding::unfolded_cast(node e, sql_type to, bool explicit_cast) {
    query::expression made;
    made.kind = expression_kind::cast;
    made.flag = explicit_cast;
    made.nullable = expr(e).nullable;
    made.type = to;
    node const operand[] = {e};
    made.arguments = q_.add_list(operand);
    return q_.add(made);
}

bool asks_the_clock(std::string_view text, type_id to) {
    if (facts(subtype_of(is_array(to) ? element_of(to) : to)).category != 'D' && !holds_records(to) &&
        !is_user_range(to))
        return false;
    std::string lower(text);
    for (char& c : lower) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c;
    for (std::string_view word : {"now", "today", "tomorrow", "yesterday"}) {
        if (lower.find(word) != std::string::npos) return true;
    }
    return false;
}

node binding::coerce_literal(node e, sql_type to, coercion how) {
    std::int64_t location = expr(e).position - 1;
    auto const constant = q_.literals[static_cast<std::size_t>(expr(e).detail)];
    if (constant.null) return add_null(to, location);
    std::string text(q_.view().name(constant.characters));
    // What an interval's text means depends on the fields that its type has; other modifiers are applied afterwards.
    bool const read_by_modifier = to.id == type_id::interval || is_catalog_type(to.id);
    sql_type const plain{to.id, read_by_modifier ? to.modifier : -1};
    if (is_catalog_type(to.id)) source_of(e).decides = true;  // labels change
    if (asks_the_clock(text, to.id)) made_.cacheable = false;
    if (is_object_reference(to.id)) source_of(e).decides = true;  // a name may mean something else, or nothing
    arena memory;
    node made = none;
    try {
        made = add_literal(plain, parse_text(plain, text, memory, *context_.formats), location);
        noted_step(made, e, literal_source::step::read, false);
    } catch (error& failed) {
        throw at(std::move(failed), location);
    }
    return plain.modifier == to.modifier ? made : make_cast(made, to, how == coercion::explicit_);
}

/// `e` as a value of type `to`; none where no such cast exists.
node binding::coerce(node e, sql_type to, coercion how) {
    sql_type from = expr(e).type;
    if (from.id == type_id::unknown) {
        if (expr(e).kind == expression_kind::literal) return coerce_literal(e, to, how);
        if (expr(e).kind == expression_kind::parameter) {
            auto number = static_cast<std::size_t>(expr(e).detail);
            sql_type& known = made_.parameters[number];
            if (known.id != type_id::unknown && known.id != to.id) {
                throw at(
                    error(errc::ambiguous_parameter,
                          "inconsistent types deduced for parameter $" + std::to_string(number + 1))
                        .with_detail(std::string(facts(known.id).name) + " versus " + std::string(facts(to.id).name)),
                    location_of(e));
            }
            known = unmodified(to);
            query::expression typed = expr(e);
            typed.type = known;
            node made = q_.add(typed);
            return known == to ? made : make_cast(made, to, how == coercion::explicit_);
        }
        if (is_collate_mark(expr(e))) {  // COLLATE moves above the coercion, or goes if the type has no collation
            node const value = coerce(argument(e, 0), to, how);
            if (value == none || !is_collatable(to.id)) return value;
            query::expression mark = expr(e);
            mark.type = expr(value).type;
            mark.arguments = q_.add_list({value});
            return q_.add(mark);
        }
        return make_cast(e, to, how == coercion::explicit_);
    }
    if (auto const converted = from == to ? std::nullopt : user_cast(e, to, how)) return *converted;
    if (from.id == to.id && holds_records(to.id)) return coerce_record(e, to, how);
    if (is_catalog_type(from.id) && is_catalog_type(to.id) && relative_of(from, to.id) != to) return none;
    if (from.id == to.id)
        return to.modifier < 0 || to.modifier == from.modifier ? e : make_cast(e, to, how == coercion::explicit_);
    cast_context allowed = castable(from.id, to.id);
    bool possible = allowed == cast_context::implicit ||
                    (allowed == cast_context::assignment && how != coercion::implicit) ||
                    (allowed == cast_context::explicit_only && how == coercion::explicit_);
    if (!possible) return none;
    node made = make_cast(e, to, how == coercion::explicit_);
    return made;
}

node binding::must_coerce(node e, sql_type to, coercion how, std::int64_t location) {
    std::int64_t start = location >= 0 ? location : location_of(e);
    sql_type const from = expr(e).type;
    if (node made = coerce(e, to, how); made != none) return made;
    throw at(error(errc::cannot_coerce, "cannot cast type " + shown(from) + " to " + shown(to)), start);
}

node binding::without_coercions(node e) const {
    while (expr(e).kind == expression_kind::cast && !expr(e).flag) e = argument(e, 0);
    return e;
}

node binding::to_boolean(node e, std::string_view what) {
    if (type(e) == type_id::boolean) return e;
    std::string_view from = facts(type(e)).name;
    if (node made = coerce(e, {type_id::boolean}, coercion::assignment); made != none) return made;
    throw at(error(errc::datatype_mismatch,
                   "argument of " + std::string(what) + " must be type boolean, not type " + std::string(from)),
             location_of(e));
}

/// Whether a column of a select list is a constant that takes its type from where it goes: a string, or a number that is to
/// be a float.
bool binding::takes_type(bound_rows const& rows, std::size_t column, sql_type to) {
    if (rows.columns[column].type.id == type_id::unknown) return true;
    if (physical_of(to.id) != physical::floating || rows.columns[column].type.id != type_id::numeric) return false;
    query::relation const& project = rel(q_.sources[static_cast<std::size_t>(rows.source)].relation);
    if (project.kind != query::relation_kind::project) return false;
    return written_number(q_.lists[static_cast<std::size_t>(project.expressions.first) + column]) != none;
}

node binding::resolve_unknown(node e) {
    return type(e) == type_id::unknown ? coerce(e, {type_id::text}, coercion::implicit) : e;
}

/// PostgreSQL's select_common_type: the first type, unless a later one of the same category is preferred or takes it in.
std::optional<type_id> binding::try_common_type(std::span<node const> values, node* offender) const {
    type_id common = type_id::unknown;
    for (node value : values) {
        type_id next = type(value);
        if (next == type_id::unknown || next == common) continue;
        if (common == type_id::unknown) {
            common = next;
        } else if (facts(next).category != facts(common).category) {
            if (offender) *offender = value;
            return std::nullopt;
        } else if (!is_preferred(common) && query::casts_implicitly(common, next) &&
                   !query::casts_implicitly(next, common)) {
            common = next;
        }
    }
    return common == type_id::unknown ? type_id::text : common;
}

sql_type binding::common_type(std::span<node const> values, std::string_view what) {
    node offender = none;
    auto found = try_common_type(values, &offender);
    if (!found) {
        type_id before = type_id::unknown;
        for (node value : values) {
            if (value == offender) break;
            if (type(value) != type_id::unknown) before = type(value);
        }
        // The type the offender was compared with is the common one so far.
        std::vector<node> earlier;
        for (node value : values) {
            if (value == offender) break;
            earlier.push_back(value);
        }
        before = try_common_type(earlier).value_or(before);
        throw at(
            error(errc::datatype_mismatch, std::string(what) + " types " + std::string(facts(before).name) + " and " +
                                               std::string(facts(type(offender)).name) + " cannot be matched"),
            location_of(offender));
    }
    sql_type common{*found, -1};
    if (is_catalog_type(common.id)) return meant_by(common.id, values);
    bool first = true;
    for (node value : values) {  // a modifier stays if all have it
        sql_type next = expr(value).type;
        if (next.id != common.id || (!first && next.modifier != common.modifier)) return {common.id, -1};
        common.modifier = next.modifier;
        first = false;
    }
    return common;
}

}  // namespace phantomdb::sql
