/// @file Defines the functions and operators of hstore.
#pragma once

#include <phantomdb/functions/packed/registry.hpp>
#include <phantomdb/value/packed/hstore.hpp>

#include <unordered_set>

namespace phantomdb::packed {

namespace {

document_view hstore_at(call in, std::size_t i) { return document_view(in.bytes(i)); }

nullable_datum hstore_lookup(call in, nullable_datum const& key) {
    auto const member = key.null ? std::nullopt : hstore_at(in, 0).find(key.value.t);
    return member ? hstore_text(*member) : nullable_datum{};
}

/// The elements of the second argument, without NULLs.
std::unordered_set<std::string_view> listed_keys(call in) {
    array_value const array(in.bytes(1));
    std::unordered_set<std::string_view> keys;
    for (std::size_t i = 0; i < array.size(); ++i) {
        if (!array[i].null) keys.insert(array[i].value.t);
    }
    return keys;
}

bool has_listed_key(call in, bool present) {
    for (std::string_view key : listed_keys(in)) {
        if (hstore_at(in, 0).find(key).has_value() == present) return true;
    }
    return false;
}

std::string hstore_without(call in, function_ref<bool(std::string_view key)> is_removed) {
    auto pairs = pairs_of_hstore(in.bytes(0));
    std::erase_if(pairs, [&](hstore_pair const& pair) { return is_removed(pair.key); });
    return hstore_of_pairs(pairs);
}
std::string hstore_by_list(call in, bool keeps_listed) {
    auto const keys = listed_keys(in);
    return hstore_without(in, [&](std::string_view key) { return keys.contains(key) != keeps_listed; });
}

enum class hstore_part : std::uint8_t { keys, values, both };

array_builder hstore_elements(call in, hstore_part part) {
    array_builder array(type_id::text);
    for (auto const& [key, text] : pairs_of_hstore(in.bytes(0))) {
        if (part != hstore_part::values) array.add(datum{key});
        if (part != hstore_part::keys) array.add(text);
    }
    return array;
}

template <hstore_part Part>
void hstore_rows(exec::call_context&, exec::call_arguments const& in, exec::row_emitter const& on_row) {
    for (auto const& [key, text] : pairs_of_hstore(in[0].value.t)) {
        nullable_datum const cells[] = {datum{key}, text};
        if (!(Part == hstore_part::both ? on_row(cells) : emit_one(on_row, cells[Part == hstore_part::values]))) return;
    }
}

nullable_datum hstore_of_arrays(call in) {
    if (in.is_null(0)) return {};
    array_value const keys(in.bytes(0)), values(in.bytes(in.is_null(1) ? 0 : 1));
    if (keys.dimensions() > 1 || values.dimensions() > 1)
        throw error(errc::array_subscript_error, "wrong number of array subscripts");
    if (keys.shape() != values.shape()) throw error(errc::array_subscript_error, "arrays must have same bounds");
    std::vector<hstore_pair> pairs;
    for (std::size_t i = 0; i < keys.size(); ++i)
        pairs.push_back({hstore_key(keys[i]), in.is_null(1) ? nullable_datum{} : values[i]});
    return datum{in.context.memory.copy(hstore_of_pairs(pairs))};
}

bool is_json_number(std::string_view text) {
    auto digits = [&] {
        std::size_t const count = std::min(text.find_first_not_of("0123456789"), text.size());
        text.remove_prefix(count);
        return count > 0;
    };
    take(text, "-");
    if ((!take(text, "0") && !digits()) || (take(text, ".") && !digits())) return false;
    if (!take(text, "e") && !take(text, "E")) return text.empty();
    if (!take(text, "+")) take(text, "-");
    return digits() && text.empty();
}

/// JSON in which values that look like numbers or booleans are such.
std::string loose_json(call in) {
    std::string out = "{";
    for (auto const& [key, text] : pairs_of_hstore(in.bytes(0))) {
        if (out.size() > 1) out += ", ";
        append_json_string(out, key);
        out += ": ";
        if (text.null) out += "null";
        else if (text.value.t == "t" || text.value.t == "f") out += text.value.t == "t" ? "true" : "false";
        else if (is_json_number(text.value.t)) out += text.value.t;
        else append_json_string(out, text.value.t);
    }
    return out + '}';
}

}  // namespace

void add_hstore(registry& all) {
    constexpr type_id hstore = type_id::hstore, text = type_id::text, texts = array_of(text),
                      boolean = type_id::boolean;
    all.add("=", {hstore, hstore}, boolean, [](call in) { return in.bytes(0) == in.bytes(1); });
    all.add("<>", {hstore, hstore}, boolean, [](call in) { return in.bytes(0) != in.bytes(1); });
    all.add("-> fetchval", {hstore, text}, text, [](call in) { return hstore_lookup(in, in[1]); });
    all.add("-> slice_array", {hstore, texts}, texts, [](call in) {
        array_value const keys(in.bytes(1));
        array_builder values(type_id::text);
        for (std::size_t i = 0; i < keys.size(); ++i) values.add(hstore_lookup(in, keys[i]));
        return values.take(keys.shape());
    });
    all.add("? exist isexists", {hstore, text}, boolean,
            [](call in) { return has_key(hstore_at(in, 0), in.bytes(1)); });
    all.add("defined isdefined", {hstore, text}, boolean, [](call in) { return !hstore_lookup(in, in[1]).null; });
    all.add("?| exists_any", {hstore, texts}, boolean, [](call in) { return has_listed_key(in, true); });
    all.add("?& exists_all", {hstore, texts}, boolean, [](call in) { return !has_listed_key(in, false); });
    all.add_pair("@> hs_contains", "<@ hs_contained", hstore, hstore, boolean,
                 [](call in) { return contains(hstore_at(in, 0), hstore_at(in, 1)); });
    all.add("|| hs_concat", {hstore, hstore}, hstore,
            [](call in) { return in.ask(function_id::jsonb_concat, {in[0], in[1]}); });
    all.add("- delete", {hstore, text}, hstore,
            [](call in) { return hstore_without(in, [&](std::string_view key) { return key == in.bytes(1); }); });
    all.add("- delete", {hstore, texts}, hstore, [](call in) { return hstore_by_list(in, false); });
    all.add("- delete", {hstore, hstore}, hstore, [](call in) {
        return hstore_without(in, [&](std::string_view key) {
            auto const other = hstore_at(in, 1).find(key);
            return other && compare(*other, *hstore_at(in, 0).find(key)) == 0;
        });
    });
    // UPDATE … SET h[key] = value
    all.add<registry::nonstrict>("hstore_assign", {hstore, text, text}, hstore, [](call in) {
        if (in.is_null(1)) throw error(errc::null_value_not_allowed, "hstore subscript in assignment must not be null");
        auto pairs = in.is_null(0) ? std::vector<hstore_pair>() : pairs_of_hstore(in.bytes(0));
        pairs.insert(pairs.begin(), hstore_pair{in.bytes(1), in.arguments[2]});
        return hstore_of_pairs(pairs);
    });
    all.add("slice", {hstore, texts}, hstore, [](call in) { return hstore_by_list(in, true); });

    all.add<registry::nonstrict>("hstore tconvert", {text, text}, hstore, [](call in) {
        return in.is_null(0) ? nullable_datum{}
                             : datum{in.context.memory.copy(hstore_of_pairs({{in.bytes(0), in.arguments[1]}}))};
    });
    all.add<registry::nonstrict>("hstore", {texts, texts}, hstore, [](call in) { return hstore_of_arrays(in); });
    all.add("hstore", {texts}, hstore, [](call in) { return hstore_of_array(array_value(in.bytes(0))); });

    all.add("akeys", {hstore}, texts, [](call in) { return hstore_elements(in, hstore_part::keys).take(); });
    all.add("avals", {hstore}, texts, [](call in) { return hstore_elements(in, hstore_part::values).take(); });
    all.add("%% hstore_to_array", {hstore}, texts,
            [](call in) { return hstore_elements(in, hstore_part::both).take(); });
    all.add("%# hstore_to_matrix", {hstore}, texts, [](call in) {
        array_dimension const shape[] = {{static_cast<std::int32_t>(hstore_at(in, 0).size()), 1}, {2, 1}};
        return hstore_elements(in, hstore_part::both).take(shape);
    });
    all.add_set("skeys", {hstore}, text, hstore_rows<hstore_part::keys>);
    all.add_set("svals", {hstore}, text, hstore_rows<hstore_part::values>);
    all.add_set("each", {hstore}, text, hstore_rows<hstore_part::both>);
    all.add("hstore_to_json", {hstore}, type_id::json, [](call in) { return to_text(hstore_at(in, 0)); });
    all.add("hstore_to_jsonb", {hstore}, type_id::jsonb, [](call in) { return in[0]; });
    all.add("hstore_to_json_loose", {hstore}, type_id::json, [](call in) { return loose_json(in); });
    all.add("hstore_to_jsonb_loose", {hstore}, type_id::jsonb, [](call in) { return parse_document(loose_json(in)); });
}

}  // namespace phantomdb::packed
