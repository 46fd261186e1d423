/// @file Registers the supported parts of text search: comparison and concatenation of tsvector, and `unaccent`.
#pragma once

#include <phantomdb/functions/collation_library.hpp>
#include <phantomdb/functions/packed/registry.hpp>
#include <phantomdb/value/packed/tsvector.hpp>

#include <algorithm>
#include <string>
#include <string_view>

namespace phantomdb::packed {

namespace {

std::string without_accents(std::string_view text) {
    if (!exec::linked_unaccent) raise(errc::feature_not_supported, "unaccent needs the library phantomdb::sql");
    return exec::linked_unaccent(text);
}

/// The positions of the right side follow the last one of the left side. A word ends at the highest position there is.
std::string concatenated_tsvectors(std::string_view left, std::string_view right) {
    lexeme_map lexemes = lexemes_of(left);
    unsigned offset = 0;
    for (auto const& [word, positions] : lexemes) {
        if (!positions.empty()) offset = std::max(offset, positions.rbegin()->first);
    }
    for (auto const& [word, positions] : lexemes_of(right)) {
        lexeme_positions& joined = lexemes[word];
        for (auto const& [position, weight] : positions) {
            if (!joined.contains(lexeme_position_max))
                add_position(joined, std::min(position + offset, lexeme_position_max), weight);
        }
    }
    return tsvector_of(lexemes);
}

}  // namespace

void add_tsvector(registry& all) {
    constexpr type_id tsvector = type_id::tsvector;
    all.add_comparisons<tsvector>(tsvector);
    all.add("|| tsvector_concat", {tsvector, tsvector}, tsvector,
            [](call in) { return concatenated_tsvectors(in.bytes(0), in.bytes(1)); });
}

void add_unaccent(registry& all) {
    constexpr type_id text = type_id::text;
    all.add<registry::stable>("unaccent", {text}, text, [](call in) { return without_accents(in.bytes(0)); });
    all.add<registry::stable>("unaccent", {text, text}, text, [](call in) {
        std::string_view const dictionary = in.bytes(0);
        if (dictionary != "unaccent" && !dictionary.ends_with(".unaccent"))
            throw error(errc::undefined_object, "text search dictionary " + in_quotes(dictionary) + " does not exist");
        return without_accents(in.bytes(1));
    });
}

}  // namespace phantomdb::packed
