/// @file Defines what the binder knows about the functions of text search beyond their signatures.
#pragma once

#include <phantomdb/functions/text_search/objects.hpp>
#include <phantomdb/query/function.hpp>

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

namespace phantomdb::sql {

/// Returns the function that takes the portable form of `object` as its first argument, if a user defined that object.
inline std::optional<function_id> portable_twin(function_signature const& function, schema::catalog const& catalog,
                                                schema::object_id object) {
    bool const is_stored = function.arguments[0] == type_id::regconfig
                               ? catalog.get<schema::ts_configuration_descriptor>(object) != nullptr
                               : catalog.get<schema::ts_dictionary_descriptor>(object) != nullptr;
    if (!is_stored) return std::nullopt;
    for (function_id const id :
         packed_functions_named(std::string(text_search::portable_prefix).append(function.name))) {
        if (std::equal(function.arguments + 1, std::end(function.arguments), signature_of(id).arguments + 1)) return id;
    }
    return std::nullopt;
}

/// Returns the columns of a set-returning function of text search, and none for other functions.
inline std::vector<std::pair<std::string_view, type_id>> text_search_columns(function_signature const& function) {
    constexpr type_id text = type_id::text, int4 = type_id::int4, dictionary = type_id::regdictionary;
    if (function.name == "unnest" && function.arguments[0] == type_id::tsvector)
        return {{"lexeme", text}, {"positions", array_of(type_id::int2)}, {"weights", array_of(text)}};
    if (function.name == "ts_stat") return {{"word", text}, {"ndoc", int4}, {"nentry", int4}};
    if (function.name == "ts_parse") return {{"tokid", int4}, {"token", text}};
    if (function.name == "ts_token_type") return {{"tokid", int4}, {"alias", text}, {"description", text}};
    if (function.name != "ts_debug") return {};
    return {{"alias", text},
            {"description", text},
            {"token", text},
            {"dictionaries", array_of(dictionary)},
            {"dictionary", dictionary},
            {"lexemes", array_of(text)}};
}

}  // namespace phantomdb::sql
