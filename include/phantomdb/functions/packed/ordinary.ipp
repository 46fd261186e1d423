/// @file Defines functions on ordinary types that SQL alone has.
#pragma once

#include <phantomdb/functions/json_build.hpp>
#include <phantomdb/functions/packed/document_assignment.hpp>
#include <phantomdb/functions/packed/registry.hpp>
#include <phantomdb/functions/pattern.hpp>
#include <phantomdb/value/array.hpp>
#include <phantomdb/value/hash.hpp>
#include <phantomdb/value/json.hpp>
#include <phantomdb/value/text_encoding.hpp>

#include <bit>

namespace phantomdb::packed {

namespace {

constexpr sqlstate wrong_dimensions{"2202E"}, null_refused{"22004"};

/// LIKE on a name of the catalog. PostgreSQL looks a pattern without wildcards up in an index, and so never meets a name at which
/// a backslash at the pattern's end would be an error. Such a pattern matches nothing.
bool is_catalog_name_like(std::string_view name, std::string_view pattern) {
    std::size_t at = 0;
    while (at < pattern.size() && pattern[at] != '%' && pattern[at] != '_') at += pattern[at] == '\\' ? 2 : 1;
    return at <= pattern.size() && exec::functions::text_like(name, pattern);
}

std::int64_t bucket_among_thresholds(call in) {
    array_value const thresholds(in.bytes(1));
    if (thresholds.dimensions() > 1) throw error(wrong_dimensions, "thresholds must be one-dimensional array");
    if (thresholds.has_nulls()) throw error(null_refused, "thresholds array must not contain NULLs");
    if (!is_comparable(thresholds.element_type())) {
        throw error(errc::undefined_function, "could not identify a comparison function for type " +
                                                  std::string(facts(thresholds.element_type()).name));
    }
    std::size_t low = 0;
    for (std::size_t high = thresholds.size(); low < high;) {
        std::size_t const middle = (low + high) / 2;
        if (compare(thresholds.element_type(), in[0], thresholds[middle].value) < 0) high = middle;
        else low = middle + 1;
    }
    return static_cast<std::int64_t>(low);
}

std::string in_other_encoding(std::string_view bytes, std::string_view from, std::string_view to) {
    auto const source = find_encoding(from), destination = find_encoding(to);
    if (!source) throw error(errc::invalid_parameter_value, "invalid source encoding name " + in_quotes(from));
    if (!destination) throw error(errc::invalid_parameter_value, "invalid destination encoding name " + in_quotes(to));
    std::string const text = source->conversion ? source->conversion->decode(bytes) : std::string(bytes);
    check_utf8(text);
    return destination->conversion ? destination->conversion->encode(text) : text;
}

std::int64_t characters_in_encoding(std::string_view bytes, std::string_view name) {
    auto const encoding = find_encoding(name);
    if (!encoding) throw error(errc::invalid_parameter_value, "invalid encoding name " + in_quotes(name));
    if (encoding->name != "UTF8" && bytes.find('\0') == bytes.npos)  // All other encodings have one byte a character.
        return std::ssize(bytes);
    return std::ranges::count_if(in_other_encoding(bytes, name, "UTF8"), [](char c) { return (c & 0xc0) != 0x80; });
}

/// Starts a new line after each element of the outermost JSON array.
std::string with_line_feeds(std::string_view json) {
    std::string out;
    int depth = 0;
    bool is_in_string = false;
    for (std::size_t i = 0; i < json.size(); ++i) {
        char const c = json[i];
        out += c;
        if (c == '"') is_in_string = !is_in_string;
        else if (is_in_string && c == '\\') out += json[++i];
        if (is_in_string) continue;
        if (c == '[' || c == '{') ++depth;
        else if (c == ']' || c == '}') --depth;
        else if (c == ',' && depth == 1) out += "\n ";
    }
    return out;
}

/// Of one array of pairs, or one of keys and one of values.
std::string json_of_text_arrays(call in) {
    array_value const keys(in.bytes(0)), values(in.bytes(in.size() - 1));
    std::size_t const step = in.size() == 1 ? 2 : 1;
    if (keys.dimensions() > step || keys.dimensions() != values.dimensions())
        throw error(wrong_dimensions, "wrong number of array subscripts");
    if (keys.dimensions() == 2 && keys.dimension(1).length != 2)
        throw error(wrong_dimensions, "array must have two columns");
    if (keys.size() % step != 0) throw error(wrong_dimensions, "array must have even number of elements");
    if (keys.size() != values.size()) throw error(wrong_dimensions, "mismatched array dimensions");
    std::string out = "{";
    for (std::size_t i = 0; i < keys.size(); i += step) {
        if (keys[i].null) throw error(null_refused, "null value not allowed for object key");
        if (i != 0) out += ", ";
        append_json_string(out, keys[i].value.t);
        out += " : ";
        if (nullable_datum const member = values[i + step - 1]; member.null) out += "null";
        else append_json_string(out, member.value.t);
    }
    return out + "}";
}

nullable_datum set_in_document_laxly(call in) {
    if (in.is_null(0) || in.is_null(1) || (in.size() > 3 && in.is_null(3))) return {};
    datum const creates = in.size() > 3 ? in[3] : datum{std::int64_t{1}};
    auto const set = [&](datum to) { return in.ask(function_id::jsonb_set_or_not, {in[0], in[1], to, creates}); };
    if (in.size() < 5 || !in.is_null(4)) {
        std::string_view const treatment = in.size() < 5 ? "use_json_null" : in.bytes(4);
        if (!in.is_null(2)) return set(in[2]);
        if (treatment == "use_json_null") return set(datum{in.context.memory.copy(parse_document("null"))});
        if (treatment == "delete_key") return in.ask(function_id::jsonb_without_path, {in[0], in[1]});
        if (treatment == "return_target") return in[0];
        if (treatment == "raise_exception") throw error(null_refused, "JSON value must not be null");
    }
    throw error(errc::invalid_parameter_value,
                R"(null_value_treatment must be "delete_key", "return_target", "use_json_null", or "raise_exception")");
}

std::string parts_of_identifier(call in) {
    std::string_view rest = in.bytes(0);
    auto const wrong = [&] {
        return error(errc::invalid_parameter_value, "string is not a valid identifier: " + in_quotes(in.bytes(0)));
    };
    array_builder parts(type_id::text);
    do {
        skip_spaces(rest);
        std::string part;
        if (take(rest, "\"")) {
            for (; !take(rest, "\"") || rest.starts_with('"'); rest.remove_prefix(1)) {
                if (rest.empty()) throw wrong();
                part += rest.front();
            }
        } else {
            for (; !rest.empty(); rest.remove_prefix(1)) {
                char const c = rest[0] >= 'A' && rest[0] <= 'Z' ? static_cast<char>(rest[0] + 32) : rest[0];
                bool const is_letter = (c >= 'a' && c <= 'z') || c == '_' || (c & 0x80) != 0;
                if (!is_letter && (part.empty() || (!is_digit(c) && c != '$'))) break;
                part += c;
            }
        }
        if (part.empty()) throw wrong();
        parts.add(datum{std::string_view(part)});
        skip_spaces(rest);
    } while (take(rest, "."));
    if (!rest.empty() && (in.size() == 1 || in.integer(1) != 0)) throw wrong();
    return parts.take();
}

/// TABLESAMPLE's condition, of a row's key, the percentage and the seed.
bool is_row_in_sample(call in) {
    constexpr sqlstate wrong_argument{"2202H"}, wrong_seed{"2202G"};
    if (in.is_null(1)) throw error(wrong_argument, "TABLESAMPLE parameter cannot be null");
    if (in.is_null(2)) throw error(wrong_seed, "TABLESAMPLE REPEATABLE parameter cannot be null");
    if (!(in[1].d >= 0 && in[1].d <= 100)) throw error(wrong_argument, "sample percentage must be between 0 and 100");
    if (in.is_null(0)) return false;
    std::string const seeded = bytes_of(std::bit_cast<std::uint64_t>(in[2].d), 8).append(in.bytes(0));
    return static_cast<double>(hash_of(std::string_view(seeded)) >> 32) * 0x1p-32 * 100 < in[1].d;
}

/// Adds OVERLAPS for one period that is given by its length, and one that is given by its end.
template <type_id Moment, function_id Add, function_id Overlaps, unsigned Flags>
void add_mixed_overlaps(registry& all) {
    auto const overlaps = [](call in) {
        auto const end = [&](std::size_t i) {
            if (in.arguments.type(i).id != type_id::interval) return in.arguments[i];
            return in.is_null(i - 1) || in.is_null(i) ? nullable_datum{} : in.ask(Add, {in[i - 1], in[i]});
        };
        return in.ask(Overlaps, {in.arguments[0], end(1), in.arguments[2], end(3)});
    };
    all.add<registry::nonstrict | Flags>("overlaps", {Moment, Moment, Moment, type_id::interval}, type_id::boolean,
                                         overlaps);
    all.add<registry::nonstrict | Flags>("overlaps", {Moment, type_id::interval, Moment, Moment}, type_id::boolean,
                                         overlaps);
}

}  // namespace

void add_ordinary(registry& all) {
    constexpr type_id text = type_id::text, texts = array_of(text), bytea = type_id::bytea, name = type_id::name,
                      jsonb = type_id::jsonb, truth = type_id::boolean;
    all.add("width_bucket", {any_compatible, any_compatible_array}, type_id::int4,
            [](call in) { return bucket_among_thresholds(in); });
    all.add<registry::stable>("convert_from", {bytea, name}, text,
                              [](call in) { return in_other_encoding(in.bytes(0), in.bytes(1), "UTF8"); });
    all.add<registry::stable>("convert_to", {text, name}, bytea,
                              [](call in) { return in_other_encoding(in.bytes(0), "UTF8", in.bytes(1)); });
    all.add<registry::stable>("convert", {bytea, name, name}, bytea,
                              [](call in) { return in_other_encoding(in.bytes(0), in.bytes(1), in.bytes(2)); });
    all.add<registry::stable>("length", {bytea, name}, type_id::int4,
                              [](call in) { return characters_in_encoding(in.bytes(0), in.bytes(1)); });
    all.add<registry::stable>("array_to_json", {any_array, truth}, type_id::json, [](call in) {
        std::string_view const json = exec::functions::to_json(in.context, in.arguments);
        return in.integer(1) != 0 ? with_line_feeds(json) : std::string(json);
    });
    auto const object = [](call in) { return json_of_text_arrays(in); };
    all.add("json_object", {texts}, type_id::json, object);
    all.add("json_object", {texts, texts}, type_id::json, object);
    auto const binary_object = [](call in) { return parse_document(json_of_text_arrays(in)); };
    all.add("jsonb_object", {texts}, jsonb, binary_object);
    all.add("jsonb_object", {texts, texts}, jsonb, binary_object);
    auto const set_laxly = [](call in) { return set_in_document_laxly(in); };
    all.add<registry::nonstrict>("jsonb_set_lax", {jsonb, texts, jsonb}, jsonb, set_laxly);
    all.add<registry::nonstrict>("jsonb_set_lax", {jsonb, texts, jsonb, truth}, jsonb, set_laxly);
    all.add<registry::nonstrict>("jsonb_set_lax", {jsonb, texts, jsonb, truth, text}, jsonb, set_laxly);
    // The last argument is the document that takes the place of NULL.
    all.add<registry::nonstrict>("phantom_assign", {jsonb, texts, jsonb, jsonb}, jsonb, [](call in) {
        auto const document = [&](std::size_t i) {
            return in.is_null(i) ? document_view() : document_view(in.bytes(i));
        };
        if (in.is_null(1)) throw error(null_refused, "path must not be null");
        return document_assignment(array_value(in.bytes(1)), document(2)).apply(document(in.is_null(0) ? 3 : 0));
    });
    add_mixed_overlaps<type_id::time, function_id::time_add, function_id::time_overlaps, 0>(all);
    add_mixed_overlaps<type_id::timestamp, function_id::timestamp_add, function_id::timestamp_overlaps, 0>(all);
    add_mixed_overlaps<type_id::timestamptz, function_id::timestamptz_add, function_id::timestamptz_overlaps,
                       registry::stable>(all);
    auto const parts = [](call in) { return parts_of_identifier(in); };
    all.add("parse_ident", {text}, texts, parts);
    all.add("parse_ident", {text, truth}, texts, parts);
    all.add<function_signature::volatile_>("timeofday", {}, text, [](call in) {
        return in.ask(function_id::timestamptz_to_char,
                      {datum{in.context.clock()}, datum{std::string_view("Dy Mon DD HH24:MI:SS.US YYYY TZ")}});
    });
    all.add<function_signature::volatile_>("pg_terminate_backend", {type_id::int4, type_id::int8}, truth, [](call in) {
        return in.ask(function_id::pg_terminate_backend, {in[0], in[1]});
    });
    all.add("phantom_name_like", {text, text}, truth,
            [](call in) { return is_catalog_name_like(in.bytes(0), in.bytes(1)); });
    all.add<registry::nonstrict>("phantom_in_sample", {bytea, type_id::float8, type_id::float8}, truth,
                                 [](call in) { return is_row_in_sample(in); });
}

}  // namespace phantomdb::packed
