/// @file Registers the functions that sql/collation/apply.ipp writes into a statement for records, `citext`, `hstore`
/// and letter case. Those for the order of plain text are in functions/collation.hpp.
#pragma once

#include <phantomdb/functions/collation.hpp>
#include <phantomdb/functions/collation_key.hpp>
#include <phantomdb/functions/packed/registry.hpp>
#include <phantomdb/functions/regex/syntax.hpp>
#include <phantomdb/value/array.hpp>
#include <phantomdb/value/record.hpp>

#include <cstddef>
#include <string>
#include <string_view>

namespace phantomdb::packed {

namespace {

/// Returns ARRAY[ROW(key, value)]. `min`, `max`, `least` and `greatest` take arrays, and so choose by the key.
std::string value_with_key(call in) {
    sql_type const type = in.arguments.type(0);
    std::string const key = exec::collation_key(in.context.memory, type.id, in[0], in.bytes(1));
    record_builder pair{record_type{}};
    pair.add({type_id::bytea}, datum{std::string_view(key)});
    pair.add(type, in[0]);
    array_builder array(type_id::record);
    array.add(datum{pair.bytes()});
    return array.take();
}

/// Reverses `value_with_key`. The second argument is a NULL of the value's type.
nullable_datum value_without_key(call in) {
    if (in.is_null(0)) return {};
    array_value const array(in.bytes(0));
    if (array.size() == 1 && !array[0].null) {
        record_value pair(array[0].value.t);
        pair.next();
        if (record_field const field = pair.next(); field.type.id == in.arguments.type(1).id) return field.cell;
    }
    throw error(errc::invalid_parameter_value, "the argument is not a result of phantom.with_key");
}

std::string lowercase_elements(call in) {
    array_value const texts(in.bytes(0));
    array_builder lowered(type_id::text);
    for (std::size_t i = 0; i < texts.size(); ++i) {
        nullable_datum cell = texts[i];
        if (!cell.null)
            cell.value = datum{exec::functions::case_in_locale(in.context, cell.value.t, in.bytes(1), false)};
        lowered.add(cell);
    }
    return lowered.take(texts.shape());
}

std::string_view title_case_in_locale(call in) {
    if (in.bytes(1) != exec::ascii_locale)
        return exec::collations().title_case(in.context.memory, in.bytes(0), in.bytes(1));
    std::string text(in.bytes(0));
    bool is_in_word = false;
    for (char& c : text) {
        c = detail::to_lower(c);
        bool const is_letter = c >= 'a' && c <= 'z';
        if (is_letter && !is_in_word) c = static_cast<char>(c - 32);
        is_in_word = is_letter || is_digit(c);
    }
    return in.context.memory.copy(text);
}

/// Returns the pattern, or the array of patterns, with `ascii_director` before each.
std::string ascii_patterns(call in) {
    auto const marked = [](std::string_view pattern) {
        return std::string(exec::regex::ascii_director).append(pattern);
    };
    if (!is_array(in.arguments.type(0).id)) return marked(in.bytes(0));
    array_value const patterns(in.bytes(0));
    array_builder array(patterns.element_type());
    for (std::size_t i = 0; i < patterns.size(); ++i) {
        nullable_datum const cell = patterns[i];
        std::string const pattern = cell.null ? "" : marked(cell.value.t);
        array.add(cell.null ? cell : nullable_datum{datum{std::string_view(pattern)}});
    }
    return array.take(patterns.shape());
}

}  // namespace

void add_collations(registry& all) {
    constexpr type_id text = type_id::text, texts = array_of(text), records = array_of(type_id::record);
    all.add("phantom.collation_key", {any_element, text}, type_id::bytea, [](call in) {
        return exec::collation_key(in.context.memory, in.arguments.type(0).id, in[0], in.bytes(1));
    });
    all.add("phantom.collation_keys", {any_array, text}, array_of(type_id::bytea),
            [](call in) { return exec::collation_keys(in.context.memory, in.bytes(0), in.bytes(1)); });
    all.add("phantom.with_key", {any_element, text}, records, [](call in) { return value_with_key(in); });
    all.add<registry::nonstrict>("phantom.without_key", {records, any_element}, any_element,
                                 [](call in) { return value_without_key(in); });
    // `apply_collations` replaces a call whose argument has another collation than that of its type.
    all.add<registry::stable | registry::nonstrict>("pg_collation_for", {any_type}, text, [](call in) {
        type_id const type = in.arguments.type(0).id, element = is_array(type) ? element_of(type) : type;
        if (!is_string(element))
            throw error(errc::datatype_mismatch,
                        "collations are not supported by type " + std::string(facts(type).name));
        return in_quotes(element == type_id::name ? "C" : "default");
    });
    all.add("phantom.lower_elements", {texts, text}, texts, [](call in) { return lowercase_elements(in); });
    all.add("phantom.title_case", {text, text}, text, [](call in) { return title_case_in_locale(in); });
    for (type_id const type : {text, texts, type_id::citext, array_of(type_id::citext)})
        all.add("phantom.ascii_pattern", {type}, type, [](call in) { return ascii_patterns(in); });
}

}  // namespace phantomdb::packed
