/// @file Defines what functions/documents/path.hpp declares.
#pragma once

#include <phantomdb/functions/documents/path.hpp>
#include <phantomdb/value/document.hpp>
#include <phantomdb/value/document_builder.hpp>
#include <phantomdb/value/json.hpp>

#include <algorithm>
#include <charconv>

namespace phantomdb::documents {

namespace {

template <class Visit>
void each_indexed_value(document_view document, std::string_view path, Visit const& visit) {
    auto const take = [&](document_view value) { visit(value.is_null() ? maybe_value() : value); };
    any_at(document, path, [&](maybe_value end) {
        if (!end || (end->is_array() && end->size() == 0)) return visit(maybe_value()), false;
        if (!end->is_array()) return take(*end), false;
        for (std::size_t i = 0; i < end->size(); ++i) take(end->element(i));
        return false;
    });
}

bool is_indexed_before(maybe_value const& a, maybe_value const& b) { return a && (!b || compare(*a, *b) < 0); }

maybe_value part_named(document_view container, std::string_view step) {
    if (!container.is_array()) return container.find(step);
    auto const place = array_place(step);
    return place && *place < container.size() ? container.element(*place) : maybe_value();
}

std::string with_element(document_view array, std::size_t place, document_view value) {
    constexpr std::size_t most_padding = 100'000;
    if (place > array.size() + most_padding)
        refuse("place " + std::to_string(place) + " is too far behind the array's end");
    document_builder builder;
    builder.begin_array();
    for (std::size_t i = 0; i < std::max(array.size(), place + 1); ++i)
        builder.value(i == place ? value : i < array.size() ? array.element(i) : document_view());
    builder.end_array();
    return builder.take();
}

}  // namespace

void refuse(std::string const& message, std::string hint) {
    throw error(errc::invalid_parameter_value, message).with_hint(std::move(hint));
}

std::string excerpt(document_view value) {
    constexpr std::size_t most_characters = 60;
    std::string const text = to_text(value);
    if (character_count(text) <= most_characters) return text;
    return text.substr(0, character_offset(text, most_characters)) + "...";
}

std::optional<std::int64_t> whole_number(document_view value) {
    if (!value.is_number()) return std::nullopt;
    std::string digits;
    value.append_number(digits);
    std::int64_t number = 0;
    auto const [end, fault] = std::from_chars(digits.data(), digits.data() + digits.size(), number);
    if (fault != std::errc{} || std::string_view(end).find_first_not_of(".0") != digits.npos) return std::nullopt;
    return number;
}

std::optional<std::size_t> array_place(std::string_view step) {
    std::size_t place = 0;
    auto const [end, fault] = std::from_chars(step.data(), step.data() + step.size(), place);
    if (fault != std::errc{} || end != step.data() + step.size()) return std::nullopt;
    return place;
}

std::size_t check_path(std::string_view path) {
    std::size_t steps = 0;
    for (std::size_t at = 0; at <= path.size(); at = std::min(path.find('.', at), path.size()) + 1) {
        if (at < path.size() && path[at] != '.' && path[at] != '$' && ++steps <= most_steps) continue;
        refuse("invalid path \"" + std::string(path) + "\"",
               "A path has up to 100 names between dots; none is empty or begins with $.");
    }
    return steps;
}

bool any_at(document_view document, std::string_view path, function_ref<bool(maybe_value)> test) {
    if (path.empty()) return test(document);
    auto const [step, rest] = split_path(path);
    maybe_value const part = part_named(document, step);
    if (!document.is_array()) return part ? any_at(*part, rest, test) : test(std::nullopt);
    check_cancelled();  // numbers in a path can reach a value in many ways
    if (part && any_at(*part, rest, test)) return true;
    for (std::size_t i = 0; i < document.size(); ++i) {
        if (document.element(i).is_object() && any_at(document.element(i), path, test)) return true;
    }
    return false;
}

void indexed_values(document_view document, std::string_view path, std::vector<maybe_value>& into) {
    into.clear();
    each_indexed_value(document, path, [&](maybe_value value) { into.push_back(value); });
    if (into.empty()) into.emplace_back();
    std::sort(into.begin(), into.end(), is_indexed_before);
    auto const is_repeated = [](maybe_value const& a, maybe_value const& b) { return !is_indexed_before(a, b); };
    into.erase(std::unique(into.begin(), into.end(), is_repeated), into.end());
}

maybe_value least_value(document_view document, std::string_view path) {
    maybe_value least;
    each_indexed_value(document, path, [&](maybe_value value) {
        if (is_indexed_before(value, least)) least = value;
    });
    return least;
}

maybe_value value_at(document_view document, std::string_view path) {
    auto const [step, rest] = split_path(path);
    maybe_value const part = part_named(document, step);
    return part && !rest.empty() ? value_at(*part, rest) : part;
}

// Every document that is read or written passes here, so the bytes (value/document_view.hpp) are written in place: a builder would sort and allocate.
std::string with_member(document_view object, std::string_view key, maybe_value value) {
    std::size_t const count = object.size();
    std::size_t first = 0;  // the members [first, last) make way: one or none
    while (first < count && detail::compare_keys(object.key(first), key) < 0) ++first;
    std::size_t const last = first + (first < count && object.key(first) == key ? 1 : 0);
    if (!value && first == last) return std::string(object.bytes());

    char const* const head = object.bytes().data();
    std::size_t const old_width = std::size_t{1} << (static_cast<unsigned char>(*head) >> 4 & 3);
    // Side 0 has the keys, side 1 the values.
    auto const start = [&](std::size_t side, std::size_t i) -> std::size_t {
        return i == 0 ? 0 : detail::load_little_endian(head + 1 + old_width * (side * count + i), old_width);
    };
    std::string_view const added[] = {value ? key : "", value ? value->bytes() : ""};
    std::size_t const growth[] = {added[0].size() + start(0, first) - start(0, last),  // modulo 2^64
                                  added[1].size() + start(1, first) - start(1, last)};
    std::size_t const members = count - (last - first) + (value ? 1 : 0);
    std::size_t const key_bytes = start(0, count) + growth[0], value_bytes = start(1, count) + growth[1];
    std::size_t const largest = std::max({key_bytes, value_bytes, members});
    if (largest > UINT32_MAX)
        throw error(errc::program_limit_exceeded, "total size of jsonb elements exceeds the maximum");
    unsigned const code = largest <= 0xff ? 0 : largest <= 0xffff ? 1 : 2;
    std::size_t const width = std::size_t{1} << code;

    std::string bytes(1 + width * (1 + 2 * members) + key_bytes + value_bytes, '\0');
    char* out = bytes.data();
    auto const store = [&](std::size_t number) {
        for (std::size_t i = 0; i < width; ++i) *out++ = static_cast<char>(number >> (8 * i));
    };
    *out++ = static_cast<char>(static_cast<unsigned>(document_kind::object) | code << 4);
    store(members);
    for (std::size_t side = 0; side < 2; ++side) {
        for (std::size_t i = 1; i <= first; ++i) store(start(side, i));
        for (std::size_t i = value ? last : last + 1; i <= count; ++i) store(start(side, i) + growth[side]);
    }
    char const* in = head + 1 + old_width * (1 + 2 * count);
    for (std::size_t side = 0; side < 2; ++side) {
        out = std::copy(in, in + start(side, first), out);
        out = std::copy(added[side].begin(), added[side].end(), out);
        out = std::copy(in + start(side, last), in + start(side, count), out);
        in += start(side, count);
    }
    return bytes;
}

std::string with_value_at(document_view document, std::string_view path, maybe_value value) {
    auto const [step, rest] = split_path(path);
    if (document.is_scalar() || (document.is_array() && !array_place(step)))
        refuse("cannot make member \"" + std::string(step) + "\" in " + excerpt(document));
    std::string inner;
    if (!rest.empty()) {
        inner = with_value_at(part_named(document, step).value_or(document_view(empty_object)), rest, value);
        value = document_view(inner);
    }
    if (document.is_object()) return with_member(document, step, value);
    return with_element(document, *array_place(step), value.value_or(document_view()));
}

}  // namespace phantomdb::documents
