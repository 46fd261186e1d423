/// @file Defines the functions about character encodings and Unicode normalization.
#pragma once

#include <phantomdb/functions/collation_library.hpp>
#include <phantomdb/functions/packed/registry.hpp>
#include <phantomdb/value/encoding_numbers.hpp>

namespace phantomdb::packed {

namespace {

std::string unicode_normal_form(call in) {
    if (exec::linked_normalize == nullptr)
        raise(errc::feature_not_supported, "normalize needs the library phantomdb::sql");
    return exec::linked_normalize(in.bytes(0), in.size() > 1 ? in.bytes(1) : "NFC");
}

}  // namespace

void add_encodings(registry& all) {
    constexpr type_id text = type_id::text, int4 = type_id::int4;
    all.add<registry::stable>("pg_char_to_encoding", {type_id::name}, int4,
                              [](call in) { return number_of_encoding(in.bytes(0)); });
    all.add("pg_encoding_max_length", {int4}, int4, [](call in) {
        numbered_encoding const encoding = encoding_with_number(in.integer(0));
        return encoding.name.empty() ? nullable_datum() : datum{encoding.max_character_bytes};
    });
    auto const normalize = [](call in) { return unicode_normal_form(in); };
    all.add("normalize", {text}, text, normalize);
    all.add("normalize", {text, text}, text, normalize);
    auto const is_normalized = [](call in) { return unicode_normal_form(in) == in.bytes(0); };
    all.add("is_normalized", {text}, type_id::boolean, is_normalized);
    all.add("is_normalized", {text, text}, type_id::boolean, is_normalized);
}

}  // namespace phantomdb::packed
