// expect: the plan does not use index `by_body`, which serves matches in its own configuration
#include <phantomdb/database/planned.hpp>
#include <phantomdb/database/search.hpp>

namespace pdb = phantomdb;

struct note {
    int id;
    std::string body;
};

#ifdef PHANTOMDB_CONTROL
using notes = pdb::table<"notes", note, pdb::text_index<"by_body", &note::body, "german">>;
#else
using notes = pdb::table<"notes", note, pdb::text_index<"by_body", &note::body, "english">>;
#endif
static constexpr auto query = pdb::from<notes> | pdb::where(pdb::matches<"german">(pdb::col<&note::body>, "Schiff"));
static_assert(pdb::must_use_index<query, "by_body">);
