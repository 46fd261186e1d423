// expect: index `by_body` needs a std::vector or a document, and `body` is text
#include <phantomdb/database/planned.hpp>
#include <phantomdb/database/search.hpp>

namespace pdb = phantomdb;

struct note {
    int id;
    std::string body;
};

#ifdef PHANTOMDB_CONTROL
using notes = pdb::table<"notes", note, pdb::trigram_index<"by_body", &note::body>>;
#else
using notes = pdb::table<"notes", note, pdb::inverted_index<"by_body", &note::body>>;
#endif
static_assert(pdb::must_be_sound<notes>::done);
