// expect: bm25 needs exactly one bm25_index of column `body`
#include <phantomdb/database/planned.hpp>
#include <phantomdb/database/search.hpp>

namespace pdb = phantomdb;

struct note {
    int id;
    std::string body;
};

#ifdef PHANTOMDB_CONTROL
using notes = pdb::table<"notes", note, pdb::bm25_index<"by_body", &note::body, "english">>;
#else
using notes = pdb::table<"notes", note, pdb::text_index<"by_body", &note::body, "english">>;
#endif
static constexpr auto query = pdb::from<notes> | pdb::order_by(pdb::bm25(pdb::col<&note::body>, "ship")) | pdb::take(5);
static_assert(!pdb::may_scan<query>);
