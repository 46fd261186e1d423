// expect: a query in a function is declared static constexpr
#include <phantomdb/phantomdb.hpp>

namespace pdb = phantomdb;

struct artist {
    int id;
    std::string name;
};
using artists = pdb::table<"artists", artist, pdb::primary_key<&artist::id>>;

std::size_t use(pdb::database<pdb::schema_of<artists>>& db) {
#ifdef PHANTOMDB_CONTROL
    static constexpr auto first = pdb::from<artists> | pdb::where(pdb::col<&artist::id> == 1);
#else
    constexpr auto first = pdb::from<artists> | pdb::where(pdb::col<&artist::id> == 1);
#endif
    return db.run<first>().size();
}
