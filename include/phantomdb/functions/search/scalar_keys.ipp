/// @file Defines the operator classes whose keys are whole values: those of scalars, and of the elements of arrays.
///
/// A scalar or an element has its key of codec/key.hpp. An array with no element other than NULL has the empty key.
/// The key of SP-GiST's `text_ops` is the text itself.
#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/codec/key.hpp>
#include <phantomdb/functions/search/class_functions.hpp>
#include <phantomdb/functions/search/query_parts.hpp>
#include <phantomdb/value/array.hpp>

namespace phantomdb::search {

namespace {

bool have_same_keys(type_id a, type_id b) {
    auto const representative = [](type_id type) {
        if (type == type_id::varchar || type == type_id::name || type == type_id::char_) return type_id::text;
        if (type == type_id::cidr) return type_id::inet;
        if (type == type_id::bit) return type_id::varbit;
        return is_object_id(type) ? type_id::oid : type;
    };
    return representative(a) == representative(b);
}

std::string scalar_key(type_id type, datum value) {
    std::string key;
    codec::append_key(key, type, value, {.never_null = true});
    return key;
}

/// Returns whether there was a key.
bool each_element_key(array_value const& array, key_sink sink) {
    std::string key;
    long_loop pace;
    for (std::size_t i = 0; i < array.size(); ++i, pace.step(16)) {
        nullable_datum const element = array[i];
        if (element.null) continue;
        key.clear();
        codec::append_key(key, array.element_type(), element, {.never_null = true});
        sink(key, 0);
    }
    return !key.empty();
}

}  // namespace

void scalar_keys(type_id type, datum value, key_sink sink) { sink(scalar_key(type, value), 0); }

key_query scalar_query(key_predicate const& predicate) {
    type_id const type = predicate.column_type;
    if (is_integer(type) && is_integer(predicate.operand_type)) {
        std::int64_t const greatest = INT64_MAX >> (64 - 8 * facts(type).width), operand = predicate.operand.i;
        if (operand > greatest || operand < -greatest - 1)
            return predicate.name.starts_with(operand > 0 ? '<' : '>') ? keys_with_prefix({}) : key_query::nothing();
    } else if (!have_same_keys(type, predicate.operand_type)) {
        return key_query::everything();
    }
    return compared_with_key(predicate.name, scalar_key(type, predicate.operand));
}

void verbatim_keys(type_id, datum value, key_sink sink) { sink(value.t, 0); }

key_query text_query(key_predicate const& predicate) {
    if (predicate.column_type == type_id::citext || !have_same_keys(type_id::text, predicate.operand_type))
        return key_query::everything();
    std::string text(predicate.operand.t);
    if (predicate.name == "^@") return keys_with_prefix(text);
    if (predicate.name != "~~") return compared_with_key(predicate.name, std::move(text));
    std::size_t const end = text.find_first_of("%_\\");
    if (end == text.npos) return key_query::key(std::move(text));
    if (end == 0) return key_query::everything();
    return exact_if(text.find_first_not_of('%', end) == text.npos, keys_with_prefix(text.substr(0, end)));
}

void array_keys(type_id, datum value, key_sink sink) {
    if (!each_element_key(array_value(value.t), sink)) sink("", 0);
}

key_query array_query(key_predicate const& predicate) {
    if (!have_same_keys(element_of(predicate.column_type), element_of(predicate.operand_type)))
        return key_query::everything();
    array_value const array(predicate.operand.t);
    std::vector<key_query> keys;
    each_element_key(array,
                     [&](std::string_view key, std::uint64_t) { keys.push_back(key_query::key(std::string(key))); });
    if (predicate.name == "&&") return disjunction(std::move(keys));
    if (predicate.name == "@>") return keys.size() < array.size() ? key_query::nothing() : conjunction(std::move(keys));
    if (predicate.name == "=" && !keys.empty()) return conjunction(std::move(keys)).inexact();
    keys.push_back(key_query::key({}));
    return disjunction(std::move(keys)).inexact();
}

}  // namespace phantomdb::search
