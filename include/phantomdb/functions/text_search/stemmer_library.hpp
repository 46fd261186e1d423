/// @file Defines `stemmer_library`, through which the engine reaches libstemmer without linking it.
#pragma once

struct sb_stemmer;

namespace phantomdb::text_search {

struct stemmer_library {
    sb_stemmer* (*open)(char const* language, char const* encoding);
    void (*close)(sb_stemmer*);
    unsigned char const* (*stem)(sb_stemmer*, unsigned char const* word, int size);
    int (*stem_size)(sb_stemmer*);
};

/// It is set before `main` in programs that include snowball.hpp, and null in others.
inline stemmer_library const* linked_stemmers = nullptr;

}  // namespace phantomdb::text_search
