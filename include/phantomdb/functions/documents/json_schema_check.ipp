/// @file Defines which JSON Schemas are well formed, and where their references lead.
#pragma once

#include <phantomdb/functions/documents/ecma_pattern.hpp>
#include <phantomdb/functions/documents/json_schema.hpp>
#include <phantomdb/value/document.hpp>

#include <algorithm>
#include <charconv>
#include <initializer_list>
#include <set>

namespace phantomdb::documents {

namespace {

bool is_among(std::string_view word, std::initializer_list<std::string_view> words) {
    return std::ranges::count(words, word) > 0;
}
bool takes_schema(std::string_view word) {
    return is_among(word, {"not", "if", "then", "else", "items", "contains", "additionalProperties", "propertyNames",
                           "unevaluatedItems", "unevaluatedProperties"});
}
bool takes_schema_array(std::string_view word) { return is_among(word, {"allOf", "anyOf", "oneOf", "prefixItems"}); }
bool takes_schema_object(std::string_view word) {
    return is_among(word, {"properties", "patternProperties", "dependentSchemas", "$defs", "definitions"});
}

template <class Test>
bool all_parts(document_view container, Test const& test) {
    for (std::size_t i = 0; i < container.size(); ++i) {
        if (!test(container.is_object() ? container.member(i) : container.element(i))) return false;
    }
    return true;
}

void add_subschemas(document_view schema, std::vector<document_view>& into) {
    for (std::size_t i = 0; schema.is_object() && i < schema.size(); ++i) {
        if (takes_schema(schema.key(i))) into.push_back(schema.member(i));
        if (takes_schema_array(schema.key(i)) || takes_schema_object(schema.key(i)))
            all_parts(schema.member(i), [&](document_view part) { return into.push_back(part), true; });
    }
}

bool fits_keyword(std::string_view word, document_view value) {
    auto const is_names = [](document_view list) {
        return list.is_array() && all_parts(list, [](document_view one) { return one.is_string(); });
    };
    auto const is_type = [](document_view one) {
        return one.is_string() &&
               is_among(one.as_string(), {"null", "boolean", "object", "array", "number", "integer", "string"});
    };
    if (takes_schema_array(word)) return value.is_array() && value.size() > 0;
    if (takes_schema_object(word)) return value.is_object();
    if (is_among(word, {"minimum", "maximum", "exclusiveMinimum", "exclusiveMaximum"})) return value.is_number();
    if (is_among(word, {"minLength", "maxLength", "minItems", "maxItems", "minContains", "maxContains", "minProperties",
                        "maxProperties"}))
        return whole_number(value).value_or(-1) >= 0;
    if (is_among(word, {"pattern", "$ref", "$anchor"})) return value.is_string();
    if (arena digits; word == "multipleOf")
        return value.is_number() && compare(value.as_numeric(digits), numeric::from(0)) > 0;
    if (word == "type") return value.is_array() ? all_parts(value, is_type) : is_type(value);
    if (word == "required") return is_names(value);
    if (word == "dependentRequired") return value.is_object() && all_parts(value, is_names);
    if (word == "enum") return value.is_array();
    return word != "uniqueItems" || value.is_boolean();
}

/// Undoes the escapes of URIs and of JSON pointers.
std::string pointer_step(std::string_view written) {
    std::string step;
    for (std::size_t at = 0; at < written.size(); ++at) {
        std::string_view const next = written.substr(at, 3);
        unsigned byte = static_cast<unsigned char>(next[0]);
        if (next.starts_with("~0") || next.starts_with("~1")) byte = written[++at] == '0' ? '~' : '/';
        else if (next.size() == 3 && next[0] == '%')
            std::from_chars(next.data() + 1, next.data() + 3, byte, 16), at += 2;
        step += static_cast<char>(byte);
    }
    return step;
}

maybe_value anchored_schema(document_view root, std::string_view name) {
    std::vector<document_view> all{root};
    for (std::size_t i = 0; i < all.size(); ++i) {
        maybe_value const anchor = all[i].find("$anchor");
        if (anchor && anchor->is_string() && anchor->as_string() == name) return all[i];
        add_subschemas(all[i], all);
    }
    return std::nullopt;
}

/// Whether a subschema has an `id`, as `$id` was called up to draft 4, that changes where its references lead.
bool rebases_references(document_view schema) {
    maybe_value const id = schema.find("id");
    if (!id || !id->is_string() || id->as_string().starts_with('#') || schema.find("$ref")) return false;
    std::vector<document_view> all{schema};
    for (std::size_t i = 0; i < all.size(); ++i) {
        if (all[i].find("$ref")) return true;
        add_subschemas(all[i], all);
    }
    return false;
}

}  // namespace

schema_draft draft_of(document_view root) {
    constexpr std::string_view site = "json-schema.org/draft";
    maybe_value const uri = root.find("$schema");
    std::size_t const at = uri && uri->is_string() ? uri->as_string().find(site) : site.npos;
    if (at == site.npos) return schema_draft::draft2020;
    std::string_view const version = uri->as_string().substr(at + site.size(), 3);
    if (is_among(version, {"-00", "-01", "-02"}))
        throw error(errc::feature_not_supported, "JSON Schema drafts before draft 3 are not supported");
    if (version == "-03") return schema_draft::draft3;
    if (version == "-04" || version == "-05") return schema_draft::draft4;
    if (version == "-06") return schema_draft::draft6;
    if (version == "-07") return schema_draft::draft7;
    return uri->as_string().find("/2019-09/") != site.npos ? schema_draft::draft2019 : schema_draft::draft2020;
}

document_view referenced_schema(document_view root, std::string_view reference) {
    if (!reference.starts_with('#')) {
        throw error(errc::feature_not_supported, "references to other JSON Schemas are not supported")
            .with_hint("Copy the schema into $defs, and refer to \"#/$defs/name\".");
    }
    std::string_view rest = reference.substr(1);
    maybe_value target = rest.empty() || rest.starts_with('/') ? root : anchored_schema(root, rest);
    while (target && rest.starts_with('/')) {
        std::size_t const end = std::min(rest.find('/', 1), rest.size());
        target = target->step(pointer_step(rest.substr(1, end - 1)));
        rest.remove_prefix(end);
    }
    if (!target) refuse("invalid JSON Schema: \"" + std::string(reference) + "\" leads nowhere");
    return *target;
}

void check_schema(document_view schema) {
    std::vector<document_view> all{schema};
    std::set<char const*> checked;
    schema_draft const draft = draft_of(schema);
    for (std::size_t n = 0; n < all.size(); ++n) {
        document_view const one = all[n];
        check_cancelled();
        if (one.is_boolean() || !checked.insert(one.bytes().data()).second) continue;
        if (!one.is_object()) refuse("invalid JSON Schema: " + excerpt(one) + " is neither an object nor a boolean");
        for (std::size_t i = 0; i < one.size(); ++i) {
            std::string const word(one.key(i));
            document_view const value = one.member(i);
            // Ignoring these would let documents pass that the author means to refuse.
            if (is_among(word, {"$dynamicRef", "$recursiveRef", "dependencies"}) || (word == "$id" && n > 0) ||
                (draft == schema_draft::draft3 && is_among(word, {"divisibleBy", "extends", "disallow"})) ||
                (draft <= schema_draft::draft4 && word == "id" && n > 0 && rebases_references(one)))
                throw error(errc::feature_not_supported, word + " is not supported inside a JSON Schema");
            if (!fits_keyword(word, value)) refuse("invalid JSON Schema: " + word + " cannot be " + excerpt(value));
            if (word == "$ref") all.push_back(referenced_schema(schema, value.as_string()));
            if (word == "pattern") matches_ecma_pattern("", value.as_string());
            for (std::size_t k = 0; word == "patternProperties" && k < value.size(); ++k)
                matches_ecma_pattern("", value.key(k));
        }
        add_subschemas(one, all);
    }
}

}  // namespace phantomdb::documents
