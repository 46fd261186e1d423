// expect: has another number of dimensions than the vector that it is used with
#include <phantomdb/database/planned.hpp>
#include <phantomdb/database/search.hpp>

namespace pdb = phantomdb;

struct note {
    int id;
    pdb::vector<384> embedding;
};

#ifdef PHANTOMDB_CONTROL
constexpr pdb::model<"minilm", pdb::vector<384>(std::string)> embed;
#else
constexpr pdb::model<"mpnet", pdb::vector<768>(std::string)> embed;
#endif
using notes = pdb::table<"notes", note, pdb::vector_index<"by_meaning", &note::embedding>>;
static constexpr auto query = pdb::from<notes> | pdb::nearest<&note::embedding>(embed("ship"), 5);
static_assert(pdb::say<pdb::query::compiled<query>::problem>::done);
