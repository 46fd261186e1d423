// expect: argument `q` has another number of dimensions than the query needs
#include <phantomdb/database/search.hpp>
#include <phantomdb/database/typed_run.hpp>

namespace pdb = phantomdb;
using namespace pdb::literals;

struct note {
    int id;
    pdb::vector<3> embedding;
};

#ifdef PHANTOMDB_CONTROL
using given = pdb::vector<3>;
#else
using given = pdb::vector<4>;
#endif
static constexpr auto query =
    pdb::from<pdb::table<"notes", note>> | pdb::nearest<&note::embedding, pdb::cosine>("q"_arg, 5);
static_assert(pdb::detail::require_runnable<query, decltype("q"_arg = given())>());
