/// @file Registers the little there is of text search: comparisons of tsvector, and `unaccent`.
#pragma once

#include <phantomdb/exec/collation_library.hpp>
#include <phantomdb/exec/packed/registry.hpp>

namespace phantomdb::packed {

namespace {

std::string without_accents(std::string_view text) {
    if (!exec::linked_unaccent) raise(errc::feature_not_supported, "unaccent needs the library phantomdb::sql");
    return exec::linked_unaccent(text);
}

}  // namespace

void add_tsvector(registry& all) { all.add_comparisons<type_id::tsvector>(type_id::tsvector); }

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
