// expect: sign-conversion
// The headers give no such warning, and leave it on for the program.
#pragma GCC diagnostic error "-Wsign-conversion"

#include <phantomdb/phantomdb.hpp>

namespace pdb = phantomdb;

struct artist {
    int id;
    std::string name;
};
using artists = pdb::table<"artists", artist, pdb::primary_key<&artist::id>>;

constexpr auto by_name = pdb::from<artists> | pdb::order_by(pdb::col<&artist::name>);

std::size_t use(pdb::database<pdb::schema_of<artists>>& db, int id) {
    db.insert(artist{id, "Lio"});
#ifdef PHANTOMDB_CONTROL
    return db.run<by_name>().size();
#else
    return id;
#endif
}
