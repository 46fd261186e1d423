/// @file Builds the sort keys that a key recipe describes.
#pragma once

#include <phantomdb/codec/key.hpp>
#include <phantomdb/functions/collation_key.hpp>
#include <phantomdb/functions/collation_library.hpp>
#include <phantomdb/value/array.hpp>
#include <phantomdb/value/compare.hpp>
#include <phantomdb/value/packed.hpp>
#include <phantomdb/value/packed/hstore.hpp>
#include <phantomdb/value/record.hpp>

#include <string>
#include <string_view>

namespace phantomdb::exec {

namespace {

/// Removes the first recipe from `recipes` and returns it.
std::string_view take_key_recipe(std::string_view& recipes) {
    std::string_view const whole = recipes;
    auto const require = [](bool condition) {
        if (!condition) throw error(errc::invalid_parameter_value, "invalid key recipe");
    };
    int depth = 0;
    do {
        require(!recipes.empty());
        char const kind = recipes.front();
        recipes.remove_prefix(1);
        depth += (kind == '(') - (kind == ')');
        if (kind != 'd' && kind != 'n') continue;
        std::int64_t const length = packed::take_number(recipes);
        require(length >= 0 && packed::take(recipes, ":") && length <= std::ssize(recipes));
        recipes.remove_prefix(static_cast<std::size_t>(length));
    } while (depth > 0);
    return whole.substr(0, whole.size() - recipes.size());
}

void append_bytes_to_key(std::string& key, std::string_view bytes) {
    codec::append_key(key, type_id::bytea, datum{bytes}, {.never_null = true});
}

/// PostgreSQL compares all keys and values as one string, then the number of pairs (fewer come first). Last it
/// compares where each string ends, and whether it is NULL.
void append_hstore_order(std::string& key, std::string_view stored) {
    auto const pairs = packed::pairs_of_hstore(stored);
    std::string characters, ends;
    for (auto const& [name, text] : pairs) {
        characters += name;
        ends += packed::bytes_of(2 * characters.size(), 5);
        if (!text.null) characters += text.value.t;
        ends += packed::bytes_of(2 * characters.size() + text.null, 5);
    }
    append_bytes_to_key(key, characters);
    key += packed::bytes_of(pairs.size(), 4);
    key += ends;
}

void append_collation_key(std::string& key, arena& memory, type_id type, datum value, std::string_view recipe);

/// Uses the layout of codec/record_key.ipp.
void append_collated_fields(std::string& key, arena& memory, std::string_view record, std::string_view recipes) {
    std::size_t end = key.size();
    for (record_value fields(record); !fields.at_end();) {
        record_field const field = fields.next();
        std::string_view const recipe = recipes.empty() ? plain_key_recipe : take_key_recipe(recipes);
        key += field.cell.null ? '\x02' : '\x01';
        if (field.cell.null) continue;
        append_collation_key(key, memory, field.type.id, field.cell.value, recipe);
        end = key.size();
    }
    key.resize(end);
    key += '\x03';
}

void append_collation_key(std::string& key, arena& memory, type_id type, datum value, std::string_view recipe) {
    if (!is_comparable(type)) throw_not_comparable(type);
    char const kind = recipe.front();
    if (is_array(type) && recipe != plain_key_recipe) {
        std::string const keys = collation_keys(memory, value.t, recipe);
        codec::append_key(key, array_of(type_id::bytea), datum{std::string_view(keys)}, {.never_null = true});
    } else if (type == type_id::record && kind == '(') {
        append_collated_fields(key, memory, value.t, recipe.substr(1, recipe.size() - 2));
    } else if (type == type_id::hstore && recipe == hstore_key_recipe) {
        append_hstore_order(key, value.t);
    } else if (is_string(type) && (kind == 'd' || kind == 'n')) {
        std::string const text(type == type_id::citext   ? packed_key(type, value.t)
                               : type == type_id::bpchar ? without_trailing_blanks(value.t)
                                                         : value.t);
        append_bytes_to_key(key, collations().sort_key(memory, text, recipe.substr(recipe.find(':') + 1), kind == 'd'));
    } else {
        codec::append_key(key, type, value, {.never_null = true});
    }
}

}  // namespace

std::string collation_key(arena& memory, type_id type, datum value, std::string_view recipe) {
    std::string key;
    append_collation_key(key, memory, type, value, take_key_recipe(recipe));
    return key;
}

std::string collation_keys(arena& memory, std::string_view array, std::string_view recipe) {
    array_value const elements(array);
    array_builder keys(type_id::bytea);
    for (std::size_t i = 0; i < elements.size(); ++i) {
        nullable_datum const cell = elements[i];
        std::string const key = cell.null ? "" : collation_key(memory, elements.element_type(), cell.value, recipe);
        keys.add(cell.null ? cell : nullable_datum{datum{std::string_view(key)}});
    }
    return keys.take(elements.shape());
}

}  // namespace phantomdb::exec
