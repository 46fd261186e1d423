/// @file Lists the templates of text search dictionaries, and the functions that the catalogs of text search name.
#pragma once

#include <phantomdb/catalog/text_search_names.hpp>

#include <array>
#include <string_view>

namespace phantomdb::sql {

struct text_search_template {
    schema::dictionary_template method;
    std::string_view name, comment;
    schema::object_id init_id;  ///< The function `lexize` has the next id.
    std::string_view init, lexize;

    schema::object_id id() const { return static_cast<schema::object_id>(method); }
};

inline constexpr text_search_template text_search_templates[] = {
    {schema::dictionary_template::simple, "simple", "simple dictionary: just lower case and check for stopword", 3725,
     "dsimple_init", "dsimple_lexize"},
    {schema::dictionary_template::synonym, "synonym", "synonym dictionary: replace word by its synonym", 3728,
     "dsynonym_init", "dsynonym_lexize"},
    {schema::dictionary_template::snowball, "snowball", "snowball stemmer", 3731, "dsnowball_init", "dsnowball_lexize"},
    {schema::dictionary_template::unaccent, "unaccent", "", 3740, "unaccent_init", "unaccent_lexize"}};

inline constexpr schema::object_id first_parser_function_id = 3717;
inline constexpr std::array parser_functions{"prsd_start", "prsd_nexttoken", "prsd_end", "prsd_headline",
                                             "prsd_lextype"};

/// Returns the name of a function that has no row in pg_proc because queries cannot call it, or an empty string.
inline std::string_view text_search_function_name(schema::object_id id) {
    if (id - first_parser_function_id < parser_functions.size()) return parser_functions[id - first_parser_function_id];
    for (auto const& entry : text_search_templates) {
        if (id == entry.init_id) return entry.init;
        if (id == entry.init_id + 1) return entry.lexize;
    }
    return built_in_trigger_name(id);
}

}  // namespace phantomdb::sql
