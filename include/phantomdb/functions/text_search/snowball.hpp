/// @file Makes the Snowball stemmers available to text search. A program that includes this header must link libstemmer.
#pragma once

#include <phantomdb/functions/text_search/stemmer_library.hpp>

#include <libstemmer.h>

namespace phantomdb::text_search {

inline constexpr stemmer_library snowball_library{sb_stemmer_new, sb_stemmer_delete, sb_stemmer_stem,
                                                  sb_stemmer_length};
inline stemmer_library const* const snowball_registration = linked_stemmers = &snowball_library;

}  // namespace phantomdb::text_search
