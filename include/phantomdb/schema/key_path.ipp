/// @file Defines what schema/key_path.hpp declares.
#pragma once

#include <phantomdb/schema/key_path.hpp>

namespace phantomdb::schema {

key_path path_of(index_key const& key) {
    auto const& parts = key.code.parts;
    if (parts.empty() || parts.back().function != "phantom.path") return {};
    auto const &document = parts[parts.back().operands[0]], &path = parts[parts.back().operands[1]];
    if (document.what != expression_code::step::column || !path.constant || path.constant->get().null) return {};
    return {static_cast<std::int16_t>(document.number), path.constant->get().value.t};
}

std::vector<key_path> paths_of(index_descriptor const& index) {
    std::vector<key_path> paths;
    for (std::size_t k = 0; k < index.keys.size() && !index.is_definition_only() && !index.is_search(); ++k) {
        if (!path_of(index.keys[k])) continue;
        paths.resize(index.keys.size());
        paths[k] = path_of(index.keys[k]);
    }
    return paths;
}

index_key make_path_key(key_path wanted, std::string expression) {
    index_key key;
    key.expression = std::move(expression);
    auto const add = [&](expression_code::step what, type_id type) -> auto& {
        auto& part = key.code.parts.emplace_back();
        part.what = what, part.type = {type};
        return part;
    };
    add(expression_code::step::column, type_id::jsonb).number = wanted.document;
    add(expression_code::step::literal, type_id::text).constant = value(sql_type{type_id::text}, datum{wanted.path});
    auto& call = add(expression_code::step::call, type_id::jsonb);
    call.function = "phantom.path";
    call.signature = {type_id::jsonb, type_id::text};
    call.operands = {0, 1};
    return key;
}

}  // namespace phantomdb::schema
